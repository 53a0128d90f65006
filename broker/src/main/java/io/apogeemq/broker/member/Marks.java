package io.apogeemq.broker.member;

import io.apogeemq.store.replica.RecordMark;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Body of ATTACH_REPLICA: records by offset, length and checksum, 16 bytes each. */
public final class Marks {
    public static final int MAX_COUNT = 64;
    private static final int MARK_BYTES = 16;

    private Marks() {}

    public static byte[] write(List<RecordMark> marks) {
        ByteBuffer out = ByteBuffer.allocate(marks.size() * MARK_BYTES);
        for (RecordMark mark : marks) {
            out.putLong(mark.physicalOffset()).putInt(mark.recordBytes()).putInt(mark.crc32());
        }
        return out.array();
    }

    public static List<RecordMark> read(ByteBuffer in) {
        int count = Math.min(MAX_COUNT, in.remaining() / MARK_BYTES);
        List<RecordMark> marks = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            marks.add(new RecordMark(in.getLong(), in.getInt(), in.getInt()));
        }
        return marks;
    }
}
