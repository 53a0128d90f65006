package io.apogeemq.broker.state;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.file.MappedSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps tables in step with the log. A master appends a change and applies it; a slave, and a start after a crash, replay it.
 * The files of the tables are snapshots that shorten the replay.
 *
 * <pre>
 * change          appended, then applied; {@link Confirmations} tell when it is safe
 * record          made in memory and appended later, in a batch; losing it must only repeat work
 * changeLocally   not in the log; slaves get it when they connect. For what a start derives
 * </pre>
 *
 * <p>It follows, may then lead, and never follows again. A former master gets a new one.
 *
 * <p>Threads: not for io threads. {@code lock} orders all changes, and is not held while waiting for a flush or a replica.
 */
public final class StateJournal {
    /** Member of each table's file: the physical offset where its replay begins. */
    public static final String STAMP = "replayFrom";

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_BODY_BYTES = 256 << 10;
    private static final byte[] NO_PROPERTIES = {};

    private enum Role {
        /** The end of the log may be one that the master lacks. */
        DETACHED,
        FOLLOWING,
        LEADING,
        RETIRED
    }

    private final MessageStore store;
    private final Path configDir;
    private final Clock clock;
    private final FetchedLog fetched;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Runnable> otherBatches = new CopyOnWriteArrayList<>();
    private final List<TableFile> files = new CopyOnWriteArrayList<>();

    // written under lock
    private volatile Role role = Role.DETACHED;
    private volatile long replayedBelow; // queue offset
    private volatile BooleanSupplier isResigning = () -> false;

    private volatile boolean knowsMaster;

    private boolean isHandingOver;
    private boolean wasBatchRefused; // the last one
    private volatile boolean hasEndedBatches; // a new role resets it without the lock
    private long oldestLoadedStamp = Long.MAX_VALUE;
    private HostAddress host;
    private IntSupplier maxMessageBytes;

    public StateJournal(MessageStore store, Path configDir, Clock clock) {
        this.store = store;
        this.configDir = configDir;
        this.clock = clock;
        this.fetched = new FetchedLog(store, configDir);
    }

    /**
     * Loads a table. Call before the first role begins, while the whole log is flushed and dispatched.
     *
     * @throws MqException (fault) if its file can't be read or written
     */
    public <T extends StateTable> T open(T table) {
        TableFile file = new TableFile(table, store, configDir);
        locked(
                () -> {
                    files.add(file);
                    oldestLoadedStamp =
                            Math.min(
                                    oldestLoadedStamp,
                                    file.load(fetched.ownLogEnd(), oldestLoadedStamp));
                    if (file.isChanged()) {
                        file.write(file.snapshot());
                    }
                });
        return table;
    }

    // ---- master

    /**
     * Accepts changes from now on. The whole log must be replayed.
     *
     * @param broker this one
     */
    public void lead(HostAddress broker, IntSupplier messageLimit) {
        locked(
                () -> {
                    host = broker;
                    maxMessageBytes = messageLimit;
                    role = Role.LEADING;
                    files.forEach(TableFile::stopRunningAhead); // after a forced election
                });
    }

    public boolean isLeading() {
        return role == Role.LEADING;
    }

    /** Adds what appends something that waits in memory, and that {@link StateTable#tick} does not. */
    public void onResign(Runnable record) {
        otherBatches.add(record);
    }

    /**
     * Appends all batches now, so that the next master repeats nothing.
     *
     * @param stillHolds false once this master has withdrawn its resignation
     */
    public void resign(BooleanSupplier stillHolds) {
        isResigning = stillHolds;
        if (isLeading()) {
            otherBatches.forEach(Runnable::run);
            tick();
        }
    }

    /** Whether the next master would not learn of what begins now. Hot. */
    public boolean isResigning() {
        return isResigning.getAsBoolean();
    }

    /** Another site will copy the whole log after this role has ended, so the last batches belong in it. */
    public void handOver() {
        locked(() -> isHandingOver = true);
    }

    public boolean isHandingOver() {
        return read(() -> isHandingOver);
    }

    /**
     * Appends entries and applies them, all or none; false if there are none.
     *
     * @param plan makes the entries; no other change comes in between
     * @throws RequestRefused if the log takes nothing
     */
    public boolean change(Supplier<List<StateEntry>> plan) {
        return read(
                () -> {
                    List<StateEntry> entries = plan.get();
                    if (entries.isEmpty()) {
                        return false;
                    }
                    long start = store.offsets().max();
                    long end = append(entries, maxMessageBytes).endOffset();
                    files.forEach(file -> file.apply(entries, start, end));
                    return true;
                });
    }

    /** Appends entries that a table, and any other that they name, has applied already; false if the log takes
     * nothing now. Call under the lock, as from {@link StateTable#tick}.
     */
    public boolean record(StateTable table, List<StateEntry> entries) {
        long start = store.offsets().max();
        try {
            long end = append(entries, maxMessageBytes).endOffset();
            files.stream()
                    .filter(
                            file ->
                                    file.table() == table
                                            || entries.stream()
                                                    .anyMatch(
                                                            it ->
                                                                    it.table()
                                                                            .equals(
                                                                                    file.table()
                                                                                            .name())))
                    .forEach(file -> file.changedAt(start));
            files.forEach(file -> file.apply(List.of(), start, end));
            files.forEach(file -> file.passed(entries.size()));
            wasBatchRefused = false;
            return true;
        } catch (RequestRefused e) {
            wasBatchRefused = true;
            return false;
        }
    }

