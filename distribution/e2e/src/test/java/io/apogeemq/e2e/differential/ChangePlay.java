package io.apogeemq.e2e.differential;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.differential.Wire.Answer;
import io.apogeemq.remoting.code.RequestCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** An operator changes a topic or its groups while requests wait there. Then a producer sends by its old route. */
class ChangePlay extends Play {
    private static final int QUEUE = 1;
    private static final int WAIT_MILLIS = 10_000;
    private static final Map<String, Integer> REQUESTS =
            new TreeMap<>(
                    Map.of(
                            "pull",
                            RequestCode.PULL_MESSAGE,
                            "lite pull",
                            RequestCode.LITE_PULL_MESSAGE,
                            "pop",
                            RequestCode.POP_MESSAGE,
                            "notification",
                            RequestCode.NOTIFICATION));

    /** Counts the changes. Each has a topic of its own, and a group for each request. */
    private int round;

    ChangePlay(Stage stage) {
        super(stage);
        dialect = Dialect.JAVA_5;
    }

    @Override
    void play() throws IOException {
        for (int permission : List.of(0, 2, 4)) {
            whileRequestsWait("perm=" + permission, () -> setTopic(2, permission));
        }
        whileRequestsWait(
                "closing and opening", () -> List.of(0, 6).forEach(it -> setTopic(2, it)));
        whileRequestsWait("more queues", () -> setTopic(4, 6));
        whileRequestsWait("fewer queues", () -> setTopic(1, 6));
        whileRequestsWait(
                "deleting the topic",
                () ->
                        require(
                                call(
                                        RequestCode.DELETE_TOPIC_IN_BROKER,
                                        "topic",
                                        name("t" + round))));
        whileRequestsWait("consumeEnable=false", () -> setGroups("'consumeEnable':false,"));
        whileRequestsWait(
                "disabling and enabling",
                () ->
                        List.of("'consumeEnable':false,", "'consumeEnable':true,")
                                .forEach(this::setGroups));
        whileRequestsWait("deleting the group", this::deleteGroups);
    }

    final void whileRequestsWait(String change, Runnable making) throws IOException {
        round++;
        String topic = setTopic(2, 6);
        setGroups("");
        List<Wire> consumers = new ArrayList<>();
        try {
            Map<String, Supplier<Answer>> waiting = new TreeMap<>();
            REQUESTS.forEach(
                    (kind, code) -> {
                        var consumer = new Wire(stage.broker());
                        consumers.add(consumer);
                        waiting.put(
                                kind,
                                consumer.begin(dialect, code, fields(topic, code), new byte[0]));
                    });
            consumers.forEach(it -> awaitPop(it, topic));
            making.run();
            Answer sent = new Send(topic, QUEUE, "late").header("defaultTopic", "none").go();
            seen.see("send after " + change, sent.show("queueId"));
            waiting.forEach(
                    (kind, answer) ->
                            seen.see("waiting " + kind + " after " + change, text(answer.get())));
        } finally {
            for (Wire consumer : consumers) {
                consumer.close();
            }
        }
    }

    /** Only pops can be seen waiting. Asking on a consumer's connection shows that its request has been read. */
    private void awaitPop(Wire consumer, String topic) {
        Map<String, String> pop = fields(topic, RequestCode.POP_MESSAGE);
        Deadline.await(
                () ->
                        consumer.call(dialect, RequestCode.POLLING_INFO, pop, new byte[0])
                                        .number("pollingNum")
                                > 0,
                () -> "no pop waits for " + topic);
    }

    /** Each request takes the fields that it knows. */
    private Map<String, String> fields(String topic, int code) {
        Map<String, String> all = map("consumerGroup", name(groupOf(code)), "topic", topic);
        all.putAll(map("queueId", QUEUE, "queueOffset", 0, "maxMsgNums", 32, "sysFlag", 6));
        all.putAll(map("commitOffset", 0, "subscription", "*", "subVersion", 0, "initMode", 0));
        all.putAll(map("suspendTimeoutMillis", WAIT_MILLIS, "pollTime", WAIT_MILLIS));
        all.putAll(map("invisibleTime", 3_600_000, "bornTime", System.currentTimeMillis()));
        return all;
    }

    private static String text(Answer answer) {
        return answer.code() != 0
                ? answer.show()
                : answer.show("hasMsg") + answer.messages().stream().map(Play::body).toList();
    }

    private String setTopic(int queues, int permission) {
        return topic("t" + round, queues, permission, "");
    }

    private void setGroups(String settings) {
        REQUESTS.values().forEach(code -> group(groupOf(code), settings));
    }

    final void deleteGroups() {
        for (int code : REQUESTS.values()) {
            require(call(RequestCode.DELETE_SUBSCRIPTIONGROUP, "groupName", name(groupOf(code))));
        }
    }

    private String groupOf(int code) {
        return "g" + round + '-' + code;
    }
}
