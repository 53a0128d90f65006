package io.apogeemq.admin.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Optional;

/** Refuses the text that Java would change in silence. */
public final class StrictText {
    /** What Java puts in place of bytes that it can't decode. */
    public static final char REPLACEMENT = 0xFFFD;

    private StrictText() {}

    /** Empty if the bytes are not valid. */
    public static Optional<String> decode(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return text.indexOf(REPLACEMENT) < 0 || Arrays.equals(bytes, text.getBytes(UTF_8))
                ? Optional.of(text)
                : Optional.empty();
    }
}
