package io.apogeemq.broker.subscription;

import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.state.JsonRowTable;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The subscriptions of members that differ, so that a new master knows them before all have connected; stored in
 * {@code config/differentSubscriptions.json}. An entry has the key group@topic, and the subscriptions as JSON.
 *
 * <p>Threads: guarded by the lock of the journal, but for {@link #isUnused}.
 */
final class DisputeTable extends JsonRowTable<DisputeTable.Row> {

    private static final String NAME = "different-subscriptions";

    record Row(Set<Interest> interests, boolean isOrderly) implements JsonBody {

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .objects("members", interests)
                    .member("orderly", isOrderly)
                    .endObject();
        }
    }

    private final FilterTable filters;

    DisputeTable(FilterTable filters) {
        // Heartbeats rebuild it.
        super(NAME, "differentSubscriptions.json", "topics", Trait.CAN_BE_REBUILT);
        this.filters = filters;
    }

    void restoreInto(Disputes disputes) {
        rows.forEach(
                (key, row) -> {
                    String[] names = key.split("@", 2);
                    disputes.expect(names[0], names[1], List.copyOf(row.interests), row.isOrderly);
                });
    }

    /** The entries that bring the table up to date. */
    List<StateEntry> changesFor(List<Dispute> disputes) {
        List<StateEntry> entries = new ArrayList<>();
        Set<String> ended = new TreeSet<>(rows.keySet());
        for (Dispute dispute : disputes) {
            if (!dispute.toRecord().isEmpty()) {
                ended.remove(key(dispute));
                entries.addAll(changeFor(dispute));
            }
        }
        ended.forEach(key -> entries.add(StateEntry.removal(NAME, key)));
        return entries;
    }

    List<StateEntry> changeFor(Dispute dispute) {
        var row = new Row(dispute.toRecord(), dispute.keepsOrder());
        return row.interests.isEmpty() || row.equals(rows.get(key(dispute)))
                ? List.of()
                : List.of(new StateEntry(NAME, key(dispute), row.toJson()));
    }

    private static String key(Dispute dispute) {
        return dispute.group + '@' + dispute.topic;
    }

    @Override
    protected Row read(JsonObject in) {
        return new Row(
                new HashSet<>(
                        in.arrayOrEmpty("members").toObjects(it -> Interest.read(it, filters))),
                in.booleanOr("orderly", false));
    }
}
