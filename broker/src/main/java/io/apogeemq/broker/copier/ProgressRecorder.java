package io.apogeemq.broker.copier;

import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.copyjob.ClosedLetters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Makes the progress of a job safe, in the background: waits until the copies that it counts are flushed and confirmed, appends
 * it, and waits for that record as well. Only then do tools and the source hear of it.
 *
 * <p>It begins by confirming the progress that is recorded already. So no copy can outlive the record of its job.
 *
 * <p>Threads: confined to {@code copy}; any thread reads {@link #safe} and {@link #problem}.
 */
final class ProgressRecorder {
    private static final long RETRY_NANOS = Duration.ofMillis(500).toNanos();

    private final String name;
    private final StateJournal journal;
    private final Confirmations confirmations;
    private final Runnable wake;

    private volatile JobProgress safe;
    private volatile String problem = "";
    private JobProgress pending; // null: none
    private Supplier<List<StateEntry>> alongside = List::of;
    private boolean isReplicated;
    private boolean isAppended = true;
    private boolean hasBegun;
    private CompletableFuture<Optional<String>> confirmed; // null: not asked for yet
    private long failedNanos;

    ProgressRecorder(Job job, StateJournal journal, Confirmations confirmations, Runnable wake) {
        this.name = job.name();
        this.journal = journal;
        this.confirmations = confirmations;
        this.wake = wake;
        this.safe = job.progress();
        this.pending = safe;
    }

    JobProgress safe() {
        return safe;
    }

    /** Why the last attempt failed; empty if it did not. */
    String problem() {
        return problem;
    }

    boolean hasBegun() {
        return hasBegun;
    }

    boolean isIdle() {
        return pending == null;
    }

    /** What the source may record of its dead letters. They stay as they are while a failover here could lose their copies. */
    ClosedLetters closed() {
        return isReplicated ? safe.closed() : ClosedLetters.NONE;
    }

    /**
     * Takes the next progress. Call when idle, after its copies are published.
     *
     * @param entries go into the same record
     */
    void record(JobProgress progress, Supplier<List<StateEntry>> entries) {
        alongside = entries;
        pending = progress;
        isAppended = false;
    }

    /**
     * Takes the steps that need no waiting.
     *
     * @param needsSlaves whether to wait while too few slaves are in sync
     */
    void advance(long nowNanos, boolean needsSlaves) {
        while (pending != null) {
            if (confirmed == null) {
                if (!problem.isEmpty() && nowNanos - failedNanos < RETRY_NANOS) {
                    return;
                }
                confirmed = confirmations.confirm();
                confirmed.whenComplete((warning, failure) -> wake.run());
            }
            if (!confirmed.isDone()) {
                return;
            }
            problem = step(needsSlaves);
            failedNanos = nowNanos;
            confirmed = null;
        }
    }

    /** Returns what went wrong, or the empty text. */
    private String step(boolean needsSlaves) {
        try {
            if (confirmed.join().isPresent() && needsSlaves) {
                return "too few slaves are in sync to confirm copies: 'mqadmin haStatus' shows them";
            }
            if (isAppended) {
                isReplicated = confirmed.join().isEmpty();
                safe = pending;
                pending = null;
                hasBegun = true;
            } else {
                journal.change(
                        () ->
                                Stream.concat(
                                                Stream.of(JobTable.entry(name, pending)),
                                                alongside.get().stream())
                                        .toList());
                isAppended = true;
            }
            return "";
        } catch (CompletionException e) {
            return "the progress is not confirmed: " + e.getCause().getMessage();
        } catch (RequestRefused e) {
            return "the progress can't be recorded: " + e.getMessage();
        }
    }
}
