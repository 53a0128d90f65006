package io.apogeemq.e2e.dedup;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A thread that sends bursts, which our producer turns into batches. If it resends, it sends each
 * message until it is acknowledged, and mixes messages of the round before into each new round. Each of
 * these sends has a new id, so only the key tells a repeat.
 */
final class OurSender implements AutoCloseable {
    private static final int BURST = 6;
    private static final int BURSTS_PER_ROUND = 5;
    private static final long PACE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Producer producer;
    private final String topic;
    private final boolean resends;
    private final Consumer<Acknowledged> acknowledged;
    private final Thread thread = new Thread(this::run, "our-sender");
    private volatile int round;
    private volatile int playedRound = -1;
    private volatile boolean isStopped;

    /** A receipt with the status SEND_OK. */
    record Acknowledged(String topic, String body, String offsetId) {}

    OurSender(
            Producer producer, String topic, boolean resends, Consumer<Acknowledged> acknowledged) {
        this.producer = producer;
        this.topic = topic;
        this.resends = resends;
        this.acknowledged = acknowledged;
        thread.setDaemon(true);
        thread.start();
    }

    void begin(int nextRound) {
        round = nextRound;
    }

    boolean hasPlayed(int wantedRound) {
        return playedRound == wantedRound;
    }

    private void run() {
        List<String> toRepeat = List.of();
        int current = 0;
        int inRound = 0;
        for (int number = 0; !isStopped; number++) {
            List<String> burst = new ArrayList<>();
            for (int i = 0; i < BURST; i++) {
                burst.add("ours-" + number + "-" + i);
            }
            if (round > current) {
                current++;
                inRound = 0;
                burst.addAll(BURST / 2, resends ? toRepeat : List.of());
            }
            List<String> open = send(burst);
            while (resends && !open.isEmpty() && !isStopped) {
                open = send(open);
            }
            if (++inRound == BURSTS_PER_ROUND) {
                toRepeat = burst;
                playedRound = current;
            }
        }
    }

    /** Returns the bodies that were not acknowledged. */
    private List<String> send(List<String> bodies) {
        LockSupport.parkNanos(PACE_NANOS);
        List<CompletableFuture<SendReceipt>> receipts =
                bodies.stream()
                        .map(
                                it ->
                                        producer.sendAsync(
                                                Message.builder(topic).keys(it).body(it).build()))
                        .toList();
        List<String> open = new ArrayList<>();
        for (int i = 0; i < bodies.size(); i++) {
            SendReceipt receipt = receipts.get(i).exceptionally(failure -> null).join();
            if (receipt != null && receipt.status() == SendStatus.SEND_OK) {
                acknowledged.accept(
                        new Acknowledged(topic, bodies.get(i), receipt.offsetMessageId()));
            } else {
                open.add(bodies.get(i));
            }
        }
        return open;
    }

    @Override
    public void close() {
        isStopped = true;
        Deadline.await(() -> !thread.isAlive(), () -> "a send to " + topic + " does not end");
    }
}
