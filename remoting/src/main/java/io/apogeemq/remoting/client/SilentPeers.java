package io.apogeemq.remoting.client;

import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.transport.ChannelConnection;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections whose peer is gone without TCP noticing: its host lost power, or a firewall
 * dropped the connection. The next request opens a new one.
 *
 * <p>A request timeout triggers the check. Since the peer may just be slow, it gets a probe, which
 * every server answers at once. If no byte arrives within the timeout, the connection is closed.
 * Successful writes prove nothing: the kernel accepts them for a dead peer too.
 *
 * <p>Threads: safe for any thread; each check runs on the io thread of its connection.
 */
final class SilentPeers {
    private static final Logger log = LoggerFactory.getLogger(SilentPeers.class);

    /** An unknown request code: servers answer "not supported" and do nothing else. */
    private static final int PROBE_CODE = 0;

    private final Duration timeout;
    private final Set<ChannelConnection> underCheck = ConcurrentHashMap.newKeySet();

    SilentPeers(Duration timeout) {
        this.timeout = timeout;
    }

    /** Call when a request on this connection timed out. */
    void check(ChannelConnection connection) {
        if (!underCheck.add(connection)) {
            return;
        }
        try {
            connection.ioThread().execute(() -> probe(connection));
        } catch (RejectedExecutionException e) { // the io threads are shut down
            underCheck.remove(connection);
        }
    }

    private void probe(ChannelConnection connection) {
        long readsBefore = connection.reads();
        connection.send(RemotingCommand.request(PROBE_CODE));
        connection
                .ioThread()
                .schedule(
                        () -> {
                            underCheck.remove(connection);
                            if (connection.isOpen() && connection.reads() == readsBefore) {
                                log.warn(
                                        "closing the connection to a silent peer peer={}"
                                                + " silentMillis={}",
                                        connection.remoteAddress(),
                                        timeout.toMillis());
                                connection.close();
                            }
                        },
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS);
    }
}
