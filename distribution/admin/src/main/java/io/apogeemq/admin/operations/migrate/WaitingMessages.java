package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.growth.QueueRanges;
import io.apogeemq.admin.operations.migrate.Leftovers.Kind;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.PulledMessages;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.ConsumeQueueEntries;
import io.apogeemq.remoting.protocol.admin.QueryConsumeQueueRequestHeader;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * The messages that wait in the internal topics of one of Apache's brokers: transactions, delay levels, timers and pops.
 * Of a 4.9 broker it asks only what that knows. Threads: confined to one.
 */
public final class WaitingMessages {
    private static final long POP_TAG = "ck".hashCode();
    private static final Set<Long> ACK_TAGS =
            Set.of((long) "ack".hashCode(), (long) "bAck".hashCode());
    private static final String TIMERS = TopicName.TIMER_WHEEL;

    private final OldBroker broker;
    private final Member member;
    private final BrokerContents contents;
    private final String reviveTopic;

    public WaitingMessages(OldBroker broker) {
        this.broker = broker;
        this.member = broker.member();
        this.contents = member.contents();
        this.reviveTopic = TopicName.REVIVE_LOG_PREFIX + broker.settings().get("brokerClusterName");
    }

    /** In the order in which a message passes them, so that one that moves on meanwhile is counted in its next place. */
    public void addTo(Leftovers found) {
        for (String key :
                List.of(
                        "popConsumerKVServiceEnable",
                        "popConsumerKVServiceInit",
                        "timerRocksDBEnable",
                        "transRocksDBEnable")) {
            found.add(
                    Kind.ROCKS_DB,
                    broker.isOn(key) ? 1 : 0,
                    "with " + key + " it may have work in RocksDB, which can't be counted");
        }
        // The broker passes ended transactions only when it checks, once a minute by default.
        long open =
                behind(TopicName.TRANSACTION_HALF, broker.ownOffset(TopicName.TRANSACTION_HALF, 0));
        found.add(
                Kind.TRANSACTIONS,
                open,
                "up to " + open + " transactions are open, or have ended since its last check");
        long givenUp = behind(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0);
        found.add(Kind.DEAD_LETTERS, givenUp, "it has given up " + givenUp + " transactions");

        Map<Integer, Long> delivered = contents.delayOffsets();
        String levels = broker.settings().getOrDefault("messageDelayLevel", "").strip();
        var ranges =
                QueueRanges.stored(
                        contents,
                        broker.name(),
                        TopicName.SCHEDULE,
                        levels.split("\\s+", -1).length,
                        Map.of());
        long delayed = QueueRanges.unread(ranges, it -> delivered.get(it.queueId() + 1));
        found.add(
                Kind.TIMERS, delayed, delayed + " delayed messages or retries wait for their time");
        if (broker.settings().containsKey("timerWheelEnable")) {
            long timed = timers();
            found.add(Kind.TIMERS, timed, "up to " + timed + " timed messages wait for their time");
        }
        long pops = pops();
        found.add(Kind.POPS, pops, "up to " + pops + " pops are not settled");
    }

    private long behind(String topic, long offset) {
        return Math.max(
                0, contents.nextOffset(topic, 0) - Math.max(offset, contents.minOffset(topic, 0)));
    }

    /** The pops whose messages would come again unless they were acknowledged. Those in RocksDB are not among them. */
    long pops() {
        if (!broker.settings().containsKey("reviveQueueNum")) {
            return 0;
        }
        // A pop is a timer first.
        long end = contents.nextOffset(TIMERS, 0);
        long sum =
                end == 0
                        ? 0
                        : popsIn(TIMERS, 0, end - member.status("timerOffsetBehind"), end)
                                + timersOfPops();
        for (var queue : contents.queues(reviveTopic).entrySet()) {
            int id = queue.getKey().queueId();
            // The reader stays at the last pop that it has settled, so acknowledgements may follow
            // for good.
            long from =
                    Math.max(queue.getValue().minOffset(), broker.ownOffset(reviveTopic, id) + 1);
            sum += popsIn(reviveTopic, id, from, queue.getValue().maxOffset());
        }
        return sum;
    }

