package io.apogeemq.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request on its way through the handler, and its answer on the way to the connection.
 *
 * <p>Threads: a handler thread, then for a stream a stream thread. Compression happens there too.
 */
final class Exchange implements Runnable {
    private static final Logger log = LoggerFactory.getLogger(Exchange.class);
    private static final int MIN_GZIP_BYTES = 1024;
    private static final int GZIP_BUFFER_BYTES = 16 * 1024;

    private final HttpServer server;
    private final HttpConnection connection;
    private final Channel channel;
    private final Request request;
    private final HttpVersion version;
    private boolean keepAlive;

    Exchange(
            HttpServer server,
            HttpConnection connection,
            Channel channel,
            Request request,
            HttpVersion version,
            boolean keepAlive) {
        this.server = server;
        this.connection = connection;
        this.channel = channel;
        this.request = request;
        this.version = version;
        this.keepAlive = keepAlive;
    }

    @Override
    public void run() {
        answer(() -> server.handler().handle(request));
    }

    private void answer(Supplier<Response> handler) {
        if (!channel.isActive()) {
            request.allowance().release();
            return;
        }
        try {
            Response response = handler.get();
            if (response.body() instanceof Response.Later later) {
                await(later);
            } else if (response.body() instanceof Response.Bytes body) {
                sendWhole(response, body.bytes());
            } else if (request.method().equals("HEAD")) {
                channel.write(headOfStream(response));
                connection.finish(
                        LastHttpContent.EMPTY_LAST_CONTENT, keepAlive, request.allowance());
            } else if (!server.tryStream(() -> stream(response))) {
                throw new HttpError(
                        503,
                        server.limits().maxStreams()
                                + " streams are open, which is the limit; close one and try again");
            }
        } catch (Throwable t) { // the boundary of a handler thread
            sendError(t);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // fails only when the peer has left
    private void await(Response.Later later) {
        ChannelFutureListener cancel =
                closed -> {
                    if (later.ready().cancel(false)) {
                        request.allowance().release();
                    }
                };
        channel.closeFuture().addListener(cancel);
        later.ready()
                .thenRun(
                        () -> {
                            channel.closeFuture().removeListener(cancel);
                            if (!server.tryHandle(() -> answer(later.answer()))) {
                                sendError(HttpServer.tooManyWaiting());
                            }
                        });
    }

    /** An answer with all its bytes, as the codec takes it. */
    static FullHttpResponse whole(Response response, byte[] body) {
        var whole =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(response.status()),
                        Unpooled.wrappedBuffer(body));
        response.headers().forEach(whole.headers()::set);
        if (response.status() != 304) {
            HttpUtil.setContentLength(whole, body.length);
        }
        return whole;
    }

    private void sendWhole(Response response, byte[] body) {
        FullHttpResponse whole =
                body.length >= MIN_GZIP_BYTES && request.acceptsGzip()
                        ? whole(markedAsGzip(response), gzip(body))
                        : whole(response, body);
        HttpUtil.setKeepAlive(whole.headers(), version, keepAlive);
        Allowance allowance = request.allowance();
        allowance.release();
        if (request.method().equals("GET")) {
            allowance.take(whole.content().readableBytes());
        } else { // a change has been made, and its sender must hear that
            allowance.takeAnyway(whole.content().readableBytes());
        }
        connection.finish(whole, keepAlive, allowance);
    }

    private void sendError(Throwable failure) {
        Response problem;
        if (failure instanceof HttpError refusal) {
            problem = Response.problem(refusal.status(), refusal.getMessage());
        } else {
            log.error("an HTTP request failed path={}", request.path(), failure);
            problem = Response.problem(500, "the server failed; its log has the cause");
        }
        sendWhole(problem, ((Response.Bytes) problem.body()).bytes());
    }

    private void stream(Response response) {
        boolean gzip = response.body() instanceof Response.Streamed && request.acceptsGzip();
        var out =
                new ChunkedBody(
                        channel,
                        headOfStream(gzip ? markedAsGzip(response) : response),
                        server.limits().idleTime());
        try {
            if (response.body() instanceof Response.EventStream events) {
                events.source().run(new Events(out, request.allowance()));
            } else if (gzip) {
                writeCompressed(((Response.Streamed) response.body()).writer(), out);
            } else {
                ((Response.Streamed) response.body()).writer().writeTo(out);
            }
            out.flush();
            connection.finish(LastHttpContent.EMPTY_LAST_CONTENT, keepAlive, request.allowance());
        } catch (Throwable t) { // the boundary of a stream thread
            if (!out.abandon()) {
                sendError(t);
                return;
            }
            request.allowance().release();
            if (channel.isActive()) {
                log.warn("an HTTP stream was cut short path={}", request.path(), t);
                channel.close();
            }
        }
    }

    private HttpResponse headOfStream(Response response) {
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers().forEach(head.headers()::set);
        if (version.equals(HttpVersion.HTTP_1_0)) {
            keepAlive = false; // it has no chunks: the end of the connection ends the body
        } else {
            HttpUtil.setTransferEncodingChunked(head, true);
        }
        HttpUtil.setKeepAlive(head, keepAlive);
        return head;
    }

    private static void writeCompressed(Response.BodyWriter writer, ChunkedBody out)
            throws IOException {
        var gzip = new QuickGzip(out);
        try {
            var buffered = new BufferedOutputStream(gzip, GZIP_BUFFER_BYTES);
            writer.writeTo(
                    new FilterOutputStream(buffered) {
                        @Override
                        public void write(byte[] bytes, int offset, int length) throws IOException {
                            buffered.write(bytes, offset, length);
                        }

                        @Override
                        public void close() {
                            // A writer also closes when it fails, and that must not end the body.
                        }
                    });
            buffered.close();
        } finally {
            gzip.release();
        }
    }

    private static Response markedAsGzip(Response response) {
        return response.withHeader("Content-Encoding", "gzip")
                .withHeader("Vary", "Accept-Encoding");
    }

    private static byte[] gzip(byte[] plain) {
        var packed = new ByteArrayOutputStream(plain.length / 4);
        try (var gzip = new QuickGzip(packed)) {
            gzip.write(plain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return packed.toByteArray();
    }

    /** The fastest level: the CPU belongs to the messages. */
    private static final class QuickGzip extends GZIPOutputStream {
        QuickGzip(OutputStream out) throws IOException {
            super(out, GZIP_BUFFER_BYTES);
            def.setLevel(Deflater.BEST_SPEED);
        }

        /** Frees the native memory without ending the stream. */
        void release() {
            def.end();
        }
    }
}
