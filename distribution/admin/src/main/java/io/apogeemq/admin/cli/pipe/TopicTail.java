package io.apogeemq.admin.cli.pipe;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Merges the queues of a topic by the time of storage, in rounds. A round reads each queue to its known end. A broker that
 * fails is left to the next round, so that it does not hold up the others.
 */
final class TopicTail {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration ROUTE_INTERVAL = Duration.ofSeconds(1);

    private final Invocation call;
    private final AdminClient admin;
    private final MessageSelection selection;
    private final MessagePrinter printer;
    private final SortedMap<MessageQueue, QueueTail> tails = new TreeMap<>();
    private final Map<String, String> problems = new TreeMap<>(); // of this round, by broker name
    private final Set<String> awaited = new TreeSet<>(); // the user knows of their problems
    private TopicReader reader;
    private Deadline routeAge;
    private long beginMillis; // of queues that appear later
    private long taken;

    TopicTail(Invocation call, MessageSelection selection, MessagePrinter printer) {
        this.call = call;
        this.admin = AdminClient.over(call.admin().connections(), REQUEST_TIMEOUT);
        this.selection = selection;
        this.printer = printer;
        this.reader = call.admin().reader(selection.topic());
        this.routeAge = Deadline.after(ROUTE_INTERVAL, call.clock());
    }

    void print() {
        warnOfMissingQueues();
        Deadline patience = Deadline.after(PATIENCE, call.clock());
        while (!findBeginning()) {
            awaitNextRound(patience);
        }
        while (true) {
            long before = taken;
            merge(Long.MAX_VALUE, printer::print);
            printer.flush();
            if (!printer.wantsMore()
                    || (!selection.follows()
                            && tails.values().stream().allMatch(QueueTail::isAtEnd))) {
                return;
            }
            if (selection.follows() || taken > before) {
                patience = Deadline.after(PATIENCE, call.clock());
            }
            awaitNextRound(patience);
            if (selection.follows()) {
                extendAll();
            }
        }
    }

    private void warnOfMissingQueues() {
        Set<String> readable = brokers();
        if (readable.isEmpty()) {
            throw new CommandFailed(
                    "topic '%s' has no readable queue; 'mqadmin topicRoute' shows its permissions"
                            .formatted(selection.topic()));
        }
        for (QueueData set : call.admin().topics().route(selection.topic()).queueDatas()) {
            if (!readable.contains(set.brokerName())) {
                call.warn(
                        "warning: the queues on '"
                                + set.brokerName()
                                + "' are closed, and are left out");
            }
        }
        for (String set : call.snapshot().sets().down(any -> true)) {
            call.warn("warning: messages may be missing: replica set '" + set + "' is down");
            if (!selection.follows()) {
                call.exitWith(1); // or a piped copy would look complete
            }
        }
    }

    private Set<String> brokers() {
        return new TreeSet<>(reader.queues().stream().map(MessageQueue::brokerName).toList());
    }

    /** Needs every broker, since any may have the newest messages. One that has failed counts even if it has left the route. */
    private boolean findBeginning() {
        tails.clear();
        beginMillis = selection.sinceMillis();
        Set<String> needed = brokers();
        needed.addAll(awaited);
        long found = 0;
        for (String broker : needed) {
            try {
                found += open(broker);
            } catch (MqException e) {
                putOff(broker, e);
            }
        }
        if (problems.isEmpty() && selection.last().isPresent()) {
            merge(found - selection.last().getAsLong(), (broker, older) -> {});
        }
        return problems.isEmpty();
    }

    /** Returns how many candidates for {@code --last} it has. */
    private long open(String broker) {
        SortedMap<MessageQueue, TopicOffset> ranges = reader.ranges(broker);
        long found = 0;
        for (var entry : ranges.entrySet()) {
            TopicOffset range = entry.getValue();
            if (entry.getKey().equals(ranges.firstKey())) {
                // An empty topic would hide a wrong filter or a missing right.
                selection.pull(reader, entry.getKey(), range.maxOffset(), 1, 1);
            }
            var tail = new QueueTail(entry.getKey(), range, selection, call::warn);
            tail.narrow(reader, selection.sinceMillis());
            if (selection.last().isPresent()) {
                found += tail.keepLast(reader, selection.last().getAsLong());
                beginMillis = Math.max(beginMillis, range.lastUpdateTimestamp());
            }
            if (selection.follows()) {
                tail.noteLandmark(reader);
            }
            tails.put(tail.queue(), tail);
        }
        return found;
    }

