package io.apogeemq.broker.archive;

import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.StoredQueues;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Adjacent objects of a chain that the archive lacks. Their neighbours tell which messages they had.
 *
 * @param firstOffsets by queue id, as {@code endOffsets}
 */
record Hole(Chain.Range objects, List<Long> firstOffsets, List<Long> endOffsets) {

    /**
     * The oldest first. A neighbour whose index is damaged counts as missing.
     *
     * @param listed has a bit for each object that exists, from the chain's first one on
     */
    static List<Hole> allIn(Archive archive, Chain chain, BitSet listed) throws IOException {
        List<Hole> holes = new ArrayList<>();
        for (long number = chain.first(); number < chain.end(); number++) {
            // The listings of some servers lag behind.
            if (!listed.get((int) (number - chain.first()))
                    && archive.index(chain, number).isEmpty()) {
                Hole hole = around(archive, chain, listed, number);
                holes.add(hole);
                number = hole.objects.end();
            }
        }
        return holes;
    }

    private static Hole around(Archive archive, Chain chain, BitSet listed, long number)
            throws IOException {
        long below = number;
        Optional<ObjectIndex> before = Optional.empty();
        while (before.isEmpty() && --below >= chain.first()) {
            before = archive.index(chain, below);
        }
        long end = number;
        Optional<ObjectIndex> behind = Optional.empty();
        while (behind.isEmpty() && ++end < chain.end()) {
            if (listed.get((int) (end - chain.first()))) {
                behind = archive.index(chain, end);
            }
        }
        return new Hole(
                new Chain.Range(below + 1, end),
                before.map(
                                it ->
                                        chain.byQueue(
                                                id ->
                                                        Math.max(
                                                                chain.firstOffset(id),
                                                                it.nextOffset(id))))
                        .orElse(chain.offsets().first()),
                behind.map(chain::beginningsOf).orElse(chain.offsets().next()));
    }

    long messages() {
        return IntStream.range(0, endOffsets.size())
                .mapToLong(id -> Math.max(0, endOffsets.get(id) - firstOffsets.get(id)))
                .sum();
    }

    /** By queue id, where the log begins to have these messages. Empty unless it has some, and all that follow them. */
    Optional<List<Long>> inLog(Chain chain, StoredQueues log) {
        List<Long> from = new ArrayList<>();
        for (int id = 0; id < endOffsets.size(); id++) {
            long next = chain.nextOffset(id);
            long min =
                    log.maxOffset(chain.topic(), id) < next
                            ? next
                            : Math.min(next, log.minOffset(chain.topic(), id));
            if (min > Math.max(endOffsets.get(id), firstOffsets.get(id))) {
                return Optional.empty();
            }
            from.add(Math.max(min, firstOffsets.get(id)));
        }
        return Optional.of(from).filter(it -> new Hole(objects, it, endOffsets).messages() > 0);
    }
}
