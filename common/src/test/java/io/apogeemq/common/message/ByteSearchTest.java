package io.apogeemq.common.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.TestSeed;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ByteSearchTest {
    /** Neighbours in value, where a borrow between bytes would show. */
    private static final byte[] FEW = {0, 1, 2, 3, 127, -128, -127, -1, '"', '#', '\\', ']'};

    @Test
    void findsWhatASimpleLoopFinds() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = new byte[random.nextInt(40)];
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = FEW[random.nextInt(FEW.length)];
            }
            int end = random.nextInt(bytes.length + 1);
            int start = random.nextInt(end + 1);
            byte one = FEW[random.nextInt(FEW.length)];
            byte other = FEW[random.nextInt(FEW.length)];
            int expected = start;
            while (expected < end && bytes[expected] != one && bytes[expected] != other) {
                expected++;
            }

            assertEquals(
                    expected, ByteSearch.firstOfTwo(bytes, start, end, one, other), "seed " + seed);
        }
    }
}
