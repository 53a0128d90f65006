package io.apogeemq.common.io;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CodingErrorAction;

/**
 * Turns a file that a person saved into text: UTF-8, or UTF-16 after a byte order mark, as Windows
 * PowerShell writes it. Other bytes become {@link #INVALID}, so that a caller can pass over them in
 * a comment and refuse them in a value.
 */
public final class TextInput {
    /** Half of a surrogate pair. Unlike U+FFFD, no valid text has it as a code point. */
    public static final char INVALID = 0xD800;

    /** For errors, after the place. */
    public static final String NOT_UTF_8 = "is not UTF-8 text; save the file as UTF-8";

    private TextInput() {}

    /** Waits for the first byte. A byte order mark of UTF-8 is left in the text. */
    public static Reader reader(InputStream stream) throws IOException {
        var in = new BufferedInputStream(stream);
        in.mark(2);
        int first = in.read();
        boolean isUtf16 = first >= 0xFE && in.read() == (first ^ 1); // FE FF or FF FE
        in.reset();
        var decoder =
                (isUtf16 ? UTF_16 : UTF_8)
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPLACE)
                        .replaceWith(String.valueOf(INVALID));
        // After its end, a terminal would be asked again.
        return first < 0 ? Reader.nullReader() : new InputStreamReader(in, decoder);
    }

    /** The text without a byte order mark. */
    public static String decode(byte[] content) throws IOException {
        var text = new StringWriter();
        reader(new ByteArrayInputStream(content)).transferTo(text);
        return withoutMark(text.toString());
    }

    public static String withoutMark(String text) {
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Whether this part of a decoded text came from valid bytes. */
    public static boolean isValid(String text) {
        return text.indexOf(INVALID) < 0 || text.codePoints().noneMatch(it -> it == INVALID);
    }

    /** The first line that is not valid, from 1; 0 if all are. */
    public static long invalidLine(String text) {
        return isValid(text) ? 0 : text.lines().takeWhile(TextInput::isValid).count() + 1;
    }
}
