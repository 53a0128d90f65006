package io.apogeemq.broker.replication;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.repair.LogLender;
import io.apogeemq.broker.repair.OtherMembers;
import io.apogeemq.broker.state.FetchedLog;
import io.apogeemq.broker.state.LogEnds;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.loss.LossesAtStart;
import io.apogeemq.store.repair.Repairer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The store of a broker, which outlives its roles: opens it so that it fits the stores of the other
 * members of the group.
 *
 * <p>A store is <em>incomplete</em> while it may lack messages or tables that the others count on:
 * when it is new, after a power cut unless it flushed first, and after a truncation. A file says so, also
 * over further restarts, until it has caught up. It is also <em>outdated</em> if the controller has
 * known a newer store under its id.
 *
 * <p>Threads: one at a time opens and closes; any reads.
 */
public final class MemberStore implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(MemberStore.class);
    private static final Duration SLAVES_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration DISK_TIMEOUT = Duration.ofMinutes(1);

    /** @param isElected whether a controller elects the master */
    public record Config(
            BrokerIdentity identity,
            List<String> nameServers,
            StoreConfig store,
            Path configDir,
            ReplicationConfig replication,
            boolean isElected) {}

    private final Config config;
    private final StoreFiles files;
    private final StoreLayout layout;
    private final ClosedStore closed;
    private final ArrivalListener arrivals;
    private final Machine machine;
    private final OtherMembers otherMembers;
    private final Repairer repairer;
    private final LogLender lender;
    private volatile MessageStore store; // the latest one; null before the first is open
    private volatile boolean isOpen;
    private volatile boolean isIncomplete;
    private volatile boolean isOutdated;
    private volatile boolean isRestored;
    private volatile boolean isReplicated;
    private volatile long confirmedAtStart;

    public MemberStore(Config config, StoreFiles files, ArrivalListener arrivals, Machine machine) {
        this.config = config;
        this.files = files;
        this.closed = new ClosedStore(config.store(), files);
        this.arrivals = arrivals;
        this.machine = machine;
        this.isIncomplete = files.exists(incompleteMarker(config.configDir()));
        this.isOutdated = files.exists(outdatedMarker());
        this.isRestored = files.exists(restoredMarker(config.configDir()));
        this.isReplicated = files.exists(replicatedMarker());
        var member =
                new OtherMembers.Config(
                        config.identity(),
                        config.nameServers(),
                        config.configDir(),
                        config.store().commitLogFileBytes(),
                        config.replication().isSynchronous(),
                        config.isElected());
        this.otherMembers =
                new OtherMembers(member, files, machine, () -> isReplicated, this::knownConfirmed);
        this.lender = new LogLender(config.identity(), this::read, otherMembers, machine);
        this.layout = new StoreLayout(config.store().rootDir(), config.store().commitLogDir());
        this.repairer =
                new Repairer(
                        files,
                        layout,
                        config.store().commitLogFileBytes(),
                        otherMembers,
                        machine.clock());
    }

    public static Path incompleteMarker(Path configDir) {
        return configDir.resolve("isIncomplete");
    }

    public static Path restoredMarker(Path configDir) {
        return configDir.resolve("isRestored");
    }

    private Path outdatedMarker() {
        return config.configDir().resolve("isOutdated");
    }

    private Path standbyMarker() {
        return config.configDir().resolve("isStandby");
    }

    private Path replicatedMarker() {
        return config.configDir().resolve("isReplicated");
    }

    public MessageStore get() {
        return store;
    }

    /** From which a damaged log is repaired. */
    public OtherMembers otherMembers() {
        return otherMembers;
    }

    /** See {@link Repairer#attempts}. */
    public long repairAttempts() {
        return repairer.attempts();
    }

    public LogLender lender() {
        return lender;
    }

    /** Unverified bytes of the log for another member, up to the end of their file. */
    private ByteBuffer read(long from, int maxBytes) throws IOException {
        if (isOpen) {
            return store.repairs().read(from, maxBytes);
        }
        // Behind its end, only a log of RocketMQ can have the remains of another history.
        long safeEnd =
                closed.hasCrashed()
                        ? Long.MAX_VALUE
                        : Math.max(closed.flushedOffset(), confirmedAtStart);
        if (from >= safeEnd) {
            throw new IOException("its recovery may still truncate it at offset '" + safeEnd + "'");
        }
        return repairer.read(from, (int) Math.min(maxBytes, safeEnd - from));
    }

    private long knownConfirmed() {
        return isOpen ? store.replicaLog().knownConfirmed().offset() : confirmedAtStart;
    }

    /** Opens the store for a master's log. */
    public void openAsSlave() throws IOException {
        openRepaired(false);
        store.follow();
        markReplicated();
        if (config.isElected()) {
            store.assumeConfirmed(); // recovery has put the whole log into the queues
        }
    }

    /**
     * Opens the store of a configured master, with the messages that only its slaves or its standby still have.
     *
     * @param lacksNameServers whether the address server has not named them, so no slave can be found
     */
    public void openAsMaster(boolean lacksNameServers) throws IOException {
        boolean isSynchronous = config.replication().isSynchronous();
        if (!isSynchronous && !isReplicated) {
            open(); // nobody else has what lies behind a hole
            markDamagedEnd();
            requireNotWiped();
            return;
        }
        long safeEnd =
                Math.max(closed.flushedOffset(), isSynchronous ? closed.confirmedOffset() : 0);
        boolean hadPowerCut = closed.hadPowerCut();
        var ends = new LogEnds(files, config.configDir());
        if (hadPowerCut) {
            ends.expect(LogEnds.Cause.FAILOVER);
        }
        openRepaired(isSynchronous);
        boolean endsInDamage = endsInDamage();
        markDamagedEnd();
        truncateLostEnd();
        if (store.offsets().max() < safeEnd || (endsInDamage && !hadPowerCut)) {
            ends.expect(LogEnds.Cause.LOSS);
        }
        if (isSynchronous && lacksNameServers && (isIncomplete || store.offsets().max() == 0)) {
            throw new MqException(
                    ErrorCategory.BUSY,
                    "this master may lack messages and can't learn whether a slave has them: the address server names no name server. Start it again when that one answers");
        }
        requireNotWiped();
        // Also after a clean stop: the store may be an older copy.
        try (Caller client = machine.client()) {
            GroupMembers members = members(config, client);
            // Damage to the last records looks like a write that the power cut has torn.
            boolean mayLack = isIncomplete || hadPowerCut;
            Duration patience = isSynchronous && mayLack ? SLAVES_TIMEOUT : Duration.ZERO;
            new FetchedLog(store, config.configDir()).begin();
            store.follow();
            store.start();
            var areSlavesHeard = new AtomicBoolean();
            fetch(ends, it -> areSlavesHeard.set(it.run(members, patience)));
            if (hadPowerCut && !areSlavesHeard.get()) {
                markIncomplete(); // a slave without its master shows also what that had not flushed
            }
            fetch(ends, it -> otherMembers.runningStandby(client).ifPresent(it::fetchFromStandby));
        }
    }

    /** Fetched damage has no queue entries. New messages would get its offsets, and a later repair would be in vain. */
    private void fetch(LogEnds ends, Consumer<CatchUp> source) throws IOException {
        long before = store.offsets().max();
        source.accept(new CatchUp(config.identity(), store, machine));
        long end = applyAll();
        if (end == before) {
            return;
        }
        long intactEnd = Math.max(before, store.replicaLog().endOfRecordsBelow(end));
        if (store.repairs().hasDamage(intactEnd, end)) {
            ends.expect(LogEnds.Cause.LOSS);
            reopenAt(intactEnd);
            store.follow();
            store.start();
            applyAll();
        }
        while (store.repairs().reports().pending().keySet().stream().anyMatch(it -> it >= before)) {
            store.repairs().pause();
        }
    }

    private boolean endsInDamage() {
        return store.damage().skippedRanges().stream()
                .anyMatch(it -> it.toPhysicalOffset() > store.offsets().max());
    }

    /** Consumers may have read what recovery has just removed, and the next start would see no trace of that. */
    private void markDamagedEnd() {
        boolean isUnconfirmed = store.hadPowerCut() && !store.mayHaveLostMessages();
        if (endsInDamage() || (store.damage().hasTornEnd() && !isUnconfirmed)) {
            new RecentCut(store).mark(store.offsets().max());
        }
    }

    /** Recovery keeps an end that was flushed, even if its records are gone. {@link CatchUp} could not fetch them then. */
    private void truncateLostEnd() throws IOException {
        OptionalLong intactEnd = store.repairs().awaitRepairOfEnd();
        if (intactEnd.isPresent()) {
            reopenAt(intactEnd.getAsLong());
        }
    }

    private void reopenAt(long logEnd) throws IOException {
        markIncomplete();
        close();
        closed.truncate(logEnd);
        open();
    }

    private void requireNotWiped() {
        if (store.offsets().max() == 0 && !isIncomplete) {
            new EmptyMasterGuard(config, machine).requireEmptySlaves();
        }
    }

    /** For a slave that an operator promotes: another one or the standby may have more of the log. */
    public void fetchFromOthers(Config current) {
        try (Caller client = machine.client()) {
            CatchUp catchUp = new CatchUp(config.identity().withId(0), store, machine);
            catchUp.run(members(current, client), Duration.ZERO);
            otherMembers.runningStandby(client).ifPresent(catchUp::fetchFromStandby);
        }
    }

    private GroupMembers members(Config current, Caller client) {
        return new GroupMembers(current.identity(), current.nameServers(), client, machine.clock());
    }

    /**
     * After a crash, records can be missing between others. The other copies are asked for them before anything is cut.
     *
     * @param isSyncMaster it cuts only at a hole in which the logs of its slaves end, and fetches their ends. What lies
     *     behind any other hole may be confirmed
     */
    private void openRepaired(boolean isSyncMaster) throws IOException {
        confirmedAtStart = closed.confirmedOffset();
        repairer.restoreFiles();
        boolean hadPowerCut = closed.hadPowerCut();
        boolean hasHole = closed.hasHole();
        boolean flushedFirst = closed.flushedFirst();
        if ((hadPowerCut || hasHole) && !flushedFirst) {
            markIncomplete();
        }
        OptionalLong endOfCopies = OptionalLong.empty();
        if (hasHole) {
            // This may be damage too, and a power cut may have set the confirmed offset back.
            boolean isCutAnyway = hadPowerCut && !flushedFirst && !isSyncMaster;
            endOfCopies =
                    repairer.repairClosed(
                            isSyncMaster ? closed.flushedOffset() : closed.wholeBelow(),
                            isCutAnyway ? confirmedAtStart - 1 : Long.MAX_VALUE);
            hasHole = closed.hasHole();
        }
        if (hasHole) {
            markIncomplete();
        }
        // A hole that no power cut explains is damage, and only this log may have the rest.
        if (hadPowerCut && (!hasHole || (isSyncMaster ? endOfCopies.isPresent() : !flushedFirst))) {
            long fillable = isSyncMaster ? endOfCopies.orElse(0) : 0;
            long whole =
                    hasHole
                            ? closed.wholeFrom(Math.max(fillable, closed.behindChangedBytes()))
                            : closed.wholeBelow();
            if (hasHole && !mayCutAtHole(whole, flushedFirst)) {
                whole = closed.wholeFrom(confirmedAtStart);
            }
            if (hasHole && !flushedFirst) {
                new LossesAtStart(files, layout, machine.clock()).beforeCutAt(whole);
            }
            closed.truncate(whole, flushedFirst);
        }
        open();
        // A damaged end looks like a torn one, but what was confirmed can't have been torn.
        if (store.damage().lostBytes() > 0 || store.offsets().max() < confirmedAtStart) {
            markIncomplete();
        }
    }

    /** A power cut is expected to take the end of a log that is flushed in the background. */
    private boolean mayCutAtHole(long hole, boolean flushedFirst) throws IOException {
        Truncation.Consent consent =
                flushedFirst ? Truncation.Consent.NONE : Truncation.Consent.GIVEN;
        var truncation =
                new Truncation(hole, Math.max(hole, confirmedAtStart), confirmedAtStart, consent);
        return truncation.decide(closed::canKeep) == Truncation.Verdict.ALLOWED;
    }

    private void open() {
        store =
                MessageStore.open(
                        config.store(), arrivals, machine.clock(), files, machine, repairer);
        isOpen = true;
    }

    /** Waits until the whole log is on disk and in the queues, as a master needs it; returns its end. */
    public long applyAll() {
        long end = store.replicaLog().restart();
        if (config.isElected()) {
            store.assumeConfirmed();
        } else {
            store.confirmUpTo(Long.MAX_VALUE);
        }
        machine.clock().await(store.flush(), DISK_TIMEOUT);
        machine.clock().await(store.dispatched().reach(end), DISK_TIMEOUT);
        return end;
    }

    /** Removes the end of the log of the closed store. */
    public void truncate(long logEnd) throws IOException {
        markIncomplete();
        // These may count deliveries that are about to be removed; the master sends its progress.
        closed.truncateTimers(logEnd);
        Path progress = config.configDir().resolve("delayOffset.json");
        files.delete(progress);
        files.delete(new AtomicFile(progress).backupPath());
        files.forceDirectory(config.configDir());
        closed.undoDeletionsBehind(logEnd);
        closed.truncate(logEnd);
    }

    /** Whether a truncation can keep a copy of so many bytes. */
    public boolean canKeep(long bytes) throws IOException {
        return closed.canKeep(bytes);
    }

    /** Lets the empty log of the closed store begin at an offset. */
    public void beginAt(long firstOffset) throws IOException {
        closed.beginAt(firstOffset);
    }

    public boolean isIncomplete() {
        return isIncomplete;
    }

    public void markIncomplete() throws IOException {
        isIncomplete = true;
        files.createMarker(incompleteMarker(config.configDir()));
    }

    public boolean isOutdated() {
        return isOutdated;
    }

    /** Whether it comes from a backup, and has neither led nor caught up since. */
    public boolean isRestored() {
        return isRestored;
    }

    public void markOutdated() throws IOException {
        markIncomplete();
        isOutdated = true;
        files.createMarker(outdatedMarker());
    }

    /** Notes for good that another broker has this log too: after a power cut none may answer. */
    public void markReplicated() {

        try {
            if (!isReplicated) {
                store.repairs().expectCopies();
                files.createMarker(replicatedMarker());
                isReplicated = true;
            }
        } catch (IOException e) {
            log.warn("a file can't be written, check the disk file={}", replicatedMarker(), e);
        }
    }

    public void markComplete() throws IOException {
        if (isRestored) {
            files.deleteDurably(restoredMarker(config.configDir()));
            isRestored = false;
        }
        if (isOutdated) {
            files.deleteDurably(outdatedMarker());
            isOutdated = false;
        }
        if (isIncomplete) {
            files.deleteDurably(incompleteMarker(config.configDir()));
            isIncomplete = false;
        }
    }

    /** Whether the last term was a standby's. */
    public boolean isStandby() {
        return files.exists(standbyMarker());
    }

    /**
     * Makes the open store that of a standby.
     *
     * @param keepsLog whether only an operator may give up a part of the log
     */
    public void markStandby(boolean keepsLog) throws IOException {
        store.follow();
        markReplicated();
        if (store.offsets().max() == 0 && !config.isElected()) {
            markIncomplete();
        }
        if (keepsLog) {
            store.replicaLog().knownConfirmed().create();
            store.replicaLog().knownConfirmed().advance(store.offsets().max());
        }
        files.createMarker(standbyMarker());
    }

    public void endStandby() throws IOException {
        if (isStandby()) {
            files.deleteDurably(standbyMarker());
        }
    }

    /** Whether the store has stopped for good, because its disk has failed. */
    public boolean isBroken() {
        return store.state() instanceof StoreState.NotWritable refusing
                && refusing.reason() == RefusalReason.FAIL_STOP;
    }

    @Override
    public void close() {
        if (store != null) {
            confirmedAtStart = 0; // a truncation may follow
            isOpen = false;
            store.close();
        }
    }
}
