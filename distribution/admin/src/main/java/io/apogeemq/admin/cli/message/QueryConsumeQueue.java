package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeQueueEntries;
import io.apogeemq.remoting.protocol.admin.QueryConsumeQueueRequestHeader;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Shows entries of a ConsumeQueue. Threads: confined to the main thread. */
public final class QueryConsumeQueue {
    private static final int DEFAULT_ENTRIES = 10;
    private static final String RULE = "=".repeat(38);

    private QueryConsumeQueue() {}

    public static Command command() {
        return Command.named("queryCq", Subject.MESSAGES)
                .readsOnly()
                .purpose("show where the entries of a queue point into the log")
                .required("t", "topic", "name of the topic")
                .required("q", "queue", "the queue id")
                .required("i", "index", "offset of the first entry")
                .value("c", "count", "number of entries (default: 10, at most 10000)")
                .value("b", "broker", "the broker, host:port (default: the first of the topic)")
                .value("g", "consumer", "try the tag filter of this group on each entry")
                .examples(
                        "-t orders -q 0 -i 4711",
                        "-t orders -q 0 -i 0 -c 3 -b 192.0.2.1:10911 -g billing")
                .runs(QueryConsumeQueue::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        var range =
                new QueryConsumeQueueRequestHeader(
                        arguments.require("topic"),
                        arguments.intOr("queue", 0, 0, Integer.MAX_VALUE),
                        arguments.longOr("index", 0, 0, Long.MAX_VALUE),
                        arguments.intOr(
                                "count", DEFAULT_ENTRIES, 1, ConsumeQueueEntries.MAX_ENTRIES),
                        arguments.text("consumer").orElse(""));
        String broker = arguments.text("broker").orElseGet(() -> firstBroker(call, range.topic()));
        ConsumeQueueEntries found = call.admin().cluster().contents(broker).entries(range);
        if (found.entries().isEmpty()) {
            throw new CommandFailed(
                    "there is no entry "
                            + range.index()
                            + "; the queue begins at "
                            + found.minOffset()
                            + " and ends before "
                            + found.maxOffset());
        }
        call.answer(found, out -> print(out, range.index(), found));
    }

    private static String firstBroker(Invocation call, String topic) {
        List<String> brokers = call.admin().topics().addresses(topic, Optional.empty());
        if (brokers.size() > 1) {
            call.warn(
                    "showing broker " + brokers.get(0) + "; choose among " + brokers + " with -b");
        }
        return brokers.get(0);
    }

    private static void print(PrintStream out, long firstIndex, ConsumeQueueEntries found) {
        found.subscription().ifPresent(it -> section(out, "Subscription data:", WireJson.text(it)));
        if (!found.filterNote().isEmpty()) {
            section(out, "Filter data:", found.filterNote());
        }
        section(out, "Queue data:", "max: " + found.maxOffset() + ", min: " + found.minOffset());
        long index = firstIndex;
        for (ConsumeQueueEntries.Entry entry : found.entries()) {
            section(
                    out,
                    "idx: " + index++,
                    String.format(
                            Locale.ROOT,
                            "ConsumeQueueData{physicOffset=%d, physicSize=%d, tagsCode=%d, extendDataJson='null', bitMap='null', eval=%b, msg='%s'}",
                            entry.physicalOffset(),
                            entry.recordBytes(),
                            entry.tagsCode(),
                            entry.matches(),
                            entry.note().isEmpty() ? "null" : entry.note()));
        }
    }

    private static void section(PrintStream out, String title, String text) {
        out.println(title);
        out.println(text);
        out.println(RULE);
    }
}
