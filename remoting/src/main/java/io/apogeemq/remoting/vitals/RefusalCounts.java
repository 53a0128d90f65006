package io.apogeemq.remoting.vitals;

import io.apogeemq.common.budget.Refusal;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import io.apogeemq.remoting.protocol.inspect.Refused.Subject;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The recent refusals of a process. Each stake has {@value #NAMED_ROWS} rows with names, so that lookups can't push out sends.
 * Further refusals are counted by their reason alone.
 *
 * <p>Threads: safe for any thread; the monitor is held for one lookup, or one copy.
 */
public final class RefusalCounts {
    static final int NAMED_ROWS = 200;
    static final int MAX_ROWS = 300;
    static final int MAX_CHARS = 255;

    /** In place of a request. */
    private static final String CONNECTION = "CONNECTION";

    private final Clock clock;
    private final Map<Stake, Map<Subject, Row>> rows =
            new EnumMap<>(Stake.class); // the longest quiet first

    private record Row(String client, String text, long count, long firstNanos, long lastNanos) {
        Row followedBy(Row next) {
            return new Row(next.client, next.text, count + 1, firstNanos, next.lastNanos);
        }
    }

    RefusalCounts(Clock clock) {
        this.clock = clock;
    }

    public synchronized void count(Subject subject, String client, String text) {
        long now = clock.nanoTime();
        Map<Subject, Row> table = recent(subject.stake(), now);
        Subject key =
                new Subject(
                        subject.stake(),
                        cut(subject.request()),
                        subject.reason(),
                        cut(subject.topic()),
                        cut(subject.group()),
                        cut(subject.user()),
                        subject.port());
        if (table.size() >= NAMED_ROWS && !table.containsKey(key)) {
            key = key.naming("", "", "");
        }
        if (table.size() >= MAX_ROWS - 1 && !table.containsKey(key)) {
            key = Subject.of(key.stake(), "OTHER", "OTHER");
        }
        table.merge(key, new Row(cut(client), cut(text), 1, now, now), Row::followedBy);
    }

    /** Counts a connection that was closed without an answer. */
    public void countConnection(Stake stake, String reason, SocketAddress peer, String text) {
        count(
                Subject.of(stake, CONNECTION, reason),
                peer instanceof InetSocketAddress it ? it.getHostString() : "",
                text);
    }

    /** Counts a connection beyond the number that the process can have. */
    public void countSurplusConnection(SocketAddress peer) {
        countConnection(
                Stake.MESSAGES,
                "TOO_MANY",
                peer,
                "the server has as many connections as it can take; raise -Xmx and ulimit -n");
    }

    /** Some limits refuse without an error: a pop gets no message, or a consumer no lock. */
    public void countLimit(Refusal met) {
        Stake stake =
                switch (met.holding()) {
                    case CONNECTIONS -> Stake.MESSAGES;
                    case FRAMES, GRPC_CALLS, WAITING_SENDS, SESSIONS ->
                            Stake.NOTHING; // they only slow down, or spare a chart
                    default -> Stake.PROGRESS;
                };
        count(Subject.of(stake, met.holding().name(), "MEMORY_LIMIT"), met.owner(), met.text());
    }

    /** The most urgent first. */
    public List<Refused> all() {
        List<Refused> all = copy();
        all.sort(
                Comparator.comparing((Refused it) -> !it.isAlarming(Refused.PATIENCE))
                        .thenComparing(it -> it.subject().stake() == Stake.NOTHING)
                        .thenComparingLong(it -> -it.count()));
        return all;
    }

    private synchronized List<Refused> copy() {
        long now = clock.nanoTime();
        List<Refused> all = new ArrayList<>();
        for (Stake stake : Stake.values()) {
            recent(stake, now).forEach((subject, row) -> all.add(refused(subject, row, now)));
        }
        return all;
    }

    private static Refused refused(Subject subject, Row row, long nowNanos) {
        return new Refused(
                subject,
                row.client,
                row.text,
                row.count,
                TimeUnit.NANOSECONDS.toMillis(row.lastNanos - row.firstNanos),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - row.lastNanos));
    }

    /** An application may send rarely. What a client repeats by itself is soon over, so two restarts don't add up. */
    private Map<Subject, Row> recent(Stake stake, long nowNanos) {
        long keptNanos =
                stake == Stake.MESSAGES ? TimeUnit.MINUTES.toNanos(10) : Refused.PATIENCE.toNanos();
        Map<Subject, Row> table =
                rows.computeIfAbsent(stake, it -> new LinkedHashMap<>(16, 0.75f, true));
        Iterator<Row> oldest = table.values().iterator();
        while (oldest.hasNext() && nowNanos - oldest.next().lastNanos > keptNanos) {
            oldest.remove();
        }
        return table;
    }

    private static String cut(String text) {
        return text.length() <= MAX_CHARS ? text : text.substring(0, MAX_CHARS);
    }
}
