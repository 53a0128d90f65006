package io.apogeemq.broker.replication;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DeliveryProgress;
import io.apogeemq.broker.delay.TimerProgress;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.offset.LogTruncation;
import io.apogeemq.broker.offset.OffsetTable;
import io.apogeemq.broker.state.JsonTable;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.protocol.replica.TableVersions;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.LogHolders;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the tables of a slave up to date. It fetches all of them at each connection, and then replays the journal. Once a second it
 * asks for the progress of deliveries, and passes on commits. A master without the journal is asked for its changed tables instead.
 *
 * <p>The tables describe the log up to some offset. They are applied when this replica has flushed
 * and dispatched the log up to there, so that none of them is ever ahead of the log: an offset
 * beyond the end of its queue would make consumers skip messages after a failover. Only the users come early to a replica that is far behind.
 *
 * <p>Threads: owns {@code ha-tables}, which waits for the network and the disk.
 */
public final class TableCopies implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TableCopies.class);
    private static final String TASK = "ha-tables";

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration LOG_TIMEOUT =
            Duration.ofHours(1); // newer tables would wait longer
    private static final Duration REPLAY_DELAY = Duration.ofMillis(50);

    /** Large tables are copied less often: each byte is worth so long a pause. */
    private static final long NANOS_PER_BYTE = 500;

    /**
     * @param timers their progress, which RocketMQ's master tells apart from the tables
     * @param snapshot of the journal's tables
     */
    private record Fetched(
            ReplicaTables tables, Optional<byte[]> timers, Optional<JsonObject> snapshot) {}

    private final MessageStore store;
    private final Follower follower;

    private final TopicConfigs topics;
    private final GroupConfigs groups;
    private final OffsetTable offsets;
    private final LogTruncation truncation;
    private final StateJournal journal;
    private final JsonTable<DelayOffsetTable> delayFile;
    private final TimerProgress timers;
    private final StoreChanges changes;
    private final Runnable takeSettings;
    private final boolean forwardsCommits;
    private final Clock clock;
    private final Loop thread;

    private volatile DelayOffsetTable delayOffsets; // written by: ha-tables
    private volatile boolean hasCopied; // the same

    // confined to ha-tables
    private DataVersion offsetsVersion = DataVersion.NONE;
    private DataVersion delayVersion = DataVersion.NONE;
    private MasterLink copiedOver; // null: nothing was copied yet
    private boolean hasMasterJournal;
    private long dueNanos;
    private long copiedNanos;
    private boolean hasMoreTimers;
    private boolean isFailing;
    private long lastCut = -1;

    public TableCopies(
            Core core,
            Follower follower,
            TimerProgress timers,
            boolean forwardsCommits,
            StoreChanges changes,
            Runnable takeSettings) {
        this.takeSettings = takeSettings;
        this.forwardsCommits = forwardsCommits;
        this.store = core.host().store();
        this.follower = follower;

        this.topics = core.topics().configs();
        this.groups = core.groups().configs();
        this.offsets = core.offsets().table();
        this.truncation = core.offsets().truncation();
        this.journal = core.state().journal();
        this.delayFile = DeliveryProgress.file(store.smallFiles(), core.host().configDir());
        this.delayOffsets = DeliveryProgress.load(delayFile);
        this.timers = timers;
        this.changes = changes;
        this.clock = core.host().machine().clock();
        this.dueNanos = clock.nanoTime();
        this.thread = core.host().loop(TASK, this::turn, "topics and offsets are no longer copied");
        follower.onConnected(thread::wake);
    }

    public void start() {
        thread.start();
    }

    /** How far delayed messages are delivered, as last saved. */
    public DelayOffsetTable delayOffsets() {
        return delayOffsets;
    }

    boolean hasCopied() {
        return hasCopied;
    }

    /** The journal has a new record. */
    void replaySoon() {
        thread.wakeWithin(REPLAY_DELAY.toNanos());
    }

    private long turn() {
        MasterLink link = follower.link().filter(it -> !it.closed().isDone()).orElse(null);
        boolean isDue = clock.nanoTime() - dueNanos >= 0 || link != copiedOver && !isFailing;
        // Slow copies would otherwise follow each other, and leave the timers no time.
        boolean yields = hasMoreTimers && clock.nanoTime() - copiedNanos < INTERVAL.toNanos() / 2;
        if (link != null && isDue && !yields) {
            dueNanos = clock.nanoTime() + INTERVAL.toNanos();
            copy(link);
            copiedNanos = clock.nanoTime();
        }
        try {
            if (journal.isBehind()) {
                journal.replay();
            }
        } catch (UncheckedIOException e) { // the next turn continues there
            store.failingTasks().failed(TASK, e);
        }
        hasMoreTimers = takeTimersIn();
        if (hasMoreTimers) {
            return 0;
        }
        long wait = link == null ? INTERVAL.toNanos() : Math.max(0, dueNanos - clock.nanoTime());
        return journal.isBehind() ? Math.min(wait, REPLAY_DELAY.toNanos()) : wait;
    }

    private boolean takeTimersIn() {
        try {
            return timers.takeIn();
        } catch (IOException | RuntimeException e) { // the next progress continues there
            store.failingTasks().failed(TASK, e);
            return false;
        }
    }

    private void copy(MasterLink link) {
        try {
            Fetched fetched = fetch(link);
            ReplicaTables tables = fetched.tables();
            store.retention().makeRoomBelow(tables.logStart());
            if (tables.logEnd() - store.offsets().max() > CopyPace.FAR_BYTES) {
                fetched.snapshot().ifPresent(journal::runAhead);
            }
            awaitLog(link, tables.logEnd());
            apply(tables);
            fetched.snapshot().ifPresent(journal::install);
            journal.replay();
            if (link != copiedOver || tables.topics().isPresent() || tables.groups().isPresent()) {
                journal.save(); // no replay would bring these back
            }
            if (fetched.timers().isPresent()) {
                timers.copy(fetched.timers().get(), tables.logEnd());
            }
            timers.copy(tables.timers(), tables.logEnd());
            takeSettings.run(); // before anything is deleted by age
            store.retention().followMaster(tables.logStart());
            hasCopied = true;
            changes.caughtUp();
            copiedOver = link;
            if (hasMasterJournal && forwardsCommits) {
                offsets.forward(
                        commits ->
                                link.calls(TIMEOUT)
                                        .body(
                                                link.master().address(),
                                                RequestCode.FORWARD_COMMITS,
                                                commits.toJson()));
            }
            isFailing = false;
            store.failingTasks().succeeded(TASK);
        } catch (IOException | RuntimeException e) {
            if (!link.closed().isDone()) {
                store.failingTasks().failed(TASK, e);
            }
            if (!isFailing && !link.closed().isDone()) {
                isFailing = true;
                log.warn(
                        "topics and offsets of the master can't be copied, will retry why={}",
                        reason(e));
            }
        }
    }

    private static String reason(Exception e) {
        return String.valueOf(e.getCause() == null ? e : e.getCause());
    }

    private Fetched fetch(MasterLink link) throws IOException {
        boolean isFirst = link != copiedOver;
        Optional<JsonObject> state =
                isFirst || hasMasterJournal
                        ? StateTransfer.fetch(link.calls(TIMEOUT), link.master().address(), isFirst)
                        : Optional.empty();
        hasMasterJournal = state.isPresent();
        if (!hasMasterJournal) {
            journal.expectNoTables();
        }
        store.retention()
                .unread()
                .heldBy(state.map(MasterTables::holdersIn).orElse(LogHolders.NONE));
        state.filter(it -> it.has(RecentCut.NAME))
                .ifPresent(it -> noteCut(it.requireLong(RecentCut.NAME)));
        truncation
                .inStep()
                .replace(
                        link.master().epoch(),
                        state.map(it -> it.arrayOrEmpty(MasterTables.IN_STEP).toStrings())
                                .orElse(List.of()));
        return hasMasterJournal
                ? new Fetched(
                        state.get().requireObject("progress").as(ReplicaTables.class),
                        Optional.empty(),
                        state.filter(it -> isFirst).map(it -> it.requireObject("tables")))
                : poll(link);
    }

    /** A master may reuse offsets while this replica is attached, as when it adopts an archive. */
    private void noteCut(long cutAt) {
        var own = new RecentCut(store);
        if (cutAt != lastCut && own.find().stream().allMatch(it -> it > cutAt)) {
            own.mark(cutAt);
            truncation.learnOfCut(store, cutAt);
        }
        lastCut = cutAt;
    }

    private Fetched poll(MasterLink link) throws IOException {
        TableVersions known =
                link == copiedOver
                        ? new TableVersions(
                                false,
                                topics.version(),
                                groups.version(),
                                offsetsVersion,
                                delayVersion)
                        : new TableVersions(
                                true,
                                DataVersion.NONE,
                                DataVersion.NONE,
                                DataVersion.NONE,
                                DataVersion.NONE);
        String master = link.master().address();
        BrokerCalls calls = link.calls(TIMEOUT);
        RemotingCommand request = RemotingCommand.request(RequestCode.COPY_TABLES, known.toJson());
        Response response = calls.call(master, request);
        if (response.isUnsupported()) {
            PeerTables peer = new PeerTables(calls);
            // First: the deliveries that it counts lie below the log end of the tables.
            Optional<byte[]> timerProgress = peer.timerProgress(master);
            return new Fetched(peer.fetch(master, known), timerProgress, Optional.empty());
        }
        if (!response.isSuccess()) {
            throw new IllegalStateException(
                    "master '" + master + "' answers: " + response.remark());
        }
        dueNanos += response.body().length * NANOS_PER_BYTE;
        return new Fetched(
                response.bodyAs(ReplicaTables.class), Optional.empty(), Optional.empty());
    }

    /** Over another link other records may come for the same offsets. */
    private void awaitLog(MasterLink link, long logEnd) throws IOException {
        var copied = CompletableFuture.anyOf(store.dispatched().reach(logEnd), link.closed());
        Deadline deadline = Deadline.after(LOG_TIMEOUT, clock);
        clock.awaitEnd(copied, INTERVAL);
        while (!copied.isDone() && !deadline.hasPassed()) {
            journal.replay(); // later, each table would read these records from the disk
            clock.awaitEnd(copied, INTERVAL);
        }
        clock.await(copied, INTERVAL);
        clock.await(CompletableFuture.anyOf(store.flush(), link.closed()), LOG_TIMEOUT);
        if (link.closed().isDone()) {
            throw new IOException("the connection to the master ended");
        }
    }

    private void apply(ReplicaTables tables) {
        raiseNextOffsets(tables.nextOffsets());

        Map<String, Long> deleted = store.deletedTopics();
        tables.deletedTopics()
                .forEach(
                        (topic, below) -> {
                            if (deleted.getOrDefault(topic, 0L) < below) {
                                store.deleteTopicBelow(topic, below);
                            }
                        });
        if (!hasMasterJournal) {
            journal.replay(); // what an earlier master has recorded is older than these tables
        }
        tables.topics().ifPresent(topics::replaceAll);
        tables.groups().ifPresent(groups::replaceAll);
        tables.consumerOffsets()
                .ifPresent(
                        table -> {
                            offsets.replaceAll(table);
                            offsetsVersion = table.dataVersion();
                        });
        tables.delayOffsets()
                .ifPresent(
                        table -> {
                            if (!table.equals(delayOffsets)) {
                                delayFile.write(table);
                            }
                            delayOffsets = table;
                            delayVersion = table.dataVersion();
                        });
    }

    private void raiseNextOffsets(Map<String, SortedMap<Integer, Long>> byTopic) {
        List<NextOffset> all = new ArrayList<>();
        byTopic.forEach(
                (topic, queues) ->
                        queues.forEach(
                                (queueId, next) -> all.add(new NextOffset(topic, queueId, next))));
        if (!all.isEmpty()) {
            try {
                store.raiseNextOffsets(all);
            } catch (IOException e) {
                throw new UncheckedIOException("the next offsets can't be written", e);
            }
        }
    }

    /** Call after the follower is closed, which ends all waiting. */
    @Override
    public void close() {
        thread.close();
        store.failingTasks().succeeded(TASK);
    }
}
