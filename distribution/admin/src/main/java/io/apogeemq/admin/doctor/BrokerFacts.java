package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.lag.RouteGap;
import io.apogeemq.admin.lag.RouteGaps;
import io.apogeemq.admin.operation.SettingValue;
import io.apogeemq.admin.output.BrokerRow;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.client.admin.BrokerNode;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What one broker answered. Slaves are not asked for transactions. Immutable.
 *
 * @param declared the settings of its topics and groups, if there are masters to compare
 * @param groups of a master; empty inside if it is RocketMQ's
 * @param gaps what those lack of the groups that other masters list
 */
record BrokerFacts(
        BrokerNode node,
        Asked<StatusRows> status,
        Asked<Map<String, String>> settings,
        Asked<HaStatus> replication,
        Optional<Asked<OpenTransactionList>> transactions,
        Asked<BrokerInspection> inspection,
        Optional<Asked<List<Setting>>> declared,
        Optional<Asked<Optional<List<GroupSummary>>>> groups,
        Optional<Asked<List<RouteGap>>> gaps) {
    /** The declared settings name all its topics, so only a real gap costs a request. */
    BrokerFacts withGaps(RouteGaps finder) {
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
    Stream<GroupSummary> gapRows() {
        return gaps.flatMap(Asked::answer).orElse(List.of()).stream().map(RouteGap::summary);
    }

    About about() {
        return About.broker(node.brokerName(), node.address());
    }

    /** Empty if it was not asked for them, or has not told them. */
    Optional<List<GroupSummary>> toldGroups() {
        return groups.flatMap(Asked::answer).flatMap(it -> it);
    }

    /** A refusal is an answer too. */
    boolean answers() {
        return !status.isSilent();
    }

    BrokerRow row() {
        return new BrokerRow(node, status.answer().map(StatusRows::rows).orElse(Map.of()));
    }

    /** Empty if the broker has no such setting, or did not answer. */
    String setting(String name) {
        return settings.answer().map(all -> all.get(name)).orElse("");
    }

    String setting(ConfigKey key) {
        return setting(key.name());
    }

    /** The same, as {@link SettingValue} types it. */
    Object value(ConfigKey key) {
        return SettingValue.of(key.name(), setting(key));
    }

    /** It has the id of a master, but copies the log of another site. */
    boolean isStandby() {
        return isStandby(status);
    }

    static boolean isStandby(Asked<StatusRows> status) {
        return status.answer()
                .filter(it -> it.rows().containsKey(StatusKeys.STANDBY_OF))
                .isPresent();
    }

    /** The settings that its replica set has stored; empty unless it runs on a node of an active site. */
    Optional<Map<String, String>> stored() {
        return status.answer().flatMap(it -> SettingRows.stored(it.rows()));
    }

    List<String> awaitingRestart() {
        return status.answer().map(it -> SettingRows.awaitingRestart(it.rows())).orElse(List.of());
    }

    /** False for Apache's broker, and for one that has not told its status. */
    boolean isOurs() {
        return status.answer().flatMap(it -> it.number(StatusKeys.DISK_FREE_BYTES)).isPresent();
    }

    boolean isElected() {
        return Boolean.parseBoolean(setting(ReplicationKeys.ENABLE_CONTROLLER_MODE));
    }
}
