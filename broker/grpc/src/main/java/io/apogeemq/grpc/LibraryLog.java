package io.apogeemq.grpc;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import java.time.Duration;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the log of grpc-java, which would write a stack trace to standard error for each client that
 * sends something wrong. Only its errors are shown by default, and those within a limit.
 */
final class LibraryLog extends Handler {
    private static final Logger log = LoggerFactory.getLogger(LibraryLog.class);

    /** The JDK forgets a logger, and its settings, unless somebody refers to it. */
    private static final java.util.logging.Logger LIBRARY = takeOver();

    private final LogThrottle errors = new LogThrottle(Duration.ofSeconds(10), Clock.SYSTEM);

    private LibraryLog() {}

    static void install() {
        LIBRARY.setUseParentHandlers(false);
    }

    private static java.util.logging.Logger takeOver() {
        java.util.logging.Logger library = java.util.logging.Logger.getLogger("io.grpc");
        library.addHandler(new LibraryLog());
        return library;
    }

    @Override
    public void publish(LogRecord line) {
        long suppressed =
                line.getLevel().equals(Level.SEVERE) ? errors.pass() : LogThrottle.SUPPRESSED;
        if (suppressed == LogThrottle.SUPPRESSED) {
            log.debug("grpc-java: {}", line.getMessage(), line.getThrown());
        } else {
            log.error(
                    "grpc-java: {} suppressed={}", line.getMessage(), suppressed, line.getThrown());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
