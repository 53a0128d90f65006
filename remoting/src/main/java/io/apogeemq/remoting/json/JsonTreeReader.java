package io.apogeemq.remoting.json;

import com.alibaba.fastjson2.JSONReader;
import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses a body into a tree, using the lexer of fastjson2. Handles the parts of the dialect that no
 * JSON library supports: object keys and unquoted integer keys.
 *
 * <p>Has its own depth limit, because the library's does not apply to single tokens. A {@code $ref}
 * object reads as absent: peers use it only for members that repeat others.
 *
 * <p>The tree consists of {@code String}, {@code Number}, {@code Boolean}, {@link JsonObject},
 * {@link JsonArray} and null.
 *
 * <p>Threads: one reader per body, confined to its thread.
 */
final class JsonTreeReader {

    private static final String NOT_JSON = "not JSON of the peers' dialect";

    /** Maximum memory of a tree: three bytes of text can become fifty bytes of objects. */
    private static final long MAX_TREE_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private static final int CONTAINER_BYTES = 64;
    private static final int ENTRY_BYTES = 16;
    private static final int TEXT_BYTES = 56;
    private static final int NUMBER_BYTES = 24;
    private static final int MAX_SHARED_NAMES = 256;

    private final JSONReader in;
    private final Map<String, String> sharedNames = new HashMap<>();
    private final List<String> path; // of the streamed table; empty: none
    private final WireJson.Rows rows;
    private final boolean keepsValues;
    private int pathDepth; // number of path names matched so far
    private long valuesLeft;
    private long treeBytesLeft;
    private long textBytes;

    private JsonTreeReader(
            JSONReader in,
            long maxValues,
            long maxTreeBytes,
            List<String> path,
            WireJson.Rows rows,
            boolean keepsValues) {
        this.in = in;
        this.keepsValues = keepsValues;
        this.valuesLeft = maxValues;
        this.treeBytesLeft = maxTreeBytes;
        this.path = path;
        this.rows = rows;
    }

    /** Parses a body sent by a peer. */
    static Object read(byte[] utf8) {
        return read(utf8, List.of(), (key, value) -> {});
    }

    /** Parses a body sent by a peer, passing the rows of one table to a callback. */
    static Object read(byte[] utf8, List<String> path, WireJson.Rows rows) {
        return read(utf8, WireJson.MAX_VALUES, MAX_TREE_BYTES, path, rows, true);
    }

    /** Parses a file of this process, whatever its size. */
    static Object readFile(byte[] utf8) {
        return read(utf8, Long.MAX_VALUE, Long.MAX_VALUE, List.of(), (key, value) -> {}, true);
    }

    /** Fails where {@link #readFile} would, but keeps nothing. */
    static void skipFile(byte[] utf8) {
        read(utf8, Long.MAX_VALUE, Long.MAX_VALUE, List.of(), (key, value) -> {}, false);
    }

    private static Object read(
            byte[] utf8,
            long maxValues,
            long maxTreeBytes,
            List<String> path,
            WireJson.Rows rows,
            boolean keepsValues) {
        try (JSONReader lexer = JSONReader.of(utf8)) {
            return new JsonTreeReader(lexer, maxValues, maxTreeBytes, path, rows, keepsValues)
                    .read();
        } catch (MqException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new WireJsonException(NOT_JSON, 0); // invalid from the first character
        }
    }

    private Object read() {
        try {
            Object value = value(0);
            if (!in.isEnd()) {
                throw problem("unexpected text after the JSON value");
            }
            return value;
        } catch (MqException e) {
            throw e;
        } catch (RuntimeException e) {
            // The lexer gives JSONException, and on some damaged texts others. Its message is left
            // out because it quotes the whole body.
            throw problem(NOT_JSON);
        }
    }

    private Object value(int depth) {
        if (depth > WireJson.MAX_DEPTH) {
            throw problem("JSON is nested deeper than " + WireJson.MAX_DEPTH + " levels");
        }
        if (--valuesLeft < 0) {
            throw problem("JSON has more than " + WireJson.MAX_VALUES + " values");
        }
        switch (in.current()) {
            case '{':
                return object(depth);
            case '[':
                return array(depth);
            case '"', '\'':
                return text(in.readString());
            case 't', 'f':
                return in.readBoolValue();
            case 'n':
                if (in.nextIfNull()) {
                    return null;
                }
                throw problem("unknown word where a JSON value is expected");
            default:
                return number();
        }
    }

