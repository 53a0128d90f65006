package io.apogeemq.store.verify;

import io.apogeemq.common.io.SafePath;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.commitlog.LogPeek;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.DispatchRecord;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.queue.RecordPlaces;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Compares every ConsumeQueue with the log in two passes: first each record with its entry, then
 * the entries without a record.
 *
 * <p>Memory: a small object per queue, and up to 8 MiB of entries for recently used queues.
 */
final class QueueCheck implements DerivedCheck {

    private static final int WINDOWS = 16_384;
    private static final int LARGE_WINDOWS = 512;
    private static final int WINDOW_ENTRIES = 64;
    private static final int SMALL_WINDOW_ENTRIES = 16;

    /** With many queues, most reads open a file. That costs as much as verifying so many bytes of the log. */
    private static final int OPEN_BYTES = 4096;

    private static final int SWEEP_ENTRIES = 2048;
    private static final int MAX_RANGES = 100_000;

    /** A damaged part of the log. */
    private record Range(long from, long to) {}

    private final VerifySource source;
    private final StoreLayout layout;
    private final Findings findings;
    private final LogPeek log;
    private final ReadMeter meter;
    private final ExtensionFiles extensions;
    private final Map<String, Map<Integer, QueueTally>> tallies = new HashMap<>();
    private final Map<QueueTally, EntryWindow> windows = new LinkedHashMap<>(64, 0.75f, true);
    private final Set<QueueTally> unreadable = new HashSet<>();
    private final Set<String> batchTopics = new HashSet<>(); // entries may share a record
    private final List<Range> damaged = new ArrayList<>();

    private String lastTopic = ""; // the queues of the topic of the record before
    private Map<Integer, QueueTally> lastQueues = Map.of();

    // the second pass
    private ArrayDeque<QueueView> left = new ArrayDeque<>();
    private long logEnd;
    private QueueTally swept; // null between two queues
    private long at;
    private final EntryWindow sweepWindow = new EntryWindow(SWEEP_ENTRIES);

    QueueCheck(
            VerifySource source,
            StoreFiles files,
            StoreLayout layout,
            Findings findings,
            LogPeek log,
            ReadMeter meter) {
        this.source = source;
        this.layout = layout;
        this.findings = findings;
        this.log = log;
        this.meter = meter;
        this.extensions = new ExtensionFiles(files, layout.rootDir(), meter);
    }

    // ---- first pass: records and their entries

    @Override
    public Accepted accept(DispatchRecord record) throws IOException {
        RecordScanner scanner = record.scanner();
        boolean isPossible =
                scanner.queueId() >= 0
                        && scanner.queueId() <= AppendRequest.MAX_QUEUE_ID
                        && SafePath.isPlainName(record.topic());
        if (scanner.isQueued() && !isPossible) {
            reportUnqueued(record);
        } else if (scanner.isQueued() && !source.isGone(record.topic(), scanner.physicalOffset())) {
            QueueTally tally = tally(record.topic(), scanner.queueId());
            if (scanner.isInnerBatch()) {
                batchTopics.add(record.topic());
            } else if (!batchTopics.contains(record.topic())) {
                tally.record(scanner.queueOffset(), scanner.physicalOffset(), source.logMin());
                compare(tally, record);
            }
        }
        return Accepted.NOTHING_TO_DO;
    }

    private QueueTally tally(String topic, int queueId) throws IOException {
        if (!topic.equals(lastTopic)) {
            lastTopic = topic;
            lastQueues = tallies.computeIfAbsent(topic, name -> new HashMap<>());
        }
        QueueTally known = lastQueues.get(queueId);
        if (known == null) {
            known = newTally(topic, queueId, source.queue(topic, queueId));
            lastQueues.put(queueId, known);
        }
        return known;
    }

    private QueueTally newTally(String topic, int queueId, Optional<QueueView> view) {
        QueueTally tally =
                new QueueTally(
                        topic, queueId, view, layout.consumeQueueDir(topic, queueId), findings);
        if (view.isPresent() && !view.get().isReadable()) {
            unreadable.add(tally);
        }
        if (source.hasBatchQueues(topic)) {
            batchTopics.add(topic);
        }
        return tally;
    }

