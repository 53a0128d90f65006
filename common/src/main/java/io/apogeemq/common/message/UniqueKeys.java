package io.apogeemq.common.message;

import io.apogeemq.common.concurrent.Clock;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Generates the unique ids that clients assign to messages.
 *
 * <pre>
 * upper-case hexadecimal digits of
 *   4 or 16 bytes  address of the client's host
 *   int16          process id, low bits
 *   int32          random; the peer puts a class-loader hash here
 *   int32          milliseconds since 00:00 local time on the first day of the month
 *   int16          counter
 * so 32 digits with an IPv4 address, 56 with IPv6
 * </pre>
 *
 * The random part tells apart containers with equal addresses and process ids. It changes every
 * month, when the milliseconds start over. Source: wire spec, "Message ids"; tools parse address,
 * process id and time.
 *
 * <p>Threads: safe for any thread.
 */
public final class UniqueKeys {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final byte[] DIGITS = "0123456789ABCDEF".getBytes(StandardCharsets.ISO_8859_1);
    private static final int TAIL_DIGITS = 12;
    private static final int COUNTER_DIGITS = 4;
    private static final long TICK_NANOS = 1_000_000;

    /** Far fewer than the counter's digits tell apart, so that a late caller repeats no id. */
    private static final int TICK_IDS = 4096;

    private final byte[] address;
    private final short processId;
    private final Clock clock;
    private final ZoneId zone;
    private final IntSupplier random;
    private final AtomicInteger counter;
    private volatile Month month; // replaced by the first caller of a new month
    private volatile Tick tick; // null before the first; replaced by any caller

    /** The part that is fixed for a month. */
    private record Month(long startMillis, long endMillis, byte[] prefix) {}

    /** An id without its counter, and when its time was read. */
    private record Tick(long nanos, int count, byte[] digits) {}

    public UniqueKeys(
            InetAddress host, long processId, Clock clock, ZoneId zone, IntSupplier random) {
        this.address = host.getAddress();
        this.processId = (short) processId;
        this.clock = clock;
        this.zone = zone;
        this.random = random;
        this.counter = new AtomicInteger(random.getAsInt());
        this.month = monthOf(clock.millis());
    }

    /** Generates an id. */
    public String next() {
        return counted(uncounted(), counter.getAndIncrement());
    }

    /**
     * The same for a caller that has just read {@link Clock#nanoTime}. The id's time may be up to a
     * millisecond old, which saves a busy producer a second reading of the clock for each message.
     */
    public String next(long nowNanos) {
        int count = counter.getAndIncrement();
        Tick last = tick;
        if (last == null
                || Math.abs(nowNanos - last.nanos) >= TICK_NANOS
                || Math.abs(count - last.count) >= TICK_IDS) {
            last = new Tick(nowNanos, count, uncounted());
            tick = last;
        }
        return counted(last.digits.clone(), count);
    }

    private byte[] uncounted() {
        long now = clock.millis();
        Month current = month;
        if (now < current.startMillis || now >= current.endMillis) {
            current = monthOf(now);
            month = current;
        }
        int sinceStart = (int) (now - current.startMillis);
        int prefix = current.prefix.length;
        byte[] id = Arrays.copyOf(current.prefix, prefix + TAIL_DIGITS);
        putHex(sinceStart, id, prefix, prefix + 8);
        return id;
    }

    private static String counted(byte[] id, int count) {
        putHex(count, id, id.length - COUNTER_DIGITS, id.length);
        return new String(id, StandardCharsets.ISO_8859_1);
    }

    private static void putHex(int value, byte[] to, int from, int end) {
        int rest = value;
        for (int i = end - 1; i >= from; i--) {
            to[i] = DIGITS[rest & 0xF];
            rest >>>= 4;
        }
    }

    private Month monthOf(long millis) {
        ZonedDateTime start = startOfMonth(millis, zone);
        ByteBuffer prefix = ByteBuffer.allocate(address.length + Short.BYTES + Integer.BYTES);
        prefix.put(address).putShort(processId).putInt(random.getAsInt());
        return new Month(
                start.toInstant().toEpochMilli(),
                start.plusMonths(1).toInstant().toEpochMilli(),
                HEX.formatHex(prefix.array()).getBytes(StandardCharsets.ISO_8859_1));
    }

    private static ZonedDateTime startOfMonth(long millis, ZoneId zone) {
        return Instant.ofEpochMilli(millis)
                .atZone(zone)
                .truncatedTo(ChronoUnit.DAYS)
                .withDayOfMonth(1);
    }
}
