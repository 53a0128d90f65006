package io.apogeemq.broker.pull;

import io.apogeemq.broker.pull.PullRefused.Forbidder;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pull.PullMessageResponseHeader;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.ReadResult;

/**
 * Answers to pulls. Maps the store's results to response codes and to the status names that clients
 * get as remark: broker spec, "Pull" sections 2 and 3.
 */
final class PullReply {
    static final long MASTER = 0;

    private PullReply() {}

    /**
     * The answer with messages; takes over the leases.
     *
     * @param brokerId where the consumer should read next
     */
    static RemotingCommand found(Pull pull, ReadResult.Found found, long brokerId) {
        PullMessageResponseHeader header =
                header(pull, brokerId, found.nextOffset(), found.minOffset(), found.maxOffset());
        return RemotingCommand.response(
                ResponseCode.SUCCESS,
                "FOUND",
                pull.read().takesBatches() ? ofPackedTopic(header) : header,
                LeasedRecords.of(found.slices()));
    }

    /** Tells the consumer that it may send single messages of a batch back. */
    private static CommandHeader ofPackedTopic(CommandHeader header) {
        return out -> {
            header.write(out);
            out.put("packed", true);
        };
    }

    /** The answer without messages. */
    static RemotingCommand nothing(Pull pull, QueueRead result) {
        if (result instanceof ReadResult.NothingYet end) {
            return end.maxOffset() == 0
                    ? emptyQueue(pull)
                    : RemotingCommand.response(
                            ResponseCode.PULL_NOT_FOUND,
                            "OFFSET_OVERFLOW_ONE",
                            header(
                                    pull,
                                    pull.read().queueOffset(),
                                    end.minOffset(),
                                    end.maxOffset()));
        }
        if (result instanceof QueueRead.Passed none) {
            return RemotingCommand.response(
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    "NO_MATCHED_MESSAGE",
                    header(pull, none.nextOffset(), none.minOffset(), none.maxOffset()));
        }
        if (result instanceof ReadResult.OutOfRange range) {
            return range.maxOffset() == 0 ? emptyQueue(pull) : outOfRange(pull, range);
        }
        if (result instanceof ReadResult.NoSuchQueue) {
            return emptyQueue(pull);
        }
        throw new AssertionError("a read without messages gave " + result);
    }

    private static RemotingCommand emptyQueue(Pull pull) {
        boolean isAtStart = pull.read().queueOffset() == 0;
        return RemotingCommand.response(
                isAtStart ? ResponseCode.PULL_NOT_FOUND : ResponseCode.PULL_OFFSET_MOVED,
                "NO_MESSAGE_IN_QUEUE",
                header(pull, 0, 0, 0));
    }

    private static RemotingCommand outOfRange(Pull pull, ReadResult.OutOfRange range) {
        boolean isTooSmall = pull.read().queueOffset() < range.minOffset();
        return RemotingCommand.response(
                ResponseCode.PULL_OFFSET_MOVED,
                isTooSmall ? "OFFSET_TOO_SMALL" : "OFFSET_OVERFLOW_BADLY",
                header(
                        pull,
                        isTooSmall ? range.minOffset() : range.maxOffset(),
                        range.minOffset(),
                        range.maxOffset()));
    }

    /** The answer after an administrator has reset the group. */
    static RemotingCommand reset(Pull pull, long offset, long minOffset, long maxOffset) {
        return RemotingCommand.response(
                ResponseCode.PULL_OFFSET_MOVED,
                "OFFSET_RESET",
                header(pull, offset, minOffset, maxOffset));
    }

    /** The answer to a rejected pull. */
    static RemotingCommand refused(PullRefused refusal) {
        CommandHeader header =
                refusal.forbidder() == Forbidder.NOBODY
                        ? CommandHeader.EMPTY
                        : out -> out.put("forbiddenType", refusal.forbidder().ordinal());
        return RemotingCommand.response(refusal.responseCode(), refusal.getMessage(), header);
    }

    private static PullMessageResponseHeader header(
            Pull pull, long nextOffset, long minOffset, long maxOffset) {
        return header(pull, MASTER, nextOffset, minOffset, maxOffset);
    }

    private static PullMessageResponseHeader header(
            Pull pull, long brokerId, long nextOffset, long minOffset, long maxOffset) {
        return new PullMessageResponseHeader(
                brokerId,
                nextOffset,
                minOffset,
                maxOffset,
                0,
                pull.topicSysFlag(),
                pull.groupSysFlag(),
                0);
    }
}
