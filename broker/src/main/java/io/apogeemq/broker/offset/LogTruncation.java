package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.state.JsonTable;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.ReadResult;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.ToLongBiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Redirects consumers that are ahead of the log after a power cut. Under ASYNC_FLUSH a queue may
 * then end before an offset that a running consumer has reached. New messages get the lost offsets,
 * and the consumer would skip them. Whatever else shortens a queue has the same effect.
 *
 * <p>For a day the broker therefore remembers where each queue ended at start. A client that starts
 * reading beyond that end must have got the offset from this process: from a committed offset or an
 * offset query. Otherwise it is redirected to the committed offset of its group, and its commits
 * are ignored until it follows. Clients without commits are watched for an hour only.
 *
 * <p>{@link LaterTopics} are watched as on a broker that had no cut before their creation.
 *
 * <p>Light queues are too many to remember their ends. They are looked up from the end of the log.
 *
 * <p>If only the process seems to have died, the watch lasts for the few minutes in which running
 * consumers come back: nothing proves that the kernel has kept all pages, or that the files are no
 * snapshot.
 *
 * <p>No file shows that a whole store was replaced, by an empty one or by the copy of a stopped broker. So a clean start
 * and a new topic are watched for some minutes on {@link Suspicion}.
 *
 * <p>Threads: safe for any thread. Pulls and commits take no lock.
 */
public final class LogTruncation {
    private static final Logger log = LoggerFactory.getLogger(LogTruncation.class);

    private static final Duration WATCH_TIME = Duration.ofDays(1);
    private static final Duration CRASH_WATCH_TIME = Duration.ofMinutes(5);

    /** Of clients that commit nothing. One that restarts later would get all messages since the cut again. */
    private static final Duration UNCOMMITTED_WATCH_TIME = Duration.ofHours(1);

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /**
     * Messages of a queue that a client may hold unprocessed: the default of RocketMQ's clients.
     */
    static final int CLIENT_SPAN = 2000;

    /** So many messages of a queue may have been in flight when their master was replaced. */
    private static final int UNCONFIRMED_SPAN = 10_000;

    /** No queue was ever so long. A client that asks for more only wants to find the end. */
    private static final long MAX_LOST = 1L << 48;

    static final int MAX_READERS = 100_000; // some 20 MB; as many for light queues

    private static final long ANY_OFFSET = -1;

    /** Among the ends of topics, and no valid name of one: the physical offset for light queues. */
    private static final String LOG_END = "/log";

    /** Where a light queue ended when the log ended at a physical offset. */
    interface LightEnds {
        long endAt(String queue, long physicalOffset);
    }

    /**
     * A client, by id or address, that reads a queue for a group; with an empty group: that queried
     * its offsets.
     */
    record Reader(Object client, String group, String topic, int queueId) {}

    /** @param ends by queue id, where an adopted archive ends; null for a topic that is watched on suspicion */
    private record NewTopic(List<Long> ends, long sinceNanos) {
        Duration watchTime() {
            return ends == null ? RecentCut.KEPT_TIME : WATCH_TIME;
        }
    }

    private final ConcurrentMap<String, NewTopic> newTopics = new ConcurrentHashMap<>();

    private final Suspicion suspicion;
    private final ConsumerOffsets offsets;
    private final ConsumerGroups consumers;
    private final Clock clock;
    private volatile long startNanos;
    private volatile Duration watchTime;
    private final LogThrottle redirects;

    /** The readers that may continue, with their offsets. */
    private final ConcurrentMap<Reader, Long> readers = new ConcurrentHashMap<>();

    /** Apart, so that they can't end the watch of topics. */
    private final ConcurrentMap<Reader, Long> lightReaders = new ConcurrentHashMap<>();

    /** A consumer's last commits may arrive after it has left its group, which then knows no id. */
    private final ConcurrentMap<SocketAddress, String> clientIds = new ConcurrentHashMap<>();

    private final LightEnds lightEnds;
    private volatile boolean hasTooManyLightReaders;

    private final Map<String, SortedMap<Integer, Long>> ends; // by topic and queue id; else 0
    private volatile LaterTopics laterTopics = LaterTopics.NONE;
    private volatile ReadersInStep inStep = new ReadersInStep();
    private volatile boolean isWatching;
    private volatile boolean isSuspicion;
    private volatile boolean followsCut;
    private volatile boolean knowsEnds = true;
    private volatile ToLongBiFunction<String, Integer> endsAtCut = (topic, queueId) -> MAX_LOST;

