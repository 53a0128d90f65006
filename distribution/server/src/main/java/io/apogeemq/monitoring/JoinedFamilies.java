package io.apogeemq.monitoring;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Joins the families that several brokers report under one name, since the text format allows each only
 * once. They wait compressed: as objects or text, those of large brokers would fill the heap.
 *
 * <p>Threads: confined to one scrape.
 */
final class JoinedFamilies {
    /** A set, because series without the labels of a broker are the same for all. */
    private final Map<String, Set<ByteBuffer>> byName = new LinkedHashMap<>();

    /** Takes the text of one broker's family. It counts when the stream is closed. */
    OutputStream add(String name) {
        var packed = new ByteArrayOutputStream();
        return new DeflaterOutputStream(packed, new Deflater(Deflater.BEST_SPEED)) {
            @Override
            public void close() throws IOException {
                super.close();
                def.end();
                byName.computeIfAbsent(name, any -> new LinkedHashSet<>())
                        .add(ByteBuffer.wrap(packed.toByteArray()));
            }
        };
    }

    void writeTo(OutputStream out) throws IOException {
        for (Set<ByteBuffer> parts : byName.values()) {
            boolean hasComments = false;
            for (ByteBuffer part : parts) {
                try (PushbackInputStream text = unpacked(part)) {
                    if (hasComments) {
                        skipComments(text);
                    }
                    hasComments |= text.transferTo(out) > 0;
                }
            }
        }
        out.flush();
    }

    /** A family begins with its help and its type, unless it has no series and so no text. */
    private static void skipComments(PushbackInputStream text) throws IOException {
        int previous = '\n';
        for (int next; (next = text.read()) >= 0; previous = next) {
            if (previous == '\n' && next != '#') {
                text.unread(next);
                return;
            }
        }
    }

    private static PushbackInputStream unpacked(ByteBuffer part) {
        byte[] packed = new byte[part.remaining()];
        part.get(0, packed);
        return new PushbackInputStream(new InflaterInputStream(new ByteArrayInputStream(packed)));
    }
}
