package io.apogeemq.common.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.topic.MessageQueue;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests of {@link PackedBatch} and {@link Compression}. A failed property prints its seed. */
class PackedBatchTest {
    private static final long BASE = 3_000_000_000L;
    private static final Message SMALL = Message.builder("T").body("body").tags("tag").build();

    @Property(tries = 200)
    void everyBatchIsUnpackedToItsMessages(
            @ForAll @Size(min = 1, max = 20) List<byte[]> bodies,
            @ForAll Optional<CompressionType> type) {
        List<Message> sent = new ArrayList<>();
        for (byte[] body : bodies) {
            int i = sent.size();
            sent.add(Message.builder("T").body(body).flag(i).keys("键" + i).build());
        }
        MessageExt record = record(BatchEncoder.encode(sent), type, "" + sent.size());

        PackedBatch.check(record.sysFlag(), ByteBuffer.wrap(record.body()), sent.size(), 1 << 20);
        List<MessageExt> unpacked = PackedBatch.unpack(record);

        assertEquals(sent.size(), unpacked.size());
        for (int i = 0; i < sent.size(); i++) {
            MessageExt message = unpacked.get(i);
            assertEquals(BASE + i, message.queueOffset());
            assertEquals(4711 + i, message.physicalOffset());
            assertEquals(i, message.flag());
            assertEquals(0, message.sysFlag());
            assertArrayEquals(bodies.get(i), message.body());
            assertEquals(
                    sent.get(i).properties().with(PropertyKeys.CLUSTER, "c"), message.properties());
            assertTrue(message.hasIntactBody());
            assertEquals(MessageExt.crcOf(bodies.get(i)), message.bodyCrc());
        }
    }

    @Test
    void whatWasUnpackedSurvivesTheNextBatch() {
        Optional<CompressionType> zstd = Optional.of(CompressionType.ZSTD);
        byte[] two = BatchEncoder.encode(List.of(SMALL, SMALL));
        MessageExt first = record(two, zstd, "2");
        MessageExt shorter =
                record(BatchEncoder.encode(List.of(Message.of("T", new byte[20]))), zstd, "1");
        ByteBuffer plain = PackedBatch.plain(first.sysFlag(), ByteBuffer.wrap(first.body()), 1000);
        MessageExt message = PackedBatch.unpack(first).get(0);

        assertEquals(1, PackedBatch.unpack(shorter).size());

        assertEquals(ByteBuffer.wrap(two), plain);
        assertArrayEquals(SMALL.body(), message.body());
        assertEquals(Optional.of("tag"), message.tags());
    }

    @Property(tries = 500)
    void aDamagedBatchIsRefusedOrHasNoIntactMessage(
            @ForAll Optional<CompressionType> type,
            @ForAll @IntRange(max = 200) int position,
            @ForAll @IntRange(min = 1, max = 255) int bits) {
        MessageExt record = record(BatchEncoder.encode(List.of(SMALL, SMALL, SMALL)), type, "3");
        record.body()[position % record.body().length] ^= (byte) bits;

        try {
            List<MessageExt> unpacked = PackedBatch.unpack(record);
            assertEquals(3, unpacked.size());
            assertFalse(unpacked.stream().anyMatch(MessageExt::hasIntactBody));
        } catch (RecordFormatException e) {
            assertEquals(ErrorCategory.CALLER, e.category());
        }
    }

    @Property(tries = 200)
    void theDecoderUnpacksWhatIsPlainAndIntactAndLeavesTheRest(
            @ForAll @Size(max = 8) List<@IntRange(min = 1, max = 200) Integer> counts) {
        ByteBuffer response = ByteBuffer.allocateDirect(1 << 17);
        List<MessageExt> expected = new ArrayList<>();
        for (int count : counts) {
            boolean isCompressed = count % 7 == 0;
            boolean lies = count % 7 == 1;
            boolean isDamaged = count % 7 == 2;
            byte[] bytes =
                    RecordEncoder.encode(
                            record(
                                    BatchEncoder.encode(Collections.nCopies(count, SMALL)),
                                    Optional.of(CompressionType.ZLIB).filter(any -> isCompressed),
                                    "" + (lies ? count + 1 : count)));
            bytes[RecordLayout.BODY_CRC + 1] ^= (byte) (isDamaged ? 1 : 0);
            MessageExt stored = RecordDecoder.decode(ByteBuffer.wrap(bytes));
            boolean staysWhole = isCompressed || lies || isDamaged;
            expected.addAll(staysWhole ? List.of(stored) : PackedBatch.unpack(stored));
            response.put(bytes);
        }

        assertEquals(expected, RecordDecoder.decodePulled(response.flip(), null, true));

        var queue = new MessageQueue("orders", "broker-a", 3);
        List<MessageExt> pulled = RecordDecoder.decodePulled(response.flip(), queue, true);
        assertEquals(expected, pulled);
        pulled.forEach(message -> assertEquals(Optional.of(queue), message.queue()));
    }

    @Test
    void refusesAWrongCount() {
        byte[] two = BatchEncoder.encode(List.of(SMALL, SMALL));

        for (String claimed : List.of("1", "3", "0", "-2", "2000000000", "zz")) {
            MessageExt record = record(two, Optional.empty(), claimed);
            assertThrows(RecordFormatException.class, () -> PackedBatch.unpack(record), claimed);
        }
        assertThrows(
                RecordFormatException.class,
                () -> PackedBatch.check(0, ByteBuffer.wrap(two), 3, 1 << 20));
    }

    @Test
    void countsFromOneToTheMostThatAQueueEntryHolds() {
        assertEquals(PackedBatch.MAX_MESSAGES, count(PackedBatch.MAX_MESSAGES));
        assertThrows(RecordFormatException.class, () -> count(PackedBatch.MAX_MESSAGES + 1));
        assertThrows(RecordFormatException.class, () -> count(0));
    }

    @Test
    void decompressesUpToTheLimitAndNoFurther() {
        byte[] plain = BatchEncoder.encode(List.of(Message.of("T", new byte[2_000_000])));

        for (CompressionType type : CompressionType.values()) {
            MessageExt record = record(plain, Optional.of(type), "1");
            ByteBuffer body = ByteBuffer.wrap(record.body());

            PackedBatch.check(record.sysFlag(), body, 1, plain.length);
            RecordFormatException refusal =
                    assertThrows(
                            RecordFormatException.class,
                            () -> PackedBatch.check(record.sysFlag(), body, 1, plain.length - 1));
            assertTrue(refusal.getMessage().contains("more than"), refusal.getMessage());
        }
    }

    private static int count(int messages) {
        return PackedBatch.count(
                ByteBuffer.wrap(BatchEncoder.encode(Collections.nCopies(messages, SMALL))));
    }

    private static MessageExt record(byte[] plain, Optional<CompressionType> type, String count) {
        byte[] body = type.map(t -> Compression.compress(t, plain, plain.length)).orElse(plain);
        int sysFlag = PackedBatch.FLAGS | type.map(t -> SysFlag.withCompression(0, t)).orElse(0);
        InetSocketAddress host = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new MessageExt(
                "T",
                2,
                BASE,
                4711,
                0,
                sysFlag,
                1,
                host,
                2,
                host,
                0,
                0,
                MessageExt.crcOf(body),
                body,
                MessageProperties.EMPTY
                        .with(PropertyKeys.INNER_NUM, count)
                        .with(PropertyKeys.CLUSTER, "c"),
                body.length + 100);
    }
}