    LogTruncation(
            Duration watchTime,
            Map<String, SortedMap<Integer, Long>> ends,
            LightEnds lightEnds,
            ConsumerOffsets offsets,
            ConsumerGroups consumers,
            Clock clock) {
        this.watchTime = watchTime;
        this.isWatching = !watchTime.isZero();
        this.ends = ends;

        this.lightEnds = lightEnds;
        this.offsets = requireNonNull(offsets, "offsets");
        this.consumers = requireNonNull(consumers, "consumers");
        this.clock = requireNonNull(clock, "clock");
        this.startNanos = clock.nanoTime();
        this.suspicion = new Suspicion(this, offsets, consumers);
        this.redirects = new LogThrottle(LOG_INTERVAL, clock);
    }

    /**
     * Records the ends of the queues if consumers may have seen more than there is; call before
     * anything is appended.
     * {@code config/truncatedQueues.json} keeps them over further restarts, before all consumers
     * are back.
     *
     * @param mayBeShort whether the end of the log may be lost
     */
    public static LogTruncation open(
            DurableFiles files,
            Path configDir,
            MessageStore store,
            ConsumerOffsets offsets,
            ConsumerGroups consumers,
            boolean mayBeShort,
            Clock clock) {
        JsonTable<ConsumerOffsetTable> file =
                new JsonTable<>(
                        files,
                        configDir.resolve("truncatedQueues.json"),
                        ConsumerOffsetTable::read);
        Optional<Map<String, SortedMap<Integer, Long>>> earlier =
                file.loadIfReadable()
                        .filter(table -> isRecent(table.dataVersion().timestamp(), clock))
                        .map(ConsumerOffsetTable::offsetTable);
        var ends = mayBeShort ? ends(store, earlier) : earlier.orElse(Map.of());
        if (mayBeShort) {
            write(file, ends, clock);
        }
        Duration time = mayBeShort || earlier.isPresent() ? WATCH_TIME : Duration.ZERO;
        return new LogTruncation(time, ends, store.lightQueues()::endAt, offsets, consumers, clock);
    }

    private LogTruncation newWatch(Duration time, Map<String, SortedMap<Integer, Long>> from) {
        return new LogTruncation(time, from, lightEnds, offsets, consumers, clock);
    }

    /** This watch, or a short one if there is none: for a crash without a sign of loss. */
    LogTruncation afterCrash(MessageStore store) {
        return isWatching ? this : newWatch(CRASH_WATCH_TIME, ends(store, Optional.empty()));
    }

    /** The same on suspicion. The topics of an empty store are watched when they are created. */
    LogTruncation onSuspicion(MessageStore store) {
        if (isWatching || store.offsets().max() == 0) {
            return this;
        }
        var watch = newWatch(CRASH_WATCH_TIME, ends(store, Optional.empty(), false));
        watch.isSuspicion = true;
        return watch;
    }

    /** Exempts topics from the cuts before their creation. Call before the ports open. */
    void spare(LaterTopics topics) {
        if (isWatching && !isSuspicion) {
            laterTopics = topics;
        }
    }

    /** Shares what it knows of broadcasting consumers with other masters. Call before the ports open. */
    void share(ReadersInStep known) {
        inStep = known;
    }

    public ReadersInStep inStep() {
        return inStep;
    }

    /** A replica has followed this log up to an offset. If that covers the log at the start, the store was not replaced. */
    public synchronized void onEqualReplica(long logEnd) {
        if (isSuspicion && logEnd >= end(ends, LOG_END, 0)) {
            watchTime = Duration.ZERO;
            expire();
        }
    }

    /** Consumers may know an earlier topic of this name, whose offsets begin again at 0. */
    void onCreated(String topic) {
        if (newTopics.putIfAbsent(topic, new NewTopic(null, clock.nanoTime())) == null) {
            laterTopics.onCreated(topic);
            inStep.forget(topic);
        }
    }

    /** Consumers may have read more of a topic than its archive has. Call before the topic is created. */
    void onAdopted(String topic, List<Long> queueEnds) {
        newTopics.put(topic, new NewTopic(queueEnds, clock.nanoTime()));
        readers.keySet().removeIf(it -> it.topic.equals(topic));
        inStep.forget(topic);
    }

