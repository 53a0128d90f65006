package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.MessageQueue;
import java.time.Duration;
import java.util.List;

/** Sends one message. Threads: confined to the main thread. */
public final class SendMessage {
    private static final String GROUP = "mqadmin";
    private static final int MAX_QUEUE_ID = 65_535;

    /** Longer than for applications, since the tool has just started, maybe on a busy machine. */
    private static final SendOptions LONG_TIMEOUT =
            SendOptions.DEFAULT.withTimeout(Duration.ofSeconds(15));

    private SendMessage() {}

    public static Command command() {
        return Command.named("sendMessage", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("send one message")
                .required("t", "topic", "topic to send to")
                .required("p", "body", "body, sent as UTF-8")
                .value("k", "key", "keys, separated by blanks")
                .value("c", "tags", "tag")
                .value("b", "broker", "name of the broker to send to")
                .value("i", "qid", "queue id on that broker; needs -b")
                .value("m", "msgTraceEnable", "true: trace it, for queryMsgTraceById")
                .examples(
                        "-t orders -p \"order 4711\"",
                        "-t orders -p paid -k 4711 -c paid -b broker-a -i 0")
                .runs(SendMessage::run);
    }

    private static void run(Invocation call) {
        Message message = message(call.arguments());
        Producer.Builder settings =
                Producer.builder().connections(call.admin().connections()).group(GROUP);
        if (call.arguments().booleanOr("msgTraceEnable", false)) {
            settings.trace();
        }
        try (Producer producer = settings.build()) {
            SendReceipt receipt = producer.send(message, options(call.arguments(), producer));
            call.answerMembers(
                    json ->
                            json.member("brokerName", receipt.queue().brokerName())
                                    .member("msgId", receipt.messageId())
                                    .member("offsetMsgId", receipt.offsetMessageId())
                                    .member("queueId", receipt.queue().queueId())
                                    .member("queueOffset", receipt.queueOffset())
                                    .member("sendResult", receipt.status().name()),
                    out ->
                            new TextTable()
                                    .column("#Broker Name", 32)
                                    .column("#QID", 4)
                                    .column("#Send Result", 20)
                                    .column("#MsgId", 32)
                                    .row(
                                            receipt.queue().brokerName(),
                                            receipt.queue().queueId(),
                                            receipt.status(),
                                            receipt.messageId())
                                    .print(out));
        }
    }

    private static Message message(Arguments arguments) {
        Message.Builder message =
                Message.builder(arguments.require("topic"))
                        .body(arguments.exactText("body").orElse(""));
        arguments.text("key").ifPresent(message::keys);
        arguments.text("tags").ifPresent(message::tags);
        return message.build();
    }

    private static SendOptions options(Arguments arguments, Producer producer) {
        if (!arguments.has("broker")) {
            if (arguments.has("qid")) {
                throw new UsageProblem("--qid needs --broker: each broker numbers its own queues");
            }
            return LONG_TIMEOUT;
        }
        String topic = arguments.require("topic");
        String brokerName = arguments.require("broker");
        int queueId = arguments.intOr("qid", -1, 0, MAX_QUEUE_ID);
        List<MessageQueue> queues = producer.publishQueues(topic);
        MessageQueue chosen =
                queues.stream()
                        .filter(queue -> queue.brokerName().equals(brokerName))
                        .filter(queue -> queueId < 0 || queue.queueId() == queueId)
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new CommandFailed(
                                                "topic '"
                                                        + topic
                                                        + "' has no queue to send to on broker '"
                                                        + brokerName
                                                        + "'"
                                                        + (queueId < 0 ? "" : " with id " + queueId)
                                                        + "; 'mqadmin topicRoute' lists its queues"));
        return LONG_TIMEOUT.withSelector((all, message) -> chosen);
    }
}
