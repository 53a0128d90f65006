package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.transport.Connection;
import java.util.function.BooleanSupplier;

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
    private final ConsumerOffsets offsets;
    private final LogTruncation truncation;
    private final ConsumerGroups consumers;
    private final BooleanSupplier isLogInDoubt;

    /** @param isLogInDoubt whether the log may differ from what a consumer has read at another member */
    ClientOffsets(
            ConsumerOffsets offsets,
            LogTruncation truncation,
            ConsumerGroups consumers,
            BooleanSupplier isLogInDoubt) {
        this.offsets = requireNonNull(offsets, "offsets");
        this.truncation = requireNonNull(truncation, "truncation");
        this.consumers = requireNonNull(consumers, "consumers");
        this.isLogInDoubt = requireNonNull(isLogInDoubt, "isLogInDoubt");
    }

    /** The committed offset for a client that may be taking the queue, or {@link ConsumerOffsets#NO_OFFSET}. */
    long query(String group, String topic, int queueId, Connection client) {
        noteReader(group, topic, queueId, client);
        return offsets.committed(group, topic, queueId);
    }

    /** Commits the offset that a pull carries. Pulls without one are of consumers that can seek. */
    public void onPull(PullMessageRequestHeader pull, Connection client) {
        if (PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET)) {
            advance(
                    pull.consumerGroup(),
                    pull.topic(),
                    pull.queueId(),
                    pull.commitOffset(),
                    client);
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
        String group = commit.consumerGroup();
        CommitResult result =
                advance(group, commit.topic(), commit.queueId(), commit.commitOffset(), client);
        if (result != CommitResult.STALE) {
            return result;
        }
        QueuePosition position = offsets.position(group, commit.topic(), commit.queueId());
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
        offsets.noteChange();
        return result;
    }

    /** The target of a reset that a client at this offset has yet to follow, or {@link ConsumerOffsets#NO_OFFSET}. */
    public long resetTarget(
            String group, String topic, int queueId, long offset, Connection client) {
        QueuePosition position = offsets.position(group, topic, queueId);
        if (position == null) {
            return ConsumerOffsets.NO_OFFSET;
        }
        boolean wasPending = position.isResetPending();
        long target = position.redirect(offset);
        if (wasPending && target == ConsumerOffsets.NO_OFFSET) {
            offsets.noteChange();
        }
        BroadcastReset reset = position.broadcastReset();
        return target != ConsumerOffsets.NO_OFFSET || reset.isComplete()
                ? target
                : reset.redirect(offset, client, consumers.find(group));
    }

    /** Commits an offset, forwards only. */
    CommitResult advance(String group, String topic, int queueId, long offset, Connection client) {
        if (truncation.isObsolete(group, topic, queueId, offset, client)) {
            return CommitResult.RESET_PENDING;
        }
        if (offset > 0
                && isLogInDoubt.getAsBoolean()
                && !ConsumerOffsets.isUnchanged(offsets.position(group, topic, queueId), offset)) {
            return CommitResult.REFUSED_BEYOND_END;
        }
        return offsets.commit(group, topic, queueId, offset, client.remoteAddress());
    }

    private void noteReader(String group, String topic, int queueId, Connection client) {
        QueuePosition position = offsets.position(group, topic, queueId);
        if (position != null) {
            position.readBy(client.remoteAddress());
        }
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
