package io.apogeemq.broker.redrive;

import io.apogeemq.broker.copy.CopiedSources;
import io.apogeemq.broker.copy.Copy;
import io.apogeemq.broker.copy.MessageCopier;
import io.apogeemq.broker.copy.SourceRecord;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One redrive: copies the selected dead letters of a group, oldest first.
 *
 * <p>Its status is recorded when everything that it counts is on disk. After a crash the copies
 * behind the last record show what else was sent.
 *
 * <p>Threads: one turn at a time, on any thread that may wait for the disk; any may read the status
 * and stop it.
 */
final class RedriveRun {
    private static final Logger log = LoggerFactory.getLogger(RedriveRun.class);

    private static final int MESSAGES_PER_TURN = 100;
    private static final int BYTES_PER_TURN = 1 << 20;
    private static final int TURNS_PER_SECOND = 10;
    private static final long RETRY_MILLIS = 1000;
    private static final long FLUSH_POLL_MILLIS = 20;

    private static final byte[] FROM =
            PropertyKeys.REDRIVEN_FROM.getBytes(StandardCharsets.US_ASCII);

    private static final byte[] MESSAGE_ID =
            PropertyKeys.REDRIVEN_MESSAGE_ID.getBytes(StandardCharsets.US_ASCII);

    /** What is only true of a message while it is retried, or dead. */
    private static final List<String> REMOVED =
            List.of(
                    PropertyKeys.DELAY,
                    PropertyKeys.REAL_TOPIC,
                    PropertyKeys.REAL_QUEUE_ID,
                    PropertyKeys.RETRY_TOPIC,
                    PropertyKeys.ORIGIN_MESSAGE_ID,
                    PropertyKeys.RECONSUME_TIME,
                    PropertyKeys.MAX_RECONSUME_TIMES,
                    PropertyKeys.CONSUME_START_TIME,
                    PropertyKeys.FIRST_POP_TIME,
                    PropertyKeys.DLQ_ORIGIN_TOPIC,
                    PropertyKeys.DLQ_ORIGIN_MESSAGE_ID);

    private final RedriveOrder order;
    private final String deadLetters;
    private final MessageStore store;
    private final MessageCopier copier;
    private final RedriveTargets targets;
    private final RedriveJournal journal;
    private final CopiedSources earlier;
    private final long mostUncountedBytes;
    private final AppendReceipt receipt = new AppendReceipt();

    private volatile RedriveStatus status; // written during a turn
    private volatile boolean isStopped;
    private RedriveStatus unrecorded; // null: none
    private long logEnd; // when it was taken; flushed before it is recorded
    private long passedOffset = -1; // physical offset of the last dead letter that is done
    private int appended; // copies in this turn
    private boolean isClosed;

    /**
     * @param earlier what earlier processes sent, though the status may not count it
     * @param mostUncountedBytes growth of the log after which the progress is recorded
     */
    RedriveRun(
            RedriveStatus status,
            MessageStore store,
            MessageCopier copier,
            RedriveTargets targets,
            RedriveJournal journal,
            CopiedSources earlier,
            long mostUncountedBytes) {
        this.order = status.order();
        this.deadLetters = GroupName.deadLetterTopic(order.group());
        this.status = status;
        this.store = store;
        this.copier = copier;
        this.targets = targets;
        this.journal = journal;
        this.earlier = earlier;
        this.mostUncountedBytes = mostUncountedBytes;
        this.logEnd = status.copiesFrom();
    }

    /** Whether a copy was made by a redrive of these dead letters. */
    static boolean isRedriven(RecordScanner copy, String deadLetters, MessageStore store) {
        if (copy.propertiesBytes()
                > MessageProperties.MAX_BYTES / 2) { // it may have had no room to say so
            return read(store, copy.sourceOffset(), SourceRecord::topic)
                            .orElse("")
                            .equals(deadLetters)
                    && read(store, copy.physicalOffset(), SourceRecord::reconsumeTimes).orElse(-1)
                            == 0;
        }
        return copy.property(FROM).equals(deadLetters)
                && copy.property(MESSAGE_ID)
                        .endsWith(String.format("%016X", copy.sourceOffset())); // else its retry
    }

    private static <T> Optional<T> read(
            MessageStore store, long physicalOffset, Function<SourceRecord, T> field) {
        try (MappedSlice slice = store.record(physicalOffset).orElse(null)) {
            return Optional.ofNullable(slice).map(SourceRecord::of).map(field);
        }
    }

    RedriveStatus status() {
        return status;
    }

    /** Ends the redrive soon. */
    void stop() {
        isStopped = true;
    }

    /** Waits for the current turn; others do nothing. The next start continues. */
    synchronized void close() {
        isClosed = true;
    }

    /** Does a bounded part, and returns the milliseconds until the next one. */
    synchronized long turn() {
        if (isClosed) {
            return RETRY_MILLIS;
        }
        long wait = unrecorded == null ? 0 : record();
        if (wait > 0 || !status.isRunning()) {
            return wait;
        }
        if (isStopped || status.nextOffset() >= status.endOffset()) {
            unrecorded = snapshot().ended(store.now());
            return 0;
        }
        if (!order.dryRun() && store.offsets().max() - logEnd > mostUncountedBytes) {
            unrecorded = snapshot();
        }
        return sendSome();
    }

