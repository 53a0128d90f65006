package io.apogeemq.admin.diagnosis.finding;

import java.time.Duration;
import java.util.Locale;

/** How urgent a finding is, the least urgent first. */
public enum Severity {
    /** Worth knowing, and often intended. */
    NOTE,
    /** Needs attention soon. */
    WARNING,
    /** Messages do not flow, or are about to be lost. */
    CRITICAL;

    /** An event is a warning for a day, and then a note. */
    public static Severity ofEvent(Duration age) {
        return age.toDays() < 1 ? WARNING : NOTE;
    }

    /** The stable name in JSON. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String text(Locale language) {
        return Sentences.in(language).text("severity." + id());
    }
}
