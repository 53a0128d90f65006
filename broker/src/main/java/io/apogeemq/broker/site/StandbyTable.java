package io.apogeemq.broker.site;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.function.Consumer;

/**
 * What the active site remembers of its standby. It is no row of {@link SiteTable}, because earlier releases take
 * each row there for a switch.
 *
 * <p>Threads: changed under the lock of the journal, read by any.
 */
final class StandbyTable extends StateTable {
    private static final String KEY = "standby";
    private static final Row NONE = new Row(-1, false, List.of(), "");

    /**
     * @param rank of the last switch at that time; the next switch outdates the row
     * @param isExpected false if an operator has given the standby up
     * @param nameServers of its site; a standby of an earlier release names none
     * @param master the address of its master; empty if it is given up
     */
    @Wire.InOrder
    record Row(
            long rank,
            @Wire.Name("expected") @Wire.Default(flag = true) boolean isExpected,
            List<String> nameServers,
            @Wire.Default String master)
            implements BoundBody {}

    private volatile Row row = NONE;

    StandbyTable() {
        super("standby", "standby.json", Trait.CAN_BE_REBUILT); // when the standby connects
    }

    Row row() {
        return row;
    }

    List<StateEntry> changeTo(Row next) {
        return next.equals(row) ? List.of() : List.of(new StateEntry(name(), KEY, next.toJson()));
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(entry -> row = WireJson.object(entry.value()).as(Row.class));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Row now = row;
        return out -> out.member(KEY, now);
    }

    @Override
    public void restore(JsonObject snapshot) {
        row = snapshot.requireObject(KEY).as(Row.class);
    }

    @Override
    public boolean isUnused() {
        return row.equals(NONE);
    }
}
