package io.apogeemq.broker;

/**
 * What a supervisor should know about a broker.
 *
 * <p>Only the broker's own state counts. If a lost name server, a lost master or a full disk made it
 * unready, it would be taken away from the consumers that it can still serve.
 *
 * @param isAlive false if only a restart helps
 * @param isReady whether it has its role and its data, so that the next broker may be restarted
 * @param reason why it is not alive or not ready; otherwise what it is doing
 */
public record BrokerHealth(boolean isAlive, boolean isReady, String reason) {
    static BrokerHealth ready(String state) {
        return new BrokerHealth(true, true, state);
    }

    static BrokerHealth notReady(String reason) {
        return new BrokerHealth(true, false, reason);
    }

    static BrokerHealth failed(String reason) {
        return new BrokerHealth(false, false, reason);
    }
}
