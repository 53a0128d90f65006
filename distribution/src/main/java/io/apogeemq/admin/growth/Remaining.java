package io.apogeemq.admin.growth;

/**
 * What a step still waits for.
 *
 * @param count of messages or the like, from which the time left is estimated; 0: the wait is over
 * @param words for example "1200 of 5000 messages are not copied yet"
 */
public record Remaining(long count, String words) {
    public static final Remaining NOTHING = new Remaining(0, "nothing");

    public boolean isNothing() {
        return count <= 0;
    }
}
