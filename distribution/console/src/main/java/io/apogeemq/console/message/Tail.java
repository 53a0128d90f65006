package io.apogeemq.console.message;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Follows the ends of the queues of a topic. It never falls behind: what a round has no room for is
 * skipped and counted.
 *
 * <p>Threads: confined to one stream.
 */
final class Tail {
    static final Duration INTERVAL = Duration.ofMillis(500);
    private static final int MAX_READ = 2_000;
    private static final int MAX_READ_BYTES = 8 << 20;

    /**
     * What has arrived since the round before, oldest first.
     *
     * @param skipped messages that were not read, and matching ones above the rate
     */
    public record Round(List<MessageRow> messages, long skipped, List<String> problems) {
        boolean hasArrivals() {
            return !messages.isEmpty() || skipped > 0;
        }
    }

    private final AdminClient admin;
    private final Roster roster;
    private final String topic;
    private final Predicate<MessageExt> filter;
    private final int maxShown;
    private final boolean withContent;
    private final long beganMillis = System.currentTimeMillis();
    private final Map<MessageQueue, Long> nextOffsets = new HashMap<>();

    // Of the current round.
    private final List<MessageRow> rows = new ArrayList<>();
    private long skipped;

    /** Begins at the present ends of the queues. */
    Tail(
            AdminClient admin,
            Roster roster,
            String topic,
            Predicate<MessageExt> filter,
            int messagesPerSecond,
            boolean withContent) {
        this.admin = admin;
        this.roster = roster;
        this.topic = topic;
        this.filter = filter;
        this.maxShown = (int) Math.max(1, messagesPerSecond * INTERVAL.toMillis() / 1000);
        this.withContent = withContent;
        QueueRanges.of(roster.of(topic), topic, admin.reader(topic))
                .byQueue()
                .forEach((queue, range) -> nextOffsets.put(queue, range.maxOffset()));
    }

    /** Never fails: a broker may return, and a topic may be created again. */
    Round next() {
        return next(Runnable::run);
    }

    /** @param withRoom runs the reading of messages, if there are any */
    Round next(Executor withRoom) {
        skipped = 0;
        List<String> problems = new ArrayList<>();
        try {
            TopicReader reader = admin.reader(topic); // with the present masters and queues
            QueueRanges ranges = QueueRanges.of(roster.of(topic), topic, reader);
            problems.addAll(ranges.problems());
            read(reader, ranges.byQueue(), withRoom);
        } catch (MqException | HttpError e) {
            problems.add(e.getMessage());
        }
        rows.sort(Comparator.comparingLong(MessageRow::storeTimestamp));
        int surplus = Math.max(0, rows.size() - maxShown);
        List<MessageRow> shown = List.copyOf(rows.subList(surplus, rows.size()));
        rows.clear();
        return new Round(shown, skipped + surplus, problems);
    }

    private void read(
            TopicReader reader, Map<MessageQueue, TopicOffset> ranges, Executor withRoom) {
        List<MessageQueue> grown = new ArrayList<>();
        ranges.forEach(
                (queue, range) -> {
                    long next =
                            nextOffsets.computeIfAbsent(
                                    queue, it -> firstOffset(reader, it, range));
                    nextOffsets.put(queue, Math.min(next, range.maxOffset())); // it can shrink
                    if (next < range.maxOffset()) {
                        grown.add(queue);
                    }
                });
        Collections.shuffle(grown); // so that a spent budget does not always hit the same ones
        if (!grown.isEmpty()) {
            withRoom.execute(() -> read(reader, ranges, grown));
        }
    }

    private void read(
            TopicReader reader, Map<MessageQueue, TopicOffset> ranges, List<MessageQueue> grown) {
        var budget = new Budget(MAX_READ, MAX_READ_BYTES, INTERVAL.multipliedBy(4));
        for (MessageQueue queue : grown) {
            read(
                    reader,
                    queue,
                    ranges.get(queue).maxOffset(),
                    Math.max(1, MAX_READ / grown.size()),
                    budget);
        }
    }

    /** Of a queue that was added, or whose broker was down at the start. */
    private long firstOffset(TopicReader reader, MessageQueue queue, TopicOffset range) {
        return range.lastUpdateTimestamp() < beganMillis
                ? range.maxOffset()
                : reader.offsetAt(queue, beganMillis);
    }

    private void read(TopicReader reader, MessageQueue queue, long end, int share, Budget budget) {
        if (!budget.isSpent()) {
            reader.read(
                    queue,
                    Math.max(nextOffsets.get(queue), end - share),
                    end,
                    message -> {
                        skipped += message.queueOffset() - nextOffsets.get(queue);
                        nextOffsets.put(queue, message.queueOffset() + 1);
                        budget.spend(message);
                        if (filter.test(message)) {
                            var located = new LocatedMessage(queue.brokerName(), message);
                            rows.add(MessageRow.of(located, withContent));
                            budget.spendOnRow(message);
                        }
                        return !budget.isSpent();
                    });
        }
        skipped += end - nextOffsets.put(queue, end);
    }
}
