package io.apogeemq.compare.catchup;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Sample;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RangesTest {
    private final Ranges table = new Ranges();

    @Test
    void printsTheMedianAndRangeOfWhatARowHas() {
        for (double rate : List.of(3000.0, 1000.0, 1234.0)) {
            table.add("drain", new Sample(Map.of(Figure.RATE, rate), 0, List.of()));
        }
        table.add("rest", new Sample(Map.of(Figure.ANSWER_P99, 2.0), 0, List.of()));

        assertTrue(table.markdown().contains("| drain | 1,230 (1,000–3,000) | |"), table::markdown);
        assertTrue(table.markdown().contains("| rest | | 2 (2–2) |"), table::markdown);
    }

    @Test
    void isInvalidAfterOneFaultyRound() {
        table.add("drain", new Sample(Map.of(), 0, List.of("a send failed")));

        assertFalse(table.isValid());
    }
}
