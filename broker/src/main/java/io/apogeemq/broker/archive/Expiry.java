package io.apogeemq.broker.archive;

import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.store.archive.ObjectIndex;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the life of objects, in three steps. An expired object leaves its chain, and comes back if the retention or the
 * clock is corrected. It is deleted after {@code archiveDeleteDelay}, when the record of that wait is flushed and
 * confirmed. Then the chain forgets its name. A new master continues at any step.
 *
 * <p>Threads: confined to {@code archive-upkeep}.
 */
final class Expiry {

    private static final Logger log = LoggerFactory.getLogger(Expiry.class);

    /** A restart loses at most this much of the time that objects have waited. */
    private static final long MAX_STEP_MILLIS = Duration.ofHours(1).toMillis();

    /** Objects of one chain that a round looks at, or deletes. */
    private static final int OBJECTS_PER_ROUND = 1000;

    /** Nothing of a chain that begins at {@code first} expires before a message of this time does. */
    private record NextExpiry(long first, long storeTimestamp) {}

    private final FeatureHost host;
    private final StateJournal journal;
    private final Archive archive;
    private final Unarchived unarchived;
    private final ForeignObjects foreign;
    private final Map<String, NextExpiry> next = new HashMap<>(); // by folder
    private List<Chain> due = List.of(); // as they were when the log ended at dueAt
    private long dueAt;
    private long countedNanos; // the waits in the table include the time up to here

    Expiry(Core core, Archive archive, Unarchived unarchived, ForeignObjects foreign) {
        this.host = core.host();
        this.journal = core.state().journal();
        this.archive = archive;
        this.unarchived = unarchived;
        this.foreign = foreign;
        this.countedNanos = host.clock().nanoTime();
    }

    /** Takes the expired objects out of a chain, or brings back those that are no longer expired. */
    void expire(Chain chain) throws IOException {
        if (chain.objects().deletedBelow() == chain.end()) {
            dropIfUnused(chain);
            return;
        }
        if (chain.isDeleted()) {
            return;
        }
        archive.requireHere(chain);
        long before = expiresBefore(chain);
        NextExpiry known = next.get(chain.folder());
        if (isWantedAgain(chain)) {
            revive(chain, before);
        } else if (!chain.isEmpty()
                && (known == null
                        || known.first != chain.first()
                        || known.storeTimestamp < before)) {
            expireBefore(chain, before);
        }
    }

    private long expiresBefore(Chain chain) {
        long retention = chain.retentionMillis();
        return host.store()
                .retention()
                .expiresBefore(
                        retention > 0 ? Duration.ofMillis(retention) : unarchived.logRetention());
    }

    private boolean isWantedAgain(Chain chain) {
        return !chain.isDeleted()
                && chain.unwantedObjects() > 0
                && chain.deletions().newestStoreTimestamp() >= expiresBefore(chain);
    }

    /** An object that can't be read has expired if a later one has. The table knows the age of the last one. */
    private void expireBefore(Chain chain, long before) throws IOException {
        long first = chain.first();
        long bytes = 0;
        long newest = 0;
        long timestamp = chain.lastStoreTimestamp();
        IntToLongFunction ends = chain::firstOffset;
        for (long number = first;
                number < chain.end() && first < chain.first() + OBJECTS_PER_ROUND;
                number++) {
            ObjectIndex object = archive.index(chain, number).orElse(null);
            boolean isLast = number == chain.end() - 1;
            if (object == null && !isLast) {
                continue;
            }
            timestamp = object == null ? chain.lastStoreTimestamp() : object.lastStoreTimestamp();
            IntToLongFunction ownEnds = isLast ? chain::nextOffset : object::nextOffset;
            if (timestamp >= before || isHeld(chain, ownEnds)) {
                break;
            }
            first = number + 1;
            ends = ownEnds;
            newest = Math.max(newest, timestamp);
            bytes += object == null ? 0 : object.objectBytes();
        }
        next.put(chain.folder(), new NextExpiry(first, timestamp));
        if (first > chain.first()) {
            record(chain, first, ends, bytes, newest);
        }
    }

    private void record(Chain seen, long first, IntToLongFunction ends, long bytes, long newest) {
        if (archive.chains.update(
                seen.folder(),
                now ->
                        now.retentionMillis() == seen.retentionMillis()
                                ? now.expiredBelow(first, ends, bytes, newest)
                                : now)) {
            log.info(
                    "archived objects have expired, and are deleted after archiveDeleteDelay folder={} objects={} left={} newestMessage={}",
                    seen.folder(),
                    first - seen.first(),
                    seen.end() - first,
                    Instant.ofEpochMilli(newest));
        }
    }

