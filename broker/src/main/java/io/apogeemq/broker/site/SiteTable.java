package io.apogeemq.broker.site;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.util.List;
import java.util.function.Consumer;

/** The latest switch of the sites. Threads: changed under the lock of the journal, read by any. */
final class SiteTable extends StateTable {
    private static final String KEY = "lastSwitch";

    private volatile SiteSwitch last = SiteSwitch.NONE;

    SiteTable() {
        super("sites", "sites.json");
    }

    SiteSwitch last() {
        return last;
    }

    StateEntry entry(SiteSwitch next) {
        return new StateEntry(name(), KEY, next.toJson());
    }

    void set(SiteSwitch next) {
        last = next;
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        entries.forEach(entry -> set(SiteSwitch.read(WireJson.object(entry.value()))));
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        SiteSwitch now = last;
        return out -> out.member(KEY, now);
    }

    @Override
    public void restore(JsonObject snapshot) {
        set(SiteSwitch.read(snapshot.requireObject(KEY)));
    }

    @Override
    public boolean isUnused() {
        return last.equals(SiteSwitch.NONE);
    }
}
