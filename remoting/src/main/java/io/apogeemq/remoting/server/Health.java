package io.apogeemq.remoting.server;

/**
 * What a supervisor should know about a server.
 *
 * @param isAlive false if only a restart helps
 * @param isReady whether it serves, so that the next server may be restarted
 * @param reason why it is not alive or not ready; otherwise what it is doing
 */
public record Health(boolean isAlive, boolean isReady, String reason) {
    public static Health ready(String state) {
        return new Health(true, true, state);
    }

    public static Health notReady(String reason) {
        return new Health(true, false, reason);
    }

    public static Health failed(String reason) {
        return new Health(false, false, reason);
    }

    /** The health of a process with both servers: that of the worse one, or of both if equal. */
    public Health and(Health other) {
        if (isAlive != other.isAlive) {
            return isAlive ? other : this;
        }
        if (isReady != other.isReady) {
            return isReady ? other : this;
        }
        return reason.equals(other.reason)
                ? this
                : new Health(isAlive, isReady, reason + "; " + other.reason);
    }
}
