package io.apogeemq.broker.standby.site;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonBody;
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
final class StandbyTable implements StateTable {
    private static final String KEY = "standby";
    private static final Row NONE = new Row(-1, false, List.of(), "");

    /**
     * @param rank of the last switch at that time; the next switch outdates the row
     * @param isExpected false if an operator has given the standby up
     * @param nameServers of its site; a standby of an earlier release names none
     * @param master the address of its master; empty if it is given up
     */
    record Row(long rank, boolean isExpected, List<String> nameServers, String master)
            implements JsonBody {
        static Row read(JsonObject in) {
            return new Row(
                    in.requireLong("rank"),
                    in.booleanOr("expected", true),
                    in.arrayOrEmpty("nameServers").toStrings(),
                    in.stringOr("master", ""));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("rank", rank)
                    .member("expected", isExpected)
                    .strings("nameServers", nameServers)
                    .member("master", master)
                    .endObject();
        }
    }

    private volatile Row row = NONE;

    Row row() {
        return row;
    }

    List<StateEntry> changeTo(Row next) {
        return next.equals(row) ? List.of() : List.of(new StateEntry(name(), KEY, next.toJson()));
    }

    @Override
    public String name() {
        return "standby";
    }

    @Override
    public String fileName() {
        return "standby.json";
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(entry -> row = Row.read(WireJson.object(entry.value())));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Row now = row;
        return out -> out.member(KEY, now);
    }

    @Override
    public void restore(JsonObject snapshot) {
        row = Row.read(snapshot.requireObject(KEY));
    }

    @Override
    public boolean canBeRebuilt() {
        return true; // when the standby connects
    }

    @Override
    public boolean isUnused() {
        return row.equals(NONE);
    }
}
