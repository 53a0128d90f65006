package io.apogeemq.store.closed;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.StoreException;
import io.apogeemq.store.checkpoint.StoreCheckpoint;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a store in which RocketMQ keeps data in a format that we don't read. A refusal writes nothing.
 * Folders alone prove nothing: RocketMQ creates empty ones, and leaves old ones behind.
 *
 * <p>Source: stores that RocketMQ 5.5.1 wrote with each setting. Threads: confined to its creator.
 */
public final class ForeignFormats {
    private static final Logger log = LoggerFactory.getLogger(ForeignFormats.class);

    /** A copy of a folder gives its small files times that are closer together than this. */
    private static final long CLEARLY_LATER_MILLIS = 5_000;

    /** A table file of RocksDB names its column family in the properties near its end. */
    private static final int TABLE_TAIL_BYTES = 64 << 10;

    private static final int DLEDGER_HEADER_BYTES = 48;
    private static final Pattern TIERED_LOG =
            Pattern.compile("\"commitLogFileSegmentTable\"\\s*:\\s*\\{\\s*\"");

    private final StoreFiles files;
    private final StoreLayout layout;
    private final Path root;
    private final Path config;
    private final List<String> found = new ArrayList<>();

    private final List<Path> rocksDbFolders = new ArrayList<>(); // of those found
    private boolean hasTables;
    private boolean hasTimers;
    private boolean hasLeases;
    private boolean hasOlderMessages;

    /**
     * What a store has in RocksDB.
     *
     * @param hasTables topics, groups, offsets or queues
     * @param hasTimers timers or transactions, which share a database
     * @param folders all but that of the queues
     */
    public record InRocksDb(
            boolean hasTables, boolean hasTimers, boolean hasLeases, List<Path> folders) {}

    private ForeignFormats(StoreFiles files, StoreLayout layout) {
        this.files = files;
        this.layout = layout;
        this.root = layout.rootDir();
        this.config = root.resolve("config");
    }

    /**
     * A store that this broker wrote last is accepted, since a refusal would save nothing.
     *
     * @param settings those of the broker that select such a format, as {@code key=value}
     * @throws StoreException with what was found, and what to do
     */
    public static void refuse(StoreFiles files, StoreLayout layout, List<String> settings) {
        if (files.exists(adoptionMarker(layout))) {
            throw new StoreException(
                    "'mqstore adopt' has not finished with store '"
                            + layout.rootDir()
                            + "': wait for it, or run it again");
        }
        try {
            new ForeignFormats(files, layout).refuse(settings);
        } catch (IOException e) {
            throw new StoreException(
                    "store '" + layout.rootDir() + "' can't be opened: " + e.getMessage(), e);
        }
    }

    /**
     * For the import, which reads a DLedger log but none of the other formats.
     *
     * @throws StoreException with what was found, and what to do
     */
    public static void refuseBesideDLedger(StoreFiles files, StoreLayout layout)
            throws IOException {
        ForeignFormats store = new ForeignFormats(files, layout);
        store.findAllButDLedger();
        store.refuseFound();
    }

    private void findAllButDLedger() throws IOException {
        findTables();
        findWaitingMessages();
        findOlderMessages();
    }

    private void refuse(List<String> settings) throws IOException {
        findDLedgerLog();
        if (!found.isEmpty() && !isOurs()) {
            throw new StoreException(
                    "store '"
                            + root
                            + "' has "
                            + String.join("; ", found)
                            + ". Nothing was changed. Convert it to a new store with 'mqstore import',"
                            + " see docs/reference/switching.md#stores-with-dledger");
        }
        findAllButDLedger();
        if ((found.isEmpty() && settings.isEmpty() && !lacksItsLog()) || isOurs()) {
            if (!found.isEmpty()) {
                log.warn("data that RocketMQ left in this store is not served found={}", found);
            }
            return;
        }
        if (found.isEmpty() && lacksItsLog()) {
            throw new StoreException(
                    "store '"
                            + root
                            + "' has queues of RocketMQ, but no log in '"
                            + layout.commitLogDir()
                            + "'. Nothing was changed. If the log is elsewhere, set storePathCommitLog."
                            + " If it is a DLedger log, convert it with 'mqstore import'. If it is gone for good, move '"
                            + layout.consumeQueueDir()
                            + "' away");
        }
        // RocketMQ always leaves a checkpoint, and only we write the list of queues.
        boolean hasLostOurCheckpoint =
                !files.exists(layout.checkpointFile()) && files.exists(layout.queuesFile());
        if (!segments(layout.commitLogDir()).isEmpty() && !hasLostOurCheckpoint) {
            settings.forEach(setting -> found.add("what the setting " + setting + " has stored"));
        }
        refuseRocksDb(settings);
        refuseFound();
    }

