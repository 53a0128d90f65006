package io.apogeemq.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.diary.Diary;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.MessageQueueSelector;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Every kind of producer and consumer, with the client's default timeouts. It only writes a {@link
 * Diary}; the test's {@code Way} describes the topics and groups. It must be a witness's first scenario.
 *
 * <pre>
 * standard in   PREFIX MILLIS POPS   of topics and groups; between routes and heartbeats; true or false
 *               PATH                 of the diary
 *               any line             ends the sends; the consumers go on until the witness ends
 * </pre>
 */
final class DefaultClientsScenario {
    private static final int REQUEST_TIMEOUT_MILLIS = 3000;
    private static final boolean IS_BY_SET = Boolean.getBoolean("traffic.bySet");
    private static final boolean IS_GUEST = Boolean.getBoolean("traffic.guest");
    private static final int BESIDE = Integer.getInteger("traffic.besideApache", 0); // its release
    private static final boolean IS_TIMED = Boolean.getBoolean("traffic.timed");
    private static final String NAMESPACE = System.getProperty("traffic.namespace");
    private static final MessageQueueSelector BY_KEY =
            (queues, message, key) -> queues.get((Integer) key % queues.size());

    private final Bench bench;
    private final String prefix;
    private final int intervalMillis;
    private final boolean pops;
    private final Diary diary;
    private final TransactionMQProducer producer;
    private final List<DefaultMQPushConsumer> consumers = new ArrayList<>();

    private DefaultClientsScenario(Bench bench) throws Exception {
        String[] words = bench.nextLine().split(" ", -1);
        this.bench = bench;
        prefix = words[0];
        intervalMillis = Integer.parseInt(words[1]);
        pops = Boolean.parseBoolean(words[2]);
        diary = new Diary(bench.nextLine());
        producer = new TransactionMQProducer(prefix + "producers", bench.user().hook());
    }

    static String run(Bench bench) throws Exception {
        // Other scenarios run without this default.
        System.clearProperty("com.rocketmq.remoting.client.closeSocketIfTimeout");
        return new DefaultClientsScenario(bench).run();
    }

    private String run() throws Exception {
        configure(producer, IS_GUEST ? "guest" : "producer");
        producer.setTransactionListener(new Deciding());
        producer.start();
        awaitRoute(producer);
        if (IS_BY_SET) {
            startBySet();
        } else if (IS_TIMED) {
            startTimed();
        } else if (IS_GUEST) {
            startPushing(3);
        } else if (Boolean.getBoolean("traffic.ordered")) {
            open(1);
            startOrderly(1);
            sendByKey();
        } else {
            startEveryWay();
        }
        bench.nextLine();
        diary.stopSending();
        if (IS_GUEST) {
            consumers.forEach(DefaultMQPushConsumer::shutdown);
        }
        return "";
    }

    private void startBySet() throws Exception {
        String[] sets = {"broker-a", "broker-b", "broker-c"};
        open(1);
        listen(consumer("allSets", 1, sets), "allSets", 1);
        for (String set : sets) {
            diary.repeat(set, (body, key) -> checked(producer.send(message(set, body))));
        }
    }

    private void startTimed() throws Exception {
        open(1);
        listen(consumer("push", 1, "spread", "single", "delayed", "halves"), "push", 1);
        startSendingBack();
        diary.repeat("sync", (body, key) -> checked(producer.send(message("spread", body))));
        diary.repeat("oneSet", (body, key) -> checked(producer.send(message("single", body))));
        sendTimersAndOpenTransactions();
    }

    /** With a selector, the client does not try again. */
    private CompletionStage<?> sendTimer(byte[] body, int key, long delayMillis) throws Exception {
        Message message = message("delayed", body);
        message.getProperties() // the client of 4.9 lacks the setter
                .put("TIMER_DELIVER_MS", Long.toString(System.currentTimeMillis() + delayMillis));
        return checked(producer.send(message, BY_KEY, key));
    }

