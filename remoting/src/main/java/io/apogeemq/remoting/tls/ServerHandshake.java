package io.apogeemq.remoting.tls;

import io.apogeemq.remoting.tls.TlsServer.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads an accepted connection through its handshake, as the first handler. It has Netty's handler
 * made on the thread {@code tls}, and runs that handler's tasks there. Netty would buffer without
 * limit while a task waits, so this stops reading then.
 *
 * <p>Threads: confined to the channel's io thread, except for {@link #waitsForPeer} and {@link #fail}.
 */
final class ServerHandshake extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(ServerHandshake.class);
    private static final int MAX_WAITING_BYTES = 16 * 1024;

    private final TlsServer server;
    private final Channel channel;
    private final AtomicInteger tasks = new AtomicInteger(); // on the thread tls
    private final Queue<ByteBuf> early = new ArrayDeque<>(); // before Netty's handler is there
    private ChannelHandlerContext context;
    private SslHandler handler; // null: being made
    private int waitingBytes;
    private boolean isPaused;

    private ServerHandshake(TlsServer server, Channel channel) {
        this.server = server;
        this.channel = channel;
    }

    /** Takes over a channel and its first bytes. */
    static void begin(TlsServer server, Protocol protocol, Channel channel, ByteBuf first) {
        var handshake = new ServerHandshake(server, channel);
        handshake.early.add(first);
        channel.pipeline().addFirst(handshake);
        ServerHandshake ending = server.handshakes().add(handshake);
        if (ending != null) {
            ending.fail("too many TLS handshakes are unfinished");
        }
        handshake.offLoad(() -> handshake.makeHandler(protocol));
    }

    static boolean hasPeerCertificate(Channel channel) {
        try {
            SslHandler handler = channel.pipeline().get(SslHandler.class);
            return handler != null
                    && handler.engine().getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    boolean waitsForPeer() {
        return tasks.get() == 0;
    }

    void fail(String reason) {
        server.refused(channel, reason);
        channel.close();
    }

    private void offLoad(Runnable task) {
        tasks.incrementAndGet();
        if (!server.tryExecute(() -> run(task))) {
            fail("too many TLS handshakes are waiting");
        }
    }

    private void run(Runnable task) {
        try {
            if (channel.isActive()) {
                task.run();
            }
            channel.eventLoop().execute(this::taskEnded);
        } catch (RejectedExecutionException e) {
            log.debug("the io threads were shut down during a handshake", e);
        } catch (TlsException e) {
            fail(e.getMessage());
        } catch (RuntimeException | Error e) {
            channel.close();
            throw e;
        }
    }

    private void makeHandler(Protocol protocol) {
        SslHandler made =
                server.contexts().get(protocol).newHandler(channel.alloc(), this::offLoad);
        made.setHandshakeTimeoutMillis(server.handshakeTimeout().toMillis());
        channel.eventLoop().execute(() -> install(made));
    }

    private void install(SslHandler made) {
        if (!channel.isActive()) {
            ReferenceCountUtil.release(made.engine());
            return;
        }
        handler = made;
        made.handshakeFuture().addListener(done -> ended(done.cause()));
        channel.pipeline().addAfter(context.name(), TlsStarted.HANDLER, made);
        context.fireUserEventTriggered(TlsStarted.EVENT);
        for (ByteBuf bytes; (bytes = early.poll()) != null; ) {
            context.fireChannelRead(bytes);
        }
        channelReadComplete(context);
    }

    private void taskEnded() {
        if (tasks.decrementAndGet() == 0) {
            resume();
        }
    }

    private void resume() {
        waitingBytes = 0;
        if (isPaused) {
            isPaused = false;
            channel.config().setAutoRead(true);
            context.fireChannelReadComplete();
        }
    }

    /**
     * @param failure null: none
     */
    private void ended(Throwable failure) {
        if (failure == null) {
            channel.pipeline().remove(this);
        } else if (!(failure instanceof ClosedChannelException)) {
            server.refused(channel, Failures.ofServer(failure));
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (!waitsForPeer()) {
            waitingBytes += bytes.readableBytes();
            if (waitingBytes > MAX_WAITING_BYTES) {
                isPaused = true;
                channel.config().setAutoRead(false);
            }
        }
        if (handler == null) {
            early.add(bytes);
        } else {
            ctx.fireChannelRead(bytes);
        }
    }

    /** Not passed on while paused: the handlers behind would ask for more. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (handler != null && !isPaused) {
            ctx.fireChannelReadComplete();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        server.handshakes().remove(this);
        if (!channel.isActive()) {
            early.forEach(ByteBuf::release);
            early.clear();
        }
    }
}
