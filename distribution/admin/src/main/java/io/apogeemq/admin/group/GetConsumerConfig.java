package io.apogeemq.admin.group;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.operation.GroupEdit;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import java.io.PrintStream;
import java.util.Locale;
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
                .runs(GetConsumerConfig::run);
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
        line(out, "groupName", config.groupName());
        line(out, "consumeEnable", config.consumeEnable());
        line(out, "consumeFromMinEnable", config.consumeFromMinEnable());
        line(out, "consumeBroadcastEnable", config.consumeBroadcastEnable());
        line(out, "consumeMessageOrderly", config.consumeMessageOrderly());
        line(out, "retryQueueNums", config.retryQueueNums());
        line(out, "retryMaxTimes", config.retryMaxTimes());
        line(out, "groupRetryPolicy", config.groupRetryPolicy().type());
        line(out, "brokerId", config.brokerId());
        line(out, "whichBrokerWhenConsumeSlowly", config.whichBrokerWhenConsumeSlowly());
        line(out, "notifyConsumerIdsChangedEnable", config.notifyConsumerIdsChangedEnable());
        line(out, "groupSysFlag", config.groupSysFlag());
        line(out, "consumeTimeoutMinute", config.consumeTimeoutMinute());
        line(out, "attributes", config.attributes());
    }

    private static void line(PrintStream out, String name, Object value) {
        out.println(String.format(Locale.ROOT, "%-40s=  %s", name, value));
    }
}
