package io.apogeemq.console.frame;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.QuoteStrategies;
import io.apogeemq.logging.ControlCharacters;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes rows of CSV in which no text can become a formula: such a text gets a leading apostrophe,
 * and all cells are quoted, as some spreadsheets also split at ';'. Control characters are escaped,
 * except for tabs and line ends.
 *
 * <p>Threads: confined to one.
 */
public final class Csv {
    private static final Pattern FORMULA = Pattern.compile("[\\t\\r\\n]|(?U)\\s*[-=+@＝＋－＠]");
    private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}&&[^\\t\\r\\n]]+");

    private final CsvWriter writer;

    Csv(OutputStream out) throws IOException {
        var text = new OutputStreamWriter(out, StandardCharsets.UTF_8);
        text.write('\uFEFF'); // without it Excel does not read UTF-8
        this.writer = CsvWriter.builder().quoteStrategy(QuoteStrategies.ALWAYS).build(text);
    }

    /** Writes one row. Numbers stay numbers. */
    public void row(Object... cells) {
        writer.writeRecord(Arrays.stream(cells).map(Csv::cell).toList());
    }

    void end() throws IOException {
        writer.flush();
    }

    private static String cell(Object value) {
        String text =
                CONTROLS.matcher(value.toString())
                        .replaceAll(
                                it ->
                                        Matcher.quoteReplacement(
                                                ControlCharacters.escape(it.group())));
        return !(value instanceof Number) && FORMULA.matcher(text).lookingAt() ? "'" + text : text;
    }
}
