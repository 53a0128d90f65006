package io.apogeemq.client.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.offset.OffsetResponseHeader;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offsets of a clustering group, stored by the broker of each queue.
 *
 * <p>Offsets are sent one-way, as in Apache's clients. An unchanged offset is repeated once, and
 * then every sixth time (30 seconds), in case a request was lost or a broker crashed before saving
 * it.
 *
 * <p>Threads: safe for any thread; except that calls of {@link #store} must not overlap.
 */
public final class RemoteOffsets implements ConsumeOffsets {
    private static final Logger log = LoggerFactory.getLogger(RemoteOffsets.class);
    private static final int SENDS_AT_ONCE = 2;
    private static final int CALLS_PER_REPEAT = 6;

    private final QueueCalls brokers;
    private final String group;
    private final ConcurrentMap<MessageQueue, Sent> lastSent = new ConcurrentHashMap<>();
    private final Set<MessageQueue> committedBefore = ConcurrentHashMap.newKeySet();

    /** An offset, and the number of store calls since its last change. */
    private record Sent(long offset, int calls) {}

    public RemoteOffsets(QueueCalls brokers, String group) {
        this.brokers = requireNonNull(brokers, "brokers");
        this.group = requireNonNull(group, "group");
    }

    @Override
    public CompletableFuture<Long> stored(MessageQueue queue) {
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        new QueryConsumerOffsetRequestHeader(
                                group, queue.topic(), queue.queueId(), true));
        return brokers.ask(
                queue, "offset of group '" + group + "' in " + queue, request, this::offsetOrNone);
    }

    /**
     * Stores offsets and completes when the brokers have confirmed them all. The first commit of a
     * queue is repeated then: Apache's broker confirms all of a group's first offsets in a topic, but
     * may lose some of those that come at the same time.
     */
    public CompletableFuture<Void> commit(Map<MessageQueue, Long> offsets) {
        if (committedBefore.containsAll(offsets.keySet())) {
            return commitEach(offsets);
        }
        Map<MessageQueue, Long> first = new HashMap<>(offsets);
        first.keySet().removeAll(committedBefore);
        return commitEach(offsets)
                .thenCompose(confirmed -> commitEach(first))
                .thenRun(() -> committedBefore.addAll(first.keySet()));
    }

    private CompletableFuture<Void> commitEach(Map<MessageQueue, Long> offsets) {
        return Futures.allOf(
                offsets.entrySet().stream()
                        .map(offset -> commit(offset.getKey(), offset.getValue())));
    }

    /** Stores an offset and completes when the broker confirms it. */
    public CompletableFuture<Void> commit(MessageQueue queue, long offset) {
        return brokers.ask(
                queue,
                "commit of offset " + offset + " of group '" + group + "' in " + queue,
                update(queue, offset),
                answer -> {
                    answer.orRefused();
                    return null;
                });
    }

    @Override
    public void store(Map<MessageQueue, Long> offsets) {
        for (Map.Entry<MessageQueue, Long> entry : offsets.entrySet()) {
            store(entry.getKey(), entry.getValue());
        }
    }

    /** Sees to it that the last offset of a queue is not also its first, see {@link #commit(Map)}. */
    @Override
    public CompletableFuture<Void> prepareLastStore(Map<MessageQueue, Long> offsets) {
        Map<MessageQueue, Long> first = new HashMap<>(offsets);
        first.keySet().removeAll(lastSent.keySet());
        return commitEach(first).orTimeout(1, TimeUnit.SECONDS).exceptionally(failure -> null);
    }

    @Override
    public void forget(MessageQueue queue) {
        lastSent.remove(queue);
    }

    private void store(MessageQueue queue, long offset) {
        Sent before = lastSent.get(queue);
        int calls = before != null && before.offset() == offset ? before.calls() : 0;
        boolean isDue = calls < SENDS_AT_ONCE || calls % CALLS_PER_REPEAT == 0;
        if (isDue && !brokers.tell(queue, update(queue, offset))) {
            log.debug("offset not sent, no broker group={} queue={}", group, queue);
            return;
        }
        lastSent.put(queue, new Sent(offset, calls + 1));
    }

    private RemotingCommand update(MessageQueue queue, long offset) {
        return RemotingCommand.request(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(
                        group, queue.topic(), queue.queueId(), offset));
    }

    private Long offsetOrNone(QueueCalls.Answer answer) {
        if (answer.code() == ResponseCode.QUERY_NOT_FOUND) {
            return NONE;
        }
        return answer.orRefused().fields().as(OffsetResponseHeader.class).offset();
    }
}
