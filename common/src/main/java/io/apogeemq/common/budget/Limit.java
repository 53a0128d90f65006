package io.apogeemq.common.budget;

/**
 * Whose limit is met. A user may take three quarters of what all others leave free, and a connection
 * two thirds of what the user's other connections leave of that. So a connection gets half at most, and
 * a newcomer finds room.
 */
public enum Limit {
    CONNECTION,
    USER,
    SERVER;

    /** All three numbers are as they would be after the request. */
    static Limit passedOrNull(long free, long ofUser, long ofConnection) {
        if (free < 0) {
            return SERVER;
        }
        long freeOfUser = (3 * free - ofUser) / 4;
        if (ofUser > 3 * free) {
            return USER;
        }
        return ofConnection > 2 * freeOfUser ? CONNECTION : null;
    }
}
