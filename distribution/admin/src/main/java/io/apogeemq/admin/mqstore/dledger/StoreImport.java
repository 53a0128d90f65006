package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.offset.OpenPops;
import io.apogeemq.broker.offset.PopTakeover;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.checkpoint.QueueRegistry;
import io.apogeemq.store.closed.ForeignFormats;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.dledger.DLedgerLog;
import io.apogeemq.store.dledger.LogConversion;
import io.apogeemq.store.dledger.NewOffsets;
import io.apogeemq.store.dledger.SourceQueue;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.replica.NextOffset;
import io.apogeemq.store.timer.TimerLogCopy;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Makes a new store of a stopped DLedger member. A run that follows an interrupted one keeps the
 * finished log files, and makes everything else again.
 *
 * <p>Threads: confined to one.
 */
public final class StoreImport {
    private static final int SHOWN_DIFFERENCES = 5;

    private final StoppedMember source;
    private final DLedgerLog log;
    private final StoreFiles files;
    private final StoreLayout layout;
    private final boolean isForced;
    private final PrintStream out;

    /** @param isForced whether to import a log that may lack confirmed entries */
    public StoreImport(
            StoppedMember source,
            StoreFiles files,
            StoreLayout layout,
            boolean isForced,
            PrintStream out) {
        this.source = source;
        this.log = source.log();
        this.files = files;
        this.layout =
                new StoreLayout(
                        layout.rootDir().toAbsolutePath().normalize(),
                        layout.commitLogDir().toAbsolutePath().normalize());
        this.isForced = isForced;
        this.out = out;
    }

    /** @param others where the logs of the other members end */
    public void run(List<Position> others) throws IOException {
        if (log.isEmpty()) {
            throw new CommandFailed(
                    "the DLedger log of '"
                            + source.layout().rootDir()
                            + "' has no entries: check storePathDLedgerCommitLog, or import the store of another member");
        }
        ForeignFormats.refuseBesideDLedger(source.files(), source.layout());
        List<SourceQueue> queues =
                SourceQueue.all(source.files(), source.layout(), log.startOffset());
        String mayLack = "the log of this member may lack confirmed messages: ";
        source.lostEnd(queues).ifPresent(why -> refuseUnlessForced(mayLack + why));
        Majority.doubt(source.settings().group(), source.position(), others)
                .ifPresent(why -> refuseUnlessForced(mayLack + why));
        BrokerConfig config = source.settings().forStore(layout, log.fileBytes());

        ImportTarget target = new ImportTarget(files, layout, source);
        if (target.isDone()) {
            out.println("imported " + layout.rootDir() + " before, nothing was changed");
            return;
        }
        Closeable lock = target.begin();
        try (lock;
                NewOffsets offsets = new NewOffsets(log)) {
            write(config, queues, offsets);
            target.finish();
        } catch (MqException e) {
            throw new CommandFailed(e.getMessage());
        }
        source.otherLeader()
                .ifPresent(
                        id ->
                                out.println(
                                        "note: '"
                                                + id
                                                + "' may have been the last leader, whose topics, groups and consumer offsets can be newer"));
        out.println("imported " + layout.rootDir());
    }

    private void refuseUnlessForced(String problem) {
        if (!isForced) {
            throw new CommandFailed(problem + ". --force accepts the loss");
        }
        out.println("forced: " + problem.split("\\. ", 2)[0]); // without the advice
    }

    private void write(BrokerConfig config, List<SourceQueue> queues, NewOffsets offsets)
            throws IOException {
        removeAllButTheLog(config.configDir());
        LogConversion conversion = new LogConversion(log, files, layout.commitLogDir());
        conversion.copy(new Progress(out, "copied", conversion.missingBytes()));
        copyTables(config.configDir());
        TimerLogCopy.copy(
                source.files(),
                source.layout().timerLogDir(),
                files,
                layout.timerLogDir(),
                config.timers(),
                offsets::of);

        DeletedRecords deleted = new DeletedRecords(source, queues);
        ConsumerOffsetTable committed = PopTakeover.leftOffsets(files, config.configDir());
        OpenPops pops = new OpenPops(committed);
        ImportedQueues imported = new ImportedQueues(queues, deleted, committed);
        long records =
                conversion.compare(
                        imported,
                        (record, converted) -> {
                            deleted.visit(record, converted);
                            pops.visit(record, converted);
                        },
                        new Progress(out, "compared", log.endOffset() - log.startOffset()));
        PopTakeover.offsetsFile(files, config.configDir())
                .write(imported.movedBack(pops.movedBack(), out::println));
        new QueueRegistry(files, layout.queuesFile())
                .write(new QueueRegistry.Content(0, "", List.of(), deleted.topics()));
        buildQueues(config, queues, imported, offsets, records);

        out.println(records + " records and " + queues.size() + " queues were compared");
        deleted.topics()
                .forEach(
                        it ->
                                out.println(
                                        "messages of a deleted topic stay deleted: " + it.topic()));
        pops.distances()
                .forEach(
                        (row, count) ->
                                out.println(
                                        "unacknowledged pops: "
                                                + count
                                                + " messages come again in "
                                                + row));
    }

    private void removeAllButTheLog(Path configDir) throws IOException {
        for (Path file : List.of(layout.checkpointFile(), layout.abortFile())) {
            files.delete(file);
        }
        for (String suffix : List.of("", ".bak")) {
            files.delete(Path.of(layout.queuesFile() + suffix));
        }
        for (Path directory :
                List.of(
                        configDir,
                        layout.timerLogDir(),
                        layout.consumeQueueDir(),
                        layout.batchConsumeQueueDir(),
                        layout.indexDir())) {
            files.deleteTree(directory);
        }
    }

    /** They hold queue offsets and times, but no physical offsets. */
    private void copyTables(Path configDir) throws IOException {
        files.createDirectories(configDir);
        for (Path file : source.files().listFiles(source.layout().rootDir().resolve("config"))) {
            files.writeForced(
                    configDir.resolve(file.getFileName()), source.files().read(file).orElseThrow());
        }
        files.forceDirectory(configDir);
    }

    /** Opens the store as a broker does, which builds the queues and the index from the log. */
    private void buildQueues(
            BrokerConfig config,
            List<SourceQueue> queues,
            ImportedQueues imported,
            NewOffsets offsets,
            long records)
            throws IOException {
        out.println("building the queues and the index");
        out.flush();
        List<String> differences;
        try (MessageStore store =
                MessageStore.open(
                        config.store(),
                        ArrivalListener.NONE,
                        Clock.SYSTEM,
                        files,
                        Loops.threads())) {
            if (store.recordsScannedAtOpen() != records) {
                throw new IOException(
                        "the new store has %s of the %s records: run 'mqstore verify' on it"
                                .formatted(store.recordsScannedAtOpen(), records));
            }
            store.raiseNextOffsets(
                    queues.stream()
                            .filter(it -> it.isEmpty() && !store.hasQueue(it.topic(), it.queueId()))
                            .map(it -> new NextOffset(it.topic(), it.queueId(), it.maxOffset()))
                            .toList());
            differences = imported.differences(store, offsets);
        }
        if (files.exists(layout.abortFile())) {
            throw new IOException("the queues of the store can't be written, check the disk");
        }
        if (!differences.isEmpty()) {
            refuseUnlessForced(
                    differences.size()
                            + " queues of the source don't match its log: "
                            + String.join(
                                    "; ", differences.stream().limit(SHOWN_DIFFERENCES).toList())
                            + ". Import the store of another member");
        }
    }
}
