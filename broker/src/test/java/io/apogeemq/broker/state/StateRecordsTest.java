package io.apogeemq.broker.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Changes of any size survive being cut into records, and damaged records do no harm. */
class StateRecordsTest {
    private static final int SEEDS = 300;

    @Test
    void aChangeCountsWhenAllItsPartsAreThere() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            StateRecords reader = new StateRecords();
            List<byte[]> torn = StateRecords.encode(change(random), 10 + random.nextInt(99));
            List<StateEntry> whole = change(random);
            List<byte[]> log = new ArrayList<>(torn.subList(0, random.nextInt(torn.size())));
            log.addAll(StateRecords.encode(whole, 10 + random.nextInt(999)));

            List<StateEntry> read = new ArrayList<>();
            for (byte[] body : log) {
                read.addAll(reader.accept(body));
            }

            assertEquals(text(whole), text(read), "seed " + seed);
        }
    }

    @Test
    void aDamagedRecordDoesNotAffectTheNextChange() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            StateRecords reader = new StateRecords();
            byte[] damaged = StateRecords.encode(change(random), 9999).get(0);
            damaged[random.nextInt(Math.min(30, damaged.length))] = (byte) random.nextInt();
            try {
                reader.accept(Arrays.copyOf(damaged, random.nextInt(damaged.length + 9)));
            } catch (IOException refused) {
                // the only exception that it may throw
            }

            List<StateEntry> next = change(random);

            assertEquals(
                    text(next),
                    text(reader.accept(StateRecords.encode(next, 9999).get(0))),
                    "seed " + seed);
        }
    }

    private static List<StateEntry> change(Random random) {
        List<StateEntry> entries = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            byte[] value = new byte[random.nextInt(3) * random.nextInt(200)];
            random.nextBytes(value);
            entries.add(new StateEntry("table" + i, "key" + (char) random.nextInt(0x3000), value));
        }
        return entries;
    }

    private static List<String> text(List<StateEntry> entries) {
        return entries.stream()
                .map(it -> it.table() + ' ' + it.key() + Arrays.toString(it.value()))
                .toList();
    }
}
