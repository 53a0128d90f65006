package io.apogeemq.e2e.soak;

import io.apogeemq.common.message.MessageExt;
import java.nio.ByteBuffer;

/**
 * What a message carries.
 *
 * @param number unique in its stream
 * @param sentMillis when it was first sent, milliseconds since 1970
 * @param dueMillis when it may be delivered at the earliest
 */
record Payload(int number, long sentMillis, long dueMillis) {
    private static final int BYTES = Integer.BYTES + 2 * Long.BYTES;
    private static final int COMPRESSED_EVERY = 1000;
    private static final int COMPRESSED_BYTES = 10_000;

    static Payload now(int number) {
        long now = System.currentTimeMillis();
        return new Payload(number, now, now);
    }

    static Payload of(MessageExt message) {
        ByteBuffer body = ByteBuffer.wrap(message.body());
        return new Payload(body.getInt(), body.getLong(), body.getLong());
    }

    /** The body: mostly short, sometimes so long that it is compressed. */
    byte[] body() {
        int padding = number % COMPRESSED_EVERY == 0 ? COMPRESSED_BYTES : number % 300;
        return ByteBuffer.allocate(BYTES + padding)
                .putInt(number)
                .putLong(sentMillis)
                .putLong(dueMillis)
                .array();
    }
}
