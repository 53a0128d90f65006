package io.apogeemq.store.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DozesTest {
    private static final int TURNS = 100 * Dozes.RECORDS_BETWEEN_TRIALS;

    private final Dozes dozes = new Dozes();
    private boolean isDozing;

    /** A turn that is woken finds one record. Returns how many turns end in a doze. */
    private int play(int turns, IntSupplier gatheredByADoze) {
        int count = 0;
        for (int i = 0; i < turns; i++) {
            isDozing = dozes.follows(isDozing ? gatheredByADoze.getAsInt() : 1, false);
            count += isDozing ? 1 : 0;
        }
        return count;
    }

    @Test
    void onlyTriesWhileADozeGathersOneRecord() {
        assertEquals(99, play(TURNS, () -> 1));
    }

    @Test
    void keepsDozingUnderUnevenTraffic() {
        var gathered = IntStream.iterate(16, last -> (last + 7) % 17 + 1).iterator();

        assertEquals(TURNS - Dozes.RECORDS_BETWEEN_TRIALS + 1, play(TURNS, gathered::nextInt));
    }

    @Test
    void stopsSoonAfterAPeak() {
        play(TURNS, () -> 4000);

        assertTrue(play(Dozes.RECORDS_BETWEEN_TRIALS, () -> 1) < 10);
    }

    @Test
    void neverDozesWithWorkLeftOrWithoutTraffic() {
        play(TURNS, () -> 4000);

        assertFalse(dozes.follows(4000, true));
        assertFalse(dozes.follows(0, false));
        assertTrue(dozes.follows(1, false));
    }
}
