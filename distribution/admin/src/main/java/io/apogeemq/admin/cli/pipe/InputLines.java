package io.apogeemq.admin.cli.pipe;

import io.apogeemq.common.io.TextInput;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;

/**
 * The lines of a stream, in bounded memory.
 *
 * <p>Errors: {@link IllegalArgumentException} for a line that is too long or no text.
 */
final class InputLines {
    private final Reader in;
    private final int maxChars;
    private final char[] block = new char[64 * 1024];
    private int position;
    private int limit; // negative at the end, since a terminal would be asked again
    private long number;

    /** @param beforeWaiting runs whenever the stream has nothing ready */
    InputLines(InputStream stream, int maxChars, Runnable beforeWaiting) throws IOException {
        this.maxChars = maxChars;
        this.in =
                TextInput.reader(
                        new FilterInputStream(stream) {
                            @Override
                            public int read(byte[] to, int at, int length) throws IOException {
                                if (available() == 0) {
                                    beforeWaiting.run();
                                }
                                return super.read(to, at, length);
                            }
                        });
    }

    /** Of the line that was asked for last, from 1. */
    long number() {
        return number;
    }

    /** The next line without its end; null after the last one. */
    String next() throws IOException {
        number++;
        var line = new StringBuilder();
        while (position < limit || fill()) {
            char next = block[position++];
            if (next == '\n') {
                return text(line);
            }
            if (line.append(next).length() > maxChars) {
                throw new IllegalArgumentException("it is too long for a message");
            }
        }
        return line.isEmpty() ? null : text(line);
    }

    private boolean fill() throws IOException {
        position = 0;
        limit = limit < 0 ? limit : in.read(block);
        return limit > 0;
    }

    private static String text(StringBuilder line) {
        while (!line.isEmpty() && line.charAt(line.length() - 1) == '\r') {
            line.setLength(line.length() - 1);
        }
        String text =
                TextInput.withoutMark(line.toString()); // files that cat has joined have one each
        if (!TextInput.isValid(text) || text.indexOf(0) >= 0) {
            throw new IllegalArgumentException(
                    "it is not UTF-8 text; convert it with iconv, or send binary data with --file");
        }
        if (text.indexOf('\r') >= 0) {
            throw new IllegalArgumentException(
                    "it has a carriage return inside; end lines with LF or CR LF, or send one message with --file");
        }
        return text;
    }
}
