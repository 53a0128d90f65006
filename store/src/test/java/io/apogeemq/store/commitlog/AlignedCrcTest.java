package io.apogeemq.store.commitlog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.TestSeed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

class AlignedCrcTest {
    @Test
    void agreesWithTheJdkAtEveryLengthWhateverCameBefore() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        byte[] bytes = new byte[2000];
        random.nextBytes(bytes);
        List<Integer> lengths = new ArrayList<>(IntStream.range(0, 1100).boxed().toList());
        Collections.shuffle(lengths, random);
        AlignedCrc crc = new AlignedCrc();

        for (int length : lengths) {
            int offset = random.nextInt(bytes.length - length);
            CRC32 expected = new CRC32();
            expected.update(bytes, offset, length);
            assertEquals(
                    (int) expected.getValue(), crc.of(bytes, offset, length), "length " + length);
        }
    }
}
