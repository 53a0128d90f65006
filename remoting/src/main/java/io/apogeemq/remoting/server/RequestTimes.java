package io.apogeemq.remoting.server;

import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.remoting.code.ResponseCode;
import io.netty.util.collection.LongObjectHashMap;
import io.netty.util.collection.LongObjectMap;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * How long requests took from their arrival to their answer, in nanoseconds, by kind.
 *
 * <p>Threads: any. Only the first request of a kind locks or allocates.
 */
public final class RequestTimes {
    /** In place of all unsupported request codes, which a peer can make up. */
    public static final int UNSUPPORTED = -1;

    /** The broker relays the response codes of clients; beyond this, new ones count as errors. */
    private static final int MAX_KINDS = 1_000;

    /** From 0.1 ms to 10 s, with every bound that RocketMQ's metrics and status have. */
    private static final long[] BOUNDS =
            LongStream.of(
                            1, 2, 5, 10, 30, 50, 70, 100, 200, 500, 1_000, 2_000, 5_000, 10_000,
                            20_000, 30_000, 40_000, 50_000, 100_000)
                    .map(tenthsOfMillis -> tenthsOfMillis * 100_000)
                    .toArray();

    /** What became of an answer. */
    public enum Result {
        SUCCESS,
        /** Nobody wanted it. */
        ONEWAY,
        /** Its connection was closed before. */
        CANCELLED
    }

    /** The requests of one kind. */
    public record Row(
            int requestCode,
            int responseCode,
            boolean isLongPolling,
            Result result,
            Histogram.Snapshot nanos) {}

    private volatile LongObjectMap<Histogram> byKind = new LongObjectHashMap<>(); // copy on write

    /** Packs request code, response code, result and long polling into 32, 29, 2 and 1 bits. */
    @SuppressWarnings("EnumOrdinal") // never leaves this class
    static long kind(int requestCode, int responseCode, Result result, boolean isLongPolling) {
        int rest = responseCode << 3 | result.ordinal() << 1 | (isLongPolling ? 1 : 0);
        return (long) requestCode << 32 | Integer.toUnsignedLong(rest);
    }

    void record(long kind, long nanos, int requests) {
        Histogram times = byKind.get(kind);
        if (times == null && byKind.size() >= MAX_KINDS) {
            kind = kind((int) (kind >> 32), ResponseCode.SYSTEM_ERROR, Result.SUCCESS, false);
            times = byKind.get(kind);
        }
        (times == null ? add(kind) : times).record(nanos, requests);
    }

    private synchronized Histogram add(long kind) {
        LongObjectMap<Histogram> more = new LongObjectHashMap<>();
        more.putAll(byKind);
        if (!more.containsKey(kind)) {
            more.put(kind, new Histogram(BOUNDS));
            byKind = more;
        }
        return more.get(kind);
    }

    /** All kinds that have occurred. */
    @SuppressWarnings("EnumOrdinal")
    public List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        for (LongObjectMap.PrimitiveEntry<Histogram> entry : byKind.entries()) {
            int rest = (int) entry.key();
            rows.add(
                    new Row(
                            (int) (entry.key() >> 32),
                            rest >> 3,
                            (rest & 1) != 0,
                            Result.values()[rest >> 1 & 3],
                            entry.value().snapshot()));
        }
        return rows;
    }

    /** The times of some kinds together. */
    public Histogram.Snapshot sum(Predicate<Row> which) {
        return rows().stream()
                .filter(which)
                .map(Row::nanos)
                .reduce(new Histogram(BOUNDS).snapshot(), Histogram.Snapshot::plus);
    }
}
