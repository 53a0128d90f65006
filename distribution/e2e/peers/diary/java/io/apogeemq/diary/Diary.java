package io.apogeemq.diary;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends at a steady pace, and writes each send and delivery to a file for the test's {@code Tally}.
 * Each client has a class path of its own, so each of their modules compiles this file. Safe for any thread.
 */
public final class Diary {
    public static final CompletionStage<?> DONE = CompletableFuture.completedFuture(null);

    /** The body of a message that only fills a batch. */
    public static final String FILLER = "filler";

    public static final int KEYS = 6;
    private static final int SEND_EVERY_MILLIS = Integer.getInteger("traffic.pauseMillis", 250);

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(20);
    private final PrintStream file;

    public interface Send {
        /** Messages with the same key must stay in order. */
        CompletionStage<?> run(byte[] body, int key) throws Exception;
    }

    public Diary(String path) throws IOException {
        file = new PrintStream(new FileOutputStream(path, true), false, UTF_8);
    }

    public void repeat(String way, Send send) {
        var numbers = new AtomicInteger(Integer.getInteger("traffic.firstNumber", 0));
        threads.scheduleWithFixedDelay(
                () -> send(way, numbers.incrementAndGet(), send),
                0,
                SEND_EVERY_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private void send(String way, int number, Send send) {
        String message = way + " " + number % KEYS + " " + number;
        String begun = message + " " + System.currentTimeMillis();
        CompletionStage<?> result;
        try {
            result = send.run(message.getBytes(UTF_8), number % KEYS);
        } catch (Exception e) {
            result = CompletableFuture.failedFuture(e);
        }
        result.whenComplete(
                (sent, e) ->
                        write(e == null ? "sent " + begun : "failed " + begun + " " + causes(e)));
    }

    private static String causes(Throwable e) {
        return e + (e.getCause() == null ? "" : " <- " + causes(e.getCause()));
    }

    /** @param place {@code BROKER/QUEUE@OFFSET}, or {@code -} if that is not known */
    public void got(String body, String group, int member, String place) {
        if (!body.equals(FILLER)) {
            write("got " + body + " " + group + " " + member + " " + place);
        }
    }

    private synchronized void write(String event) {
        file.print(System.currentTimeMillis() + " " + event.replaceAll("\\s+", " ") + "\n");
        file.flush();
    }

    public void stopSending() throws InterruptedException {
        threads.shutdown();
        if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
            throw new AssertionError("a send hangs");
        }
    }
}
