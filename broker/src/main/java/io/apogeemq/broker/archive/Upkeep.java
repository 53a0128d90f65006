package io.apogeemq.broker.archive;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Checks that the archive can be reached, in any role. On a master it also lets objects expire, and looks for
 * foreign and missing ones. Nothing is deleted while the check fails.
 *
 * <p>Threads: runs on {@code archive-upkeep}.
 */
final class Upkeep {

    private static final String ACCESS = "access";
    private static final String WRITABLE = "writable";
    private static final String SALVAGE = "salvage";
    private static final String CHAIN = "chain ";
    private static final long CHECK_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long SURVEY_NANOS = Duration.ofHours(1).toNanos();
    private static final long BUSY_PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    /** A listing that takes longer is repeated for the log's sake only after ten times as long. */
    private static final long LONG_SURVEY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Held during each round and each request of an operator: a listing must not see a deletion half done. */
    final ReentrantLock lock = new ReentrantLock();

    final Salvage salvage;
    final Removals removals;

    private final Core core;
    private final FeatureHost host;
    private final Archive archive;
    private final Expiry expiry;
    private final RaisedRetentions retentions;
    private final ForeignObjects foreign;
    private final MissingObjects missing;
    private final LastCopies lastCopies;
    private final AtomicReference<CompletableFuture<Void>> asked = new AtomicReference<>();
    private final AtomicLong askedBelow = new AtomicLong();
    private volatile long restsUntilNanos;
    private long nextCheckNanos;
    private long nextProbeNanos;
    private boolean isSurveyNew;
    private volatile long nextSurveyNanos;

    Upkeep(
            Core core,
            Archive archive,
            Unarchived unarchived,
            ForeignObjects foreign,
            MissingObjects missing,
            Removals removals) {
        this.core = core;
        this.host = core.host();
        this.archive = archive;
        this.expiry = new Expiry(core, archive, unarchived, foreign);
        this.retentions = new RaisedRetentions(archive);
        this.foreign = foreign;
        this.missing = missing;
        this.lastCopies = new LastCopies(core, archive, unarchived);
        this.removals = removals;
        this.salvage = new Salvage(core, archive, unarchived, foreign);
        this.nextCheckNanos = host.clock().nanoTime();
        this.nextProbeNanos = nextCheckNanos;
        this.restsUntilNanos = nextCheckNanos;
        this.nextSurveyNanos = nextCheckNanos;
    }

    /** Has the next round look for foreign objects. */
    void surveySoon() {
        nextSurveyNanos = host.clock().nanoTime();
    }

    /** Completes after a round that has compared the log below a physical offset with the archive. Any thread. */
    CompletableFuture<Void> surveyNow(long below, Runnable wake) {
        if (archive.chains.isUnused() || host.clock().nanoTime() - restsUntilNanos < 0) {
            return CompletableFuture.completedFuture(null);
        }
        askedBelow.accumulateAndGet(below, Math::max);
        CompletableFuture<Void> done =
                asked.updateAndGet(it -> it == null ? new CompletableFuture<>() : it);
        wake.run();
        return done;
    }

    /** Call under the lock when a request has reached the archive, and no marker is left to stop this broker. */
    void noteAccess() {
        archive.problems.clear(ACCESS);
    }

    long turn() {
        boolean isBusy = false;
        CompletableFuture<Void> awaited =
                !host.isMaster() || isSettled() ? asked.getAndSet(null) : null;
        lock.lock();
        try {
            if (awaited != null) {
                surveySoon();
            }
            long now = host.clock().nanoTime();
            if (now - nextCheckNanos >= 0) {
                archive.objects.check();
                nextCheckNanos = now + CHECK_NANOS;
            }
            if (awaited != null && !host.isMaster()) {
                lastCopies.saveBelow(askedBelow.get());
                awaited.complete(null);
            }
            if (host.isStandby()) { // or only its promotion would show that it has another place
                for (Chain chain : archive.chains.all()) {
                    if (!chain.isDeleted()) {
                        archive.requireHere(chain);
                    }
                }
            }
            isBusy = host.isMaster() && keepUp(now);
            archive.problems.clear(ACCESS);
            if (awaited != null && host.isMaster()) {
                keepChainsInLog();
                awaited.complete(null);
            }
        } catch (IOException | RuntimeException e) {
            nextCheckNanos = host.clock().nanoTime();
            archive.problems.set(ACCESS, Problems.describe(e));
            if (awaited != null && !awaited.isDone()) {
                asked.compareAndSet(null, awaited);
            }
        } finally {
            lock.unlock();
        }
        long pause = host.live().values().duration(RetentionKeys.CLEAN_RESOURCE_INTERVAL).toNanos();
        return Math.min(pause, isBusy ? BUSY_PAUSE_NANOS : MAX_PAUSE_NANOS);
    }