    private Number number() {
        char first = in.current();
        if (first != '-' && (first < '0' || first > '9')) {
            throw problem("JSON value expected");
        }
        take(NUMBER_BYTES);
        return in.readNumber();
    }

    private Object object(int depth) {
        List<Object> keysAndValues = new ArrayList<>();
        take(CONTAINER_BYTES);
        in.nextIfObjectStart();
        while (!in.nextIfObjectEnd()) {
            take(ENTRY_BYTES);
            Object key = key(depth + 1);
            Object value = isOnPath(key, depth) ? valueOnPath(depth + 1) : value(depth + 1);
            if (keepsValues) {
                keysAndValues.add(key);
                keysAndValues.add(value);
            }
        }
        boolean isReference = keysAndValues.size() == 2 && "$ref".equals(keysAndValues.get(0));
        return isReference ? null : new JsonObject(keysAndValues.toArray());
    }

    private boolean isOnPath(Object key, int depth) {
        return pathDepth == depth && depth < path.size() && path.get(depth).equals(key);
    }

    private Object valueOnPath(int depth) {
        pathDepth++;
        boolean isTable = pathDepth == path.size() && in.nextIfObjectStart();
        Object value = isTable ? streamRows(depth) : value(depth);
        pathDepth--;
        return value;
    }

    /**
     * Releases the memory budget of the row, except for what the receiver may keep: an object and
     * the strings.
     */
    private Object streamRows(int depth) {
        while (!in.nextIfObjectEnd()) {
            long valuesBefore = valuesLeft;
            long treeBytesBefore = treeBytesLeft;
            Object key = key(depth + 1);
            long textBytesBefore = textBytes;
            Object value = value(depth + 1);
            if (value != null) {
                rows.row(
                        new JsonValue("key of a map", key),
                        new JsonValue(String.valueOf(key), value));
            }
            valuesLeft = valuesBefore;
            treeBytesLeft = treeBytesBefore;
            take(CONTAINER_BYTES + textBytes - textBytesBefore);
        }
        return null;
    }

    private Object key(int depth) {
        char first = in.current();
        if (first == '"' || first == '\'') {
            return name(in.readFieldName());
        }
        if (first == '{' || first == '-' || (first >= '0' && first <= '9')) {
            Object key = value(depth);
            if (key == null || !in.nextIfMatch(':')) {
                throw problem("':' expected after the key of a map");
            }
            return key instanceof Number number ? number.toString() : key;
        }
        return in.readFieldNameUnquote();
    }

    private JsonArray array(int depth) {
        List<Object> values = new ArrayList<>();
        take(CONTAINER_BYTES);
        in.nextIfArrayStart();
        while (!in.nextIfArrayEnd()) {
            take(ENTRY_BYTES);
            Object value = value(depth + 1);
            if (keepsValues) {
                values.add(value);
            }
        }
        return new JsonArray(values);
    }

    /** Member names recur, so they are shared and counted once. */
    private String name(String name) {
        String known = sharedNames.get(name);
        if (known != null) {
            return known;
        }
        if (sharedNames.size() < MAX_SHARED_NAMES) {
            sharedNames.put(name, name);
        }
        return text(name);
    }

    private String text(String text) {
        take(TEXT_BYTES + text.length());
        textBytes += TEXT_BYTES + text.length();
        return text;
    }

    private void take(long bytes) {
        treeBytesLeft -= bytes;
        if (treeBytesLeft < 0) {
            throw problem(
                    "JSON takes more than "
                            + (MAX_TREE_BYTES >> 20)
                            + " MiB to read, a quarter of the heap; send less at once or raise the"
                            + " heap (-Xmx): stopped");
        }
    }

    private WireJsonException problem(String problem) {
        return new WireJsonException(problem, in.getOffset());
    }
}
