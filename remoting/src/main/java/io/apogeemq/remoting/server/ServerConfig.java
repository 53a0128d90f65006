package io.apogeemq.remoting.server;

import io.apogeemq.remoting.transport.ConnectionOptions;
import java.util.List;

/**
 * Addresses and limits of a server.
 *
 * @param bindAddress local address, {@code 0.0.0.0} for all
 * @param ports ports to listen on; 0 for any free port
 * @param maxConnections limit for all servers of the process; further ones serve only
 *     administrators
 */
public record ServerConfig(
        String bindAddress, List<Integer> ports, int maxConnections, ConnectionOptions connection) {

    public ServerConfig {
        ports = List.copyOf(ports);
        if (ports.isEmpty() || maxConnections <= 0) {
            throw new IllegalArgumentException(
                    "a server needs a port and room for connections; got ports "
                            + ports
                            + " and "
                            + maxConnections
                            + " connections");
        }
    }

    /** All addresses, one port, default limits. */
    public static ServerConfig onPort(int port) {
        return of("0.0.0.0", List.of(port));
    }

    /** With default limits. */
    public static ServerConfig of(String bindAddress, List<Integer> ports) {
        return new ServerConfig(
                bindAddress, ports, ConnectionLimit.ofThisProcess(), ConnectionOptions.DEFAULT);
    }
}
