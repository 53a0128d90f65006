package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import java.util.Map;
import java.util.function.Function;

/** Creates a consumer group or changes its settings. Threads: confined to the main thread. */
public final class UpdateSubGroup {
    private static final int MAX_QUEUES = 65_536;
    private static final int MAX_RETRIES = 1_000_000;

    private UpdateSubGroup() {}

    public static Command command() {
        return Command.named("updateSubGroup", Subject.GROUPS)
                .destructiveWith("attributes", "retryQueueNums")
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
        Arguments arguments = call.arguments();
        SubscriptionGroupConfig fresh = fresh(arguments.require("groupName"));
        Map<String, String> attributes = attributes(arguments);
        edit(arguments, fresh.toBuilder()); // reports an invalid value before a server is asked
        GroupAttributes.warnings(attributes).forEach(call::warn);
        Targets targets = Targets.of(call);
        var present = GroupEdit.present(call.admin(), targets.addresses(), fresh.groupName());
        Function<String, SubscriptionGroupConfig> request =
                address ->
                        GroupEdit.request(
                                present, address, fresh, it -> edit(arguments, it), attributes);
        targets.each(
                address -> {
                    call.admin().groups().update(address, request.apply(address));
                    call.line("create subscription group to " + address + " success.");
                });
        if (present.isEmpty() && !targets.done().isEmpty()) {
            Existence.noteCreated(call, "group", fresh.groupName());
        }
        SubscriptionGroupConfig config =
                request.apply(targets.addresses().get(0)).toBuilder()
                        .start(GroupStart.NONE)
                        .build(); // no setting
        targets.finish(
                call,
                json -> json.member("group", SubscriptionGroupConfigJson.body(config)),
                out -> out.println(text(config)));
    }

    /** A new group gets the defaults of RocketMQ's tool, not of the broker. */
    private static SubscriptionGroupConfig fresh(String group) {
        GroupName.problem(group)
                .ifPresent(
                        problem -> {
                            throw new UsageProblem(problem);
                        });
        return SubscriptionGroupConfig.builder(group)
                .consumeFromMinEnable(false)
                .consumeBroadcastEnable(false)
                .build();
    }

    private static SubscriptionGroupConfig.Builder edit(
            Arguments arguments, SubscriptionGroupConfig.Builder config) {
        SubscriptionGroupConfig old = config.build();
        return config.consumeEnable(arguments.booleanOr("consumeEnable", old.consumeEnable()))
                .consumeFromMinEnable(
                        arguments.booleanOr("consumeFromMinEnable", old.consumeFromMinEnable()))
                .consumeBroadcastEnable(
                        arguments.booleanOr("consumeBroadcastEnable", old.consumeBroadcastEnable()))
                .consumeMessageOrderly(
                        arguments.booleanOr("consumeMessageOrderly", old.consumeMessageOrderly()))
                .retryQueueNums(
                        arguments.intOr("retryQueueNums", old.retryQueueNums(), 0, MAX_QUEUES))
                .retryMaxTimes(
                        arguments.intOr("retryMaxTimes", old.retryMaxTimes(), -1, MAX_RETRIES))
                .groupRetryPolicy(
                        arguments.has("groupRetryPolicy")
                                ? policy(arguments)
                                : old.groupRetryPolicy())
                .brokerId(arguments.longOr("brokerId", old.brokerId(), 0, Long.MAX_VALUE))
                .whichBrokerWhenConsumeSlowly(
                        arguments.longOr(
                                "whichBrokerWhenConsumeSlowly",
                                old.whichBrokerWhenConsumeSlowly(),
                                0,
                                Long.MAX_VALUE))
                .notifyConsumerIdsChangedEnable(
                        arguments.booleanOr(
                                "notifyConsumerIdsChanged", old.notifyConsumerIdsChangedEnable()));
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
    private static Map<String, String> attributes(Arguments arguments) {
        for (String change : arguments.text("attributes").orElse("").split(",", -1)) {
            if (!change.trim().matches("(?s)|\\+[^=]+=.*|-[^=]+")) {
                throw new UsageProblem(
                        "--attributes '" + change.trim() + "' must be +name=value or -name");
            }
        }
        return arguments.attributeChanges();
    }

    private static String text(SubscriptionGroupConfig config) {
        Map<String, Object> settings = GetConsumerConfig.settingsOf(config);
        settings.compute("groupRetryPolicy", (name, type) -> "GroupRetryPolicy{type=" + type + "}");
        settings.put("subscriptionDataSet", "null");
        settings.put("attributes", config.attributes());
        return "SubscriptionGroupConfig" + settings;
    }
}
