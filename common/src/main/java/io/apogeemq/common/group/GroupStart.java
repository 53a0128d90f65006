package io.apogeemq.common.group;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * When a group was created on purpose, and what one replica set has seen of its first start. In the topics of that
 * start, the group begins no later than its creation. Immutable.
 *
 * @param createdMillis not positive if the group has no such time
 * @param beganMillis when its first consumer came; 0 until then
 * @param endMillis a topic that it names after this was added later; 0 until it has begun
 * @param topics those that it has named until then
 */
public record GroupStart(long createdMillis, long beganMillis, long endMillis, Set<String> topics) {
    /** A broker that is asked to create such a group takes its own time. */
    public static final GroupStart NONE = createdAt(0);

    /** In a request, it marks the copy of a group that has no time, so that the copy gets none either. */
    public static final GroupStart OF_OLDER_GROUP = createdAt(-1);

    /** The members of an application don't all start at once, and each may have other topics. */
    private static final long LONGEST_MILLIS = 5 * 60_000;

    /** A start with so many topics counts for all topics. */
    private static final int MAX_TOPICS = 100;

    public GroupStart {
        topics = topics.stream().sorted().limit(MAX_TOPICS).collect(Collectors.toUnmodifiableSet());
    }

    public static GroupStart createdAt(long millis) {
        return new GroupStart(millis, 0, 0, Set.of());
    }

    public boolean isKnown() {
        return createdMillis > 0;
    }

    public boolean hasBegun() {
        return beganMillis > 0;
    }

    /** Whether a topic that is named now belongs to the first start. */
    public boolean isOpen(long now) {
        return isKnown() && (!hasBegun() || now < endMillis);
    }

    public boolean has(String topic) {
        return topics.contains(topic) || topics.size() == MAX_TOPICS;
    }

    /** After a consumer has named these topics. */
    public GroupStart naming(Collection<String> named, long now) {
        if (!isOpen(now) || topics.containsAll(named)) {
            return this;
        }
        Set<String> all = new HashSet<>(topics);
        all.addAll(named);
        return hasBegun()
                ? new GroupStart(createdMillis, beganMillis, endMillis, all)
                : new GroupStart(createdMillis, now, now + LONGEST_MILLIS, all);
    }

    /** After the last member has left. */
    public GroupStart ended(long now) {
        return hasBegun() && isOpen(now)
                ? new GroupStart(createdMillis, beganMillis, now, topics)
                : this;
    }

    /** What two replica sets know together. */
    public GroupStart and(GroupStart other) {
        if (!isKnown() || !other.isKnown()) {
            return isKnown() ? this : other;
        }
        Set<String> all = new HashSet<>(topics);
        all.addAll(other.topics);
        GroupStart begun = hasBegun() ? this : other;
        return new GroupStart(
                Math.min(createdMillis, other.createdMillis),
                begun.beganMillis,
                begun.endMillis,
                all);
    }

    /** What a request that copies the group to another replica set carries. */
    public GroupStart forCopy() {
        return isKnown() ? this : OF_OLDER_GROUP;
    }
}
