package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.mqstore.adopt.StoreTables;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.metadata.Metadata;
import io.apogeemq.admin.operations.metadata.UsersFile;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Writes the topics and groups of a broker or cluster to a file. As in RocketMQ's tool, the file has
 * one entry for each, with the sum of its queues on all brokers.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ExportMetadata {
    private ExportMetadata() {}

    public static Command command() {
        return Command.named("exportMetadata", Subject.METADATA)
                .purpose("write the topics and groups to metadata.json")
                .with(OptionTexts.brokerOrCluster())
                .with(ExportFile.option())
                .atMostOneOf(
                        OptionTexts.flag(
                                null,
                                "yaml",
                                "also settings, users and rules, to metadata.yaml for 'mqadmin apply'"),
                        OptionTexts.flag("t", "topic", "only topics, to topic.json"),
                        OptionTexts.flag(
                                "g", "subscriptionGroup", "only groups, to subscriptionGroup.json"),
                        OptionTexts.flag(
                                null,
                                "users",
                                "only the users of Apache's broker -b, with passwords, to users.json"),
                        OptionTexts.flag(
                                null, "forStore", "all tables of broker -b, for 'mqstore adopt'"))
                .with(Apply.brokersOption())
                .flag("s", "specialTopic", "also retry and dead-letter topics")
                .examples("-c DefaultCluster -f export", "-b 192.0.2.1:10911 --forStore -f export")
                .runs(ExportMetadata::run);
    }

    private static void run(Invocation call) {
        boolean isYaml = call.arguments().has("yaml");
        if (call.arguments().has(isYaml ? "brokerAddr" : "brokers")) {
            throw new UsageProblem("--yaml needs a cluster (-c), and --brokers needs --yaml");
        }
        if (isYaml) {
            ExportFile.writeText(call, "metadata.yaml", new YamlExport(call).text());
        } else if (call.arguments().has("users")) {
            ExportFile.writeSecret(
                    call, UsersFile.NAME, UsersFile.of(call.admin().users(), oneBroker(call)));
        } else if (call.arguments().has("forStore")) {
            ExportFile.write(call, StoreTables.export(call.admin().cluster(), oneBroker(call)));
        } else {
            exportTopicsAndGroups(call);
        }
    }

    private static String oneBroker(Invocation call) {
        return call.arguments()
                .text("brokerAddr")
                .orElseThrow(
                        () ->
                                new UsageProblem(
                                        "--users and --forStore need one broker; name it with -b"));
    }

    private static void exportTopicsAndGroups(Invocation call) {
        SortedMap<String, TopicConfig> topics = new TreeMap<>();
        SortedMap<String, SubscriptionGroupConfig> groups = new TreeMap<>();
        Map<String, Setting> settings = new TreeMap<>();
        for (String address : brokers(call)) {
            Metadata here = Metadata.of(call.admin(), address);
            for (Setting setting : here.settings().orElse(List.of())) {
                if (!settings.computeIfAbsent(setting.name(), it -> setting).equals(setting)) {
                    call.warn(
                            "the "
                                    + setting.name()
                                    + " differs between brokers; the file has the first");
                }
            }
            here.topics()
                    .forEach(
                            (name, topic) ->
                                    topics.merge(
                                            name, topic, (first, next) -> sum(call, first, next)));
            here.groups()
                    .forEach(
                            (name, group) ->
                                    groups.merge(
                                            name, group, (first, next) -> sum(call, first, next)));
        }
        if (!call.arguments().has("specialTopic")) {
            topics.keySet()
                    .removeIf(name -> TopicName.isRetry(name) || TopicName.isDeadLetter(name));
        }
        boolean hasTopics = !call.arguments().has("subscriptionGroup");
        boolean hasGroups = !call.arguments().has("topic");
        settings.values().removeIf(it -> it.group().isEmpty() ? !hasTopics : !hasGroups);
        String name =
                hasTopics && hasGroups ? "metadata" : hasTopics ? "topic" : "subscriptionGroup";
        ExportFile.write(
                call,
                name + ".json",
                json -> {
                    json.beginObject().member("exportTime", System.currentTimeMillis());
                    if (hasTopics) {
                        table(json, Metadata.TOPICS, topics, TopicConfigJson::body);
                    }
                    if (hasGroups) {
                        table(json, Metadata.GROUPS, groups, SubscriptionGroupConfigJson::body);
                    }
                    if (!settings.isEmpty()) {
                        json.objects(Metadata.SETTINGS, settings.values());
                    }
                    json.endObject();
                });
    }

    /** One broker of each name: a slave stands in for a missing master, whose topics would be left out. */
    private static Collection<String> brokers(Invocation call) {
        if (call.arguments().has("brokerAddr")) {
            return Targets.of(call).addresses();
        }
        Map<String, String> byName = new TreeMap<>();
        ReplicaSetInventory inventory =
                Targets.inventory(
                        call,
                        call.arguments().text("clusterName"),
                        IfMissing.REFUSE,
                        ReplicaSetInventory::withSlavesStandingIn);
        call.admin().followMasters(inventory.present());
        inventory.brokers().forEach(it -> byName.putIfAbsent(it.brokerName(), it.address()));
        return byName.values();
    }

    private static TopicConfig sum(Invocation call, TopicConfig first, TopicConfig next) {
        if (!next.withQueueNums(first.readQueueNums(), first.writeQueueNums()).equals(first)) {
            call.warn(differs("topic", first.topicName()));
        }
        return first.withQueueNums(
                first.readQueueNums() + next.readQueueNums(),
                first.writeQueueNums() + next.writeQueueNums());
    }

    private static SubscriptionGroupConfig sum(
            Invocation call, SubscriptionGroupConfig first, SubscriptionGroupConfig next) {
        if (!next.toBuilder().retryQueueNums(first.retryQueueNums()).build().equals(first)) {
            call.warn(differs("group", first.groupName()));
        }
        return first.toBuilder()
                .retryQueueNums(first.retryQueueNums() + next.retryQueueNums())
                .start(first.start().and(next.start()))
                .build();
    }

    private static String differs(String kind, String name) {
        return kind
                + " '"
                + name
                + "' has different settings on its brokers; the file has those of the first";
    }

    private static <T> void table(
            JsonOut json, String name, Map<String, T> rows, Function<T, JsonBody> body) {
        json.name(name).beginObject();
        rows.forEach((key, row) -> json.member(key, body.apply(row)));
        json.endObject();
    }
}
