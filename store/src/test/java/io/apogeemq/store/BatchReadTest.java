package io.apogeemq.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchCheck;
import io.apogeemq.store.queue.ConsumeQueueEntry;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads take the middle of a client batch unchecked, and must still return exactly what was asked for. */
class BatchReadTest {
    private static final int TAIL_ENTRIES = 8192;

    private final long seed = TestSeed.get();
    private final Random random = new Random(seed);
    private final List<String> tags = new ArrayList<>(); // of queue 0, by offset

    @TempDir private Path root;
    private MessageStore store;

    @BeforeEach
    void fill() {
        System.out.println("seed " + seed);
        store =
                StoreFixture.open(
                        StoreFixture.config(root).toBuilder()
                                .sizes(1 << 20, 1_000_000, 16 * 1024)
                                .build());
        while (tags.size() < 2 * TAIL_ENTRIES) { // the older half is read from the file
            appendBatch(random.nextInt(2));
        }
        StoreFixture.awaitDispatched(store);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void keepsToLimitsAndTags() {
        int recordBytes = read(0, 1, 1, EntryFilter.ALL).get(0).storedBytes(); // the same for all
        for (int i = 0; i < 2000; i++) {
            int from = random.nextInt(tags.size() - 200);
            int maxMessages = 1 + random.nextInt(100);
            int maxBytes = (1 + random.nextInt(100)) * recordBytes - random.nextInt(2);
            boolean all = random.nextBoolean();

            List<MessageExt> found =
                    read(
                            from,
                            maxMessages,
                            maxBytes,
                            all ? EntryFilter.ALL : code -> code == "a".hashCode());

            assertEquals(
                    LongStream.range(from, tags.size())
                            .filter(at -> all || tags.get((int) at).equals("a"))
                            .limit(Math.max(1, Math.min(maxMessages, maxBytes / recordBytes)))
                            .boxed()
                            .toList(),
                    found.stream().map(MessageExt::queueOffset).toList());
        }
    }

    @Test
    void damagedEntriesChangeNothing() throws IOException {
        Path path = root.resolve("consumequeue/t/0/00000000000000000000");
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            for (long entry = 1; entry < TAIL_ENTRIES; entry += 3 + random.nextInt(10)) {
                long at = entry * ConsumeQueueEntry.BYTES + ConsumeQueueEntry.RECORD_BYTES;
                file.seek(at);
                int length = file.readInt();
                file.seek(at);
                file.writeInt(
                        length - 1 - random.nextInt(8)); // only the record shows that this is wrong
            }
        }

        for (long next = 0; next < tags.size(); ) {
            for (MessageExt message :
                    read(next, 1 + random.nextInt(100), 1 << 20, EntryFilter.ALL)) {
                assertEquals(next++, message.queueOffset());
            }
        }
    }

    @Test
    void aReadEndsAtTheSlicesThatOneWriteTakes() {
        int from = tags.size();
        for (int i = 0; i < 1500; i++) {
            StoreFixture.append(store, "t", 0, "m");
            StoreFixture.append(store, "t", 1, "between");
            tags.add("");
        }
        StoreFixture.awaitDispatched(store);

        assertEquals(1000, read(from, 4096, 1 << 20, EntryFilter.ALL).size());
    }

    private void appendBatch(int queueId) {
        BatchEncoder batch = new BatchEncoder(4096);
        for (int left = random.nextInt(40); left >= 0; left--) {
            String tag = random.nextInt(10) == 0 ? "b" : "a";
            batch.begin(0, new byte[10]);
            batch.property(PropertyKeys.TAGS, tag);
            batch.end();
            if (queueId == 0) {
                tags.add(tag);
            }
        }
        ByteBuffer encoded = ByteBuffer.wrap(batch.buffer(), 0, batch.length());
        store.appendBatch(
                new BatchAppendRequest(
                        "t",
                        queueId,
                        0,
                        1,
                        StoreFixture.HOST_V6,
                        StoreFixture.HOST,
                        0,
                        encoded,
                        BatchCheck.NONE));
    }

    private List<MessageExt> read(long from, int maxMessages, int maxBytes, EntryFilter filter) {
        ReadResult result =
                store.read(new ReadRequest("t", 0, from, maxMessages, maxBytes, filter));
        try (ReadResult.Found found = assertInstanceOf(ReadResult.Found.class, result)) {
            List<MessageExt> messages = new ArrayList<>();
            found.slices()
                    .forEach(slice -> messages.addAll(RecordDecoder.decodeAll(slice.buffer())));
            assertEquals(found.messages(), messages.size());
            assertEquals(found.bytes(), messages.stream().mapToInt(MessageExt::storedBytes).sum());
            assertTrue(messages.stream().allMatch(message -> message.queueId() == 0));
            long last = messages.get(messages.size() - 1).queueOffset();
            for (String passed : tags.subList((int) last + 1, (int) found.nextOffset())) {
                assertFalse(filter.accepts(passed.hashCode()), "a message was skipped");
            }
            return messages;
        }
    }
}
