package io.apogeemq.broker.copier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.store.append.SourceOffset;
import io.apogeemq.store.commitlog.BatchPlace;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CopyMarkTest {
    private static final long SEED = 15;

    @Test
    void namesJobRangeAndOffsetAndIsNeitherASourceNorAPlaceInABatch() {
        SplittableRandom random = new SplittableRandom(SEED);
        for (int i = 0; i < 100_000; i++) {
            int slot = random.nextInt(32);
            int range = random.nextInt(1024);
            long offset =
                    random.nextBoolean()
                            ? random.nextLong(1L << 50)
                            : (1L << 31) - random.nextInt(-5, 5);
            long near = offset + random.nextInt(-(1 << 29), 1 << 29);

            LetterState state = LetterState.values()[random.nextInt(4)];

            long mark = CopyMark.withState(CopyMark.of(slot, range, offset), state);

            String seed = "seed " + SEED + ", step " + i;
            assertTrue(CopyMark.isOf(mark, slot) && !CopyMark.isOf(mark, slot + 1), seed);
            assertEquals(state, CopyMark.state(mark), seed);
            assertEquals(range, CopyMark.range(mark), seed);
            assertEquals(offset, CopyMark.queueOffset(mark, near), seed);
            assertFalse(SourceOffset.isSource(mark), seed);
            assertEquals(0, BatchPlace.bytesBehind(mark), seed);
            assertFalse(
                    CopyMark.isOf(SourceOffset.encode(offset), slot)
                            || CopyMark.isOf(SourceOffset.encode(0), slot),
                    seed);
        }
    }
}
