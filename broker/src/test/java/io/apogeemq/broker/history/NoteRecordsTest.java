package io.apogeemq.broker.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.store.read.EntryFilter;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class NoteRecordsTest {

    private static final Note.Client CLIENT =
            new Note.Client("billing", "10.0.1.4@7731", "10.0.1.4", "shop", "", "paid");

    @Test
    void aNoteOfAnyLengthIsFoundByAKeyOfEachOfItsMessages() {
        long seed = TestSeed.get();
        var random = new Random(seed);
        for (int i = 0; i < 5000; i++) {
            long from = random.nextLong(1L << random.nextInt(1, 50));
            long to = from + 1 + random.nextLong(1L << random.nextInt(45));
            var note = new Note(Note.Kind.PUT_OFF, "Orders", 3, from, to, 1000, 2000 + i, CLIENT);
            var record = new NoteRecords();
            record.add(new Note(Note.Kind.FETCHED, "Orders", 2, from, to, 5000, 0, CLIENT));
            record.add(note);
            byte[] properties = record.properties();
            String keys =
                    MessageProperties.parse(properties, 0, properties.length)
                            .getOr(PropertyKeys.KEYS, "");

            for (long offset : List.of(from, random.nextLong(from, to), to - 1)) {
                assertFalse(
                        Collections.disjoint(
                                List.of(keys.split(" ")), NoteRecords.keysOf("Orders", 3, offset)),
                        "seed " + seed);
                assertEquals(
                        List.of(note),
                        NoteRecords.about(record.body(), "Orders", 3, offset),
                        "seed " + seed);
            }
            assertEquals(
                    List.of(), NoteRecords.about(record.body(), "Orders", 3, to), "seed " + seed);
        }
    }

    /** A second of a hundred messages in as many topics, which three groups fetch and commit. Nothing joins. */
    @Test
    void aNoteTakesLessThanTwentyBytes() {
        var record = new NoteRecords();
        for (int topic = 0; topic < 100; topic++) {
            for (int i = 0; i < 6; i++) {
                var client =
                        new Note.Client(
                                "group" + i / 2,
                                "10.0.1.4@7731#123456789",
                                "10.0.1.4",
                                "shop",
                                "",
                                "");
                long offset = 1_000_003L * topic;
                record.add(
                        new Note(
                                Note.Kind.FETCHED,
                                "topic" + topic,
                                0,
                                offset,
                                offset + 1,
                                1_800_000_000_000L + 150L * i,
                                0,
                                client));
            }
        }

        int bytes = record.body().length + record.properties().length;
        assertTrue(bytes < 20 * 600, bytes + " bytes");
    }

    @Test
    void aFullBufferCountsWhatItDropsAndStillJoinsNeighbours() {
        var buffer =
                new NoteBuffer(
                        new ConsumerGroups(Duration.ofMinutes(1), Clock.SYSTEM, group -> {}),
                        Clock.SYSTEM);
        for (long i = 0; i < NoteBuffer.MAX_NOTES + 5; i++) {
            buffer.add(
                    Note.Kind.COMMITTED,
                    "billing",
                    "Orders",
                    0,
                    10 * i,
                    10 * i + 1,
                    null,
                    EntryFilter.ALL,
                    0);
        }
        long end = 10L * NoteBuffer.MAX_NOTES - 9;
        buffer.add(
                Note.Kind.COMMITTED,
                "billing",
                "Orders",
                0,
                end,
                end + 3,
                null,
                EntryFilter.ALL,
                0);

        NoteBuffer.Taken taken = buffer.take();

        assertEquals(5, taken.dropped());
        assertEquals(
                end + 3,
                taken.entries().get(NoteBuffer.MAX_NOTES - 1).toNote(Object::toString).to());
        assertEquals(new NoteBuffer.Taken(List.of(), 0), buffer.take());
    }
}
