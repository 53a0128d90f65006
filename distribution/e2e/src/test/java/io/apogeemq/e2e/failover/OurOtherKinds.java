package io.apogeemq.e2e.failover;

import static io.apogeemq.e2e.failover.OurApplication.checked;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.Message;
import io.apogeemq.diary.Diary;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;

/** What {@link OurApplication} adds for {@link Way#OTHER_KINDS}. */
record OurOtherKinds(OurApplication app) {
    void start() {
        consume(app.connections("special"));
        sendWithoutRetries();
        send(app.producer, Way.PRIORITY, (message, key) -> message.priority(key % 2));
        send(app.producer, Way.DOOMED, (message, key) -> message);
        send(app.producer, Way.CHAT, (message, key) -> message.liteTopic("chat" + key));
        Message filler = app.message("packed", Diary.FILLER.getBytes(UTF_8));
        app.diary.repeat(
                "batch",
                (body, key) ->
                        checked(app.producer.send(List.of(filler, app.message("packed", body)))));
        app.diary.repeat(
                "twice",
                (body, key) -> {
                    String name = new String(body, UTF_8).replace(' ', '-');
                    checked(app.producer.send(draft(Way.TWICE, body).keys(name).build()));
                    return checked(app.producer.send(draft(Way.TWICE, body).keys(name).build()));
                });
    }

    private void sendWithoutRetries() {
        send(
                app.producer("timers").retries(0).build(),
                Way.TIMER,
                (message, key) -> message.deliverAfter(Duration.ofMillis(Way.TIMER.delayMillis())));
        TransactionProducer deciding =
                TransactionProducer.builder()
                        .sending(app.producer("deciders").retries(0))
                        .checker(
                                it ->
                                        new String(it.body(), UTF_8).startsWith("rolledBack")
                                                ? TransactionState.ROLLBACK
                                                : TransactionState.COMMIT)
                        .build();
        for (Way way : List.of(Way.CHECKED, Way.ROLLED_BACK)) {
            app.diary.repeat(
                    way.toString(),
                    (body, key) -> {
                        boolean waits = way == Way.CHECKED || key % 2 == 0;
                        deciding.send(
                                app.message("halves", body),
                                it -> waits ? TransactionState.UNKNOWN : TransactionState.ROLLBACK);
                        return Diary.DONE;
                    });
        }
    }

    private void send(
            Producer producer,
            Way way,
            BiFunction<Message.Builder, Integer, Message.Builder> properties) {
        app.diary.repeat(
                way.toString(),
                (body, key) ->
                        checked(producer.send(properties.apply(draft(way, body), key).build())));
    }

    private Message.Builder draft(Way way, byte[] body) {
        return Message.builder(app.prefix + way.topics().get(0)).body(body);
    }

    private void consume(ClientConnections shared) {
        app.consumer(shared, Way.SPECIAL).listener(app.noting(Way.SPECIAL, 1)).build();
        app.consumer(shared, Way.RANKING).pop().listener(app.noting(Way.RANKING, 1)).build();
        app.consumer(shared, Way.BROADCAST)
                .messageModel(MessageModel.BROADCASTING)
                .offsetDirectory(app.folder().resolve("offsets"))
                .listener(app.noting(Way.BROADCAST, 1))
                .build();
        PushConsumer lite =
                app.consumer(shared, Way.LITE).lite().orderly(app.noting(Way.LITE, 1)).build();
        for (int key = 0; key < Diary.KEYS; key++) {
            lite.liteTopics().subscribe("chat" + key);
        }
        reading(shared, "failing", app.prefix + "doomed")
                .maxRetries(1)
                .retryLevel(1)
                .listener(message -> ConsumeResult.RETRY_LATER)
                .build();
        reading(shared, "deadLetters", GroupName.deadLetterTopic(app.prefix + "failing"))
                .listener(app.noting(Way.DEAD_LETTERS, 1))
                .build();
    }

    private PushConsumer.Builder reading(ClientConnections shared, String group, String topic) {
        return PushConsumer.builder()
                .connections(shared)
                .group(app.prefix + group)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .subscribe(topic);
    }
}
