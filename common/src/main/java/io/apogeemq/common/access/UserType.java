package io.apogeemq.common.access;

/** Whether rules apply to a user. {@code toString} is RocketMQ's word for it. */
public enum UserType {
    /** May do everything. */
    SUPER("Super"),
    NORMAL("Normal");

    private final String word;

    UserType(String word) {
        this.word = word;
    }

    /** Reads the word, in any case. */
    public static UserType parse(String word) {
        return Words.parse(values(), word, "type of user");
    }

    @Override
    public String toString() {
        return word;
    }
}