    private void compare(QueueTally tally, DispatchRecord record) {
        if (!unreadable.isEmpty() && unreadable.contains(tally)) {
            return;
        }
        RecordScanner scanner = record.scanner();
        long queueOffset = scanner.queueOffset();
        Optional<QueueView> view = tally.view();
        boolean isBehind = view.isEmpty() || queueOffset >= view.get().maxOffset();
        boolean hasEntry = !isBehind && queueOffset >= view.get().minOffset();
        try {
            String problem =
                    hasEntry
                            ? problemOf(tally, record, window(tally, view.get(), queueOffset))
                            : "it has no entry for the record";
            if (!problem.isEmpty() && !source.isGone(tally.topic(), scanner.physicalOffset())) {
                if (hasEntry) {
                    view.get().restore(queueOffset);
                }
                FindingKind kind =
                        isBehind && scanner.physicalOffset() >= source.unqueuedFrom()
                                ? FindingKind.QUEUE_BEHIND
                                : view.isPresent() || source.isKnownTopic(tally.topic())
                                        ? FindingKind.QUEUE_DAMAGED
                                        : FindingKind.TOPIC_GONE;
                tally.problem(kind, queueOffset, 1, scanner.physicalOffset(), problem);
            }
        } catch (IOException e) {
            if (!source.isGone(tally.topic(), scanner.physicalOffset())) {
                leave(tally, queueOffset, e);
            }
        }
    }

    /** Reports an unreadable queue and excludes it from further checks. */
    private void leave(QueueTally tally, long queueOffset, IOException cause) {
        String detail = "read error: " + cause.getMessage();
        tally.endRun();
        tally.problem(FindingKind.QUEUE_DAMAGED, queueOffset, 1, Finding.NONE, detail);
        tally.endRun();
        windows.remove(tally);
        unreadable.add(tally);
    }

    private EntryWindow window(QueueTally tally, QueueView view, long queueOffset)
            throws IOException {
        EntryWindow window = windows.get(tally);
        if (window == null) {
            if (windows.size() >= WINDOWS) {
                var oldest = windows.entrySet().iterator();
                window = oldest.next().getValue();
                oldest.remove();
                window.begin(0);
            } else {
                window =
                        new EntryWindow(
                                windows.size() < LARGE_WINDOWS
                                        ? WINDOW_ENTRIES
                                        : SMALL_WINDOW_ENTRIES);
            }
            windows.put(tally, window);
        }
        if (!window.holds(queueOffset)) {
            view.read(queueOffset, window);
            if (windows.size() > LARGE_WINDOWS) {
                meter.read(OPEN_BYTES);
            }
        }
        return window;
    }

    /** Describes how a record's entry differs from it; empty if they match. */
    private String problemOf(QueueTally tally, DispatchRecord record, EntryWindow window)
            throws IOException {
        RecordScanner scanner = record.scanner();
        if (!window.holds(scanner.queueOffset())) {
            return "it became shorter";
        }
        int i = (int) (scanner.queueOffset() - window.first());
        boolean isRight =
                window.physicalOffset(i) == scanner.physicalOffset()
                        && window.recordBytes(i) == scanner.recordBytes()
                        && hasTagsCode(tally, record, window.tagsCode(i));
        return isRight
                ? ""
                : "its entry says log offset '"
                        + window.physicalOffset(i)
                        + "', length '"
                        + window.recordBytes(i)
                        + "', tags code '"
                        + window.tagsCode(i)
                        + "'; the record has '"
                        + scanner.physicalOffset()
                        + "', '"
                        + scanner.recordBytes()
                        + "', '"
                        + record.tagsCode()
                        + "'";
    }

    private boolean hasTagsCode(QueueTally tally, DispatchRecord record, long entry)
            throws IOException {
        if (entry == record.tagsCode()) {
            return true;
        }
        long code = entry;
        if (ExtensionFiles.isAddress(entry)) {
            OptionalLong extended = extensions.tagsCode(tally.topic(), tally.queueId(), entry);
            if (extended.isEmpty()) {
                return false;
            }
            code = extended.getAsLong();
        }
        if (tally.topic().equals(TopicName.SCHEDULE)) {
            // The due time depends on the delay levels at that time.
            return code >= record.scanner().storeTimestamp();
        }
        return code == record.tagsCode();
    }

    /** Whether the log already had a record of this queue with the same or a later offset. */
    boolean isStale(RecordScanner scanner) {
        Map<Integer, QueueTally> queues = tallies.get(scanner.topic());
        QueueTally tally = queues == null ? null : queues.get(scanner.queueId());
        return scanner.isQueued() && tally != null && scanner.queueOffset() < tally.next();
    }