    private long popsIn(String topic, int queueId, long from, long end) {
        long[] count = {0};
        LongPredicate isPop =
                topic.equals(TIMERS) ? it -> it == POP_TAG : it -> !ACK_TAGS.contains(it);
        forEachOffset(topic, queueId, from, end, isPop, any -> count[0]++);
        return count[0];
    }

    private long timersOfPops() {
        return broker.isOn("timerWheelEnable") ? Math.max(0, contents.timersOf(reviveTopic)) : 0;
    }

    /** Apache's broker lowers its count for each recall, also for a repeated one. So only the records can show that none waits. */
    private long timers() {
        long stored = behind(TIMERS, 0);
        if (stored == 0 || !broker.isOn("timerWheelEnable")) {
            return stored;
        }
        long counted = member.status("timerCongestNum") - timersOfPops();
        if (counted > 0) {
            return counted;
        }
        return Asked.of(broker.name(), this::readTimers).answer().orElse(stored);
    }

    private long readTimers() {
        // Pops may be most of the records. A timer with one of their tags escapes the count only
        // through a recall.
        var scan = new TimerScan(it -> it != POP_TAG && !ACK_TAGS.contains(it));
        return (scan.recalls.isEmpty() ? scan : new TimerScan(any -> true)).waiting();
    }

    /** An entry that the broker does not list counts as one with such a tag. */
    private void forEachOffset(
            String topic,
            int queueId,
            long from,
            long end,
            LongPredicate hasTag,
            LongConsumer use) {
        for (long at = Math.max(0, from); at < end; ) {
            int count = (int) Math.min(end - at, ConsumeQueueEntries.MAX_ENTRIES);
            var asked = new QueryConsumeQueueRequestHeader(topic, queueId, at, count, "");
            var entries = contents.entries(asked).entries();
            for (int i = 0; i < (entries.isEmpty() ? count : entries.size()); i++, at++) {
                if (entries.isEmpty() || hasTag.test(entries.get(i).tagsCode())) {
                    use.accept(at);
                }
            }
        }
    }

    private record Timer(String topic, String key, long dueMillis) {}

    /** Reads the timers and the recalls that the broker has not passed yet. */
    private final class TimerScan {
        private final Set<Timer> timers = new HashSet<>(); // a far one is stored again and again
        private final Set<Timer> recalls = new HashSet<>();
        private final long passedSecond = contents.timerProgress().second();
        private final long end = contents.nextOffset(TIMERS, 0);
        private final long takenIn = end - member.status("timerOffsetBehind");
        private long next;
        private long unreadable;

        TimerScan(LongPredicate hasTag) {
            forEachOffset(TIMERS, 0, contents.minOffset(TIMERS, 0), end, hasTag, this::read);
        }

        private void read(long offset) {
            if (offset >= next) {
                PulledMessages pulled = contents.pull(TIMERS, 0, offset);
                pulled.messages().forEach(this::take);
                if (pulled.messages().isEmpty()) {
                    unreadable++;
                } else {
                    next = pulled.nextOffset();
                }
            }
        }

        private void take(MessageExt record) {
            String topic = record.property(PropertyKeys.REAL_TOPIC).orElse("");
            String due = record.property(PropertyKeys.TIMER_OUT_MS).orElse("");
            long dueMillis = due.matches("\\d{1,18}") ? Long.parseLong(due) : 0;
            if (topic.equals(reviveTopic)
                    || (dueMillis / 1000 < passedSecond && record.queueOffset() < takenIn)) {
                return;
            }
            // With appendTopicForTimerDeleteKey, a recall names "topic+key".
            record.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY)
                    .map(it -> it.startsWith(topic + '+') ? it.substring(topic.length() + 1) : it)
                    .ifPresentOrElse(
                            key -> recalls.add(new Timer(topic, key, dueMillis)),
                            () -> timers.add(new Timer(topic, record.msgId(), dueMillis)));
        }

        long waiting() {
            return unreadable + timers.stream().filter(it -> !recalls.contains(it)).count();
        }
    }
}
