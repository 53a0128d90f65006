package io.apogeemq.admin.diagnosis.finding;

import java.util.Locale;

/** A diagnosis in one word, the best first. Notes do not count. */
public enum Verdict {
    HEALTHY(0),
    /** No problem was found, but some checks could not be made. */
    INCOMPLETE(3),
    WARNING(4),
    CRITICAL(5);

    private final int exitCode;

    Verdict(int exitCode) {
        this.exitCode = exitCode;
    }

    /** The exit code of mqadmin; 1 and 2 mean the same as in all commands. */
    public int exitCode() {
        return exitCode;
    }

    /** The stable name in JSON. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String text(Locale language) {
        return Sentences.in(language).text("verdict." + id());
    }
}
