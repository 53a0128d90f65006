package io.apogeemq.broker.archive;

import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Ends the life of objects, in three steps. An expired object leaves its chain. It is deleted when that record is
 * flushed and confirmed. Then the chain forgets its name. A new master continues at any step.
 *
 * <p>Threads: confined to {@code archive-upkeep}.
 */
final class Expiry {

    /** Objects of one chain that a round looks at, or deletes. */
    private static final int OBJECTS_PER_ROUND = 1000;

    /** Nothing of a chain that begins at {@code first} expires before a message of this time does. */
    private record NextExpiry(long first, long storeTimestamp) {}

    private final FeatureHost host;
    private final StateJournal journal;
    private final Archive archive;
    private final Unarchived unarchived;
    private final Map<String, NextExpiry> next = new HashMap<>(); // by folder
    private List<Chain> expired = List.of(); // as they were when the log ended at expiredAt
    private long expiredAt;

    Expiry(Core core, Archive archive, Unarchived unarchived) {
        this.host = core.host();
        this.journal = core.state().journal();
        this.archive = archive;
        this.unarchived = unarchived;
    }

    /** Takes the expired objects out of a chain. */
    void expire(Chain chain) throws IOException {
        if (chain.isEmpty()) {
            dropIfUnused(chain);
            return;
        }
        long now = host.clock().millis();
        long before =
                now
                        - (chain.retentionMillis() > 0
                                ? chain.retentionMillis()
                                : unarchived.logRetention().toMillis());
        long deleteDelay = host.live().values().duration(ArchiveKeys.DELETE_DELAY).toMillis();
        if ((chain.isDeleted() && now - chain.deletedMillis() >= deleteDelay)
                || (chain.lastStoreTimestamp() < before && !isHeld(chain, chain::nextOffset))) {
            archive.chains.update(chain.folder(), it -> it.equals(chain) ? it.allExpired() : it);
            return;
        }
        archive.requireHere(chain);
        NextExpiry known = next.get(chain.folder());
        if (known == null || known.first != chain.first() || known.storeTimestamp < before) {
            expireBefore(chain, before);
        }
    }

    /** An object that can't be read has expired if a later one has. */
    private void expireBefore(Chain chain, long before) throws IOException {
        long end = Math.min(chain.end(), chain.first() + OBJECTS_PER_ROUND);
        long first = chain.first();
        long bytes = 0;
        long nextTimestamp = chain.lastStoreTimestamp();
        ObjectIndex last = null;
        for (long number = first; number < end; number++) {
            ObjectIndex object = index(chain, number).orElse(null);
            if (object == null) {
                continue;
            }
            nextTimestamp = object.lastStoreTimestamp();
            if (nextTimestamp >= before || isHeld(chain, object::nextOffset)) {
                break;
            }
            last = object;
            first = number + 1;
            bytes += object.objectBytes();
        }
        next.put(chain.folder(), new NextExpiry(first, nextTimestamp));
        if (last != null) {
            record(chain, first - 1, last, bytes);
        }
    }

    private void record(Chain seen, long number, ObjectIndex last, long bytes) {
        archive.chains.update(
                seen.folder(),
                now ->
                        now.first() == seen.first()
                                        && now.retentionMillis() == seen.retentionMillis()
                                        && now.has(ObjectName.parse(last.name()).orElseThrow())
                                ? now.expiredThrough(number, last, bytes)
                                : now);
    }

    private Optional<ObjectIndex> index(Chain chain, long number) throws IOException {
        try {
            return Optional.of(archive.reader.index(chain.nameOf(number)));
        } catch (NoSuchFileException | DamagedObject e) {
            return Optional.empty();
        }
    }

    /** Whether a copy job still needs a message below these queue offsets. */
    private boolean isHeld(Chain chain, IntToLongFunction end) {
        return !chain.isDeleted()
                && IntStream.range(0, chain.queues())
                        .anyMatch(
                                id ->
                                        host.store().retention().heldFrom(chain.topic(), id)
                                                < end.applyAsLong(id));
    }

    private void dropIfUnused(Chain chain) {
        if (chain.objects().deletedBelow() == chain.end()
                && (chain.isDeleted() || !unarchived.topics().containsKey(chain.topic()))) {
            journal.change(
                    () ->
                            archive.chains.inFolder(chain.folder()).filter(chain::equals).stream()
                                    .map(it -> ChainTable.removal(it.folder()))
                                    .toList());
            next.remove(chain.folder());
            archive.forget(chain.folder());
        }
    }

    /** Deletes the objects whose expiry nothing can take back any more; returns whether others wait for that. */
    boolean deleteExpired() throws IOException {
        if (expired.isEmpty()) {
            expired =
                    archive.chains.all().stream()
                            .filter(it -> it.objects().deletedBelow() < it.first())
                            .toList();
            expiredAt = host.store().offsets().max();
        }
        if (expired.isEmpty()
                || !journal.isFinal(expiredAt)
                || host.store().flushed().value() < expiredAt) {
            return !expired.isEmpty();
        }
        archive.takeovers.requireNone();
        List<Chain> chains = expired;
        expired = List.of();
        for (Chain chain : chains) {
            long from = chain.objects().deletedBelow();
            long end = Math.min(chain.first(), from + OBJECTS_PER_ROUND);
            if (archive.chains
                    .inFolder(chain.folder())
                    .filter(it -> it.objects().deletedBelow() == from)
                    .isEmpty()) {
                continue; // an operator had it forgotten
            }
            for (long number = from; number < end; number++) {
                archive.objects.delete(chain.nameOf(number));
            }
            archive.chains.update(
                    chain.folder(),
                    now -> now.deletedBelow(Math.max(end, now.objects().deletedBelow())));
        }
        return true;
    }
}
