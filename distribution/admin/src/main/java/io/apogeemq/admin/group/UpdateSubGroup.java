package io.apogeemq.admin.group;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import java.util.Map;
import java.util.TreeMap;

/** Creates a consumer group or changes its settings. Threads: confined to the main thread. */
public final class UpdateSubGroup {
    private static final int MAX_QUEUES = 65_536;
    private static final int MAX_RETRIES = 1_000_000;

    private UpdateSubGroup() {}

    public static Command command() {
        return Command.named("updateSubGroup", Subject.GROUPS)
                .purpose("create a consumer group or change its settings")
                .with(OptionTexts.brokerOrCluster())
                .required("g", "groupName", "name of the group")
                .value("s", "consumeEnable", "false: members get no messages")
                .value("m", "consumeFromMinEnable", "true: may start at the minimum offset")
                .value("d", "consumeBroadcastEnable", "true: allow broadcasting consumers")
                .value("o", "consumeMessageOrderly", "true: orderly consumption")
                .value("q", "retryQueueNums", "queues of its retry topic")
                .value("r", "retryMaxTimes", "maximum number of retries")
                .value(
                        "p",
                        "groupRetryPolicy",
                        "delays between retries, as JSON: {\"type\":\"EXPONENTIAL\",..}")
                .value("i", "brokerId", "default broker id to read from")
                .value(
                        "w",
                        "whichBrokerWhenConsumeSlowly",
                        "broker id to read from when far behind")
                .value(
                        "a",
                        "notifyConsumerIdsChanged",
                        "false: don't notify members of membership changes")
                .value("attributes", "attribute changes: +name=value,-name")
                .examples("-c DefaultCluster -g billing", "-c DefaultCluster -g billing -s false")
                .runs(UpdateSubGroup::run);
    }

    private static void run(Invocation call) {
        SubscriptionGroupConfig config = config(call.arguments());
        GroupAttributes.warnings(config.attributes()).forEach(call::warn);
        Targets targets = Targets.of(call);
        targets.each(
                address -> {
                    call.admin().groups().update(address, config);
                    call.line("create subscription group to " + address + " success.");
                });
        targets.finish(
                call,
                json -> json.member("group", SubscriptionGroupConfigJson.body(config)),
                out -> out.println(text(config)));
    }

    /** Omitted settings get the defaults of RocketMQ's tool, not of the broker. */
    private static SubscriptionGroupConfig config(Arguments arguments) {
        String group = arguments.require("groupName");
        GroupName.problem(group)
                .ifPresent(
                        problem -> {
                            throw new UsageProblem(problem);
                        });
        return SubscriptionGroupConfig.builder(group)
                .consumeEnable(arguments.booleanOr("consumeEnable", true))
                .consumeFromMinEnable(arguments.booleanOr("consumeFromMinEnable", false))
                .consumeBroadcastEnable(arguments.booleanOr("consumeBroadcastEnable", false))
                .consumeMessageOrderly(arguments.booleanOr("consumeMessageOrderly", false))
                .retryQueueNums(arguments.intOr("retryQueueNums", 1, 0, MAX_QUEUES))
                .retryMaxTimes(arguments.intOr("retryMaxTimes", 16, -1, MAX_RETRIES))
                .groupRetryPolicy(policy(arguments))
                .brokerId(arguments.longOr("brokerId", 0, 0, Long.MAX_VALUE))
                .whichBrokerWhenConsumeSlowly(
                        arguments.longOr("whichBrokerWhenConsumeSlowly", 1, 0, Long.MAX_VALUE))
                .notifyConsumerIdsChangedEnable(
                        arguments.booleanOr("notifyConsumerIdsChanged", true))
                .attributes(attributes(arguments.text("attributes").orElse("")))
                .build();
    }

    private static GroupRetryPolicy policy(Arguments arguments) {
        String text = arguments.text("groupRetryPolicy").orElse("");
        if (text.isEmpty()) {
            return GroupRetryPolicy.DEFAULT;
        }
        try {
            JsonObject whole =
                    WireJson.object("{\"groupName\":\"any\",\"groupRetryPolicy\":" + text + "}");
            return SubscriptionGroupConfigJson.read(whole).groupRetryPolicy();
        } catch (WireJsonException e) {
            throw new UsageProblem(
                    "--groupRetryPolicy '"
                            + text
                            + "' is invalid: "
                            + e.getMessage()
                            + "; give for example"
                            + " '{\"type\":\"EXPONENTIAL\",\"exponentialRetryPolicy\":"
                            + "{\"initial\":5000,\"max\":7200000,\"multiplier\":2}}'");
        }
    }

    /** Keeps the sign of each name, which tells the broker to set or remove the attribute. */
    private static Map<String, String> attributes(String changes) {
        Map<String, String> attributes = new TreeMap<>();
        for (String change : changes.split(",", -1)) {
            String trimmed = change.trim();
            if (trimmed.isEmpty()) {
                continue;
            }
            int equals = trimmed.indexOf('=');
            boolean adds = trimmed.startsWith("+") && equals > 1;
            boolean removes = trimmed.startsWith("-") && trimmed.length() > 1 && equals < 0;
            if (!adds && !removes) {
                throw new UsageProblem(
                        "--attributes '" + trimmed + "' must be +name=value or -name");
            }
            attributes.put(
                    adds ? trimmed.substring(0, equals) : trimmed,
                    adds ? trimmed.substring(equals + 1) : "");
        }
        return attributes;
    }

    private static String text(SubscriptionGroupConfig config) {
        return "SubscriptionGroupConfig{groupName="
                + config.groupName()
                + ", consumeEnable="
                + config.consumeEnable()
                + ", consumeFromMinEnable="
                + config.consumeFromMinEnable()
                + ", consumeBroadcastEnable="
                + config.consumeBroadcastEnable()
                + ", consumeMessageOrderly="
                + config.consumeMessageOrderly()
                + ", retryQueueNums="
                + config.retryQueueNums()
                + ", retryMaxTimes="
                + config.retryMaxTimes()
                + ", groupRetryPolicy=GroupRetryPolicy{type="
                + config.groupRetryPolicy().type()
                + "}, brokerId="
                + config.brokerId()
                + ", whichBrokerWhenConsumeSlowly="
                + config.whichBrokerWhenConsumeSlowly()
                + ", notifyConsumerIdsChangedEnable="
                + config.notifyConsumerIdsChangedEnable()
                + ", groupSysFlag="
                + config.groupSysFlag()
                + ", consumeTimeoutMinute="
                + config.consumeTimeoutMinute()
                + ", subscriptionDataSet=null, attributes="
                + config.attributes()
                + "}";
    }
}
