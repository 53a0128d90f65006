package io.apogeemq.store.loss;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a store without other copies knows of its losses. */
class LossesTest {
    private static final int FILE_BYTES = 128 << 10;

    @TempDir Path root;
    private final List<Long> offsets = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "0, DAMAGE, false",
        "1, DAMAGE, false",
        "2, LOST_END, false",
        "0, DAMAGE, true",
        "1, DAMAGE, true",
        "2, LOST_END, true"
    })
    void countsTheMessagesOfALostFileOnce(int number, Loss.Cause cause, boolean isPacked)
            throws IOException {
        fill(isPacked);
        Files.delete(file(number));
        long count = offsets.stream().filter(it -> it / FILE_BYTES == number).count();
        open().close();

        try (MessageStore store = open()) {
            assertEquals(List.of(new Tally(Map.of("Orders", count), true)), tallies(store));
            assertEquals(cause, store.losses().reported().get(0).cause());
            store.losses().acknowledge(Long.MAX_VALUE);
        }
        try (MessageStore store = open()) {
            assertEquals(List.of(), tallies(store));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void countsTheGapsOfQueuesThatWereBuiltWithoutTheRecords(boolean isPacked) throws IOException {
        fill(isPacked);
        zero(offsets.get(10), offsets.get(13));
        Files.delete(root.resolve("checkpoint"));

        try (MessageStore store = open()) {
            assertEquals(List.of(new Tally(Map.of("Orders", 3L), false)), tallies(store));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteThatAPowerCutHasLostWasConfirmedUnlessTheStoreFlushedFirst(boolean flushedFirst)
            throws IOException {
        open().close();
        byte[] checkpoint = Files.readAllBytes(root.resolve("checkpoint"));
        fill(false);
        Files.write(root.resolve("checkpoint"), checkpoint);
        Files.writeString(root.resolve("abort"), flushedFirst ? "7 flush=1\n" : "7 flush=0\n");
        zero(offsets.get(390), offsets.get(392));

        // The next run has the other mode, which must not count.
        try (MessageStore store =
                open(flushedFirst ? StoreFixture.config(root) : StoreFixture.syncConfig(root))) {
            assertEquals(flushedFirst ? 0 : 1, tallies(store).size());
        }
    }

    @Test
    void aFileThatIsPutBackIsNoLoss() throws IOException {
        fill(false);
        Path aside = Files.move(file(1), root.resolve("aside"));
        try (MessageStore store = open()) {
            assertEquals(1, tallies(store).size());
        }
        Files.move(aside, file(1));

        try (MessageStore store = open()) {
            assertEquals(List.of(), tallies(store));
        }
    }

    @Test
    void anUnreadableListIsALossWithoutCounts() throws IOException {
        Files.write(root.resolve("losses"), new byte[] {1, 2, 3});
        open().close();

        try (MessageStore store = open()) {
            assertEquals(List.of(new Tally(Map.of(), false)), tallies(store));
        }
    }

    private void fill(boolean isPacked) {
        try (MessageStore store = open()) {
            store.repairs().expectCopies();
            for (int i = 0; i < 400; i++) {
                var receipt = new AppendReceipt();
                store.append(
                        StoreFixture.message(
                                "Orders",
                                0,
                                isPacked ? SysFlag.IN_PACKED_TOPIC : 0,
                                "x".repeat(800),
                                ""),
                        receipt);
                offsets.add(receipt.physicalOffset());
            }
        }
    }

    private MessageStore open() {
        return open(StoreFixture.config(root));
    }

    private static MessageStore open(StoreConfig config) {
        MessageStore store =
                StoreFixture.open(config.toBuilder().sizes(FILE_BYTES, 2000, 4096).build());
        store.lead();
        return store;
    }

    private static List<Tally> tallies(MessageStore store) {
        return store.losses().reported().stream().map(Loss::messages).toList();
    }

    private Path file(long number) {
        return root.resolve("commitlog").resolve(StoreLayout.segmentName(number * FILE_BYTES));
    }

    private void zero(long from, long to) throws IOException {
        try (var log = new RandomAccessFile(file(from / FILE_BYTES).toFile(), "rw")) {
            log.seek(from % FILE_BYTES);
            log.write(new byte[(int) (to - from)]);
        }
    }
}
