package io.apogeemq.broker.delay;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Counts the messages that wait in internal topics. It never counts too few: a record that it can't read
 * in time counts.
 *
 * <p>Threads: admin; reads the log.
 */
public final class DelayedCount {
    private static final Duration READ_TIME = Duration.ofMillis(1500); // mqadmin waits 5 s for all
    private static final Duration SEARCH_TIME = Duration.ofMillis(500);

    /** How far the timers were searched for a topic without a match. */
    private record Search(long timersFrom, long nextSecond) {}

    private final MessageStore store;
    private final Clock clock;
    private final Deliveries deliveries;
    private final TimerAdmin listed;
    private final Map<String, Search> searches = new ConcurrentHashMap<>(); // by topic

    DelayedCount(FeatureHost host, Deliveries deliveries, TimerAdmin listed) {
        this.store = host.store();
        this.clock = host.clock();
        this.deliveries = deliveries;
        this.listed = listed;
    }

    /** A search of many timers goes on with the next call. */
    Stream<Work> work(Holdings.Scope scope) {
        // A timer that is put off while the list is read comes back behind this offset.
        Search search =
                Objects.requireNonNullElse(
                        searches.remove(scope.topic()), new Search(timersFrom(), 0));
        Deadline deadline = Deadline.after(SEARCH_TIME, clock);
        long found;
        long next = search.nextSecond;
        do {
            var page =
                    listed.find(
                            new ListTimersRequestHeader(scope.topic(), next, Integer.MAX_VALUE),
                            Rights.ALL);
            found = page.timers().size();
            found = scope.isAll() && found > 0 ? Math.max(found, page.waiting()) : found;
            next = page.nextSecond();
        } while (found == 0 && next != WaitingTimerList.END && !deadline.hasPassed());
        if (found == 0 && next != WaitingTimerList.END) {
            searches.put(scope.topic(), new Search(search.timersFrom, next));
            return Stream.of(Work.of(Work.Fate.AWAITED, 1, "the timers are being searched"));
        }
        long count = found + unlisted(scope, search.timersFrom);
        return Stream.of(
                Work.of(
                        Work.Fate.AWAITED,
                        count,
                        count + " delayed messages or retries are not due yet"));
    }

    void forget(String topic) {
        searches.remove(topic);
    }

    /** All timers below this queue offset are taken in. */
    private long timersFrom() {
        long end = store.maxOffset(TopicName.TIMER_WHEEL, 0);
        return Math.max(0, end - deliveries.timers().notTakenIn());
    }

    /** Those that LIST_TIMERS does not show by default: in delay levels, and timers from this queue offset on. */
    private long unlisted(Holdings.Scope scope, long timersFrom) {
        String topic = scope.topic();
        Deadline deadline = Deadline.after(READ_TIME, clock);

        Map<Integer, Long> delivered = deliveries.progress().offsetTable();
        int levels = store.queueCounts().getOrDefault(TopicName.SCHEDULE, 0);
        long count = 0;
        for (int queueId = 0; queueId < levels; queueId++) {
            long from = delivered.getOrDefault(queueId + 1, 0L);
            count +=
                    count(TopicName.SCHEDULE, queueId, from, topic, scope.closedMillis(), deadline);
        }
        // Last, and also behind the closing: a full disk turns delayed messages into timers.
        return count + count(TopicName.TIMER_WHEEL, 0, timersFrom, topic, Long.MAX_VALUE, deadline);
    }

    /** Of those in a queue from an offset on, the ones for a topic; empty: for any. */
    public long count(
            String waitingIn,
            int queueId,
            long from,
            String topic,
            long storedUntil,
            Deadline deadline) {
        long end = store.nextOffset(waitingIn, queueId);
        long offset = Math.max(from, store.minOffset(waitingIn, queueId));
        long count = 0;
        for (; offset < end && !topic.isEmpty() && !deadline.hasPassed(); offset++) {
            long physicalOffset = store.physicalOffset(waitingIn, queueId, offset);
            try (MappedSlice slice = store.record(physicalOffset).orElse(null)) {
                if (slice == null) {
                    break;
                }
                SourceRecord message = SourceRecord.of(slice);
                if (message.storeTimestamp() > storedUntil
                        && !store.hasClockSteppedSince(physicalOffset)) {
                    return count;
                }
                if (message.property(PropertyKeys.REAL_TOPIC).equals(topic)) {
                    count++;
                }
            }
        }
        return count + Math.max(0, end - offset);
    }
}
