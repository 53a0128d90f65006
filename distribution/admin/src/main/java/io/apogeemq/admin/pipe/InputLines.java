package io.apogeemq.admin.pipe;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;

/**
 * The lines of a stream, in bounded memory. It is UTF-8, unless it has the byte order mark of UTF-16, as PowerShell writes it.
 *
 * <p>Errors: {@link IllegalArgumentException} for a line that is too long or no text.
 */
final class InputLines {
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    private final InputStream in;
    private final int maxBytes;
    private final Runnable beforeWaiting;
    private final byte[] block = new byte[64 * 1024];
    private int position;
    private int limit; // negative at the end, since a terminal would be asked again
    private byte[] line = new byte[256];
    private int length;
    private Charset charset = UTF_8;
    private byte[] lineFeed = {'\n'};
    private long number;

    /** @param beforeWaiting runs whenever the stream has nothing ready */
    InputLines(InputStream in, int maxBytes, Runnable beforeWaiting) {
        this.in = in;
        this.maxBytes = maxBytes;
        this.beforeWaiting = beforeWaiting;
    }

    /** Of the line that was asked for last, from 1. */
    long number() {
        return number;
    }

    /** The next line without its end; null after the last one. */
    String next() throws IOException {
        number++;
        length = 0;
        while (position < limit || fill()) {
            append(block[position++]);
            if (number == 1 && length == 2) {
                detectCharset();
            }
            if (isComplete()) {
                length -= lineFeed.length;
                return text();
            }
        }
        return length == 0 ? null : text();
    }

    private boolean fill() throws IOException {
        if (limit >= 0) {
            if (in.available() == 0) {
                beforeWaiting.run();
            }
            position = 0;
            limit = in.read(block);
        }
        return limit > 0;
    }

    private void append(byte next) {
        if (length == maxBytes) {
            throw new IllegalArgumentException("it is too long for a message");
        }
        if (length == line.length) {
            line = Arrays.copyOf(line, Math.min(maxBytes, 2 * length));
        }
        line[length++] = next;
    }

    private void detectCharset() {
        for (Charset wide : List.of(UTF_16LE, UTF_16BE)) {
            if (new String(line, 0, 2, wide).charAt(0) == BYTE_ORDER_MARK) {
                charset = wide;
                lineFeed = "\n".getBytes(wide);
            }
        }
    }

    private boolean isComplete() {
        int width = lineFeed.length;
        return line[length - 1] == lineFeed[width - 1]
                && length % width == 0
                && line[length - width] == lineFeed[0];
    }

    private String text() {
        String text = StrictText.decode(line, length, charset).orElse(null);
        if (text == null || text.indexOf(0) >= 0) {
            throw new IllegalArgumentException(
                    "it is not %s text; convert it with iconv, or send binary data with --file"
                            .formatted(charset));
        }
        // Files that cat has joined have a mark each.
        int begin = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? 1 : 0;
        int end = text.length();
        while (end > begin && text.charAt(end - 1) == '\r') {
            end--;
        }
        String content = text.substring(begin, end);
        if (content.indexOf('\r') >= 0) {
            throw new IllegalArgumentException(
                    "it has a carriage return inside; end lines with LF or CR LF, or send one message with --file");
        }
        return content;
    }
}
