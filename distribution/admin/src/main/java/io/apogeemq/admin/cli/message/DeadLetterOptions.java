package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.apache.commons.cli.Options;

/** Options that select dead letters. Threads: pure functions. */
final class DeadLetterOptions {
    private DeadLetterOptions() {}

    static Options options() {
        return new Options()
                .addOption(
                        OptionTexts.value(
                                "i",
                                "msgId",
                                "only with this producer-assigned id or offset id; several: id,id"))
                .addOption(OptionTexts.value("k", "msgKey", "only with this key"))
                .addOption(
                        OptionTexts.value(
                                "o", "originTopic", "only messages that came from this topic"))
                .addOption(OptionTexts.time("b", "beginTimestamp", "stored since then"))
                .addOption(OptionTexts.time("e", "endTimestamp", "stored until then"));
    }

    /** For a command that changes letters: it takes all of them only if {@code --all} says so. */
    static DeadLetterFilter filterOrAll(Arguments arguments) {
        DeadLetterFilter filter = filter(arguments, arguments::plausibleTime);
        if (filter.equals(DeadLetterFilter.ALL) != arguments.has("all")) {
            throw new UsageProblem(
                    "either select messages by id, key, topic or time, or use --all for all dead letters of the group");
        }
        return filter;
    }

    static DeadLetterFilter filter(Arguments arguments) {
        return filter(arguments, arguments::time);
    }

    private static DeadLetterFilter filter(
            Arguments arguments, Function<String, OptionalLong> times) {

        return new DeadLetterFilter(
                Set.copyOf(arguments.names("msgId")),
                arguments.text("msgKey").orElse(""),
                arguments.text("originTopic").orElse(""),
                times.apply("beginTimestamp").orElse(0),
                times.apply("endTimestamp").orElse(Long.MAX_VALUE));
    }
}
