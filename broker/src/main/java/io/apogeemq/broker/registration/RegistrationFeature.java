package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.topic.TopicConfigs;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps the broker and its topics known to the name servers. */
public final class RegistrationFeature {
    private final LiveConfig live;
    private final TopicConfigs topics;
    private final long startMillis; // of the broker, not of its role
    private final NamesrvRegistration nameServers;
    private volatile int registeredPermission; // written by: admin

    public RegistrationFeature(
            FeatureHost host,
            Supplier<BrokerIdentity> identity,
            Supplier<RegistrationConfig> config,
            Leadership leadership,
            TopicConfigs topics,
            Optional<RegistrationFeature> before) {
        this.live = host.live();
        this.topics = topics;
        startMillis = before.isPresent() ? before.get().startMillis : host.clock().millis();
        registeredPermission = live.brokerPermission();
        if (leadership.isElected()) {
            topics.renewVersion(leadership.epoch());
        }
        nameServers =
                new NamesrvRegistration(
                        identity.get(),
                        config.get(),
                        topics,
                        live,
                        startMillis,
                        host.machine(),
                        host.scheduler());

        live.onChange(() -> change(identity.get(), config.get()));
        host.store().failingTasks().watch("registration", nameServers::trouble);
        host.onStart(nameServers::start);
        host.onStop("registration", nameServers);
    }

    public NamesrvRegistration nameServers() {
        return nameServers;
    }

    private void change(BrokerIdentity identity, RegistrationConfig config) {
        nameServers.change(identity, config);
        if (registeredPermission != live.brokerPermission()) {
            topics.renewVersion();
            nameServers.registerAll();
            registeredPermission = live.brokerPermission();
        }
    }
}
