package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cli.topic.TopicUpdate;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.admin.operations.metadata.Metadata;
import io.apogeemq.admin.operations.metadata.MetadataFile;
import io.apogeemq.admin.operations.topic.TopicSpread;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Creates or changes many topics or groups from a list. Each broker keeps the values that the list
 * leaves out, and takes all changes or none.
 *
 * <p>Threads: confined to the main thread.
 */
public final class UpdateLists {
    private UpdateLists() {}

    public static Command ofTopics() {
        return command(
                Command.named("updateTopicList", Subject.METADATA)
                        .flag(
                                null,
                                "dropUnconsumed",
                                "go on although unconsumed messages are hidden or expire"),
                "topic",
                "[{\"topicName\": \"orders\", \"readQueueNums\": 8, \"writeQueueNums\": 8}]",
                "topic",
                MetadataFile::topicList);
    }

    public static Command ofGroups() {
        return command(
                Command.named("updateSubGroupList", Subject.METADATA),
                "group",
                "[{\"groupName\": \"billing\", \"retryMaxTimes\": 5}]",
                "subscription group",
                MetadataFile::groupList);
    }

    private static Command command(
            Command.Builder named,
            String noun,
            String sample,
            String apacheNoun,
            Function<MetadataFile, Metadata> reader) {
        return named.destructive()
                .purpose("create or change the " + noun + "s that a file lists")
                .with(OptionTexts.brokerOrCluster())
                .required("f", "filename", "a JSON file like " + sample)
                .examples("-c DefaultCluster -f " + noun + "s.json")
                .runs(call -> run(call, apacheNoun, reader));
    }

    private static void run(Invocation call, String noun, Function<MetadataFile, Metadata> reader) {
        var file = new MetadataFile(call.arguments().require("filename"), call::warn);
        Metadata wanted = reader.apply(file);
        Targets targets = Targets.of(call);
        var spread = new TopicSpread(call.admin(), call.hasNameServers(), call::warn);
        Map<String, SortedMap<String, TopicConfig>> topics = new HashMap<>();
        Map<String, SortedMap<String, SubscriptionGroupConfig>> groups = new HashMap<>();
        for (String address : targets.addresses()) {
            topics.put(address, new TreeMap<>());
            groups.put(address, new TreeMap<>());
        }
        Map<String, String> newKinds = new TreeMap<>(); // by name
        for (var topic : wanted.topics().entrySet()) {
            String name = topic.getKey();
            var requests =
                    update(topic.getValue(), file.row(name))
                            .plan(call, targets.addresses(), spread);
            requests.byAddress().forEach((address, sent) -> topics.get(address).put(name, sent));
            if (requests.isNew()) {
                newKinds.put(name, "topic");
            }
        }
        wanted.groups()
                .forEach(
                        (name, group) -> {
                            var present =
                                    GroupEdit.present(call.admin(), targets.addresses(), name);
                            if (present.isEmpty()) {
                                newKinds.put(name, "group");
                            }
                            groups.forEach(
                                    (address, sent) ->
                                            sent.put(
                                                    name,
                                                    GroupEdit.request(
                                                            present,
                                                            address,
                                                            group.toBuilder()
                                                                    .attributes(Map.of())
                                                                    .build(),
                                                            old ->
                                                                    SubscriptionGroupConfigJson
                                                                            .read(
                                                                                    file.row(name),
                                                                                    old.build())
                                                                            .toBuilder(),
                                                            Metadata.asChanges(
                                                                    group.attributes()))));
                        });
        boolean drops = !wanted.topics().isEmpty() && call.arguments().has("dropUnconsumed");
        Function<String, Metadata> changes =
                it -> new Metadata(topics.get(it), groups.get(it), Optional.empty());
        if (!drops) {
            topics.keySet().forEach(it -> changes.apply(it).requireHarmless(call.admin(), it));
        }
        targets.each(
                address -> {
                    spread.bringTo(address, call::warn);
                    changes.apply(address).applyTo(call.admin(), address, Integer.MAX_VALUE, drops);
                    call.line("submit batch of " + noun + " config to " + address + " success.");
                });
        if (!targets.done().isEmpty()) {
            newKinds.forEach((name, kind) -> Existence.noteCreated(call, kind, name));
        }
        targets.finish(
                call,
                json ->
                        json.strings("groups", wanted.groups().keySet())
                                .strings("topics", wanted.topics().keySet()));
    }

    private static TopicUpdate update(TopicConfig topic, JsonObject row) {
        return new TopicUpdate(
                topic.withAttributes(Map.of()),
                old -> TopicConfigJson.read(row, old),
                Metadata.asChanges(topic.attributes()),
                row.has("readQueueNums") || row.has("writeQueueNums") || row.size() == 1);
    }
}
