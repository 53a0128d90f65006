package io.apogeemq.admin.mqstore.adopt;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.DelayKeys;
import io.apogeemq.broker.config.PeerSettings;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.closed.ForeignFormats;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.replica.NextOffset;
import io.apogeemq.store.verify.StoreRepair;
import io.apogeemq.store.verify.StoreSizes;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces what RocketMQ keeps in RocksDB by files, in place. The log is only read, and whatever is
 * replaced goes to the quarantine.
 *
 * <p>Nothing is changed before all checks have passed. From then on a marker keeps brokers out until
 * the end, and the command can be repeated. Threads: confined to one.
 */
public final class Adoption {
    /** What RocksDB has and the log can't restore. The operator may give it up. */
    public static final List<String> DISCARDABLE = List.of("transactions", "pops");

    /** Groups that began after the export have no offsets, and may skip what came in between. */
    private static final Duration MAX_EXPORT_AGE = Duration.ofHours(1);

    private static final int MAX_NAMED = 10;
    private static final byte[] WITH_TABLES = {'t'};

    private final StoreFiles files = StoreFiles.onDisk();
    private final BrokerConfig config;
    private final StoreLayout layout;
    private final StoreRepair repair;
    private final Path quarantine;
    private final PrintStream out;
    private final LoggedQueues queues = new LoggedQueues();
    private final LoggedTimers timers = new LoggedTimers();
    private final LoggedTransactions transactions = new LoggedTransactions();
    private long logEnd;
    private long newestMillis;
    private boolean hasMark;

    /** @param config as the broker will have it */
    public Adoption(BrokerConfig config, Path quarantine, PrintStream out) throws IOException {
        this.config = config;
        this.layout = new StoreLayout(config.store().rootDir(), config.store().commitLogDir());
        this.repair = new StoreRepair(files, layout, StoreSizes.find(files, layout), quarantine);
        this.quarantine = quarantine;
        this.out = out;
    }

    /** @param discarded some of {@link #DISCARDABLE} */
    public void run(Optional<Path> export, Set<String> discarded, boolean isDryRun)
            throws IOException {
        Path marker = ForeignFormats.adoptionMarker(layout);
        Optional<StoreTables> tables =
                export.isPresent() ? Optional.of(StoreTables.read(export.get())) : Optional.empty();
        ForeignFormats.InRocksDb found;
        Closeable lock = files.lock(layout.lockFile());
        try {
            found = ForeignFormats.inRocksDb(files, layout);
            boolean needsTables =
                    found.hasTables()
                            || !PeerSettings.foreignFormats(config.values()).isEmpty()
                            || files.read(marker).filter(it -> it.length > 0).isPresent();
            require(
                    tables.isPresent() || !needsTables,
                    "its topics, groups, offsets or queues are in RocksDB. Start Apache's broker, run"
                            + " 'mqadmin exportMetadata -b BROKER --forStore -f FOLDER', stop it, and add --tables FOLDER");
            require(
                    !found.hasLeases() || discarded.contains("pops"),
                    "messages that were popped and not acknowledged may be in 'kvStore', and would not come again. If the"
                            + " groups that pop had stopped and their invisible times were over, add --discard pops");
            readLog(tables.flatMap(StoreTables::ends));
            tables.ifPresent(this::requireFitting);
            checkTransactions(discarded.contains("transactions"));
            if (isDryRun) {
                out.println("the store can be adopted; nothing was changed");
                return;
            }
            ForeignFormats.noteTakeover(files, layout);
            files.writeForced(marker, tables.isPresent() ? WITH_TABLES : new byte[0]);
            files.forceDirectory(layout.rootDir());
            if (tables.isPresent()) {
                replaceTables(tables.get());
            }
            if (found.hasTimers()) {
                putAside(
                        List.of(
                                layout.timerCheckFile(),
                                layout.timerWheelFile(),
                                layout.timerLogDir()));
                new ClosedStore(config.store(), files).dropTimers();
            }
        } finally {
            lock.close();
        }
        build(tables, found.hasTimers());
        putAside(found.folders());
        files.delete(marker);
        files.forceDirectory(layout.rootDir());
        if (files.exists(quarantine)) {
            out.println("the replaced files are in " + quarantine);
        }
        out.println("adopted " + layout.rootDir());
    }

