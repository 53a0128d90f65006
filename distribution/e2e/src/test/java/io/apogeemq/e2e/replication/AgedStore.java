package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Makes the empty store of a stopped broker look as after years of use: the log, the timer log, the
 * given queues and the version counters of the tables all stand just below a border, such as 2^31.
 */
public final class AgedStore {
    /** Less than 100 timers fill a file, and no border is at the end of one. */
    public static final int TIMER_FILE_BYTES = 5000;

    private static final int LOG_BYTES_LEFT = 8000;

    private AgedStore() {}

    static void age(BrokerConfig broker, long border, List<NextOffset> queues) throws IOException {
        age(broker, border, queues, StoreFiles.onDisk(), Clock.SYSTEM, Loops.threads());
    }

    /** The same on any machine, such as a simulated one. */
    public static void age(
            BrokerConfig broker,
            long border,
            List<NextOffset> queues,
            StoreFiles files,
            Clock clock,
            Loops loops)
            throws IOException {
        StoreConfig config = broker.store();
        // The log has only changes of tables, which a clean stop has put into their files.
        for (Path folder : files.listDirectories(config.rootDir())) {
            if (!folder.equals(broker.configDir())) {
                files.deleteTree(folder);
            }
        }
        for (Path file : files.listFiles(config.rootDir())) {
            if (!file.getFileName().toString().startsWith("brokerIdentity")) {
                files.delete(file);
            }
        }
        new ClosedStore(config, files).beginAt(border - config.commitLogFileBytes());
        try (MessageStore store =
                MessageStore.open(
                        config, (topic, id, offset, tags, time) -> {}, clock, files, loops)) {
            store.start();
            store.raiseNextOffsets(queues);
            AppendReceipt receipt = new AppendReceipt();
            while (store.offsets().max() < border - LOG_BYTES_LEFT) {
                store.append(
                        AppendRequest.internal(
                                "Filler",
                                broker.identity().storeHost(),
                                store.now(),
                                new byte[2000],
                                new byte[0]),
                        receipt);
                assertTrue(receipt.isStored());
            }
        }

        Path timerLog = config.rootDir().resolve("timerlog");
        files.createDirectories(timerLog);
        files.writeForced(
                timerLog.resolve(StoreLayout.segmentName(border - border % TIMER_FILE_BYTES)),
                new byte[TIMER_FILE_BYTES]);

        String counter = "\"counter\":" + (border - 1);
        for (String table :
                List.of(
                        "topics.json",
                        "subscriptionGroup.json",
                        "consumerOffset.json",
                        "delayOffset.json")) {
            Path file = broker.configDir().resolve(table);
            String young =
                    files.read(file)
                            .map(it -> new String(it, StandardCharsets.UTF_8))
                            .orElse(
                                    "{\"dataVersion\":{\"counter\":0,\"timestamp\":1},\"offsetTable\":{}}");
            String aged = young.replaceFirst("\"counter\":\\s*\\d+", counter);
            assertNotEquals(young, aged);
            files.writeForced(file, aged.getBytes(StandardCharsets.UTF_8));
        }
    }
}
