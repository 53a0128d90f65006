package io.apogeemq.broker.redrive;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.REDRIVE_DEAD_LETTERS;

import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.send.AckPolicy;
import io.apogeemq.broker.topic.TopicFeature;
import java.util.function.Supplier;

/** Sends dead letters again. */
public final class RedriveFeature {
    /** @param acks of a master */
    public RedriveFeature(
            FeatureHost host, TopicFeature topics, DelayFeature delays, Supplier<AckPolicy> acks) {
        var processor = host.onMaster(() -> build(host, topics, delays, acks.get()));
        host.serve(REDRIVE_DEAD_LETTERS, processor.map(it -> it::redrive), ADMIN, MASTER);
    }

    private static RedriveProcessor build(
            FeatureHost host, TopicFeature topics, DelayFeature delays, AckPolicy acks) {
        var redrives =
                new Redrives(
                        host.store(),
                        delays.deliveries().copier(),
                        new RedriveTargets(topics.configs(), topics.system()),
                        host.identity().storeHost(),
                        host.scheduler(),
                        host.admin());
        host.onStart(redrives::start);
        host.onStop("redrives", redrives::close);
        return new RedriveProcessor(redrives, host.store(), acks.withinClientPatience());
    }
}
