package io.apogeemq.remoting.client;

import io.apogeemq.remoting.tls.ClientTls;
import io.apogeemq.remoting.transport.ConnectionOptions;
import java.time.Duration;

/**
 * How a client connects.
 *
 * @param connectTimeout how long opening a connection may take
 * @param silenceTimeout how long a peer with an unanswered request may stay silent before its
 *     connection is closed
 */
public record ClientConfig(
        Duration connectTimeout,
        Duration silenceTimeout,
        ConnectionOptions connection,
        ClientTls tls) {
    /** Three seconds to connect, five seconds of silence, default limits, plaintext. */
    public static final ClientConfig DEFAULT =
            new ClientConfig(
                    Duration.ofSeconds(3), Duration.ofSeconds(5), ConnectionOptions.DEFAULT);

    /** In plaintext. */
    public ClientConfig(
            Duration connectTimeout, Duration silenceTimeout, ConnectionOptions connection) {
        this(connectTimeout, silenceTimeout, connection, ClientTls.OFF);
    }

    public ClientConfig withTls(ClientTls other) {
        return new ClientConfig(connectTimeout, silenceTimeout, connection, other);
    }
}
