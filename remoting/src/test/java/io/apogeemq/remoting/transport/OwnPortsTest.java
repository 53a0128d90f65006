package io.apogeemq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

/** Connects to no socket. */
@Live
class OwnPortsTest {
    private static final int PORT = 10911;

    private final OwnPorts ports = new OwnPorts();

    @Test
    void aPortOnAllAddressesIsReachedByLoopbackAndByTheOwnHost() {
        listenOn("0.0.0.0");
        assertTrue(isOwn("127.0.0.1", "127.0.0.1", PORT));
        assertFalse(isOwn("mq1", "192.0.2.1", PORT));

        ports.setOwnHost("mq1");

        assertTrue(isOwn("mq1", "192.0.2.1", PORT));
        assertFalse(isOwn("mq1", "192.0.2.1", PORT + 1));
        assertFalse(isOwn("mq2", "192.0.2.2", PORT));
    }

    @Test
    void aPortOnOneAddressIsReachedOnlyThere() {
        listenOn("127.0.0.2");
        ports.setOwnHost("mq1");

        assertTrue(isOwn("127.0.0.2", "127.0.0.2", PORT));
        assertFalse(isOwn("127.0.0.1", "127.0.0.1", PORT));
        assertFalse(isOwn("mq1", "192.0.2.1", PORT));
    }

    @Test
    void aPortIsKnownFromTheMomentAtWhichItIsBound() {
        try (var loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO)) {
            for (int round = 0; round < 500; round++) {
                ChannelFuture bound =
                        Channels.listen(
                                loops,
                                new InetSocketAddress("127.0.0.1", 0),
                                ConnectionOptions.DEFAULT,
                                any -> new IdleReceiver());
                Channel listening = bound.syncUninterruptibly().channel();
                var address = (InetSocketAddress) listening.localAddress();

                assertTrue(
                        loops.ownPorts().channelTo("127.0.0.1", address).isPresent(),
                        "in round " + round);
                listening.close().syncUninterruptibly();
            }
        }
    }

    private void listenOn(String address) {
        ports.add(
                new EmbeddedChannel() {
                    @Override
                    public SocketAddress localAddress() {
                        return new InetSocketAddress(address, PORT);
                    }
                },
                accepted -> {});
    }

    private boolean isOwn(String host, String resolved, int port) {
        return ports.channelTo(host, new InetSocketAddress(resolved, port)).isPresent();
    }
}
