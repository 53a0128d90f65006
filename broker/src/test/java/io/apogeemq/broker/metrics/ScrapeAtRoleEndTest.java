package io.apogeemq.broker.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.flow.FlowCalls;
import io.apogeemq.broker.lag.GroupDriver;
import io.apogeemq.common.Live;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A master that gives up its role waits for the read that a scrape is in, and not for the rest. */
@Live
class ScrapeAtRoleEndTest {
    private static final String SCRAPER = "scraper";
    private static final String LAG = "rocketmq_consumer_lag_messages";

    private final CompletableFuture<Void> isReading = new CompletableFuture<>();
    private final CompletableFuture<Void> diskAnswers = new CompletableFuture<>();
    private final StoreFiles slowForScrapes =
            new ForwardingFiles(StoreFiles.onDisk()) {
                @Override
                public long usableBytes(Path path) throws IOException {
                    if (Thread.currentThread().getName().equals(SCRAPER)) {
                        isReading.complete(null);
                        diskAnswers.join();
                    }
                    return super.usableBytes(path);
                }
            };

    @Test
    void aScrapeReadsNoLagOnceTheRoleEnds(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerFixture(slowForScrapes, directory)) {
            broker.createTopic("T", 1, 6);
            GroupDriver group = new GroupDriver(broker, "CG").create();
            group.fill("T", 0, 2);
            group.commit("T", 0, 1);
            Samples.await(broker.broker(), 1, LAG, "topic=T");
            var scrape = new FutureTask<>(() -> new Samples(broker.broker()));
            Thread closer = new Thread(broker.broker()::close, "closer");

            try {
                new Thread(scrape, SCRAPER).start();
                FlowCalls.until(isReading::isDone);
                closer.start();
                FlowCalls.until(() -> waitsForScrape(closer));
            } finally {
                diskAnswers.complete(null);
                closer.join();
            }

            assertEquals(List.of(), scrape.get().values(LAG));
        }
    }

    private static boolean waitsForScrape(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0
                && stack[0].getClassName().equals(MetricsFeature.class.getName())
                && thread.getState() == Thread.State.BLOCKED;
    }
}
