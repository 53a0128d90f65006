package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.DeadLetterMove;
import io.apogeemq.admin.operations.growth.DeadLetterMove.Originals;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.commons.cli.Options;

/** What selects the dead letters of a command. */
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

    /** The brokers of a topic of dead letters, without those of Apache's whose letters have all moved to the nodes. */
    static Targets brokers(Invocation call, String topic, IfMissing ifMissing) {
        Targets brokers = Targets.ofTopic(call, topic, Optional.empty(), ifMissing);
        Map<String, Originals> old = originals(call, topic, brokers.addresses());
        brokers.retain(
                brokers.addresses().stream()
                        .filter(it -> !old.containsKey(it) || old.get(it).left() > 0)
                        .toList());
        return brokers;
    }

    /** By address, for those of these brokers that are Apache's in a switch to nodes. */
    static Map<String, Originals> originals(Invocation call, String topic, List<String> addresses) {
        List<String> old = call.context().map(Context::oldBrokers).orElse(List.of());
        return addresses.stream()
                .filter(old::contains)
                .collect(
                        Collectors.toMap(
                                it -> it,
                                it ->
                                        DeadLetterMove.originals(
                                                call.admin().cluster().contents(it), topic)));
    }
}
