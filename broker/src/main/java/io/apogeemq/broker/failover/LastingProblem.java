package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Logs why the attempts of a task fail. Each planned change of a master makes some fail, so a problem is a warning only
 * once it lasts.
 *
 * <p>Threads: one notes problems; any reads the text.
 */
public final class LastingProblem {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final Logger log;
    private final String consequence;
    private final Clock clock;
    private volatile String text = "";
    private long sinceNanos;
    private boolean hasWarned;

    /** @param consequence the beginning of each line */
    public LastingProblem(Logger log, String consequence, Clock clock) {
        this.log = log;
        this.consequence = consequence;
        this.clock = clock;
    }

    /** An attempt has failed. Returns whether the reason is another than the last time. */
    public boolean note(String why) {
        long now = clock.nanoTime();
        if (text.isEmpty()) {
            sinceNanos = now;
            hasWarned = false;
        }
        boolean isNew = !why.equals(text);
        text = why;
        if (now - sinceNanos >= PATIENCE.toNanos() && (isNew || !hasWarned)) {
            hasWarned = true;
            log.warn("{} why={}", consequence, why);
        } else if (isNew) {
            log.info("{} why={}", consequence, why);
        }
        return isNew;
    }

    /** The task works again. */
    public void end() {
        text = "";
    }

    /** The latest reason; empty while the task works. */
    public String text() {
        return text;
    }
}
