package io.apogeemq.broker.group;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.RequestModes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Which groups an administrator has set to pull or to pop a topic; stored in {@code config/messageRequestMode.json}.
 * An entry of the journal has the key topic@group and the mode as JSON.
 *
 * <p>Threads: any thread looks up without a lock; changes come under the lock of the journal.
 */
public final class ConsumeModes extends StateTable {
    private static final String NAME = "consume-modes";

    private final Map<String, RequestMode> modes = new ConcurrentHashMap<>();

    ConsumeModes() {
        // Without the file, groups pull, from the same offsets.
        super(NAME, "messageRequestMode.json", Trait.CAN_BE_REBUILT);
    }

    /** Empty if no mode was set: then the broker's default holds. */
    public Optional<RequestMode> find(String group, String topic) {
        return modes.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(modes.get(key(group, topic)));
    }

    /** Whether this mode was set. */
    public boolean is(String group, String topic, RequestMode.Mode mode) {
        return find(group, topic).filter(it -> it.mode() == mode).isPresent();
    }

    public RequestModes all() {
        return RequestModes.of(modes.values());
    }

    /** The entry that sets a mode. */
    public static StateEntry entry(RequestMode mode) {
        return new StateEntry(NAME, key(mode), mode.toJson());
    }

    /** The entries that go with the deletion of a group. */
    public List<StateEntry> entriesForDeletedGroup(String group) {
        return removals(mode -> mode.consumerGroup().equals(group));
    }

    public List<StateEntry> entriesForDeleted(String topic) {
        return removals(mode -> mode.topic().equals(topic));
    }

    private List<StateEntry> removals(Predicate<RequestMode> which) {
        return modes.values().stream()
                .filter(which)
                .map(mode -> StateEntry.removal(NAME, key(mode)))
                .toList();
    }

    private static String key(RequestMode mode) {
        return key(mode.consumerGroup(), mode.topic());
    }

    private static String key(String group, String topic) {
        return topic + '@' + group;
    }

    // ---- the journal's side

    @Override
    public boolean isUnused() {
        return modes.isEmpty();
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(it -> it.applyTo(modes, body -> WireJson.read(body, RequestMode.class)));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        return all()::writeMembers;
    }

    @Override
    public void restore(JsonObject snapshot) {
        Map<String, RequestMode> read = new HashMap<>();
        snapshot.as(RequestModes.class).all().forEach(mode -> read.put(key(mode), mode));
        modes.putAll(read);
        modes.keySet().retainAll(read.keySet());
    }
}
