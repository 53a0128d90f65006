package io.apogeemq.broker.copyjob;

import io.apogeemq.broker.copier.SourceQueues;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyHold;
import io.apogeemq.store.MessageReads;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * What this broker keeps for copy jobs that run on other brokers. A hold ends when it is released, or with its topic.
 *
 * <p>Threads: changed under the lock of the journal; any thread reads.
 */
final class HoldTable extends StateTable {
    private static final String NAME = "copyHolds";

    private volatile Map<String, CopyHold> holds = new ConcurrentSkipListMap<>();

    HoldTable() {
        super(NAME, "copyHolds.json");
    }

    Optional<CopyHold> find(CopyHold like) {
        return Optional.ofNullable(holds.get(key(like)));
    }

    List<CopyHold> all() {
        return List.copyOf(holds.values());
    }

    /** Physical offset of the oldest message that is held; 2^63-1 if there is none. */
    long oldestNeeded(MessageReads store) {
        return all().stream()
                .mapToLong(hold -> SourceQueues.oldestOf(store, hold.topic(), hold.ranges()))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    static StateEntry entry(CopyHold hold) {
        return hold.ranges().isEmpty()
                ? removal(hold)
                : new StateEntry(NAME, key(hold), hold.toJson());
    }

    static StateEntry removal(CopyHold hold) {
        return StateEntry.removal(NAME, key(hold));
    }

    private static String key(CopyHold hold) {
        return hold.job() + " " + hold.targetBroker();
    }

    List<StateEntry> entriesForDeleted(String topic) {
        return all().stream()
                .filter(hold -> hold.topic().equals(topic))
                .map(HoldTable::removal)
                .toList();
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(it -> it.applyTo(holds, body -> WireJson.read(body, CopyHold.class)));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        List<CopyHold> all = all();
        return out -> out.objects("holds", all);
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<String, CopyHold> restored = new ConcurrentSkipListMap<>();
        snapshot.arrayOrEmpty("holds")
                .toObjects(CopyHold.class)
                .forEach(hold -> restored.put(key(hold), hold));
        holds = restored;
    }
}
