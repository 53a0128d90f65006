package io.apogeemq.broker.reconfigure;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The changed settings of a replica set, by site and key. A removed one keeps its row, so that a member which was
 * away learns of the removal.
 *
 * <p>Threads: changed under the lock of the journal, read by any.
 */
public final class SettingsTable extends StateTable {
    public static final String FILE_NAME = "settings.json";
    private static final String ROWS = "settings";

    /**
     * @param value empty after a removal
     * @param changes how often the key was changed, which tells a repeated change from the one before
     * @param keepsLonger whether a member with a longer retention keeps that, since no operator has agreed to a shorter one
     */
    @Wire.InOrder
    public record Row(long changes, Optional<String> value, @Wire.Sparse boolean keepsLonger)
            implements BoundBody {}

    private volatile Map<String, Row> rows = Map.of(); // replaced as a whole

    public SettingsTable() {
        super(ROWS, FILE_NAME);
    }

    /** The rows in a file of this table, by {@link #keyOf}. */
    public static Map<String, Row> read(JsonObject file) {
        return file.requireObject(ROWS)
                .toMap(key -> key.asString(), row -> row.asObject().as(Row.class));
    }

    static JsonBody fileOf(Map<String, Row> rows) {
        return out -> out.beginObject().objectsByName(ROWS, rows).endObject();
    }

    public static String keyOf(String site, String setting) {
        return site + '/' + setting;
    }

    /** The same instance until the table changes. */
    Map<String, Row> all() {
        return rows;
    }

    StateEntry entry(String key, Optional<String> value, boolean keepsLonger) {
        long changes = rows.containsKey(key) ? rows.get(key).changes() : 0;
        return new StateEntry(name(), key, new Row(changes + 1, value, keepsLonger).toJson());
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        Map<String, Row> next = new TreeMap<>(rows);
        entries.forEach(it -> next.put(it.key(), WireJson.read(it.value(), Row.class)));
        rows = next;
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Map<String, Row> now = rows;
        return out -> out.objectsByName(ROWS, now);
    }

    @Override
    public void restore(JsonObject snapshot) {
        rows = new TreeMap<>(read(snapshot));
    }

    @Override
    public List<StateEntry> forNewSet() {
        return rows.entrySet().stream()
                .map(it -> new StateEntry(name(), it.getKey(), it.getValue().toJson()))
                .toList();
    }

    @Override
    public boolean isUnused() {
        return rows.isEmpty();
    }
}
