package io.apogeemq.namesrv.controller.raft;

import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * For whom a {@link Newcomer} may vote, by what it has last heard from each other member. Newcomers found no group
 * while they know a member with data. If they are the majority, nobody could lead without them, so they vote for
 * such a member.
 *
 * <p>Threads: safe for any thread.
 */
final class Voters {
    private final Set<String> newcomers = new HashSet<>(); // guarded by this
    private final Set<String> withData = new HashSet<>(); // guarded by this
    private final Predicate<Set<String>> isMajority;

    /** @param isMajority whether these other members and this one are a majority */
    Voters(Predicate<Set<String>> isMajority) {
        this.isMajority = isMajority;
    }

    synchronized void heard(String member, boolean isNewcomer) {
        (isNewcomer ? newcomers : withData).add(member);
        (isNewcomer ? withData : newcomers).remove(member);
    }

    synchronized boolean mayElect(boolean isCandidateNew) {
        return isCandidateNew ? withData.isEmpty() : isMajority.test(newcomers);
    }
}
