package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Shows the settings of a consumer group on all its brokers. Threads: confined to the main thread.
 */
public final class GetConsumerConfig {
    private static final String RULE = "=".repeat(29);

    private GetConsumerConfig() {}

    public static Command command() {
        return Command.named("getConsumerConfig", Subject.GROUPS)
                .readsOnly()
                .purpose("show the settings of a consumer group on all brokers")
                .required("g", "groupName", "name of the group")
                .examples("-g billing")
                .runs(MissingSets.warning(GetConsumerConfig::run));
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("groupName");
        SortedMap<String, SubscriptionGroupConfig> configs = new TreeMap<>();
        for (BrokerNode broker : call.admin().cluster().masters()) {
            GroupEdit.present(call.admin(), broker.address(), group)
                    .ifPresent(it -> configs.put(broker.cluster() + ":" + broker.brokerName(), it));
        }
        if (configs.isEmpty()) {
            throw new CommandFailed(
                    "group '"
                            + group
                            + "' does not exist; 'mqadmin consumerProgress' lists groups");
        }
        SortedMap<String, JsonBody> bodies = new TreeMap<>();
        configs.forEach(
                (broker, config) -> bodies.put(broker, SubscriptionGroupConfigJson.body(config)));
        call.answerMembers(
                json -> json.objectsByName("brokers", bodies),
                out -> configs.forEach((broker, config) -> print(out, broker, config)));
    }

    private static void print(PrintStream out, String broker, SubscriptionGroupConfig config) {
        out.println(RULE + broker + RULE);
        Map<String, Object> settings = settingsOf(config);
        settings.put("attributes", config.attributes());
        settings.forEach((name, value) -> out.println("%-40s=  %s".formatted(name, value)));
    }

    /** The settings without the attributes, in the order of RocketMQ's tool. The caller may change the map. */
    static Map<String, Object> settingsOf(SubscriptionGroupConfig config) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("groupName", config.groupName());
        settings.put("consumeEnable", config.consumeEnable());
        settings.put("consumeFromMinEnable", config.consumeFromMinEnable());
        settings.put("consumeBroadcastEnable", config.consumeBroadcastEnable());
        settings.put("consumeMessageOrderly", config.consumeMessageOrderly());
        settings.put("retryQueueNums", config.retryQueueNums());
        settings.put("retryMaxTimes", config.retryMaxTimes());
        settings.put("groupRetryPolicy", config.groupRetryPolicy().type());
        settings.put("brokerId", config.brokerId());
        settings.put("whichBrokerWhenConsumeSlowly", config.whichBrokerWhenConsumeSlowly());
        settings.put("notifyConsumerIdsChangedEnable", config.notifyConsumerIdsChangedEnable());
        settings.put("groupSysFlag", config.groupSysFlag());
        settings.put("consumeTimeoutMinute", config.consumeTimeoutMinute());
        return settings;
    }
}
