package io.apogeemq.remoting.tls;

import io.apogeemq.remoting.tls.TlsServer.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Decides by the first byte whether a connection is TLS, plaintext or refused, and then leaves the
 * pipeline. It holds back writes until then, since HTTP/2 speaks first.
 *
 * <p>Threads: confined to the channel's io thread.
 */
final class FirstByte extends ChannelDuplexHandler {
    /** Closing while the peer still sends would reset the connection before it reads the alert. */
    private static final int LINGER_SECONDS = 2;

    private final TlsServer server;
    private final Protocol protocol;
    private PendingWriteQueue early; // null: nothing was written
    private boolean isRefused;

    FirstByte(TlsServer server, Protocol protocol) {
        this.server = server;
        this.protocol = protocol;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (isRefused || !(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
            ReferenceCountUtil.release(message);
        } else if (Records.isHandshake(bytes.getByte(bytes.readerIndex()))) {
            if (server.mode() == TlsMode.DISABLED) {
                refuse(ctx, bytes, "it begins with TLS, which is disabled");
                ctx.close();
            } else {
                ServerHandshake.begin(server, protocol, ctx.channel(), bytes);
            }
        } else if (server.mode() == TlsMode.ENFORCING && protocol != Protocol.HTTP) {
            refuse(ctx, bytes, "it is plaintext, and tls.server.mode is enforcing");
            askForTls(ctx);
        } else {
            if (protocol != Protocol.HTTP) {
                server.notePlaintext(ctx.channel());
            }
            leave(ctx);
            ctx.fireChannelRead(bytes);
        }
    }

    private void refuse(ChannelHandlerContext ctx, ByteBuf bytes, String reason) {
        isRefused = true;
        bytes.release();
        server.refused(ctx.channel(), reason);
    }

    private static void askForTls(ChannelHandlerContext ctx) {
        ctx.writeAndFlush(Unpooled.wrappedBuffer(Records.tlsRequired()))
                .addListener(
                        sent -> {
                            if (ctx.channel() instanceof DuplexChannel socket) {
                                socket.shutdownOutput();
                            }
                        });
        Runnable close = ctx::close;
        Future<?> timer = ctx.executor().schedule(close, LINGER_SECONDS, TimeUnit.SECONDS);
        ctx.channel().closeFuture().addListener(closed -> timer.cancel(false));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == TlsStarted.EVENT) {
            leave(ctx);
        }
        ctx.fireUserEventTriggered(event);
    }

    private void leave(ChannelHandlerContext ctx) {
        if (early != null) {
            early.removeAndWriteAll();
            ctx.flush();
        }
        ctx.pipeline().remove(this);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (early == null) {
            early = new PendingWriteQueue(ctx);
        }
        early.add(message, promise);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (early != null && !early.isEmpty()) {
            early.removeAndFailAll(new ClosedChannelException());
        }
    }
}
