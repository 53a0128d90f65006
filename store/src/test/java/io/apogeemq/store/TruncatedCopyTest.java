package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TruncatedCopyTest {
    @TempDir Path root;

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void keepsEveryTailButUnconfirmedEntriesOfTheJournal(boolean hasMessage, boolean isConfirmed)
            throws IOException {
        StoreConfig config = StoreFixture.config(root);
        long shared;
        try (MessageStore store =
                MessageStore.open(
                                config,
                                ArrivalListener.NONE,
                                new ManualClock(),
                                StoreFiles.onDisk(),
                                new HandLoops())
                        .start()) {
            StoreFixture.append(store, "t", 0, "stays");
            shared = store.offsets().max();
            StoreFixture.append(store, TopicName.BROKER_STATE, 0, "commit");
            if (hasMessage) {
                StoreFixture.append(store, "t", 0, "goes");
            }
            store.replicaLog().knownConfirmed().create();
            store.replicaLog()
                    .knownConfirmed()
                    .advance(isConfirmed ? store.offsets().max() : shared);
        }

        new ClosedStore(config, StoreFiles.onDisk()).truncate(shared);

        assertEquals(hasMessage || isConfirmed, Files.exists(root.resolve("truncated")));
    }
}
