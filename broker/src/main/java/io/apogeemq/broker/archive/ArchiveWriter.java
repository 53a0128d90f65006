package io.apogeemq.broker.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.broker.archive.Unarchived.Waiting;
import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import io.apogeemq.store.archive.ObjectReader;
import io.apogeemq.store.archive.StoredQueues;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the objects of a master. It builds one, uploads it and then records it in the journal. If a step fails,
 * it repeats that step with the same bytes, so a name never gets other content.
 *
 * <p>Threads: confined to {@code archive}, but for the counters and {@link #uploading}.
 */
final class ArchiveWriter {

    private static final Logger log = LoggerFactory.getLogger(ArchiveWriter.class);

    private static final String UPLOAD = "upload";
    private static final String TOPIC = "write ";
    private static final long MIN_PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long IDLE_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long MAX_RETRY_NANOS = Duration.ofSeconds(10).toNanos();

    /** Time for a repair from another copy, before a damaged record is left out. */
    private static final long DAMAGE_MILLIS = Duration.ofMinutes(2).toMillis();

    /** An object, which may get twice as large as wanted, takes at most an eighth of the heap. */
    private static final int OBJECTS_IN_HEAP = 16;

    private static final class Upload {
        final String folder;
        final long number;
        final List<Long> from;
        final ObjectIndex index;
        final List<byte[]> parts;
        final long skipped;
        final long deleted;
        boolean isStored;

        Upload(Chain chain, ObjectIndex index, List<byte[]> parts, NextObject content) {
            this.folder = chain.folder();
            this.number = chain.end();
            this.from = chain.offsets().next();
            this.index = index;
            this.parts = parts;
            this.skipped = content.skipped();
            this.deleted = content.deleted();
        }
    }

    private final FeatureHost host;
    private final MessageStore store;
    private final StateJournal journal;
    private final TopicConfigs topics;
    private final Archive archive;
    private final Unarchived unarchived;
    private final Removals removals;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, Double> bytesPerMessage =
            new HashMap<>(); // of each topic's last object
    private final Map<String, Long> damagedSinceMillis = new HashMap<>();
    private final Map<String, Long> lastNumbers = new HashMap<>(); // by folder
    private final LongAdder bytesWritten = new LongAdder();
    private final LongAdder skipped = new LongAdder();
    private String term;
    private long retryNanos;
    private volatile Upload upload; // null between two objects
    private volatile boolean isStuck;

    ArchiveWriter(Core core, Archive archive, Unarchived unarchived, Removals removals) {
        this.host = core.host();
        this.store = host.store();
        this.journal = core.state().journal();
        this.topics = core.topics().configs();
        this.archive = archive;
        this.unarchived = unarchived;
        this.removals = removals;
        this.term = newId();
    }

    private String newId() {
        return Archive.id(host.clock().millis(), random.nextInt());
    }

    /** Name of the object that may be stored but not recorded yet; empty if there is none. */
    String uploading() {
        Upload now = upload;
        return now == null ? "" : now.index.name();
    }

    /** Whether the last attempt to archive something failed. */
    boolean isStuck() {
        return isStuck || archive.chains.isRestored();
    }

    long bytesWritten() {
        return bytesWritten.sum();
    }

    long skippedMessages() {
        return skipped.sum();
    }

    long turn() {
        if (!journal.isLeading() || store.hasUnconfirmedTail() || archive.chains.isRestored()) {
            return MIN_PAUSE_NANOS;
        }
        boolean hasWritten = false;
        try {
            hasWritten = upload == null ? writeDueTopics() : finishUpload();
            archive.problems.clear(UPLOAD);
        } catch (IOException | RuntimeException e) { // the log stays held, whatever it was
            isStuck = true;
            archive.problems.set(
                    UPLOAD, "nothing is archived, so log files are kept: " + Problems.describe(e));
        }
        if (isStuck && !hasWritten) {
            retryNanos = Math.min(MAX_RETRY_NANOS, Math.max(MIN_PAUSE_NANOS, 2 * retryNanos));
            return retryNanos;
        }
        retryNanos = 0;
        return hasWritten
                ? 0
                : Math.max(MIN_PAUSE_NANOS, Math.min(IDLE_PAUSE_NANOS, maxDelay().toNanos()));
    }

    private Duration maxDelay() {
        return host.live().values().duration(ArchiveKeys.MAX_DELAY);
    }

    private long objectBytes() {
        return Math.min(
                host.machine().heapBytes() / OBJECTS_IN_HEAP,
                host.live().values().bytes(ArchiveKeys.OBJECT_SIZE));
    }

    /** One object for each topic that is due; a topic that fails holds up no other. */
    private boolean writeDueTopics() throws IOException {
        unarchived
                .topics()
                .keySet()
                .forEach(it -> archive.chains.ofTopic(it).ifPresent(this::skipDeleted));
        List<Waiting> all = unarchived.all();
        Set<String> names = all.stream().map(Waiting::topic).collect(Collectors.toSet());
        archive.problems.retain(TOPIC, names);
        damagedSinceMillis.keySet().retainAll(names);
        bytesPerMessage.keySet().retainAll(unarchived.topics().keySet());
        lastNumbers.keySet().removeIf(it -> archive.chains.inFolder(it).isEmpty());
        boolean hasWritten = false;
        boolean hasFailed = false;
        for (Waiting waiting : all.stream().filter(this::isDue).toList()) {
            try {
                upload = build(waiting).orElse(null);
                archive.problems.clear(TOPIC + waiting.topic());
            } catch (IOException e) {
                hasFailed = true;
                archive.problems.set(
                        TOPIC + waiting.topic(),
                        "topic '"
                                + waiting.topic()
                                + "' is not archived, so log files are kept: "
                                + Problems.describe(e));
            }
            hasWritten |= upload != null && finishUpload();
        }
        isStuck = hasFailed;
        return hasWritten && !archive.objects.isClosed();
    }

    private boolean isDue(Waiting waiting) {
        return waiting.messages() * bytesPerMessage(waiting) >= objectBytes()
                || store.ageMillis(
                                waiting.oldest().physicalOffset(),
                                waiting.oldest().storeTimestamp())
                        >= maxDelay().toMillis()
                || waiting.oldest().physicalOffset() < store.retention().holds().dueBelow();
    }

    private double bytesPerMessage(Waiting waiting) {
        return bytesPerMessage.getOrDefault(
                waiting.topic(), (double) waiting.oldest().recordBytes());
    }

    private Optional<Upload> build(Waiting waiting) throws IOException {
        if (archive.objects.isClosed()) {
            return Optional.empty();
        }
        // The chain comes first: a deletion of the topic from now on then makes the object void.
        Optional<Chain> found = chainOf(waiting.topic());
        Optional<TopicConfig> topic =
                topics.find(waiting.topic()).map(unarchived::withKeptRetention);
        if (found.isEmpty() || topic.isEmpty()) {
            return Optional.empty();
        }
        Chain chain = found.get();
        archive.requireHere(chain);
        NextObject object = read(chain, waiting);
        if (object.records().messages() == 0) {
            unarchived.forget(chain.topic());
            // Nothing but damage waits, and that must not keep its log file for ever.
            skip(chain, object.nextOffsets(), object.skipped(), object.deleted());
            return Optional.empty();
        }
        bytesPerMessage.put(
                chain.topic(),
                (double) object.records().plainBytes() / object.records().messages());
        Long lastNumber = lastNumbers.put(chain.folder(), chain.end());
        if (lastNumber != null && lastNumber >= chain.end()) {
            term = newId(); // the chain was set back, and its old names must not get other content
        }
        String name = new ObjectName(chain.folder(), chain.end(), term).text();
        String previous =
                chain.end() == chain.objects().deletedBelow() ? "" : chain.nameOf(chain.end() - 1);
        String settings = new String(TopicConfigJson.toJson(topic.get()), UTF_8);
        List<byte[]> parts =
                object.records().finish(name, previous, settings, object.nextOffsets());
        return Optional.of(
                new Upload(chain, ObjectReader.indexIn(name, parts.get(0)), parts, object));
    }

    private Optional<Chain> chainOf(String topic) {
        journal.change(
                () ->
                        topics
                                .find(topic)
                                .filter(
                                        it ->
                                                unarchived.isArchived(it)
                                                        && archive.chains.ofTopic(topic).isEmpty())
                                .map(
                                        it ->
                                                Chain.empty(
                                                        topic,
                                                        archive.prefix + topic + '/' + newId(),
                                                        ChainTable.retentionMillis(it)))
                                .map(ChainTable::entry)
                                .stream()
                                .toList());
        return archive.chains.ofTopic(topic);
    }

    private NextObject read(Chain chain, Waiting waiting) throws IOException {
        long now = host.clock().millis();
        boolean skipsDamage =
                now - damagedSinceMillis.getOrDefault(chain.topic(), now) >= DAMAGE_MILLIS;
        var limits =
                new StoredQueues.Limits(store.dispatched().value(), objectBytes(), skipsDamage);
        try {
            NextObject object =
                    NextObject.read(
                            store.storedQueues(),
                            unarchived,
                            chain,
                            waiting,
                            limits,
                            bytesPerMessage(waiting));
            damagedSinceMillis.remove(chain.topic());
            return object;
        } catch (StoredQueues.Unreadable e) {
            damagedSinceMillis.putIfAbsent(chain.topic(), now);
            throw e;
        }
    }

    /** Reports at once what the log has lost at its start. The next object may come much later, or never. */
    private void skipDeleted(Chain chain) {
        List<Long> next =
                chain.byQueue(id -> unarchived.from(chain.topic(), Optional.of(chain), id));
        long deleted =
                IntStream.range(0, next.size())
                        .mapToLong(id -> next.get(id) - chain.nextOffset(id))
                        .sum();
        skip(chain, next, deleted, deleted);
    }

    private void skip(Chain chain, List<Long> next, long messages, long deleted) {
        if (messages > 0
                && archive.chains.update(
                        chain.folder(), now -> now.equals(chain) ? now.continuingAt(next) : now)) {
            reportSkipped(chain.topic(), messages, deleted);
        }
    }

    private boolean finishUpload() throws IOException {
        Upload object = upload;
        if (!object.isStored) {
            archive.takeovers.requireNoneLately();
            archive.objects.put(object.index.name(), object.parts);
            object.isStored = true;
            archive.found(object.folder);
        }
        boolean isRecorded =
                archive.chains.update(
                        object.folder,
                        now ->
                                now.end() == object.number
                                                && now.offsets().next().equals(object.from)
                                                && !now.isDeleted()
                                        ? now.followedBy(object.index, term)
                                        : now);
        if (isRecorded) {
            bytesWritten.add(object.index.objectBytes());
            reportSkipped(object.index.topic(), object.skipped, object.deleted);
        } else {
            // If the chain was only set back, the object may become the last copy, and stays.
            if (archive.chains.inFolder(object.folder).map(Chain::isDeleted).orElse(true)) {
                removals.add(List.of(object.index.name()), "topic-deleted");
            }
            term = newId();
        }
        upload = null;
        isStuck = false;
        return true;
    }

    private void reportSkipped(String topic, long messages, long deleted) {
        if (deleted > 0) { // the store counts the damaged ones itself
            store.losses().deletedEarly(topic, deleted);
        }
        if (messages > 0) {
            skipped.add(messages);
            log.error(
                    "messages are missing in the archive: they were damaged, or their log files were deleted first topic={} messages={}",
                    topic,
                    messages);
        }
    }
}