    /**
     * The status to be recorded. Copies of an earlier process are counted when the last of their
     * dead letters has been passed.
     */
    private RedriveStatus snapshot() {
        logEnd = store.offsets().max();
        return passedOffset >= earlier.last() ? status.countedBelow(logEnd) : status;
    }

    /** Returns 0 if that is done, or the milliseconds until the next attempt. */
    private long record() {
        if (!order.dryRun()) {
            if (store.flushed().value() < logEnd) {
                return FLUSH_POLL_MILLIS;
            }
            if (!journal.append(unrecorded).isStored()) {
                return RETRY_MILLIS;
            }
        }
        if (!unrecorded.isRunning()) {
            status = unrecorded;
            log.info(
                    "redrive ended id={} group={} complete={} sent={} skipped={} dryRun={}",
                    status.id(),
                    order.group(),
                    status.complete(),
                    status.sent(),
                    status.skipped(),
                    order.dryRun());
        }
        unrecorded = null;
        return 0;
    }

    private long sendSome() {
        ReadResult result =
                store.read(
                        new ReadRequest(
                                deadLetters,
                                0,
                                status.nextOffset(),
                                MESSAGES_PER_TURN,
                                BYTES_PER_TURN,
                                EntryFilter.ALL));
        if (result instanceof ReadResult.Found found) {
            try (found) {
                return send(
                        found.slices().stream()
                                .flatMap(slice -> SourceRecord.allOf(slice).stream())
                                .toList());
            }
        }
        if (result instanceof ReadResult.NoMatchUntil damaged) {
            status = status.passed(damaged.nextOffset());
        } else if (result instanceof ReadResult.OutOfRange range
                && range.minOffset() > status.nextOffset()) {
            status = status.passed(range.minOffset()); // retention has deleted some
        } else {
            status = status.passed(status.endOffset()); // the topic was deleted
        }
        return 0;
    }

    /** Sends the selected ones, until the rate is reached or the store refuses. */
    private long send(List<SourceRecord> letters) {
        int most = Math.max(1, order.messagesPerSecond() / TURNS_PER_SECOND);
        RedriveStatus after = status;
        boolean isRefused = false;
        long last = passedOffset;
        appended = 0;
        try {
            for (SourceRecord letter : letters) {
                if (letter.queueOffset() >= after.endOffset()) {
                    after = after.passed(after.endOffset());
                    break;
                }
                RedriveStatus before = after;
                after =
                        isSelected(letter)
                                ? send(letter, before)
                                : before.passed(letter.queueOffset() + 1);
                isRefused = after.nextOffset() == before.nextOffset();
                last = isRefused ? last : letter.physicalOffset();
                if (isRefused || appended >= most) {
                    break;
                }
            }
        } finally { // also if a letter can't be read: what is staged will be in the log
            store.publish();
            status = after;
            passedOffset = last;
        }
        return isRefused ? RETRY_MILLIS : appended * 1000L / order.messagesPerSecond();
    }

    /** Sends a dead letter or skips it; returns the same status if it must be tried again. */
    private RedriveStatus send(SourceRecord letter, RedriveStatus before) {
        long next = letter.queueOffset() + 1;
        String target = target(letter);
        String problem = targets.problem(target);
        if (!problem.isEmpty()) {
            return before.skippedBefore(next, problem);
        }
        if (order.dryRun() || earlier.contains(letter.physicalOffset())) {
            return before.sentBefore(next);
        }
        copier.stage(copy(letter, target), receipt);
        if (receipt.isStored()) {
            appended++;
            return before.sentBefore(next);
        }
        return receipt.reason().isAboutMessage()
                ? before.skippedBefore(next, receipt.detail())
                : before;
    }

    private boolean isSelected(SourceRecord letter) {
        return order.filter()
                .matches(letter.properties(), letter.offsetId(), letter.storeTimestamp());
    }

    private String target(SourceRecord letter) {
        return order.target().isEmpty() ? origin(letter) : order.target();
    }

    /** A dead letter that had no room for the name of its topic is a copy of a message there. */
    private String origin(SourceRecord letter) {
        String named = DeadLetterFilter.originTopic(letter.properties());
        return named.isEmpty() && letter.isCopy()
                ? read(store, letter.sourceOffset(), SourceRecord::topic).orElse("")
                : named;
    }

    /** A copy that can go through all retries again. */
    private Copy copy(SourceRecord letter, String target) {
        Copy copy = Copy.of(letter, target, targets.queue(target, letter.queueOffset()));
        for (String name : REMOVED) {
            copy = copy.without(name);
        }
        String origin = TopicName.isRetry(target) ? origin(letter) : "";
        if (!origin.isEmpty()) {
            copy = copy.with(PropertyKeys.RETRY_TOPIC, origin); // the topic that consumers see
        }
        return copy.with(PropertyKeys.REDRIVEN_FROM, deadLetters)
                .with(PropertyKeys.REDRIVEN_MESSAGE_ID, letter.offsetId())
                .trimmedFully()
                .withReconsumeTimes(0);
    }
}
