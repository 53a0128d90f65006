package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.message.ReadMessage;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.topic.MessageQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Prints messages of a topic without joining a group: the oldest of each queue within a time range
 * or from an offset.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ConsumeMessage {
    private static final int DEFAULT_MESSAGES = 128;
    private static final int MAX_MESSAGES = 1_000_000;
    private static final int MAX_QUEUE_ID = 65_535;

    private ConsumeMessage() {}

    public static Command command() {
        return Command.named("consumeMessage", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("print messages without joining a group")
                .required("t", "topic", "topic to read")
                .value("b", "brokerName", "only the queues of this broker")
                .value("i", "queueId", "only this queue; needs -b")
                .value("o", "offset", "start at this offset; needs -b and -i")
                .value("g", "consumerGroup", "read as this group (default: TOOLS_CONSUMER)")
                .with(OptionTexts.time("s", "beginTimestamp", "stored since then"))
                .with(OptionTexts.time("e", "endTimestamp", "stored before then"))
                .value("c", "MessageNumber", "maximum messages per queue (default: 128)")
                .examples("-t orders", "-t orders -b broker-a -i 0 -o 100 -c 10")
                .runs(MissingSets.warning(ConsumeMessage::run));
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        Range range = range(arguments);
        String topic = arguments.require("topic");
        TopicReader reader =
                arguments
                        .text("consumerGroup")
                        .map(group -> call.admin().reader(topic, group))
                        .orElseGet(() -> call.admin().reader(topic));
        List<MessageQueue> queues = queues(arguments, reader);
        if (arguments.has("MessageNumber")) {
            call.line(
                    "The older "
                            + range.mostMessages
                            + " message of the "
                            + (queues.size() == 1 ? queues.get(0).queueId() : "each")
                            + " queue will be provided");
        }
        List<ReadMessage> messages = new ArrayList<>();
        queues.forEach(queue -> read(reader, queue, range, messages));
        call.answerMembers(
                json -> json.objects("messages", messages),
                out -> {
                    out.println("Consume ok");
                    messages.forEach(message -> out.println(message.line()));
                });
    }

    /**
     * The range to read from each queue; a negative {@code offset} means the time, or else the
     * start.
     */
    private record Range(
            long offset, OptionalLong beginMillis, OptionalLong endMillis, int mostMessages) {}

    private static Range range(Arguments arguments) {
        if (arguments.has("queueId") && !arguments.has("brokerName")) {
            throw new UsageProblem(
                    "--queueId needs --brokerName: each broker numbers its own queues");
        }
        if (arguments.has("offset") && !arguments.has("queueId")) {
            throw new UsageProblem("--offset needs --queueId: each queue has its own offsets");
        }
        return new Range(
                arguments.longOr("offset", -1, 0, Long.MAX_VALUE),
                arguments.time("beginTimestamp"),
                arguments.time("endTimestamp"),
                arguments.intOr("MessageNumber", DEFAULT_MESSAGES, 1, MAX_MESSAGES));
    }

    private static List<MessageQueue> queues(Arguments arguments, TopicReader reader) {
        Optional<String> brokerName = arguments.text("brokerName");
        int queueId = arguments.intOr("queueId", -1, 0, MAX_QUEUE_ID);
        List<MessageQueue> queues =
                reader.queues().stream()
                        .filter(
                                it ->
                                        brokerName.isEmpty()
                                                || brokerName.get().equals(it.brokerName()))
                        .filter(it -> queueId < 0 || queueId == it.queueId())
                        .toList();
        if (queues.isEmpty()) {
            throw new CommandFailed(
                    "topic '"
                            + arguments.require("topic")
                            + "' has no queue to read"
                            + brokerName.map(name -> " on broker '" + name + "'").orElse("")
                            + (queueId < 0 ? "" : " with id " + queueId)
                            + "; 'mqadmin topicRoute' lists its queues");
        }
        return queues;
    }

    private static void read(
            TopicReader reader, MessageQueue queue, Range range, List<ReadMessage> messages) {
        long offset = firstOffset(reader, queue, range);
        long end =
                range.endMillis.isPresent()
                        ? reader.offsetAt(queue, range.endMillis.getAsLong())
                        : reader.maxOffset(queue);
        int most = messages.size() + range.mostMessages;
        reader.read(
                queue,
                offset,
                end,
                message -> {
                    messages.add(new ReadMessage(queue.brokerName(), message));
                    return messages.size() < most;
                });
    }

    private static long firstOffset(TopicReader reader, MessageQueue queue, Range range) {
        if (range.offset >= 0) {
            return range.offset;
        }
        return range.beginMillis.isPresent()
                ? reader.offsetAt(queue, range.beginMillis.getAsLong())
                : reader.minOffset(queue);
    }
}
