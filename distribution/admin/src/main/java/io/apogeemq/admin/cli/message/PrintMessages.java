package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.output.message.ReadMessage;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.TagExpression;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.WireJson;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Prints all messages of a topic or a queue, or counts them by tag. Each is printed as it is read, also
 * as JSON, so that the topic may be larger than the heap.
 *
 * <p>Threads: confined to the main thread.
 */
public final class PrintMessages {
    private static final String RULE = "-".repeat(56);

    private final Invocation call;
    private final BodyCharset charset;
    private final TagExpression tags;
    private final OptionalLong beginMillis;
    private final OptionalLong endMillis;
    private final boolean printsBodies;
    private long printed;

    private PrintMessages(Invocation call, boolean printsBodiesByDefault) {
        Arguments arguments = call.arguments();
        this.call = call;
        this.charset = BodyCharset.of(arguments, "charsetName");
        this.tags = TagExpression.parse(arguments.text("subExpression").orElse(""));
        this.beginMillis = arguments.time("beginTimestamp");
        this.endMillis = arguments.time("endTimestamp");
        this.printsBodies = arguments.booleanOr("printBody", printsBodiesByDefault);
    }

    public static Command ofTopic() {
        return named("printMsg", true)
                .purpose("print all messages of a topic")
                .examples("-t orders", "-t orders -s 'created || paid' -b 2026-01-31#08:00:00:000")
                .runs(MissingSets.warning(call -> new PrintMessages(call, true).printTopic()));
    }

    public static Command ofQueue() {
        return named("printMsgByQueue", false)
                .purpose("print the messages of one queue, or count them by tag")
                .required("a", "brokerName", "name of the broker")
                .required("i", "queueId", "the queue")
                .value("p", "print", "true: print the messages")
                .value("f", "calculate", "true: count the messages of each tag")
                .examples(
                        "-t orders -a broker-a -i 0 -p true -d true",
                        "-t orders -a broker-a -i 0 -f true")
                .runs(call -> new PrintMessages(call, false).printQueue());
    }

    private static Command.Builder named(String name, boolean printsBodies) {
        return Command.named(name, Subject.MESSAGES)
                .readsOnly()
                .required("t", "topic", "topic to read")
                .with(BodyCharset.option("c", "charsetName"))
                .value("s", "subExpression", "only these tags: 'A || B'")
                .with(OptionTexts.time("b", "beginTimestamp", "stored since then"))
                .with(OptionTexts.time("e", "endTimestamp", "stored before then"))
                .value(
                        "d",
                        "printBody",
                        "whether text output has the bodies (default: " + printsBodies + ")");
    }

    private void printTopic() {
        String topic = call.arguments().require("topic");
        TopicReader reader = call.admin().reader(topic);
        if (reader.queues().isEmpty()) {
            throw new CommandFailed(
                    "topic '" + topic + "' has no queue to read; see 'mqadmin topicRoute'");
        }
        json("{\"messages\":[");
        for (MessageQueue queue : reader.queues()) {
            long begin = begin(reader, queue);
            long end = end(reader, queue);
            call.line(
                    "minOffset="
                            + begin
                            + ", maxOffset="
                            + end
                            + ", MessageQueue [topic="
                            + topic
                            + ", brokerName="
                            + queue.brokerName()
                            + ", queueId="
                            + queue.queueId()
                            + "]");
            read(reader, queue, begin, end, message -> print(queue, message));
            call.line(RULE);
        }
        endJson("]}");
    }

    private void printQueue() {
        boolean prints = call.arguments().booleanOr("print", false);
        boolean counts = call.arguments().booleanOr("calculate", false);
        TopicReader reader = call.admin().reader(call.arguments().require("topic"));
        MessageQueue queue = NamedQueue.of(call.arguments(), reader);
        if (!prints && !counts) {
            call.warn(
                    "nothing to show: add -p true to print the messages, or -f true to count them");
        }
        Map<String, Long> byTag = new TreeMap<>();
        json("{\"messages\":[");
        if (prints || counts) {
            read(
                    reader,
                    queue,
                    begin(reader, queue),
                    end(reader, queue),
                    message -> {
                        if (prints) {
                            print(queue, message);
                        }
                        if (counts) {
                            message.tags().ifPresent(tag -> byTag.merge(tag, 1L, Long::sum));
                        }
                    });
        }
        endJson(
                "],\"tags\":"
                        + WireJson.text(
                                out -> {
                                    out.beginObject();
                                    byTag.forEach(out::member);
                                    out.endObject();
                                })
                        + "}");
        byTag.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .forEach(
                        it ->
                                call.line(
                                        String.format(
                                                Locale.ROOT,
                                                "Tag: %-30s Count: %d",
                                                it.getKey(),
                                                it.getValue())));
    }

    private long begin(TopicReader reader, MessageQueue queue) {
        return beginMillis.isPresent()
                ? reader.offsetAt(queue, beginMillis.getAsLong())
                : reader.minOffset(queue);
    }

    private long end(TopicReader reader, MessageQueue queue) {
        return endMillis.isPresent()
                ? reader.offsetAt(queue, endMillis.getAsLong())
                : reader.maxOffset(queue);
    }

    private void read(
            TopicReader reader,
            MessageQueue queue,
            long begin,
            long end,
            Consumer<MessageExt> use) {
        reader.read(
                queue,
                begin,
                end,
                message -> {
                    if (tags.matchesTag(message.tags().orElse(""))) {
                        use.accept(message);
                    }
                    return true;
                });
    }

    private void print(MessageQueue queue, MessageExt message) {
        var read = new ReadMessage(queue.brokerName(), charset.converted(message));
        if (call.isJson()) {
            json((printed == 0 ? "" : ",") + WireJson.text(read));
        } else if (printsBodies) {
            call.line(read.line());
        } else {
            String line = read.line();
            call.line(
                    line.substring(0, line.length() - read.shownBody().length())
                            + "NOT PRINT BODY");
        }
        printed++;
        if (call.out().checkError()) { // as behind "| head"; don't read the rest
            throw new CommandFailed("the output is closed or full; stopped at message " + printed);
        }
    }

    private void endJson(String lastPart) {
        if (call.isJson()) {
            call.out().println(lastPart);
        }
    }

    private void json(String part) {
        if (call.isJson()) {
            call.out().print(part);
        }
    }
}
