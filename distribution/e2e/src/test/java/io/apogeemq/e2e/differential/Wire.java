package io.apogeemq.e2e.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A remoting connection that writes its own frames, so that it can speak any {@link Dialect}. */
final class Wire implements AutoCloseable {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answer(int code, String remark, Map<String, String> fields, byte[] body) {
        long number(String field) {
            if (!fields.containsKey(field)) {
                throw new AssertionError("no " + field + " in answer " + code + ": " + remark);
            }
            return Long.parseLong(fields.get(field));
        }

        List<MessageExt> messages() {
            return RecordDecoder.decodeAll(body);
        }

        JsonObject json() {
            return WireJson.object(body);
        }

        /** The code, and these fields if it is a success. */
        String show(String... names) {
            StringBuilder text = new StringBuilder().append(code);
            for (int i = 0; code == 0 && i < names.length; i++) {
                text.append(' ').append(names[i]).append('=').append(fields.get(names[i]));
            }
            return text.toString();
        }
    }

    private final Socket socket;
    private final DataInputStream in;
    private final Map<Integer, Answer> answers = new HashMap<>();
    private int opaque;

    Wire(String address) {
        URI peer = URI.create("//" + address);
        try {
            socket = new Socket(peer.getHost(), peer.getPort());
            socket.setSoTimeout((int) Deadline.LONG.toMillis());
            socket.setTcpNoDelay(true);
            in = new DataInputStream(socket.getInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot connect to " + address, e);
        }
    }

    Answer call(Dialect dialect, int code, Map<String, ?> fields, byte[] body) {
        return begin(dialect, code, fields, body).get();
    }

    /** Sends a request, and leaves its answer for later. */
    Supplier<Answer> begin(Dialect dialect, int code, Map<String, ?> fields, byte[] body) {
        try {
            write(dialect, code, fields, body);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot send request " + code + " " + fields, e);
        }
        int request = opaque;
        return () -> answerTo(request, code, fields);
    }

    /** Requests that the broker sends meanwhile are passed over. */
    private Answer answerTo(int request, int code, Map<String, ?> fields) {
        try {
            while (!answers.containsKey(request)) {
                int frameBytes = in.readInt();
                int headerBytes = in.readInt() & 0xFFFFFF;
                JsonObject header = WireJson.object(in.readNBytes(headerBytes));
                byte[] answer = in.readNBytes(frameBytes - 4 - headerBytes);
                if ((header.intOr("flag", 0) & 1) != 0) {
                    answers.put(
                            header.intOr("opaque", 0),
                            new Answer(
                                    header.intOr("code", 0),
                                    header.stringOr("remark", ""),
                                    header.objectOrEmpty("extFields").toTexts(),
                                    answer));
                }
            }
            return answers.remove(request);
        } catch (IOException e) {
            throw new UncheckedIOException("no answer to request " + code + " " + fields, e);
        }
    }

    private void write(Dialect dialect, int code, Map<String, ?> fields, byte[] body)
            throws IOException {
        String texts =
                fields.entrySet().stream()
                        .map(it -> quoted(it.getKey()) + ':' + quoted(it.getValue()))
                        .collect(joining(","));
        byte[] header =
                """
                {"code":%d,"extFields":{%s},"flag":0,"language":"%s","opaque":%d,"version":%d}"""
                        .formatted(code, texts, dialect.language, ++opaque, dialect.version)
                        .getBytes(UTF_8);
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(8 + header.length + body.length)
                                .putInt(4 + header.length + body.length)
                                .putInt(header.length)
                                .put(header)
                                .put(body)
                                .array());
    }

    private static String quoted(Object value) {
        StringBuilder text = new StringBuilder("\"");
        for (char c : value.toString().toCharArray()) {
            text.append(c < ' ' || c == '"' || c == '\\' ? "\\u%04x".formatted((int) c) : c);
        }
        return text.append('"').toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
