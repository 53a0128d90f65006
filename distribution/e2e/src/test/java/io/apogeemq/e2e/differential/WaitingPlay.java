package io.apogeemq.e2e.differential;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.code.RequestCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Messages that are delayed, transactional or sent back, as they arrive and when they are sent on. */
final class WaitingPlay extends Play {
    private static final int COMMIT = 8;
    private static final int ROLLBACK = 12;

    private final String topic = topic("topic", 6);
    private final String producers = name("producers");

    WaitingPlay(Stage stage) {
        super(stage);
    }

    @Override
    void play() {
        String group = group("group", "");
        List<String> delays =
                List.of(
                        "DELAY=1",
                        "TIMER_DELAY_SEC=2",
                        "TIMER_DELAY_MS=2000",
                        "TIMER_DELIVER_MS=" + (System.currentTimeMillis() + 5000));
        for (int queue = 0; queue < delays.size(); queue++) {
            Answer answer =
                    new Send(topic, queue, "delayed")
                            .with((Object[]) delays.get(queue).split("="))
                            .go();
            seen.see(
                    "delayed send " + queue,
                    answer.show("queueId") + " " + answer.fields().containsKey("recallHandle"));
        }
        String cancelled = cancelTimers();
        MessageExt failed =
                read(
                        topic,
                        4,
                        new Send(topic, 4, "fails")
                                .with("TAGS", "t")
                                .store()
                                .number("queueOffset"));
        seen.see("send back", sendBack(group, failed, 1, 1).code());

        Map<String, MessageExt> arrived = new LinkedHashMap<>();
        arrived.put("committed message", transactions());
        seen.see("the first timer that is not cancelled", body(read(cancelled, 0, 0)));
        for (int queue = 0; queue < delays.size(); queue++) {
            arrived.put(
                    "message delayed by " + delays.get(queue).replaceAll("=.*", ""),
                    read(topic, queue, 0));
        }
        MessageExt retry = read("%RETRY%" + group, 0, 0);
        arrived.put("retry", retry);
        seen.see("send back too often", sendBack(group, retry, 0, 1).code());
        arrived.put("dead letter after a retry", read("%DLQ%" + group, 0, 0));
        seen.see("give up at once", sendBack(group, failed, -1, 16).code());
        arrived.put("dead letter", read("%DLQ%" + group, 0, 1));
        Send fallback =
                new Send("%RETRY%" + group, 0, "fails")
                        .with(
                                "RETRY_TOPIC",
                                topic,
                                "RECONSUME_TIME",
                                3,
                                "MAX_RECONSUME_TIMES",
                                2,
                                "DELAY",
                                5)
                        .header("reconsumeTimes", 3, "maxReconsumeTimes", 2);
        seen.see("the client sends it to the retry topic", fallback.go().code());
        arrived.put("dead letter from the client", read("%DLQ%" + group, 0, 2));
        arrived.forEach((what, message) -> see(what, message));
        arrived.forEach(this::sendOn);
        oddTransactions();
        oddRetries(group, failed);
    }

    private MessageExt transactions() {
        Answer rolledBack = require(half("rolled back").go());
        Answer committed = require(half("committed").go());
        seen.see("half message", committed.show("queueId", "transactionId"));
        seen.see("rollback", end(rolledBack, ROLLBACK).code());
        seen.see("commit", end(committed, COMMIT).code());
        return read(topic, 5, 0);
    }

    /** Sends a received message to another topic, as a plain producer of another group. */
    private void sendOn(String what, MessageExt message) {
        String target = topic("on" + seen.size(), 1);
        Send send = new Send(target, 0, "sent on").header("producerGroup", "other");
        send.properties.putAll(message.properties().asMap());
        send.properties.replace("DELAY", "1", "18"); // so that it waits for longer than the test
        send.properties.replace("TIMER_DELIVER_MS", "5"); // Apache's timers may be early
        require(send.go());
        seen.see("send on the " + what, stored(target) > 0 ? "arrives" : "waits");
    }

    /** How many messages the queue has before one that is sent now. */
    private long stored(String target) {
        return new Send(target, 0, "marker").store().number("queueOffset");
    }

    private void oddTransactions() {
        for (int first : new int[] {COMMIT, ROLLBACK}) {
            String target = topic("twice" + first, 1);
            Answer half = require(half("x").header("topic", target, "queueId", 0).go());
            require(end(half, first));
            int code = end(half, COMMIT).code();
            seen.see(
                    "commit after a " + (first == COMMIT ? "commit" : "rollback"),
                    code + " stored " + stored(target));
        }
        Answer plain =
                new Send(topic, 5, "plain")
                        .with("PGROUP", producers, "REAL_TOPIC", topic, "REAL_QID", 5)
                        .store();
        seen.see("commit of a plain message", end(plain, COMMIT).code());
        seen.see("half message with a delay", half("late").with("DELAY", 1).go().code());
    }

    private void oddRetries(String group, MessageExt failed) {
        String other = group("other", "");
        require(post(RequestCode.HEART_BEAT, dialect.heartbeat("client", other, topic, false)));
        if (dialect != Dialect.GO) { // it gets no refusal, which it would take for a success
            seen.see(
                    "send back another group's retry",
                    sendBack(other, read("%RETRY%" + group, 0, 0), 1, 16).code());
        }
        String without = group("without", "'retryQueueNums':0,");
        seen.see("send back without retry queues", sendBack(without, failed, 1, 16).code());
        seen.see(
                "dead letters of that group",
                call(RequestCode.GET_TOPIC_STATS_INFO, "topic", "%DLQ%" + without).code());
    }

    private Send half(String body) {
        return new Send(topic, 5, body)
                .with("TRAN_MSG", true, "PGROUP", producers)
                .header("sysFlag", 4);
    }

    private Answer end(Answer half, int decision) {
        long physicalOffset = Long.parseLong(half.fields().get("msgId").substring(16), 16);
        String id = half.fields().get("transactionId");
        return call(
                RequestCode.END_TRANSACTION,
                "producerGroup",
                producers,
                "tranStateTableOffset",
                half.number("queueOffset"),
                "commitLogOffset",
                physicalOffset,
                "commitOrRollback",
                decision,
                "msgId",
                id,
                "transactionId",
                id);
    }

    private Answer sendBack(String group, MessageExt message, int level, int mostRetries) {
        return call(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                "group",
                group,
                "offset",
                message.physicalOffset(),
                "delayLevel",
                level,
                "maxReconsumeTimes",
                mostRetries,
                "originTopic",
                topic,
                "originMsgId",
                message.msgId());
    }

    /** Sends two timers and cancels the first with a third; returns their topic. */
    private String cancelTimers() {
        String timers = topic("cancelled", 1);
        long due = System.currentTimeMillis() + 8000;
        new Send(timers, 0, "cancelled").with("UNIQ_KEY", "AB", "TIMER_DELIVER_MS", due).go();
        Send cancel =
                new Send(timers, 0, "cancels")
                        .with("TIMER_DEL_UNIQKEY", "AB", "TIMER_DELIVER_MS", due);
        seen.see("cancel a timer", cancel.go().code());
        new Send(timers, 0, "kept").with("TIMER_DELIVER_MS", due + 1000).go();
        return timers;
    }
}
