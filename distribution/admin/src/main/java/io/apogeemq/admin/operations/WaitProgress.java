package io.apogeemq.admin.operations;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tells how far a wait has come. Servers that start refuse requests, and name remedies that would do harm then.
 * So a reason is told only when the wait has stopped making progress.
 *
 * <p>Threads: confined to the main thread.
 */
public final class WaitProgress {
    /** Longer than an election. The return of a lead may take longer, and is no fault. */
    public static final Duration STALL_TIME = Duration.ofSeconds(30);

    private final Clock clock;
    private final Consumer<String> out;
    private final Map<String, Long> leastLeft = new HashMap<>(); // by stage
    private long quietSinceNanos;
    private String toldReason = "";

    public WaitProgress(Clock clock, Consumer<String> out) {
        this.clock = clock;
        this.out = out;
    }

    /**
     * One look at what is awaited. A new stage is progress, and so is less work than ever in a stage.
     *
     * @param words for the stage, without advice
     * @param left the work, in any unit
     */
    public record Step(String stage, String words, long left) {
        public static Step of(String words, long left) {
            return new Step(words, words, left);
        }
    }

    /** Prints a new stage at once, and the reason for a stall. */
    public void report(Step step, String reason) {
        long now = clock.nanoTime();
        Long least = leastLeft.get(step.stage());
        if (least == null) {
            out.accept("Waiting: " + step.words());
        }
        if (least == null || step.left() < least) {
            leastLeft.put(step.stage(), step.left());
            quietSinceNanos = now;
        } else if (now - quietSinceNanos >= STALL_TIME.toNanos() && !reason.equals(toldReason)) {
            out.accept("Still waiting: " + reason);
            toldReason = reason;
            quietSinceNanos = now;
        }
    }
}
