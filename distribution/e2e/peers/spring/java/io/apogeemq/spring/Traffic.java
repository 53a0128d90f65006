package io.apogeemq.spring;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Sends an application's messages, and writes the diary that {@code Program} describes. Threads: any. */
public final class Traffic {
    private static final int PAUSE_MILLIS = 1000;
    private static final int CUSTOMERS = 6;
    private static final Set<String> SEEN = ConcurrentHashMap.newKeySet();

    /** Returns only if the message is confirmed. */
    public interface Sender {
        void send(String topic, String key) throws Exception;
    }

    private Traffic() {}

    public static void keepSending(String flow, Sender sender) {
        String topic = System.getenv("PROGRAM") + "-" + flow;
        var numbers = new AtomicInteger();
        Runnable next = () -> send(sender, topic, flow + "-" + numbers.getAndIncrement());
        Executors.newSingleThreadScheduledExecutor()
                .scheduleWithFixedDelay(next, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static void send(Sender sender, String topic, String key) {
        try {
            sender.send(topic, key);
            note("sent", key, "");
        } catch (Exception | LinkageError e) {
            note("failed", key, e + " " + e.getCause());
        }
    }

    public static int numberOf(String key) {
        return Integer.parseInt(key.substring(key.indexOf('-') + 1));
    }

    /** What chooses the queue of a keyed message. */
    public static int customerOf(String key) {
        return numberOf(key) % CUSTOMERS;
    }

    public static void consume(String key) {
        note("consumed", key, "");
    }

    public static void consumeAtSecondAttempt(String key) {
        if (SEEN.add(key)) {
            throw new IllegalStateException("a retry is wanted");
        }
        consume(key);
    }

    public static void noteQueue(String key, Object queue) {
        note("placed", "customer-" + customerOf(key), queue.toString());
    }

    public static void note(String event, String key, String details) {
        System.out.println(event + " " + key + " " + System.currentTimeMillis() + " " + details);
    }
}
