package io.apogeemq.broker.send.dedup;

import io.apogeemq.store.append.BatchAppendRequest;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Steps through the messages of a client batch, whose format {@link BatchAppendRequest} describes.
 *
 * <p>Threads: confined to one. Hot path: copies the properties to a reused array.
 */
final class BatchCursor {
    private static final int FLAG = 12;
    private static final int BODY_LENGTH = 16;
    private static final int BODY = 20;
    private static final int FIXED_BYTES = BODY + Short.BYTES;

    private byte[] properties = new byte[512];
    private int start; // of the current message
    private int end;
    private int bodyLength;
    private int propertiesLength;

    void rewind(ByteBuffer batch) {
        end = batch.position();
    }

    /** Moves to the next message; false at the end of the batch, or where it is malformed. */
    boolean next(ByteBuffer batch) {
        int left = batch.limit() - end;
        int size = left < FIXED_BYTES ? 0 : batch.getInt(end);
        if (size < FIXED_BYTES || size > left) {
            return false;
        }
        bodyLength = batch.getInt(end + BODY_LENGTH);
        if (bodyLength < 0 || bodyLength > size - FIXED_BYTES) {
            return false;
        }
        propertiesLength = size - FIXED_BYTES - bodyLength;
        if (propertiesLength != batch.getShort(end + BODY + bodyLength)) {
            return false;
        }
        if (propertiesLength > properties.length) {
            properties = new byte[Short.MAX_VALUE];
        }
        start = end;
        end += size;
        batch.get(end - propertiesLength, properties, 0, propertiesLength);
        return true;
    }

    /** Whether all of the batch was read. */
    boolean isAtEnd(ByteBuffer batch) {
        return end == batch.limit();
    }

    long fingerprint(ByteBuffer batch, TopicRule rule) {
        return rule.fingerprint(
                properties, propertiesLength, batch, start + BODY, bodyLength, false);
    }

    Content content(ByteBuffer batch, int sysFlag) {
        return new Content(
                Content.Kind.IN_BATCH,
                batch.getInt(start + FLAG),
                sysFlag,
                batch.slice(start + BODY, bodyLength),
                Arrays.copyOf(properties, propertiesLength));
    }

    /** The current message as the batch has it. */
    ByteBuffer encoded(ByteBuffer batch) {
        return batch.slice(start, end - start);
    }
}
