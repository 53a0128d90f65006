package io.apogeemq.compare.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;

/** What a {@link Backlog} is made of. */
public enum Bodies {
    SMALL,
    ACCESS_LOG;

    private static final int PLAIN_BYTES = 128;

    /** Far more than a batch holds, so that the compressor never sees a line twice. */
    private static final int LINES = 1 << 15;

    private static final List<String> SERVICES = List.of("cart", "checkout", "search", "catalog");
    private static final List<String> METHODS = List.of("GET", "GET", "GET", "POST", "PUT");
    private static final List<String> PATHS = List.of("orders", "items", "users", "prices");
    private static final List<Integer> STATUSES = List.of(200, 200, 200, 200, 201, 304, 404, 500);

    String description() {
        return this == SMALL
                ? "messages of " + PLAIN_BYTES + " B"
                : "lines of an access log in JSON";
    }

    /** Gives a new array for each message, as a serializer would. For one thread. */
    Supplier<byte[]> source() {
        if (this == SMALL) {
            return () -> new byte[PLAIN_BYTES];
        }
        Random random = new Random(1); // the same lines for both brokers
        byte[][] lines = new byte[LINES][];
        for (int i = 0; i < LINES; i++) {
            lines[i] = line(i, random).getBytes(UTF_8);
        }
        int[] next = {0};
        return () -> lines[next[0]++ & (LINES - 1)].clone();
    }

    private static String line(int number, Random random) {
        return String.format(
                Locale.ROOT,
                "{\"time\":\"%s\",\"level\":\"INFO\",\"service\":\"%s\",\"host\":\"web-%02d\","
                        + "\"traceId\":\"%016x\",\"userId\":%d,\"client\":\"198.51.100.%d\","
                        + "\"method\":\"%s\",\"path\":\"/api/v1/%s/%d\",\"status\":%d,"
                        + "\"bytes\":%d,\"millis\":%.1f,\"message\":\"request completed\"}",
                Instant.ofEpochMilli(1_800_000_000_001L + 3L * number),
                any(SERVICES, random),
                random.nextInt(24),
                random.nextLong(),
                random.nextInt(1_000_000),
                random.nextInt(256),
                any(METHODS, random),
                any(PATHS, random),
                random.nextInt(100_000),
                any(STATUSES, random),
                random.nextInt(20_000),
                Math.exp(random.nextGaussian() + 3));
    }

    private static <T> T any(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
