package io.apogeemq.broker;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.repair.FileCopy;
import io.apogeemq.store.repair.LogCopies;
import io.apogeemq.store.repair.LogCopy;
import io.apogeemq.store.repair.Repairer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Stores with a damaged record that nobody has noticed yet. */
public final class DamagedStore {
    private DamagedStore() {}

    /** Opens a closed store with one record damaged. With a copy of the log, the first reader starts its repair. */
    public static MessageStore open(StoreConfig config, long physicalOffset, boolean hasCopy)
            throws IOException {
        StoreFiles files = StoreFiles.onDisk();
        Path log = config.commitLogDir().resolve(StoreLayout.segmentName(0));
        Path other = Files.createTempDirectory(config.rootDir().getParent(), "other");
        Files.copy(log, other.resolve(log.getFileName()));
        damage(log, physicalOffset);
        List<LogCopy> copies =
                hasCopy
                        ? List.of(new FileCopy("other", files, LogFile.of(files, other)))
                        : List.of();
        var repairer =
                new Repairer(
                        files,
                        new StoreLayout(config.rootDir(), config.commitLogDir()),
                        (int) Files.size(log),
                        new LogCopies.Fixed(copies),
                        Clock.SYSTEM);
        return MessageStore.open(
                        config,
                        ArrivalListener.NONE,
                        Clock.SYSTEM,
                        files,
                        Loops.threads(),
                        repairer)
                .start();
    }

    /** Queue 0 of T has a message for each text, which is its tag and its key. The second one is damaged. */
    public static MessageStore of(Path directory, boolean hasCopy, String... texts)
            throws IOException {
        StoreConfig config = StoreFixture.config(directory.resolve("store"));
        long second;
        try (MessageStore store =
                MessageStore.open(config, ArrivalListener.NONE, Clock.SYSTEM).start()) {
            var host = HostAddress.of(new byte[] {127, 0, 0, 1}, 1);
            for (String text : texts) {
                byte[] properties =
                        MessageProperties.builder()
                                .put("TAGS", text)
                                .put("KEYS", text)
                                .build()
                                .encodeToBytes();
                store.append(
                        AppendRequest.internal("T", host, store.now(), new byte[10], properties));
            }
            store.dispatched().reach(store.offsets().max()).join();
            second = store.physicalOffset("T", 0, 1);
        }
        return open(config, second, hasCopy);
    }

    public static void damage(Path firstLogFile, long physicalOffset) throws IOException {
        try (var file = new RandomAccessFile(firstLogFile.toFile(), "rw")) {
            file.seek(physicalOffset + RecordLayout.BORN_TIMESTAMP);
            file.writeLong(42);
        }
    }
}
