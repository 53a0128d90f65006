package io.apogeemq.store.dispatch;

import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.store.commitlog.CommitLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the log for a derived store that is behind, in small steps between the turns of the
 * dispatch.
 *
 * <p>Threads: the dispatch thread.
 */
final class CatchUp {

    private static final Logger log = LoggerFactory.getLogger(CatchUp.class);
    private static final int RECORDS_PER_TURN = 1024;
    private static final int BYTES_PER_TURN = 4 << 20;

    private final CommitLog commitLog;
    private final CatchUpTarget target;
    private final LogReplay replay;
    private boolean logged;

    CatchUp(CommitLog commitLog, CatchUpTarget target, LogReplay replay) {
        this.replay = replay;
        this.commitLog = commitLog;
        this.target = target;
    }

    /**
     * Replays some records.
     *
     * @param dispatched current offset of the dispatch
     * @return nanoseconds until the next turn
     */
    long turn(long dispatched) {
        if (!target.isLagging()) {
            return Loop.UNTIL_WOKEN;
        }
        long wait = target.prepare();
        if (wait != CatchUpTarget.READY) {
            return wait;
        }
        logOnce(dispatched);
        long end = target.completeBelow() + BYTES_PER_TURN;
        for (int i = 0; i < RECORDS_PER_TURN; i++) {
            long at = Math.max(target.completeBelow(), commitLog.minOffset());
            if (at >= dispatched) {
                target.follow();
                log.info("caught up with the log name={} logOffset={}", target.name(), at);
                logged = false;
                return 0;
            }
            if (at >= end || !step(at, dispatched)) {
                return 0;
            }
        }
        return 0;
    }

    private void logOnce(long dispatched) {
        if (!logged) {
            logged = true;
            log.info(
                    "behind the log, catching up name={} from={} to={}",
                    target.name(),
                    target.completeBelow(),
                    dispatched);
        }
    }

    /** Returns whether to continue in this turn. */
    private boolean step(long at, long dispatched) {
        if (replay.read(at, dispatched)) {
            return target.acceptLate(replay.record());
        }
        target.reached(replay.next());
        return true;
    }
}
