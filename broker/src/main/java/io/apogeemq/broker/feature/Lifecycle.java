package io.apogeemq.broker.feature;

import io.apogeemq.common.concurrent.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts parts in the order in which they were added, and closes them in reverse.
 *
 * <p>Threads: one at a time.
 */
final class Lifecycle {
    private static final Logger log = LoggerFactory.getLogger(Lifecycle.class);

    private record Part(String name, AutoCloseable closeable) {}

    private final List<Runnable> starts = new ArrayList<>();
    private final Deque<Part> open = new ArrayDeque<>();
    private final Clock clock;

    Lifecycle(Clock clock) {
        this.clock = clock;
    }

    void onStart(Runnable start) {
        starts.add(start);
    }

    void onStop(String name, AutoCloseable part) {
        open.push(new Part(name, part));
    }

    void start() {
        starts.forEach(Runnable::run);
    }

    void stop() {
        while (!open.isEmpty()) {
            Part part = open.pop();
            long begin = clock.nanoTime();
            try {
                part.closeable().close();
            } catch (Exception e) { // close the other parts anyway
                log.error("closing failed part={}", part.name(), e);
            }
            long millis = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - begin);
            log.info("closed part={} millis={}", part.name(), millis);
        }
    }
}
