package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.admin.operations.UsageProblem;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a member has every confirmed entry. Its own files can't show that: a leader that
 * was stopped first looks like the last one. As in Raft's election, a log is complete if it is not
 * behind any log of a majority.
 *
 * <p>Threads: pure functions.
 */
final class Majority {
    private Majority() {}

    /**
     * Why the log may lack confirmed entries; empty if it has all.
     *
     * @param group the ids of all members
     * @throws UsageProblem if a position is not that of another member
     */
    static Optional<String> doubt(Set<String> group, Position own, List<Position> others) {
        Set<String> known = new HashSet<>(Set.of(own.member()));
        for (Position other : others) {
            if (!group.contains(other.member()) || !known.add(other.member())) {
                throw new UsageProblem(
                        "--others has '"
                                + other
                                + "', but takes one position for each member of "
                                + group
                                + " except '"
                                + own.member()
                                + "'");
            }
        }
        Optional<Position> ahead =
                others.stream()
                        .max(
                                Comparator.comparingLong(Position::term)
                                        .thenComparingLong(Position::index))
                        .filter(newest -> newest.isAheadOf(own));
        if (ahead.isPresent()) {
            return Optional.of(
                    "it ends at %s, behind %s. Import the store of '%s'"
                            .formatted(own, ahead.get(), ahead.get().member()));
        }
        // An empty log may be a new disk, which has forgotten what the member had confirmed.
        long witnesses = others.stream().filter(it -> it.index() >= 0).count();
        if (1 + witnesses <= group.size() / 2) {
            return Optional.of(
                    "it was not compared with a majority of "
                            + group
                            + ". Stop the other members, run 'mqstore position' on their stores,"
                            + " and give the results with --others. An empty log does not count");
        }
        return Optional.empty();
    }
}
