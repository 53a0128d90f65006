package io.apogeemq.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.Context;
import java.util.function.Supplier;

/** An appender that creates no file until it has a line. Threads: Logback appends under its monitor. */
final class OpenedOnFirstUse extends AppenderBase<ILoggingEvent> {
    private final Supplier<Appender<ILoggingEvent>> open;
    private Appender<ILoggingEvent> opened; // null before the first line

    OpenedOnFirstUse(Context context, Supplier<Appender<ILoggingEvent>> open) {
        this.open = open;
        setContext(context);
        start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (opened == null) {
            opened = open.get();
        }
        opened.doAppend(event);
    }

    @Override
    public synchronized void stop() {
        super.stop();
        if (opened != null) {
            opened.stop();
        }
    }
}