    /**
     * Appends an entry that no table applies, so that a row can point to it. It lasts as long as the log there.
     *
     * @return its physical offset; empty if the log does not take it now
     */
    public OptionalLong deposit(StateEntry entry) {
        return read(
                () -> {
                    try {
                        return OptionalLong.of(
                                append(List.of(entry), () -> MAX_BODY_BYTES).physicalOffset());
                    } catch (RequestRefused e) {
                        return OptionalLong.empty();
                    }
                });
    }

    /** The value of a confirmed {@link #deposit}; empty if the log no longer has it. Takes no lock. */
    public Optional<byte[]> deposited(long physicalOffset, String table, String key) {
        try (MappedSlice slice = store.record(physicalOffset).orElse(null)) {
            MessageExt record =
                    slice == null ? null : RecordDecoder.decode(slice.buffer().duplicate());
            if (record == null || !record.topic().equals(TopicName.BROKER_STATE)) {
                return Optional.empty();
            }
            return new StateRecords(table)
                    .accept(record.body()).stream()
                            .filter(it -> it.key().equals(key))
                            .map(StateEntry::value)
                            .findFirst();
        } catch (IOException e) {
            return Optional.empty(); // it is another record
        }
    }

    private AppendReceipt append(List<StateEntry> entries, IntSupplier maxBodyBytes) {
        if (!isLeading()) {
            throw RequestRefused.unavailable("nothing was changed: this broker is not the master");
        }
        AppendReceipt receipt = new AppendReceipt();
        for (byte[] body :
                StateRecords.encode(entries, Math.min(MAX_BODY_BYTES, maxBodyBytes.getAsInt()))) {
            store.append(
                    AppendRequest.internal(
                            TopicName.BROKER_STATE, host, store.now(), body, NO_PROPERTIES),
                    receipt);
            if (!receipt.isStored()) {
                throw RequestRefused.unavailable("nothing was changed: " + receipt.detail());
            }
        }
        return receipt;
    }

    /** All tables by name, each as in its file. */
    public JsonBody snapshot() {
        Map<String, JsonBody> tables = new TreeMap<>();
        locked(() -> files.forEach(file -> tables.put(file.table().name(), file.snapshot())));
        return out -> {
            out.beginObject();
            tables.forEach(out::member);
            out.endObject();
        };
    }

    /** See {@link StateTable#forNewSet}. */
    public List<StateEntry> forNewSet() {
        return read(() -> files.stream().flatMap(it -> it.table().forNewSet().stream()).toList());
    }

    /** The content that the files of these tables would get now, by file name. */
    public Map<String, JsonBody> files(Predicate<StateTable> isWanted) {
        Map<String, JsonBody> byName = new TreeMap<>();
        locked(
                () ->
                        files.stream()
                                .filter(
                                        file ->
                                                isWanted.test(file.table())
                                                        && !file.table().isUnused())
                                .forEach(
                                        file ->
                                                byName.put(
                                                        file.table().fileName(), file.snapshot())));
        return byName;
    }

    // ---- slave

    /** Takes the {@link #snapshot} of a master, once the log has all that it counts. */
    public void install(JsonObject tables) {
        locked(
                () -> {
                    for (TableFile file : files) {
                        if (tables.has(file.table().name())) {
                            file.install(tables.requireObject(file.table().name()));
                        }
                    }
                    role = Role.FOLLOWING;
                    knowsMaster = true;
                    tick();
                });
    }

    /** Takes from such a snapshot the tables that {@link StateTable.Trait#MAY_RUN_AHEAD}, until it can be installed. */
    public void runAhead(JsonObject tables) {
        locked(
                () -> {
                    for (TableFile file : files) {
                        if (file.table().mayRunAhead() && tables.has(file.table().name())) {
                            file.runAhead(tables.requireObject(file.table().name()));
                            file.changed();
                        }
                    }
                    knowsMaster = true;
                });
    }

    /** The master is RocketMQ's, which has none of those tables to give. */
    public void expectNoTables() {
        locked(() -> knowsMaster = true);
    }

    /** Whether it has taken at least those tables from a master. Takes no lock. */
    public boolean hasTablesOfMaster() {
        return knowsMaster;
    }

    /** Applies the changes that the master has confirmed. */
    public void replay() {
        locked(
                () -> {
                    long end = store.maxOffset(TopicName.BROKER_STATE, 0);
                    files.stream()
                            .filter(TableFile::replay)
                            .toList()
                            .forEach(file -> file.table().tick());
                    replayedBelow = end;
                });
    }

    /** Whether readers may get messages that are newer than the tables. Takes no lock, so io threads may ask. */
    public boolean isBehind() {
        return !hasLed() && replayedBelow < store.maxOffset(TopicName.BROKER_STATE, 0);
    }