    private void refuseFound() {
        if (!found.isEmpty()) {
            throw new StoreException(
                    "store '"
                            + root
                            + "' has data that only Apache RocketMQ can read: "
                            + String.join("; ", found)
                            + ". Nothing was changed. Keep RocketMQ on this store. Start this broker"
                            + " beside it with another brokerName and an empty storePathRootDir, create"
                            + " the topics there, and let the consumers empty the old broker. Only if"
                            + " that data is no longer needed, move the named files out of the store"
                            + " and remove the named settings");
        }
    }

    /** A file that exists until a broker of ours has taken over the pops that RocketMQ has left in the log. */
    public static Path takeoverMarker(StoreLayout layout) {
        return layout.rootDir().resolve("isTakingOver");
    }

    /** Writes that file if RocketMQ wrote the store last. Call before anything makes the store ours. */
    public static void noteTakeover(StoreFiles files, StoreLayout layout) throws IOException {
        if (files.exists(layout.checkpointFile()) && !new ForeignFormats(files, layout).isOurs()) {
            files.createMarker(takeoverMarker(layout));
        }
    }

    /** A file that exists while the parts in RocksDB are replaced. */
    public static Path adoptionMarker(StoreLayout layout) {
        return layout.rootDir().resolve("isAdopting");
    }

    /**
     * For the adoption, which replaces these parts.
     *
     * @throws StoreException if the store is ours already, or has another format too
     */
    public static InRocksDb inRocksDb(StoreFiles files, StoreLayout layout) throws IOException {
        ForeignFormats store = new ForeignFormats(files, layout);
        if (!files.exists(adoptionMarker(layout)) && store.isOurs()) {
            throw new StoreException(
                    "store '"
                            + store.root
                            + "' was last written by ApogeeMQ, and needs no adoption");
        }
        store.findDLedgerLog();
        store.findOlderMessages();
        if (!store.found.isEmpty()) {
            throw new StoreException(
                    "store '"
                            + store.root
                            + "' can't be adopted, because it has "
                            + String.join("; ", store.found)
                            + ". Nothing was changed");
        }
        store.findTables();
        store.findWaitingMessages();
        return new InRocksDb(
                store.hasTables,
                store.hasTimers,
                store.hasLeases,
                List.copyOf(store.rocksDbFolders));
    }

    /** Refuses a store that the adoption can make ours. */
    private void refuseRocksDb(List<String> settings) {
        boolean needsTables = hasTables || !settings.isEmpty();
        if (!found.isEmpty()
                && !hasOlderMessages
                && (needsTables || hasTimers || hasLeases)
                && settings.stream().noneMatch(it -> it.startsWith("messageStorePlugIn"))) {
            throw new StoreException(
                    "store '"
                            + root
                            + "' has data that only Apache RocketMQ can read: "
                            + String.join("; ", found)
                            + ". Nothing was changed. "
                            + (needsTables
                                    ? "Run 'mqadmin exportMetadata -b BROKER --forStore -f FOLDER' while Apache's broker runs, stop it, and run"
                                    : "Run")
                            + " 'mqstore adopt "
                            + root
                            + " -c FILE"
                            + (needsTables ? " --tables FOLDER" : "")
                            + "', see docs/operating/switching.md");
        }
    }

