package io.apogeemq.admin.pipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.UsageProblem;
import java.util.Arrays;
import java.util.Optional;
import org.apache.commons.cli.Option;

/** Refuses the text that Java would change in silence. */
final class StrictText {
    private static final char REPLACEMENT = 0xFFFD;

    private StrictText() {}

    /** Empty if the bytes are not valid. */
    static Optional<String> decode(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return text.indexOf(REPLACEMENT) < 0 || Arrays.equals(bytes, text.getBytes(UTF_8))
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
