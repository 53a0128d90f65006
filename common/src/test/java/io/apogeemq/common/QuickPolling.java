package io.apogeemq.common;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Polls conditions every few milliseconds in all tests; Awaitility's default of 100 ms adds up to
 * minutes. It also waits longer than the default 10 s, because a busy machine can stall that long.
 * Registered as a JUnit service.
 */
public final class QuickPolling implements LauncherSessionListener {
    private static final Duration INTERVAL = Duration.ofMillis(5);

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultPollInterval(INTERVAL);
        Awaitility.setDefaultTimeout(Deadlines.PATIENCE);
    }
}