    private void startEveryWay() throws Exception {
        for (int member = 1; member <= 2; member++) {
            startConsumers(member);
        }
        startReplier();
        startSendingBack();
        startSenders();
        if (Boolean.getBoolean("traffic.allKinds")) {
            consumeOtherKinds();
            sendOtherKinds();
        } else if (BESIDE > 0) {
            startBroadcasting(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
            sendBatches();
            sendTimersAndOpenTransactions();
        }
    }

    private void startBroadcasting(ConsumeFromWhere start) throws Exception {
        DefaultMQPushConsumer broadcasting = consumer("broadcast", 1, "packed");
        broadcasting.setConsumeFromWhere(start);
        setEnum(broadcasting, "setMessageModel", "BROADCASTING");
        listen(broadcasting, "broadcast", 1);
    }

    private void sendBatches() {
        byte[] filler = Diary.FILLER.getBytes(UTF_8);
        diary.repeat(
                "batch",
                (body, key) ->
                        checked(
                                producer.send(
                                        List.of(
                                                message("packed", filler),
                                                message("packed", body)))));
    }

    private void consumeOtherKinds() throws Exception {
        listen(consumer("special", 1, "packed", "unique"), "special", 1);
        listen(popping(consumer("ranking", 1, "ranked")), "ranking", 1);
        startBroadcasting(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);

        DefaultMQPushConsumer failing = consumer("failing", 1, "doomed");
        failing.setMaxReconsumeTimes(1);
        failing.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            context.setDelayLevelWhenNextConsume(1);
                            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                        });
        failing.start();
        DefaultMQPushConsumer dead = consumer("deadLetters", 1);
        dead.subscribe("%DLQ%" + prefix + "failing", "*");
        listen(dead, "deadLetters", 1);
    }

    /** The releases have that class in different packages. */
    private static void setEnum(Object target, String setter, String value) throws Exception {
        Method method =
                Stream.of(target.getClass().getMethods())
                        .filter(it -> it.getName().equals(setter))
                        .findFirst()
                        .orElseThrow();
        method.invoke(target, method.getParameterTypes()[0].getField(value).get(null));
    }

    private void sendOtherKinds() throws Exception {
        TransactionMQProducer deciding = sendTimersAndOpenTransactions();
        diary.repeat(
                "rolledBack",
                (body, key) ->
                        checked(deciding.sendMessageInTransaction(message("halves", body), key)));
        sendBatches();
        diary.repeat(
                "twice",
                (body, key) -> {
                    Message message = message("unique", body);
                    message.setKeys(new String(body, UTF_8).replace(' ', '-'));
                    checked(producer.send(message));
                    return checked(producer.send(message));
                });
        diary.repeat(
                "priority",
                (body, key) -> {
                    Message message = message("ranked", body);
                    Message.class.getMethod("setPriority", int.class).invoke(message, key % 2);
                    return checked(producer.send(message));
                });
        diary.repeat("doomed", (body, key) -> checked(producer.send(message("doomed", body))));
    }

    /** None of these sends is repeated, so a second copy is the broker's fault. */
    private TransactionMQProducer sendTimersAndOpenTransactions() throws Exception {
        var deciding = new TransactionMQProducer(prefix + "deciders", bench.user().hook());
        configure(deciding, "producer");
        deciding.setRetryTimesWhenSendFailed(0);
        deciding.setTransactionListener(new Deciding());
        deciding.start();
        diary.repeat(
                "checked",
                (body, key) ->
                        checked(deciding.sendMessageInTransaction(message("halves", body), key)));
        if (BESIDE != 4) {
            diary.repeat("timer", (body, key) -> sendTimer(body, key, 2000));
        }
        if (Boolean.getBoolean("traffic.longTimers")) {
            diary.repeat("longTimer", (body, key) -> sendTimer(body, key, 150_000));
        }
        return deciding;
    }

    /** On a busy machine, a cold JVM needs more than the default timeout for its first request. */
    private void awaitRoute(DefaultMQProducer client) {
        String topic = prefix + (IS_BY_SET ? "broker-a" : "spread");
        Expect.success(() -> client.fetchPublishMessageQueues(topic));
    }

    /** The producer has connections of its own, since consumers also send heartbeats to slaves. */
    @SuppressWarnings("deprecation") // the namespaces of 4.9
    private void configure(ClientConfig client, String instance) {
        if (NAMESPACE != null && !instance.equals("replies")) {
            client.setNamespace(NAMESPACE);
        }
        client.setNamesrvAddr(bench.nameServers());
        client.setInstanceName(prefix + instance);
        client.setPollNameServerInterval(intervalMillis);
        if (!IS_BY_SET) { // as the manual says, heartbeats to a hung node delay the polls
            client.setHeartbeatBrokerInterval(intervalMillis);
        }
    }

    private void sendByKey() {
        diary.repeat(
                "selector",
                (body, key) -> checked(producer.send(message("keyed", body), BY_KEY, key)));
    }

    private void startSenders() {
        diary.repeat("sync", (body, key) -> checked(producer.send(message("spread", body))));
        diary.repeat(
                "async",
                (body, key) -> {
                    var result = new CompletableFuture<SendResult>();
                    producer.send(message("spread", body), new Callback(result));
                    return result.thenAccept(DefaultClientsScenario::checked);
                });
        diary.repeat(
                "oneWay",
                (body, key) -> {
                    producer.sendOneway(message("spread", body));
                    return Diary.DONE;
                });
        sendByKey();
        diary.repeat("oneSet", (body, key) -> checked(producer.send(message("single", body))));
        diary.repeat(
                "delayed",
                (body, key) -> {
                    Message message = message("delayed", body);
                    message.setDelayTimeLevel(1);
                    return checked(producer.send(message));
                });
        diary.repeat(
                "transactional",
                (body, key) ->
                        checked(producer.sendMessageInTransaction(message("halves", body), null)));
        diary.repeat(
                "request",
                (body, key) -> {
                    producer.request(message("requests", body), REQUEST_TIMEOUT_MILLIS);
                    return Diary.DONE;
                });
    }

    private Message message(String topic, byte[] body) {
        return new Message(prefix + topic, body);
    }

    private static CompletionStage<?> checked(SendResult result) {
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw new IllegalStateException("status " + result.getSendStatus());
        }
        return Diary.DONE;
    }

    /** A consumer's start fails for good if its connection to a NameServer is slow to open. */
    private void open(int member) throws Exception {
        var opener = new DefaultMQProducer(prefix + "opener", bench.user().hook());
        configure(opener, "member" + member);
        opener.start();
        awaitRoute(opener);
    }

    private void startConsumers(int member) throws Exception {
        startPushing(member);
        if (BESIDE != 4 || prefix.startsWith("apache4")) { // 4.9 lacks the lite pull of 5.x
            startPulling(member);
        }
    }

    private void startPushing(int member) throws Exception {
        open(member);
        listen(consumer("push", member, "spread", "single", "delayed", "halves"), "push", member);
        if (pops) {
            listen(popping(consumer("pop", member, "spread")), "pop", member);
        }
        startOrderly(member);
    }

    private static DefaultMQPushConsumer popping(DefaultMQPushConsumer consumer) throws Exception {
        consumer.getClass() // the client of 4.9 lacks the method
                .getMethod("setClientRebalance", boolean.class)
                .invoke(consumer, false);
        return consumer;
    }

    private void startOrderly(int member) throws Exception {
        DefaultMQPushConsumer orderly = consumer("orderly", member, "keyed");
        orderly.registerMessageListener(
                (MessageListenerOrderly)
                        (messages, context) -> {
                            got(messages, "orderly", member);
                            return ConsumeOrderlyStatus.SUCCESS;
                        });
        orderly.start();
    }

    private void listen(DefaultMQPushConsumer consumer, String group, int member) throws Exception {
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            got(messages, group, member);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
    }

    private void startPulling(int member) throws Exception {
        var consumer = new DefaultLitePullConsumer(prefix + "pull", bench.user().hook());
        configure(consumer, "member" + member);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(prefix + "spread", "*");
        consumer.start();
        Runnable poll =
                () -> {
                    while (consumer.isRunning()) {
                        got(consumer.poll(), "pull", member);
                    }
                };
        new Thread(poll, "poll-" + member).start();
    }

    /** A client would put its namespace before the topic of replies. */
    private DefaultMQProducer replying() throws Exception {
        if (NAMESPACE == null) {
            return producer;
        }
        var plain = new DefaultMQProducer(prefix + "replies", bench.user().hook());
        configure(plain, "replies");
        plain.start();
        return plain;
    }

    private void startReplier() throws Exception {
        DefaultMQProducer replying = replying();
        DefaultMQPushConsumer consumer = consumer("replier", 1, "requests");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            got(messages, "replier", 1);
                            messages.forEach(it -> reply(replying, it));
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
    }

    private static void reply(DefaultMQProducer replying, MessageExt request) {
        try {
            replying.send(MessageUtil.createReplyMessage(request, request.getBody()));
        } catch (Exception e) { // the request times out, and that is counted
            System.err.println(System.currentTimeMillis() + " no reply: " + e);
        }
    }

    /** Takes each message only at its second attempt. */
    private void startSendingBack() throws Exception {
        DefaultMQPushConsumer consumer = consumer("sendBack", 1, "single");
        consumer.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            if (messages.get(0).getReconsumeTimes() == 0) {
                                context.setDelayLevelWhenNextConsume(1);
                                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
                            }
                            got(messages, "sendBack", 1);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        consumer.start();
    }

    private DefaultMQPushConsumer consumer(String group, int member, String... topics)
            throws Exception {
        var consumer =
                new DefaultMQPushConsumer(
                        prefix + group, bench.user().hook(), new AllocateMessageQueueAveragely());
        configure(consumer, "member" + member);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumers.add(consumer);
        if (IS_TIMED) {
            pullAgainSoon(consumer);
        }
        for (String topic : topics) {
            consumer.subscribe(prefix + topic, "*");
        }
        return consumer;
    }

    /** The usual 3 s after a failed pull would hide when the broker goes on. */
    @SuppressWarnings("deprecation")
    private static void pullAgainSoon(DefaultMQPushConsumer consumer) {
        var inner = consumer.getDefaultMQPushConsumerImpl();
        inner.setPullTimeDelayMillsWhenException(250);
        DeadCalls.failSoon(inner::getmQClientFactory);
    }

    private void got(List<MessageExt> messages, String group, int member) {
        for (MessageExt it : messages) {
            String place = it.getBrokerName() + "/" + it.getQueueId() + "@" + it.getQueueOffset();
            boolean isFirstPull = it.getReconsumeTimes() == 0 && !group.matches("pop|ranking");
            diary.got(new String(it.getBody(), UTF_8), group, member, isFirstPull ? place : "-");
        }
    }

    private record Callback(CompletableFuture<SendResult> result) implements SendCallback {
        @Override
        public void onSuccess(SendResult sent) {
            result.complete(sent);
        }

        @Override
        public void onException(Throwable cause) {
            result.completeExceptionally(cause);
        }
    }

    /** Decides by the way that the body names. Half of the rollbacks wait for their check. */
    private static final class Deciding implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object key) {
            boolean waits =
                    isOf("checked", message) || (isOf("rolledBack", message) && (int) key % 2 == 0);
            return waits ? LocalTransactionState.UNKNOW : decide(message);
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return decide(message);
        }

        private static LocalTransactionState decide(Message message) {
            return isOf("rolledBack", message)
                    ? LocalTransactionState.ROLLBACK_MESSAGE
                    : LocalTransactionState.COMMIT_MESSAGE;
        }

        private static boolean isOf(String way, Message message) {
            return new String(message.getBody(), UTF_8).startsWith(way);
        }
    }
}
