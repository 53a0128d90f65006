package io.apogeemq.console.message;

import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.roster.Lineup;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Reads the queues of a topic backwards, merged by store time, until a page is full or the budget
 * is spent. A queue is read only when it may have the next message.
 *
 * <p>Threads: confined to one request.
 */
final class TopicScan {
    private static final int FIRST_BATCH = 4;
    private static final int MAX_BATCH = 256;
    private static final int BATCH_BYTES = 1 << 20;

    private final TopicReader reader;
    private final Search search;
    private final Budget budget;

    TopicScan(TopicReader reader, Search search, Budget budget) {
        this.reader = reader;
        this.search = search;
        this.budget = budget;
    }

    Found run(Lineup brokers, Optional<QueueWindow> window) {
        QueueRanges all = QueueRanges.of(brokers, search.topic(), reader);
        QueueRanges ranges = window.map(it -> it.clip(search.topic(), all)).orElse(all);
        var lanes = new PriorityQueue<>(Comparator.comparing(Lane::head).reversed());
        ranges.byQueue().forEach((queue, range) -> lanes.add(new Lane(queue, range)));
        lanes.removeIf(Lane::hasEnded);

        Set<String> problems = new LinkedHashSet<>(ranges.problems());
        List<MessageRow> rows = new ArrayList<>();
        Optional<Position> last = Optional.empty();
        long scanned = 0;
        while (!lanes.isEmpty() && rows.size() < search.maxMessages()) {
            // Every page gets ahead, however little its budget allows.
            if (lanes.peek().unread.isEmpty() && last.isPresent() && budget.isSpent()) {
                break;
            }
            Lane lane = lanes.remove();
            if (lane.unread.isEmpty()) {
                try {
                    lane.fill();
                } catch (BrokerRefusedException e) {
                    if (e.code() != ResponseCode.SYSTEM_BUSY) {
                        throw e;
                    }
                    // The archive may be down, while other queues are in the log.
                    problems.add(e.getMessage());
                    continue;
                }
            } else {
                Seen seen = lane.take();
                seen.row().ifPresent(rows::add);
                last = Optional.of(seen.position());
                scanned++;
            }
            if (!lane.hasEnded()) {
                lanes.add(lane);
            }
        }
        return new Found(
                rows,
                scanned,
                lanes.isEmpty() ? Optional.empty() : last.map(Position::text),
                List.copyOf(problems));
    }

    private record Seen(Position position, Optional<MessageRow> row) {}

    /** One queue, from its end towards its beginning. */
    private final class Lane {
        private final MessageQueue queue;
        private final long begin;
        private final Deque<Seen> unread = new ArrayDeque<>();
        private long end; // behind the next message to pull
        private Position bound; // no message that is left comes later
        private boolean mustSeek;
        private int batch = FIRST_BATCH;
        private long largestBytes; // in the last batch
        private boolean isBatchDropped;

        Lane(MessageQueue queue, TopicOffset range) {
            this.queue = queue;
            this.begin = range.minOffset();
            this.end = range.maxOffset();
            long newest =
                    range.lastUpdateTimestamp() > 0 ? range.lastUpdateTimestamp() : Long.MAX_VALUE;
            this.mustSeek =
                    search.latestMillis() < Long.MAX_VALUE && newest >= search.latestMillis();
            this.bound = at(Math.min(newest, search.latestMillis()), Long.MAX_VALUE);
        }

        Position head() {
            return unread.isEmpty() ? bound : unread.getLast().position();
        }

        boolean hasEnded() {
            return unread.isEmpty() && (end <= begin || bound.storeMillis() < search.fromMillis());
        }

        Seen take() {
            return unread.removeLast();
        }

        void fill() {
            if (mustSeek) {
                end = Math.min(end, seek());
                mustSeek = false;
            }
            long from = Math.max(begin, end - batch);
            Position boundBefore = bound;
            largestBytes = 1;
            isBatchDropped = false;
            reader.read(queue, from, end, this::examine);
            if (isBatchDropped) { // its newest messages, which come first, were not examined
                unread.clear();
                bound = boundBefore;
                batch = 1;
                return;
            }
            end = from;
            int fitting = (int) (BATCH_BYTES / largestBytes);
            batch = Math.max(1, Math.min(Math.min(2 * batch, MAX_BATCH), fitting));
        }

        /** Returns whether to read on. A small batch may inflate to many times the budget. */
        private boolean examine(MessageExt message) {
            add(new LocatedMessage(queue.brokerName(), message));
            long inflated = search.inflatedBytes().getAsLong();
            budget.spend(message);
            budget.spendBytes(inflated);
            largestBytes = Math.max(largestBytes, message.storedBytes() + inflated);
            isBatchDropped |= inflated > 0 && batch > 1 && budget.isSpent();
            return !isBatchDropped;
        }

        private void add(LocatedMessage located) {
            Position position = Position.of(located);
            if (position.compareTo(bound) < 0) {
                bound = position;
            }
            if (search.covers(position)) {
                Optional<MessageRow> row = search.row(located);
                row.ifPresent(it -> budget.spendOnRow(located.message()));
                unread.addLast(new Seen(position, row));
            }
        }

        /** One more than needed, since RocketMQ 4 answers with the nearest message. */
        private long seek() {
            return search.before()
                    .filter(
                            cursor ->
                                    cursor.equals(at(search.latestMillis(), cursor.queueOffset())))
                    .map(Position::queueOffset)
                    .orElseGet(() -> reader.offsetAt(queue, search.latestMillis() + 1) + 1);
        }

        private Position at(long storeMillis, long queueOffset) {
            return new Position(storeMillis, queue.brokerName(), queue.queueId(), queueOffset);
        }
    }
}
