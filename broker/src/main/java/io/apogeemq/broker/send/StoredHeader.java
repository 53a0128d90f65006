package io.apogeemq.broker.send;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderWriter;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;

/**
 * Header of a successful send: {@link SendMessageResponseHeader} with preformatted offset ids, so
 * that the long list of a batch is copied at once.
 *
 * <p>Threads: does not change once it is passed on.
 */
final class StoredHeader implements CommandHeader, AckPolicy.Answers {
    private final byte[] messageIds;
    private final int queueId;
    private final long queueOffset;
    private final String uniqueKey;
    private final String regionId;
    private final boolean traceOn;
    private final String recallHandle;
    private final DedupFields dedup;
    private QueueLayout layout = QueueLayout.PLAIN; // set before the header is passed on

    /**
     * @param messageIds digits of the {@link MessageId}; for a batch all ids, separated by commas
     * @param queueOffset for a batch: of its first message
     * @param uniqueKey of the message, or empty
     * @param recallHandle of a message with a delivery time, else empty
     */
    StoredHeader(
            byte[] messageIds,
            int queueId,
            long queueOffset,
            String uniqueKey,
            String regionId,
            boolean traceOn,
            String recallHandle,
            DedupFields dedup) {
        this.messageIds = messageIds;
        this.queueId = queueId;
        this.queueOffset = queueOffset;
        this.uniqueKey = requireNonNull(uniqueKey, "uniqueKey");
        this.regionId = requireNonNull(regionId, "regionId");
        this.traceOn = traceOn;
        this.recallHandle = requireNonNull(recallHandle, "recallHandle");
        this.dedup = requireNonNull(dedup, "dedup");
    }

    /** Tells the producer how the topic stores batches. */
    StoredHeader of(QueueLayout topicLayout) {
        layout = topicLayout;
        return this;
    }

    @Override
    public RemotingCommand safe() {
        return RemotingCommand.response(ResponseCode.SUCCESS, null, this);
    }

    @Override
    public RemotingCommand unsure(int responseCode, String reason) {
        return RemotingCommand.response(responseCode, reason, this);
    }

    @Override
    public void write(HeaderWriter out) {
        out.putPlain("msgId", messageIds);
        out.put("queueId", queueId);
        out.put("queueOffset", queueOffset);
        out.putUnlessEmpty("transactionId", uniqueKey);
        out.putUnlessEmpty("MSG_REGION", regionId);
        out.put("TRACE_ON", traceOn);
        if (!recallHandle.isEmpty()) {
            out.put("recallHandle", recallHandle);
        }
        SendMessageResponseHeader.writeLayout(out, layout);
        dedup.write(out);
    }
}
