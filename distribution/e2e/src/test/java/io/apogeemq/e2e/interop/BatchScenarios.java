package io.apogeemq.e2e.interop;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What applications see of the batches that our producer makes; the same on whosever servers. */
abstract class BatchScenarios {
    private static final int QUEUES = 4;

    OurClients clients;

    abstract Servers servers();

    @BeforeEach
    void prepareClients() {
        clients = new OurClients(servers().nameServers());
    }

    @AfterEach
    void closeClients() {
        clients.close();
    }

    private record Sent(Message message, CompletableFuture<SendReceipt> receipt) {}

    @Test
    void everyReceiptNamesThePlaceOfItsMessage() throws Exception {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        List<String> topics = List.of(clients.newTopic(QUEUES), clients.newTopic(1));
        Producer producer = clients.producer();
        List<Sent> sent = new ArrayList<>();

        for (int number = 0; number < 3000; number++) {
            Message message = randomMessage(topics.get(random.nextInt(2)), number, random);
            int queue = random.nextInt(QUEUES);
            SendOptions options =
                    random.nextBoolean()
                            ? SendOptions.DEFAULT
                            : SendOptions.DEFAULT.withSelector(
                                    (queues, m) -> queues.get(queue % queues.size()));
            sent.add(new Sent(message, producer.sendAsyncWhenRoom(message, options)));
        }

        Received received = new Received();
        topics.forEach(topic -> clients.consumer(clients.name("reader"), topic, received));
        received.awaitAll(sent.stream().map(each -> each.message.keys().get(0)).collect(toSet()));
        Map<String, MessageExt> stored = new HashMap<>(); // by topic, queue and offset
        for (MessageExt message : received.messages()) {
            stored.put(
                    message.topic() + '/' + message.queueId() + '/' + message.queueOffset(),
                    message);
        }
        long last = -1; // of the topic with one queue
        for (Sent each : sent) {
            SendReceipt receipt = each.receipt.get(60, TimeUnit.SECONDS);
            MessageQueue queue = receipt.queue();
            MessageExt found =
                    stored.get(queue.topic() + '/' + queue.queueId() + '/' + receipt.queueOffset());
            assertNotNull(found, () -> "nothing at " + receipt);
            assertEquals(receipt.messageId(), found.msgId());
            assertEquals(receipt.offsetMessageId(), found.offsetMsgId());
            assertEquals(each.message.keys(), found.keys());
            assertEquals(each.message.tags(), found.tags());
            assertArrayEquals(each.message.body(), found.body());
            if (queue.topic().equals(topics.get(1))) {
                assertTrue(receipt.queueOffset() > last, "in order");
                last = receipt.queueOffset();
            }
        }
    }

    /** Small and large ones, some of them compressible. */
    private static Message randomMessage(String topic, int number, Random random) {
        byte[] body = new byte[1 + random.nextInt(random.nextInt(10) == 0 ? 10_000 : 200)];
        if (random.nextBoolean()) {
            random.nextBytes(body);
        }
        Message.Builder builder = Message.builder(topic).keys("k" + number).body(body);
        if (random.nextBoolean()) {
            builder.tags("größer");
        }
        return builder.waitStoreOk(random.nextInt(20) > 0).build();
    }

    @Test
    void aQueueStaysInOrderWhenItsBrokerIsKilled() throws Exception {
        int count = 100_000;
        String topic = clients.newTopic(QUEUES);
        SendOptions toOneQueue =
                SendOptions.DEFAULT
                        .withSelector((queues, message) -> queues.get(1))
                        .withTimeout(Duration.ofMinutes(2));
        Producer producer =
                clients.producer(builder -> builder.retries(16).maxInFlight(500, 1 << 20));
        List<Long> offsets = Collections.synchronizedList(new ArrayList<>());
        AtomicReference<Throwable> failed = new AtomicReference<>();
        Thread sender =
                new Thread(
                        () -> {
                            for (int i = 0; i < count && failed.get() == null; i++) {
                                producer.sendAsyncWhenRoom(OurClients.message(topic, i), toOneQueue)
                                        .whenComplete(
                                                (receipt, failure) -> {
                                                    if (failure != null) {
                                                        failed.set(failure);
                                                    } else {
                                                        offsets.add(receipt.queueOffset());
                                                    }
                                                });
                            }
                        },
                        "sender");
        sender.start();
        Deadline.await(() -> offsets.size() > 1000, () -> "only " + offsets.size() + " receipts");

        servers().crashBroker();

        sender.join();
        Deadline.await(
                () -> offsets.size() == count || failed.get() != null,
                () -> "only " + offsets.size() + " receipts");
        assertNull(failed.get());
        for (int i = 1; i < count; i++) { // futures complete in the order of sending
            assertTrue(offsets.get(i) > offsets.get(i - 1), "in order");
        }
    }
}
