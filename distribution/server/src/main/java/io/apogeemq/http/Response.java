package io.apogeemq.http;

import io.apogeemq.remoting.json.JsonBody;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The answer to a request: bytes, a streamed body, or server-sent events. Immutable. */
public final class Response {
    /** Writes a body of any size. */
    @FunctionalInterface
    public interface BodyWriter {
        /**
         * Writes the body; {@code out} is buffered, and blocks while the peer is behind. An
         * exception before the first 32 KiB or a flush becomes an error status. A later one cuts
         * the connection, so that the peer knows that the body is incomplete.
         */
        void writeTo(OutputStream out) throws IOException;
    }

    /** Sends events until it returns. */
    @FunctionalInterface
    public interface EventSource {
        /** Runs on a thread of its own. It should return when {@link Events#pause} is false. */
        void run(Events events) throws IOException;
    }

    /** What follows the headers. */
    sealed interface Body {}

    @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy
    record Bytes(byte[] bytes) implements Body {}

    record Streamed(BodyWriter writer) implements Body {}

    record EventStream(EventSource source) implements Body {}

    record Later(CompletableFuture<?> ready, Supplier<Response> answer) implements Body {}

    private final int status;
    private final Map<String, String> headers;
    private final Body body;

    private Response(int status, Map<String, String> headers, Body body) {
        this.status = status;
        this.headers = headers;
        this.body = body;
    }

    /** A body that is known. The array is not copied. */
    public static Response bytes(int status, String contentType, byte[] body) {
        return new Response(status, Map.of("Content-Type", contentType), new Bytes(body));
    }

    /** Plain text. */
    public static Response text(int status, String text) {
        return bytes(status, "text/plain; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    /** No body. */
    public static Response empty(int status) {
        return new Response(status, Map.of(), new Bytes(new byte[0]));
    }

    /** Sends a browser on to another URL, with GET. */
    public static Response redirect(String location) {
        return empty(303).withHeader("Location", location);
    }

    /** An error in the form of RFC 9457. */
    public static Response problem(int status, String detail) {
        String title = HttpResponseStatus.valueOf(status).reasonPhrase();
        JsonBody problem =
                out ->
                        out.beginObject()
                                .member("title", title)
                                .member("status", status)
                                .member("detail", detail)
                                .endObject();
        return bytes(status, "application/problem+json", problem.toJson());
    }

    /** Status 200, with a body that is written while it is sent. */
    public static Response streamed(String contentType, BodyWriter writer) {
        return new Response(200, Map.of("Content-Type", contentType), new Streamed(writer));
    }

    /** Status 200, with server-sent events. */
    public static Response events(EventSource source) {
        return new Response(
                200,
                Map.of("Content-Type", "text/event-stream", "Cache-Control", "no-store"),
                new EventStream(source));
    }

    /**
     * Stands for the answer that a handler thread makes once the future is complete. No thread waits
     * meanwhile. If the peer leaves, the future is cancelled.
     */
    public static <T> Response after(CompletableFuture<T> ready, Function<T, Response> answer) {
        return new Response(200, Map.of(), new Later(ready, () -> answer.apply(ready.join())));
    }

    /** A copy with this header, in place of one of the same name. */
    public Response withHeader(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new Response(status, more, body);
    }

    /** A copy whose streamed body, if it has one, fails with the errors that this function chooses. */
    public Response withStreamErrors(Function<RuntimeException, HttpError> translate) {
        if (!(body instanceof Streamed streamed)) {
            return this;
        }
        BodyWriter translated =
                out -> {
                    try {
                        streamed.writer().writeTo(out);
                    } catch (UncheckedIOException peerIsGone) {
                        throw peerIsGone.getCause();
                    } catch (RuntimeException e) {
                        throw translate.apply(e);
                    }
                };
        return new Response(status, headers, new Streamed(translated));
    }

    /** The HTTP status. */
    public int status() {
        return status;
    }

    /** Whether a header was set, under exactly this name. */
    public boolean hasHeader(String name) {
        return headers.containsKey(name);
    }

    Map<String, String> headers() {
        return headers;
    }

    Body body() {
        return body;
    }
}
