package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.HOST;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.Crc31;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/** Messages whose body holds a record that is valid at its place in the log. */
final class Lookalike {
    /** With IPv4 hosts. */
    static final int HEADER_BYTES = 88;

    private Lookalike() {}

    /** Physical offset of the next message's body. */
    static long nextBody(MessageStore store) {
        return store.offsets().max() + HEADER_BYTES;
    }

    /** The first message of a topic's queue 0, with an empty body and the store time 0. */
    static ByteBuffer record(String topic, long physicalOffset) {
        int size = HEADER_BYTES + 1 + topic.length() + Short.BYTES + RecordLayout.RECORD_CRC_BYTES;
        ByteBuffer out = ByteBuffer.allocate(size).putInt(size).putInt(RecordLayout.MAGIC_V1);
        out.putLong(RecordLayout.PHYSICAL_OFFSET, physicalOffset).position(HEADER_BYTES);
        out.put((byte) topic.length()).put(topic.getBytes(US_ASCII));
        out.putShort((short) RecordLayout.RECORD_CRC_BYTES);
        CRC32 crc = new CRC32();
        crc.update(out.array(), 0, out.position());
        var digits = new StringBuilder("%010d".formatted(crc.getValue() & 0x7FFFFFFF)).reverse();
        out.putLong(RecordLayout.RECORD_CRC_NAME);
        return out.put(("\1" + digits + "\2").getBytes(US_ASCII)).flip();
    }

    /** Appends a message to queue 0 of the topic "t"; returns its physical offset. */
    static long append(MessageStore store, ByteBuffer body) {
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                new AppendRequest(
                        "t", 0, 0, 0, 1, HOST, HOST, 0, 0, body, Crc31.of(body), new byte[0], 0, 0),
                receipt);
        return receipt.physicalOffset();
    }
}
