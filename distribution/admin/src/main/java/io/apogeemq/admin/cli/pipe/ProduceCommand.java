package io.apogeemq.admin.cli.pipe;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.TypedTime;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import java.io.BufferedInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Sends the lines of its input, or a whole file. */
public final class ProduceCommand {
    private static final int MAX_BODY_BYTES = 4 << 20;

    /** JSON's escapes can make a body three times as long. */
    private static final int MAX_LINE_CHARS = 13 << 20;

    private final Invocation call;
    private final String topic;
    private final MessageProperties ofOptions;
    private final String format;
    private long emptyLines;

    private ProduceCommand(Invocation call) {
        Arguments arguments = call.arguments();
        arguments.requireDecoded();
        this.call = call;
        this.topic = arguments.require("topic");
        this.format =
                arguments
                        .text("input")
                        .orElse(arguments.has("file") ? "whole" : "lines")
                        .toLowerCase(Locale.ROOT);
        if (!Set.of("lines", "json", "whole").contains(format)) {
            throw new UsageProblem("--input '" + format + "' must be lines, json or whole");
        }
        try {
            this.ofOptions = properties(topic, arguments);
        } catch (IllegalArgumentException e) {
            throw new UsageProblem(e.getMessage());
        }
    }

    public static Command command() {
        return Command.named("produce", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("send each line of standard input, or a whole file")
                .required("t", "topic", "topic to send to")
                .value("f", "file", "send this file as one message, or read it as --input says")
                .value(
                        "input",
                        "lines: each is a body (default); json: the lines of 'consume --output json'; whole: all is one body")
                .value("tag", "tag of each message")
                .with(OptionTexts.repeatable(OptionTexts.value("k", "key", "key of each message")))
                .repeatable("property", "name=value")
                .value("messageGroup", "keeps the messages in one queue, in order")
                .value("delay", "deliver after this time, such as 30s or 1h30m")
                .value("priority", "0 or more, for a priority topic")
                .value("liteTopic", "lite topic inside the topic")
                .examples(
                        "-t orders --tag paid --key 1 --property region=eu --delay 30s",
                        "-t invoices --file invoice.pdf",
                        "-t orders --input json --file orders.jsonl")
                .runs(call -> new ProduceCommand(call).run());
    }

    private static MessageProperties properties(String topic, Arguments arguments) {
        Message.Builder message = Message.builder(topic);
        if (arguments.has("tag")) {
            message.tags(arguments.require("tag"));
        }
        if (arguments.has("key")) {
            message.keys(MessageLine.joinKeys(arguments.all("key")));
        }
        if (arguments.has("messageGroup")) {
            message.messageGroup(arguments.require("messageGroup"));
        }
        arguments.optionalInt("priority", 0, Integer.MAX_VALUE).ifPresent(message::priority);
        arguments.text("liteTopic").ifPresent(message::liteTopic);
        arguments
                .text("delay")
                .map(ProduceCommand::delay)
                .filter(it -> !it.isZero())
                .ifPresent(message::deliverAfter);
        Set<String> names = new HashSet<>();
        String[] untrimmed = arguments.line().getOptionValues("property");
        for (String property : Objects.requireNonNullElse(untrimmed, new String[0])) {
            String[] parts = property.split("=", 2);
            if (parts.length < 2 || !names.add(parts[0])) {
                throw new UsageProblem(
                        "--property '" + property + "' must be name=value, with each name once");
            }
            message.property(parts[0], parts[1]);
        }
        return message.build().properties();
    }

    private static Duration delay(String text) {
        OptionalLong millis = TypedTime.parse("+" + text, 0, ZoneOffset.UTC);
        if (millis.isEmpty()) {
            throw new UsageProblem("--delay '" + text + "' must be like 30s, 10m, 1h30m or 2d");
        }
        return Duration.ofMillis(millis.getAsLong());
    }

    private void run() {
        try (InputStream in = open();
                var sender = new WindowSender(call, topic, MAX_BODY_BYTES)) {
            var advice = new TopicAdvice(call, topic);
            try {
                if (format.equals("whole")) {
                    sendWhole(in, sender, advice);
                } else {
                    sendLines(in, sender, advice);
                }
                sender.flush();
            } finally {
                report(sender);
            }
            if (sender.repeats() > 0) {
                throw new CommandFailed(
                        "the topic has dropped %s with the keys of an earlier one, since it has dedup.by=key"
                                .formatted(messages(sender.repeats())));
            }
        } catch (IOException e) {
            throw new CommandFailed("cannot read the input: " + e.getMessage());
        }
    }

    private InputStream open() throws IOException {
        String file = call.arguments().exactText("file").orElse("-");
        if (!file.equals("-")) {
            return new FileInputStream(file);
        }
        InputStream in = call.streams().in();
        if (in.equals(System.in) && System.console() != null) {
            call.warn("Reading messages from standard input. Ctrl-D ends it.");
        }
        return in;
    }

    private void sendWhole(InputStream in, WindowSender sender, TopicAdvice advice)
            throws IOException {
        // FileInputStream's own method seeks, which a pipe refuses.
        byte[] body = new BufferedInputStream(in).readNBytes(MAX_BODY_BYTES + 1);
        try {
            sender.add(1, completed(Message.builder(topic).body(body), advice), Optional.empty());
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(e.getMessage());
        }
    }

    private void sendLines(InputStream in, WindowSender sender, TopicAdvice advice)
            throws IOException {
        boolean isJson = format.equals("json");
        var lines = new InputLines(in, MAX_LINE_CHARS, sender::flush);
        try {
            for (String line = lines.next(); line != null; line = lines.next()) {
                if (isJson ? line.isBlank() : line.isEmpty()) {
                    emptyLines++;
                    continue;
                }
                MessageLine.Read read =
                        isJson
                                ? MessageLine.read(topic, line)
                                : new MessageLine.Read(
                                        Message.builder(topic).body(line), Optional.empty(), "");
                sender.add(
                        lines.number(),
                        fromOrigin(completed(read.message(), advice), read.originTopic()),
                        read.source());
            }
        } catch (IllegalArgumentException e) {
            sender.flush();
            throw sender.stopAt(lines.number(), e.getMessage());
        }
    }

    /** A listener gets a redriven dead letter under this topic. */
    private static Message fromOrigin(Message message, String topic) {
        return topic.isEmpty()
                ? message
                : message.withProperties(
                        message.properties().with(PropertyKeys.RETRY_TOPIC, topic));
    }

    /** An option replaces what a line says. */
    private Message completed(Message.Builder read, TopicAdvice advice) {
        Message message = read.build();
        if (message.body().length == 0) {
            throw new IllegalArgumentException(
                    "the body is empty, and brokers store no such message");
        }
        if (message.body().length > MAX_BODY_BYTES) {
            throw new IllegalArgumentException("the body is larger than 4 MiB; split it");
        }
        MessageProperties.Builder properties = message.properties().toBuilder();
        ofOptions.forEach(properties::put);
        Message whole = message.withProperties(properties.build());
        advice.check(whole);
        return whole;
    }

    private void report(WindowSender sender) {
        String id = sender.stored() == 1 ? sender.lastId() : "";
        String text =
                "Sent "
                        + messages(sender.stored())
                        + " to "
                        + topic
                        + (id.isEmpty() ? "." : ", with the id " + id + ".")
                        + (emptyLines == 0 ? "" : " Empty lines skipped: " + emptyLines + ".");
        call.answerMembers(
                json -> {
                    json.member("topic", topic)
                            .member("confirmed", sender.stored())
                            .member("dropped", sender.repeats())
                            .member("emptyLines", emptyLines)
                            .memberUnlessEmpty("msgId", id);
                    sender.failedLine().ifPresent(it -> json.member("failedLine", it));
                },
                out -> out.println(text));
    }

    private static String messages(long count) {
        return count + (count == 1 ? " message" : " messages");
    }
}
