package io.apogeemq.admin.metadata;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import java.util.List;
import java.util.function.Function;
import org.apache.commons.cli.Options;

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
        return new Command(
                Subject.METADATA,
                name,
                "create or change the " + noun + "s that a file lists",
                new Options()
                        .addOptionGroup(OptionTexts.brokerOrCluster())
                        .addOption(
                                OptionTexts.required(
                                        "f", "filename", "a JSON file like " + sample)),
                List.of("-c DefaultCluster -f " + noun + "s.json"),
                call -> run(call, apacheNoun, reader));
    }

    private static void run(Invocation call, String noun, Function<MetadataFile, Metadata> reader) {
        Metadata wanted =
                reader.apply(new MetadataFile(call.arguments().require("filename"), call::warn));
        Targets targets = Targets.of(call);
        targets.each(
                address -> {
                    wanted.applyTo(call.admin().cluster().contents(address));
                    call.line("submit batch of " + noun + " config to " + address + " success.");
                });
        targets.finish(
                call,
                json ->
                        json.strings("groups", wanted.groups().keySet())
                                .strings("topics", wanted.topics().keySet()));
    }
}
