package io.apogeemq.common.access;

import static java.util.stream.Collectors.joining;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.Arrays;

/** Reads the words of the model, and quotes wrong ones. */
final class Words {
    private static final int MAX_QUOTED_CHARS = 80;

    private Words() {}

    /** The constant whose {@code toString} is this text, in any case. */
    static <E extends Enum<E>> E parse(E[] constants, String text, String what) {
        for (E constant : constants) {
            if (constant.toString().equalsIgnoreCase(text.strip())) {
                return constant;
            }
        }
        String choices = Arrays.stream(constants).map(E::toString).collect(joining(", "));
        throw invalid(quote(text) + " is no " + what + ": use one of " + choices);
    }

    static String quote(String text) {
        String shown =
                text.length() > MAX_QUOTED_CHARS
                        ? text.substring(0, MAX_QUOTED_CHARS) + "..."
                        : text;
        return "'" + shown.replaceAll("[\\p{Cc}\\p{Cf}]", "?") + "'";
    }

    /** Whether the text has only visible characters. */
    static boolean isVisible(String text) {
        return text.codePoints()
                .noneMatch(
                        c ->
                                Character.isISOControl(c)
                                        || Character.isSpaceChar(c)
                                        || Character.getType(c) == Character.FORMAT
                                        || Character.getType(c) == Character.SURROGATE);
    }

    static MqException invalid(String message) {
        return new MqException(ErrorCategory.CALLER, message);
    }
}
