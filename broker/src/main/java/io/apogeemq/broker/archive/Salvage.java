package io.apogeemq.broker.archive;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.commitlog.DamageReports;
import io.apogeemq.store.loss.Loss;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings messages back that only foreign objects have. The master does so by itself for those that are damaged in its
 * log. Others may have been given up on purpose, as by a restore, so they wait for an operator.
 *
 * <p>Threads: under the lock of {@link Upkeep}.
 */
final class Salvage {
    private static final Logger log = LoggerFactory.getLogger(Salvage.class);

    /** Well below the time that {@code mqadmin} waits. */
    private static final long MAX_NANOS = Duration.ofMinutes(3).toNanos();

    private final Core core;
    private final MessageStore store;
    private final Archive archive;
    private final Unarchived unarchived;
    private final ForeignObjects foreign;
    private final Map<String, String> lastAdopted = new HashMap<>(); // by folder, while unfinished
    private List<Loss> seenDamage = List.of();
    private List<ArchiveStatus.Foreign> seenFolders = List.of();

    Salvage(Core core, Archive archive, Unarchived unarchived, ForeignObjects foreign) {
        this.core = core;
        this.store = core.host().store();
        this.archive = archive;
        this.unarchived = unarchived;
        this.foreign = foreign;
    }

    /** Whether a folder's messages belong in a topic that exists. An empty one had better make way for the whole chain. */
    boolean fitsTopic(Adoption found) {
        String topic = found.chain().topic();
        return core.topics()
                        .configs()
                        .find(topic)
                        .filter(it -> it.layout() == found.topic().layout())
                        .isPresent()
                && !isOfDeletedTopic(found.chain().folder())
                && (archive.chains.isRestored()
                        || archive.chains.ofTopic(topic).isPresent()
                        || store.queueCounts().containsKey(topic));
    }

    private boolean isOfDeletedTopic(String folder) {
        return archive.chains.inFolder(folder).filter(Chain::isDeleted).isPresent();
    }

    /** Copies all that the topic lacks. A request that ends as unfinished can be repeated. */
    void adopt(Adoption found) throws IOException {
        long start = core.host().clock().nanoTime();
        String folder = found.chain().folder();
        core.state().journal().change(() -> entriesForTopic(found));
        List<String> damaged = new ArrayList<>();
        for (String name :
                foreign.objectsIn(folder).tailSet(lastAdopted.getOrDefault(folder, ""), false)) {
            if (core.host().clock().nanoTime() - start > MAX_NANOS) {
                throw ObjectCopy.unfinished(found.chain().topic(), "there is more to copy");
            }
            try {
                copy(archive.reader.index(name), any -> true);
            } catch (DamagedObject e) {
                log.error("a foreign object is damaged object={}", name, e);
                damaged.add(e.getMessage());
            }
            lastAdopted.put(folder, name);
        }
        lastAdopted.remove(folder);
        if (!damaged.isEmpty()) {
            throw new IOException(
                    "all objects are adopted but %d damaged ones: %s"
                            .formatted(damaged.size(), damaged.get(0)));
        }
    }

    /** The topic gets the queues and the longer retention of objects that are newer than all that it knows. */
    private List<StateEntry> entriesForTopic(Adoption found) {
        String name = found.topic().topicName();
        TopicConfig topic =
                core.topics()
                        .configs()
                        .find(name)
                        .orElseThrow(() -> ObjectCopy.unfinished(name, "it was deleted"));
        boolean isUpToDate =
                !archive.chains.isRestored()
                        && archive.chains.inFolder(found.chain().folder()).isPresent();
        return isUpToDate ? List.of() : core.topics().entriesForCreating(found.widened(topic));
    }

    /** A topic whose settings and chain are both lost gets the retention of its objects, or new messages would expire early. */
    void restoreRetentions() {
        Set<String> read = new HashSet<>();
        // If a topic has several folders, the newest one has the largest name.
        List<ArchiveStatus.Foreign> folders = foreign.found();
        for (int at = folders.size() - 1; at >= 0; at--) {
            String folder = folders.get(at).folder();
            String topic = archive.topicOf(folder);
            if (!read.contains(topic) && undecided(topic).isPresent()) {
                try {
                    Optional<Adoption> found = Adoption.of(archive, folder);
                    found.ifPresent(it -> read.add(topic));
                    found.filter(this::fitsTopic).ifPresent(this::restoreRetention);
                } catch (IOException e) {
                    log.warn("a foreign object can't be read folder={}", folder, e);
                }
            }
        }
    }

