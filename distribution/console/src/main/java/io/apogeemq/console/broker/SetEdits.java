package io.apogeemq.console.broker;

import io.apogeemq.admin.cluster.Membership;
import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.Required;
import io.apogeemq.console.change.Changes;
import io.apogeemq.console.change.Outcome;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Link;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Changes a setting of a replica set. Those of a machine are left to its files and to mqadmin. */
public final class SetEdits {
    /** A setting, and its new value. */
    public record Edit(
            String broker,
            @Required String key,
            @Required String value,
            @Doc("Go on although unconsumed messages expire") boolean dropUnconsumed) {}

    private final AdminClient admin;
    private final Roster roster;

    public SetEdits(Site site, AdminClient admin, Roster roster) {
        this.admin = admin;
        this.roster = roster;
        site.action("/brokers/{broker}/settings", Edit.class, Outcome.class, this::edit)
                .form(
                        (edit, done) ->
                                done.at(Link.broker(edit.broker()).slash("settings"), "saved"))
                .api("Change a setting of a replica set");
    }

    private Outcome edit(Call call, Edit edit) {
        String key = edit.key().strip();
        String value = edit.value().strip();
        if (!SetKeys.contains(key)) {
            throw new HttpError(400, call.ui().t("broker.edit.ofMachine", key));
        }
        Cluster cluster = admin.cluster();
        String master = cluster.master(edit.broker()).address();
        if (!edit.dropUnconsumed()) {
            LossChecks.ofSetting(admin, master, key, value);
        }
        // On nodes, the slaves get it from the master's log.
        boolean isStored = cluster.storedSettings(master).isPresent();
        Membership known = roster.survey().members();
        Map<String, String> down = new TreeMap<>();
        known.departed().stream()
                .map(Membership.Departed::node)
                .filter(it -> !isStored && it.brokerName().equals(edit.broker()))
                .forEach(
                        it ->
                                down.put(
                                        it.address(),
                                        "broker '"
                                                + it.brokerName()
                                                + "' at "
                                                + it.address()
                                                + " does not answer"));
        List<BrokerNode> members =
                known.listed().stream()
                        .filter(it -> it.brokerName().equals(edit.broker()))
                        .filter(it -> !isStored || it.address().equals(master))
                        .toList();
        return Changes.make(
                call,
                new Change(members, down, IfMissing.LEAVE_OUT),
                address -> cluster.updateBrokerConfig(address, Map.of(key, value), true));
    }
}
