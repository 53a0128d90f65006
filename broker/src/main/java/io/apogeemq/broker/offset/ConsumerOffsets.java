package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.append.AppendRequest;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The committed offsets by group, topic and queue: each is the offset of the first message that is
 * not consumed yet.
 *
 * <p>{@link #commit} never moves a group backwards, below zero, or beyond the end of the queue.
 * Clients go back through {@link ClientOffsets}, administrators with {@link #reset}.
 *
 * <p>Hot: {@link #commit}, {@link #committed} and {@link #recordPull} cost two
 * hash lookups and an array access, without lock or allocation.
 *
 * <p>Threads: safe for any thread. {@link OffsetTable} makes all changes but commits.
 */
public final class ConsumerOffsets implements CommittedOffsets {
    /** The group has no offset in the queue. */
    public static final long NO_OFFSET = -1;

    /** The ends of the queues in the store. */
    @FunctionalInterface
    public interface QueueEnds {
        /** The next offset of the queue; 0 if it is unknown. */
        long maxOffset(String topic, int queueId);
    }

    private final QueueEnds queueEnds;
    private final Clock clock;
    private final ConcurrentMap<String, ConcurrentMap<String, TopicPositions>> byGroup =
            new ConcurrentHashMap<>();
    private final Set<String> knownTopics = ConcurrentHashMap.newKeySet(); // all above, or more
    private final Set<String> restartedGroups = ConcurrentHashMap.newKeySet();
    private volatile DataVersion version = DataVersion.NONE;
    private volatile boolean changed;

    /** The groups that may have what the journal lacks, unless {@link #isAnyTouched}. */
    private final Set<String> touchedGroups = ConcurrentHashMap.newKeySet();

    private volatile boolean isAnyTouched;

    /** Without offsets. */
    public ConsumerOffsets(QueueEnds queueEnds, Clock clock) {
        this.clock = clock;
        this.queueEnds = requireNonNull(queueEnds, "queueEnds");
    }

    /** The committed offset, or {@link #NO_OFFSET}. Hot. */
    @Override
    public long committed(String group, String topic, int queueId) {
        QueuePosition position = position(group, topic, queueId);
        long committed = position == null ? NO_OFFSET : position.committed();
        return committed == NO_OFFSET && restartedGroups.contains(group) ? 0 : committed;
    }

    /**
     * Marks groups whose offsets are lost. Until they commit again their offset is 0, so that they
     * skip no message.
     */
    void restart(Collection<String> groups) {
        restartedGroups.addAll(groups);
        noteChange();
    }

    /** Commits an offset. Hot: most commits repeat the last one. */
    @Override
    public CommitResult commit(String group, String topic, int queueId, long offset) {
        return commit(group, topic, queueId, offset, QueuePosition.NO_CLIENT);
    }

    CommitResult commit(
            String group, String topic, int queueId, long offset, SocketAddress client) {
        if (offset < 0 || queueId < 0 || queueId > AppendRequest.MAX_QUEUE_ID) {
            return CommitResult.REFUSED_NEGATIVE;
        }
        QueuePosition position = position(group, topic, queueId);
        if (isUnchanged(position, offset)) {
            return position.commit(offset, client, false); // unchanged: the common case
        }
        if (offset > queueEnds.maxOffset(topic, queueId)) {
            return CommitResult.REFUSED_BEYOND_END;
        }
        if (position == null) {
            boolean isFirst = queueIdBound(group, topic) == 0;
            TopicPositions positions = topicPositions(group, topic);
            if (isFirst) {
                positions.firstCommitMillis = clock.millis();
            }
            position = positions.findOrAdd(queueId);
        }
        CommitResult result = position.commit(offset, client, false);
        if (result == CommitResult.STORED) {
            if (!touchedGroups.contains(group)) { // unlike adding, this takes no lock
                touchedGroups.add(group);
            }
            markChanged();
        }
        return result;
    }

    /** Whether a commit would only repeat the last one. The position may be null. */
    static boolean isUnchanged(QueuePosition position, long offset) {
        return position != null && offset == position.committed() && !position.isResetPending();
    }

    /** Records the position of the last pull, for display only. Hot. */
    public void recordPull(String group, String topic, int queueId, long nextOffset) {
        QueuePosition position = position(group, topic, queueId);
        if (position != null && position.pulled() != nextOffset) {
            position.pulled(nextOffset);
        }
    }

    /** Records that a pull's filter wanted nothing from one offset to another, for display only. */
    public void recordPassed(String group, String topic, int queueId, long from, long to) {
        QueuePosition position = position(group, topic, queueId);
        if (position != null) {
            position.passed(from, to);
        }
    }

    /** The committed offset, moved past the messages that the group's pulls did not want; or {@link #NO_OFFSET}. */
    public long firstWanted(String group, String topic, int queueId) {
        QueuePosition position = position(group, topic, queueId);
        return position == null ? NO_OFFSET : position.firstWanted();
    }

    /** The position of the last pull, or {@link #NO_OFFSET}. */
    public long pulled(String group, String topic, int queueId) {
        QueuePosition position = position(group, topic, queueId);
        return position == null ? NO_OFFSET : position.pulled();
    }

    /**
     * Resets the offset of a group in either direction. Clients may commit their old offset for another
     * ten seconds; such commits are ignored until one of them has learned of the new offset, and reads or commits there.
     *
     * @param broadcasting the members that must each follow the reset
     */
    void reset(
            String group,
            String topic,
            int queueId,
            long offset,
            Collection<ConsumerMember> broadcasting) {
        requireOffset(queueId, offset);
        topicPositions(group, topic)
                .findOrAdd(queueId)
                .reset(offset, new BroadcastReset(offset, broadcasting));
        noteChange();
    }

    /** Whether the group has offsets, or had some that are lost. */
    public boolean hasGroup(String group) {
        return byGroup.containsKey(group) || restartedGroups.contains(group);
    }

    /** The groups that may have offsets, without the {@link #clientGroups}. */
    public SortedSet<String> groups() {
        return groups(false);
    }

    /** The hidden groups of broadcasting clients. */
    public SortedSet<String> clientGroups() {
        return groups(true);
    }

    private SortedSet<String> groups(boolean ofClients) {
        return byGroup.keySet().stream()
                .filter(it -> ClientGroup.is(it) == ofClients)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The hidden groups with offsets in the topic. */
    public List<String> clientGroupsOf(String topic) {
        return clientGroups().stream().filter(it -> queueIdBound(it, topic) > 0).toList();
    }

    /** The group has no offset in a queue of the topic with this id or a higher one. */
    public int queueIdBound(String group, String topic) {
        Map<String, TopicPositions> topics = byGroup.get(group);
        TopicPositions positions = topics == null ? null : topics.get(topic);
        return positions == null ? 0 : positions.size();
    }

    /** The group has read the topic since this time at the earliest: 0 if it is not known, or {@link FirstOffsets#NO_TIME}. */
    long readsSince(String group, String topic) {
        Map<String, TopicPositions> topics = byGroup.get(group);
        TopicPositions positions = topics == null ? null : topics.get(topic);
        return positions == null || isEmpty(positions)
                ? FirstOffsets.NO_TIME
                : positions.firstCommitMillis;
    }

    /** Whether a client was the last to read or to commit in some queue of the topic. */
    public boolean isReadBy(String group, String topic, SocketAddress client) {
        return IntStream.range(0, queueIdBound(group, topic))
                .mapToObj(queueId -> position(group, topic, queueId))
                .anyMatch(it -> it != null && it.isHeldBy(client));
    }

    /** For how many queues there is a place, in all groups together. */
    public long places() {
        return byGroup.values().stream()
                .flatMap(it -> it.values().stream())
                .mapToLong(TopicPositions::used)
                .sum();
    }

    /** A number that changes whenever the group is reset in the queue. */
    @Override
    public int resets(String group, String topic, int queueId) {
        QueuePosition position = position(group, topic, queueId);
        return position == null ? 0 : position.resets();
    }

    /** Whether the group was reset in the queue, and no consumer has followed yet. */
    @Override
    public boolean isResetPending(String group, String topic, int queueId) {
        QueuePosition position = position(group, topic, queueId);
        return position != null && position.isResetPending();
    }

    /** The topics with offsets of the group. */
    public SortedSet<String> topicsOf(String group) {
        SortedSet<String> topics = new TreeSet<>();
        byGroup.getOrDefault(group, new ConcurrentHashMap<>())
                .forEach(
                        (topic, positions) -> {
                            if (!isEmpty(positions)) {
                                topics.add(topic);
                            }
                        });
        return topics;
    }

    /** The groups with offsets in the topic. Looks at all groups, but not for a new topic. */
    public SortedSet<String> groupsOf(String topic) {
        SortedSet<String> groups = new TreeSet<>();
        if (!knownTopics.contains(topic)) {
            return groups;
        }
        byGroup.forEach(
                (group, topics) -> {
                    TopicPositions positions = topics.get(topic);
                    if (positions != null && !isEmpty(positions) && !ClientGroup.is(group)) {
                        groups.add(group);
                    }
                });
        return groups;
    }

    /** The offsets in some topics. Looks at all groups, but not for new topics. */
    public ConsumerOffsetTable snapshotOf(Collection<String> topics) {
        Set<String> known = topics.stream().filter(this::hasTopic).collect(Collectors.toSet());
        List<OffsetRow> rows = new ArrayList<>();
        if (!known.isEmpty()) {
            byGroup.keySet().forEach(group -> addRows(group, known::contains, any -> true, rows));
        }
        return new ConsumerOffsetTable(version, OffsetRow.byKey(rows), Set.of());
    }

    /** Removes a group. */
    void removeGroup(String group) {
        if (byGroup.remove(group) != null | restartedGroups.remove(group)) {
            noteChange();
        }
    }

    /** Whether a group may have an offset under this name. */
    public boolean hasTopic(String name) {
        return knownTopics.contains(name);
    }

    /** The names under which a group may have an offset. */
    public Stream<String> topics() {
        return knownTopics.stream();
    }

    /** Removes deleted topics, in one pass over the groups. */
    void removeTopics(Set<String> unwanted) {
        knownTopics.removeAll(unwanted); // first: a commit that comes in between adds it again
        for (Map<String, TopicPositions> topics : byGroup.values()) {
            if (topics.keySet().removeAll(unwanted)) {
                noteChange();
            }
        }
        byGroup.entrySet()
                .removeIf(it -> LightQueueName.isLight(it.getKey()) && it.getValue().isEmpty());
    }

    /** All offsets, for the file and for followers. */
    public ConsumerOffsetTable snapshot() {
        return new ConsumerOffsetTable(
                version, OffsetRow.byKey(rows(position -> true)), restartedGroups);
    }

    /** The offsets of some positions. */
    List<OffsetRow> rows(Predicate<QueuePosition> isWanted) {
        List<OffsetRow> rows = new ArrayList<>();
        byGroup.keySet().forEach(group -> addRows(group, any -> true, isWanted, rows));
        return rows;
    }

    /** The offsets that the journal lacks. It looks only at groups that have committed. Call under the lock of the journal. */
    List<OffsetRow> unrecorded() {
        if (isAnyTouched) {
            isAnyTouched = false;
            touchedGroups.addAll(byGroup.keySet());
        }
        List<OffsetRow> rows = new ArrayList<>();
        for (String group : List.copyOf(touchedGroups)) {
            touchedGroups.remove(group); // first: a commit that comes in between adds it again
            addRows(group, any -> true, QueuePosition::isUnrecorded, rows);
        }
        rows.forEach(it -> touchedGroups.add(it.group())); // the log may refuse them
        return rows;
    }

    private void addRows(
            String group,
            Predicate<String> isTopicWanted,
            Predicate<QueuePosition> isWanted,
            List<OffsetRow> rows) {
        Map<String, TopicPositions> topics = byGroup.get(group);
        if (topics != null) {
            topics.forEach(
                    (topic, positions) -> {
                        List<OffsetRow.Cell> cells =
                                isTopicWanted.test(topic) ? cells(positions, isWanted) : List.of();
                        if (!cells.isEmpty()) {
                            rows.add(new OffsetRow(topic, group, cells));
                        }
                    });
        }
    }

    /**
     * Takes a stored table in place of all that is recorded.
     *
     * @param resets pending ones: queue ids by the key of their row
     */
    void restore(
            ConsumerOffsetTable table,
            Map<String, List<Integer>> resets,
            Collection<OffsetCorrection> corrections) {
        for (OffsetRow row : rows(position -> !position.isUnrecorded())) {
            Map<Integer, Long> kept =
                    table.offsetTable().getOrDefault(row.key(), Collections.emptySortedMap());
            row.cells().stream()
                    .filter(cell -> !kept.containsKey(cell.queueId()))
                    .forEach(
                            cell ->
                                    position(row.group(), row.topic(), cell.queueId())
                                            .adopt(NO_OFFSET, false));
        }
        byGroup.values().forEach(topics -> topics.values().removeIf(ConsumerOffsets::isEmpty));
        byGroup.values().removeIf(Map::isEmpty);
        version = table.dataVersion();
        restartedGroups.retainAll(table.restartedGroups());
        restartedGroups.addAll(table.restartedGroups());
        OffsetRow.allOf(table, resets).forEach(row -> adopt(row, corrections));
    }

    /** Takes recorded offsets. Those beyond the end of their queue are moved there, and added to {@code corrections}: no offset outlives the log. */
    void adopt(OffsetRow row, Collection<OffsetCorrection> corrections) {
        for (OffsetRow.Cell cell : row.cells()) {
            int queueId = cell.queueId();
            if (queueId < 0 || queueId > AppendRequest.MAX_QUEUE_ID || cell.offset() < 0) {
                continue; // RocketMQ accepts such commits and treats them as none
            }
            long end = queueEnds.maxOffset(row.topic(), queueId);
            if (cell.offset() > end) {
                corrections.add(
                        new OffsetCorrection(
                                row.group(), row.topic(), queueId, cell.offset(), end));
                noteChange();
            }
            topicPositions(row.group(), row.topic())
                    .findOrAdd(queueId)
                    .adopt(Math.min(cell.offset(), end), cell.isReset());
        }
    }

    /** Notes that the journal has these offsets. */
    void recorded(List<OffsetRow> rows) {
        for (OffsetRow row : rows) {
            touchedGroups.add(row.group()); // it may be further by now
            for (OffsetRow.Cell cell : row.cells()) {
                QueuePosition position = position(row.group(), row.topic(), cell.queueId());
                if (position != null) {
                    position.recorded(cell.offset(), cell.isReset());
                }
            }
        }
    }

    /** Whether anything changed since the last call; call before writing the table. */
    boolean takeChanged(long nowMillis) {
        if (!changed) {
            return false;
        }
        changed = false;
        nextVersion(nowMillis);
        return true;
    }

    /** Call under the lock of the journal. */
    void nextVersion(long nowMillis) {
        DataVersion before = version;
        version = before.next(0, nowMillis);
    }

    /** Marks the table as changed, in any of its groups. */
    void noteChange() {
        isAnyTouched = true;
        markChanged();
    }

    private void markChanged() {
        if (!changed) { // a read is cheaper than a write for all but the first change
            changed = true;
        }
    }

    /** The position, or null if the group has none in the queue. */
    QueuePosition position(String group, String topic, int queueId) {
        ConcurrentMap<String, TopicPositions> topics = byGroup.get(group);
        TopicPositions positions = topics == null ? null : topics.get(topic);
        return positions == null ? null : positions.find(queueId);
    }

    private TopicPositions topicPositions(String group, String topic) {
        TopicPositions positions =
                byGroup.computeIfAbsent(group, name -> new ConcurrentHashMap<>())
                        .computeIfAbsent(topic, name -> new TopicPositions());
        knownTopics.add(topic);
        return positions;
    }

    private static boolean isEmpty(TopicPositions positions) {
        for (int queueId = 0; queueId < positions.size(); queueId++) {
            QueuePosition position = positions.find(queueId);
            if (position != null && position.committed() >= 0) {
                return false;
            }
        }
        return true;
    }

    private static List<OffsetRow.Cell> cells(
            TopicPositions positions, Predicate<QueuePosition> isWanted) {
        List<OffsetRow.Cell> cells = new ArrayList<>();
        for (int queueId = 0; queueId < positions.size(); queueId++) {
            QueuePosition position = positions.find(queueId);
            if (position != null && position.committed() >= 0 && isWanted.test(position)) {
                cells.add(position.toCell(queueId));
            }
        }
        return cells;
    }

    private static void requireOffset(int queueId, long offset) {
        if (offset < 0 || queueId < 0 || queueId > AppendRequest.MAX_QUEUE_ID) {
            throw new IllegalArgumentException(
                    "offset '" + offset + "' of queue '" + queueId + "' is outside the range");
        }
    }
}