    private void revive(Chain chain, long before) throws IOException {
        long newest = 0; // of those that stay expired
        UnaryOperator<Chain> revival = UnaryOperator.identity();
        long first = chain.objects().deletedBelow();
        for (; first < chain.first(); first++) {
            ObjectIndex object = archive.index(chain, first).orElse(null);
            if (object != null && object.lastStoreTimestamp() >= before) {
                long number = first;
                long bytes = archive.bytes(chain, first, chain.first());
                revival = it -> it.revivedFrom(number, object, bytes);
                break;
            }
            newest = Math.max(newest, object == null ? 0 : object.lastStoreTimestamp());
        }
        if (first == chain.end() && newest == 0) { // none is here, so this may be the wrong place
            throw archive.lacks(chain);
        }
        Deletions rest = chain.deletions().withNewest(newest);
        archive.chains.update(chain.folder(), revival.andThen(it -> it.with(rest))::apply);
        log.info(
                "the expiry of archived objects is revoked folder={} objects={}",
                chain.folder(),
                chain.first() - first);
    }

    /** Whether a copy job still needs a message below these queue offsets. */
    private boolean isHeld(Chain chain, IntToLongFunction end) {
        return IntStream.range(0, chain.queues())
                .anyMatch(
                        id ->
                                host.store().retention().heldFrom(chain.topic(), id)
                                        < end.applyAsLong(id));
    }

    /** Only its chain tells the leftovers of a deleted topic from the last copies of a later one with that name. */
    private boolean hasLeftovers(Chain chain) throws IOException {
        return foreign.found().stream().anyMatch(it -> it.folder().equals(chain.folder()))
                || !foreign.objectsIn(chain.folder()).isEmpty();
    }

    /** Only its chain tells that a topic has given up the retention of its foreign objects on purpose. */
    private boolean isNeededByTopic(Chain chain) throws IOException {
        return unarchived.topics().containsKey(chain.topic()) || foreign.hasAnyOf(chain.topic());
    }

    private void dropIfUnused(Chain chain) throws IOException {
        if (!(chain.isDeleted() ? hasLeftovers(chain) : isNeededByTopic(chain))) {
            journal.change(
                    () ->
                            archive.chains.inFolder(chain.folder()).filter(chain::equals).stream()
                                    .map(it -> ChainTable.removal(it.folder()))
                                    .toList());
            next.remove(chain.folder());
            archive.forget(chain.folder());
        }
    }

    /** Deletes the objects that have waited long enough; returns whether there may be more of them. */
    boolean deleteDue() throws IOException {
        countTime();
        if (due.isEmpty()) {
            due =
                    archive.chains.all().stream()
                            .filter(it -> it.objects().deletedBelow() < dueBelow(it))
                            .toList();
            dueAt = host.store().offsets().max();
        }
        if (due.isEmpty() || !journal.isFinal(dueAt) || host.store().flushed().value() < dueAt) {
            return !due.isEmpty();
        }
        archive.takeovers.requireNone();
        List<Chain> chains = due;
        due = List.of();
        for (Chain chain : chains) {
            delete(chain);
        }
        return true;
    }

    private long delayMillis() {
        return host.live().values().duration(ArchiveKeys.DELETE_DELAY).toMillis();
    }

    /** The time that objects have waited is recorded in such steps. */
    static long stepMillis(long delayMillis) {
        return Math.min(MAX_STEP_MILLIS, delayMillis / Deletions.STEPS);
    }

    private void countTime() {
        long delay = delayMillis();
        long millis = Duration.ofNanos(host.clock().nanoTime() - countedNanos).toMillis();
        if (millis < stepMillis(delay)) {
            return;
        }
        try {
            for (Chain chain : archive.chains.all()) {
                archive.chains.update(chain.folder(), it -> after(it, millis, delay));
            }
        } finally {
            countedNanos = host.clock().nanoTime();
        }
    }

    /** A deleted topic keeps its objects in the chain until they are due. */
    private static Chain after(Chain chain, long millis, long delay) {
        Chain later = chain.with(chain.deletions().after(millis, chain.unwantedBelow(), delay));
        return later.deletions().dueBelow(delay) > later.first() ? later.allExpired() : later;
    }

    private long dueBelow(Chain chain) {
        return isWantedAgain(chain)
                ? 0
                : Math.min(chain.first(), chain.deletions().dueBelow(delayMillis()));
    }

    /** Asks the table before each object, so that a correction stops it at once. */
    private void delete(Chain chain) throws IOException {
        long from = chain.objects().deletedBelow();
        long end = Math.min(dueBelow(chain), from + OBJECTS_PER_ROUND);
        long number = from;
        while (number < end
                && number
                        < archive.chains
                                .inFolder(chain.folder())
                                .filter(it -> it.objects().deletedBelow() == from)
                                .map(this::dueBelow)
                                .orElse(0L)) {
            archive.delete(chain.nameOf(number++), chain.isDeleted() ? "topic-deleted" : "expired");
        }
        long deletedBelow = number;
        if (deletedBelow > from) {
            archive.chains.update(chain.folder(), it -> it.deletedBelow(deletedBelow));
        }
    }
}
