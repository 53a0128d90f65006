package io.apogeemq.e2e.failover;

import io.apogeemq.diary.Diary;
import io.apogeemq.e2e.failover.Excuse.Harm;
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
import java.util.OptionalLong;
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
 * order     a key has changed its queue          it came after a later one of its key and queue
 * early     a timer came before its time
 * unwanted  it came although it was rolled back
 * pause     between two acknowledgements         from the acknowledgement to the first delivery
 * </pre>
 *
 * Each count either breaks a promise of {@code docs/guarantees.md}, or is a {@link Harm} that needs an
 * {@link Excuse}.
 */
final class Tally {
    private final Set<Way> ways;
    private boolean mayMembersIdle;
    private final Map<Way, NavigableMap<Integer, Sent>> messages = new EnumMap<>(Way.class);
    private final List<Delivery> deliveries = new ArrayList<>();
    private boolean hasForgotten; // so all that is left has yet to be counted

    /** What one way has noticed in one step. */
    static final class Cell {
        int failed;
        int lost;
        int repeats;
        int disorder;
        int early;
        long pauseMillis;
        int unwanted;
        String firstFailure = "";
        final List<String> missing = new ArrayList<>(); // a loss, unless it is still under way
        final List<String> broken = new ArrayList<>();
        final List<String> unexplained = new ArrayList<>();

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
                    + (early > 0 ? " E" + early : "")
                    + (unwanted > 0 ? " U" + unwanted : "");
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

        /** Nobody waits for a one-way send that has vanished. */
        boolean mustArrive() {
            return isAcknowledged() && way != Way.ONE_WAY && way != Way.ROLLED_BACK;
        }

