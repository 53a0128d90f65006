package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.Messages;
import io.apogeemq.common.message.MessageId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Shows messages by id, or delivers them to a client. An offset id contains the broker and the log
 * offset; a producer-assigned id is searched on all brokers of the topic.
 *
 * <p>Both have the same format. Where an offset id has its port, a producer-assigned id has bits of
 * the process id and a random number. An id with a valid port is treated as an offset id first.
 *
 * <p>Threads: confined to the main thread.
 */
public final class QueryMessageById {
    private QueryMessageById() {}

    public static Command command() {
        return Command.named("queryMsgById", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("show a message by its id")
                .value("t", "topic", "its topic (default: all; needed with -s and -d)")
                .required("i", "msgId", "offset id or producer-assigned id; several: id,id")
                .value("c", "cluster", "only the brokers of this cluster")
                .with(BodyCharset.option("f", "bodyFormat"))
                .value("s", "sendMessage", "true: send it to its topic again, for all groups")
                .with(DirectDelivery.options())
                .examples(
                        "-t orders -i 7F00000100002A9F0000000000000000",
                        "-t orders -i 7F00000100002A9F0000000000000000 -g"
                                + " billing -d 192.0.2.7@4711#1")
                .runs(MissingSets.warning(QueryMessageById::run));
    }

    private static void run(Invocation call) {
        boolean isDelivery = DirectDelivery.isWanted(call.arguments());
        boolean isResend = call.arguments().booleanOr("sendMessage", false);
        if (isDelivery && isResend) {
            throw new UsageProblem("only one of --sendMessage and --clientId can be given");
        }
        BodyCharset charset = BodyCharset.of(call.arguments(), "bodyFormat");
        boolean isShown = !isDelivery && !isResend;
        String topic = call.arguments().text("topic").orElse("");
        if (topic.isEmpty() && !isShown) {
            throw new UsageProblem("--sendMessage and --clientId need --topic");
        }
        List<LocatedMessage> found = new ArrayList<>();
        for (String word : call.arguments().require("msgId").split(",", -1)) {
            String id = word.trim();
            if (id.isEmpty()) {
                throw new UsageProblem("--msgId has an empty id; separate ids like A,B");
            }
            found.add(find(call, topic, id, isShown));
        }
        for (LocatedMessage located : found) {
            String addressed = located.message().addressedTopic();
            if (!List.of("", located.message().topic(), addressed).contains(topic)) {
                call.warn(
                        "the message '"
                                + located.message().offsetMsgId()
                                + "' is in topic '"
                                + addressed
                                + "', not in '"
                                + topic
                                + "'");
            }
        }
        if (isDelivery) {
            DirectDelivery.run(call, found);
        } else if (isResend) {
            Resend.run(call, found);
        } else {
            MessageReport.answer(call, found.stream().map(charset::converted).toList(), true);
        }
    }

    /** The message with an offset id, or the newest with a producer-assigned id. */
    static LocatedMessage find(Invocation call, String topic, String id, boolean withWaiting) {
        Messages messages = call.admin().messages();
        return MessageId.tryParse(id)
                .flatMap(
                        place ->
                                topic.isEmpty()
                                        ? messages.atRegisteredBroker(
                                                call.admin().cluster().brokers(), place)
                                        : Optional.of(messages.at(topic, place)))
                .orElseGet(() -> MessageSearch.newest(call, topic, id, withWaiting));
    }
}
