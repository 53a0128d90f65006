package io.apogeemq.common.access;

/** What a rule says. {@code toString} is RocketMQ's word for it. */
public enum Decision {
    /** First, because it wins between rules of equal rank. */
    DENY("Deny"),
    ALLOW("Allow");

    private final String word;

    Decision(String word) {
        this.word = word;
    }

    /** Reads the word, in any case. */
    public static Decision parse(String word) {
        return Words.parse(values(), word, "decision");
    }

    @Override
    public String toString() {
        return word;
    }
}
