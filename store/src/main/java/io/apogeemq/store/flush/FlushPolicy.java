package io.apogeemq.store.flush;

import io.apogeemq.store.checkpoint.AbortMarker;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether the store flushes before it confirms, which follows its role. The {@link AbortMarker} says so only while it is
 * true, since a recovery must not go by the settings of a later run. A store begins as a master's.
 *
 * <p>Threads: any reads; one at a time changes the role.
 */
public final class FlushPolicy {
    private static final Logger log = LoggerFactory.getLogger(FlushPolicy.class);

    private final FlushMode mode;
    private final AbortMarker marker;
    private volatile boolean flushesFirst;

    public FlushPolicy(FlushMode mode, AbortMarker marker) {
        this.mode = mode;
        this.marker = marker;
        this.flushesFirst = mode.flushesFirst(true);
    }

    /** Hot. */
    public boolean flushesFirst() {
        return flushesFirst;
    }

    /**
     * Call while nothing is appended. If the marker can't be changed, the store errs on the safe side.
     *
     * @param awaitFlush waits until the whole log is on disk
     */
    public void follow(boolean isMaster, Runnable awaitFlush) {
        boolean isWanted = mode.flushesFirst(isMaster);
        if (isWanted && !flushesFirst) {
            flushesFirst = true;
            awaitFlush.run();
        }
        try {
            marker.noteFlushesFirst(isWanted);
            flushesFirst = isWanted;
        } catch (IOException e) {
            log.warn("the flush mode can't be noted, check the disk", e);
        }
    }
}
