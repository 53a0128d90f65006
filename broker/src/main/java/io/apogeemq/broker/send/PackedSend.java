package io.apogeemq.broker.send;

import io.apogeemq.broker.flow.SendRequests;
import io.apogeemq.common.message.BatchDecoder;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.RecordFormatException;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.commitlog.LightQueues;
import java.nio.ByteBuffer;

/**
 * A batch for a packed topic, which is stored as it came. Its messages are only counted: that proves it
 * well formed, and gives each of them a queue offset.
 *
 * <p>Errors: {@link RequestRefused}.
 */
final class PackedSend {

    private PackedSend() {}

    /** Whether a batch is stored as one record. One whose bodies are compressed one by one can't be. */
    static boolean isPacked(Send send) {
        int sysFlag = send.header.sysFlag();
        if (SysFlag.isCompressed(sysFlag)
                && SysFlag.isInnerBatch(sysFlag)
                && !send.topic.isPacked()) {
            throw IllegalMessage.packedToOrdinaryTopic(send.topic.topicName());
        }
        return send.topic.isPacked()
                && (!SysFlag.isCompressed(sysFlag) || SysFlag.isInnerBatch(sysFlag));
    }

    /** Hot: reads three lengths of each message, and passes over its properties. */
    static int count(Send send, ByteBuffer body, int maxPlainBytes) {
        int messages;
        try {
            int limit = Math.min(maxPlainBytes, PackedBatch.maxPlainBytes(body.remaining()));
            messages = checkAndCount(PackedBatch.plain(send.header.sysFlag(), body, limit));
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

    private static int checkAndCount(ByteBuffer plain) {
        int messages = 0;
        for (var batch = new BatchDecoder(plain); batch.next(); messages++) {
            if (LightQueues.areNamedIn(
                    plain, batch.propertiesPosition(), batch.propertiesLength())) {
                throw IllegalMessage.lightQueuesInBatch();
            }
        }
        return PackedBatch.requirePossible(messages);
    }
}
