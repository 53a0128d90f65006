package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.Messages;
import io.apogeemq.common.message.MessageExt;
import java.io.PrintStream;
import java.util.List;
import java.util.function.Function;

/**
 * Lists the newest messages with a key, in storage order.
 *
 * <p>Threads: confined to the main thread.
 */
public final class QueryMessageByKey {
    private static final int DEFAULT_MESSAGES = 64;
    private static final int MAX_PER_BROKER = 64;

    private QueryMessageByKey() {}

    public static Command command() {
        return Command.named("queryMsgByKey", Subject.MESSAGES)
                .readsOnly()
                .purpose("list the messages with a key")
                .required("t", "topic", "their topic")
                .required("k", "msgKey", "the key")
                .with(OptionTexts.time("b", "beginTimestamp", "stored since then"))
                .with(OptionTexts.time("e", "endTimestamp", "stored until then"))
                .value(
                        "m",
                        "maxNum",
                        "maximum number of messages, newest first (default: 64, also the limit per"
                                + " broker)")
                .value("c", "cluster", "only the brokers of this cluster")
                .value("p", "keyType", "K: key; T: tag, if the brokers index tags (default: K)")
                .examples(
                        "-t orders -k order-4711",
                        "-t orders -k order-4711 -b" + " 2026-01-31#00:00:00:000 -e now")
                .runs(MissingSets.warning(QueryMessageByKey::run));
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        String key = arguments.require("msgKey");
        KeySearch search = search(arguments);
        KeyMatches matches = matches(call.admin().messages(), arguments, search, key);
        MessageSearch.warnOfUnanswered(call, matches);
        List<StateReport> messages = StateReport.of(call, matches.messages());
        if (search.maxMessages() > MAX_PER_BROKER && messages.size() >= MAX_PER_BROKER) {
            call.warn(
                    "there may be more: a broker returns only its newest "
                            + MAX_PER_BROKER
                            + " messages with a key; narrow the time range with -b and -e");
        }
        call.answerMembers(
                json -> json.member("indexKey", key).objects("messages", messages),
                out -> print(out, key, messages));
    }

    private static KeySearch search(Arguments arguments) {
        return new KeySearch(
                arguments.require("topic"),
                arguments.text("cluster"),
                arguments.intOr("maxNum", DEFAULT_MESSAGES, 1, Integer.MAX_VALUE),
                arguments.time("beginTimestamp").orElse(0),
                arguments.time("endTimestamp").orElse(Long.MAX_VALUE));
    }

    private static KeyMatches matches(
            Messages messages, Arguments arguments, KeySearch search, String key) {
        String keyType = arguments.text("keyType").orElse("K");
        return switch (keyType) {
            case "K" -> messages.find(search, key, false);
            case "T" -> messages.byTag(search, key);
            default ->
                    throw new UsageProblem(
                            "--keyType '" + keyType + "' must be K (key) or T (tag)");
        };
    }

    private static void print(PrintStream out, String key, List<StateReport> messages) {
        boolean hasStates = messages.stream().anyMatch(it -> !it.states().isEmpty());
        TextTable.of(messages)
                .column("#Message ID", 50, it -> it.located().message().msgId())
                .column("#QID", 4, it -> inQueue(it, MessageExt::queueId))
                .column("#Offset", 20, it -> inQueue(it, MessageExt::queueOffset))
                .column("#IndexKey", 20, it -> key)
                .column(hasStates ? "#State" : "", 0, StateReport::text)
                .print(out);
    }

    /** A message that waits in an internal topic has no place in its own yet. */
    private static Object inQueue(StateReport report, Function<MessageExt, Object> place) {
        MessageExt message = report.located().message();
        return message.addressedTopic().equals(message.topic()) ? place.apply(message) : "-";
    }
}
