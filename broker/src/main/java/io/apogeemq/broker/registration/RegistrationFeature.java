package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.topic.TopicConfigs;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Keeps the broker and its topics known to the name servers. */
public final class RegistrationFeature {
    private static final Lasting<Long> START_MILLIS = new Lasting<>();

    private final LiveConfig live;
    private final TopicConfigs topics;
    private final NamesrvRegistration nameServers;
    private volatile int registeredPermission; // written by: admin
    private volatile boolean createsTopics; // the same

    public RegistrationFeature(
            FeatureHost host,
            Supplier<BrokerIdentity> identity,
            Supplier<RegistrationConfig> config,
            Leadership leadership,
            TopicConfigs topics,
            BooleanSupplier relays) {
        this.live = host.live();
        this.topics = topics;
        long startMillis = START_MILLIS.in(host, host.clock()::millis); // not that of the role
        registeredPermission = live.brokerPermission();
        createsTopics = live.autoCreateTopics();
        if (leadership.isElected()) {
            topics.renewVersion(leadership.epoch());
        }
        nameServers =
                new NamesrvRegistration(
                        host, identity.get(), config.get(), topics, startMillis, relays);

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
        if (createsTopics != live.autoCreateTopics()) {
            createsTopics = live.autoCreateTopics();
            nameServers.awaitRegistered(); // the next producer needs the template's route
        }
        if (registeredPermission != live.brokerPermission()) {
            topics.renewVersion();
            nameServers.registerAll();
            registeredPermission = live.brokerPermission();
        }
    }
}