    private boolean isOurs() throws IOException {
        return files.listFiles(root).contains(layout.checkpointFile())
                && StoreCheckpoint.read(files, layout.checkpointFile()).found().isOurs();
    }

    /** Recovery would take the queues for damage, and erase them. */
    private boolean lacksItsLog() throws IOException {
        return files.exists(layout.checkpointFile())
                && !files.exists(layout.queuesFile())
                && segments(layout.commitLogDir()).isEmpty()
                && hasQueueFiles(layout.consumeQueueDir());
    }

    private void findDLedgerLog() throws IOException {
        for (Path folder : files.listDirectories(root)) {
            if (folder.getFileName().toString().startsWith("dledger-")) {
                long newest = newestDLedgerTime(folder.resolve("data"));
                if (newest > 0 && newest >= newestSegmentTime()) {
                    add("messages in a DLedger log", folder, "enableDLegerCommitLog");
                }
            }
        }
    }

    /** An entry has its length at byte 4, and a record behind its header. 0: there is no record. */
    private long newestDLedgerTime(Path folder) throws IOException {
        List<Path> segments = segments(folder);
        long newest = 0;
        for (int i = segments.size() - 1; i >= 0 && newest == 0; i--) {
            try (StoreFile file = files.openToRead(segments.get(i))) {
                long at = 0;
                ByteBuffer entry = read(file, at, 128);
                while (entry.getInt(0) > 0 && entry.getInt(4) >= DLEDGER_HEADER_BYTES) {
                    if (entry.getInt(4) > entry.capacity()) {
                        newest = Math.max(newest, storeTime(entry, DLEDGER_HEADER_BYTES));
                    }
                    at += entry.getInt(4);
                    entry = read(file, at, 128);
                }
            }
        }
        return newest;
    }

    /** The store time of the first record in the last used file of the ordinary log. */
    private long newestSegmentTime() throws IOException {
        long newest = 0;
        for (Path segment : segments(layout.commitLogDir())) {
            try (StoreFile file = files.openToRead(segment)) {
                newest = Math.max(newest, storeTime(read(file, 0, 128), 0));
            }
        }
        return newest;
    }

    private static long storeTime(ByteBuffer bytes, int record) {
        int hostBytes = RecordLayout.bornHostBytes(bytes.getInt(record + RecordLayout.SYS_FLAG));
        return bytes.getLong(record + RecordLayout.storeTimestamp(hostBytes));
    }

    private void findTables() throws IOException {
        String rocksDb = "storeType=defaultRocksDB";
        findTable("topics", "topics.json", rocksDb);
        findTable("subscriptionGroups", "subscriptionGroup.json", rocksDb);
        findTable("consumerOffsets", "consumerOffset.json", rocksDb);
        findTable("metadata", "consumerOffset.json", "useSingleRocksDBForAllConfigs");
        findTable("rdb", "consumerOffset.json", "configManagerVersion=v2");
        Path queues = layout.consumeQueueDir();
        if (!rocksDbData(queues).isEmpty() && !hasQueueFiles(queues)) { // else written to both
            add("queues in RocksDB", queues, rocksDb);
            hasTables = true;
        }
    }

    private void findTable(String folder, String json, String setting) throws IOException {
        List<Path> data = rocksDbData(config.resolve(folder));
        if (!data.isEmpty() && !isReplaced(data, json)) {
            add("topics, groups or offsets in RocksDB", config.resolve(folder), setting);
            rocksDbFolders.add(config.resolve(folder));
            hasTables = true;
        }
    }

    /** Whether RocketMQ went on with the JSON file after it had last written the others. */
    private boolean isReplaced(List<Path> others, String json) throws IOException {
        if (!files.exists(config.resolve(json))) {
            return false;
        }
        long written = Files.getLastModifiedTime(config.resolve(json)).toMillis();
        for (Path other : others) {
            if (Files.getLastModifiedTime(other).toMillis() + CLEARLY_LATER_MILLIS > written) {
                return false;
            }
        }
        return true;
    }

