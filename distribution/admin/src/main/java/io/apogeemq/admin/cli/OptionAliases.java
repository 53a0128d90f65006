package io.apogeemq.admin.cli;

import java.util.Map;
import java.util.Optional;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/**
 * Lets {@code --group} and {@code --topic} stand for the names that RocketMQ's commands have for them.
 *
 * <p>Threads: pure functions.
 */
final class OptionAliases {
    private static final Map<String, String> BY_LONG_NAME =
            Map.of(
                    "groupName", "--group",
                    "consumerGroup", "--group",
                    "producerGroup", "--group",
                    "consumer", "--group",
                    "destGroup", "--group",
                    "topicName", "--topic");

    private OptionAliases() {}

    /** Empty also if the command has an option of its own by that name. */
    static Optional<String> of(Option option, Options all) {
        return Optional.ofNullable(option.getLongOpt())
                .map(BY_LONG_NAME::get)
                .filter(it -> !all.hasLongOption(it));
    }

    /** A word of a command line, with the option's own name in place of an alias. */
    static String resolve(String word, Options all) {
        String name = word.split("=", 2)[0];
        return all.getOptions().stream()
                .filter(it -> of(it, all).equals(Optional.of(name)))
                .findFirst()
                .map(it -> "--" + it.getLongOpt() + word.substring(name.length()))
                .orElse(word);
    }
}
