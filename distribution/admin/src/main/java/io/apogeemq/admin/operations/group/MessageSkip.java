package io.apogeemq.admin.operations.group;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.admin.ProcessQueueInfo;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.admin.SkipMessageRequestHeader;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Moves a group past the message that blocks one of its queues, and past no other. The message stays
 * in the topic.
 *
 * @param address of the queue's master
 */
public record MessageSkip(AdminClient admin, String address, String group, MessageQueue queue) {

    /** @param next the first offset that the group has not committed */
    private record Standing(long next, long end) {}

    /** The offset of the group's oldest unfinished message; empty if it has none in this queue. */
    public OptionalLong blocker() {
        return blocker(standing());
    }

    /** @throws GroupConflict unless this is the {@link #blocker} */
    public void skip(long queueOffset) {
        Standing standing = standing();
        OptionalLong blocker = blocker(standing);
        if (blocker.isEmpty() || blocker.getAsLong() != queueOffset) {
            throw new GroupConflict(
                    "nothing was skipped: group '"
                            + group
                            + "' "
                            + (blocker.isEmpty()
                                    ? "has finished all messages of queue " + queue.queueId()
                                    : "is at offset "
                                            + blocker.getAsLong()
                                            + ", not at "
                                            + queueOffset));
        }
        try {
            admin.backlog()
                    .skip(
                            address,
                            new SkipMessageRequestHeader(
                                    queue.topic(),
                                    group,
                                    queue.queueId(),
                                    queueOffset,
                                    standing.next()));
        } catch (BrokerRefusedException e) {
            throw e.code() == ResponseCode.ILLEGAL_OPERATION
                    ? new GroupConflict(e.remark())
                    : explained(e);
        }
    }

    private BrokerRefusedException explained(BrokerRefusedException refusal) {
        return refusal.isUnsupported()
                ? new BrokerRefusedException(
                        "skipping a message for group '" + group + "'",
                        address,
                        refusal.code(),
                        "this broker can't skip a message, so nothing was changed; upgrade it, or use mqadmin resetOffsetByTime")
                : refusal;
    }

    /** The broker's preview of a reset to the end tells both offsets at one moment. */
    private Standing standing() {
        var toTheEnd =
                new ResetOffsetRequestHeader(queue.topic(), group, queue.queueId(), -1, -1, true);
        OffsetMove move;
        try {
            move = admin.backlog().previewReset(address, toTheEnd).get(0);
        } catch (BrokerRefusedException e) {
            throw explained(e);
        }
        if (move.skipped().isEmpty()) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "group '"
                            + group
                            + "' is broadcasting, so each member has its own offset; reset the group instead");
        }
        return new Standing(move.offset() - move.skipped().getAsLong(), move.offset());
    }

    /** A member may be ahead of its last commit, or of messages that its filter does not want. */
    private OptionalLong blocker(Standing standing) {
        long offset = Math.max(standing.next(), oldestHeld());
        return offset < standing.end() ? OptionalLong.of(offset) : OptionalLong.empty();
    }

    /** 0 if no member says that it has a message of the queue. */
    private long oldestHeld() {
        var members =
                Asked.of(address, () -> admin.groups().members(address, group))
                        .answer()
                        .flatMap(it -> it)
                        .filter(it -> it.consumeType() == ConsumeType.CONSUME_PASSIVELY)
                        .map(it -> List.copyOf(it.connectionSet()))
                        .orElse(List.of());
        return new Fanout()
                .each(members, it -> heldBy(it.clientId())).stream()
                        .flatMap(Optional::stream)
                        .filter(
                                it ->
                                        !it.dropped()
                                                && it.cachedMsgCount() + it.transactionMsgCount()
                                                        > 0)
                        .mapToLong(
                                it ->
                                        it.transactionMsgCount() > 0
                                                ? it.transactionMsgMinOffset()
                                                : it.cachedMsgMinOffset())
                        .min()
                        .orElse(0);
    }

    private Optional<ProcessQueueInfo> heldBy(String clientId) {
        return Asked.of(
                        clientId,
                        () -> admin.cluster().consumerState(address, group, clientId, false))
                .answer()
                .map(it -> it.mqTable().get(queue));
    }
}
