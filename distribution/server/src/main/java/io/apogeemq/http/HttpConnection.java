package io.apogeemq.http;

import io.apogeemq.remoting.tls.TlsStarted;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the requests of one connection within the limits, and has them answered one at a time.
 *
 * <p>Threads: confined to the connection's io thread, except {@link #finish} and what its server asks.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

    /** Closing while the peer still sends would reset the connection before it reads our answer. */
    private static final Duration LINGER = Duration.ofSeconds(2);

    private static final int MAX_EARLY_PARTS = 256;

    private final HttpServer server;
    private final Channel channel;
    private final InetSocketAddress peer;

    /** Parts of requests that came before their turn. */
    private final Queue<HttpObject> early = new ArrayDeque<>();

    private HttpRequest head;
    private byte[] body;
    private int bodyBytes;
    private Allowance allowance; // of the request that is arriving; null if none is
    private boolean hasDropped; // parts that found no room in early
    private volatile long idleSinceNanos = System.nanoTime();
    private boolean answering;
    private boolean refused;
    private Future<?> deadline;

    private HttpConnection(HttpServer server, Channel channel) {
        this.server = server;
        this.channel = channel;
        this.peer = (InetSocketAddress) channel.remoteAddress();
    }

    /** Makes a new channel speak HTTP. The first call loads the codec. */
    static HttpConnection attach(HttpServer server, Channel channel) {
        var decoding =
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(HttpLimits.MAX_REQUEST_LINE_BYTES)
                        .setMaxHeaderSize(HttpLimits.MAX_HEADER_BYTES)
                        .setHeadersFactory(FewHeaders.FACTORY)
                        .setTrailersFactory(FewHeaders.FACTORY);
        var connection = new HttpConnection(server, channel);
        channel.pipeline().addLast(new HttpServerCodec(decoding), connection);
        connection.closeAfter(server.limits().idleTime());
        return connection;
    }

    InetAddress peer() {
        return peer.getAddress();
    }

    /** When it began to wait for its peer; the highest value while it waits for us. */
    long idleSinceNanos() {
        return idleSinceNanos;
    }

    ChannelFuture close() {
        return channel.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
        hasDropped |=
                early.size() == MAX_EARLY_PARTS
                        || (part instanceof HttpRequest
                                && early.stream().filter(HttpRequest.class::isInstance).count()
                                        == HttpLimits.MAX_PIPELINED);
        if (part instanceof HttpObject http && !refused && !hasDropped) {
            early.add(http);
            readOn();
        } else {
            ReferenceCountUtil.release(part);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        deadline.cancel(false);
        releaseBody();
        early.forEach(ReferenceCountUtil::release);
        early.clear();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("HTTP connection failed peer={}", channel.remoteAddress(), cause);
        channel.close();
    }

    /** Sends the last part of an answer, and then takes the next request. Any thread. */
    void finish(HttpObject last, boolean keepAlive, Allowance ofAnswer) {
        channel.eventLoop().execute(() -> writeLast(last, keepAlive, ofAnswer));
    }

    private void writeLast(HttpObject last, boolean keepAlive, Allowance ofAnswer) {
        idleSinceNanos = System.nanoTime();
        closeAfter(server.limits().idleTime());
        channel.writeAndFlush(last)
                .addListener(
                        written -> {
                            ofAnswer.release();
                            if (written.isSuccess() && keepAlive) {
                                answering = false;
                                readOn();
                            } else {
                                channel.close();
                            }
                        });
    }

    private void readOn() {
        while (!answering && !refused && !early.isEmpty()) {
            HttpObject part = early.remove();
            try {
                take(part);
            } catch (HttpError e) {
                refuse(e);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        if (hasDropped && !answering && !refused) {
            channel.close();
        }
        // Reading goes on during an answer, as that is how a stream learns that its peer has left.
        channel.config().setAutoRead(refused || (early.isEmpty() && !hasDropped));
    }

    private void take(HttpObject part) {
        if (part.decoderResult().isFailure()) {
            throw malformed(part.decoderResult().cause());
        }
        if (part instanceof HttpRequest request) {
            begin(request);
        }
        if (part instanceof HttpContent content) {
            int bytes = content.content().readableBytes();
            makeRoom((long) bodyBytes + bytes);
            content.content().readBytes(body, bodyBytes, bytes);
            bodyBytes += bytes;
        }
        if (part instanceof LastHttpContent) {
            handOver();
        }
    }

    private static HttpError malformed(Throwable cause) {
        if (cause instanceof TooLongHttpLineException) {
            return new HttpError(
                    414, "a URL can have " + HttpLimits.MAX_REQUEST_LINE_BYTES + " bytes");
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return new HttpError(
                    431,
                    "a request can have "
                            + HttpLimits.MAX_HEADERS
                            + " headers of "
                            + HttpLimits.MAX_HEADER_BYTES
                            + " bytes in all");
        }
        return new HttpError(400, "this port speaks HTTP/1.1, and the request is not valid");
    }

    private void begin(HttpRequest request) {
        if (!request.uri().startsWith("/")) {
            throw new HttpError(400, "the path of a request must start with '/'");
        }
        server.checkTls(channel, request.uri());
        allowance = new Allowance(server.budget(), peer());
        body = new byte[0];
        bodyBytes = 0;
        makeRoom(HttpUtil.getContentLength(request, 0L));
        if (HttpUtil.is100ContinueExpected(request)) {
            channel.writeAndFlush(Exchange.whole(Response.empty(100), new byte[0]));
        }
        head = request;
    }

    private void makeRoom(long neededBytes) {
        int limit = server.limits().maxBodyBytes();
        if (neededBytes > limit) {
            throw new HttpError(413, "the body of a request can have " + limit + " bytes");
        }
        if (neededBytes > body.length) {
            int size = (int) Math.min(limit, Math.max(neededBytes, 2L * body.length));
            allowance.take(size - body.length);
            body = Arrays.copyOf(body, size);
        }
    }

    private void handOver() {
        Map<String, String> headers = new HashMap<>();
        for (Map.Entry<String, String> header : head.headers()) {
            headers.merge(
                    header.getKey().toLowerCase(Locale.ROOT),
                    header.getValue(),
                    (first, next) -> first + ", " + next);
        }
        var request =
                new Request(
                        head.method().name(),
                        head.uri(),
                        headers,
                        bodyBytes == body.length ? body : Arrays.copyOf(body, bodyBytes),
                        peer,
                        TlsStarted.isOn(channel),
                        allowance,
                        Map.of());
        body = null;
        var exchange =
                new Exchange(
                        server,
                        this,
                        channel,
                        request,
                        head.protocolVersion(),
                        HttpUtil.isKeepAlive(head));
        if (!server.tryHandle(exchange)) {
            throw HttpServer.tooManyWaiting();
        }
        allowance = null; // the exchange keeps the body, also if the peer leaves
        answering = true;
        idleSinceNanos = Long.MAX_VALUE;
        deadline.cancel(false);
    }

    private void refuse(HttpError error) {
        refused = true;
        releaseBody();
        Response problem = Response.problem(error.status(), error.getMessage());
        FullHttpResponse answer =
                Exchange.whole(problem, ((Response.Bytes) problem.body()).bytes());
        HttpUtil.setKeepAlive(answer, false);
        channel.writeAndFlush(answer)
                .addListener(sent -> ((DuplexChannel) channel).shutdownOutput());
        closeAfter(LINGER);
    }

    private void releaseBody() {
        if (allowance != null) {
            allowance.release();
            allowance = null;
        }
        body = null;
    }

    private void closeAfter(Duration time) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        Runnable close = channel::close;
        deadline = channel.eventLoop().schedule(close, time.toMillis(), TimeUnit.MILLISECONDS);
    }
}
