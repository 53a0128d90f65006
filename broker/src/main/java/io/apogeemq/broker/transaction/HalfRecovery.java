package io.apogeemq.broker.transaction;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.redelivery.CopiedSources;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.TimeBoundary;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the open transactions at a start, also in a store that RocketMQ has used:
 *
 * <ol>
 *   <li>all half messages from the saved offset on are open,
 *   <li>except those that an op record names or {@link OpSummary sums up},
 *   <li>those that have a copy in the log, which a crash can leave without an op record,
 *   <li>and those of which RocketMQ has stored another copy, as it does whenever it asks a producer.
 * </ol>
 *
 * <p>Threads: the one that starts the broker.
 */
final class HalfRecovery {
    private static final Logger log = LoggerFactory.getLogger(HalfRecovery.class);

    /** Only a lost file of offsets leaves more; the table would need too much memory. */
    private static final int MOST_HALVES = 1 << 26;

    private final MessageStore store;
    private final ConsumerOffsets offsets;
    private final HalfMessages halves;
    private final OpRecords opRecords;

    private long summedUpBelow; // physical offset; older op records say nothing new
    private long lastEnded = HalfMessages.NONE; // queue offset

    HalfRecovery(
            MessageStore store, ConsumerOffsets offsets, HalfMessages halves, OpRecords opRecords) {
        this.store = store;
        this.offsets = offsets;
        this.halves = halves;
        this.opRecords = opRecords;
    }

    /**
     * Fills the table of half messages.
     *
     * @param recordedBelow physical offset below which each copy has an op record
     */
    void run(long recordedBelow) {
        long end = store.maxOffset(TopicName.TRANSACTION_HALF, 0);
        long from = saved(TopicName.TRANSACTION_HALF, end);
        if (end - from > MOST_HALVES) {
            log.error(
                    "too many half messages to look at: transactions older than the last {} are no"
                            + " longer open, their messages are still in {}",
                    MOST_HALVES,
                    TopicName.TRANSACTION_HALF);
            from = end - MOST_HALVES;
        }
        halves.load(from, end);
        if (from < end) {
            readOps(firstOp(from));
            findCopies(recordedBelow);
            log.info("open transactions found count={} queueOffset={}", halves.openCount(), from);
        }
    }

    /** A power cut can keep the saved op offset and take the half offset that belongs to it. */
    private long firstOp(long firstHalf) {
        String topic = TopicName.TRANSACTION_OP;
        long stored = store.storeTimestamp(TopicName.TRANSACTION_HALF, 0, firstHalf);
        long at = store.physicalOffset(TopicName.TRANSACTION_HALF, 0, firstHalf);
        long then = store.timeline().orderedTime(at, stored);
        long sinceThen = Math.max(0, store.offsetByTime(topic, 0, then, TimeBoundary.LOWER));
        return Math.min(sinceThen, saved(topic, store.maxOffset(topic, 0)));
    }

    private long saved(String topic, long end) {
        long saved = Math.max(offsets.committed(OpRecords.GROUP, topic, 0), 0);
        return Math.min(Math.max(saved, store.minOffset(topic, 0)), end);
    }

    /** Reads backwards, until a summary stands for the rest. */
    private void readOps(long first) {
        String topic = TopicName.TRANSACTION_OP;
        long end = store.maxOffset(topic, 0);
        for (long to = end;
                to > first && store.physicalOffset(topic, 0, to - 1) >= summedUpBelow; ) {
            long from = Math.max(first, to - Math.max(OpRecords.RECORDS_PER_SUMMARY, end - to));
            store.queues()
                    .cursor(topic, 0, from)
                    .readTo(to, () -> true, found -> found.slices().forEach(this::apply));
            to = from;
        }
        opRecords.found(first, lastEnded);
    }

    private void apply(MappedSlice slice) {
        for (SourceRecord record : SourceRecord.allOf(slice)) {
            String[] numbers = body(record).split(",");
            for (String number : numbers) {
                try {
                    long half = Long.parseLong(number.strip());
                    if (numbers.length == 1 && isLaterThan(record, half)) {
                        continue;
                    }
                    halves.setEnded(half);
                    lastEnded = Math.max(lastEnded, half);
                } catch (NumberFormatException e) {
                    log.warn(
                            "not the offset of a half message, ignored physicalOffset={} text={}",
                            record.physicalOffset(),
                            number);
                }
            }
            OpSummary.parse(record.property(OpSummary.PROPERTY)).ifPresent(it -> apply(it, record));
        }
    }

    private void apply(OpSummary summary, SourceRecord op) {
        long lastHalfAt = store.physicalOffset(TopicName.TRANSACTION_HALF, 0, summary.below() - 1);
        if (summary.below() > halves.end() || lastHalfAt > op.physicalOffset()) {
            return; // a power cut has taken its half messages, and others may have their offsets
        }
        for (long at = halves.nextOpen(0);
                at != HalfMessages.NONE && at < summary.below();
                at = halves.nextOpen(at + 1)) {
            if (summary.hasEnded(at)) {
                halves.setEnded(at);
            }
        }
        lastEnded = Math.max(lastEnded, summary.below() - 1);
        summedUpBelow = Math.max(summedUpBelow, lastHalfAt);
    }

    /** A power cut can keep the record of a rollback and lose its half message, whose offset another one gets. */
    private boolean isLaterThan(SourceRecord op, long half) {
        long physicalOffset =
                halves.isOpen(half) ? store.physicalOffset(TopicName.TRANSACTION_HALF, 0, half) : 0;
        return physicalOffset > op.physicalOffset() && physicalOffset != Long.MAX_VALUE;
    }

    private static String body(SourceRecord record) {
        return StandardCharsets.US_ASCII.decode(record.body()).toString();
    }

    private void findCopies(long recordedBelow) {
        long first = halves.nextOpen(0);
        if (first == HalfMessages.NONE) {
            return;
        }
        HalfReader reader = new HalfReader(store);
        long copiesFrom =
                Math.max(recordedBelow, store.physicalOffset(TopicName.TRANSACTION_HALF, 0, first));
        CopiedSources copied = new CopiedSources(store, copiesFrom);
        halves.setCopiesFrom(copiesFrom);
        Set<HalfRecord.Identity> storedAgain = new HashSet<>();
        Consumer<HalfRecord> look = half -> lookAt(half, copied, storedAgain);
        for (long at = halves.end() - 1; at >= first; at--) {
            if (halves.isOpen(at)) {
                // Without the wait, one that has a copy would stay open, and be committed twice.
                reader.readWaiting(at, look);
            }
        }
    }

    private void lookAt(
            HalfRecord half, CopiedSources copied, Set<HalfRecord.Identity> storedAgain) {
        long queueOffset = half.record().queueOffset();
        boolean isEnded =
                copied.contains(half.record().physicalOffset())
                        || storedAgain.contains(half.identity());
        if (half.isMoved()) {
            storedAgain.add(half.identity());
        }
        if (isEnded) {
            halves.claim(queueOffset);
            halves.finish(queueOffset, HalfState.ENDED, 0); // gets an op record now
        } else {
            halves.setChecks(queueOffset, half.checks());
        }
    }
}
