package io.apogeemq.broker.archive.read;

import io.apogeemq.broker.archive.Chain;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Fetches runs into the cache: the one that a reader lacks, and those that it will want next.
 *
 * <p>Threads: any; no method waits for the archive.
 */
final class RunLoader {
    /** A failed load is not repeated sooner, however often readers ask. */
    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

    private static final int MAX_KEPT_FAILURES = 4096;

    private record Place(Run.Queue queue, long queueOffset) {}

    private record Failure(CompletableFuture<Run> outcome, long atNanos) {}

    private final ObjectReader reader;
    private final ChainIndexes indexes;
    private final RunCache cache;
    private final Fetches fetches;
    private final Clock clock;
    private final Map<Place, CompletableFuture<Run>> loading = new ConcurrentHashMap<>();
    private final Map<Place, Failure> failures = new ConcurrentHashMap<>();

    RunLoader(
            ObjectReader reader,
            ChainIndexes indexes,
            RunCache cache,
            Fetches fetches,
            Clock clock) {
        this.reader = reader;
        this.indexes = indexes;
        this.cache = cache;
        this.fetches = fetches;
        this.clock = clock;
    }

    /** Completes when the run with an offset is in memory. The offset is below the chain's next one. */
    CompletableFuture<Run> load(Chain chain, Run.Queue queue, long queueOffset) {
        var place = new Place(queue, queueOffset);
        Failure failure = failures.get(place);
        if (failure != null && clock.nanoTime() - failure.atNanos < RETRY_NANOS) {
            return failure.outcome;
        }
        var loaded = new CompletableFuture<Run>();
        CompletableFuture<Run> underWay = loading.putIfAbsent(place, loaded);
        if (underWay != null) {
            return underWay;
        }
        fetches.start(chain.tenant(), () -> fetchAwaited(chain, queue, queueOffset))
                .thenCompose(Function.identity())
                .whenComplete(
                        (run, cause) -> {
                            if (cause != null) {
                                noteFailure(place, cause);
                            }
                            loading.remove(place);
                            if (cause == null) {
                                loaded.complete(run);
                            } else {
                                loaded.completeExceptionally(cause);
                            }
                        });
        return loaded;
    }

    private CompletableFuture<Run> fetchAwaited(Chain chain, Run.Queue queue, long queueOffset)
            throws IOException {
        Run before = cache.findOrNull(queue, queueOffset - 1);
        Run wanted = locate(chain, queue, queueOffset, before == null ? -1 : before.object);
        Run run = cache.add(wanted);
        run.wasAwaited = true;
        if (run == wanted) {
            fetch(chain, run);
        }
        return run.records.thenApply(done -> run);
    }

    /** Forgets a run that has a damaged block at an offset, and returns the error for its reader. */
    MqException damaged(Chain chain, Run run, long queueOffset) {
        Block block = run.blocks.get(run.blockOf(queueOffset));
        MqException error =
                fetches.failed(
                        new IOException(
                                "the messages %d to %d of queue %d are damaged in '%s'"
                                        .formatted(
                                                block.firstOffset(),
                                                block.endOffset() - 1,
                                                block.queueId(),
                                                chain.nameOf(run.object))));
        noteFailure(new Place(run.queue, queueOffset), error);
        cache.remove(run); // the bytes may have been damaged on their way only
        return error;
    }

    private void noteFailure(Place place, Throwable cause) {
        if (failures.size() >= MAX_KEPT_FAILURES) {
            failures.clear();
        }
        failures.put(place, new Failure(CompletableFuture.failedFuture(cause), clock.nanoTime()));
    }

    /** Starts to fetch some runs behind one, up to an offset. A reader repeats what fails here. */
    void readAhead(Chain chain, Run last, int runs, long below) {
        var unused = fetches.start(chain.tenant(), () -> fetchBehind(chain, last, runs, below));
    }

    private Run fetchBehind(Chain chain, Run last, int runs, long below) throws IOException {
        Run run = last;
        for (int i = 0; i < runs && run.end < below; i++) {
            Run known = cache.findOrNull(run.queue, run.end);
            Run next = known != null ? known : locate(chain, run.queue, run.end, run.object);
            if (known == null && !cache.hasRoomAhead(next)) {
                break;
            }
            if (known == null && cache.add(next) == next) {
                fetches.start(chain.tenant(), () -> fetch(chain, next))
                        .whenComplete((done, cause) -> giveUp(next, cause));
            }
            run = next;
        }
        return run;
    }

    /** @param near the object that has the offset before; -1 if that is not known */
    private Run locate(Chain chain, Run.Queue queue, long queueOffset, long near)
            throws IOException {
        int queueId = queue.queueId();
        Predicate<ObjectIndex> isBehind = it -> it.nextOffset(queueId) > queueOffset;
        long number = objectOf(chain, isBehind, near);
        if (number == chain.end()) {
            indexes.requireBefore(chain, number, isBehind);
            if (queueOffset < chain.nextOffset(queueId)) { // the writer has reported them as lost
                return Run.gap(queue, number, queueOffset, chain.nextOffset(queueId));
            }
            throw new IOException(
                    "no object in '%s' has offset %d of queue %d"
                            .formatted(chain.folder(), queueOffset, queueId));
        }
        ObjectIndex index = indexes.get(chain, number);
        long gapEnd = index.nextOffset(queueId);
        for (Run run : Run.of(queue, number, index.blocksOf(queueId))) {
            if (queueOffset >= run.from && queueOffset < run.end) {
                return run;
            }
            gapEnd = run.from > queueOffset ? Math.min(gapEnd, run.from) : gapEnd;
        }
        indexes.requireBefore(chain, number, isBehind); // a lost object must not look like a gap
        return Run.gap(queue, number, queueOffset, gapEnd);
    }

    private long objectOf(Chain chain, Predicate<ObjectIndex> fits, long near) throws IOException {
        for (long number = near;
                number >= chain.first() && number < Math.min(near + 2, chain.end());
                number++) {
            if (fits.test(indexes.get(chain, number))) {
                return number;
            }
        }
        return indexes.first(chain, near, fits);
    }

    private Run fetch(Chain chain, Run run) {
        try {
            run.records.complete(
                    run.blocks.isEmpty()
                            ? List.of()
                            : recordsOf(indexes.get(chain, run.object), run.blocks));
        } catch (IOException e) {
            giveUp(run, fetches.failed(e));
        } catch (RuntimeException | Error e) {
            giveUp(run, e);
            throw e;
        }
        return run;
    }

    private void giveUp(Run run, Throwable causeOrNull) {
        if (causeOrNull != null) {
            cache.remove(run);
            run.records.completeExceptionally(causeOrNull);
        }
    }

    /** A damaged block must not keep its neighbours from being read. */
    private List<Optional<ByteBuffer>> recordsOf(ObjectIndex index, List<Block> blocks)
            throws IOException {
        try {
            return reader.blocks(index, blocks).stream().map(Optional::of).toList();
        } catch (DamagedObject e) {
            if (blocks.size() == 1) {
                return List.of(Optional.empty());
            }
            List<Optional<ByteBuffer>> records = new ArrayList<>();
            for (Block block : blocks) {
                records.addAll(recordsOf(index, List.of(block)));
            }
            return records;
        }
    }
}
