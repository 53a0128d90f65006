package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * What the declared settings change in one replica set. On nodes the master stores them for all members.
 * Elsewhere each member has only its own file.
 *
 * <p>Threads: confined to its creator.
 */
final class SettingsPlan {
    private static final String RESERVED_TIME = RetentionKeys.FILE_RESERVED_TIME.name();

    private final AdminClient admin;
    private final ReplicaSet set;
    private final ImportPlan notes;
    private final Map<String, Map<String, String>> updates = new LinkedHashMap<>(); // by member
    private final List<ImportPlan.Change> changes = new ArrayList<>();

    SettingsPlan(
            AdminClient admin, ReplicaSet set, List<DeclaredSetting> declared, ImportPlan notes) {
        this.admin = admin;
        this.set = set;
        this.notes = notes;
        if (set.isPart() && !declared.isEmpty()) {
            throw new CommandFailed(
                    "the file has settings, which need Get and Update on the cluster; leave them to an administrator");
        }
        declared.forEach(it -> plan(set.address(), set.config(), set.stored(), it));
        if (set.stored().isEmpty() && !declared.isEmpty()) {
            for (String slave : set.slaves()) {
                Map<String, String> config = admin.cluster().brokerConfig(slave);
                declared.forEach(it -> plan(slave, config, Optional.empty(), it));
            }
            absentMembers()
                    .forEach(
                            it ->
                                    notes.decline(
                                            "%s of %s is down, and its replica set stores no settings; apply the file again when it is back"
                                                    .formatted(it, set.name())));
        }
    }

    /** A value that only the node's file has is stored too, so that a new machine gets it. */
    private void plan(
            String member,
            Map<String, String> config,
            Optional<Map<String, String>> table,
            DeclaredSetting wanted) {
        String name = wanted.name();
        Optional<String> stored = table.map(it -> it.get(name));
        String old = stored.orElse(config.getOrDefault(name, "none"));
        boolean mustBeStored = table.isPresent() && stored.isEmpty();
        if (wanted.is(old) && !mustBeStored) {
            return;
        }
        // A set without topics has nothing to lose, like a new topic.
        if (name.equals(RESERVED_TIME)
                && isShorter(wanted, old)
                && !set.contents().topics().isEmpty()) {
            notes.decline(
                    "%s keeps its %s of %s, because %s would drop what it holds; use 'mqadmin updateBrokerConfig -b %s -k %2$s -v %s'"
                            .formatted(
                                    set.name(),
                                    name,
                                    old,
                                    wanted.text(),
                                    ShellQuoting.nested(member),
                                    ShellQuoting.nested(wanted.text())));
            return;
        }
        updates.computeIfAbsent(member, it -> new TreeMap<>()).put(name, wanted.text());
        String details = old + " -> " + wanted.text() + (wanted.is(old) ? ", now stored" : "");
        changes.add(
                new ImportPlan.Change(
                        member, "update", "setting", name, set.name() + ": " + details));
    }

    private static boolean isShorter(DeclaredSetting wanted, String old) {
        return SettingValue.of(RESERVED_TIME, old) instanceof Duration before
                && before.compareTo((Duration) wanted.meaning()) > 0;
    }

    /** Only controllers remember a slave that is down. */
    private Stream<String> absentMembers() {
        if (!Boolean.parseBoolean(set.config().get("enableControllerMode"))) {
            return Stream.empty();
        }
        return admin
                .controllers()
                .groups(set.config().get("controllerAddr"), List.of(set.name()))
                .replicasInfoTable()
                .values()
                .stream()
                .flatMap(SyncStateData.Group::members)
                .map(Replica::brokerAddress)
                .filter(it -> !it.equals(set.address()) && !set.slaves().contains(it));
    }

    List<ImportPlan.Change> changes() {
        return changes;
    }

    /** The master's, once this plan is applied. */
    Duration fileReservedTime() {
        return Optional.ofNullable(updates.getOrDefault(set.address(), Map.of()).get(RESERVED_TIME))
                .map(it -> (Duration) SettingValue.of(RESERVED_TIME, it))
                .orElse(set.fileReservedTime());
    }

    void applyTo(String member, Consumer<String> warnings) {
        if (updates.containsKey(member)) {
            String remark = admin.cluster().updateBrokerConfig(member, updates.get(member));
            if (!remark.isEmpty()) {
                warnings.accept(member + ": " + remark);
            }
        }
    }
}
