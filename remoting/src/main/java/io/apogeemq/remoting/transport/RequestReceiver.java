package io.apogeemq.remoting.transport;

import io.apogeemq.remoting.command.RemotingCommand;

/** Receives requests and connection events. */
public interface RequestReceiver {
    /**
     * Called for each request on the connection's io thread; must not block. The request is valid
     * until this returns. Its answer may depend on staged work, see {@link #publish}.
     */
    void onRequest(RemotingCommand request, ChannelConnection connection);

    /**
     * Publishes the work staged on this io thread. Called after all requests of a read and before
     * their answers are sent; if it throws, they are dropped and the connection is closed.
     */
    void publish();

    /** A connection was opened. Called on its io thread. */
    void onOpen(ChannelConnection connection);

    /** A connection was closed, for whatever reason. Called once, on its io thread. */
    void onClose(ChannelConnection connection);

    /** A connection is closed for a frame that is too large or malformed. Called on its io thread. */
    default void onBadFrame(ChannelConnection connection, boolean isFirst, String problem) {}
}
