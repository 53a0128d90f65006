package io.apogeemq.store.verify;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies an open store: slowly at regular intervals, or immediately on request. A regular
 * verification goes on where an unfinished one has stopped.
 *
 * <p>Threads: runs on the loop {@code scrub}; any thread may request a verification or read the
 * status.
 *
 * <p>Errors: a failed verification is logged, and the next one runs on schedule; the store is not
 * affected.
 */
public final class Scrub implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Scrub.class);

    /** Delay of the first verification after a start. */
    private static final Duration FIRST_AFTER = Duration.ofMinutes(10);

    /**
     * Works in bursts of this length, so that a slow verification does not wake up all the time.
     */
    private static final long AHEAD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long MAX_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MIN_BYTES_PER_SECOND = 64 << 10;
    private static final int KEPT_PER_KIND = 20;
    private static final String FAILED = "it failed: ";
    private static final long NO_REQUEST = 0;
    private static final Set<FindingKind> OF_LOG =
            Set.of(FindingKind.RECORD_DAMAGED, FindingKind.LOG_UNREADABLE, FindingKind.LOG_MISSING);

    private final OpenStore store;
    private final List<Duration> delayLevels;
    private final ScrubConfig config;
    private final Clock clock;
    private final Loop loop;
    private final AtomicLong requestedRate = new AtomicLong(NO_REQUEST); // bytes a second
    private volatile ScrubStatus status = ScrubStatus.NONE; // written by: scrub
    private volatile boolean stopRequested;

    // confined to the loop
    private StoreVerifier verifier; // null when none is under way
    private final ScrubPosition position;
    private boolean isRegular;
    private long limit; // physical offset
    private long leftOutBytes; // behind the limit
    private Findings findings;
    private ReadMeter meter;
    private long bytesPerSecond;
    private long beganNanos;
    private long beganMillis;
    private long dueNanos;
    private long nextNanos;
    private long runs;

    public Scrub(
            OpenStore store,
            List<Duration> delayLevels,
            ScrubConfig config,
            Clock clock,
            Loops loops) {
        this.store = store;
        this.delayLevels = delayLevels;
        this.config = config;
        this.clock = clock;
        this.position = new ScrubPosition(store);
        long first = Math.min(config.interval().toNanos(), FIRST_AFTER.toNanos());
        this.nextNanos = clock.nanoTime() + first;
        this.loop =
                loops.loop(
                        "scrub",
                        this::turn,
                        e -> log.error("the background verification has stopped", e));
    }

    public void start() {
        loop.start();
    }

    /**
     * Starts a verification now, replacing a running one.
     *
     * @return its run number in the status; a later run may have replaced it
     */
    public long verifyNow(long rate) {
        long run = status.run() + 1;
        requestedRate.set(Math.max(1, rate));
        loop.wake();
        return run;
    }

    /** Stops the running verification, if any. */
    public void stop() {
        stopRequested = true;
        loop.wake();
    }

    /** Status of the running or latest verification. */
    public ScrubStatus status() {
        return status;
    }

    /** Why the latest verification failed; empty if it did not. */
    public String trouble() {
        String problem = status.problem();
        return problem.startsWith(FAILED) ? problem : "";
    }

    private long turn() {
        long now = clock.nanoTime();
        if (stopRequested) {
            stopRequested = false;
            requestedRate.set(NO_REQUEST);
            if (verifier != null) {
                end(false, "it was stopped");
            }
        }
        long rate = requestedRate.getAndSet(NO_REQUEST);
        if (rate != NO_REQUEST) {
            begin(now, rate, false);
        } else if (verifier == null) {
            if (!config.isEnabled()) {
                return Loop.UNTIL_WOKEN;
            }
            if (now < nextNanos) {
                return nextNanos - now;
            }
            begin(now, config.bytesPerSecond(), true);
            spread();
        }
        return verifier == null ? 0 : goOn(now);
    }

    private void begin(long now, long rate, boolean regular) {
        if (verifier != null) {
            end(false, "another one was requested");
        }
        runs++;
        isRegular = regular;
        leftOutBytes = 0;
        bytesPerSecond = rate;
        beganNanos = now;
        dueNanos = now;
        beganMillis = clock.millis();
        nextNanos = now + config.interval().toNanos();
        findings = new Findings(KEPT_PER_KIND, this::report);
        meter = new ReadMeter();
        publish(true, false, ""); // a request that comes while this one waits gets the next number
        try {
            long written = store.commitLog().writtenOffset();
            VerifySource source = store.now(isRegular ? position.read() : 0);
            limit = source.limit();
            leftOutBytes = Math.max(0, written - limit);
            verifier =
                    StoreVerifier.of(
                            source,
                            store.filesToRead(),
                            store.layout(),
                            delayLevels,
                            config.json(),
                            findings,
                            meter);
            publish(true, false, "");
        } catch (IOException e) {
            failed(e);
        }
    }

    /**
     * Slows down for a small store, to spread the verification over half of the interval. At 1 MiB
     * per second, verifying messages of 1 KiB costs 0.4 CPU seconds per minute.
     */
    private void spread() {
        if (verifier != null) {
            double seconds = config.interval().toNanos() / 1e9 / 2;
            long enough = (long) (verifier.progress().logBytesTotal() / seconds);
            bytesPerSecond =
                    Math.min(config.bytesPerSecond(), Math.max(MIN_BYTES_PER_SECOND, enough));
        }
    }

    private long goOn(long now) {
        if (now < dueNanos) {
            return dueNanos - now;
        }
        try {
            boolean hasMore = true;
            while (hasMore
                    && dueNanos < now + AHEAD_NANOS
                    && clock.nanoTime() - now < MAX_TURN_NANOS) {
                hasMore = verifier.step();
                dueNanos = beganNanos + (long) (meter.bytes() * 1e9 / bytesPerSecond);
            }
            if (!hasMore) {
                position.clear();
                end(leftOutBytes == 0, leftOutBytes == 0 ? "" : leftOut());
                return 0;
            }
            // Findings end with the open store, so the next verification has to meet the damage
            // again.
            if (isRegular && findings.damages() == 0) {
                position.advance(verifier.logPosition());
            }
            publish(true, false, "");
            return Math.max(0, dueNanos - clock.nanoTime());
        } catch (IOException e) {
            failed(e);
            return 0;
        }
    }

    private String leftOut() {
        return "it left out the last "
                + leftOutBytes
                + " bytes of the log, from offset '"
                + limit
                + "' on, which were not in the queues yet: run it again";
    }

    private void failed(IOException cause) {
        log.warn("verification failed, the next one runs on schedule", cause);
        end(false, FAILED + cause.getMessage());
    }

    private void end(boolean isComplete, String problem) {
        publish(false, isComplete, problem);
        ScrubStatus result = status;
        StoreVerifier done = verifier;
        verifier = null;
        if (done != null) {
            try {
                done.close();
            } catch (IOException e) {
                log.warn("a file could not be closed after it was verified", e);
            }
        }
        if (result.damages() > 0) {
            log.error(
                    "store is damaged, see 'mqadmin storeVerify' or 'mqstore verify' findings={}",
                    findings.counts());
        }
        log.info(
                "store verified complete={} logBytes={} records={} damages={} notes={}",
                isComplete,
                result.logBytes(),
                result.records(),
                result.damages(),
                result.notes());
    }

    private void report(Finding finding) {
        if (OF_LOG.contains(finding.kind())) {
            store.commitLog().damage().report(finding.physicalOffset());
        }
        if (finding.kind().severity().isDamage()) {
            log.debug("found kind={} place={}", finding.kind(), finding.place());
        }
    }

    private void publish(boolean isRunning, boolean isComplete, String problem) {
        StoreVerifier.Progress progress =
                verifier == null
                        ? new StoreVerifier.Progress(StoreVerifier.Phase.LOG, 0, 0, 0)
                        : verifier.progress();
        status =
                new ScrubStatus(
                        runs,
                        isRunning,
                        isComplete,
                        beganMillis,
                        isRunning ? 0 : clock.millis(),
                        progress.logBytes(),
                        progress.logBytesTotal() + leftOutBytes,
                        progress.records(),
                        findings.damages(),
                        findings.notes(),
                        findings.kept(),
                        problem);
    }

    /** Stops the loop and a running verification. */
    @Override
    public void close() {
        loop.close();
        if (verifier != null) {
            end(false, "the store was closed");
        }
    }
}
