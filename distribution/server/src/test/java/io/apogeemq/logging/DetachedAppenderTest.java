package io.apogeemq.logging;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import io.apogeemq.common.Live;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

@Live
class DetachedAppenderTest {
    @Test
    void aHungDiskStopsNobodyAndTheLogSaysWhatIsMissing() {
        var recovered = new CompletableFuture<Void>();
        List<String> written = Collections.synchronizedList(new ArrayList<>());
        var disk =
                new AppenderBase<ILoggingEvent>() {
                    @Override
                    protected void append(ILoggingEvent line) {
                        written.add(line.getFormattedMessage());
                        recovered.join();
                    }
                };
        disk.start();
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        var appender = new DetachedAppender(context, disk);
        Logger log = context.getLogger("test");
        log.addAppender(appender);
        log.info("first");
        await().atMost(PATIENCE).until(() -> written.size() == 1);

        for (int i = 0; i < DetachedAppender.MAX_QUEUED + 7; i++) {
            log.info("line {}", i);
        }
        recovered.complete(null);
        await().atMost(PATIENCE).until(() -> written.size() > 4);
        log.info("last");
        appender.flush(PATIENCE);

        assertTrue(written.get(1).endsWith("lines=7"), written.get(1));
        assertEquals(DetachedAppender.MAX_QUEUED + 2, written.indexOf("last"));
    }
}
