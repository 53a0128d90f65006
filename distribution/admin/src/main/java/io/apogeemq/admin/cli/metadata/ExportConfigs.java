package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.client.admin.BrokerNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes the size of a cluster and the main settings of its masters to a file, with the keys of
 * RocketMQ's tool. {@code getBrokerConfig} shows all settings.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ExportConfigs {
    private static final Set<String> KEYS =
            Set.of(
                    "autoCreateSubscriptionGroup",
                    "autoCreateTopicEnable",
                    "brokerClusterName",
                    "brokerId",
                    "brokerName",
                    "brokerRole",
                    "fileReservedTime",
                    "flushDiskType",
                    "maxMessageSize",
                    "messageDelayLevel",
                    "msgTraceTopicName",
                    "slaveReadEnable",
                    "traceOn",
                    "traceTopicEnable",
                    "useTLS");

    private ExportConfigs() {}

    public static Command command() {
        return Command.named("exportConfigs", Subject.METADATA)
                .readsOnly()
                .purpose("write the main settings of a cluster's masters to configs.json")
                .required("c", "clusterName", "name of the cluster")
                .with(ExportFile.option())
                .examples("-c DefaultCluster -f export")
                .runs(MissingSets.failing(ExportConfigs::run));
    }

    private static void run(Invocation call) {
        List<BrokerNode> brokers =
                call.admin().cluster().brokers(call.arguments().require("clusterName"));
        Map<String, Map<String, String>> masters = new TreeMap<>();
        for (BrokerNode broker : brokers) {
            if (broker.isMaster()) {
                Map<String, String> settings =
                        new TreeMap<>(call.admin().cluster().brokerConfig(broker.address()));
                settings.keySet().retainAll(KEYS);
                masters.put(broker.brokerName(), settings);
            }
        }
        int nameServers = call.admin().nameServers().addresses().size();
        ExportFile.write(
                call,
                "configs.json",
                json -> {
                    json.beginObject().name("brokerConfigs").beginObject();
                    masters.forEach(json::texts);
                    json.endObject()
                            .name("clusterScale")
                            .beginObject()
                            .member("masterBrokerSize", masters.size())
                            .member("namesrvSize", nameServers)
                            .member("slaveBrokerSize", brokers.size() - masters.size())
                            .endObject()
                            .endObject();
                });
    }
}