    /** A watch from where the queues ended at a {@link RecentCut}. Groups are trusted only up to their commits. */
    LogTruncation afterEarlierCut(MessageStore store, long cutAt) {
        Map<String, SortedMap<Integer, Long>> lower =
                ends(store, Optional.of(ends).filter(it -> isWatching));
        lower.forEach(
                (topic, queues) ->
                        queues.replaceAll(
                                (id, end) -> Math.min(end, endAtCut(store, topic, id, cutAt))));
        var watch = newWatch(isWatching ? watchTime : RecentCut.KEPT_TIME, lower);
        watch.followsCut = true;
        return watch;
    }

    /** For a running broker that learns of a {@link RecentCut}, which ends all suspicion. A slave may not have the log up to there yet, so it looks the ends up when asked. */
    public synchronized void learnOfCut(MessageStore store, long cutAt) {
        endsAtCut =
                (topic, queueId) ->
                        LightQueueName.isLight(topic) && queueId == 0
                                ? lightEnds.endAt(topic, cutAt)
                                : endAtCut(store, topic, queueId, cutAt);
        laterTopics = LaterTopics.NONE;
        readers.clear();
        lightReaders.clear();
        startNanos = clock.nanoTime();
        followsCut = true;
        newTopics.values().removeIf(it -> it.ends == null);
        if (!isWatching || isSuspicion) {
            knowsEnds = false;
        }
        if (!isWatching || watchTime.compareTo(RecentCut.KEPT_TIME) < 0) {
            watchTime = RecentCut.KEPT_TIME;
        }
        isSuspicion = false;
        isWatching = true;
    }

    /** A stopped broker keeps its mark for any time. That must not send clients without commits back by days. */
    private static long endAtCut(MessageStore store, String topic, int queueId, long cutAt) {
        if (topic.equals(LOG_END)) {
            return cutAt;
        }
        long now = store.maxOffset(topic, queueId);
        long then = store.storedQueues().endAt(topic, queueId, cutAt);
        boolean isLongAgo =
                then < now
                        && store.storeTimestamp(topic, queueId, now - 1)
                                        - store.storeTimestamp(topic, queueId, then)
                                > UNCOMMITTED_WATCH_TIME.toMillis();
        return isLongAgo ? now : then;
    }

    /** The clock may be wrong after a power cut, in either direction. */
    private static boolean isRecent(long timestamp, Clock clock) {
        return Math.abs(clock.millis() - timestamp) < RecentCut.KEPT_TIME.toMillis();
    }

    /**
     * After several power cuts the lowest end counts, since consumers may have seen anything above
     * it.
     */
    private static Map<String, SortedMap<Integer, Long>> ends(
            MessageStore store, Optional<Map<String, SortedMap<Integer, Long>>> earlier) {
        // Consumers may have read other messages at the offsets of an unconfirmed tail.
        return ends(store, earlier, store.hasUnconfirmedTail());
    }

    private static Map<String, SortedMap<Integer, Long>> ends(
            MessageStore store,
            Optional<Map<String, SortedMap<Integer, Long>>> earlier,
            boolean isTailInDoubt) {
        long doubted = isTailInDoubt ? UNCONFIRMED_SPAN : 0;
        Map<String, SortedMap<Integer, Long>> ends = new HashMap<>();
        store.queueCounts()
                .forEach(
                        (topic, queues) -> {
                            SortedMap<Integer, Long> ofTopic = new TreeMap<>();
                            for (int queueId = 0; queueId < queues; queueId++) {
                                long end = Math.max(0, store.maxOffset(topic, queueId) - doubted);
                                ofTopic.put(
                                        queueId,
                                        earlier.isPresent()
                                                ? Math.min(end, end(earlier.get(), topic, queueId))
                                                : end);
                            }
                            ends.put(topic, ofTopic);
                        });
        long logEnd = isTailInDoubt ? 0 : store.offsets().max();
        long lowest = Math.min(logEnd, earlier.map(it -> end(it, LOG_END, 0)).orElse(logEnd));
        ends.put(LOG_END, new TreeMap<>(Map.of(0, lowest)));
        return ends;
    }

