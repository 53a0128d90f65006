package io.apogeemq.broker.lock;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.remoting.code.RequestCode.LOCK_BATCH_MQ;
import static io.apogeemq.remoting.code.RequestCode.UNLOCK_BATCH_MQ;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.group.LockKeeper;
import io.apogeemq.broker.group.QueueLockProcessor;
import io.apogeemq.broker.group.QueueLocks;
import io.apogeemq.broker.topic.TopicFeature;
import java.util.function.Supplier;

/** Locks queues for orderly consumers. */
public final class LockFeature {
    /** @param acks of a master */
    public LockFeature(
            FeatureHost host, TopicFeature topics, GroupFeature groups, Supplier<AckPolicy> acks) {
        LockKeeper keeper = keeper(host, groups.locks(), acks);
        var locks =
                new QueueLockProcessor(
                        groups.locks(), keeper, topics.configs(), host.identity().brokerName());
        host.serve(LOCK_BATCH_MQ, locks::lock, QueueLockProcessor.PERMISSION, IO, ANY_ROLE);
        host.serve(UNLOCK_BATCH_MQ, locks::unlock, QueueLockProcessor.PERMISSION, IO, ANY_ROLE);
    }

    private static LockKeeper keeper(FeatureHost host, QueueLocks locks, Supplier<AckPolicy> acks) {
        if (!host.live().values().bool(ReplicationKeys.ENABLE_CONTROLLER_MODE)) {
            return LockKeeper.IN_MEMORY;
        }
        if (!host.isMaster()) {
            return LockKeeper.ELECTED_SLAVE;
        }
        var journal = new LockJournal(locks, host.store(), host.identity().storeHost(), acks.get());
        host.onStart(() -> journal.start(host.admin()));
        return journal;
    }
}
