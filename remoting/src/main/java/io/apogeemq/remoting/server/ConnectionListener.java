package io.apogeemq.remoting.server;

import io.apogeemq.remoting.transport.Connection;

/** Notified when connections open and close, on the connection's io thread; must not block. */
public interface ConnectionListener {
    /** Does nothing. */
    ConnectionListener NONE = closed -> {};

    /** A peer connected. */
    default void onOpen(Connection connection) {}

    /** A connection was closed, for whatever reason; called once per connection. */
    void onClose(Connection connection);
}
