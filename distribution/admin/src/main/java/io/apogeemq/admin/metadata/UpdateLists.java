package io.apogeemq.admin.metadata;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import java.util.function.Function;

/**
 * Creates or changes many topics or groups from a list. Each broker gets the settings as they are
 * written, and takes all or none.
 *
 * <p>Threads: confined to the main thread.
 */
public final class UpdateLists {
    private UpdateLists() {}

    public static Command ofTopics() {
        return command(
                "updateTopicList",
                "topic",
                "[{\"topicName\": \"orders\", \"readQueueNums\": 8, \"writeQueueNums\": 8}]",
                "topic",
                MetadataFile::topicList);
    }

    public static Command ofGroups() {
        return command(
                "updateSubGroupList",
                "group",
                "[{\"groupName\": \"billing\", \"retryMaxTimes\": 5}]",
                "subscription group",
                MetadataFile::groupList);
    }

    private static Command command(
            String name,
            String noun,
            String sample,
            String apacheNoun,
            Function<MetadataFile, Metadata> reader) {
        return Command.named(name, Subject.METADATA)
                .purpose("create or change the " + noun + "s that a file lists")
                .with(OptionTexts.brokerOrCluster())
                .required("f", "filename", "a JSON file like " + sample)
                .examples("-c DefaultCluster -f " + noun + "s.json")
                .runs(call -> run(call, apacheNoun, reader));
    }

    private static void run(Invocation call, String noun, Function<MetadataFile, Metadata> reader) {
        Metadata wanted =
                reader.apply(new MetadataFile(call.arguments().require("filename"), call::warn));
        Targets targets = Targets.of(call);
        targets.each(
                address -> {
                    wanted.applyTo(call.admin(), address);
                    call.line("submit batch of " + noun + " config to " + address + " success.");
                });
        targets.finish(
                call,
                json ->
                        json.strings("groups", wanted.groups().keySet())
                                .strings("topics", wanted.topics().keySet()));
    }
}
