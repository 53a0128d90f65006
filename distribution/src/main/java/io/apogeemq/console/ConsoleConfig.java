package io.apogeemq.console;

import java.util.Set;

/**
 * Where a console listens.
 *
 * @param port 0 for any free one
 * @param hosts the names under which it is reached, besides localhost and its bind address
 * @param isReadOnly whether it refuses changes even on loopback
 */
public record ConsoleConfig(String bindAddress, int port, Set<String> hosts, boolean isReadOnly) {
    public static final String LOOPBACK = "127.0.0.1";
    public static final int DEFAULT_PORT = 8280;

    public ConsoleConfig {
        hosts = Set.copyOf(hosts);
    }

    /** For this machine alone. */
    public static ConsoleConfig onLoopback(int port) {
        return new ConsoleConfig(LOOPBACK, port, Set.of(), false);
    }

    /** The same on another port. */
    public ConsoleConfig onPort(int other) {
        return new ConsoleConfig(bindAddress, other, hosts, isReadOnly);
    }
}
