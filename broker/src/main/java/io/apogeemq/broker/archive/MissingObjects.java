package io.apogeemq.broker.archive;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.store.archive.ObjectName;
import io.apogeemq.store.archive.StoredQueues;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The objects that a chain has and the archive lacks. If the log still has their messages, the chain is set back to them,
 * and the writer archives them again. The others are reported until they return, expire, or an operator gives them up.
 *
 * <p>Threads: changed under the lock of {@link Upkeep}; any but the io threads read.
 */
final class MissingObjects {

    private static final Logger log = LoggerFactory.getLogger(MissingObjects.class);

    private final Archive archive;
    private final StoredQueues queues;
    private final Set<String> onlyInLog =
            ConcurrentHashMap.newKeySet(); // folders that could not be set back
    private final LongAdder rescuedMessages = new LongAdder();

    MissingObjects(FeatureHost host, Archive archive) {
        this.archive = archive;
        this.queues = host.store().storedQueues();
    }

    /** Those that were archived again in this term, or wait for that. */
    long rescuedMessages() {
        return rescuedMessages.sum();
    }

    /** Physical offset from which the log may be the only copy of archived messages; 2^63-1 if there is none. */
    long oldestNeeded() {
        return archive.chains.all().stream()
                .filter(it -> !it.isDeleted() && !it.isEmpty())
                .filter(it -> onlyInLog.contains(it.folder()))
                .flatMap(
                        it ->
                                IntStream.range(0, it.queues())
                                        .mapToObj(
                                                id ->
                                                        queues.first(
                                                                it.topic(),
                                                                id,
                                                                it.firstOffset(id))))
                .flatMap(Optional::stream)
                .mapToLong(StoredQueues.Place::physicalOffset)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Which objects of some chains a listing has shown. The chains must be older than the listing. */
    static final class Listing {
        private final Map<String, Chain> chains = new ConcurrentHashMap<>();
        private final Map<String, BitSet> listed = new ConcurrentHashMap<>();

        Listing(List<Chain> all) {
            all.stream().filter(it -> !it.isDeleted()).forEach(it -> chains.put(it.folder(), it));
        }

        void add(String object) {
            ObjectName name = ObjectName.parse(object).orElse(null);
            Chain chain = name == null ? null : chains.get(name.folder());
            if (chain != null && name.number() >= chain.first() && chain.has(name)) {
                of(chain).set((int) (name.number() - chain.first()));
            }
        }

        private BitSet of(Chain chain) {
            return listed.computeIfAbsent(chain.folder(), it -> new BitSet());
        }
    }

    void compare(Listing listing) throws IOException {
        archive.losses.retain("", listing.chains.keySet());
        for (Chain chain : listing.chains.values()) {
            if (!listing.of(chain).isEmpty()) {
                archive.found(chain.folder());
            }
            List<Hole> holes = Hole.allIn(archive, chain, listing.of(chain));
            if (holes.stream().anyMatch(it -> it.inLog(chain, queues).isPresent())) {
                onlyInLog.add(chain.folder());
                if (archive.isFound(chain.folder()) && !archive.chains.isRestored()) {
                    archive.takeovers.requireNone();
                    holes = rescue(chain, holes);
                }
            } else {
                onlyInLog.remove(chain.folder());
            }
            report(chain, holes);
        }
    }

    /** Returns the holes that are left. */
    private List<Hole> rescue(Chain chain, List<Hole> holes) throws IOException {
        for (Hole hole : holes) {
            List<Long> from = hole.inLog(chain, queues).orElse(null);
            if (from == null) {
                continue;
            }
            // A hole that the log can't fill keeps its place, so that its readers get an error and
            // skip nothing.
            long end =
                    from.equals(hole.firstOffsets()) ? hole.objects().from() : hole.objects().end();
            long bytes = archive.bytes(chain, chain.first(), end);
            archive.chains.update(
                    chain.folder(), it -> it.isDeleted() ? it : it.setBackTo(end, from, bytes));
            onlyInLog.remove(chain.folder());
            long messages = new Hole(hole.objects(), from, hole.endOffsets()).messages();
            rescuedMessages.add(messages);
            log.error(
                    "objects have vanished from the archive, so the topic is archived again from the log; look for a lifecycle rule that deletes them topic={} messages={} firstMissing={}",
                    chain.topic(),
                    messages,
                    chain.nameOf(hole.objects().from()));
            return holesNow(archive.chains.inFolder(chain.folder()).orElseThrow());
        }
        return holes;
    }

    private List<Hole> holesNow(Chain chain) throws IOException {
        var listing = new Listing(List.of(chain));
        archive.objects.list(chain.folder() + '/', it -> listing.add(it.name()));
        return Hole.allIn(archive, chain, listing.of(chain));
    }

    private void report(Chain chain, List<Hole> holes) {
        List<Hole> open = holes.stream().filter(it -> !chain.hasForgotten(it.objects())).toList();
        if (open.isEmpty()) {
            archive.losses.clear(chain.folder());
            return;
        }
        archive.losses.set(
                chain.folder(),
                "the archive lacks %d messages of topic '%s', from object '%s' on: restore the objects, or give them up with 'mqadmin archiveForget'"
                        .formatted(
                                open.stream().mapToLong(Hole::messages).sum(),
                                chain.topic(),
                                chain.nameOf(open.get(0).objects().from())));
    }

    /** Gives up what neither the archive nor the log has. */
    void forget(Chain chain) throws IOException {
        if (archive.place.isEmpty() || chain.isEmpty() || chain.isDeleted()) {
            archive.chains.update(chain.folder(), it -> it.allExpired().deletedBelow(it.end()));
            return;
        }
        for (Hole hole : rescue(chain, holesNow(chain))) {
            long end = hole.objects().end();
            if (hole.objects().from() == chain.first()) {
                Chain now = archive.chains.inFolder(chain.folder()).orElseThrow();
                long bytes = now.objects().bytes() - archive.bytes(now, end, now.end());
                archive.chains.update(
                        chain.folder(),
                        it ->
                                it.expiredBelow(
                                                end,
                                                id ->
                                                        id < hole.endOffsets().size()
                                                                ? hole.endOffsets().get(id)
                                                                : 0,
                                                bytes,
                                                0)
                                        .deletedBelow(end));
            } else {
                archive.chains.update(chain.folder(), it -> it.forgetting(hole.objects()));
            }
        }
        archive.losses.clear(chain.folder());
    }
}
