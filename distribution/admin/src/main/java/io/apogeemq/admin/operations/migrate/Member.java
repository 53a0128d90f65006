package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.config.DelayKeys;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** One of the two brokers of a migration, ours or Apache's. Every method asks the broker. */
public record Member(Cluster cluster, String address) {
    BrokerContents contents() {
        return cluster.contents(address);
    }

    Map<String, String> settings() {
        return cluster.brokerConfig(address);
    }

    /** Empty if the broker does not answer. */
    Optional<BrokerRole> role() {
        try {
            return Optional.of(BrokerRole.valueOf(settings().get("brokerRole")));
        } catch (BrokerRefusedException e) {
            throw e;
        } catch (ClientException e) {
            return Optional.empty();
        }
    }

    boolean isMaster() {
        return role().filter(role -> role != BrokerRole.SLAVE).isPresent();
    }

    boolean isSlave() {
        return role().equals(Optional.of(BrokerRole.SLAVE));
    }

    /** By a setting that ours has no use for; the status of Apache's broker can take a second. */
    boolean isApache() {
        return isApache(settings());
    }

    static boolean isApache(Map<String, String> settings) {
        return settings.containsKey("sendMessageThreadPoolNums");
    }

    boolean isApache4() {
        return isApache() && !settings().containsKey("timerWheelEnable");
    }

    /** Whether Apache's broker takes up a new {@code namesrvAddr} only at its next start. */
    public boolean needsRestartForNameServers(Map<String, String> settings) {
        return "true".equals(settings.get("fetchNamesrvAddrByAddressServer"))
                || Asked.of(address, () -> cluster.brokerStatus(address))
                        .answer()
                        .map(it -> it.getOrDefault("brokerVersionDesc", ""))
                        .orElse("")
                        .matches("V(3_.*|4_[0-8]_.*|4_9_[0-3](_.*)?)");
    }

    /** Whether the NameServers send producers to this broker. */
    boolean isRegisteredAsMaster() {
        return cluster.brokerAt(address).filter(BrokerNode::isMaster).isPresent();
    }

    /** The zone of a replica set; empty: none. Apache's broker has it in no setting. */
    public static String zoneOf(ClusterInfo cluster, String brokerName) {
        BrokerData set = cluster.brokerAddrTable().get(brokerName);
        return set == null ? "" : set.zoneName();
    }

    /** Whether it has ever stored a message with a delivery time. */
    boolean hasTimers() {
        return contents().nextOffset(TopicName.TIMER_WHEEL, 0) > 0;
    }

    /** Whether Apache's broker may have leased a message. Unless leases are in RocksDB, the end of each passes a revive queue. */
    boolean hasPopped() {
        Map<String, String> settings = settings();
        String topic = TopicName.REVIVE_LOG_PREFIX + settings.get("brokerClusterName");
        return "true".equals(settings.get("popConsumerKVServiceEnable"))
                || IntStream.range(
                                0, Integer.parseInt(settings.getOrDefault("reviveQueueNum", "0")))
                        .anyMatch(queueId -> contents().nextOffset(topic, queueId) > 0);
    }

    long logStart() {
        return status("commitLogMinOffset");
    }

    public long logEnd() {
        return status("commitLogMaxOffset");
    }

    /** A number of its status; 0 if that is missing or negative, as the offsets of an empty log are. */
    public long status(String key) {
        return Math.max(0, Long.parseLong(cluster.brokerStatus(address).getOrDefault(key, "0")));
    }

    long logFileBytes() {
        ConfigKey key = BrokerConfigKeys.MAPPED_FILE_SIZE_COMMIT_LOG;
        return parsed(key.name()).bytes(key);
    }

    List<Duration> delayLevels() {
        return DelayKeys.levels(parsed("messageDelayLevel"));
    }

    /** The same value can be written in several ways. */
    private ConfigValues parsed(String key) {
        return BrokerConfigKeys.SCHEMA
                .resolver()
                .words(List.of(key + '=' + settings().get(key)))
                .resolve();
    }

    @Override
    public String toString() {
        return "'" + address + "'";
    }
}
