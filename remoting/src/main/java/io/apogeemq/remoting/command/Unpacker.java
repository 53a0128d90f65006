package io.apogeemq.remoting.command;

import io.netty.buffer.ByteBuf;

/**
 * Reads the headers of {@link RemotingCommand#pack}ed commands into memory that it reuses. Under
 * overload every stored send passes here, and its garbage would bring on collections.
 *
 * <p>Threads: confined to one. The fields of a command are valid until the next one is unpacked.
 */
public final class Unpacker {
    private static final int KEPT_STRINGS = 16;

    private final HeaderFields fields = new HeaderFields(new Utf8Strings(KEPT_STRINGS));
    private final FieldTable table = new FieldTable();
    private byte[] data = {};

    /** Reads what {@link HeaderFields#pack} has written. */
    HeaderFields read(ByteBuf in) {
        int length = in.readInt();
        if (length > data.length) {
            data = new byte[length];
        }
        in.readBytes(data, 0, length);
        table.clear();
        fields.reset(data, length, table);
        int count = in.readInt();
        if (count >= 0) {
            fields.markPresent();
        }
        for (int i = 0; i < count; i++) {
            fields.add(in.readInt(), in.readInt(), in.readInt(), in.readInt());
        }
        return fields;
    }
}