        long due() {
            return begun + way.delayMillis();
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

        /** That of its first copy; empty if no consumer has told. */
        String queue() {
            List<String> places = places();
            return places.isEmpty() ? "" : places.get(0).substring(0, places.get(0).indexOf('@'));
        }

        /** As the diary has it. */
        @Override
        public String toString() {
            return "'%s %s %d' of %tT.%<tL".formatted(way, key, number, begun);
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

    /** For topics with queues that get no messages, since a member may have only those. */
    void letMembersIdle() {
        mayMembersIdle = true;
    }

    /** The messages that an orderly group got after a later one of their key, from whichever queue. */
    List<String> overtakenInAnyQueue() {
        Map<String, Integer> highest = new HashMap<>();
        return deliveries.stream()
                .filter(
                        it ->
                                it.group.keepsOrder()
                                        && it.message.isAcknowledged()
                                        && it.message.to(it.group).get(0).equals(it))
                .filter(
                        it ->
                                highest.merge(
                                                it.group + it.message.key,
                                                it.message.number,
                                                Math::max)
                                        > it.message.number)
                .map(it -> it.message.toString())
                .toList();
    }

    long acknowledged() {
        return begunBetween(1, Long.MAX_VALUE).filter(Sent::isAcknowledged).count();
    }

    boolean isEachAcknowledgedAfter(long millis) {
        return messages.keySet().stream()
                .allMatch(way -> acknowledgements(way).anyMatch(it -> it > millis));
    }

    boolean hasServedGuestAfter(long millis) {
        return deliveries.stream().anyMatch(it -> it.member.equals("3") && it.millis >= millis);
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
            if (message.way != Way.LONG_TIMER && message.way != Way.CHECKED) {
                readers(message).filter(it -> message.to(it).size() != 1).forEach(faulty::add);
            }
            for (Delivery it : message.deliveries) {
                members.computeIfAbsent(it.group, group -> new HashSet<>()).add(it.member);
            }
        }
        members.forEach(
                (group, seen) -> {
                    boolean shares = mayMembersIdle || !ways.contains(Way.PULL) || group.pops();
                    if (shares || seen.size() == group.members()) {
                        unsteady.remove(group);
                    }
                });
        unsteady.addAll(faulty);
        return unsteady;
    }

    /** When the oldest message for which these groups still wait was due; empty if they wait for none. */
    OptionalLong oldestAwaited(long from, Predicate<Way> wanted) {
        return toCount(from)
                .filter(
                        message ->
                                message.deliveries.isEmpty()
                                        ? message.mustArrive()
                                        : readers(message)
                                                .filter(wanted)
                                                .anyMatch(it -> message.to(it).isEmpty()))
                .mapToLong(Sent::due)
                .min();
    }

    /** Frees the memory of the messages that were due by then, which must have been counted. */
    void forget(long dueBy) {
        Predicate<Sent> isOld = it -> it.begun > 0 && it.due() <= dueBy;
        messages.values().forEach(it -> it.values().removeIf(isOld));
        deliveries.removeIf(it -> isOld.test(it.message));
        hasForgotten = true;
    }

    /** What was rolled back must not arrive, even if its send is forgotten or has never ended. */
    private Stream<Sent> toCount(long from) {
        long first = hasForgotten ? 1 : from;
        return begunBetween(0, Long.MAX_VALUE)
                .filter(it -> it.begun >= first || (it.way == Way.ROLLED_BACK && it.begun == 0));
    }

    /**
     * Returns a cell for each way and step. An event counts in the step in which its send or pause began.
     *
     * @param steps by the time at which they began; earlier sends are left out
     * @param end when the sends were stopped, or are looked at
     * @param dueBy later messages are left out, since they may be under way
     */
    Map<Way, Map<String, Cell>> count(
            NavigableMap<Long, String> steps, long end, long dueBy, List<Excuse> excuses) {
        var table = new Table(steps, excuses);
        long from = steps.firstKey();
        List<Sent> due = toCount(from).filter(it -> it.due() <= dueBy).toList();
        due.forEach(table::count);
        messages.keySet().forEach(way -> table.countGaps(way, end));
        table.countMovedKeys(due);
        table.countOvertaken();
        table.countReplaced();
        return table.cells;
    }

    private final class Table {
        /** A one-way message may wait so long in a socket of a node that is about to fail. */
        private static final long ONE_WAY_MILLIS = 1000;

        final Map<Way, Map<String, Cell>> cells = new EnumMap<>(Way.class);
        private final NavigableMap<Long, String> steps;
        private final List<Excuse> excuses;
        private final long from;

        Table(NavigableMap<Long, String> steps, List<Excuse> excuses) {
            this.steps = steps;
            this.excuses = excuses;
            from = steps.firstKey();
            for (Way way : ways) {
                Map<String, Cell> row = cells.computeIfAbsent(way, it -> new LinkedHashMap<>());
                steps.values().forEach(step -> row.put(step, new Cell()));
            }
        }

        private Cell at(Way way, long millis) {
            return cells.get(way).get(steps.floorEntry(Math.max(millis, from)).getValue());
        }

        private void harm(Cell cell, Harm harm, long begun, long ended, String what) {
            if (excuses.stream().noneMatch(it -> it.explains(harm, begun, ended))) {
                cell.unexplained.add(what);
            }
        }

        void count(Sent message) {
            Cell sender = at(message.way, message.begun);
            if (!message.isAcknowledged()) {
                sender.firstFailure = sender.failed++ == 0 ? message.failure : sender.firstFailure;
                String what = message + " has failed: " + message.failure;
                harm(sender, Harm.NOTICED, message.begun, message.ended, what);
            }
            if (message.deliveries.isEmpty()) {
                countLoss(message, sender);
            } else if (message.way == Way.ROLLED_BACK) {
                sender.unwanted++;
                sender.broken.add(message + " was delivered");
            } else {
                if (message.way.isTimer() && message.deliveries.get(0).millis < message.due()) {
                    sender.early++;
                    sender.broken.add(message + " has fired early");
                }
                int copies = countCopies(message, sender);
                readers(message).forEach(group -> countDeliveries(message, copies, group));
            }
        }

        private void countLoss(Sent message, Cell sender) {
            String what = message + " has reached nobody";
            if (message.mustArrive()) {
                sender.lost++;
                sender.missing.add(what);
            } else if (message.isAcknowledged() && message.way == Way.ONE_WAY) {
                sender.lost++;
                harm(sender, Harm.VANISHED, message.begun, message.ended + ONE_WAY_MILLIS, what);
            }
        }

        private int countCopies(Sent message, Cell sender) {
            List<String> places = message.places();
            if (places.size() > 1) {
                sender.repeats += places.size() - 1;
                String what = message + " is stored at " + places;
                if (message.way.isStoredOnce()) {
                    sender.broken.add(what);
                } else {
                    harm(sender, Harm.NOTICED, message.begun, lastOf(message.deliveries), what);
                }
            }
            return Math.max(1, places.size());
        }

        private void countDeliveries(Sent message, int copies, Way group) {
            Cell reader = at(group, message.begun);
            List<Delivery> got = message.to(group);
            if (got.isEmpty()) {
                reader.lost++;
                reader.missing.add(message + " has reached only other groups");
                return;
            }
            if (got.size() > copies) {
                reader.repeats += got.size() - copies;
                harm(reader, Harm.NOTICED, message.begun, lastOf(got), message + " came again");
            }
            if (!message.isAcknowledged() || message.way == Way.ONE_WAY) {
                return; // it may have waited in a cut link, and was stored only when that healed
            }
            Way late = message.way.isHeldBack() ? message.way : group;
            at(late, message.ended).pause(got.get(0).millis - message.ended - late.delayMillis());
        }

        private static long lastOf(List<Delivery> got) {
            return got.get(got.size() - 1).millis;
        }

        void countGaps(Way way, long end) {
            LongStream times = acknowledgements(way).filter(it -> it >= from);
            long last = from;
            for (long millis : LongStream.concat(times, LongStream.of(end)).sorted().toArray()) {
                at(way, last).pause(millis - last);
                last = millis;
            }
        }

        void countMovedKeys(List<Sent> due) {
            Map<String, Sent> last = new HashMap<>();
            for (Sent message : due) {
                if (message.way.keepsOrder() && !message.queue().isEmpty()) {
                    Sent before = last.put(message.way + message.key, message);
                    if (before != null && !before.queue().equals(message.queue())) {
                        Cell sender = at(message.way, message.begun);
                        sender.disorder++;
                        String what = message + " has moved to " + message.queue();
                        harm(sender, Harm.MOVED, before.begun, message.ended, what);
                    }
                }
            }
        }

        /** So a message has left the log after its delivery. */
        void countReplaced() {
            Map<String, Sent> byPlace = new HashMap<>();
            for (Delivery it : deliveries) {
                if (it.message.way == Way.SELECTOR && !it.place.equals("-")) {
                    Sent first = byPlace.computeIfAbsent(it.place, place -> it.message);
                    if (!first.equals(it.message)) {
                        at(it.group, it.millis).broken.add(it.message + " has replaced " + first);
                    }
                }
            }
        }

        /** A failed send may be stored at any time, so it has no place in the order. */
        void countOvertaken() {
            Map<String, Integer> highest = new HashMap<>();
            for (Delivery delivery : deliveries) {
                Sent message = delivery.message;
                if (delivery.group.keepsOrder()
                        && message.isAcknowledged()
                        && message.begun >= from
                        && message.to(delivery.group).get(0).equals(delivery)) {
                    String line = delivery.group + message.key + delivery.place.split("@", 2)[0];
                    if (highest.merge(line, message.number, Math::max) > message.number) {
                        Cell reader = at(delivery.group, message.begun);
                        reader.disorder++;
                        reader.broken.add(message + " came after " + highest.get(line));
                    }
                }
            }
        }
    }
}
