package io.apogeemq.broker.retry;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.CONSUMER_SEND_MSG_BACK;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.util.Optional;
import java.util.Set;

/** Takes back the messages that a consumer could not process. */
public final class RetryFeature {
    public RetryFeature(Core core, DelayFeature delays, BroadcastFeature broadcasts) {
        FeatureHost host = core.host();
        // Retries are consumed where they are, like any other topic.
        core.holds(TopicName.RETRY_PREFIX).madeFor(RetryFeature::owner);
        var sendBack =
                host.onMaster(
                        () ->
                                new SendBackProcessor(
                                        core, delays.deliveries().copier(), broadcasts));
        host.serve(CONSUMER_SEND_MSG_BACK, sendBack, SendBackProcessor.PERMISSION, IO, MASTER);
        host.serve(
                RequestCode.DROP_RETRIES,
                host.onMaster(() -> new DropRetriesProcessor(core, delays.deliveries().copier())),
                OffsetFeature.TO_MOVE,
                ADMIN,
                MASTER);
        if (host.isMaster()) {
            new ClosedMasterRetries(host, core.topics().configs()).watch();
        }
    }

    /** The name of a POP retry topic does not show where the group's name ends. */
    private static Optional<String> owner(String topic, Set<String> readers) {
        return readers.stream()
                .filter(group -> TopicMark.isPopRetryTopic(group, topic))
                .findAny()
                .or(() -> GroupName.ofRetryOrDeadLetterTopic(topic));
    }
}
