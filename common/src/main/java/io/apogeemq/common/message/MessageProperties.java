package io.apogeemq.common.message;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.MessageQueue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The ordered properties of one message, and their text form.
 *
 * <pre>
 * name 0x01 value 0x02, repeated, UTF-8
 * </pre>
 *
 * Parsing is lenient: the last 0x02 may be missing; entries shorter than three characters, without
 * 0x01, or with an empty name or value are skipped; the last of equal names wins. Encoding always
 * ends with 0x02. Source: wire spec, "Message properties text".
 *
 * <p>Messages have few properties, so names and values alternate in one array, which is searched.
 *
 * <p>Threads: immutable. Errors: {@link IllegalArgumentException} for a name or value that cannot
 * be encoded.
 */
public final class MessageProperties {
    public static final char NAME_END = 1;
    public static final char VALUE_END = 2;

    /** Maximum length of the encoded properties of a record. */
    public static final int MAX_BYTES = Short.MAX_VALUE;

    public static final MessageProperties EMPTY = new MessageProperties(new String[0]);

    private static final int MIN_ENTRY_LENGTH = 3;
    private static final int ABSENT = -1;

    private final String[] given; // null: still to be parsed from the text
    private final byte[] text; // null: not needed

    private final byte[] addedText; // follows the text; null unless that is of a packed batch

    /** Where a consumer has got the message, or null. It is no entry; it is here because {@link MessageExt} keeps its components. */
    private final MessageQueue queue;

    private volatile String[] parsed; // null until needed

    private MessageProperties(String[] entries) {
        this(entries, null, null, null);
    }

    private MessageProperties(String[] given, byte[] text, byte[] addedText, MessageQueue queue) {
        this.given = given;
        this.text = text;
        this.addedText = addedText;
        this.queue = queue;
    }

    public static MessageProperties of(Map<String, String> values) {
        return builder().putAll(values).build();
    }

    /** Parses the text form; never fails. */
    public static MessageProperties parse(String text) {
        return text.isEmpty() ? EMPTY : new MessageProperties(entriesOf(text));
    }

    private static String[] entriesOf(String text) {
        Map<String, String> values = new LinkedHashMap<>(); // a peer may send thousands
        int start = 0;
        while (start < text.length()) {
            int end = text.indexOf(VALUE_END, start);
            if (end < 0) {
                end = text.length();
            }
            int nameEnd = text.indexOf(NAME_END, start);
            if (end - start >= MIN_ENTRY_LENGTH && nameEnd > start && nameEnd < end - 1) {
                values.put(text.substring(start, nameEnd), text.substring(nameEnd + 1, end));
            }
            start = end + 1;
        }
        String[] entries = new String[2 * values.size()];
        int at = 0;
        for (Map.Entry<String, String> entry : values.entrySet()) {
            entries[at++] = entry.getKey();
            entries[at++] = entry.getValue();
        }
        return entries;
    }

    /** Parses UTF-8 bytes; never fails, invalid sequences are replaced. */
    public static MessageProperties parse(byte[] bytes, int offset, int length) {
        return length == 0
                ? EMPTY
                : parse(new String(bytes, offset, length, StandardCharsets.UTF_8));
    }

    /**
     * Like {@link #parse(byte[], int, int)}, but parses when a property is first needed.
     *
     * @param bytes not copied, and must not be modified
     */
    static MessageProperties parseLater(byte[] bytes, MessageQueue queueOrNull) {
        return bytes.length == 0 && queueOrNull == null
                ? EMPTY
                : new MessageProperties(null, bytes, null, queueOrNull);
    }

    /** The same for a message of a packed batch: what {@link BatchProperties} keeps, then what is added. */
    static MessageProperties parseLater(byte[] bytes, byte[] added, MessageQueue queueOrNull) {
        return new MessageProperties(null, bytes, added, queueOrNull);
    }

    MessageQueue queueOrNull() {
        return queue;
    }

    /** The same entries, of a message from this queue. */
    MessageProperties from(MessageQueue source) {
        return new MessageProperties(given != null ? given : parsed, text, addedText, source);
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(getOr(name, null));
    }

    public String getOr(String name, String otherwise) {
        String[] entries = entries();
        int at = find(entries, name);
        return at == ABSENT ? otherwise : entries[at + 1];
    }

    public boolean has(String name) {
        return find(entries(), name) != ABSENT;
    }

    public boolean isEmpty() {
        return entries().length == 0;
    }

