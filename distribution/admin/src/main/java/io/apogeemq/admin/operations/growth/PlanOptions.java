package io.apogeemq.admin.operations.growth;

import java.time.Duration;

/**
 * The options that commands with a {@link Plan} have in common.
 *
 * @param rate messages that a broker copies per second, or {@link #NO_LIMIT}
 * @param routeWait how long clients need to learn a new route and act on it
 */
public record PlanOptions(Mode mode, int rate, Duration routeWait) {
    public static final int NO_LIMIT = 0;

    /** What the operator wants done with the plan. */
    public enum Mode {
        RUN,
        DRY_RUN,
        STATUS,
        STOP
    }
}
