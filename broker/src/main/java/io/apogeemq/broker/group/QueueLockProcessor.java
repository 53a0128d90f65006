package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import io.apogeemq.remoting.server.Reply;
import java.util.List;

/**
 * LOCK_BATCH_MQ (41) and UNLOCK_BATCH_MQ (42): orderly consumers lock, renew and unlock queues.
 *
 * <p>Only queues of this broker can be locked; the answer lists the granted ones.
 *
 * <p>Threads: io; does not block.
 */
public final class QueueLockProcessor {
    public static final Permission PERMISSION =
            Permission.using(
                    "Sub on the group, and Sub on each topic",
                    (request, rights) -> {
                        var asked = WireJson.read(request.bodyBytes(), LockBatchRequestBody.class);
                        rights.requireGroup(asked.consumerGroup(), Rights.SUB);
                        asked.mqSet()
                                .forEach(queue -> rights.requireTopic(queue.topic(), Rights.SUB));
                    });

    private static final int MAX_NAME_CHARS = 1024;

    private final QueueLocks locks;
    private final LockKeeper keeper;
    private final TopicConfigs topics;
    private final String brokerName;

    public QueueLockProcessor(
            QueueLocks locks, LockKeeper keeper, TopicConfigs topics, String brokerName) {
        this.locks = requireNonNull(locks, "locks");
        this.keeper = requireNonNull(keeper, "keeper");
        this.topics = requireNonNull(topics, "topics");
        this.brokerName = requireNonNull(brokerName, "brokerName");
    }

    /** Handles LOCK_BATCH_MQ. */
    public void lock(RemotingCommand request, Reply reply) {
        keeper.requireReady();
        LockBatchRequestBody wanted = read(request);

        List<MessageQueue> open = wanted.mqSet().stream().filter(this::isOpen).toList();
        List<MessageQueue> held =
                locks.lock(wanted.consumerGroup(), wanted.clientId(), open, reply.account());
        keeper.locked(
                wanted.with(held),
                reply,
                () ->
                        RemotingCommand.response(
                                ResponseCode.SUCCESS,
                                null,
                                null,
                                new LockBatchResponseBody(held).toJson()));
    }

    /** Apache's 5.x client ignores a route without readable queues, and would renew for ever. */
    private boolean isOpen(MessageQueue queue) {
        return topics.find(queue.topic())
                .map(it -> it.isReadable() || it.isWritable())
                .orElse(true);
    }

    /** The request with the queues of this broker only. Its names are kept, so they are bounded. */
    private LockBatchRequestBody read(RemotingCommand request) {
        LockBatchRequestBody all = WireJson.read(request.bodyBytes(), LockBatchRequestBody.class);
        if (all.consumerGroup().length() + all.clientId().length() > MAX_NAME_CHARS) {
            throw RequestRefused.invalid(
                    "group and client id of a queue lock may have "
                            + MAX_NAME_CHARS
                            + " characters together");
        }
        String retryTopic = GroupName.retryTopic(all.consumerGroup());
        return all.with(all.mqSet().stream().filter(queue -> isHere(queue, retryTopic)).toList());
    }

    /**
     * The group's retry topic counts as existing, since it may still be being created at the first
     * lock.
     */
    private boolean isHere(MessageQueue queue, String retryTopic) {
        if (!queue.brokerName().equals(brokerName) || queue.queueId() < 0) {
            return false;
        }
        return topics.find(queue.topic())
                .map(topic -> queue.queueId() < topic.readQueueNums())
                .orElse(queue.topic().equals(retryTopic) && queue.queueId() == 0);
    }

    /** Handles UNLOCK_BATCH_MQ. */
    public void unlock(RemotingCommand request, Reply reply) {
        keeper.unlock(locks, read(request));
        reply.succeed();
    }
}
