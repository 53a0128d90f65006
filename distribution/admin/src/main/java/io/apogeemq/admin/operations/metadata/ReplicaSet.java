package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.cluster.contents.TopicRetentions;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the master of a replica set has and allows. Immutable.
 *
 * @param plans the command that is under way, by topic
 * @param isOpen whether it takes new topics
 * @param config the master's settings
 * @param stored the settings in its journal; empty unless it runs on nodes
 */
public record ReplicaSet(
        String name,
        String address,
        Metadata contents,
        Set<String> reservedTopics,
        Map<String, String> plans,
        boolean isOpen,
        Duration fileReservedTime,
        boolean hasArchive,
        List<String> slaves,
        Map<String, String> config,
        Optional<Map<String, String>> stored) {
    public static ReplicaSet of(
            AdminClient admin, String name, String address, List<String> slaves) {
        Map<String, String> config = admin.cluster().visibleConfig(address);
        Map<String, String> status = admin.cluster().visibleStatus(address);
        BrokerContents broker = admin.cluster().contents(address).visible();
        Map<String, String> plans = new HashMap<>();
        Metadata.plans(admin, address).forEach(it -> plans.put(it.topic(), it.command()));
        return new ReplicaSet(
                name,
                address,
                Metadata.asItIs(admin, address, broker),
                broker.systemTopics(),
                Map.copyOf(plans),
                Placement.takesTopics(admin, address),
                TopicRetentions.parse(config.get("fileReservedTime")),
                !config.getOrDefault("archiveLocation", "").isEmpty(),
                slaves,
                config,
                SettingRows.stored(status));
    }

    /** Whether the user sees only its own topics and groups, and few settings. */
    boolean isPart() {
        return OnlyVisible.isPart(config);
    }

    Optional<TopicConfig> topic(String topic) {
        return Optional.ofNullable(contents.topics().get(topic));
    }
}
