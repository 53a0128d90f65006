package io.apogeemq.e2e.failover;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Counts what one application has noticed, from the lines of its {@link Diary}. Confined to one thread.
 *
 * <pre>
 * MILLIS sent   WAY KEY NUMBER BEGUN_MILLIS
 * MILLIS failed WAY KEY NUMBER BEGUN_MILLIS WHY
 * MILLIS got    WAY KEY NUMBER GROUP MEMBER PLACE
 *
 *           a way to send                        a group
 * lost      acknowledged, and no group got it    another group got it, and this one did not
 * repeats   stored again                         delivered more often than it was stored
 * order     a key has changed its queue          a message came after a later one of its key
 * early     a timer came before its time
 * pause     between two acknowledgements         from the acknowledgement to the first delivery
 * </pre>
 */
final class Tally {
    private final Set<Way> ways;
    private final Map<Way, NavigableMap<Integer, Sent>> messages = new EnumMap<>(Way.class);
    private final List<Delivery> deliveries = new ArrayList<>();

    /** What one way has noticed in one step. */
    static final class Cell {
        int failed;
        int lost;
        int repeats;
        int disorder;
        int early;
        long pauseMillis;
        String firstFailure = "";

        boolean isClean() {
            return failed + lost + repeats + disorder + early == 0;
        }

        private void pause(long millis) {
            pauseMillis = Math.max(pauseMillis, millis);
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.1f", pauseMillis / 1000.0)
                    + (failed > 0 ? " F" + failed : "")
                    + (lost > 0 ? " L" + lost : "")
                    + (repeats > 0 ? " R" + repeats : "")
                    + (disorder > 0 ? " O" + disorder : "")
                    + (early > 0 ? " E" + early : "");
        }
    }

    private static final class Sent {
        final Way way;
        final String key;
        final int number;
        final List<Delivery> deliveries = new ArrayList<>();
        long begun; // 0 while the send has not ended
        long ended;
        String failure = "";

        Sent(Way way, String key, int number) {
            this.way = way;
            this.key = key;
            this.number = number;
        }

        boolean isAcknowledged() {
            return ended > 0 && failure.isEmpty();
        }

        List<Delivery> to(Way group) {
            return deliveries.stream().filter(it -> it.group == group).toList();
        }

        List<String> places() {
            return deliveries.stream()
                    .map(Delivery::place)
                    .filter(it -> !it.equals("-"))
                    .distinct()
                    .toList();
        }
    }

    /** A send that has ended; its failure is empty if it was acknowledged. */
    record Attempt(long begun, long ended, String failure) {
        boolean hasFailed() {
            return !failure.isEmpty();
        }

        long millis() {
            return ended - begun;
        }
    }

    private record Delivery(long millis, Sent message, Way group, String member, String place) {}

    Tally(Set<Way> ways) {
        this.ways = ways;
        ways.stream().filter(Way::sends).forEach(it -> messages.put(it, new TreeMap<>()));
    }

    void add(String line) {
        String[] words = line.split(" ", 6);
        long millis = Long.parseLong(words[0]);
        Way way = Way.named(words[2]);
        Sent message =
                messages.get(way)
                        .computeIfAbsent(
                                Integer.parseInt(words[4]), it -> new Sent(way, words[3], it));
        String[] rest = words[5].split(" ", words[1].equals("got") ? 3 : 2);
        if (words[1].equals("got")) {
            var delivery = new Delivery(millis, message, Way.named(rest[0]), rest[1], rest[2]);
            message.deliveries.add(delivery);
            deliveries.add(delivery);
        } else {
            message.begun = Long.parseLong(rest[0]);
            message.ended = millis;
            message.failure = words[1].equals("failed") ? rest[1] : "";
        }
    }

    private Stream<Sent> begunBetween(long from, long to) {
        return messages.values().stream()
                .map(Map::values)
                .flatMap(Collection::stream)
                .filter(it -> it.begun >= from && it.begun < to);
    }

    private Stream<Way> readers(Sent message) {
        return ways.stream().filter(it -> it.reads(message.way));
    }

    /** Those that were under way at some moment of this time, in their order. */
    List<Attempt> attempts(Way way, long from, long to) {
        return messages.get(way).values().stream()
                .filter(it -> it.ended >= from && it.begun < to)
                .map(it -> new Attempt(it.begun, it.ended, it.failure))
                .toList();
    }

    /** The replica sets that have acknowledged a send which began and ended within this time. */
    List<String> setsServing(long from, long to) {
        return begunBetween(from, to)
                .filter(it -> it.isAcknowledged() && it.ended < to)
                .flatMap(it -> it.places().stream())
                .map(it -> it.replaceAll("/.*", ""))
                .distinct()
                .sorted()
                .toList();
    }

    /** When each message of this way was first delivered. */
    LongStream arrivals(Way way) {
        return messages.get(way).values().stream()
                .filter(it -> !it.deliveries.isEmpty())
                .mapToLong(it -> it.deliveries.get(0).millis);
    }

    /** The same for one group. */
    LongStream arrivals(Way way, Way group) {
        return messages.get(way).values().stream()
                .flatMap(it -> it.to(group).stream().limit(1))
                .mapToLong(Delivery::millis);
    }

    LongStream acknowledgements(Way way) {
        return messages.get(way).values().stream()
                .filter(Sent::isAcknowledged)
                .mapToLong(it -> it.ended);
    }

    boolean hasSentAfter(long millis) {
        return begunBetween(millis, Long.MAX_VALUE).findAny().isPresent();
    }

