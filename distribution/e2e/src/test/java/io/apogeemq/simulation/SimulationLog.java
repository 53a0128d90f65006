package io.apogeemq.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.apogeemq.common.CapturedLog;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Prints the logs of all servers with the simulated time and host, or silences them. */
final class SimulationLog extends AppenderBase<ILoggingEvent> {
    private final Logger root = (Logger) LoggerFactory.getLogger("io.apogeemq");
    private final Level before = root.getLevel();
    private final Timeline time;

    SimulationLog(Timeline time, boolean isPrinted) {
        this.time = time;
        start();
        root.setLevel(isPrinted ? Level.INFO : Level.OFF);
        root.setAdditive(false);
        root.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        System.out.println(time.position() + ' ' + event.getFormattedMessage());
        System.out.print(ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }

    /** The warnings and errors of all servers while this runs. */
    static List<String> warningsOf(Runnable work) {
        Logger root = (Logger) LoggerFactory.getLogger("io.apogeemq");
        Level before = root.getLevel();
        root.setLevel(before.isGreaterOrEqual(Level.WARN) ? Level.WARN : before);
        try (var log = new CapturedLog()) {
            work.run();
            return log.warnings();
        } finally {
            root.setLevel(before);
        }
    }

    void close() {
        root.detachAppender(this);
        root.setAdditive(true);
        root.setLevel(before);
    }
}
