package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Looks at one of Apache's brokers: the way to replace it, the further steps, and the features in use
 * that we lack. It sends only requests that 4.9 knows. Threads: confined to one.
 */
public final class Survey {
    private final Member broker;
    private final Map<String, String> settings;
    private final List<Advice> found = new ArrayList<>();

    private Survey(Member broker, Map<String, String> settings) {
        this.broker = broker;
        this.settings = settings;
    }

    /** @param set all members of the node's replica set */
    public static List<Advice> of(
            AdminClient admin, BrokerNode node, List<BrokerNode> set, String zone) {
        // A slave may have another format than its master, but it has the same topics.
        boolean speaksForSet = set.stream().noneMatch(it -> it.brokerId() < node.brokerId());
        var broker = new Member(admin.cluster(), node.address());
        Map<String, String> settings = broker.settings();
        if (!Member.isApache(settings)) {
            return speaksForSet ? List.of(Advice.way("done")) : List.of();
        }
        Survey survey = new Survey(broker, settings);
        if (speaksForSet) {
            survey.examine();
            survey.found.addAll(SaferDefaults.of(admin, broker, settings, set));
        } else if (survey.usesRocksDb() && !survey.isOn("enableDLegerCommitLog")) {
            survey.found.add(Advice.step("rocksdb"));
        }
        survey.step("restart", broker.needsRestartForNameServers(settings));
        survey.found.addAll(StartCheck.of(settings));
        if (!zone.isEmpty()) {
            survey.found.add(Advice.setting(Severity.WARNING, "zone", Map.of("zone", zone)));
        }
        return survey.found;
    }

    private void examine() {
        boolean keepsOlderMessages = findFeatures();
        String way = way(keepsOlderMessages);
        found.add(Advice.way("nodes"));
        found.add(Advice.way(way));
        if (!way.equals("beside")) {
            findSteps();
        }
        found.addAll(SettingChanges.of(settings));
    }

    private String way(boolean keepsOlderMessages) {
        boolean isDLedger = isOn("enableDLegerCommitLog");
        if (keepsOlderMessages || (isDLedger && usesRocksDb())) {
            return "beside";
        } else if (isDLedger) {
            return "dledger";
        } else if (isOn("enableControllerMode")) {
            return "controller";
        }
        return usesRocksDb() || isOn("enableSlaveActingMaster") ? "offline" : "live";
    }

    private boolean usesRocksDb() {
        return has("storeType", "(?i).*RocksDB.*")
                || has("configManagerVersion", "(?i)v2")
                || isOn("timerRocksDBEnable")
                || isOn("transRocksDBEnable")
                || isOn("popConsumerKVServiceEnable");
    }

    private void findSteps() {
        step("rocksdb", usesRocksDb());
        step("transactions", isOn("transRocksDBEnable"));
        step("pop", broker.hasPopped());
        step("users", isOn("authenticationEnabled"));
        step("acl-file", isOn("aclEnable"));
        step(
                "controller-files",
                isOn("enableControllerMode")
                        && (isElsewhere("storePathEpochFile", "epochFileCheckpoint")
                                || isElsewhere("storePathBrokerIdentity", "brokerIdentity")));
    }

    private boolean isElsewhere(String key, String usualName) {
        String path = settings.getOrDefault(key, "");
        return !path.isEmpty() && !path.equals(settings.get("storePathRootDir") + "/" + usualName);
    }

    /** Returns whether the store has messages that have left its log. */
    private boolean findFeatures() {
        TopicConfigTable table = broker.contents().topicTable();
        Collection<TopicConfig> topics = table.topics().values();
        List<String> compacted = with(topics, TopicConfig.ATTRIBUTE_CLEANUP_POLICY, "COMPACTION");
        boolean isTiered = has("messageStorePlugIn", ".*Tiered.*");
        missing("compaction", compacted);
        missing("tiered", isTiered ? List.of("messageStorePlugIn") : List.of());

        missing("static", table.mappings().keySet().stream().sorted().toList());

        missing(
                "acting-master",
                isOn("enableSlaveActingMaster") ? List.of("enableSlaveActingMaster") : List.of());
        return isTiered || !compacted.isEmpty();
    }

    private static List<String> with(
            Collection<TopicConfig> topics, String attribute, String value) {
        return topics.stream()
                .filter(it -> value.equalsIgnoreCase(it.attributes().get(attribute)))
                .map(TopicConfig::topicName)
                .filter(it -> !TopicName.isSystem(it))
                .sorted()
                .toList();
    }

    private void missing(String feature, List<String> usedBy) {
        if (!usedBy.isEmpty()) {
            found.add(Advice.missing(feature, usedBy));
        }
    }

    private void step(String name, boolean isNeeded) {
        if (isNeeded) {
            found.add(Advice.step(name));
        }
    }

    private boolean isOn(String key) {
        return has(key, "(?i)true");
    }

    private boolean has(String key, String pattern) {
        return settings.getOrDefault(key, "").matches(pattern);
    }
}
