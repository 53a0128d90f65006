package io.apogeemq.remoting.server;

import java.time.Duration;

/** Answers the requests that arrive at its ports. Over sockets this is a {@link RemotingServer}. */
public interface Server extends AutoCloseable {
    /** Opens the ports. */
    void start();

    /** Goes on with other processors, also for the open connections. */
    void serve(ProcessorTable processors, ConnectionListener listener);

    /** Accepts no more connections, and waits until the requests in flight are answered. */
    void drain(Duration timeout);

    /** Closes all ports and connections. */
    @Override
    void close();
}
