package io.apogeemq.compare.method;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.Locale;

/** What a round measures. */
public enum Figure {
    SERVER_CPU("server CPU, µs a message"),
    NET_CPU("server CPU beyond the idle cost, µs a message"),
    CLIENT_CPU("client CPU, µs a message"),
    RATE("messages a second"),
    DISK_RATE("read from the disk, MB a second"),
    DISK_BYTES("read from the disk, KB a message"),
    WRITES("writes to the disk, a second"),
    WRITTEN_BYTES("written to the disk, KB a message"),
    ANSWER_P50("until the answer, p50 ms"),
    ANSWER_P99("until the answer, p99 ms"),
    DELIVERY_P50("from send to consumer, p50 ms"),
    DELIVERY_P99("from send to consumer, p99 ms"),
    HEAVY_RATE("at 1,000 a second: messages a second"),
    HEAVY_SERVER_CPU("at 1,000 a second: server CPU, µs a message"),
    HEAVY_NET_CPU("at 1,000 a second: server CPU beyond the idle cost, µs a message"),
    HEAVY_DELIVERY_P99("at 1,000 a second: from send to consumer, p99 ms"),
    HIGHEST_RATE("highest rate with p99 below 50 ms"),
    FIRST_MINUTE("messages in the first minute"),
    IDLE_CPU("idle: server CPU, % of a core"),
    IDLE_THREADS("idle: threads of all servers"),
    IDLE_WAKE_UPS("idle: their wake-ups a second"),
    GOODPUT("in overload: acknowledged within 3 s, a second"),
    SEND_RATE("sent a second"),
    SEND_SERVER_CPU("sending: server CPU, µs a message"),
    SEND_CLIENT_CPU("sending: client CPU, µs a message"),
    CONSUME_RATE("consumed a second"),
    CONSUME_SERVER_CPU("consuming: server CPU, µs a message"),
    CONSUME_CLIENT_CPU("consuming: client CPU, µs a message"),
    START_CPU("CPU, s"),
    START_TIME("until it is ready, s"),
    START_MEMORY("resident memory, MiB");

    private final String title;

    Figure(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    public boolean isMoreBetter() {
        return switch (this) {
            case RATE, HEAVY_RATE, HIGHEST_RATE, FIRST_MINUTE, GOODPUT, SEND_RATE, CONSUME_RATE ->
                    true;
            default -> false;
        };
    }

    /** Three significant digits. */
    public static String number(double value) {
        if (!Double.isFinite(value)) {
            return "none";
        }
        return new DecimalFormat("#,##0.####", DecimalFormatSymbols.getInstance(Locale.ROOT))
                .format(new BigDecimal(value, new MathContext(3)));
    }
}
