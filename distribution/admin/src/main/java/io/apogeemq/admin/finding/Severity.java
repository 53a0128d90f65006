package io.apogeemq.admin.finding;

import java.util.Locale;

/** How urgent a finding is, the least urgent first. */
public enum Severity {
    /** Worth knowing, and often intended. */
    NOTE,
    /** Needs attention soon. */
    WARNING,
    /** Messages do not flow, or are about to be lost. */
    CRITICAL;

    /** The stable name in JSON. */
    public String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String text(Locale language) {
        return Sentences.in(language).text("severity." + id());
    }
}
