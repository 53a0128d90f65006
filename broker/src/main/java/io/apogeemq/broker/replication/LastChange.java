package io.apogeemq.broker.replication;

import io.apogeemq.common.concurrent.Clock;
import java.time.Instant;

/** What has changed last, and when: for operators. Threads: safe for any thread. */
final class LastChange {
    private final Clock clock;
    private volatile String text;

    LastChange(Clock clock, String first) {
        this.clock = clock;
        note(first);
    }

    void note(String what) {
        text = Instant.ofEpochSecond(clock.millis() / 1000) + " " + what;
    }

    String text() {
        return text;
    }
}