    @Override
    public void damaged(long from, long to) {
        if (damaged.size() < MAX_RANGES) {
            damaged.add(new Range(from, to));
        }
    }

    // ---- second pass: entries without a record

    @Override
    public void logEnds(long end) throws IOException {
        logEnd = end;
        tallies.values().forEach(queues -> queues.values().forEach(QueueTally::endRun));
        windows.clear();
        left = new ArrayDeque<>(source.queues());
    }

    @Override
    public boolean lookFurther() throws IOException {
        if (swept == null) {
            QueueView view = left.poll();
            if (view == null) {
                return false;
            }
            QueueTally known = tallies.getOrDefault(view.topic(), Map.of()).get(view.queueId());
            swept =
                    known != null && known.view().isPresent()
                            ? known
                            : newTally(view.topic(), view.queueId(), Optional.of(view));
            at = view.minOffset();
        }
        boolean hasMore = false;
        try {
            hasMore = !unreadable.contains(swept) && sweep(swept.view().orElseThrow());
        } catch (IOException e) {
            hasMore = passExpired();
            if (!hasMore) {
                leave(swept, at, e);
            }
        }
        if (!hasMore) {
            swept.endRun();
            swept = null;
        }
        return true;
    }

    /** Checks one window of entries; false when there are no more. */
    private boolean sweep(QueueView view) throws IOException {
        if (source.from() > 0 && at == view.minOffset()) {
            at = view.firstFrom(source.from());
        }
        if (at >= swept.first() && at < swept.next()) {
            at = swept.next(); // those were compared with their records
        }
        if (at >= view.maxOffset()) {
            return false;
        }
        view.read(at, sweepWindow);
        if (passExpired()) {
            return true;
        }
        long end = at + sweepWindow.count();
        if (at < swept.first()) {
            end = Math.min(end, swept.first());
        }
        boolean hasEntries = end > at;
        for (; at < end; at++) {
            checkStray((int) (at - sweepWindow.first()));
        }
        return hasEntries;
    }

    /** Returns whether retention has overtaken the second pass. */
    private boolean passExpired() {
        long before = at;
        at = Math.max(at, swept.view().orElseThrow().minOffset());
        return at > before;
    }

    /** Checks an entry for which the log has no record of this queue. */
    private void checkStray(int i) throws IOException {
        long physicalOffset = sweepWindow.physicalOffset(i);
        boolean isAtRest = source.limit() == Long.MAX_VALUE;
        if (!sweepWindow.hasMessage(i)
                || physicalOffset < log.first()
                || physicalOffset >= logEnd && !isAtRest
                || mayShareRecords() && physicalOffset < logEnd && log.isRecord(physicalOffset)
                || source.isGone(swept.topic(), physicalOffset)) {
            return;
        }
        boolean wasClosed = source.queuesMayEndBelow() == Long.MAX_VALUE;
        FindingKind kind = FindingKind.QUEUE_DAMAGED;
        if (physicalOffset >= logEnd && !wasClosed) {
            kind = FindingKind.QUEUE_BEHIND;
        } else if (physicalOffset < logEnd && isDamaged(physicalOffset)) {
            kind = FindingKind.MESSAGE_LOST;
        }
        String detail =
                "its entry says log offset '"
                        + physicalOffset
                        + (physicalOffset >= logEnd
                                ? "', the log ends at '" + logEnd + "'"
                                : "', where no record of the queue stands");
        swept.problem(kind, at, 1, physicalOffset, detail);
    }

    /**
     * Whether entries may point to shared records: light queues hold messages of other topics, and
     * a batch record has several entries.
     */
    private boolean mayShareRecords() {
        return RecordPlaces.borrowsRecords(swept.topic()) || batchTopics.contains(swept.topic());
    }

    private boolean isDamaged(long physicalOffset) {
        for (Range range : damaged) {
            if (physicalOffset >= range.from() && physicalOffset < range.to()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        // opens a queue file for each look only
    }

    private void reportUnqueued(DispatchRecord record) {
        RecordScanner scanner = record.scanner();
        findings.add(
                new Finding(
                        FindingKind.RECORD_NOT_QUEUED,
                        layout.commitLogDir(),
                        Finding.NONE,
                        scanner.physicalOffset(),
                        record.topic(),
                        scanner.queueId(),
                        scanner.queueOffset(),
                        1,
                        "queue id '" + scanner.queueId() + "' of topic '" + record.topic() + "'"));
    }
}
