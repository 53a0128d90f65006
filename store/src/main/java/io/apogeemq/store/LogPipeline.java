package io.apogeemq.store;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.append.AppendOutcome;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.dispatch.DispatchThread;
import io.apogeemq.store.flush.FlushPolicy;
import io.apogeemq.store.flush.FlushThread;
import io.apogeemq.store.read.Visibility;
import io.apogeemq.store.recovery.StoreOpener;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Takes staged records through their steps: written, flushed, confirmed, dispatched.
 *
 * <p>Threads: any thread publishes and confirms; has the threads {@code flush} and {@code dispatch}.
 */
final class LogPipeline {
    private static final Duration DISPATCH_PATIENCE = Duration.ofSeconds(1);
    private static final Duration FLUSH_PATIENCE = Duration.ofMinutes(1);

    final OffsetWatermark flushed;
    final OffsetWatermark dispatched;
    final Visibility visibility;
    final FlushThread flushThread;
    final DispatchThread dispatchThread;

    private final CommitLog commitLog;
    private final WriteGate gate;
    private final FlushPolicy policy;
    private final Runnable onWritten;
    private final Clock clock;

    /** @param onWritten called when the log may have grown */
    LogPipeline(
            StoreConfig config,
            FlushPolicy policy,
            StoreOpener.Opened opened,
            CommitLog commitLog,
            WriteGate gate,
            ArrivalListener listener,
            Runnable onWritten,
            Clock clock,
            Loops loops) {
        this.commitLog = commitLog;
        this.gate = gate;
        this.policy = policy;
        this.onWritten = onWritten;
        this.clock = clock;
        this.flushed = new OffsetWatermark("flushed", opened.end());
        this.dispatched = new OffsetWatermark("dispatched", opened.end());
        this.visibility = new Visibility(commitLog, flushed, policy);
        this.dispatchThread =
                new DispatchThread(
                        commitLog,
                        opened.dispatcher(),
                        opened.index(),
                        visibility::confirmedOffset,
                        visibility::persistedOffset,
                        dispatched,
                        listener,
                        gate,
                        loops);
        this.flushThread =
                new FlushThread(
                        commitLog,
                        config.flush(),
                        policy,
                        flushed,
                        gate,
                        new FlushProgress(),
                        clock,
                        loops);
    }

    /** Confirms what was flushed. */
    private final class FlushProgress implements FlushThread.Listener {
        @Override
        public void flushed() {
            if (policy.flushesFirst()) {
                confirmAndShow();
            } else {
                confirm();
            }
        }

        @Override
        public void failed(IOException cause) {
            if (policy.flushesFirst()) {
                visibility.confirmed().fail(cause);
            }
        }
    }

    AppendOutcome append(AppendRequest request) {
        AppendReceipt receipt = new AppendReceipt();
        append(request, receipt);
        return receipt.toOutcome();
    }

    void append(AppendRequest request, AppendReceipt receipt) {
        commitLog.appends().stage(request, receipt);
        if (!isPublished()) {
            receipt.refused(notWritten().reason(), notWritten().detail());
        }
    }

    BatchOutcome appendBatch(BatchAppendRequest request) {
        BatchOutcome outcome = commitLog.appends().stageBatch(request);
        return isPublished()
                ? outcome
                : new BatchOutcome.Refused(notWritten().reason(), notWritten().detail());
    }

    void publish() {
        boolean isWritten = commitLog.appends().publish();
        if (!policy.flushesFirst()) {
            visibility.update();
            dispatchThread.showEarly();
        }
        written();
        if (!isWritten) {
            throw new StoreException(
                    "messages were not written and must not be acknowledged: "
                            + notWritten().detail());
        }
    }

    /** The reason of a failed write, which has closed the gate for good. */
    private WriteGate.Closed notWritten() {
        return gate.closed().orElseThrow();
    }

    private boolean isPublished() {
        boolean isWritten = commitLog.appends().publish();
        written();
        return isWritten;
    }

    /** The log may have grown. Hot. */
    void written() {
        if (!policy.flushesFirst()) {
            confirm();
        } else if (commitLog.writtenOffset() > flushed.value()) {
            flushThread.wake(); // confirms when the bytes are on disk
        }
        onWritten.run();
    }

    /** The same for a master's bytes, which need not wake the dispatch each time. Hot. */
    void received() {
        if (policy.flushesFirst()) {
            written();
        } else {
            confirmAndShowSoon();
            onWritten.run();
        }
    }

    /** For a master, whose consumers wait: the thread that has flushed, or has read a slave's report, serves them too. */
    void confirmAndShow() {
        visibility.update();
        dispatchThread.showEarly();
        confirm();
    }

    /** For a slave, where one wake-up of the dispatch can serve many confirmations. */
    void confirmAndShowSoon() {
        visibility.update();
        if (visibility.confirmedOffset() > dispatched.value()) {
            dispatchThread.wakeSoon();
        }
    }

    void confirm() {
        visibility.update();
        if (visibility.confirmedOffset() > dispatchThread.shownBelow()) {
            dispatchThread.wake();
        }
    }

    /** Waits until the index has all that consumers can read. May block for a moment. */
    void awaitIndex() {
        awaitDispatched(dispatchThread.shownBelow());
    }

    /** Gives the dispatch a moment to reach an offset, and returns how far it is. */
    long awaitDispatched(long offset) {
        if (offset > dispatched.value()) {
            dispatchThread.wake();
            clock.awaitEnd(dispatched.reach(offset), DISPATCH_PATIENCE);
        }
        return dispatched.value();
    }

    CompletableFuture<Void> flush() {
        CompletableFuture<Void> done = flushed.reach(commitLog.writtenOffset());
        if (!done.isDone()) {
            flushThread.hurry();
        }
        return done;
    }

    void flushAs(boolean isMaster) {
        policy.follow(isMaster, () -> clock.await(flush(), FLUSH_PATIENCE));
        flushThread.wake(); // it may have to begin its intervals
    }

    LogOffsets offsets() {
        return new LogOffsets(
                commitLog.minOffset(),
                commitLog.writtenOffset(),
                flushed.value(),
                dispatched.value());
    }

    /** End of the log that is flushed and in the queues. */
    long safeBelow() {
        return Math.min(flushed.value(), dispatched.value());
    }
}
