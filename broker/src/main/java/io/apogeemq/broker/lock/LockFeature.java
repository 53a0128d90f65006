package io.apogeemq.broker.lock;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.LOCK_BATCH_MQ;
import static io.apogeemq.remoting.code.RequestCode.UNLOCK_BATCH_MQ;

import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.LockKeeper;
import io.apogeemq.broker.group.QueueLockProcessor;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Work;
import java.util.stream.Stream;

/** Locks queues for orderly consumers. */
public final class LockFeature {
    public LockFeature(Core core) {
        FeatureHost host = core.host();
        core.holds(TopicName.QUEUE_LOCKS).work(scope -> held(core, scope.topic()));
        LockKeeper keeper = keeper(core);
        var locks =
                new QueueLockProcessor(
                        core.groups().locks(),
                        keeper,
                        core.topics().configs(),
                        host.identity().brokerName());
        host.serve(LOCK_BATCH_MQ, locks::lock, QueueLockProcessor.PERMISSION, IO, ANY_ROLE);
        host.serve(UNLOCK_BATCH_MQ, locks::unlock, QueueLockProcessor.PERMISSION, IO, ANY_ROLE);
    }

    /** Locks of a closed topic are not renewed. */
    private static Stream<Work> held(Core core, String topic) {
        return core.progress().readersOf(topic).stream()
                .filter(group -> core.groups().locks().isLocked(group, topic))
                .map(
                        group ->
                                Work.inHand(
                                        group,
                                        "group '%s' holds queue locks, for up to a minute"
                                                .formatted(group)));
    }

    private static LockKeeper keeper(Core core) {
        FeatureHost host = core.host();
        if (!host.live().values().bool(ReplicationKeys.ENABLE_CONTROLLER_MODE)) {
            return LockKeeper.IN_MEMORY;
        }
        if (!host.isMaster()) {
            return LockKeeper.ELECTED_SLAVE;
        }
        var journal =
                new LockJournal(
                        core.groups().locks(),
                        host.store(),
                        host.identity().storeHost(),
                        core.acks(),
                        core.state().journal()::isResigning,
                        host.scheduler(),
                        host.replication(),
                        host.clock());
        core.state().journal().onResign(journal::recordHolders);
        host.onStop("queue locks", journal::recordHolders);
        host.onStart(() -> journal.start(host.replication()));
        return journal;
    }
}
