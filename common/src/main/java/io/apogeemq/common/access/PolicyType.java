package io.apogeemq.common.access;

/** One of the two lists of rules that a user has. {@code toString} is RocketMQ's word for it. */
public enum PolicyType {
    CUSTOM("Custom"),
    /** Applies only where no custom rule matches. */
    DEFAULT("Default");

    private final String word;

    PolicyType(String word) {
        this.word = word;
    }

    /** Reads the word, in any case. */
    public static PolicyType parse(String word) {
        return Words.parse(values(), word, "type of policy");
    }

    @Override
    public String toString() {
        return word;
    }
}
