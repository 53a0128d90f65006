package io.apogeemq.admin.output;

import io.apogeemq.logging.ControlCharacters;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/**
 * A text table with column heads. Columns are at least two blanks apart, grow with their widest
 * cell and are never truncated.
 *
 * <p>Minimum widths match RocketMQ's tool, because scripts may rely on them.
 *
 * <p>Threads: confined to its creator.
 */
public final class TextTable {
    private static final String GAP = "  ";

    private final List<Integer> widths = new ArrayList<>();
    private final List<String> heads = new ArrayList<>();
    private final List<List<String>> rows = new ArrayList<>();

    /** Adds a column. */
    public TextTable column(String head, int leastWidth) {
        heads.add(head);
        widths.add(Math.max(leastWidth, head.length()));
        return this;
    }

    /** Adds a row with one cell per column. */
    public TextTable row(Object... cells) {
        if (cells.length != heads.size()) {
            throw new IllegalArgumentException(
                    cells.length + " cells for " + heads.size() + " columns");
        }
        List<String> row = new ArrayList<>(cells.length);
        for (int i = 0; i < cells.length; i++) {
            String cell = ControlCharacters.escape(String.valueOf(cells[i])); // for its width
            row.add(cell);
            widths.set(i, Math.max(widths.get(i), cell.length()));
        }
        rows.add(row);
        return this;
    }

    public void print(PrintStream out) {
        out.println(line(heads));
        rows.forEach(row -> out.println(line(row)));
    }

    /** A line without trailing blanks. */
    private String line(List<String> cells) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < cells.size(); i++) {
            String cell = cells.get(i);
            line.append(cell).append(" ".repeat(widths.get(i) - cell.length())).append(GAP);
        }
        return line.toString().stripTrailing();
    }
}
