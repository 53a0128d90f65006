package io.apogeemq.console.message;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.console.api.Doc;
import io.apogeemq.remoting.json.WireJson;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The body of a message as a consumer gets it, and the ways to show it. Immutable. */
public final class BodyView {
    /** A compressed body that is larger stays as it is stored. */
    static final int MAX_PLAIN_BYTES = 8 << 20;

    static final int MAX_SHOWN_BYTES = 256 << 10;
    static final int MAX_HEX_BYTES = 16 << 10;
    private static final int PREVIEW_BYTES = 200;
    private static final int HEX_PREVIEW_BYTES = 24;
    private static final int BYTES_PER_LINE = 16;

    /** A text, an empty object or array, a number, a word, or any other character. */
    private static final Pattern TOKEN =
            Pattern.compile(
                    "\"(?:[^\"\\\\]++|\\\\.)*+\"|\\{\\s*+}|\\[\\s*+]|-?\\d[\\d.eE+-]*+|true|false|null|(\\S)");

    /** How a body is shown. */
    public enum Format {
        JSON,
        TEXT,
        HEX
    }

    /** A body as text. */
    public record Shown(
            Format format, String text, @Doc("Whether the download has more") boolean cut) {}

    private final byte[] bytes;
    private final String problem;

    private BodyView(byte[] bytes, String problem) {
        this.bytes = bytes;
        this.problem = problem;
    }

    public static BodyView of(MessageExt message) {
        return of(message, MAX_PLAIN_BYTES);
    }

    private static BodyView of(MessageExt message, int maxBytes) {
        try {
            return new BodyView(
                    BodyCodec.plainBody(message.sysFlag(), message.body(), maxBytes), "");
        } catch (MqException e) {
            return new BodyView(message.body(), e.getMessage());
        }
    }

    /** The beginning of a body in one line, for a list. */
    static String preview(MessageExt message) {
        BodyView body = of(message, MAX_SHOWN_BYTES);
        return body.text(PREVIEW_BYTES)
                .map(text -> text.replaceAll("\\s+", " ") + body.ellipsis(PREVIEW_BYTES))
                .orElseGet(
                        () ->
                                HexFormat.ofDelimiter(" ").formatHex(body.first(HEX_PREVIEW_BYTES))
                                        + body.ellipsis(HEX_PREVIEW_BYTES));
    }

    private String ellipsis(int shownBytes) {
        return bytes.length > shownBytes ? "…" : "";
    }

    /** Not a copy. */
    public byte[] bytes() {
        return bytes;
    }

    /** Why the body is still compressed; empty if it is not. */
    public String problem() {
        return problem;
    }

    /** In the wanted format, or else in the next one that the body allows. */
    public Shown show(Format wanted) {
        Optional<String> text = wanted == Format.HEX ? Optional.empty() : text(MAX_SHOWN_BYTES);
        if (text.isEmpty()) {
            return new Shown(Format.HEX, hex(), bytes.length > MAX_HEX_BYTES);
        }
        boolean isCut = bytes.length > MAX_SHOWN_BYTES;
        return text.filter(it -> wanted == Format.JSON && !isCut)
                .flatMap(BodyView::indented)
                .map(json -> new Shown(Format.JSON, json, false))
                .orElseGet(() -> new Shown(Format.TEXT, text.get(), isCut));
    }

    /** The whole body, if it is text. */
    public Optional<String> text() {
        return text(bytes.length);
    }

    /** Empty unless it is UTF-8 without control characters. A character that the limit cuts is left out. */
    private Optional<String> text(int maxBytes) {
        int length = Math.min(maxBytes, bytes.length);
        CharBuffer chars = CharBuffer.allocate(length);
        boolean isInvalid =
                StandardCharsets.UTF_8
                        .newDecoder()
                        .decode(ByteBuffer.wrap(bytes, 0, length), chars, length == bytes.length)
                        .isError();
        String text = chars.flip().toString();
        boolean hasControls =
                text.chars().anyMatch(c -> Character.isISOControl(c) && "\t\n\r".indexOf(c) < 0);
        return isInvalid || hasControls || !problem.isEmpty()
                ? Optional.empty()
                : Optional.of(text);
    }

    private byte[] first(int maxBytes) {
        return bytes.length <= maxBytes ? bytes : Arrays.copyOf(bytes, maxBytes);
    }

    private String hex() {
        byte[] shown = first(MAX_HEX_BYTES);
        StringBuilder dump = new StringBuilder();
        for (int at = 0; at < shown.length; at += BYTES_PER_LINE) {
            int end = Math.min(at + BYTES_PER_LINE, shown.length);
            String digits = HexFormat.ofDelimiter(" ").formatHex(shown, at, end);
            dump.append("%08x  %-47s  ".formatted(at, digits));
            for (int i = at; i < end; i++) {
                dump.append(shown[i] >= ' ' && shown[i] <= '~' ? (char) shown[i] : '.');
            }
            dump.append('\n');
        }
        return dump.toString();
    }

    /** Only white space changes. A JSON library would rewrite numbers and escapes, and drop repeated members. */
    private static Optional<String> indented(String text) {
        String start = text.stripLeading();
        try {
            if (start.startsWith("{")) {
                WireJson.object(text);
            } else if (start.startsWith("[")) {
                WireJson.array(text.getBytes(StandardCharsets.UTF_8));
            } else {
                return Optional.empty();
            }
        } catch (MqException e) {
            return Optional.empty();
        }
        StringBuilder shown = new StringBuilder();
        int depth = 0;
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            String it = token.group();
            switch (it) {
                case "{", "[" -> shown.append(it).append('\n').append("\t".repeat(++depth));
                case "}", "]" -> shown.append('\n').append("\t".repeat(--depth)).append(it);
                case "," -> shown.append(",\n").append("\t".repeat(depth));
                case ":" -> shown.append(": ");
                default -> {
                    if (token.group(1) != null) {
                        return Optional.empty(); // only the lenient dialect of the wire allows it
                    }
                    shown.append(it.startsWith("\"") ? it : it.replaceAll("\\s", ""));
                }
            }
        }
        return Optional.of(shown.toString()).filter(it -> it.length() <= 4 * MAX_SHOWN_BYTES);
    }
}
