package io.apogeemq.broker.pop;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Answers the acknowledgements and changes of ordered leases, once the next master would know of them. Otherwise it
 * would find a lease that nobody holds, and the queue or the key would wait until that ends.
 *
 * <p>A full disk or too few replicas stop no consumer: the answer then comes without that wait.
 *
 * <p>Threads: any; does not block.
 */
final class ReceiptAnswers {
    private static final long SLOW_MILLIS = 200;

    /** In a row. A single one may be a cold read or a pause of the collector. */
    private static final int SLOW_ANSWERS = 3;

    private final LeaseKeeper keeper;
    private final AckPolicy acks;
    private final MessageStore store;

    /** The end of the last record whose acknowledgement was refused. Its sender comes again. */
    private final AtomicLong doubtedEnd = new AtomicLong();

    ReceiptAnswers(LeaseKeeper keeper, AckPolicy acks, MessageStore store) {
        this.keeper = keeper;
        this.acks = acks.withinClientPatience();
        this.store = store;
    }

    /**
     * Whether an acknowledgement that frees nothing can be answered at once. A gateway in this process forgets it
     * together with the master. While confirmations are slow, a wait for each message would all but stop the group.
     *
     * @param isRemembered see {@link FurtherAcks#REMEMBERED}
     */
    boolean needsNoRecord(PopTopic owner, boolean isRemembered, Connection sender) {
        return (isRemembered && !sender.isInProcess())
                || owner.slowAnswers().get() >= SLOW_ANSWERS
                || !acks.replicas().hasSuccessors();
    }

    /** An ordered pop or receipt has waited so long for its confirmation. */
    void noteWait(List<PopQueue> queues, long millis) {
        if (!queues.isEmpty()) {
            queues.get(0)
                    .owner()
                    .slowAnswers()
                    .updateAndGet(it -> millis > SLOW_MILLIS ? Math.min(SLOW_ANSWERS, it + 1) : 0);
        }
    }

    void acknowledged(List<PopQueue> queues, Reply reply, CommandHeader fields) {
        record(queues, reply, fields, true);
    }

    /** It waits for no newer record, or it would never succeed while confirmations are slow. */
    void acknowledgedAgain(Reply reply) {
        long end = doubtedEnd.get();
        if (store.confirmed().value() >= end) {
            reply.succeed();
        } else {
            await(List.of(), end, reply, CommandHeader.EMPTY, true);
        }
    }

    /** A change that is only slow to be confirmed succeeds: its repeat would need a new record. */
    void changed(PopQueue queue, Reply reply, CommandHeader fields) {
        record(List.of(queue), reply, fields, false);
    }

    private void record(
            List<PopQueue> queues, Reply reply, CommandHeader fields, boolean isRefusedIfLate) {
        if (acks.lacksReplicas()) {
            reply.succeed(fields);
            return;
        }
        keeper.record(
                queues,
                isRecorded -> {
                    if (isRecorded) {
                        await(queues, store.offsets().max(), reply, fields, isRefusedIfLate);
                    } else {
                        reply.send(leads() ? success(fields) : refusal());
                    }
                });
    }

    private void await(
            List<PopQueue> queues,
            long end,
            Reply reply,
            CommandHeader fields,
            boolean isRefusedIfLate) {
        long since = store.now();
        var answers =
                new AckPolicy.Answers() {
                    @Override
                    public RemotingCommand safe() {
                        noteWait(queues, store.now() - since);
                        return success(fields);
                    }

                    @Override
                    public RemotingCommand unsure(int responseCode, String reason) {
                        return success(fields);
                    }

                    @Override
                    public RemotingCommand inDoubt(int responseCode, String reason) {
                        noteWait(queues, store.now() - since);
                        boolean hasDiskFailed = responseCode == ResponseCode.FLUSH_DISK_TIMEOUT;
                        if (leads() && (hasDiskFailed || !isRefusedIfLate)) {
                            return success(fields);
                        }
                        doubtedEnd.accumulateAndGet(end, Math::max);
                        return refusal();
                    }
                };
        acks.acknowledge(end, true, reply, answers);
    }

    private boolean leads() {
        return keeper.isServing() && !keeper.isResigning();
    }

    private static RemotingCommand success(CommandHeader fields) {
        return RemotingCommand.response(ResponseCode.SUCCESS, null, fields);
    }

    private static RemotingCommand refusal() {
        return RemotingCommand.response(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the other replicas have not confirmed this, and another broker may be the master now: repeat it");
    }
}
