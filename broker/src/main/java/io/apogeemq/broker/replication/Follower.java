package io.apogeemq.broker.replication;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.failover.LastingProblem;
import io.apogeemq.broker.failover.LogEpochs;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.replica.ConfirmedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this broker a replica of its master: finds the master, compares the logs, and follows.
 *
 * <pre>
 *   looking for the master ──▶ comparing the logs ──▶ following
 *        ▲     ▲                 │    │                   │
 *        │     └── refused ──────┘    └─▶ store is changed and opened again; a new follower begins
 *        └──────── connection lost ───────────────────────┘
 * </pre>
 *
 * <p>Threads: owns {@code ha-follow}, which waits for the network and the disk.
 */
public final class Follower implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Follower.class);
    private static final String TASK = "ha-follow";

    private static final Duration FIRST_RETRY = Duration.ofMillis(20);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration ARCHIVE_PATIENCE = Duration.ofMinutes(2);

    private final BrokerIdentity identity;
    private final MessageStore store;
    private final Optional<LogEpochs> epochs;
    private final Lookup master;
    private final StoreChanges changes;
    private final LongConsumer onReusedOffsets;
    private final Site site;
    private final Optional<CommandHeader> standbySite;
    private final SharedLogMarker shared;
    private final Supplier<Duration> silenceLimit;
    private final Clock clock;
    private final Machine machine;
    private final LastChange lastChange;
    private final LastingProblem problem;
    private final Loop thread;

    private volatile State state = new State("looking for the master", Optional.empty());
    private volatile MasterLink link; // the latest one, or null; written by: ha-follow
    private volatile boolean isHurried = true; // the next attempt is due now
    private volatile LogReceiver stream; // written by: ha-follow; null: not connected
    private volatile long masterEndAtStart; // of the stream; written by: ha-follow
    private volatile long completeMillis; // written by: ha-follow
    private Runnable onConnected = () -> {}; // set before the start
    private long connectedNanos; // confined to ha-follow
    private long pauseNanos; // between attempts; confined to ha-follow
    private long dueNanos; // of the next attempt; confined to ha-follow
    private boolean hasEnded; // confined to ha-follow: the store is about to be changed
    private volatile boolean isClosing;

    /**
     * What the follower does now.
     *
     * @param master address of the latest one, for clients
     */
    public record State(String text, Optional<String> master) {}

    /** Finds the current master; may wait for the network. */
    public interface Lookup {
        /** Empty if there is none. */
        Optional<Master> get() throws IOException;

        /** What the replica does after the logs were compared. */
        default LogComparison.Result decide(LogComparison.Result compared) throws IOException {
            return compared;
        }

        /** The replica refuses this master, which has confirmed nothing that the replica lacks. Returns whether the logs will decide. */
        default boolean dispute(Master lacking) {
            return false;
        }

        /** Whether this master may lack confirmed messages, and the logs have yet to decide. */
        default boolean doubts(Master elected) {
            return false;
        }
    }

    public Follower(
            FeatureHost host,
            Optional<LogEpochs> epochs,
            Lookup master,
            Site site,
            StoreChanges changes,
            LongConsumer onReusedOffsets) {
        this.onReusedOffsets = onReusedOffsets;
        this.site = site;
        this.standbySite =
                Optional.of(Standbys.introduction(host, site)).filter(it -> site.isStandby());
        this.identity = host.identity();
        this.epochs = epochs;
        this.store = host.store();
        this.master = master;
        this.changes = changes;
        this.shared = new SharedLogMarker(identity, store);
        this.silenceLimit = () -> ReplicationConfig.silenceOf(host.live().values());
        this.machine = host.machine();
        this.clock = machine.clock();
        this.lastChange = new LastChange(clock, "became a slave");
        this.problem =
                new LastingProblem(log, "not following a master, trying again every second", clock);
        this.thread = host.loop(TASK, this::turn, "this slave no longer follows its master");
    }

    public void start() {
        thread.start();
    }

    private long turn() {
        if (hasEnded) {
            return Loop.UNTIL_WOKEN;
        }
        if (stream != null) {
            follow();
            return 0;
        }
        if (isHurried) {
            isHurried = false;
            pauseNanos = FIRST_RETRY.toNanos();
        } else if (dueNanos - clock.nanoTime() > 0) {
            return Math.max(1, dueNanos - clock.nanoTime());
        }
        attempt();
        dueNanos = clock.nanoTime() + pauseNanos;
        pauseNanos = Math.min(RETRY.toNanos(), pauseNanos * 3 / 2);
        return 0;
    }

    private void attempt() {
        Optional<Master> now = Optional.empty();
        try {
            now = master.get();
            if (now.isPresent()) {
                attach(now.get());
            } else {
                problem(noMaster(), Optional.empty());
            }
        } catch (IOException e) {
            problem(reason(e), now.map(Master::address));
        } catch (UncheckedIOException e) {
            problem(reason(e.getCause()), now.map(Master::address));
        } catch (RuntimeException e) { // another process may answer anything
            problem("an answer makes no sense: " + e, now.map(Master::address));
        }
    }

    private String noMaster() {

        return "no master is known for this broker name"
                + (site.isActive()
                        ? ""
                        : " at this site; a standby needs the brokerRole of a master");
    }

    private void follow() {
        try {
            stream.receive();
            if (stream.completeMillis() > 0) {
                completeMillis = stream.completeMillis();
            }
        } catch (IOException | RuntimeException e) { // also a store that takes nothing more
            // At once if the master only dropped it, but not if e.g. our disk is full.
            if (clock.nanoTime() - connectedNanos > RETRY.toNanos()) {
                isHurried = true;
                problem.end();
            }
            problem(
                    "the connection to the master ended: "
                            + (stream.isSilent(silenceLimit.get()) ? "it is silent" : reason(e)),
                    state.master());
            if (epochs.isEmpty() && !site.isStandby()) {
                // The last messages may be acknowledged, and no elected master will say so.
                store.confirmUpTo(store.offsets().max());
            }
        }
    }

    private static String reason(Exception e) {
        return e instanceof ClosedChannelException
                ? "this broker has closed the connection"
                : String.valueOf(e.getMessage());
    }

    private void attach(Master next) throws IOException {
        String from = next.address();
        link = new MasterLink(identity, store, epochs, next, standbySite, machine);
        if (isClosing) {
            link.close();
        }
        LogComparison.Result compared = link.compare();
        noteLoss(compared, next);
        LogComparison.Result result = master.decide(compared);
        long first = store.replicaLog().firstOffset();
        if (result.equals(LogComparison.foreign()) && store.losses().mayTruncate(first)) {
            result = new LogComparison.Result.StartOver(first);
        }
        if (result instanceof LogComparison.Result.Truncate truncate) {
            requireAllowed(truncate.logEnd(), next);
            log.warn(
                    "the master does not have the end of our log, removing it master={} from={} to={}",
                    from,
                    truncate.logEnd(),
                    store.offsets().max());
            hasEnded = true;
            changes.truncate(truncate.logEnd());
        } else if (result instanceof LogComparison.Result.StartOver startOver) {
            requireAllowed(startOver.differentFrom(), next);
            awaitArchive(startOver.differentFrom());
            log.warn(
                    "the master keeps none of our messages, starting over master={} logEnd={}",
                    from,
                    store.offsets().max());
            hasEnded = true;
            changes.truncate(
                    store.replicaLog().firstOffset()); // the next follower moves the empty log
        } else if (result instanceof LogComparison.Result.BeginAt begin) {
            hasEnded = true;
            if (store.offsets().max() > store.replicaLog().firstOffset()) {
                changes.truncate(store.replicaLog().firstOffset()); // it has nothing but damage
            } else {
                changes.beginAt(begin.firstOffset());
            }
        } else if (result instanceof LogComparison.Result.Foreign foreign) {
            shared.clear();
            throw new IOException("can't follow master '" + from + "': " + foreign.why());
        } else if (result instanceof LogComparison.Result.Follow follow) {
            store.retention().makeRoomBelow(follow.logStart()); // a full disk takes nothing before
            shared.set();
            masterEndAtStart = follow.logEnd();
            link.recentCut().ifPresent(onReusedOffsets);
            store.flushAs(site.isStandby()); // a standby is the master of its site
            stream = link.connect(follow);
            connectedNanos = clock.nanoTime();
            state = new State("following", Optional.of(from));
            onConnected.run();
            store.failingTasks().succeeded(TASK);
            lastChange.note("connected to master " + from);
            log.info("following the master master={} from={}", from, store.offsets().max());
        }
    }

    /** What the master has deleted may be missing in the archive. If that does not answer, {@code truncated/} has to do. */
    private void awaitArchive(long below) throws IOException {
        clock.awaitEnd(
                CompletableFuture.anyOf(store.retention().checkCopiesBelow(below), link.closed()),
                ARCHIVE_PATIENCE);
        if (link.closed().isDone()) {
            throw new ClosedChannelException();
        }
    }

    /** @throws IOException if the log behind an offset has to stay */
    private void requireAllowed(long from, Master next) throws IOException {
        long end = store.offsets().max();
        ConfirmedFile file = store.replicaLog().knownConfirmed();
        long confirmedEnd = confirmedEnd();
        Truncation.Consent consent =
                store.losses().mayTruncate(from) ? Truncation.Consent.GIVEN : consent(next, from);
        Truncation.Verdict verdict =
                new Truncation(from, end, confirmedEnd, consent).decide(changes::canKeep);
        if (verdict == Truncation.Verdict.ALLOWED) {
            // A slave learns late what was confirmed.
            if (consent == Truncation.Consent.NONE
                    && master.doubts(next)
                    && link.couldGiveWay(from)) {
                dispute(next, from);
                throw new IOException(
                        "master '%s' was not in sync, and this log is longer, so the logs are compared"
                                .formatted(next.address()));
            }
            return;
        }
        if (verdict == Truncation.Verdict.NO_ROOM_FOR_COPY) {
            // A replica deletes nothing by itself, so the room would never come.
            store.retention().makeRoomBelow(Math.min(from, link.masterStart()));
            throw new IOException(
                    "master '%s' lacks '%s' bytes of this log. Make room for their copy, which needs ten times as much free disk space"
                            .formatted(next.address(), end - from));
        }
        shared.clear(); // or this log would go when the master's retention has passed it
        if (site.isActive() && link.couldGiveWay(from)) {
            dispute(next, from);
        }
        String choice =
                site.isStandby()
                        ? Standbys.CHOICE
                        : "'mqadmin salvage -c "
                                + identity.clusterName()
                                + "' copies them to that master."
                                + " To give them up, stop this broker, "
                                + (link.hasLost() && !link.isSynchronous()
                                        ? "move its store away"
                                        : "delete '" + file.path() + "'")
                                + ", and start it";
        throw new IOException(
                "master '%s' %s, from offset '%s' to '%s'. %s"
                        .formatted(
                                next.address(),
                                HaStatus.LACKS_CONFIRMED,
                                from,
                                confirmedEnd,
                                choice));
    }

    /** If this log leads next, consumers may come with offsets from the master's tail. */
    private void dispute(Master lacking, long sharedEnd) {
        var cut = new RecentCut(store);
        if (master.dispute(lacking) && cut.find().orElse(RecentCut.SOMEWHERE) > sharedEnd) {
            cut.mark(sharedEnd);
            onReusedOffsets.accept(sharedEnd);
        }
    }

    /** A standby gets only confirmed bytes. The offset itself may be the end of a filler. */
    private long confirmedEnd() {
        ConfirmedFile file = store.replicaLog().knownConfirmed();
        boolean isGivenUp = link.isSynchronous() && !store.smallFiles().exists(file.path());
        long below =
                site.isStandby() || (link.hasLost() && !isGivenUp)
                        ? store.offsets().max()
                        : file.offset();
        return store.replicaLog().endOfRecordsBelow(below);
    }

    /** Consumers don't get what the master lacks, whether this replica keeps it or not. */
    private void noteLoss(LogComparison.Result compared, Master next) throws IOException {
        long from;
        if (compared instanceof LogComparison.Result.Truncate truncate) {
            from = truncate.logEnd();
        } else if (compared instanceof LogComparison.Result.StartOver startOver) {
            // After a forced switch, the logs may differ in what the master has deleted too.
            boolean isForced = site.isReplaced() || hasConsent(next);
            from = isForced ? store.replicaLog().firstOffset() : startOver.differentFrom();
        } else if (compared.equals(LogComparison.foreign())) {
            from = store.replicaLog().firstOffset();
        } else {
            return;
        }
        // The confirmed offset is a lower bound, so all of such a tail counts.
        if (confirmedEnd() > from || consent(next, from) != Truncation.Consent.NONE) {
            store.losses().masterLacks(from);
        }
    }

    private boolean hasConsent(Master next) {
        boolean isForced =
                epochs.filter(it -> it.at(store.offsets().max()) < next.forcedEpoch()).isPresent();
        return isForced || site.mayDiscard() || link.asksToDiscard();
    }

    private Truncation.Consent consent(Master next, long from) {
        if (hasConsent(next)) {
            return Truncation.Consent.GIVEN;
        }
        return link.isSynchronous() && !link.hadColdStartSince(from)
                ? Truncation.Consent.NONE
                : Truncation.Consent.ASYNCHRONOUS_TAIL;
    }

    private void closeLink() {
        MasterLink latest = link;
        if (latest != null) {
            latest.close();
        }
    }

    private void problem(String text, Optional<String> at) {
        closeLink();
        stream = null;
        state = new State(text, at);
        if (!isClosing) {
            store.failingTasks().failed(TASK, text);
        }
        if (!isClosing && problem.note(text)) {
            lastChange.note(text);
        }
    }

    /** Gives up any other master, and turns to this one at once. */
    public void followOnly(Master current) {
        MasterLink latest = link;
        if (latest == null || !latest.master().equals(current)) {
            if (latest != null) {
                latest.close();
            }
            hurry();
        }
    }

    /** Makes the next attempt to follow at once. */
    public void hurry() {
        isHurried = true;
        thread.wake();
    }

    /** Drops a connection without any sign of life. Returns the nanoseconds until that can happen. */
    long closeIfSilent() {
        LogReceiver connected = stream;
        long left =
                connected == null ? Long.MAX_VALUE : connected.nanosUntilSilent(silenceLimit.get());
        if (left < 0) {
            link.close();
        }
        return left < 0 ? Long.MAX_VALUE : left;
    }

    /** Sets who is told when there is a new {@link #link}. Call before the start. */
    void onConnected(Runnable listener) {
        onConnected = listener;
    }

    public HaStatus status() {
        LogReceiver connected = stream;
        long silence =
                connected == null ? 0 : Duration.ofNanos(connected.silenceNanos()).toMillis();
        long masterEnd = connected == null ? 0 : Math.max(masterEndAtStart, connected.masterEnd());
        long end = store.offsets().max();
        State now = state;
        HaStatus.Master followed =
                new HaStatus.Master(
                        now.master().orElse(""), end, clock.millis() - silence, connected != null);
        return new HaStatus(
                false,
                masterEnd,
                0,
                List.of(),
                followed,
                now.text(),
                epochs.map(it -> it.at(end)).orElse(0),
                lastChange.text());
    }

    /** A standby has all that the active site confirmed before this time; 0: not known. */
    public long completeMillis() {
        return completeMillis;
    }

    public State state() {
        return state;
    }

    /** The address of the master from which the log comes now. */
    public Optional<String> connectedMaster() {
        return link().map(it -> it.master().address());
    }

    /** The link over which the log comes now. */
    Optional<MasterLink> link() {
        MasterLink latest = link;
        return stream != null ? Optional.ofNullable(latest) : Optional.empty();
    }

    @Override
    public void close() {
        isClosing = true;
        closeLink();
        thread.close();
        store.failingTasks().succeeded(TASK);
    }
}
