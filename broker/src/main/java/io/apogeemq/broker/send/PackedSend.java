package io.apogeemq.broker.send;

import io.apogeemq.broker.flow.SendRequests;
import io.apogeemq.broker.send.dedup.FirstCopy;
import io.apogeemq.common.message.BatchDecoder;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.commitlog.LightQueues;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * A batch for a packed topic, which is stored as it came. Its messages are only counted: that proves it
 * well formed, and gives each of them a queue offset.
 *
 * <p>Errors: {@link RequestRefused}.
 */
final class PackedSend {

    private final Appends appends;
    private final Supplier<SendConfig> config;
    private final Repeats repeats;
    private final Receipts receipts;
    private final BatchedWaits waits;

    PackedSend(
            Appends appends,
            Supplier<SendConfig> config,
            Repeats repeats,
            Receipts receipts,
            BatchedWaits waits) {
        this.waits = waits;
        this.appends = appends;
        this.config = config;
        this.repeats = repeats;
        this.receipts = receipts;
    }

    /** Whether a batch is stored as one record. One whose bodies are compressed one by one can't be. */
    static boolean takes(Send send) {
        if (send.batch == null) {
            return false;
        }
        int sysFlag = send.header.sysFlag();
        if (SysFlag.isCompressed(sysFlag)
                && SysFlag.isInnerBatch(sysFlag)
                && !send.topic.isPacked()) {
            throw IllegalMessage.illegal(
                    "the batch is compressed as a whole, but topic '%s' does not have queue.type=BatchCQ: send it uncompressed"
                            .formatted(send.topic.topicName()));
        }
        return send.topic.isPacked()
                && (!SysFlag.isCompressed(sysFlag) || SysFlag.isInnerBatch(sysFlag));
    }

    /** The last three steps of its send. */
    void store(Send send, RequestProcessor onDedupThread) {
        int messages = count(send, send.batch.encoded(), config.get().maxMessageBytes());
        if (!repeats.sortOutWhole(send, onDedupThread)) {
            return;
        }
        FirstCopy first = send.firstCopy;
        if (first == null) {
            AppendReceipt stored = appends.appendPacked(send, messages);
            receipts.ofBatch(
                    send,
                    offsets(send, stored.physicalOffset(), messages),
                    stored.queueOffset(),
                    stored.endOffset());
        } else {
            send.queueId = first.queueId();
            long[] offsets =
                    offsets(send, MessageId.parse(first.offsetId()).physicalOffset(), messages);
            receipts.ofBatch(send, offsets, first.queueOffset(), first.endOffset());
        }
    }

    /** A producer that knows packed batches derives the other ids from the first. */
    private static long[] offsets(Send send, long first, int messages) {
        long[] offsets = new long[SysFlag.isInnerBatch(send.header.sysFlag()) ? 1 : messages];
        Arrays.setAll(offsets, index -> first + index);
        return offsets;
    }

    /** Hot: reads three lengths of each message, and passes over its properties. */
    private int count(Send send, ByteBuffer body, int maxPlainBytes) {
        int messages;
        try {
            int limit = Math.min(maxPlainBytes, PackedBatch.maxPlainBytes(body.remaining()));
            messages =
                    PackedBatch.readPlain(
                            send.header.sysFlag(),
                            body,
                            limit,
                            plain -> checkAndCount(send.topic.topicName(), plain));
        } catch (RecordFormatException e) {
            throw IllegalMessage.badBatch(e.getMessage());
        }
        String claimed = SendRequests.claimedMessages(send.request);
        boolean mustClaim = SysFlag.isCompressed(send.header.sysFlag()); // quotas go by the claim
        if ((mustClaim || !claimed.isEmpty()) && !claimed.equals(Integer.toString(messages))) {
            throw IllegalMessage.badBatch(
                    "packed batch has " + messages + " messages, which is not its INNER_NUM");
        }
        if (messages > body.remaining()) { // each message needs a physical offset of its own
            throw IllegalMessage.badBatch(
                    "packed batch has more messages than bytes; send it uncompressed");
        }
        return messages;
    }

    private int checkAndCount(String topic, ByteBuffer plain) {
        int messages = 0;
        for (var batch = new BatchDecoder(plain); batch.next(); messages++) {
            if (LightQueues.areNamedIn(
                    plain, batch.propertiesPosition(), batch.propertiesLength())) {
                throw LightSends.inBatch();
            }
            waits.check(topic, plain, batch.propertiesPosition(), batch.propertiesLength());
        }
        return PackedBatch.requirePossible(messages);
    }
}
