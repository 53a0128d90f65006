package io.apogeemq.broker.retry;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.CONSUMER_SEND_MSG_BACK;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.send.SendFeature;
import io.apogeemq.broker.stats.StatsFeature;
import io.apogeemq.broker.topic.TopicFeature;
import java.util.function.Supplier;

/** Takes back the messages that a consumer could not process. */
public final class RetryFeature {
    /** @param acks of a master */
    public RetryFeature(
            FeatureHost host,
            TopicFeature topics,
            GroupFeature groups,
            OffsetFeature offsets,
            DelayFeature delays,
            SendFeature sends,
            StatsFeature stats,
            Supplier<AckPolicy> acks) {
        var sendBack =
                host.onMaster(
                        () ->
                                new SendBackProcessor(
                                        host.store(),
                                        delays.deliveries().copier(),
                                        sends.retries(),
                                        topics.configs(),
                                        groups.consumers(),
                                        offsets.committed(),
                                        host.live(),
                                        acks.get().withinClientPatience(),
                                        stats.counters(),
                                        host.coldRead(),
                                        host.clock()));
        host.serve(CONSUMER_SEND_MSG_BACK, sendBack, SendBackProcessor.PERMISSION, IO, MASTER);
    }
}
