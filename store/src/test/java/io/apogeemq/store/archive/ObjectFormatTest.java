package io.apogeemq.store.archive;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.KeyHash;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Objects give back their records, and no damage makes a reader return others. jqwik prints the seed. */
class ObjectFormatTest {

    private static final String FOLDER = "c/b/T/1";
    private static final String NAME = new ObjectName(FOLDER, 0, "a").text();

    private record Sample(byte[] object, byte[] records) {}

    @Property(tries = 30)
    void givesBackAllRecordsInBlocksWithoutGaps(@ForAll long seed) throws IOException {
        Sample sample = sample(new Random(seed), 40_000);
        var reader = readerOf(sample.object);

        ObjectIndex index = reader.index(NAME);

        assertEquals(sample.object.length, index.objectBytes());
        assertArrayEquals(sample.records, readAll(reader));
        KeyFilter keys = reader.keys(index);
        for (Block block : index.blocks()) {
            ByteBuffer records = reader.blocks(index, List.of(block)).get(0);
            for (long offset = block.firstOffset(); offset < block.endOffset(); offset++) {
                var message = RecordDecoder.decode(records);
                assertEquals(
                        List.of(block.queueId(), offset),
                        List.of(message.queueId(), message.queueOffset()));
                assertTrue(keys.mightHave(KeyHash.of("T", "k" + offset)));
            }
            assertFalse(records.hasRemaining());
        }
    }

    @Property(tries = 300)
    void noticesEveryFlippedBitAndEveryCut(@ForAll long seed) {
        var random = new Random(seed);
        byte[] object = sample(random, 20).object;
        int at =
                random.nextInt(random.nextBoolean() ? object.length : Math.min(object.length, 200));
        byte[] flipped = object.clone();
        flipped[at] ^= (byte) (1 << random.nextInt(8));

        assertThrows(DamagedObject.class, () -> readAll(readerOf(flipped)));
        assertThrows(DamagedObject.class, () -> readAll(readerOf(Arrays.copyOf(object, at))));
    }

    @Property(tries = 500)
    void aWrongIndexWithARightChecksumGivesOnlyTheUsualError(@ForAll long seed) throws IOException {
        var random = new Random(seed);
        Sample sample = sample(random, 20);
        ByteBuffer object = ByteBuffer.wrap(sample.object);
        int size = object.getInt(8);
        int[] values = {-1, 0, 1, Integer.MAX_VALUE, Integer.MIN_VALUE, 1 << 30, random.nextInt()};
        object.putInt(16 + random.nextInt(size - 19), values[random.nextInt(values.length)]);
        object.putInt(12, IndexFormat.crcOf(sample.object, 16, size - 16));

        try {
            assertArrayEquals(sample.records, readAll(readerOf(sample.object)));
        } catch (DamagedObject e) {
            assertTrue(e.getMessage().contains(NAME));
        }
    }

    @Example
    void readsAnIndexOfManyBlocksAndRefusesAnObjectUnderAnotherName() throws IOException {
        var builder = new ObjectBuilder("T");
        IntStream.range(0, 2000)
                .forEach(id -> builder.add(ByteBuffer.wrap(record(id, 0, new byte[1]))));
        var store = new Memory();
        List<byte[]> parts =
                builder.finish(
                        NAME, "", "{}", IntStream.range(0, 2000).mapToObj(id -> 1L).toList());
        store.put(NAME, parts);
        store.put("other", parts);

        assertEquals(2000, new ObjectReader(store).index(NAME).blocks().size());
        assertThrows(DamagedObject.class, () -> new ObjectReader(store).index("other"));
    }

    @Property(tries = 3)
    void textAfterRandomBodiesShrinksAsItDoesAlone(@ForAll long seed) throws IOException {
        var random = new Random(seed);
        var mixed = new ObjectBuilder("T");
        var alone = new ObjectBuilder("T");
        for (int offset = 0; offset < 600; offset++) {
            byte[] body = new byte[1000];
            random.nextBytes(body);
            mixed.add(ByteBuffer.wrap(record(0, offset, body)));
        }
        for (int offset = 0; offset < 600; offset++) {
            String text =
                    random.ints(40).mapToObj(it -> "{\"order\":" + it + '}').collect(joining());
            byte[] record = record(1, offset, text.getBytes(StandardCharsets.US_ASCII));
            mixed.add(ByteBuffer.wrap(record));
            alone.add(ByteBuffer.wrap(record));
        }

        List<byte[]> parts = mixed.finish(NAME, "", "{}", List.of(600L, 600L));
        List<byte[]> expected = alone.finish(NAME, "", "{}", List.of(0L, 600L));

        assertArrayEquals(expected.get(expected.size() - 2), parts.get(parts.size() - 2));
        assertEquals(mixed.plainBytes(), readAll(readerOf(joined(parts))).length);
    }

    @Example
    void takesNoDamagedRecord() {
        byte[] record = record(0, 0, new byte[10]);
        record[90] ^= 1;

        assertFalse(new ObjectBuilder("T").add(ByteBuffer.wrap(record)));
    }

    @Example
    void theFilterRulesOutNearlyAllOtherKeys() {
        int[] hashes = IntStream.range(0, 10_000).map(i -> KeyHash.of("T", "order-" + i)).toArray();
        var filter = new KeyFilter(KeyFilter.bitsOf(hashes, hashes.length));

        long wrong =
                IntStream.range(10_000, 110_000)
                        .filter(i -> filter.mightHave(KeyHash.of("T", "order-" + i)))
                        .count();

        assertTrue(wrong < 150, wrong + " of 100,000");
    }

