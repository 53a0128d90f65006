package io.apogeemq.admin.output;

import io.apogeemq.logging.ControlCharacters;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * The output of a tool, with {@link ControlCharacters} escaped in all strings. Only {@code println}
 * and a format's {@code %n} end a line. Formats ignore the user's locale, since scripts read them.
 *
 * <p>Threads: safe for any thread.
 */
public final class EscapingOutput extends PrintStream {
    private final PrintStream target;

    public EscapingOutput(PrintStream target) {
        super(target, false, StandardCharsets.UTF_8);
        this.target = target;
    }

    @Override
    public void print(String text) {
        target.print(ControlCharacters.escape(text));
    }

    @Override
    public void print(Object value) {
        print(String.valueOf(value));
    }

    @Override
    public void println(String text) {
        target.println(ControlCharacters.escape(text));
    }

    @Override
    public void println(Object value) {
        println(String.valueOf(value));
    }

    @Override
    public PrintStream format(String format, Object... values) {
        return format(Locale.ROOT, format, values);
    }

    @Override
    public PrintStream format(Locale locale, String format, Object... values) {
        target.format(locale, format, Arrays.stream(values).map(EscapingOutput::escaped).toArray());
        return this;
    }

    /** A value that needs no escape keeps its type, for formats such as {@code %d}. */
    private static Object escaped(Object value) {
        String text = String.valueOf(value);
        String escaped = ControlCharacters.escape(text);
        return escaped.equals(text) ? value : escaped;
    }
}