    private static void write(
            JsonTable<ConsumerOffsetTable> file,
            Map<String, SortedMap<Integer, Long>> ends,
            Clock clock) {
        log.info(
                "messages at the end of the log may be lost, consumers that are ahead of it are"
                        + " redirected topics={} hours={}",
                ends.size() - 1,
                WATCH_TIME.toHours());
        try {
            DataVersion now = DataVersion.NONE.next(0, clock.millis());
            file.write(new ConsumerOffsetTable(now, ends, Set.of()));
        } catch (MqException e) {
            log.error(
                    "queue ends were not written, consumers may skip messages if the broker starts"
                            + " again before they are back",
                    e);
        }
    }

    /** The same as the next one, for a pull of any kind of client. Hot. */
    public long redirect(PullMessageRequestHeader pull, Connection connection) {
        return suspicion.redirect(pull, connection);
    }

    Suspicion suspicion() {
        return suspicion;
    }

    boolean isOnSuspicion(String topic) {
        NewTopic created = newTopics.get(topic);
        return (isSuspicion || !isWatching || laterTopics.isSpared(topic))
                && (created == null || created.ends == null);
    }

    /**
     * The offset where a client must continue, or {@link ConsumerOffsets#NO_OFFSET} if it may read
     * here. Hot: called for each pull.
     */
    long redirect(String group, String topic, int queueId, long offset, Connection connection) {
        if (!watches(topic) || group.equals(GroupName.TOOLS_CONSUMER)) {
            return ConsumerOffsets.NO_OFFSET;
        }
        ConsumerGroup members = consumers.find(group);
        Reader reader = reader(members, group, topic, queueId, connection);
        if (isKnown(reader, connection)) {
            return ConsumerOffsets.NO_OFFSET;
        }
        long end = end(topic, queueId);
        if (offset > end + MAX_LOST) {
            return ConsumerOffsets.NO_OFFSET;
        }
        long committed =
                members.isBroadcasting()
                        ? ConsumerOffsets.NO_OFFSET
                        : offsets.committed(group, topic, queueId);
        if (offset <= trustedUpTo(topic, end, committed)
                || committed == ConsumerOffsets.NO_OFFSET
                        && hasPassed(UNCOMMITTED_WATCH_TIME, watchedSince(topic))
                || wasAnswered(topic, queueId, offset, connection)) {
            put(reader, ANY_OFFSET);
            if (LightQueueName.isLight(topic)) {
                put(anybodyIn(topic), ANY_OFFSET);
            }
            return ConsumerOffsets.NO_OFFSET;
        }
        if (isOnSuspicion(topic)
                && members.isBroadcasting()
                && members.memberOrNull(connection) == null) {
            return ConsumerOffsets
                    .NO_OFFSET; // its heartbeat will show whether it has only reconnected
        }
        long target =
                committed == ConsumerOffsets.NO_OFFSET ? Math.max(0, end - CLIENT_SPAN) : committed;
        logRedirect(group, topic, queueId, offset, target);
        return target;
    }

