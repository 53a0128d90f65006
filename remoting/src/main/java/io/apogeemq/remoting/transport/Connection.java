package io.apogeemq.remoting.transport;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.budget.Account;
import io.apogeemq.remoting.command.RemotingCommand;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A connection to a peer. Both sides can send requests.
 *
 * <p>Threads: safe for any thread. Futures complete on the connection's io thread: callbacks must
 * not block.
 */
public interface Connection {
    /** Address of the peer. */
    InetSocketAddress remoteAddress();

    /** The same as {@code ip:port}. */
    default String remoteText() {
        return remoteAddress().getAddress().getHostAddress() + ':' + remoteAddress().getPort();
    }

    /**
     * Pays for what this connection makes the server keep.
     *
     * @param user a name that was proven; empty: the peer's address pays
     */
    default Account account(String user) {
        return Account.UNLIMITED;
    }

    /** Whether it has TLS. */
    default boolean isEncrypted() {
        return false;
    }

    /**
     * Shows a server in this process who asks, so that forwarded requests need no signature. Call on the io thread.
     *
     * @return false if this is a socket, which shows nothing
     */
    default boolean showInProcess(Credentials own) {
        return false;
    }

    /** Whether the peer is in this process, and so ends with it. */
    default boolean isInProcess() {
        return false;
    }

    /** False once the connection is closing or closed. */
    boolean isOpen();

    /** False while the peer leaves too much of what it was sent unread. */
    boolean isWritable();

    /**
     * Sends a request and returns its response, a detached command that the caller releases.
     *
     * <p>Fails with {@link RemotingException}: timed out, connection closed, or too many requests
     * in flight. The request's body is released in any case.
     */
    CompletableFuture<RemotingCommand> call(RemotingCommand request, Duration timeout);

    /** Sends a one-way request. Silently dropped if the connection is closed. */
    void oneway(RemotingCommand request);

    /**
     * The io thread of this connection. Tasks never run concurrently with its requests, and must
     * not block. Rejects tasks after the io threads are shut down.
     */
    ScheduledExecutorService ioThread();

    /**
     * Runs work that answers requests, and sends its answers together when it has returned. If it
     * throws, the connection is closed and none is sent. Call in a task of the io thread.
     */
    default void holdAnswers(Runnable work) {
        work.run();
    }

    /**
     * Takes no more requests until each such call has had its {@link #resumeReading}. What was
     * received is still handled if the connection closes meanwhile. Call on the io thread.
     */
    default void pauseReading() {}

    /** Ends one {@link #pauseReading}. Call on the io thread. */
    default void resumeReading() {}

    /** Closes the connection; requests in flight fail at once. */
    void close();
}
