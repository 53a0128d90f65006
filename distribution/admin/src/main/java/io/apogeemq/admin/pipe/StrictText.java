package io.apogeemq.admin.pipe;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.UsageProblem;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.cli.Option;

/** Refuses the text that Java would change in silence. */
final class StrictText {
    private static final char REPLACEMENT = 0xFFFD;

    private StrictText() {}

    /** Empty if the bytes are not valid. */
    static Optional<String> decode(byte[] bytes, int length, Charset charset) {
        String text = new String(bytes, 0, length, charset);
        if (text.indexOf(REPLACEMENT) < 0) {
            return Optional.of(text);
        }
        byte[] again = text.getBytes(charset);
        return Arrays.equals(bytes, 0, length, again, 0, again.length)
                ? Optional.of(text)
                : Optional.empty();
    }

    /** The JVM decodes its arguments by the locale. */
    static void requireDecoded(Arguments arguments) {
        for (Option option : arguments.line().getOptions()) {
            if (option.getValuesList().stream().anyMatch(it -> it.indexOf(REPLACEMENT) >= 0)) {
                throw new UsageProblem(
                        "--%s has characters that this locale can't read; set LC_ALL to a UTF-8 locale that 'locale -a' lists"
                                .formatted(option.getLongOpt()));
            }
        }
    }
}
