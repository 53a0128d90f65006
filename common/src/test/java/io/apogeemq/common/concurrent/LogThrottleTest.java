package io.apogeemq.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

class LogThrottleTest {
    @Test
    void aWarningCountsTheSuppressedOnesAndKeepsItsException() {
        Deque<SubstituteLoggingEvent> lines = new ArrayDeque<>();
        var log = new EventRecordingLogger(new SubstituteLogger("test", lines, false), lines);
        var clock = new ManualClock();
        var throttle = new LogThrottle(Duration.ofMinutes(1), clock);
        var cause = new IllegalStateException();

        throttle.warn(log, "refused peer={}", "a");
        throttle.warn(log, "refused peer={}", "b");
        clock.advance(Duration.ofMinutes(1));
        throttle.warn(log, "refused peer={}", "c", cause);

        assertEquals(
                List.of("refused peer=a suppressed=0", "refused peer=c suppressed=1"),
                lines.stream().map(LogThrottleTest::text).toList());
        assertSame(cause, lines.getLast().getThrowable());
    }

    private static String text(SubstituteLoggingEvent line) {
        return MessageFormatter.basicArrayFormat(line.getMessage(), line.getArgumentArray());
    }
}
