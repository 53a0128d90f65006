package io.apogeemq.remoting.protocol.redrive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.TestSeed;
import io.apogeemq.common.error.MqException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LetterStatesTest {
    private static final long SEED = TestSeed.get();
    private static final int LETTERS = 40;

    @ParameterizedTest
    @ValueSource(longs = {0, (1L << 31) - 20, 1L << 50})
    void agreesWithAStateForEachLetter(long base) {
        var random = new SplittableRandom(SEED);
        for (int round = 0; round < 200; round++) {
            List<LetterState> model =
                    new ArrayList<>(Collections.nCopies(LETTERS, LetterState.OPEN));
            LetterStates states = LetterStates.ALL_OPEN;
            for (int step = 0; step < 10; step++) {
                int from = random.nextInt(LETTERS);
                int end = Math.min(LETTERS, from + random.nextInt(8));
                LetterState state = LetterState.values()[random.nextInt(4)];

                states = states.merge(LetterStates.of(base + from, base + end, state));
                model.subList(from, end).replaceAll(old -> Collections.max(List.of(old, state)));

                String seed = "seed " + SEED + ": " + states;
                LetterStates part = states.within(base + from, base + end);
                for (int i = 0; i < LETTERS; i++) {
                    assertEquals(model.get(i), states.at(base + i), seed);
                    assertEquals(
                            i >= from && i < end ? model.get(i) : LetterState.OPEN,
                            part.at(base + i),
                            seed);
                }
                assertEquals(
                        Collections.frequency(model, state),
                        states.count(base, base + LETTERS, state),
                        seed);
                assertEquals(states, LetterStates.parse(states.toString()), seed);
            }
        }
    }

    @Test
    void joinsNeighbours() {
        LetterStates states = LetterStates.parse("10o1r1o1r1d").merge(LetterStates.parse("11o1r"));

        assertEquals("10o3r1d", states.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"r", "3", "3x", "-1r", "1r 1d", "9999999999999999999r"})
    void refusesOtherTexts(String text) {
        assertThrows(MqException.class, () -> LetterStates.parse(text));
    }
}
