package io.apogeemq.admin.diagnosis.finding;

import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.logging.ControlCharacters;
import java.util.List;
import java.util.stream.Collectors;

/** Writes a command line for a POSIX shell in which every word stays one literal word. */
public final class ShellWords {

    private ShellWords() {}

    public static String line(List<String> words) {
        return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
    }

    /** Control characters are spelled out: a terminal would act on them even inside quotes. */
    private static String quoted(String word) {
        return ShellQuoting.word(ControlCharacters.escape(word));
    }
}