    private void merge(long most, BiConsumer<String, MessageExt> receiver) {
        var heads = new PriorityQueue<>(QueueTail.OLDEST_FIRST);
        Set<MessageQueue> readable = Set.copyOf(reader.queues());
        for (QueueTail tail : tails.values()) {
            if (!selection.follows() || readable.contains(tail.queue())) {
                offer(tail, heads);
            }
        }
        for (long left = most; left > 0 && printer.wantsMore() && !heads.isEmpty(); left--) {
            QueueTail tail = heads.remove();
            String broker = tail.queue().brokerName();
            try {
                tail.take(reader).ifPresent(it -> receiver.accept(broker, it));
                taken++;
            } catch (MqException e) {
                putOff(broker, e);
            }
            offer(tail, heads);
        }
    }

    private void offer(QueueTail tail, PriorityQueue<QueueTail> heads) {
        String broker = tail.queue().brokerName();
        if (tail.mustFetch()) {
            printer.flush(); // a filter may search for long
        }
        try {
            if (printer.wantsMore() && !problems.containsKey(broker) && tail.peek(reader)) {
                heads.add(tail);
            }
        } catch (MqException e) {
            putOff(broker, e);
        }
    }

    private void extendAll() {
        Set<MessageQueue> readable = Set.copyOf(reader.queues());
        Set<String> brokers = brokers();
        List<QueueTail> closed = new ArrayList<>(tails.values());
        closed.removeIf(it -> readable.contains(it.queue()));
        for (String broker : brokers) {
            try {
                reader.ranges(broker).forEach((queue, range) -> extend(queue, range, closed));
            } catch (MqException e) {
                putOff(broker, e);
            }
        }
        for (QueueTail tail : closed) {
            tail.markAway();
            if (!brokers.contains(tail.queue().brokerName())) {
                problems.put(tail.queue().brokerName(), "its queues are closed, or it is down");
            }
        }
    }

    private void extend(MessageQueue queue, TopicOffset range, List<QueueTail> closed) {
        QueueTail known = tails.get(queue);
        var added = new QueueTail(queue, range, selection, call::warn);
        Optional<QueueTail> source =
                known == null || known.isReplacedBy(range)
                        ? closed.stream().filter(it -> added.takeOver(reader, it)).findFirst()
                        : Optional.empty();
        if (source.isPresent()) {
            closed.remove(source.get());
            tails.remove(source.get().queue());
            tails.put(queue, added);
        } else if (known == null) {
            added.narrow(reader, beginMillis);
            tails.put(queue, added);
        } else {
            known.extend(reader, range);
        }
    }

    /** Throws what no waiting mends. */
    private void putOff(String broker, MqException failure) {
        if (failure instanceof BrokerRefusedException refusal && !mayPass(refusal)) {
            throw failure;
        }
        problems.put(broker, failure.getMessage());
        tails.values().stream()
                .filter(it -> it.queue().brokerName().equals(broker))
                .forEach(QueueTail::markAway);
    }

    /** A broker learns before the route that a topic or queue is closed or gone. */
    private boolean mayPass(BrokerRefusedException refusal) {
        return switch (refusal.code()) {
            case ResponseCode.TOPIC_NOT_EXIST, ResponseCode.INVALID_PARAMETER -> true;
            case ResponseCode.NO_PERMISSION ->
                    refusal.remark().contains("pulling message is forbidden");
            case ResponseCode.SYSTEM_ERROR -> !tails.isEmpty() && !Asked.isDenial(refusal);
            default -> refusal.category() == ErrorCategory.BUSY;
        };
    }

    private void awaitNextRound(Deadline patience) {
        if (patience.hasPassed()) {
            throw new CommandFailed(
                    "the output is incomplete: " + String.join("; ", problems.values()));
        }
        for (var problem : problems.entrySet()) {
            if (awaited.add(problem.getKey())) {
                call.warn("Waiting for '" + problem.getKey() + "': " + problem.getValue());
            }
        }
        if (awaited.retainAll(problems.keySet()) && awaited.isEmpty()) {
            call.warn("All queues are read again.");
        }
        problems.clear();
        call.pause(PAUSE.toNanos());
        if (Thread.currentThread().isInterrupted()) {
            throw new CommandFailed("interrupted");
        }
        if (routeAge.hasPassed()) {
            // The brokers can be read while no NameServer answers.
            reader =
                    Asked.of(call.nameServers(), () -> admin.reader(selection.topic()))
                            .answer()
                            .orElse(reader);
            routeAge = Deadline.after(ROUTE_INTERVAL, call.clock());
        }
    }
}
