package io.apogeemq.e2e.differential;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.pop.PopMessageResponseHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What the plays of POP have in common: a topic with one queue, a group, and the requests. */
abstract class PoppingPlay extends Play {
    static final long LONGER_THAN_THE_TEST = 3_600_000;

    final String topic = topic("topic", 1);

    /** The messages that are popped and not acknowledged, with their newest receipts. */
    final List<PoppedMessage> held = new ArrayList<>();

    String group = group("group", "");

    PoppingPlay(Stage stage) {
        super(stage);
        dialect = Dialect.JAVA_5; // the others don't pop
    }

    final void send() {
        Send send = new Send(topic, 0, "m" + end(topic, 0)).with("TAGS", oneOf("A", "A", "B"));
        seen.see("send " + send.properties.get("TAGS"), send.store().show("queueOffset"));
    }

    /** A pop that does not wait. The further fields replace the usual ones. */
    final Answer pop(int most, Object... fields) {
        Map<String, String> all = map("consumerGroup", group, "topic", topic, "queueId", -1);
        all.putAll(map("maxMsgNums", most, "invisibleTime", LONGER_THAN_THE_TEST, "initMode", 0));
        all.putAll(map("pollTime", 0, "bornTime", System.currentTimeMillis() + 60_000));
        all.putAll(map(fields));
        return wire.call(dialect, RequestCode.POP_MESSAGE, all, new byte[0]);
    }

    /** Pops until messages come. */
    final List<PoppedMessage> awaitPop(int most, Object... fields) {
        List<PoppedMessage> found = new ArrayList<>();
        Deadline.await(() -> found.addAll(popped(pop(most, fields))), () -> "nothing came again");
        return found;
    }

    static List<PoppedMessage> popped(Answer answer) {
        if (answer.code() != 0) {
            return List.of();
        }
        var header =
                new PopMessageResponseHeader(
                        answer.number("popTime"),
                        answer.number("invisibleTime"),
                        (int) answer.number("reviveQid"),
                        answer.number("restNum"),
                        answer.fields().getOrDefault("startOffsetInfo", ""),
                        answer.fields().getOrDefault("msgOffsetInfo", ""),
                        answer.fields().getOrDefault("orderCountInfo", ""));
        return PoppedMessage.allOf(header, answer.messages(), BROKER);
    }

    /** Each body with its count of earlier deliveries. */
    static List<String> text(List<PoppedMessage> messages) {
        return messages.stream()
                .map(it -> body(it.message()) + "/" + it.message().reconsumeTimes())
                .toList();
    }

    final Answer ack(PoppedMessage message) {
        return about(RequestCode.ACK_MESSAGE, message.receipt(), Map.of());
    }

    final Answer change(PoppedMessage message, long millis) {
        return about(
                RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                message.receipt(),
                map("invisibleTime", millis));
    }

    /** Changes the invisible time, and returns the message with its new receipt. */
    final PoppedMessage changed(PoppedMessage message, long millis) {
        Answer answer = require(change(message, millis));
        Receipt old = message.receipt();
        return new PoppedMessage(
                message.message(),
                new Receipt(
                        old.queueOffset(),
                        answer.number("popTime"),
                        answer.number("invisibleTime"),
                        (int) answer.number("reviveQid"),
                        old.mark(),
                        BROKER,
                        old.queueId(),
                        old.queueOffset()));
    }

    private Answer about(int code, Receipt receipt, Map<String, String> more) {
        Map<String, String> all = map("consumerGroup", group, "queueId", receipt.queueId());
        all.put("topic", receipt.mark().storedTopic(group, topic));
        all.putAll(map("extraInfo", receipt.text(), "offset", receipt.queueOffset()));
        all.putAll(more);
        return wire.call(dialect, code, all, new byte[0]);
    }

    final void ackOne() {
        if (!held.isEmpty()) {
            PoppedMessage message = held.remove(random.nextInt(held.size()));
            seen.see("ack " + body(message.message()), ack(message).code());
        }
    }

    final void extendOne() {
        if (!held.isEmpty()) {
            int index = random.nextInt(held.size());
            held.set(index, changed(held.get(index), LONGER_THAN_THE_TEST));
            seen.see("extend", body(held.get(index).message()));
        }
    }

    final void seeNotification(boolean isOrderly) {
        Answer answer =
                call(
                        RequestCode.NOTIFICATION,
                        "consumerGroup",
                        group,
                        "topic",
                        topic,
                        "queueId",
                        -1,
                        "pollTime",
                        0,
                        "bornTime",
                        System.currentTimeMillis(),
                        "order",
                        isOrderly);
        seen.see("notification", answer.show("hasMsg"));
    }
}
