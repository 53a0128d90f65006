package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.history.Note;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageReads;
import java.util.function.BiConsumer;

/**
 * The rules for a group's offsets that depend on which client asks.
 *
 * <p>The protocol does not tell a deliberate commit backwards from the late commit of a consumer that
 * has lost the queue. The first row that applies decides; in doubt the commit counts, since that repeats
 * messages and skips none.
 *
 * <pre>
 * a commit below the group's offset
 *   carried by a pull                                           stale
 *   from a tool: no member, and it waits for the answer         counts
 *   into what a reset has just skipped, without a seek          stale
 *   from the client that committed last, or read since then     counts
 *   from a push consumer                                        stale
 *   while another member has the queue                          stale
 *   any other                                                   counts
 * </pre>
 *
 * <p>Threads: safe for any thread. Hot: no lock and no allocation, unless an offset goes back.
 */
public final class ClientOffsets {
    /** Is told of a client that asks for its group's offset; must not block. */
    public interface QueryListener {
        void onQuery(String group, String topic, int queueId, Connection client);
    }

    /** Another way to consume, whose progress is ahead of the committed offset. */
    public interface Predecessor {
        /** Returns whether it answers a query itself, now or later. Must not block. */
        boolean answers(QueryConsumerOffsetRequestHeader asked, long committed, Reply reply);
    }

    private final ConsumerOffsets offsets;
    private final LogTruncation truncation;
    private final ConsumerGroups consumers;
    private final MessageReads store;
    private final Leadership leadership;
    private final DeliveryNotes notes;
    private final FirstPulls firstPulls;
    private final boolean isMaster;
    private QueryListener queries =
            (group, topic, queueId, client) -> {}; // set before the ports open
    private Predecessor predecessor = (asked, committed, reply) -> false; // the same
    private BiConsumer<UpdateConsumerOffsetRequestHeader, Connection> commits =
            (commit, client) -> {}; // the same

    ClientOffsets(
            ConsumerOffsets offsets,
            LogTruncation truncation,
            ConsumerGroups consumers,
            MessageReads store,
            Leadership leadership,
            DeliveryNotes notes,
            FirstPulls firstPulls,
            boolean isMaster) {
        this.firstPulls = firstPulls;
        this.notes = notes;
        this.offsets = requireNonNull(offsets, "offsets");
        this.truncation = requireNonNull(truncation, "truncation");
        this.consumers = requireNonNull(consumers, "consumers");
        this.store = store;
        this.leadership = leadership;
        this.isMaster = isMaster;
    }

    public void onQuery(QueryListener listener) {
        queries = listener;
    }

    /** Adds who is told of each commit that comes in a request of its own. It must not block. */
    public void onCommit(BiConsumer<UpdateConsumerOffsetRequestHeader, Connection> listener) {
        commits = commits.andThen(listener);
    }

    public void takeOverFrom(Predecessor other) {
        predecessor = other;
    }

    FirstPulls firstPulls() {
        return firstPulls;
    }

    Predecessor predecessor() {
        return predecessor;
    }

    /** Whether consumers may come from another master, or go to one, whose offsets name other messages. */
    public boolean mayBelongToAnotherLog() {
        return leadership.mayBeReplacedUncleanly();
    }

    /** The committed offset for a client that may be taking the queue, or {@link ConsumerOffsets#NO_OFFSET}. */
    public long query(String group, String topic, int queueId, Connection client) {
        queries.onQuery(group, topic, queueId, client);
        truncation.suspicion().beforeQuery(group, topic, queueId, client);
        QueuePosition position = offsets.position(group, topic, queueId);
        if (position != null) {
            if (!position.isHeldBy(client.remoteAddress())) { // else it may have fetched messages
                position.inform(client.remoteAddress());
            }
            position.readBy(client.remoteAddress());
        }
        return offsets.committed(group, topic, queueId);
    }