    /**
     * Call between reading messages and checking a user's rights on them. A slave may have messages that were sent
     * after the user was revoked, before it has replayed that change.
     */
    public void catchUpFor(Rights reader) {
        if (!reader.user().isEmpty() && isBehind()) {
            locked(
                    () -> {
                        if (!hasLed()) {
                            replay();
                        }
                    });
        }
    }

    // ---- any role

    /** Changes a table without a record. */
    public void changeLocally(StateTable table, Runnable change) {
        locked(
                () -> {
                    change.run();
                    fileOf(table).changed();
                });
    }

    /** Reads tables while none changes. */
    public <T> T read(Supplier<T> reader) {
        // A slave's replay may hold the lock while it waits for a repair. That takes time, so the
        // others wait on the machine's clock too.
        while (!lock.tryLock()) {
            if (hasLed()) {
                lock.lock();
                break;
            }
            clock.awaitEnd(new CompletableFuture<>(), Duration.ofMillis(1));
        }
        try {
            return reader.get();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the log below a physical offset is confirmed, so that what can't be undone may follow from it. */
    public boolean isFinal(long endOffset) {
        return role != Role.DETACHED
                && !store.hasUnconfirmedTail()
                && store.confirmed().value() >= endOffset;
    }

    /** Lets the tables write their batches. */
    public void tick() {
        locked(() -> files.forEach(file -> file.table().tick()));
    }

    /** The periodic {@link #tick}. */
    void tickUnlessEnded() {
        locked(
                () -> {
                    if (!hasEndedBatches) {
                        tick();
                    }
                });
    }

    /** A master that stops appends no further periodic batch. The files still get those changes, at the {@link #end}. */
    public void endBatches() {
        locked(() -> hasEndedBatches = true);
    }

    /**
     * Writes the files of changed tables, after the log is flushed beyond their content.
     *
     * @throws RuntimeException if one can't be written; the others are
     */
    public void save() {
        save(TableFile::isChanged);
    }

    /** The same, but large tables wait until that is worth its cost. */
    void saveDue() {
        save(this::endRound);
    }

    private boolean endRound(TableFile file) {
        return file.endRound(isLeading() && !wasBatchRefused);
    }

    /** Like {@link #save()}, but large tables wait for the next role, which takes this journal over. */
    void saveUrgent() {
        save(TableFile::isUrgent);
    }

    /** Whether {@link #saveAll} would spare a start more than a few records. */
    boolean hasLongReplay() {
        return read(() -> files.stream().anyMatch(TableFile::hasLongReplay));
    }

    /** Also moves the stamps of unchanged tables, so that a start has little to replay. */
    void saveAll() {
        save(file -> endRound(file) || file.isWorthStamping());
    }

    private void save(Predicate<TableFile> isDue) {
        Map<TableFile, TableFile.Snapshot> due = new LinkedHashMap<>();
        locked(
                () -> {
                    // First files first: a start looks for their records from the stamps of the
                    // others.
                    files.stream()
                            .filter(it -> it.isAbsent() && it.isChanged())
                            .forEach(file -> due.put(file, file.snapshot()));
                    files.stream()
                            .filter(isDue)
                            .forEach(file -> due.computeIfAbsent(file, TableFile::snapshot));
                });
        if (due.isEmpty()) {
            return;
        }
        clock.await(store.flush(), FLUSH_TIMEOUT);
        List<MqException> failures = new ArrayList<>();
        due.forEach(
                (file, snapshot) -> {
                    try {
                        file.write(snapshot);
                        locked(file::written);
                        store.failingTasks().succeeded(file.table().name());
                    } catch (MqException e) {
                        store.failingTasks().failed(file.table().name(), e.getMessage());
                        failures.add(e);
                    }
                });
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }

    /** All tables are open, and a role begins. */
    void begin() {
        hasEndedBatches = false;
        fetched.end();
    }

    /** A role ends. A master appends no last batch, except in a {@link #handOver}: no slave would get it, and the next master would cut it off. */
    void end() {
        locked(
                () -> {
                    if (hasLed()) {
                        if (isHandingOver) {
                            tick();
                        }
                        role = Role.RETIRED;
                    } else {
                        replay();
                    }
                    tick();
                });
    }

    /** Physical offset of the oldest record that a start would need; 2^63-1 if there is none. */
    long oldestNeeded() {
        return read(
                () ->
                        files.stream()
                                .mapToLong(
                                        file ->
                                                Math.min(
                                                        file.oldestUnsaved(),
                                                        hasLed()
                                                                ? Long.MAX_VALUE
                                                                : file.firstUnread()))
                                .min()
                                .orElse(Long.MAX_VALUE));
    }

    public boolean hasLed() {
        return role == Role.LEADING || role == Role.RETIRED;
    }

    private TableFile fileOf(StateTable table) {
        return files.stream().filter(file -> file.table() == table).findFirst().orElseThrow();
    }

    private void locked(Runnable work) {
        read(
                () -> {
                    work.run();
                    return true;
                });
    }
}
