package io.apogeemq.e2e.failover;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.Awaitility;

/**
 * Gives a log a past. Each MiB has 64 messages with keys, four timers that have fired, one that waits two
 * days, a retry and a committed transaction. The first transaction stays open. It is a process, because
 * the test's JVM does not know the names of the nodes.
 */
final class OldLogWriter {
    static final String BULK = "old-bulk";
    static final String FIRED = "old-fired";
    static final String WAITING = "old-waiting";
    static final String RETRIED = "old-retried";
    static final String HALVES = "old-halves";
    static final List<String> TOPICS = List.of(BULK, FIRED, WAITING, RETRIED, HALVES);
    static final String ABSENT_PRODUCERS = "absent-producers";
    private static final int THREADS = 8;
    private static final int BATCHES_PER_MIB = 4;
    private static final int BATCH = 16;

    private final byte[] body = new byte[(1 << 20) / BATCHES_PER_MIB / BATCH];
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();
    private final ClientConnections connections;

    private OldLogWriter(ClientConnections connections) {
        this.connections = connections;
        new Random(1).nextBytes(body);
    }

    /** Returns when everything that is due has been consumed. */
    static void run(Application.Site site, Path folder, int mib) {
        try (OsProcess writer =
                site.run(OldLogWriter.class, folder, List.of(site.nameServers(), "" + mib))) {
            writer.awaitExit(Duration.ofMinutes(20));
            ThreeNodes.expectSuccess(writer);
        }
    }

    static String key(int mib, int index) {
        return "order-" + mib + "-" + index;
    }

    public static void main(String[] arguments) throws Exception {
        try (var connections =
                ClientConnections.builder()
                        .nameServers(arguments[0])
                        .routeRefreshInterval(Duration.ofSeconds(1))
                        .build()) {
            new OldLogWriter(connections).write(Integer.parseInt(arguments[1]));
        }
    }

    private void write(int mib) throws Exception {
        try (var absent = transactions(ABSENT_PRODUCERS, TransactionState.UNKNOWN)) {
            insist(() -> absent.send(Message.of(HALVES, body), it -> TransactionState.UNKNOWN));
        }
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (Producer producer = producer("old-producers").build();
                var transactions = transactions("old-transactions", TransactionState.COMMIT);
                PushConsumer consumer = consumer()) {
            List<Future<?>> parts = new ArrayList<>();
            for (int i = 0; i < mib; i++) {
                int number = i;
                parts.add(threads.submit(() -> writeMib(number, producer, transactions)));
            }
            for (Future<?> part : parts) {
                part.get();
            }
            Deadline.await(
                    awaited::isEmpty,
                    () -> awaited.size() + " are missing at " + consumer.progress());
        } finally {
            threads.shutdownNow();
        }
    }

    private void writeMib(int mib, Producer producer, TransactionProducer transactions) {
        for (int i = 0; i < BATCHES_PER_MIB; i++) {
            List<Message> batch = new ArrayList<>();
            for (int j = 0; j < BATCH; j++) {
                batch.add(Message.builder(BULK).body(body).keys(key(mib, i * BATCH + j)).build());
            }
            insist(() -> producer.send(batch));
            Message timer = expect(FIRED, key(mib, i)).deliverAfter(Duration.ofSeconds(2)).build();
            insist(() -> producer.send(timer));
        }
        Message waiting =
                Message.builder(WAITING)
                        .body("later")
                        .deliverAfter(Duration.ofHours(47).plusSeconds(mib))
                        .build();
        insist(() -> producer.send(waiting));
        Message retried = expect(RETRIED, key(mib, 0)).build();
        insist(() -> producer.send(retried));
        Message half = expect(HALVES, key(mib, 0)).build();
        insist(() -> transactions.send(half, it -> TransactionState.COMMIT));
    }

    private Message.Builder expect(String topic, String key) {
        awaited.add(topic + "-" + key);
        return Message.builder(topic).body(key).keys(topic + "-" + key);
    }

    private ConsumeResult consume(MessageExt message) {
        String key = message.keys().get(0);
        if (key.startsWith(RETRIED) && message.reconsumeTimes() == 0) {
            return ConsumeResult.RETRY_LATER;
        }
        awaited.remove(key);
        return ConsumeResult.SUCCESS;
    }

    /** A machine that is this busy may lose a slave or the master for a moment. */
    private static void insist(Callable<?> send) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(MqException.class)
                .until(() -> send.call() != null);
    }

    private Producer.Builder producer(String group) {
        return Producer.builder()
                .connections(connections)
                .group(group)
                .sendTimeout(Duration.ofMinutes(1))
                .noCompression();
    }

    private TransactionProducer transactions(String group, TransactionState answer) {
        return TransactionProducer.builder().sending(producer(group)).checker(it -> answer).build();
    }

    private PushConsumer consumer() {
        return PushConsumer.builder()
                .connections(connections)
                .group("old-consumers")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .subscribe(FIRED)
                .subscribe(RETRIED)
                .subscribe(HALVES)
                .retryLevel(1)
                .listener(this::consume)
                .build();
    }
}
