package io.apogeemq.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Ratio;
import io.apogeemq.compare.method.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
    private static final Result RESULT =
            new Result(
                    List.of(new Ratio(Figure.SERVER_CPU, 308.6, 1234.5, 0.25, 0.125, 0.5)),
                    List.of("A doubt."),
                    List.of());

    @Test
    void printsTheRatioWithItsRangeAndDoubts() {
        String text = report(RESULT).markdown();

        assertTrue(text.contains("| 1,230 | 309 | 0.25 | 0.125–0.5 | ahead |\n\nA doubt."), text);
    }

    @Test
    void givesAFaultyResultNeitherVerdictNorBar() {
        Report faulty = report(RESULT.withFault("lost"));

        assertFalse(faulty.markdown().contains("ahead"));
        assertEquals(Chart.draw(List.of()), Chart.draw(List.of(faulty)));
    }

    @Test
    void givesNoVerdictWhereTheRivalsFigureIsZero() {
        double none = Double.POSITIVE_INFINITY;
        var ratio = new Ratio(Figure.NET_CPU, 1090, 0, none, none, none);

        String text = report(new Result(List.of(ratio), List.of(), List.of())).markdown();

        assertTrue(text.contains("| 0 | 1,090 | none | none–none | none |"), text);
    }

    @Test
    void drawsAStoredResult(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("report.json");
        report(RESULT).write(file);

        String svg = Chart.draw(List.of(Report.read(file)));

        assertTrue(svg.contains(">pulls, beside Rival 1.0 *<"), svg);
        assertTrue(
                svg.contains("H" + Chart.x(Figure.RATE, 4) + "\""),
                "a quarter of the CPU is four times better: " + svg);
    }

    private static Report report(Result result) {
        return new Report("pulls", "load", "ours", "Rival 1.0: one broker", "8 rounds", result);
    }
}