    @Example
    void findsTheChainOfTheNewestTermAmongBranches() throws IOException {
        var store = new Memory();
        put(store, 0, "a", "");
        put(store, 1, "a", "a");
        put(store, 2, "a", "a"); // a failover took these two back
        put(store, 3, "a", "a");
        put(store, 2, "b", "a"); // its master was killed before the record
        put(store, 2, "c", "a");
        store.delete(new ObjectName(FOLDER, 0, "a").text()); // expired

        List<String> chain =
                FoundChain.in(store, FOLDER).stream()
                        .map(it -> it.term() + it.from() + it.end())
                        .toList();

        assertEquals(List.of("a12", "c23"), chain);
    }

    @Example
    void tellsWhatLiesBeforeAMissingObject() throws IOException {
        var store = new Memory();
        put(store, 0, "a", "");
        put(store, 2, "a", "a");

        assertEquals(
                List.of(2L),
                FoundChain.in(store, FOLDER).stream().map(FoundChain.Span::from).toList());
        assertEquals(
                List.of(0L, 2L),
                FoundChain.withHoles(store, FOLDER).stream().map(FoundChain.Span::from).toList());
    }

    private static void put(Memory store, long number, String term, String termBefore) {
        var builder = new ObjectBuilder("T");
        builder.add(ByteBuffer.wrap(record(0, number, new byte[1])));
        String name = new ObjectName(FOLDER, number, term).text();
        String previous =
                termBefore.isEmpty() ? "" : new ObjectName(FOLDER, number - 1, termBefore).text();
        store.put(name, builder.finish(name, previous, "{}", List.of(number + 1)));
    }

    private static Sample sample(Random random, int maxBodyBytes) {
        var builder = new ObjectBuilder("T");
        var records = new ByteArrayOutputStream();
        List<Long> next = new ArrayList<>();
        for (int queueId = 0, queues = 1 + random.nextInt(3); queueId < queues; queueId++) {
            long offset = random.nextBoolean() ? 0 : 1L << 33;
            for (int left = random.nextInt(20) + (queueId == 0 ? 1 : 0); left > 0; left--) {
                offset += random.nextInt(10) == 0 ? 5 : 0; // a gap
                byte[] body =
                        new byte[random.nextInt(maxBodyBytes * (random.nextInt(20) == 0 ? 10 : 1))];
                random.nextBytes(body);
                byte[] record = record(queueId, offset++, body);
                assertTrue(builder.add(ByteBuffer.wrap(record)));
                records.writeBytes(record);
            }
            next.add(offset);
        }
        return new Sample(joined(builder.finish(NAME, "", "{}", next)), records.toByteArray());
    }

    /** As RocketMQ writes it, with a checksum of the body only. */
    private static byte[] record(int queueId, long queueOffset, byte[] body) {
        byte[] properties = ("KEYS\1k" + queueOffset).getBytes(StandardCharsets.US_ASCII);
        var out =
                ByteBuffer.allocate(
                        RecordLayout.recordBytes(8, 8, body.length, 1, properties.length));
        var crc = new CRC32();
        crc.update(body);
        out.putInt(out.capacity())
                .putInt(RecordLayout.MAGIC_V1)
                .putInt((int) crc.getValue() & Integer.MAX_VALUE);
        out.putInt(queueId).putInt(0).putLong(queueOffset).putLong(queueOffset * 1000 + queueId);
        out.position(RecordLayout.bodyLength(8, 8)).putInt(body.length).put(body);
        return out.put((byte) 1)
                .put((byte) 'T')
                .putShort((short) properties.length)
                .put(properties)
                .array();
    }

    private static byte[] readAll(ObjectReader reader) throws IOException {
        ObjectIndex index = reader.index(NAME);
        reader.keys(index);
        var all = new ByteArrayOutputStream();
        for (ByteBuffer records : reader.blocks(index, index.blocks())) {
            all.write(records.array(), 0, records.limit());
        }
        return all.toByteArray();
    }

    private static ObjectReader readerOf(byte[] object) {
        var store = new Memory();
        store.put(NAME, List.of(object));
        return new ObjectReader(store);
    }

    private static byte[] joined(List<byte[]> parts) {
        var all = new ByteArrayOutputStream();
        parts.forEach(all::writeBytes);
        return all.toByteArray();
    }

    private static final class Memory implements ObjectStore {
        private final Map<String, byte[]> objects = new TreeMap<>();

        @Override
        public void put(String name, List<byte[]> parts) {
            objects.put(name, joined(parts));
        }

        @Override
        public byte[] read(String name, long position, int length) throws IOException {
            byte[] all = objects.get(name);
            if (all == null) {
                throw new NoSuchFileException(name);
            }
            return Arrays.copyOfRange(
                    all,
                    (int) Math.min(all.length, position),
                    (int) Math.min(all.length, position + length));
        }

        @Override
        public void list(String prefix, Consumer<Listed> each) {
            objects.forEach((name, bytes) -> each.accept(new Listed(name, bytes.length)));
        }

        @Override
        public void delete(String name) {
            objects.remove(name);
        }

        @Override
        public void check() {}
    }
}