    private void restoreRetention(Adoption found) {
        if (Retention.isLongerThan(found.topic(), unarchived.logRetention())
                && core.state().journal().change(() -> entriesForRetention(found.chain()))) {
            log.warn(
                    "a topic without the attribute 'retention' gets that of its foreign objects topic={} retention={}",
                    found.chain().topic(),
                    Retention.text(Duration.ofMillis(found.chain().retentionMillis())));
        }
    }

    /** With a chain, which remembers it if an operator removes the attribute again. */
    private List<StateEntry> entriesForRetention(Chain lost) {
        TopicConfig topic = undecided(lost.topic()).orElse(null);
        if (topic == null) {
            return List.of();
        }
        long millis = lost.retentionMillis();
        String id = Archive.id(core.host().clock().millis(), lost.folder().hashCode());
        List<StateEntry> entries =
                new ArrayList<>(
                        core.topics().entriesForCreating(RaisedRetentions.atLeast(topic, millis)));
        entries.add(
                ChainTable.entry(
                        Chain.empty(
                                lost.topic(), archive.prefix + lost.topic() + '/' + id, millis)));
        return entries;
    }

    /** The topic, if neither it nor a chain says how long its messages are kept. */
    private Optional<TopicConfig> undecided(String topic) {
        return core.topics()
                .configs()
                .find(topic)
                .filter(
                        it ->
                                Retention.of(it).isEmpty()
                                        && archive.chains.ofTopic(topic).isEmpty());
    }

    /** Copies what is damaged in the log. Reads nothing unless there is new damage, or a new foreign object. */
    void replaceDamaged() throws IOException {
        List<ArchiveStatus.Foreign> folders = foreign.found();
        if (folders.isEmpty() || store.repairs().reports().firstPending() != DamageReports.NONE) {
            return;
        }
        store.losses().reviewOrLog();
        List<Loss> damage =
                store.losses().reported().stream()
                        .filter(it -> it.cause() == Loss.Cause.DAMAGE)
                        .toList();
        if (damage.isEmpty() || (damage.equals(seenDamage) && folders.equals(seenFolders))) {
            return;
        }
        for (ArchiveStatus.Foreign it : folders) {
            if (!isOfDeletedTopic(it.folder())) {
                for (String name : foreign.objectsIn(it.folder())) {
                    replaceDamaged(name, damage);
                }
            }
        }
        seenDamage = damage;
        seenFolders = folders;
    }

    private void replaceDamaged(String name, List<Loss> damage) throws IOException {
        try {
            ObjectIndex object = archive.reader.index(name);
            if (!isFifo(object.topic()) && overlaps(damage, object.logFrom(), object.logTo())) {
                var kept = new KeptRecords(store, archive);
                Predicate<SourceRecord> fitsGap = kept.fitsGap();
                copy(object, it -> kept.hasEntry(it) || (isIn(damage, it) && fitsGap.test(it)));
            }
        } catch (DamagedObject | NoSuchFileException e) {
            log.warn("a foreign object can't be read object={}", name, e);
        }
    }

    private static boolean isIn(List<Loss> damage, SourceRecord record) {
        return overlaps(damage, record.physicalOffset(), record.physicalOffset() + 1);
    }

    private static boolean overlaps(List<Loss> damage, long from, long to) {
        return damage.stream().anyMatch(it -> it.from() < to && from < it.to());
    }

    /** An old message behind newer ones may do more harm there than its absence, so an operator decides. */
    private boolean isFifo(String topic) {
        return core.topics()
                .configs()
                .find(topic)
                .filter(it -> it.type() == TopicType.FIFO)
                .isPresent();
    }

    private void copy(ObjectIndex object, Predicate<SourceRecord> isWanted) throws IOException {
        Duration retention =
                core.topics()
                        .configs()
                        .find(object.topic())
                        .map(unarchived::withKeptRetention)
                        .flatMap(Retention::of)
                        .orElse(unarchived.logRetention());
        long messages =
                new ObjectCopy(core, archive, object)
                        .run(store.retention().expiresBefore(retention), isWanted);
        if (messages > 0) {
            log.info(
                    "messages that only a foreign object had are appended to their topic object={} messages={}",
                    object.name(),
                    messages);
        }
    }
}
