package io.apogeemq.console;

import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.tls.TlsSettings;
import java.util.Set;

/**
 * Where a console listens.
 *
 * @param port 0 for any free one
 * @param hosts the names under which it is reached, besides localhost and its bind address
 * @param isReadOnly whether it refuses changes even on loopback
 * @param tls of its port, and of its connections to the cluster
 * @param clients who may visit it while the cluster knows no users
 */
public record ConsoleConfig(
        String bindAddress,
        int port,
        Set<String> hosts,
        boolean isReadOnly,
        TlsSettings tls,
        ClientAddresses clients) {
    public static final String LOOPBACK = "127.0.0.1";
    public static final int DEFAULT_PORT = 8280;

    public ConsoleConfig {
        hosts = Set.copyOf(hosts);
    }

    /** With the default settings of TLS and of clients. */
    public ConsoleConfig(String bindAddress, int port, Set<String> hosts, boolean isReadOnly) {
        this(bindAddress, port, hosts, isReadOnly, TlsSettings.DEFAULT, ClientAddresses.USUAL);
    }

    /** For this machine alone. */
    public static ConsoleConfig onLoopback(int port) {
        return new ConsoleConfig(LOOPBACK, port, Set.of(), false);
    }

    /** The same on another port. */
    public ConsoleConfig onPort(int other) {
        return new ConsoleConfig(bindAddress, other, hosts, isReadOnly, tls, clients);
    }

    public ConsoleConfig withTls(TlsSettings other) {
        return new ConsoleConfig(bindAddress, port, hosts, isReadOnly, other, clients);
    }

    public ConsoleConfig serving(ClientAddresses others) {
        return new ConsoleConfig(bindAddress, port, hosts, isReadOnly, tls, others);
    }
}
