package io.apogeemq.sdk;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/**
 * Every kind of producer and consumer, on the topics and groups that begin with {@code prefix}. It
 * only writes the {@link Diary} at {@code diary}. A stop ends the sends, and the consumers go on.
 */
final class DefaultClientsScenario {
    private static final int BATCH = 32;
    private static final Duration INVISIBLE = Duration.ofSeconds(30);

    /** A receive asks one broker, so a long wait would delay the messages of the others. */
    private static final Duration WAIT = Duration.ofMillis(100);

    private final ClientServiceProvider sdk = ClientServiceProvider.loadService();
    private final Application app;
    private final String prefix;
    private final Diary diary;

    private DefaultClientsScenario(Application app) throws Exception {
        this.app = app;
        prefix = app.setting("prefix");
        diary = new Diary(app.setting("diary"));
    }

    static String run(Application app) throws Exception {
        return new DefaultClientsScenario(app).run();
    }

    private String run() throws Exception {
        if (Boolean.getBoolean("traffic.bySet")) {
            startBySet();
        } else if (Boolean.getBoolean("traffic.ordered")) {
            startPush("orderly", 1, "keyed");
            sendByKey(producer("keyed"));
        } else {
            startEveryWay();
        }
        while (!app.isStopped()) {
            Expect.pause();
        }
        diary.stopSending();
        return "";
    }

    private void startBySet() throws Exception {
        String[] sets = {"broker-a", "broker-b", "broker-c"};
        startPush("allSets", 1, sets);
        Producer producer = producer(sets);
        for (String set : sets) {
            repeat(producer, set, (body, key) -> message(set, body).build());
        }
    }

    private void startEveryWay() throws Exception {
        for (int member = 1; member <= 2; member++) {
            startPush("push", member, "spread", "single", "delayed", "halves");
            startPush("orderly", member, "keyed");
        }
        startSimple();
        startSenders();
    }

    private Producer producer(String... names) throws Exception {
        String[] topics = Stream.of(names).map(prefix::concat).toArray(String[]::new);
        return started(
                sdk.newProducerBuilder()
                                .setClientConfiguration(app.configuration())
                                .setTopics(topics)
                                .setTransactionChecker(it -> TransactionResolution.COMMIT)
                        ::build);
    }

    private void sendByKey(Producer producer) {
        repeat(
                producer,
                "selector",
                (body, key) -> message("keyed", body).setMessageGroup("key" + key).build());
    }

    private void startSenders() throws Exception {
        Producer producer = producer("spread", "single", "keyed", "delayed", "halves");
        repeat(producer, "sync", (body, key) -> message("spread", body).build());
        diary.repeat("async", (body, key) -> producer.sendAsync(message("spread", body).build()));
        sendByKey(producer);
        repeat(producer, "oneSet", (body, key) -> message("single", body).build());
        repeat(
                producer,
                "delayed",
                (body, key) ->
                        message("delayed", body)
                                .setDeliveryTimestamp(System.currentTimeMillis() + 1000)
                                .build());
        diary.repeat(
                "transactional",
                (body, key) -> {
                    Transaction transaction = producer.beginTransaction();
                    producer.send(message("halves", body).build(), transaction);
                    transaction.commit();
                    return Diary.DONE;
                });
    }

    private interface Draft {
        Message of(byte[] body, int key);
    }

    private void repeat(Producer producer, String way, Draft draft) {
        diary.repeat(
                way,
                (body, key) -> {
                    producer.send(draft.of(body, key));
                    return Diary.DONE;
                });
    }

    private MessageBuilder message(String topic, byte[] body) {
        return sdk.newMessageBuilder().setTopic(prefix + topic).setBody(body);
    }

    private void startPush(String group, int member, String... topics) throws Exception {
        Map<String, FilterExpression> subscriptions = new HashMap<>();
        Stream.of(topics).forEach(it -> subscriptions.put(prefix + it, FilterExpression.SUB_ALL));
        started(
                sdk.newPushConsumerBuilder()
                                .setClientConfiguration(app.configuration())
                                .setConsumerGroup(prefix + group)
                                .setSubscriptionExpressions(subscriptions)
                                .setMessageListener(
                                        message -> {
                                            diary.got(
                                                    Application.text(message), group, member, "-");
                                            return ConsumeResult.SUCCESS;
                                        })
                        ::build);
    }

    private void startSimple() throws Exception {
        SimpleConsumer consumer =
                started(
                        sdk.newSimpleConsumerBuilder()
                                        .setClientConfiguration(app.configuration())
                                        .setConsumerGroup(prefix + "simple")
                                        .setSubscriptionExpressions(
                                                Map.of(prefix + "spread", FilterExpression.SUB_ALL))
                                        .setAwaitDuration(WAIT)
                                ::build);
        Runnable receive =
                () -> {
                    while (true) {
                        receive(consumer);
                    }
                };
        new Thread(receive, "simple").start();
    }

    private void receive(SimpleConsumer consumer) {
        try {
            for (MessageView message : consumer.receive(BATCH, INVISIBLE)) {
                diary.got(Application.text(message), "simple", 1, "-");
                consumer.ackAsync(message); // if it fails, the message is repeated
            }
        } catch (ClientException | RuntimeException e) {
            Expect.pause(); // it shows as a pause
        }
    }

    /** On a busy machine, a cold JVM needs more than the default timeout for its first request. */
    private static <T> T started(Callable<T> build) throws Exception {
        var client = new AtomicReference<T>();
        var failure = new AtomicReference<Exception>();
        Expect.soon(
                () -> {
                    try {
                        client.set(build.call());
                    } catch (ClientException | RuntimeException e) {
                        failure.set(e);
                    }
                    return client.get() != null;
                },
                () -> Expect.causes(failure.get()));
        return client.get();
    }
}
