package io.apogeemq.compare;

import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Ratio;
import java.util.List;
import java.util.Set;

/** Draws the main ratios of some reports as SVG: a bar for each median, and a line for its range. */
final class Chart {
    private static final Set<Figure> DRAWN =
            Set.of(
                    Figure.SERVER_CPU,
                    Figure.RATE,
                    Figure.DELIVERY_P99,
                    Figure.HIGHEST_RATE,
                    Figure.GOODPUT,
                    Figure.START_CPU,
                    Figure.SEND_RATE,
                    Figure.CONSUME_RATE,
                    Figure.CONSUME_SERVER_CPU);
    private static final int WIDTH = 860;
    private static final int TOP = 64;
    private static final int ROW = 20;
    private static final int EQUAL_X = 500;
    private static final int DOUBLING = 64;
    private static final int LEFTMOST = -3;
    private static final int RIGHTMOST = 5;

    private final StringBuilder shapes = new StringBuilder();
    private int y = TOP;

    private Chart() {}

    /** Leaves out the reports that have faults. */
    static String draw(List<Report> reports) {
        Chart chart = new Chart();
        reports.stream().filter(report -> report.result().faults().isEmpty()).forEach(chart::add);
        return """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %1$d %2$d" width="%1$d" font-family="sans-serif" font-size="13">
                <rect width="%1$d" height="%2$d" fill="white"/>
                <text x="%3$d" y="20" text-anchor="end">← the rival is better</text>
                <text x="%4$d" y="20">ApogeeMQ is better →</text>
                %5$s%6$s<text x="10" y="%7$d" fill="#555">Bar: median. Line: range of the rounds. Grey: a tie. *: see the method for its limits.</text>
                </svg>
                """
                .formatted(
                        WIDTH,
                        chart.y + 2 * ROW,
                        EQUAL_X - 10,
                        EQUAL_X + 10,
                        chart.grid(),
                        chart.shapes,
                        chart.y + ROW);
    }

    private void add(Report report) {
        String rival = report.rival().split("[:,]")[0].replace("&", "&amp;").replace("<", "&lt;");
        shapes.append(
                """
                <text x="10" y="%d" font-weight="bold">%s, beside %s%s</text>
                """
                        .formatted(
                                y,
                                report.scenario(),
                                rival,
                                report.result().doubts().isEmpty() ? "" : " *"));
        y += ROW;
        report.result().ratios().stream()
                .filter(ratio -> DRAWN.contains(ratio.figure()))
                .forEach(this::add);
        y += ROW / 3;
    }

    private void add(Ratio ratio) {
        String colour =
                switch (ratio.verdict()) {
                    case AHEAD -> "#5b9bd5";
                    case TIE -> "#bbb";
                    case BEHIND -> "#e69f00";
                };
        Figure figure = ratio.figure();
        shapes.append(
                """
                <text x="24" y="%1$d">%2$s</text>
                <path d="M%4$d %3$dH%5$d" stroke="%6$s" stroke-width="14"/>
                <path d="M%7$d %3$dH%8$d" stroke="black" stroke-width="2"/>
                """
                        .formatted(
                                y,
                                figure.title(),
                                y - 4,
                                EQUAL_X,
                                x(figure, ratio.median()),
                                colour,
                                x(figure, ratio.lowest()),
                                x(figure, ratio.highest())));
        y += ROW;
    }

    /** The scale is logarithmic, so twice as good and twice as bad are equally long. */
    static long x(Figure figure, double ratio) {
        double doublings = Math.log(figure.isMoreBetter() ? ratio : 1 / ratio) / Math.log(2);
        return EQUAL_X + Math.round(DOUBLING * Math.max(LEFTMOST, Math.min(RIGHTMOST, doublings)));
    }

    private String grid() {
        StringBuilder grid = new StringBuilder();
        for (int step = LEFTMOST; step <= RIGHTMOST; step++) {
            grid.append(
                    """
                <text x="%1$d" y="42" text-anchor="middle">%2$d×</text><path d="M%1$d 48V%3$d" stroke="%4$s"/>
                """
                            .formatted(
                                    EQUAL_X + step * DOUBLING,
                                    1 << Math.abs(step),
                                    y - ROW / 2,
                                    step == 0 ? "black" : "#e4e4e4"));
        }
        return grid.toString();
    }
}
