package io.apogeemq.common.group;

import java.util.Collection;
import java.util.Set;

/** Compares the topics that the members of a group subscribe to; internal. */
public final class TopicSets {

    private TopicSets() {}

    /**
     * Whether there are different sets, and those have no topic in common. The members of each set then divide its
     * queues among themselves. A member without topics may read any, so it rules that out.
     */
    public static boolean areSplit(Collection<Set<String>> ofMembers) {
        Set<Set<String>> sets = Set.copyOf(ofMembers);
        return sets.size() > 1
                && sets.stream().noneMatch(Set::isEmpty)
                && sets.stream().flatMap(Set::stream).distinct().count()
                        == sets.stream().mapToLong(Set::size).sum();
    }
}
