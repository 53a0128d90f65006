package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.BrokerFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.growth.Setting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Settings of a topic or group that one of its brokers has, and another has not. */
final class MissingSettings implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Map<String, Map<BrokerFacts, List<Setting>>> byCluster = new TreeMap<>();
        for (BrokerFacts master : cluster.masters()) {
            master.declared()
                    .flatMap(it -> it.neededFor(Kind.MISSING_SETTINGS, findings))
                    .ifPresent(
                            it ->
                                    byCluster
                                            .computeIfAbsent(
                                                    master.node().cluster(),
                                                    name -> new LinkedHashMap<>())
                                            .put(master, it));
        }
        byCluster.forEach(
                (name, masters) -> {
                    Set<String> reported = reportRetentions(masters, findings);
                    List<Setting> all =
                            masters.values().stream()
                                    .flatMap(List::stream)
                                    .filter(it -> !it.isDefault())
                                    .filter(
                                            it ->
                                                    !(it.kind().equals(Setting.TOPIC)
                                                            && reported.contains(it.topic())))
                                    .distinct()
                                    .toList();
                    masters.forEach(
                            (master, own) -> {
                                List<String> missing = missing(all, own);
                                if (!missing.isEmpty()) {
                                    findings.add(
                                            Finding.of(
                                                            Kind.MISSING_SETTINGS,
                                                            Severity.NOTE,
                                                            master.about())
                                                    .names("settings", missing));
                                }
                            });
                });
    }

    /** How long one master keeps a topic. */
    private record Kept(BrokerFacts master, Duration time, boolean isOwn) {}

    /** Returns the topics that some master deletes earlier than another, though one has a retention for it. */
    private static Set<String> reportRetentions(
            Map<BrokerFacts, List<Setting>> masters, Findings findings) {
        Map<String, List<Kept>> byTopic = new TreeMap<>();
        masters.forEach(
                (master, settings) -> {
                    if (master.value(RetentionKeys.FILE_RESERVED_TIME) instanceof Duration usual) {
                        settings.stream()
                                .filter(it -> it.kind().equals(Setting.TOPIC))
                                .forEach(
                                        topic -> {
                                            Optional<Duration> own = retention(topic);
                                            byTopic.computeIfAbsent(
                                                            topic.topic(),
                                                            name -> new ArrayList<>())
                                                    .add(
                                                            new Kept(
                                                                    master,
                                                                    own.orElse(usual),
                                                                    own.isPresent()));
                                        });
                    }
                });
        byTopic.values()
                .removeIf(
                        all ->
                                all.stream().noneMatch(Kept::isOwn)
                                        || all.stream().map(Kept::time).distinct().count() == 1);
        byTopic.forEach((topic, all) -> findings.add(shortest(topic, all)));
        return byTopic.keySet();
    }

    private static Optional<Duration> retention(Setting topic) {
        return topic.isDefault()
                ? Optional.empty()
                : TopicAttributes.RETENTION.in(
                        WireJson.object(topic.value()).objectOrEmpty("attributes").toTexts());
    }

    /** Nothing tells which value is the newer one, so the remedy takes the one that deletes nothing. */
    private static Finding.Builder shortest(String topic, List<Kept> all) {
        Kept least = Collections.min(all, Comparator.comparing(Kept::time));
        Kept most = Collections.max(all, Comparator.comparing(Kept::time));
        return Finding.of(
                        Kind.MISSING_SETTINGS,
                        Severity.WARNING,
                        least.master().about().inTopic(topic))
                .variant("retention")
                .names("settings", List.of(new Setting(Setting.TOPIC, topic, "", "").name()))
                .millis("keptMillis", least.time().toMillis())
                .text("other", most.master().node().brokerName())
                .millis("otherMillis", most.time().toMillis())
                .command(
                        "updateTopic",
                        "-b",
                        least.master().node().address(),
                        "-t",
                        topic,
                        "-a",
                        '+' + Retention.ATTRIBUTE + '=' + Retention.text(most.time()));
    }

    /** Of the topics and groups that a broker has. */
    private static List<String> missing(List<Setting> all, List<Setting> own) {
        Set<Setting> present = new HashSet<>(own);
        Set<String> topics = new HashSet<>();
        Set<String> groups = new HashSet<>();
        own.stream()
                .filter(it -> it.kind().equals(Setting.TOPIC))
                .forEach(it -> topics.add(it.topic()));
        own.forEach(it -> groups.add(it.group()));
        return all.stream()
                .filter(
                        it ->
                                it.topic().isEmpty()
                                        ? groups.contains(it.group())
                                        : topics.contains(it.topic()))
                .filter(it -> !present.contains(it))
                .map(Setting::name)
                .distinct()
                .toList();
    }
}
