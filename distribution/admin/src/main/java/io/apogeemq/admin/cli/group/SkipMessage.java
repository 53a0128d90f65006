package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.group.MessageSkip;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.MessageQueue;

/** Skips the message that blocks a queue. Threads: confined to the main thread. */
public final class SkipMessage {
    private SkipMessage() {}

    public static Command command() {
        return Command.named("skipMessage", Subject.GROUPS)
                .changesWhatItNames()
                .destructive()
                .purpose("move a group past the one message that blocks a queue")
                .required("g", "group", "name of the group")
                .required("t", "topic", "name of the topic")
                .required("b", "brokerName", "name of the queue's broker")
                .required("i", "queueId", "id of the queue")
                .required("o", "offset", "of the message; fails unless the group stands there")
                .value(
                        "liteTopic",
                        "for a lite group: the lite topic of the message, whose queue id is 0")
                .examples(
                        "-g billing -t orders -b broker-a -i 0 -o 4711",
                        "-g agents -t chats --liteTopic session-7 -b broker-a -i 0 -o 12")
                .runs(SkipMessage::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        String group = arguments.require("group");
        String topic = arguments.require("topic");
        var queue =
                new MessageQueue(
                        arguments
                                .text("liteTopic")
                                .map(it -> LightQueueName.ofChannel(topic, it))
                                .orElse(topic),
                        arguments.require("brokerName"),
                        arguments.intOr("queueId", 0, 0, Integer.MAX_VALUE));
        long offset = arguments.longOr("offset", 0, 0, Long.MAX_VALUE);
        String address = call.admin().cluster().master(queue.brokerName()).address();
        new MessageSkip(call.admin(), address, group, queue).skip(offset);
        call.answerMembers(
                json ->
                        json.member("group", group)
                                .member("topic", queue.topic())
                                .member("brokerName", queue.brokerName())
                                .member("queueId", queue.queueId())
                                .member("skippedOffset", offset),
                out ->
                        out.println(
                                "Group "
                                        + group
                                        + " goes on at offset "
                                        + (offset + 1)
                                        + ". The skipped message stays in the topic until it expires, and is no dead letter."));
    }
}