    /**
     * The ways that did not work properly for the sends of this time. A group works once its members
     * have shared the queues, so that each gets messages and none comes twice.
     */
    Set<Way> unsteady(long from, long to) {
        Set<Way> unsteady = new HashSet<>(ways);
        Set<Way> faulty = new HashSet<>();
        Map<Way, Set<String>> members = new EnumMap<>(Way.class);
        for (Sent message : begunBetween(from, to).toList()) {
            unsteady.remove(message.way);
            if (!message.isAcknowledged()) {
                faulty.add(message.way);
            }
            if (message.way != Way.LONG_TIMER) {
                readers(message).filter(it -> message.to(it).size() != 1).forEach(faulty::add);
            }
            for (Delivery it : message.deliveries) {
                members.computeIfAbsent(it.group, group -> new HashSet<>()).add(it.member);
            }
        }
        members.forEach(
                (group, seen) -> {
                    // Members that pop share the queues, so one of them may get everything.
                    boolean shares =
                            !ways.contains(Way.PULL)
                                    || group == Way.POP
                                    || group == Way.ORDERLY_POP;
                    if (shares || seen.size() == group.members()) {
                        unsteady.remove(group);
                    }
                });
        unsteady.addAll(faulty);
        return unsteady;
    }

    /** Whether these ways still wait for a message. Nobody waits for a one-way send that has vanished. */
    boolean awaitsMessages(long from, Predicate<Way> wanted) {
        return begunBetween(from, Long.MAX_VALUE)
                .anyMatch(
                        message ->
                                message.deliveries.isEmpty()
                                        ? message.isAcknowledged() && message.way != Way.ONE_WAY
                                        : readers(message)
                                                .filter(wanted)
                                                .anyMatch(it -> message.to(it).isEmpty()));
    }

    /**
     * Returns a cell for each way and step. An event counts in the step in which its send or pause began.
     *
     * @param steps by the time at which they began; earlier sends are left out
     * @param end when the sends were stopped
     */
    Map<Way, Map<String, Cell>> count(NavigableMap<Long, String> steps, long end) {
        Map<Way, Map<String, Cell>> table = new EnumMap<>(Way.class);
        for (Way way : ways) {
            Map<String, Cell> row = table.computeIfAbsent(way, it -> new LinkedHashMap<>());
            steps.values().forEach(step -> row.put(step, new Cell()));
        }
        long from = steps.firstKey();
        Cells cells =
                (way, millis) ->
                        table.get(way).get(steps.floorEntry(Math.max(millis, from)).getValue());
        begunBetween(from, Long.MAX_VALUE).forEach(message -> count(message, cells));
        messages.keySet().forEach(way -> countGaps(way, from, end, cells));
        countMovedKeys(from, cells);
        countOvertaken(from, cells);
        return table;
    }

    private interface Cells {
        Cell at(Way way, long millis);
    }

    private void count(Sent message, Cells cells) {
        Cell sender = cells.at(message.way, message.begun);
        if (!message.isAcknowledged() && sender.failed++ == 0) {
            sender.firstFailure = message.failure;
        }
        if (message.deliveries.isEmpty()) {
            sender.lost += message.isAcknowledged() ? 1 : 0;
            return;
        }
        if (message.way.isTimer()
                && message.deliveries.get(0).millis < message.begun + message.way.delayMillis()) {
            sender.early++;
        }
        int copies = Math.max(1, message.places().size());
        sender.repeats += copies - 1;
        for (Way group : readers(message).toList()) {
            List<Delivery> got = message.to(group);
            if (got.isEmpty()) {
                cells.at(group, message.begun).lost++;
                continue;
            }
            cells.at(group, message.begun).repeats += Math.max(0, got.size() - copies);
            Way late = message.way.isHeldBack() ? message.way : group;
            cells.at(late, message.ended)
                    .pause(got.get(0).millis - message.ended - late.delayMillis());
        }
    }

    private void countGaps(Way way, long from, long end, Cells cells) {
        Stream<Long> times =
                messages.get(way).values().stream()
                        .filter(it -> it.isAcknowledged() && it.ended >= from)
                        .map(it -> it.ended);
        long last = from;
        for (long millis : Stream.concat(times, Stream.of(end)).sorted().toList()) {
            cells.at(way, last).pause(millis - last);
            last = millis;
        }
    }

    private void countMovedKeys(long from, Cells cells) {
        Map<String, String> queues = new HashMap<>();
        for (Sent message : begunBetween(from, Long.MAX_VALUE).toList()) {
            if (message.way.keepsOrder() && !message.places().isEmpty()) {
                String queue = message.places().get(0).replaceAll("@.*", "");
                String before = queues.put(message.key, queue);
                if (before != null && !before.equals(queue)) {
                    cells.at(message.way, message.begun).disorder++;
                }
            }
        }
    }

    /** A failed send may be stored at any time, so it has no place in the order. */
    private void countOvertaken(long from, Cells cells) {
        Map<String, Integer> highest = new HashMap<>();
        for (Delivery delivery : deliveries) {
            Sent message = delivery.message;
            if (delivery.group.keepsOrder()
                    && message.isAcknowledged()
                    && message.begun >= from
                    && highest.merge(delivery.group + message.key, message.number, Math::max)
                            > message.number
                    && message.to(delivery.group).get(0).equals(delivery)) {
                cells.at(delivery.group, message.begun).disorder++;
            }
        }
    }
}