    private void readLog(Optional<QueueEnds> ends) throws IOException {
        List<LogFile> log = LogFile.of(files, layout.commitLogDir());
        require(
                !log.isEmpty()
                        || !files.exists(layout.checkpointFile())
                        || ends.filter(it -> it.logEnd() == 0).isPresent(),
                "there is no log in '" + layout.commitLogDir() + "'; set storePathCommitLog");
        require(
                log.isEmpty() || log.get(0).bytes() == config.store().commitLogFileBytes(),
                "its log files do not have the size of mappedFileSizeCommitLog; name the broker's file with -c");
        long mark = ends.map(QueueEnds::markOffset).orElse(-1L);
        RecordScanner record = new RecordScanner();
        try (LogWalk walk =
                new LogWalk(files, log, LogWalk.Range.ALL, record, stale -> false, bytes -> {})) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step == LogWalk.Step.RECORD) {
                    queues.add(record, ends);
                    timers.add(record, walk);
                    transactions.add(record);
                    logEnd = walk.position();
                    newestMillis = record.storeTimestamp();
                    hasMark |=
                            walk.recordOffset() == mark
                                    && QueueEnds.crcOf(walk.record())
                                            == ends.orElseThrow().markCrc();
                } else if (step != LogWalk.Step.SEARCHING) {
                    out.println(
                            "warning: the log is damaged from offset "
                                    + walk.rangeFrom()
                                    + " to "
                                    + walk.rangeTo());
                }
            }
        }
    }

    /** The offsets of another broker would make groups skip messages. */
    private void requireFitting(StoreTables tables) {
        tables.ends()
                .filter(it -> it.markOffset() >= 0)
                .ifPresent(
                        ends ->
                                require(
                                        hasMark && ends.logEnd() <= logEnd,
                                        "the export is of another broker, or this log lacks its end. Each broker needs its own export"));
        require(
                newestMillis - tables.millis() < MAX_EXPORT_AGE.toMillis(),
                "the broker ran for more than an hour after the export. Start it, and export the tables again");
    }

    private void checkTransactions(boolean areDiscarded) {
        int count = transactions.open().size();
        require(
                count == 0 || areDiscarded,
                "RocksDB has "
                        + count
                        + " open transaction(s), which our broker would never end: "
                        + String.join(", ", transactions.open().stream().limit(MAX_NAMED).toList())
                        + ". Start Apache's broker until their producers have ended them, or add --discard transactions");
        transactions.open().forEach(it -> out.println("discards the open transaction of " + it));
    }

    private void replaceTables(StoreTables tables) throws IOException {
        List<TopicConfig> topics = new ArrayList<>(tables.topics().topics().values());
        queues.unlisted(tables)
                .forEach(
                        (topic, count) -> {
                            out.println(
                                    "warning: the export lacks topic '"
                                            + topic
                                            + "'; it gets "
                                            + count
                                            + " queue(s) and default settings");
                            topics.add(
                                    TopicConfig.of(
                                            topic, count, count, QueuePermission.READ_WRITE));
                        });
        TopicConfigTable all = TopicConfigTable.of(tables.topics().dataVersion(), topics);
        new StoreTables(all, tables.groups(), tables.offsets(), tables.ends(), tables.millis())
                .writeTo(config.configDir());
        out.println(
                "tables: "
                        + topics.size()
                        + " topics, "
                        + tables.groups().groups().size()
                        + " groups");

        repair.carryOut(repair.planRebuild());
        List<QueueRegistry.Deleted> deleted = queues.deletions(tables);
        deleted.forEach(
                it ->
                        out.println(
                                "leaves out what topic '"
                                        + it.topic()
                                        + "' had before it was deleted"));
        new QueueRegistry(files, layout.queuesFile())
                .write(new QueueRegistry.Content(0, "", List.of(), deleted));
    }

    /** Opens the store as a broker does, which builds the queues that it lacks. */
    private void build(Optional<StoreTables> tables, boolean hasTimers) throws IOException {
        try (MessageStore store =
                MessageStore.open(config.store(), ArrivalListener.NONE, Clock.SYSTEM)) {
            if (tables.isPresent()) {
                List<NextOffset> expired = LoggedQueues.exportedEnds(tables.get());
                expired.removeIf(it -> store.nextOffset(it.topic(), it.queueId()) > 0);
                store.raiseNextOffsets(expired);
                out.println("queues: rebuilt from " + store.recordsScannedAtOpen() + " records");
            }
            if (hasTimers) {
                out.println(
                        "timers: "
                                + timers.writeTo(store, DelayKeys.timers(config.values()))
                                + " taken from the log");
            }
        }
        if (files.exists(layout.abortFile())) {
            throw new IOException(
                    "the queues can't be written; check the disk, and run the command again");
        }
    }

    private void putAside(List<Path> paths) throws IOException {
        repair.carryOut(
                paths.stream()
                        .filter(files::exists)
                        .map(it -> new StoreRepair.Step(StoreRepair.Deed.PUT_ASIDE, it))
                        .toList());
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new CommandFailed(
                    "store '" + layout.rootDir() + "' is left as it was: " + otherwise);
        }
    }
}
