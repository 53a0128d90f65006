package io.apogeemq.store.loss;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.replica.CommonHistory;
import io.apogeemq.store.replica.ReplicaLog;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Numbers of messages by topic. The broker's own records are left out.
 *
 * @param isComplete false if there may be more messages, of any topic
 */
public record Tally(Map<String, Long> byTopic, boolean isComplete) {
    public static final Tally NOTHING = new Tally(Map.of(), true);

    private static final byte[] REAL_TOPIC =
            PropertyKeys.REAL_TOPIC.getBytes(StandardCharsets.UTF_8);

    public Tally {
        Map<String, Long> kept = new TreeMap<>(byTopic);
        kept.entrySet().removeIf(it -> it.getValue() <= 0 || isBookkeeping(it.getKey()));
        byTopic = Collections.unmodifiableMap(kept);
    }

    private static boolean isBookkeeping(String topic) {
        return topic.equals(TopicName.TRANSACTION_OP)
                || (topic.startsWith(TopicName.SYSTEM_PREFIX)
                        && !TopicName.PARKING.contains(topic));
    }

    /** Reads the end of a log. Copies don't count, since a master makes them again from their sources. */
    static Tally ofTail(StoreFiles files, StoreLayout layout, long from, long to)
            throws IOException {
        return of(files, layout, from, to, any -> true);
    }

    /** The same for the copies in {@code truncated/}, without the records that the log has again. */
    static Tally ofTruncated(
            StoreFiles files, StoreLayout layout, long from, long to, ReplicaLog log)
            throws IOException {
        Tally all = NOTHING;
        for (Path copy : files.listDirectories(layout.truncatedDir())) {
            var pieces = new StoreLayout(copy, copy.resolve("commitlog"));
            all =
                    all.plus(
                            of(
                                    files,
                                    pieces,
                                    from,
                                    to,
                                    it ->
                                            !log.has(
                                                    CommonHistory.mark(
                                                            it.recordOffset(), it.record()))));
        }
        return all;
    }

    private static Tally of(
            StoreFiles files, StoreLayout layout, long from, long to, Predicate<LogWalk> isCounted)
            throws IOException {
        Map<String, Long> counts = new HashMap<>();
        boolean isComplete = true;
        RecordScanner record = new RecordScanner();
        try (LogWalk walk = walk(files, layout, from, to, record)) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                isComplete &= step == LogWalk.Step.RECORD;
                if (step == LogWalk.Step.RECORD && !record.isCopy() && isCounted.test(walk)) {
                    String real =
                            TopicName.PARKING.contains(record.topic())
                                    ? record.property(REAL_TOPIC)
                                    : "";
                    counts.merge(
                            real.isEmpty() ? record.topic() : real,
                            (long) record.messages(),
                            Long::sum);
                }
            }
        }
        return new Tally(counts, isComplete);
    }

    static LogWalk walk(
            StoreFiles files, StoreLayout layout, long from, long to, RecordScanner record)
            throws IOException {
        var range = new LogWalk.Range(from, to, false, LogWalk.Range.ALL.zerosAtEnd());
        return new LogWalk(files, LogFile.of(files, layout.commitLogDir()), range, record);
    }

    public boolean isNothing() {
        return isComplete && byTopic.isEmpty();
    }

    public Tally plus(Tally other) {
        Map<String, Long> sum = new HashMap<>(byTopic);
        other.byTopic.forEach((topic, count) -> sum.merge(topic, count, Long::sum));
        return new Tally(sum, isComplete && other.isComplete);
    }

    /** Of two counts of the same messages, the higher one for each topic. */
    Tally atLeast(Tally other) {
        Map<String, Long> most = new HashMap<>(byTopic);
        other.byTopic.forEach((topic, count) -> most.merge(topic, count, Math::max));
        return new Tally(most, isComplete);
    }

    Tally minus(Map<String, Long> found) {
        Map<String, Long> rest = new HashMap<>(byTopic);
        found.forEach((topic, count) -> rest.merge(topic, -count, Long::sum));
        return new Tally(rest, isComplete);
    }
}
