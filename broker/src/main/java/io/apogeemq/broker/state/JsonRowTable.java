package io.apogeemq.broker.state;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A table with one JSON object for each key. It gets no file until it has a row.
 *
 * <p>Threads: as {@link StateTable}; the map of rows is safe for any thread.
 */
public abstract class JsonRowTable<R extends JsonBody> extends StateTable {
    protected final Map<String, R> rows = new ConcurrentHashMap<>();
    private final String member;

    /** @param member has the rows in the file, sorted by key; a file without it has none */
    protected JsonRowTable(String name, String fileName, String member, Trait... traits) {
        super(name, fileName, traits);
        this.member = member;
    }

    protected abstract R read(JsonObject row);

    protected final void setRows(Map<String, R> all) {
        rows.clear();
        rows.putAll(all);
    }

    @Override
    public final boolean isUnused() {
        return rows.isEmpty();
    }

    @Override
    public final void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(it -> it.applyTo(rows, value -> read(WireJson.object(value))));
    }

    @Override
    public final Consumer<JsonOut> snapshot() {
        Map<String, R> copy = new TreeMap<>(rows);
        return out -> out.objectsByName(member, copy);
    }

    @Override
    public final void restore(JsonObject snapshot) {
        JsonObject byKey = snapshot.objectOrEmpty(member);
        setRows(byKey.toMap(JsonValue::asString, it -> read(it.asObject())));
    }
}
