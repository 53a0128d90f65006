package io.apogeemq.broker.lite;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The offsets and leases of groups in channels, in the journal and in {@code config/liteOffsets.json}. Only cursors that
 * have changed are appended, and the file is written the more seldom the larger it is.
 *
 * <pre>
 * key     topic@group@channel; a removal may have "topic@@" for all groups, or "@group@" for all topics
 * value   big-endian: int64 committed offset, int64 {@link Cursor#asOf}, then the leases as in popLeases.json
 * file    by topic@group, a list of Base64 texts. In each: int8 length, channel, int32 length, value, and so on
 * </pre>
 *
 * <p>Threads: guarded by the lock of the journal, except for {@link #of} and {@link #changed}.
 */
final class CursorTable extends StateTable {
    private static final String NAME = "lite-offsets";
    private static final String MEMBER = "cursors";
    private static final int PART_BYTES = 48 << 10;
    private static final int ENTRIES_PER_RECORD = 4096;

    /** A group and its parent topic. */
    record Key(String topic, String group) {
        String text() {
            return topic + '@' + group;
        }
    }

    private record Change(Key key, Cursor cursor) {}

    private final StateJournal journal;
    private final Map<Key, Map<String, Cursor>> cursors = new ConcurrentHashMap<>();
    private final Queue<Change> changes = new ConcurrentLinkedQueue<>();
    private volatile Consumer<Key> onRemoval = key -> {};

    CursorTable(StateJournal journal) {
        super(NAME, "liteOffsets.json", Trait.CAN_BE_REBUILT);
        this.journal = journal;
    }

    static StateEntry removalOfTopic(String topic) {
        return StateEntry.removal(NAME, topic + "@@");
    }

    static StateEntry removalOfGroup(String group) {
        return StateEntry.removal(NAME, '@' + group + '@');
    }

    /** Sets who is told when all cursors of a key are removed. */
    void onRemoval(Consumer<Key> listener) {
        onRemoval = listener;
    }

    List<Key> keys() {
        return cursors.keySet().stream().sorted(Comparator.comparing(Key::text)).toList();
    }

    /** The cursors by channel. A master changes the map, and reports that to {@link #changed}. */
    Map<String, Cursor> of(Key key) {
        return cursors.computeIfAbsent(key, any -> new ConcurrentHashMap<>());
    }

    /** Call after a cursor was changed or removed. Hot. */
    void changed(Key key, Cursor cursor) {
        if (!cursor.isUnrecorded) {
            cursor.isUnrecorded = true;
            changes.add(new Change(key, cursor));
        }
    }

    /** Appends what has changed; false if the log takes nothing now. */
    boolean record() {
        return journal.read(
                () -> {
                    // Not until it is empty: consumers go on adding to it.
                    for (int left = changes.size(); left > 0; left -= ENTRIES_PER_RECORD) {
                        if (!recordSome(Math.min(left, ENTRIES_PER_RECORD))) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    private boolean recordSome(int count) {
        List<Change> taken = new ArrayList<>(count);
        List<StateEntry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Change change = changes.remove();
            change.cursor.isUnrecorded = false;
            Map<String, Cursor> all = cursors.get(change.key);
            if (all != null) {
                Cursor now = all.get(change.cursor.channel);
                taken.add(change);
                entries.add(
                        new StateEntry(
                                NAME,
                                change.key.text() + '@' + change.cursor.channel,
                                now != null && now.isWorthRecording()
                                        ? value(now)
                                        : Cursor.NO_LEASES));
            }
        }
        if (entries.isEmpty() || journal.record(this, entries)) {
            return true;
        }
        taken.forEach(it -> changed(it.key, it.cursor));
        return false;
    }

    /** Takes the last changes of a term, like the last commits: for the file only, unless another site takes over. */
    void keep() {
        if (journal.isHandingOver()) {
            record();
        }
        if (!changes.isEmpty()) {
            journal.changeLocally(this, changes::clear);
        }
    }

    private static byte[] value(Cursor cursor) {
        byte[] row =
                cursor.row; // first: leases below the offset end, and an offset behind its leases
        // would repeat more
        return ByteBuffer.allocate(2 * Long.BYTES + row.length)
                .putLong(cursor.committed)
                .putLong(cursor.asOf)
                .put(row)
                .array();
    }

    private static Cursor cursor(String channel, ByteBuffer in, int length) {
        var cursor = new Cursor(channel);
        cursor.committed = Math.max(0, in.getLong());
        cursor.asOf = in.getLong();
        if (length > 2 * Long.BYTES) {
            byte[] row = new byte[Objects.checkIndex(length - 2 * Long.BYTES, in.remaining() + 1)];
            in.get(row);
            cursor.row = row;
        }
        return cursor;
    }

    // ---- the journal's side

    @Override
    public boolean isUnused() {
        return rows() == 0;
    }

    @Override
    public long rows() {
        return cursors.values().stream().mapToLong(Map::size).sum();
    }

    @Override
    public void tick() {
        if (journal.isLeading()) {
            record();
        }
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            String[] parts = entry.key().split("@", -1);
            var key = new Key(parts[0], parts[1]);
            if (parts[2].isEmpty()) {
                removeAll(key);
            } else if (entry.isRemoval()) {
                of(key).remove(parts[2]);
            } else {
                of(key).put(
                                parts[2],
                                cursor(
                                        parts[2],
                                        ByteBuffer.wrap(entry.value()),
                                        entry.value().length));
            }
        }
    }

    private void removeAll(Key wanted) {
        for (Key key : keys()) {
            if (key.topic.equals(wanted.topic) || key.group.equals(wanted.group)) {
                cursors.remove(key);
                onRemoval.accept(key);
            }
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Map<String, List<byte[]>> copy = new TreeMap<>();
        cursors.forEach((key, all) -> copy.put(key.text(), parts(all.values())));
        return out -> {
            out.name(MEMBER).beginObject();
            copy.forEach(
                    (key, parts) -> {
                        out.name(key).beginArray();
                        parts.forEach(part -> out.value(Base64.getEncoder().encodeToString(part)));
                        out.endArray();
                    });
            out.endObject();
        };
    }

    private static List<byte[]> parts(Collection<Cursor> all) {
        List<byte[]> parts = new ArrayList<>();
        var part = new ByteArrayOutputStream();
        for (Cursor cursor : all) {
            if (cursor.isWorthRecording()) {
                byte[] name = cursor.channel.getBytes(StandardCharsets.UTF_8);
                byte[] value = value(cursor);
                part.writeBytes(
                        ByteBuffer.allocate(1 + name.length + Integer.BYTES + value.length)
                                .put((byte) name.length)
                                .put(name)
                                .putInt(value.length)
                                .put(value)
                                .array());
            }
            if (part.size() >= PART_BYTES) {
                parts.add(part.toByteArray());
                part.reset();
            }
        }
        parts.add(part.toByteArray());
        return parts;
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<Key, Map<String, Cursor>> read =
                snapshot.objectOrEmpty(MEMBER)
                        .toMap(
                                key -> {
                                    String[] parts = key.asString().split("@", -1);
                                    return new Key(parts[0], parts[1]);
                                },
                                parts -> cursorsIn(parts.asArray().toStrings()));
        cursors.clear();
        cursors.putAll(read);
    }

    private static Map<String, Cursor> cursorsIn(List<String> parts) {
        Map<String, Cursor> all = new ConcurrentHashMap<>();
        for (String part : parts) {
            for (ByteBuffer in = ByteBuffer.wrap(Base64.getDecoder().decode(part));
                    in.hasRemaining(); ) {
                byte[] name = new byte[Byte.toUnsignedInt(in.get())];
                in.get(name);
                String channel = new String(name, StandardCharsets.UTF_8);
                all.put(channel, cursor(channel, in, in.getInt()));
            }
        }
        return all;
    }
}