    private void findWaitingMessages() throws IOException {
        Path leases = root.resolve("kvStore");
        if (!rocksDbData(leases).isEmpty()) {
            add("unacknowledged POP messages in RocksDB", leases, "popConsumerKVServiceEnable");
            rocksDbFolders.add(leases);
            hasLeases = true;
        }
        // RocksDB may not have written them yet, or its folder was moved away.
        Path halves = layout.consumeQueueDir(TopicName.ROCKSDB_TRANSACTION_HALF);
        if (!files.listDirectories(halves).isEmpty()) {
            add("transactions of RocksDB", halves, "transRocksDBEnable");
            hasTimers = true;
        }
        Path shared = root.resolve("rocksdbstore");
        for (Path data : rocksDbData(shared)) {
            if (!isIndexTable(data)) { // the index of keys is derived from the log
                add(
                        "timers or transactions in RocksDB",
                        shared,
                        "timerRocksDBEnable, transRocksDBEnable");
                rocksDbFolders.add(shared);
                hasTimers = true;
                return;
            }
        }
    }

    private boolean isIndexTable(Path data) throws IOException {
        try (StoreFile file = files.openToRead(data)) {
            ByteBuffer tail =
                    read(file, Math.max(0, file.length() - TABLE_TAIL_BYTES), TABLE_TAIL_BYTES);
            return data.toString().endsWith(".sst")
                    && new String(tail.array(), StandardCharsets.ISO_8859_1)
                            .contains("namedefault");
        }
    }

    /** These outlive the log, so the log can't restore them. */
    private void findOlderMessages() throws IOException {
        for (Path topic :
                files.listDirectories(root.resolve("compaction").resolve("compactionLog"))) {
            boolean exists =
                    text(config.resolve("topics.json")).contains("\"" + topic.getFileName() + '"');
            for (Path queue : files.listDirectories(topic)) {
                if (exists && !segments(queue).isEmpty()) {
                    add("a compacted topic", topic, "cleanup.policy=COMPACTION");
                    hasOlderMessages = true;
                    break;
                }
            }
        }
        Path tiers = config.resolve("tieredStoreMetadata.json");
        if (TIERED_LOG.matcher(text(tiers)).find()) {
            add("messages in tiered storage, listed", tiers, "messageStorePlugIn");
            hasOlderMessages = true;
        }
    }

    private void add(String what, Path where, String setting) {
        found.add(what + " in '" + root.relativize(where) + "' (" + setting + ")");
    }

    /** The table files and write-ahead logs that are not empty. */
    private List<Path> rocksDbData(Path folder) throws IOException {
        List<Path> data = new ArrayList<>();
        for (Path path : files.listFiles(folder)) {
            if (path.getFileName().toString().matches("\\d+\\.(sst|log)")) {
                try (StoreFile file = files.openToRead(path)) {
                    if (file.length() > 0) {
                        data.add(path);
                    }
                }
            }
        }
        return data;
    }

    private boolean hasQueueFiles(Path folder) throws IOException {
        for (Path topic : files.listDirectories(folder)) {
            for (Path queue : files.listDirectories(topic)) {
                if (!segments(queue).isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    private List<Path> segments(Path folder) throws IOException {
        return files.listFiles(folder).stream()
                .filter(path -> StoreLayout.isSegmentName(path.getFileName().toString()))
                .sorted()
                .toList();
    }

    private String text(Path path) throws IOException {
        if (!files.exists(path)) {
            return "";
        }
        try (StoreFile file = files.openToRead(path)) {
            return new String(
                    read(file, 0, Math.toIntExact(file.length())).array(),
                    StandardCharsets.ISO_8859_1);
        }
    }

    /** Bytes behind the end of the file are zero. */
    private static ByteBuffer read(StoreFile file, long at, int bytes) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(bytes);
        if (at < file.length()) {
            file.read(content.limit((int) Math.min(bytes, file.length() - at)), at);
        }
        return content.clear();
    }
}