    public int size() {
        return entries().length / 2;
    }

    /** An unmodifiable copy of the entries, in order. */
    public Map<String, String> asMap() {
        Map<String, String> map = new LinkedHashMap<>();
        forEach(map::put);
        return Collections.unmodifiableMap(map);
    }

    /** Calls the action for each entry, in order. */
    public void forEach(BiConsumer<String, String> action) {
        String[] entries = entries();
        for (int at = 0; at < entries.length; at += 2) {
            action.accept(entries[at], entries[at + 1]);
        }
    }

    /** Whether one of the names is as asked for. */
    public boolean anyName(Predicate<String> condition) {
        String[] entries = entries();
        for (int at = 0; at < entries.length; at += 2) {
            if (condition.test(entries[at])) {
                return true;
            }
        }
        return false;
    }

    /** Length of the text form in chars. */
    public int textLength() {
        int length = 0;
        for (String nameOrValue : entries()) {
            length += nameOrValue.length() + 1;
        }
        return length;
    }

    public MessageProperties with(String name, String value) {
        return toBuilder().put(name, value).build();
    }

    public MessageProperties without(String name) {
        return has(name) ? toBuilder().remove(name).build() : this;
    }

    /** Encodes the properties. */
    public String encode() {
        StringBuilder text = new StringBuilder(textLength());
        forEach(
                (name, value) ->
                        text.append(name).append(NAME_END).append(value).append(VALUE_END));
        return text.toString();
    }

    public byte[] encodeToBytes() {
        return encode().getBytes(StandardCharsets.UTF_8);
    }

    public static Builder builder() {
        return EMPTY.toBuilder();
    }

    public Builder toBuilder() {
        return new Builder(entries());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MessageProperties that && asMap().equals(that.asMap());
    }

    @Override
    public int hashCode() {
        return asMap().hashCode();
    }

    @Override
    public String toString() {
        return asMap().toString();
    }

    private String[] entries() {
        if (given != null) {
            return given;
        }
        String[] entries = parsed;
        if (entries == null) { // threads that get here together parse the same
            entries =
                    entriesOf(
                            addedText == null
                                    ? new String(text, StandardCharsets.UTF_8)
                                    : unpackedText());
            parsed = entries;
        }
        return entries;
    }

    private String unpackedText() {
        byte[] all = new byte[text.length + 1 + addedText.length];
        int length = BatchProperties.copyStaying(text, 0, text.length, all);
        System.arraycopy(addedText, 0, all, length, addedText.length);
        return new String(all, 0, length + addedText.length, StandardCharsets.UTF_8);
    }

    private static int find(String[] entries, String name) {
        int hash = name.hashCode(); // strings remember it
        for (int at = 0; at < entries.length; at += 2) {
            if (entries[at].hashCode() == hash && entries[at].equals(name)) {
                return at;
            }
        }
        return ABSENT;
    }

    /** Builds properties. Threads: confined to its creator. */
    public static final class Builder {
        private String[] entries; // never modified: shared with properties that were built

        private Builder(String[] entries) {
            this.entries = entries;
        }

        /**
         * @throws IllegalArgumentException if name or value is empty or contains a separator
         */
        public Builder put(String name, String value) {
            requireNonNull(name, "name");
            requireNonNull(value, "value");
            if (name.isEmpty()
                    || name.indexOf(NAME_END) >= 0
                    || name.indexOf(VALUE_END) >= 0
                    || value.isEmpty()
                    || value.indexOf(VALUE_END) >= 0) {
                throw new IllegalArgumentException(
                        "property '"
                                + name
                                + "' cannot be sent: name and value must not be empty or hold the"
                                + " control characters 0x01 and 0x02");
            }
            int known = find(entries, name);
            int at = known == ABSENT ? entries.length : known;
            entries = Arrays.copyOf(entries, Math.max(entries.length, at + 2));
            entries[at] = name;
            entries[at + 1] = value;
            return this;
        }

        public Builder putAll(Map<String, String> values) {
            values.forEach(this::put);
            return this;
        }

        public Builder remove(String name) {
            int at = find(entries, name);
            if (at != ABSENT) {
                String[] others = Arrays.copyOf(entries, entries.length - 2);
                System.arraycopy(entries, at + 2, others, at, others.length - at);
                entries = others;
            }
            return this;
        }

        /** Builds the properties; the builder can be used again. */
        public MessageProperties build() {
            return entries.length == 0 ? EMPTY : new MessageProperties(entries);
        }
    }
}
