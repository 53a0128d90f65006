package io.apogeemq.broker.send;

import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.store.append.RefusalReason;
import java.nio.charset.StandardCharsets;

/**
 * Answers to sends. Maps the store's results to response codes.
 *
 * <p>Threads: immutable, safe for any thread.
 */
final class SendReply {
    private final String brokerName;
    private final String regionId;
    private final boolean traceOn;
    private final OffsetIds ids;

    SendReply(SendConfig config, String brokerName, byte[] storeAddress, int storePort) {
        this.brokerName = brokerName;
        this.regionId = config.regionId();
        this.traceOn = config.traceOn();
        this.ids = new OffsetIds(storeAddress, storePort);
    }

    /** The position of a message in our log. */
    StoredHeader stored(
            long physicalOffset,
            int queueId,
            long queueOffset,
            String uniqueKey,
            String recallHandle,
            DedupFields dedup) {
        return new StoredHeader(
                ids.of(physicalOffset),
                queueId,
                queueOffset,
                uniqueKey,
                regionId,
                traceOn,
                recallHandle,
                dedup);
    }

    /** The positions of the messages of a batch. */
    StoredHeader stored(
            long[] physicalOffsets,
            int queueId,
            long firstQueueOffset,
            String uniqueKey,
            DedupFields dedup) {
        return new StoredHeader(
                ids.of(physicalOffsets),
                queueId,
                firstQueueOffset,
                uniqueKey,
                regionId,
                traceOn,
                "",
                dedup);
    }

    /** The positions of messages that need not follow each other; the usual fields name the first. */
    StoredHeader storedAt(
            String offsetIds, DedupFields dedup, String uniqueKey, String recallHandle) {
        DedupFields.Place first = dedup.places().get(0);
        return new StoredHeader(
                offsetIds.getBytes(StandardCharsets.US_ASCII),
                first.queueId(),
                first.queueOffset(),
                uniqueKey,
                regionId,
                traceOn,
                recallHandle,
                dedup);
    }

    String offsetId(long physicalOffset) {
        return new String(ids.of(physicalOffset), StandardCharsets.US_ASCII);
    }

    /**
     * RocketMQ rounds the time in a handle down, so it has one millisecond more.
     *
     * @param dueMillis 0 for a message without a delivery time, whose handle is empty
     */
    String recallHandle(String topic, long dueMillis, String uniqueKey) {
        return dueMillis == 0
                ? ""
                : new RecallHandle(topic, brokerName, dueMillis + 1, uniqueKey).text();
    }

    /** Nothing was stored. */
    RemotingCommand refused(int responseCode, String remark) {
        return RemotingCommand.response(
                responseCode, remark, SendMessageResponseHeader.refused(regionId, traceOn));
    }

    /** The store rejected the message. */
    RemotingCommand refused(RefusalReason reason, String detail) {
        return refused(code(reason), detail);
    }

    private static int code(RefusalReason reason) {
        return switch (reason) {
            case MESSAGE_TOO_LARGE, PROPERTIES_TOO_LARGE, MALFORMED_BATCH, BAD_ADDRESS ->
                    ResponseCode.MESSAGE_ILLEGAL;
            case DISK_FULL, DISK_SPACE_LOW, NOT_MASTER, FAIL_STOP, CLOSED ->
                    ResponseCode.SERVICE_NOT_AVAILABLE;
        };
    }
}