    /**
     * Gives a group an offset to go back to, if its first commits have been lost with an earlier cut. Call before the
     * commit of a pull. Hot.
     */
    void beforeFirstCommit(PullMessageRequestHeader pull, Connection connection) {
        String group = pull.consumerGroup();
        String topic = pull.topic();
        int queueId = pull.queueId();
        if (watches(topic)
                && areEndsInDoubt()
                && !laterTopics.contains(topic)
                && PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET)
                && offsets.committed(group, topic, queueId) == ConsumerOffsets.NO_OFFSET
                && !wasAnswered(topic, queueId, pull.queueOffset(), connection)
                && !isAdmitted(group, topic, queueId, connection)) {
            long reached = Math.min(pull.commitOffset(), end(topic, queueId));
            offsets.commit(
                    group,
                    topic,
                    queueId,
                    Math.max(0, reached - CLIENT_SPAN),
                    connection.remoteAddress());
        }
    }

    /**
     * Where a consumer continues that has consumed more than its queue has, or {@link
     * ConsumerOffsets#NO_OFFSET} for any other. This needs no watch: if a whole store was replaced,
     * only its consumers know of the loss.
     */
    public long redirectBeyondEnd(PullMessageRequestHeader pull, ReadResult.OutOfRange queue) {
        long consumed =
                PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET)
                        ? Math.min(pull.commitOffset(), pull.queueOffset())
                        : 0;
        // The cut may have taken a topic of this name, and only such a reader knows of it.
        boolean hasReadLostTopic =
                pull.queueOffset() > queue.maxOffset()
                        && pull.queueOffset() <= MAX_LOST
                        && laterTopics.contains(pull.topic())
                        && newTopics.containsKey(pull.topic());
        if (consumed <= queue.maxOffset() && !hasReadLostTopic) {
            return ConsumerOffsets.NO_OFFSET;
        }
        long committed = offsets.committed(pull.consumerGroup(), pull.topic(), pull.queueId());
        long target = Math.min(Math.max(committed, queue.minOffset()), queue.maxOffset());
        logRedirect(pull.consumerGroup(), pull.topic(), pull.queueId(), pull.queueOffset(), target);
        return target;
    }

    /**
     * Whether a commit includes lost messages, because the client has not followed its redirect
     * yet. Hot.
     */
    boolean isObsolete(
            String group, String topic, int queueId, long offset, Connection connection) {
        return watches(topic)
                && !isOnSuspicion(topic)
                && isAhead(group, topic, queueId, offset, connection);
    }

    /** The same on suspicion, for the commit that a pull carries. Hot. */
    boolean isSuspect(PullMessageRequestHeader pull, Connection connection) {
        return suspicion.isSuspect(pull, connection);
    }

    boolean isAhead(String group, String topic, int queueId, long offset, Connection connection) {
        if (offset <= offsets.committed(group, topic, queueId)) {
            return false;
        }
        ConsumerGroup members = consumers.find(group);
        // rocketmq-mqtt pulls with one group, and commits for its devices, which are no members.
        boolean isForDevice = LightQueueName.isLight(group) && !members.hasMembers();
        if (isForDevice && lightReaders.containsKey(anybodyIn(topic))
                || wasAnswered(topic, queueId, offset, connection)
                || isKnown(reader(members, group, topic, queueId, connection), connection)) {
            return false;
        }
        long end = end(topic, queueId);
        return offset > trustedUpTo(topic, end, offsets.committed(group, topic, queueId))
                && offset <= end + MAX_LOST;
    }

    /** A master that was alone may differ from its successor in a tail of any length. */
    private long trustedUpTo(String topic, long end, long committed) {
        boolean isWholeLogInDoubt = end(ends, LOG_END, 0) == 0 || areEndsInDoubt();
        return isWholeLogInDoubt
                        && !laterTopics.contains(topic)
                        && committed != ConsumerOffsets.NO_OFFSET
                ? committed
                : Math.max(end, committed);
    }

    private boolean areEndsInDoubt() {
        return followsCut && !isOver(RecentCut.KEPT_TIME);
    }

    private static Reader anybodyIn(String lightQueue) {
        return new Reader("", "", lightQueue, 0);
    }

    /** Records that a client received an offset of a queue and may start reading there. */
    public void answered(String topic, int queueId, long offset, Connection connection) {
        if (watches(topic)) {
            put(new Reader(connection.remoteAddress(), "", topic, queueId), offset);
        }
    }

    /** Whether a client has asked for any offset of the queue. */
    boolean hasQueried(String topic, int queueId, Connection connection) {
        return readersOf(topic)
                .containsKey(new Reader(connection.remoteAddress(), "", topic, queueId));
    }

    /** Lets a client read a queue at any offset. */
    void admit(String group, String topic, int queueId, Connection connection) {
        put(reader(consumers.find(group), group, topic, queueId, connection), ANY_OFFSET);
    }

    boolean isAdmitted(String group, String topic, int queueId, Connection connection) {
        return isKnown(
                reader(consumers.find(group), group, topic, queueId, connection), connection);
    }

    boolean watches(String topic) {
        boolean isInWatch =
                isWatching && !(laterTopics.isSpared(topic) && isOver(CRASH_WATCH_TIME));
        return (isInWatch || newTopics.containsKey(topic))
                && !(hasTooManyLightReaders && LightQueueName.isLight(topic));
    }

    private ConcurrentMap<Reader, Long> readersOf(String topic) {
        return LightQueueName.isLight(topic) ? lightReaders : readers;
    }

    private boolean wasAnswered(String topic, int queueId, long offset, Connection connection) {
        Long answer =
                readersOf(topic).get(new Reader(connection.remoteAddress(), "", topic, queueId));
        return answer != null && answer == offset;
    }

    /** Stops watching when the time is over. */
    public synchronized void expire() {
        boolean hasEnded =
                newTopics.values().removeIf(it -> hasPassed(it.watchTime(), it.sinceNanos));
        if (isWatching && isOver(watchTime)) {
            isWatching = false;
            laterTopics = LaterTopics.NONE;
            hasEnded = true;
        }
        if (hasEnded) {
            suspicion.forgetUnwatched();
        }
        if (hasEnded && !isWatching) {
            readers.keySet().removeIf(it -> !newTopics.containsKey(it.topic));
            lightReaders.clear();
            inStep.forget();
            if (newTopics.isEmpty()) {
                clientIds.clear();
            }
        }
    }

    private long watchedSince(String topic) {
        NewTopic created = newTopics.get(topic);
        return created == null ? startNanos : created.sinceNanos;
    }

    private boolean isOver(Duration sinceStart) {
        return hasPassed(sinceStart, startNanos);
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return clock.nanoTime() - sinceNanos >= time.toNanos();
    }

    private void endWatch() {
        isWatching = false;
        newTopics.clear();
        suspicion.forgetUnwatched();
        readers.clear();
        lightReaders.clear();
        clientIds.clear();
    }

    long end(String topic, int queueId) {
        NewTopic created = newTopics.get(topic);
        if (created != null) {
            return created.ends == null || queueId < 0 || queueId >= created.ends.size()
                    ? 0
                    : created.ends.get(queueId);
        }
        LaterTopics later = laterTopics;
        if (later.contains(topic)) {
            return later.end(topic, queueId);
        }
        long atCut = Math.min(MAX_LOST, endsAtCut.applyAsLong(topic, queueId));
        return knowsEnds ? Math.min(atCut, endAtStart(topic, queueId)) : atCut;
    }

    private long endAtStart(String topic, int queueId) {
        return LightQueueName.isLight(topic) && queueId == 0
                ? Math.max(end(ends, topic, 0), lightEnds.endAt(topic, end(ends, LOG_END, 0)))
                : end(ends, topic, queueId);
    }

    private static long end(Map<String, SortedMap<Integer, Long>> ends, String topic, int queueId) {
        SortedMap<Integer, Long> ofTopic = ends.get(topic);
        return ofTopic == null ? 0 : ofTopic.getOrDefault(queueId, 0L);
    }

    /** Identifies the client by its id, so that a reconnect changes nothing. */
    private Reader reader(
            ConsumerGroup members, String group, String topic, int queueId, Connection connection) {
        SocketAddress address = connection.remoteAddress();
        String earlier = clientIds.get(address);
        String id = members.clientId(connection).orElse(earlier);
        if (id != null && !id.equals(earlier) && clientIds.size() < MAX_READERS) {
            clientIds.put(address, id);
        }
        return new Reader(id == null ? address : id, group, topic, queueId);
    }

    /** A client that started before its first heartbeat is known by its address. */
    private boolean isKnown(Reader reader, Connection connection) {
        if (readersOf(reader.topic).containsKey(reader) || inStep.contains(reader)) {
            return true;
        }
        boolean isKnown =
                readersOf(reader.topic)
                        .containsKey(
                                new Reader(
                                        connection.remoteAddress(),
                                        reader.group,
                                        reader.topic,
                                        reader.queueId));
        if (isKnown) {
            put(reader, ANY_OFFSET);
        }
        return isKnown;
    }

    /** Without room the watch ends: a reader that is forgotten would be sent back with every other pull. */
    private void put(Reader reader, long offset) {
        ConcurrentMap<Reader, Long> known = readersOf(reader.topic);
        if (known.size() < MAX_READERS) {
            known.put(reader, offset);
            if (reader.client instanceof String && consumers.find(reader.group).isBroadcasting()) {
                inStep.add(reader);
            }
        } else if (watches(reader.topic)) {
            boolean isLight = LightQueueName.isLight(reader.topic);
            log.warn(
                    "too many consumers to watch for those that are ahead of the log after the power"
                            + " cut; one that comes back only now may skip messages readers={} ofLightQueues={}",
                    known.size(),
                    isLight);
            if (isLight) {
                hasTooManyLightReaders = true;
                known.clear();
            } else {
                endWatch();
            }
        }
    }

    private void logRedirect(String group, String topic, int queueId, long from, long to) {
        long suppressed = redirects.pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.info(
                    "redirecting a consumer that is ahead of the log group={} topic={}"
                            + " queueId={} from={} to={} suppressed={}",
                    group,
                    topic,
                    queueId,
                    from,
                    to,
                    suppressed);
        }
    }
}
