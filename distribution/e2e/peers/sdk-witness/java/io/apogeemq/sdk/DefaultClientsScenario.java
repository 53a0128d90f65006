package io.apogeemq.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.diary.Diary;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.java.message.MessageViewImpl;

/**
 * Every kind of producer and consumer, on the topics and groups that begin with {@code prefix}. It
 * only writes the {@link Diary} at {@code diary}. A stop ends the sends, and the consumers go on.
 */
final class DefaultClientsScenario {
    private static final int BATCH = 32;
    private static final int USUAL_ATTEMPTS = 3;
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
        List<PushConsumer> leaving = List.of();
        if (Boolean.getBoolean("traffic.bySet")) {
            startBySet();
        } else if (Boolean.getBoolean("traffic.guest")) {
            leaving = startPushing(3);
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
        for (PushConsumer consumer : leaving) {
            consumer.close();
        }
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
            startPushing(member);
        }
        startSimple();
        startSenders();
        if (Boolean.getBoolean("traffic.allKinds")) {
            sendOtherKinds();
            consumeOtherKinds();
        }
    }

    private List<PushConsumer> startPushing(int member) throws Exception {
        return List.of(
                startPush("push", member, "spread", "single", "delayed", "halves"),
                startPush("orderly", member, "keyed"));
    }

    private void sendOtherKinds() throws Exception {
        Producer once = producer(1, "delayed", "halves");
        repeat(once, "timer", (body, key) -> timer(body, 2000));
        for (String way : new String[] {"checked", "rolledBack"}) {
            diary.repeat(
                    way,
                    (body, key) -> {
                        Transaction transaction = once.beginTransaction();
                        once.send(message("halves", body).build(), transaction);
                        if (way.equals("rolledBack") && key % 2 == 1) {
                            transaction.rollback();
                        }
                        return Diary.DONE;
                    });
        }
        Producer producer = producer("unique", "ranked", "doomed", "chats");
        diary.repeat(
                "twice",
                (body, key) -> {
                    String name = new String(body, UTF_8).replace(' ', '-');
                    producer.send(message("unique", body).setKeys(name).build());
                    producer.send(message("unique", body).setKeys(name).build());
                    return Diary.DONE;
                });
        repeat(producer, "doomed", (body, key) -> message("doomed", body).build());
        repeat(
                producer,
                "priority",
                (body, key) -> with(message("ranked", body), "setPriority", key % 2));
        repeat(
                producer,
                "chat",
                (body, key) -> with(message("chats", body), "setLiteTopic", "chat" + key));
    }

    /** Old SDKs lack the setter. */
    private static Message with(MessageBuilder message, String setter, Object value)
            throws Exception {
        return ((MessageBuilder) LiteScenarios.call(message, setter, value)).build();
    }

    private Message timer(byte[] body, long delayMillis) {
        return message("delayed", body)
                .setDeliveryTimestamp(System.currentTimeMillis() + delayMillis)
                .build();
    }

    private void consumeOtherKinds() throws Exception {
        startPush("special", 1, "unique");
        startPush("ranking", 1, "ranked");
        startPush("failing", message -> ConsumeResult.FAILURE, Stream.of(prefix + "doomed"));
        startPush("deadLetters", noting("deadLetters", 1), Stream.of("%DLQ%" + prefix + "failing"));
        startLite();
    }

    /** The SDK's lite push consumer never receives if its start takes over a second. */
    private void startLite() throws Exception {
        Object builder = LiteScenarios.call(sdk, "newLiteSimpleConsumerBuilder");
        LiteScenarios.call(builder, "setClientConfiguration", app.configuration());
        LiteScenarios.call(builder, "setConsumerGroup", prefix + "lite");
        LiteScenarios.call(builder, "bindTopic", prefix + "chats");
        LiteScenarios.call(builder, "setAwaitDuration", Duration.ofSeconds(5));
        Object lite = started(() -> LiteScenarios.call(builder, "build"));
        for (int key = 0; key < Diary.KEYS; key++) {
            String name = "chat" + key;
            started(() -> Optional.ofNullable(LiteScenarios.call(lite, "subscribeLite", name)));
        }
        keepReceiving(lite, "lite");
    }

    private Producer producer(String... names) throws Exception {
        return producer(USUAL_ATTEMPTS, names);
    }

    private Producer producer(int attempts, String... names) throws Exception {
        String[] topics = Stream.of(names).map(prefix::concat).toArray(String[]::new);
        return started(
                sdk.newProducerBuilder()
                                .setClientConfiguration(app.configuration())
                                .setTopics(topics)
                                .setMaxAttempts(attempts)
                                .setTransactionChecker(DefaultClientsScenario::decide)
                        ::build);
    }

    private static TransactionResolution decide(MessageView message) {
        return Application.text(message).startsWith("rolledBack")
                ? TransactionResolution.ROLLBACK
                : TransactionResolution.COMMIT;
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
        repeat(producer, "delayed", (body, key) -> timer(body, 1000));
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
        Message of(byte[] body, int key) throws Exception;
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

    private PushConsumer startPush(String group, int member, String... topics) throws Exception {
        return startPush(group, noting(group, member), Stream.of(topics).map(prefix::concat));
    }

    private PushConsumer startPush(String group, MessageListener listener, Stream<String> topics)
            throws Exception {
        Map<String, FilterExpression> subscriptions = new HashMap<>();
        topics.forEach(it -> subscriptions.put(it, FilterExpression.SUB_ALL));
        return started(
                sdk.newPushConsumerBuilder()
                                .setClientConfiguration(app.configuration())
                                .setConsumerGroup(prefix + group)
                                .setSubscriptionExpressions(subscriptions)
                                .setMessageListener(listener)
                        ::build);
    }

    private MessageListener noting(String group, int member) {
        return message -> {
            got(message, group, member);
            return ConsumeResult.SUCCESS;
        };
    }

    /**
     * A message tells the queue that was asked, and only its receipt where it came from. Only an
     * orderly group gets it again from the same place.
     */
    private void got(MessageView message, String group, int member) {
        var view = (MessageViewImpl) message;
        boolean isInPlace =
                group.equals("orderly")
                        || (view.getDeliveryAttempt() == 1 && !group.matches("simple|lite"));
        String[] receipt = view.getReceiptHandle().split(" ", -1);
        String place = receipt[5] + "/" + receipt[6] + "@" + view.getOffset();
        diary.got(Application.text(message), group, member, isInPlace ? place : "-");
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
        keepReceiving(consumer, "simple");
    }

    /** @param consumer a simple one; old SDKs lack the type of the lite one */
    private void keepReceiving(Object consumer, String group) {
        Runnable receive =
                () -> {
                    while (true) {
                        receive(consumer, group);
                    }
                };
        new Thread(receive, group).start();
    }

    private void receive(Object consumer, String group) {
        try {
            for (Object message : (List<?>) LiteScenarios.call(consumer, "receive", BATCH, INVISIBLE)) {
                got((MessageView) message, group, 1);
                // If it fails, the message is repeated.
                LiteScenarios.call(consumer, group.equals("lite") ? "ack" : "ackAsync", message);
            }
        } catch (Exception e) {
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
