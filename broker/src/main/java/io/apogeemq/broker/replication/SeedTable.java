package io.apogeemq.broker.replication;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** Tells that {@link Seeding} is over for good. Threads: changed under the lock of the journal, read by any. */
final class SeedTable extends StateTable {
    private static final String KEY = "model";

    private volatile String model = "";

    SeedTable() {
        super("seed", "seed.json");
    }

    StateEntry entry(String modelName) {
        return new StateEntry(name(), KEY, modelName.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(it -> model = new String(it.value(), StandardCharsets.UTF_8));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        String now = model;
        return out -> out.member(KEY, now);
    }

    @Override
    public void restore(JsonObject snapshot) {
        model = snapshot.requireString(KEY);
    }

    @Override
    public boolean isUnused() {
        return model.isEmpty();
    }
}
