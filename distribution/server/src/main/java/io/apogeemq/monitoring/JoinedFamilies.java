package io.apogeemq.monitoring;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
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
        return new DeflaterOutputStream(packed) {
            @Override
            public void close() throws IOException {
                super.close();
                byName.computeIfAbsent(name, any -> new LinkedHashSet<>())
                        .add(ByteBuffer.wrap(packed.toByteArray()));
            }
        };
    }

    void writeTo(OutputStream out) throws IOException {
        Writer text = new OutputStreamWriter(out, StandardCharsets.UTF_8);
        for (Set<ByteBuffer> parts : byName.values()) {
            Set<String> comments = new HashSet<>();
            for (ByteBuffer part : parts) {
                try (BufferedReader lines = unpacked(part)) {
                    for (String line; (line = lines.readLine()) != null; ) {
                        if (!line.startsWith("#") || comments.add(line)) {
                            text.append(line).append('\n');
                        }
                    }
                }
            }
        }
        text.flush();
    }

    private static BufferedReader unpacked(ByteBuffer part) {
        byte[] packed = new byte[part.remaining()];
        part.get(0, packed);
        return new BufferedReader(
                new InputStreamReader(
                        new InflaterInputStream(new ByteArrayInputStream(packed)),
                        StandardCharsets.UTF_8));
    }
}