    /** Commits the offset that a pull carries. Pulls without one are of consumers that can seek. */
    public void onPull(PullMessageRequestHeader pull, Connection client) {
        truncation.beforeFirstCommit(pull, client);
        if (PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET)) {
            if (!truncation.isSuspect(pull, client)) {
                advance(
                        pull.consumerGroup(),
                        pull.topic(),
                        pull.queueId(),
                        pull.commitOffset(),
                        client);
            }
            return;
        }
        QueuePosition position =
                offsets.position(pull.consumerGroup(), pull.topic(), pull.queueId());
        if (position != null) {
            position.readBy(client.remoteAddress());
            position.readAt(pull.queueOffset());
        }
    }

    /** Commits an offset, in either direction. */
    CommitResult commit(
            UpdateConsumerOffsetRequestHeader commit, Connection client, boolean awaitsAnswer) {
        commits.accept(commit, client);
        String group = commit.consumerGroup();
        if (commit.commitOffset() == ConsumerOffsets.NO_OFFSET
                && offsets.committed(group, commit.topic(), commit.queueId())
                        == ConsumerOffsets.NO_OFFSET) {
            return CommitResult.STORED; // the client has no offset, and neither has the group
        }
        boolean isSuspect = !awaitsAnswer && truncation.suspicion().isSuspect(commit, client);
        long before = offsets.committed(group, commit.topic(), commit.queueId());
        QueuePosition position = offsets.position(group, commit.topic(), commit.queueId());
        if (awaitsAnswer
                && position != null
                && position.isResetPending()
                && !consumers.find(group).hasMembers()) {
            position.inform(client.remoteAddress()); // a tool, and no consumer is there to tell
        }
        CommitResult result =
                advance(group, commit.topic(), commit.queueId(), commit.commitOffset(), client);
        if (isSuspect && result == CommitResult.STORED) {
            truncation.suspicion().doubt(commit, before);
        }
        if (result != CommitResult.STALE) {
            return result;
        }
        if (position == null
                || !isDeliberate(
                        position,
                        commit.commitOffset(),
                        consumers.find(group),
                        client,
                        awaitsAnswer)) {
            return result;
        }
        result = position.commit(commit.commitOffset(), client.remoteAddress(), true);
        if (result == CommitResult.STORED) {
            notes.add(
                    Note.Kind.REWOUND,
                    group,
                    commit.topic(),
                    commit.queueId(),
                    commit.commitOffset(),
                    before);
        }
        offsets.noteChange();
        return result;
    }

    /**
     * The target of a reset or of {@link FirstPulls} that this pull must be answered with, or {@link
     * ConsumerOffsets#NO_OFFSET}. The client counts as told from now on.
     */
    public long resetTarget(PullMessageRequestHeader pull, Connection client) {
        long owed = firstPulls.redirect(pull, client);
        if (owed != ConsumerOffsets.NO_OFFSET) {
            return owed;
        }
        QueuePosition position =
                offsets.position(pull.consumerGroup(), pull.topic(), pull.queueId());
        if (position == null) {
            return ConsumerOffsets.NO_OFFSET;
        }
        BroadcastReset ofMembers = position.broadcastReset();
        if (!ofMembers.isComplete()) {
            long target =
                    ofMembers.redirect(
                            pull.queueOffset(), client, consumers.find(pull.consumerGroup()));
            if (target != ConsumerOffsets.NO_OFFSET) {
                return target;
            }
            position.inform(client.remoteAddress());
        }
        if (!position.isResetPending()) {
            return ConsumerOffsets.NO_OFFSET;
        }
        if (hasNothingFetched(pull)) {
            position.inform(client.remoteAddress());
        }
        long target = position.redirect(pull.queueOffset(), client.remoteAddress());
        if (target == ConsumerOffsets.NO_OFFSET) {
            offsets.noteChange();
        }
        return target;
    }

    private static boolean hasNothingFetched(PullMessageRequestHeader pull) {
        return PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET)
                && pull.commitOffset() == pull.queueOffset();
    }

    /** Whether there is a reset that the client may have to follow. Changes nothing. */
    public boolean isResetDue(PullMessageRequestHeader pull, Connection client) {
        QueuePosition position =
                offsets.position(pull.consumerGroup(), pull.topic(), pull.queueId());
        if (position == null) {
            return false;
        }
        BroadcastReset ofMembers = position.broadcastReset();
        return position.isResetPending()
                || (!ofMembers.isComplete()
                        && ofMembers.awaits(client, consumers.find(pull.consumerGroup())));
    }

    /** Whether a client without an offset wants to begin at a time, which only it knows. */
    boolean beginsAtATime(String group, Connection client) {
        return consumers.find(group).consumeFrom(client) == ConsumeFrom.CONSUME_FROM_TIMESTAMP;
    }

    /** Takes a commit that a slave passes on. The slave tells its own consumers of a reset. */
    CommitResult advanceForSlave(
            String group, String topic, int queueId, long offset, Connection slave) {
        QueuePosition position = offsets.position(group, topic, queueId);
        if (position != null) {
            position.inform(slave.remoteAddress());
        }
        return advance(group, topic, queueId, offset, slave);
    }

    /** Commits an offset, forwards only. */
    CommitResult advance(String group, String topic, int queueId, long offset, Connection client) {
        if (truncation.isObsolete(group, topic, queueId, offset, client)) {
            return CommitResult.RESET_PENDING;
        }
        if (offset > 0
                && isInDoubt(topic, queueId, offset)
                && !ConsumerOffsets.isUnchanged(offsets.position(group, topic, queueId), offset)) {
            return mayBelongToAnotherLog()
                    ? CommitResult.REFUSED_WITHOUT_LEASE
                    : CommitResult.REFUSED_BEYOND_END;
        }
        long before = offsets.committed(group, topic, queueId);
        CommitResult result = offsets.commit(group, topic, queueId, offset, client.remoteAddress());
        if (result == CommitResult.STORED && isMaster) {
            notes.add(Note.Kind.COMMITTED, group, topic, queueId, Math.max(0, before), offset);
        }
        return result;
    }

    /** Whether the consumer may have read other messages below this offset, at another member. */
    private boolean isInDoubt(String topic, int queueId, long offset) {
        if (leadership.isCurrent().getAsBoolean()) {
            return !isMaster && store.hasUnconfirmedTail();
        }
        return mayBelongToAnotherLog()
                || store.hasUnconfirmedTail()
                || offset > store.maxOffset(topic, queueId);
    }

    private static boolean isDeliberate(
            QueuePosition position,
            long offset,
            ConsumerGroup group,
            Connection client,
            boolean awaitsAnswer) {
        boolean isMember = group.clientId(client).isPresent();
        if (awaitsAnswer && !isMember) {
            return true;
        }
        if (position.isSkipped(offset)) {
            return false;
        }
        if (position.isHeldBy(client.remoteAddress())) {
            return true;
        }
        if (isMember && group.consumeType() == ConsumeType.CONSUME_PASSIVELY) {
            return false;
        }
        return group.members().stream()
                .noneMatch(member -> position.isHeldBy(member.connection().remoteAddress()));
    }
}
