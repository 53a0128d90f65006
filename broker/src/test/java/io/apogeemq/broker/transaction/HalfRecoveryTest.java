package io.apogeemq.broker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.repair.FileCopy;
import io.apogeemq.store.repair.LogCopies;
import io.apogeemq.store.repair.Repairer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A start that finds a commit without its op record. */
class HalfRecoveryTest {
    private static final HostAddress HOST = HostAddress.of(new byte[4], 1);
    private static final int FILE_BYTES = 128 << 10;

    @TempDir Path directory;
    @TempDir Path otherMember;
    private final StoreFiles files = StoreFiles.onDisk();

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aCommittedTransactionStaysEndedWhileItsHalfMessageIsRepaired() throws IOException {
        try (MessageStore store = open()) {
            commitOne(store);
        }
        Path log = directory.resolve("commitlog").resolve(StoreLayout.segmentName(0));
        Files.copy(log, otherMember.resolve(log.getFileName()));
        try (var file = new RandomAccessFile(log.toFile(), "rw")) {
            file.seek(90); // in the body
            file.write(1);
        }

        try (MessageStore store = open()) {
            var halves = new HalfMessages();
            var offsets = new ConsumerOffsets(store::nextOffset, Clock.SYSTEM);
            var ops = new OpRecords(halves, store, offsets, HOST, Clock.SYSTEM);
            new HalfRecovery(store, offsets, halves, ops).run(0);

            assertEquals(1, halves.end());
            assertEquals(0, halves.openCount());
        }
    }

    /** RocketMQ 4 reads the whole body as one number, and would ask the producer again. */
    @Test
    void eachOpRecordIsOneNumber() throws IOException {
        try (MessageStore store = open()) {
            var halves = new HalfMessages();
            halves.load(0, 4);
            try (var ops =
                    new OpRecords(
                            halves,
                            store,
                            new ConsumerOffsets(store::nextOffset, Clock.SYSTEM),
                            HOST,
                            Clock.SYSTEM)) {
                ops.recordRollback(1, false);
                for (long half = 2; half < 4; half++) {
                    halves.claim(half);
                    halves.finish(half, HalfState.ENDED, 0);
                }
            }
            Clock.SYSTEM.await(
                    store.dispatched().reach(store.offsets().max()), Duration.ofMinutes(1));

            List<MessageExt> records = new ArrayList<>();
            store.readToEnd(
                    TopicName.TRANSACTION_OP,
                    0,
                    0,
                    slice -> records.addAll(RecordDecoder.decodeAll(slice.buffer())));
            assertEquals(
                    List.of("1", "2", "3"),
                    records.stream()
                            .map(it -> new String(it.body(), StandardCharsets.UTF_8))
                            .toList());
        }
    }

    private static void commitOne(MessageStore store) {
        byte[] properties =
                MessageProperties.builder()
                        .put(PropertyKeys.REAL_TOPIC, "T")
                        .put(PropertyKeys.REAL_QUEUE_ID, "0")
                        .build()
                        .encodeToBytes();
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                AppendRequest.internal(
                        TopicName.TRANSACTION_HALF, HOST, store.now(), new byte[10], properties),
                receipt);
        Clock.SYSTEM.await(store.dispatched().reach(receipt.endOffset()), Duration.ofMinutes(1));
        var copier = new MessageCopier(store, HOST, topic -> 8, topic -> QueueLayout.PLAIN);
        new HalfReader(store)
                .read(
                        0,
                        half ->
                                copier.append(
                                        Copy.toRealTopic(half.record()).orElseThrow(), receipt));
    }

    private MessageStore open() throws IOException {
        var copy = new FileCopy("other", files, LogFile.of(files, otherMember));
        var repairer =
                new Repairer(
                        files,
                        new StoreLayout(directory, directory.resolve("commitlog")),
                        FILE_BYTES,
                        new LogCopies.Fixed(List.of(copy)),
                        Clock.SYSTEM);
        StoreConfig config = StoreFixture.config(directory);
        return MessageStore.open(
                        config,
                        ArrivalListener.NONE,
                        Clock.SYSTEM,
                        files,
                        Loops.threads(),
                        repairer)
                .start();
    }
}
