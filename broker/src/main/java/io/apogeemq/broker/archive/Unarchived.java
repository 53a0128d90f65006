package io.apogeemq.broker.archive;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.archive.StoredQueues;
import io.apogeemq.store.archive.StoredQueues.Place;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * Which topics are archived, and which of their messages are only in the log so far. It is all derived from the
 * topics, their chains and their queues, so it is right at once after a start or a failover.
 *
 * <p>Threads: safe for any but the io threads.
 */
final class Unarchived {

    /** A delayed message may still arrive in a queue that its topic no longer has. */
    private static final long RECOUNT_NANOS = Duration.ofMinutes(1).toNanos();

    /** The messages of a topic that wait for the archive; there is at least one. */
    record Waiting(String topic, int queues, long messages, Place oldest) {}

    private record Counts(
            Object version, Duration logRetention, long nanos, SortedMap<String, Integer> queues) {}

    /** The oldest waiting record changes only with the chain, so it is looked up once. */
    private record Oldest(Chain chain, Place place) {}

    private final FeatureHost host;
    private final TopicConfigs topics;
    private final Archive archive;
    private final StoredQueues queues;
    private final Map<String, Oldest> oldest = new ConcurrentHashMap<>();
    private volatile Counts counts; // null at first

    Unarchived(FeatureHost host, TopicConfigs topics, Archive archive) {
        this.host = host;
        this.topics = topics;
        this.archive = archive;
        this.queues = host.store().storedQueues();
    }

    /** The topics that are archived, each with its number of queues. */
    SortedMap<String, Integer> topics() {
        if (archive.place.isEmpty() && archive.chains.isUnused()) {
            return new TreeMap<>();
        }
        Object version = topics.version();
        Duration logRetention = logRetention();
        long now = host.clock().nanoTime();
        Counts known = counts;
        if (known == null
                || !known.version.equals(version)
                || !known.logRetention.equals(logRetention)
                || now - known.nanos > RECOUNT_NANOS) {
            known = new Counts(version, logRetention, now, count());
            counts = known;
            oldest.keySet().retainAll(known.queues.keySet());
        }
        return known.queues;
    }

    private SortedMap<String, Integer> count() {
        List<TopicConfig> archived =
                topics.table().topics().values().stream().filter(this::isArchived).toList();
        Map<String, Integer> stored = archived.isEmpty() ? Map.of() : host.store().queueCounts();
        SortedMap<String, Integer> all = new TreeMap<>();
        for (TopicConfig topic : archived) {
            int wanted = topic.maxQueueNums();
            all.put(topic.topicName(), Math.max(wanted, stored.getOrDefault(topic.topicName(), 0)));
        }
        return all;
    }

    /** A topic that was archived stays so if the setting is lost: its log files are then kept. */
    boolean isArchived(TopicConfig topic) {
        return Retention.isLongerThan(withKeptRetention(topic), logRetention())
                && (!archive.place.isEmpty()
                        || archive.chains.ofTopic(topic.topicName()).isPresent());
    }

    /** A topic that was rebuilt from its queues has lost the attribute, but its chain has not. */
    TopicConfig withKeptRetention(TopicConfig topic) {
        long millis =
                archive.chains.ofTopic(topic.topicName()).map(Chain::retentionMillis).orElse(0L);
        return Retention.of(topic).isPresent() ? topic : RaisedRetentions.atLeast(topic, millis);
    }

    Duration logRetention() {
        return host.live().values().duration(RetentionKeys.FILE_RESERVED_TIME);
    }

    /** Those with the oldest messages first. */
    List<Waiting> all() {
        return topics().entrySet().stream()
                .flatMap(it -> of(it.getKey(), it.getValue()).stream())
                .sorted(Comparator.comparingLong(it -> it.oldest.physicalOffset()))
                .toList();
    }

    private Optional<Waiting> of(String topic, int queueCount) {
        Optional<Chain> chain = archive.chains.ofTopic(topic);
        long messages =
                IntStream.range(0, queueCount).mapToLong(id -> messages(topic, chain, id)).sum();
        return messages == 0
                ? Optional.empty()
                : oldest(topic, chain, queueCount)
                        .map(it -> new Waiting(topic, queueCount, messages, it));
    }

    long messages(String topic, Optional<Chain> chain, int queueId) {
        return Math.max(0, queues.maxOffset(topic, queueId) - from(topic, chain, queueId));
    }

    /** The queue offset at which the next object begins. */
    long from(String topic, Optional<Chain> chain, int queueId) {
        return Math.max(
                chain.map(it -> it.nextOffset(queueId)).orElse(0L),
                queues.minOffset(topic, queueId));
    }

    private Optional<Place> oldest(String topic, Optional<Chain> chain, int queueCount) {
        Oldest known = oldest.get(topic);
        if (known != null
                && chain.equals(Optional.of(known.chain))
                && known.place.physicalOffset() >= host.store().offsets().min()) {
            return Optional.of(known.place);
        }
        // Beyond this, a queue that was looked at first may get an older record than the others
        // have.
        long dispatched = host.store().dispatched().value();
        Optional<Place> found =
                IntStream.range(0, queueCount)
                        .mapToObj(id -> queues.first(topic, id, from(topic, chain, id)))
                        .flatMap(Optional::stream)
                        .filter(it -> it.physicalOffset() < dispatched)
                        .min(Comparator.comparingLong(Place::physicalOffset));
        if (chain.isPresent() && found.isPresent()) {
            oldest.put(topic, new Oldest(chain.get(), found.get()));
        }
        return found;
    }

    /** Looks the oldest record of a topic up again. */
    void forget(String topic) {
        oldest.remove(topic);
    }
}