    private boolean keepUp(long now) throws IOException {
        if (!isSettled()) {
            return true;
        }
        if (!archive.chains.isRestored()) {
            archive.takeovers.requireNoneLately();
            probe(now);
        }
        List<Chain> chains = archive.chains.all();
        archive.problems.retain(
                CHAIN, chains.stream().map(Chain::folder).collect(Collectors.toSet()));
        chains.forEach(this::expire);
        if (now - nextSurveyNanos >= 0) {
            long began = host.clock().nanoTime(); // a slow probe says nothing of the listing
            survey();
            isSurveyNew = true;
            nextSurveyNanos = now + SURVEY_NANOS;
            long took = host.clock().nanoTime() - began;
            restsUntilNanos = now + (took > LONG_SURVEY_NANOS ? 10 * took : 0);
        }
        if (archive.chains.isRestored()) {
            return false;
        }
        useForeignObjects();
        boolean hasRemoved = removals.deleteDue();
        return expiry.deleteDue() || hasRemoved;
    }

    /** Its failure must not keep log files, whose room the copies may need. */
    private void useForeignObjects() {
        try {
            if (isSurveyNew) {
                salvage.restoreRetentions();
                isSurveyNew = false;
            }
            salvage.replaceDamaged();
            archive.problems.clear(SALVAGE);
        } catch (IOException | RequestRefused e) {
            archive.problems.set(SALVAGE, Problems.describe(e));
        }
    }

    /** Log files are about to go, but never the newest one. */
    private void keepChainsInLog() {
        MessageStore store = host.store();
        if (store.state() instanceof StoreState.Writable) {
            long end = store.offsets().max();
            archive.chains.recordAgain(end - end % store.replicaLog().fileBytes() + 1);
        }
    }

    /** Its failure stops no deletion, which a full archive needs. A bucket may keep each version, so it is rare. */
    private void probe(long now) {
        if (now - nextProbeNanos < 0) {
            return;
        }
        try {
            archive.objects.checkWritable(archive.takeovers.folder() + "probe");
            archive.problems.clear(WRITABLE);
            nextProbeNanos = now + SURVEY_NANOS;
        } catch (IOException e) {
            archive.problems.set(WRITABLE, Problems.describe(e));
            nextProbeNanos = now + CHECK_NANOS;
        }
    }

    private boolean isSettled() {
        return core.state().journal().isLeading() && !host.store().hasUnconfirmedTail();
    }

    /** Compares the table with a listing. Call under the lock. */
    void survey() throws IOException {
        var listing = new MissingObjects.Listing(archive.chains.all());
        foreign.find(listing::add);
        if (isSettled()) {
            long rescued = missing.rescuedMessages();
            missing.compare(listing);
            if (missing.rescuedMessages() > rescued) { // the later objects have become foreign
                foreign.find(name -> {});
            }
        }
    }

    private void expire(Chain chain) {
        String key = CHAIN + chain.folder();
        try {
            expiry.expire(chain);
            if (!archive.chains.isRestored()) {
                retentions.note(chain);
            }
        } catch (IOException e) {
            archive.problems.set(key, Problems.describe(e));
            return;
        }
        if (core.state().journal().read(() -> hasLostRetention(chain.folder()))) {
            archive.problems.set(
                    key,
                    "topic '"
                            + chain.topic()
                            + "' has lost its attribute 'retention', so only the archive still knows it:"
                            + " set it again with 'mqadmin updateTopic'");
        } else {
            archive.problems.clear(key);
        }
    }

    private boolean hasLostRetention(String folder) {
        return archive.chains
                .inFolder(folder)
                .filter(it -> !it.isDeleted() && it.retentionMillis() > 0)
                .filter(
                        it ->
                                core.topics()
                                                .configs()
                                                .find(it.topic())
                                                .map(ChainTable::retentionMillis)
                                                .orElse(0L)
                                        == 0)
                .isPresent();
    }
}
