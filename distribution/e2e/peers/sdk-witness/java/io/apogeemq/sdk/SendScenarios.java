package io.apogeemq.sdk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.SendReceipt;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.java.message.MessageViewImpl;

/** The kinds of messages that a producer sends. */
final class SendScenarios {
    /** Large enough for remoting clients to compress it. */
    static final int LARGE_REPEATS = 50_000;

    private static final int MESSAGES = 24;
    private static final String PLACE = "Zürich 北京";

    private SendScenarios() {}

    /** Everything that a message has comes back as it was sent. Says from which ports. */
    static String normal(Application app) throws Exception {
        try (Producer producer = app.producer();
                SimpleConsumer consumer = app.consumer()) {
            long began = System.currentTimeMillis();
            Map<String, CompletableFuture<SendReceipt>> sends = new HashMap<>();
            for (int i = 0; i < MESSAGES; i++) {
                sends.put("k" + i, producer.sendAsync(described(app, "k" + i).build()));
            }
            sends.values().forEach(CompletableFuture::join);

            Set<Integer> ports = new TreeSet<>();
            for (MessageView message : Application.receiveExactly(consumer, sends.keySet())) {
                String key = Application.key(message);
                expectDescribed(message);
                Expect.equal(key, Application.text(message), "body");
                Expect.equal(app.topic(), message.getTopic(), "topic");
                Expect.equal(sends.get(key).join().getMessageId(), message.getMessageId(), "id");
                Expect.equal(1, message.getDeliveryAttempt(), "attempt");
                Expect.isTrue(message.getBornTimestamp() >= began, "born before it was sent");
                ((MessageViewImpl) message)
                        .getEndpoints()
                        .getAddresses()
                        .forEach(it -> ports.add(it.getPort()));
            }
            return "messages=" + MESSAGES + " ports=" + ports;
        }
    }

    private static MessageBuilder described(Application app, String key) {
        return app.message(key).setTag("paid").addProperty("place", PLACE);
    }

    static void expectDescribed(MessageView message) {
        Expect.equal(Optional.of("paid"), message.getTag(), "tag");
        Expect.equal(PLACE, message.getProperties().get("place"), "property");
    }

    /** A small and a large message; says their ids. */
    static String forOtherClients(Application app) throws Exception {
        try (Producer producer = app.producer()) {
            byte[] large = "large".repeat(LARGE_REPEATS).getBytes(UTF_8);
            return producer.send(described(app, "small").build()).getMessageId()
                    + " "
                    + producer.send(described(app, "large").setBody(large).build()).getMessageId();
        }
    }

    /** A delayed message comes when it is due, a recalled one that was due before it never. */
    static String delayedAndRecalled(Application app) throws Exception {
        try (Producer producer = app.producer();
                SimpleConsumer consumer = app.consumer()) {
            List<String> expected = new ArrayList<>(List.of("kept"));
            long delayMillis = 1000;
            while (!sendAndRecall(app, producer, "recalled-" + delayMillis, delayMillis)) {
                expected.add("recalled-" + delayMillis);
                delayMillis *= 2;
            }
            long due = System.currentTimeMillis() + delayMillis;
            producer.send(app.message("kept").setDeliveryTimestamp(due).build());

            List<MessageView> received = Application.receiveExactly(consumer, expected);

            Expect.isTrue(System.currentTimeMillis() >= due, "delivered before it was due");
            received.removeIf(message -> !Application.key(message).equals("kept"));
            Expect.equal(Optional.of(due), received.get(0).getDeliveryTimestamp(), "due time");
            return "delivered=" + expected.size();
        }
    }

    /** Returns false if a busy machine made the recall too late. */
    private static boolean sendAndRecall(
            Application app, Producer producer, String key, long delayMillis)
            throws ClientException {
        long due = System.currentTimeMillis() + delayMillis;
        SendReceipt sent = producer.send(app.message(key).setDeliveryTimestamp(due).build());
        try {
            Expect.equal(
                    sent.getMessageId(),
                    producer.recallMessage(app.topic(), sent.getRecallHandle()).getMessageId(),
                    "id of the recalled message");
            return true;
        } catch (ClientException | RuntimeException e) { // a send that was due has no handle
            if (System.currentTimeMillis() < due - delayMillis / 2) {
                throw e;
            }
            return false;
        }
    }

    /** Commits count, whether the producer says so by itself or when the broker asks. */
    static String transactions(Application app) throws Exception {
        Set<String> committed = Set.of("committed", "committed-when-asked");
        try (Producer producer =
                        app.producerBuilder()
                                .setTransactionChecker(SendScenarios::resolution)
                                .build();
                SimpleConsumer consumer = app.consumer()) {
            begin(producer, app.message("dropped").build()).rollback();
            begin(producer, app.message("dropped-when-asked").build());
            begin(producer, app.message("committed").build()).commit();
            begin(producer, app.message("committed-when-asked").build());

            Application.receiveExactly(consumer, committed);
            app.note("received");
            Expect.soon(app::isStopped, () -> "transactions are open");
            return "delivered=" + committed.size();
        }
    }

    private static TransactionResolution resolution(MessageView message) {
        return switch (Application.text(message)) {
            case "committed-when-asked" -> TransactionResolution.COMMIT;
            case "dropped-when-asked" -> TransactionResolution.ROLLBACK;
            default -> TransactionResolution.UNKNOWN;
        };
    }

    private static Transaction begin(Producer producer, Message message) throws ClientException {
        Transaction transaction = producer.beginTransaction();
        producer.send(message, transaction);
        return transaction;
    }

    /** The start of a producer or its send fails; says how. */
    static String refused(Application app) {
        try (Producer producer = app.producer()) {
            producer.send(app.message("refused").build());
        } catch (Exception e) {
            return Expect.causes(e);
        }
        throw new AssertionError("the message was taken");
    }
}
