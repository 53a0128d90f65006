package io.apogeemq.versus;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends for some seconds, then reads what was sent; both after a warm-up.
 *
 * <pre>
 * arguments  apogeemq|kafka  servers  pid of the broker  seconds  seconds of the warm-up
 * output     one line for each value: name, space, number
 * </pre>
 */
public final class Load {
    private static final String TOPIC = "load";
    private static final int QUEUES = 4;
    private static final int BODY_BYTES = 128;
    private static final int TICKS_PER_SECOND = 100;

    private final long brokerPid;
    private final OperatingSystemMXBean system =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    private Load(long brokerPid) {
        this.brokerPid = brokerPid;
    }

    public static void main(String[] args) throws Exception {
        Load load = new Load(Long.parseLong(args[2]));
        long millis = 1000 * Long.parseLong(args[3]);
        long warmUpMillis = 1000 * Long.parseLong(args[4]);
        try (Client client =
                args[0].equals("kafka") ? new KafkaClient(args[1]) : new ApogeeClient(args[1])) {
            client.createTopic(TOPIC, QUEUES);
            long sent = load.measureSends(client, warmUpMillis, millis);
            long warm = System.currentTimeMillis() + warmUpMillis;
            do {
                load.drain(client, sent);
            } while (System.currentTimeMillis() < warm);
            load.print("consume", load.drain(client, sent));
        }
        System.exit(0); // whatever threads a library leaves behind
    }

    /** Ends the program: a lost message makes the numbers worthless. */
    static RuntimeException failed(Throwable failure) {
        failure.printStackTrace();
        Runtime.getRuntime().halt(1);
        return new IllegalStateException(failure);
    }

    private long measureSends(Client client, long warmUpMillis, long millis) throws Exception {
        AtomicLong acknowledged = new AtomicLong();
        AtomicLong over = new AtomicLong();
        Thread sender =
                new Thread(
                        () -> {
                            try {
                                client.produce(
                                        TOPIC,
                                        BODY_BYTES,
                                        () -> over.get() != 0,
                                        acknowledged::addAndGet);
                            } catch (Exception e) {
                                throw failed(e);
                            }
                        },
                        "sender");
        sender.start();
        Thread.sleep(warmUpMillis);
        Usage before = usage(acknowledged.get());
        Thread.sleep(millis);
        print("produce", usage(acknowledged.get()).since(before));
        over.set(1);
        sender.join();
        return acknowledged.get();
    }

    /** Measured from the first message to the last, since groups need time to begin and to end. */
    private Usage drain(Client client, long messages) throws Exception {
        AtomicLong received = new AtomicLong();
        CompletableFuture<Usage> first = new CompletableFuture<>();
        CompletableFuture<Usage> last = new CompletableFuture<>();
        client.consume(
                TOPIC,
                last::isDone,
                count -> {
                    long now = received.addAndGet(count);
                    if (now == 1 || now == messages) {
                        (now == 1 ? first : last).complete(usage(now));
                    }
                });
        return last.get().since(first.get());
    }

    private void print(String row, Usage usage) {
        System.out.printf(
                Locale.ROOT,
                "%s.messagesPerSecond %.0f%n%s.clientMicros %.3f%n%s.brokerMicros %.3f%n",
                row,
                usage.messages / usage.seconds,
                row,
                usage.clientCpuSeconds * 1e6 / usage.messages,
                row,
                usage.brokerCpuSeconds * 1e6 / usage.messages);
    }

    private Usage usage(long messages) {
        try {
            String[] stat =
                    Files.readString(Path.of("/proc/" + brokerPid + "/stat"))
                            .replaceFirst(".*\\) ", "")
                            .split(" ");
            return new Usage(
                    messages,
                    System.nanoTime() / 1e9,
                    system.getProcessCpuTime() / 1e9,
                    (Double.parseDouble(stat[11]) + Double.parseDouble(stat[12]))
                            / TICKS_PER_SECOND);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private record Usage(
            long messages, double seconds, double clientCpuSeconds, double brokerCpuSeconds) {
        Usage since(Usage before) {
            return new Usage(
                    messages - before.messages,
                    seconds - before.seconds,
                    clientCpuSeconds - before.clientCpuSeconds,
                    brokerCpuSeconds - before.brokerCpuSeconds);
        }
    }
}
