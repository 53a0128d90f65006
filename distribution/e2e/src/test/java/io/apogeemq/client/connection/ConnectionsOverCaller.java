package io.apogeemq.client.connection;

import io.apogeemq.remoting.client.Caller;

/** Lets the simulation replace the sockets of a client. */
public final class ConnectionsOverCaller {
    private ConnectionsOverCaller() {}

    public static ClientConnections build(ClientConnections.Builder settings, Caller caller) {
        return settings.caller(caller).build();
    }
}
