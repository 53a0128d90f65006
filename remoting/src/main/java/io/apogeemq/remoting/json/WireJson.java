package io.apogeemq.remoting.json;

import com.alibaba.fastjson2.JSON;
import com.alibaba.fastjson2.JSONReader;
import com.alibaba.fastjson2.JSONWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Reads and writes the JSON dialect.
 *
 * <p>Parsing is bounded in depth, number of values, length of numbers and heap, so that memory and
 * time are proportional to the size of the body, which the frame decoder limits.
 *
 * <p>Threads: safe for any thread.
 *
 * <p>Errors: only {@link WireJsonException}, whatever the input.
 */
public final class WireJson {

    /** Maximum nesting depth; RocketMQ's deepest body has eight levels. */
    public static final int MAX_DEPTH = 64;

    /** Maximum number of values in a body: enough for two hundred thousand topics. */
    public static final int MAX_VALUES = 2_000_000;

    private WireJson() {}

    /** Parses a body that is a bound record. */
    public static <T extends BoundBody> T read(byte[] utf8, Class<T> type) {
        return object(utf8).as(type);
    }

    /** Parses a body that is an object. */
    public static JsonObject object(byte[] utf8) {
        return parse(utf8).asObject();
    }

    /** Receives the entries of a table one by one. */
    @FunctionalInterface
    public interface Rows {
        void row(JsonValue key, JsonValue value);
    }

    /**
     * Parses a body with a table too large for a tree: each entry is passed to a callback and
     * discarded.
     *
     * @param path the names that lead to the table, which is absent in the result
     */
    public static JsonObject object(byte[] utf8, List<String> path, Rows rows) {
        return new JsonValue("JSON body", JsonTreeReader.read(utf8, path, rows)).asObject();
    }

    /** Parses a string that is an object. */
    public static JsonObject object(String text) {
        return object(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Parses a file that is an object. Its size is limited only by the heap: this process must be
     * able to read whatever it wrote.
     */
    public static JsonObject file(byte[] utf8) {
        return new JsonValue("JSON file", JsonTreeReader.readFile(utf8)).asObject();
    }

    /** Whether a file is one complete value. No tree is built, so a running broker can check its largest table. */
    public static boolean isWhole(byte[] utf8) {
        try {
            JsonTreeReader.skipFile(utf8);
            return true;
        } catch (WireJsonException e) {
            return false;
        }
    }

    /** Parses a body that is an array. */
    public static JsonArray array(byte[] utf8) {
        return parse(utf8).asArray();
    }

    private static JsonValue parse(byte[] utf8) {
        return new JsonValue("JSON body", JsonTreeReader.read(utf8));
    }

    /** Encodes with quoted integer keys, which is legal JSON unless there are object keys. */
    public static byte[] bytes(JsonBody body) {
        return text(body, JsonOut.IntegerKeys.QUOTED).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Encodes with unquoted integer keys, as clients older than 4.9.4 expect in routes. */
    public static byte[] bytesWithBareKeys(JsonBody body) {
        return text(body, JsonOut.IntegerKeys.BARE).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Like {@link #bytes}, as a string. */
    public static String text(JsonBody body) {
        return text(body, JsonOut.IntegerKeys.QUOTED);
    }

    /** Like {@link #text}, with one value on each line. */
    public static String indented(JsonBody body) {
        return JSON.toJSONString(
                JSON.parse(text(body), JSONReader.Feature.DisableReferenceDetect),
                JSONWriter.Feature.PrettyFormat,
                JSONWriter.Feature.WriteNulls,
                JSONWriter.Feature.EscapeNoneAscii,
                JSONWriter.Feature.LargeObject);
    }

    private static String text(JsonBody body, JsonOut.IntegerKeys keys) {
        JsonOut out = new JsonOut(keys);
        body.write(out);
        return out.text();
    }
}
