package io.apogeemq.admin.cluster;

import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one broker answered. Slaves are not asked for transactions. Immutable.
 *
 * @param declared the settings of its topics and groups, if there are masters to compare
 * @param groups of a master; empty inside if it is RocketMQ's
 * @param gaps what those lack of the groups that other masters list
 */
public record BrokerFacts(
        BrokerNode node,
        Asked<StatusRows> status,
        Asked<Map<String, String>> settings,
        Asked<HaStatus> replication,
        Optional<Asked<OpenTransactionList>> transactions,
        Asked<BrokerInspection> inspection,
        Optional<Asked<List<Setting>>> declared,
        Optional<Asked<Optional<List<GroupSummary>>>> groups,
        Optional<Asked<List<RouteGap>>> gaps) {
    private static final int OLDEST_TRANSACTIONS = 200;

    /** @param settings of these brokers, in their order */
    static List<BrokerFacts> askAll(
            List<BrokerNode> all,
            List<Asked<Map<String, String>>> settings,
            AdminClient admin,
            Inspections inspections,
            Fanout fanout) {
        List<BrokerFacts> told =
                fanout.each(
                        all, it -> ask(admin, inspections, it, all, settings.get(all.indexOf(it))));
        var gaps =
                new RouteGaps(
                        admin,
                        told.stream()
                                .flatMap(it -> it.toldGroups().orElse(List.of()).stream())
                                .toList());
        return told.stream().map(it -> it.withGaps(gaps)).toList();
    }

    private static BrokerFacts ask(
            AdminClient admin,
            Inspections inspections,
            BrokerNode node,
            List<BrokerNode> all,
            Asked<Map<String, String>> settings) {
        String address = node.address();
        boolean hasOtherMasters = all.stream().filter(BrokerNode::isMaster).count() > 1;
        boolean speaksForItsSet = node.isMaster() || Registry.onePerSet(all).contains(node);
        Asked<StatusRows> status =
                settings.thenUnlessWithheld(() -> StatusRows.ask(admin, address));
        Asked<HaStatus> replication = replication(admin, status);
        // The groups come first and in pages. The inspection then finds their queues read.
        var groups =
                Optional.of(replication)
                        .filter(it -> node.isMaster() && !isStandby(status))
                        .map(it -> it.then(() -> admin.backlog().summaries(address)));
        Asked<?> last = groups.isPresent() ? groups.get() : replication;
        var query = new BrokerInspection.Query(false, !speaksForItsSet);
        Asked<BrokerInspection> inspection = last.then(() -> inspections.broker(address, query));
        Supplier<OpenTransactionList> oldest =
                () -> admin.transactions().open(address, 0, OLDEST_TRANSACTIONS);
        var transactions = groups.map(any -> inspection.then(oldest));
        Optional<Asked<List<Setting>>> declared =
                transactions
                        .filter(it -> hasOtherMasters)
                        .map(it -> it.then(() -> admin.growth().settings(address)));
        return new BrokerFacts(
                node,
                status,
                settings,
                replication,
                transactions,
                inspection,
                declared,
                groups,
                Optional.empty());
    }

    static Asked<HaStatus> replication(AdminClient admin, Asked<StatusRows> status) {
        return status.thenUnlessWithheld(() -> admin.cluster().haStatus(status.server()));
    }

    /** The declared settings name all its topics, so only a real gap costs a request. */
    private BrokerFacts withGaps(RouteGaps finder) {
        Optional<Set<String>> topics =
                declared.flatMap(Asked::answer)
                        .map(
                                all ->
                                        all.stream()
                                                .filter(it -> it.kind().equals(Setting.TOPIC))
                                                .map(Setting::topic)
                                                .collect(Collectors.toSet()));
        var found =
                toldGroups()
                        .filter(any -> declared.filter(it -> !it.isSilent()).isPresent())
                        .map(
                                own ->
                                        finder.on(
                                                node,
                                                own,
                                                topic ->
                                                        topics.isEmpty()
                                                                || topics.get().contains(topic)));
        return new BrokerFacts(
                node,
                status,
                settings,
                replication,
                transactions,
                inspection,
                declared,
                groups,
                found);
    }

    /** To be added to its groups. */
    public Stream<GroupSummary> gapRows() {
        return gaps.flatMap(Asked::answer).orElse(List.of()).stream().map(RouteGap::summary);
    }

    public About about() {
        return About.broker(node.brokerName(), node.address());
    }

    /** Empty if it was not asked for them, or has not told them. */
    public Optional<List<GroupSummary>> toldGroups() {
        return groups.flatMap(Asked::answer).flatMap(it -> it);
    }

    /** A refusal is an answer too. */
    public boolean answers() {
        return !status.isSilent();
    }

    public BrokerRow row() {
        return new BrokerRow(node, status.answer().map(StatusRows::rows).orElse(Map.of()));
    }

    /** Empty if the broker has no such setting, or did not answer. */
    public String setting(String name) {
        return settings.answer().map(all -> all.get(name)).orElse("");
    }

    public String setting(ConfigKey key) {
        return setting(key.name());
    }

    /** The same, as {@link SettingValue} types it. */
    public Object value(ConfigKey key) {
        return SettingValue.of(key.name(), setting(key));
    }

    /** It has the id of a master, but copies the log of another site. */
    public boolean isStandby() {
        return isStandby(status);
    }

    public static boolean isStandby(Asked<StatusRows> status) {
        return status.answer()
                .filter(it -> it.rows().containsKey(StatusKeys.STANDBY_OF))
                .isPresent();
    }

    /** The settings that its replica set has stored; empty unless it runs on a node of an active site. */
    public Optional<Map<String, String>> stored() {
        return status.answer().flatMap(it -> SettingRows.stored(it.rows()));
    }

    public List<String> awaitingRestart() {
        return status.answer().map(it -> SettingRows.awaitingRestart(it.rows())).orElse(List.of());
    }

    /** False for Apache's broker, and for one that has not told its status. */
    public boolean isOurs() {
        return status.answer().flatMap(it -> it.number(StatusKeys.DISK_FREE_BYTES)).isPresent();
    }

    public boolean isElected() {
        return Boolean.parseBoolean(setting(ReplicationKeys.ENABLE_CONTROLLER_MODE));
    }
}
