package io.apogeemq.http;

import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** A whole HTTP request. Immutable, as long as nobody writes into its body. */
public final class Request {
    private final String method;
    private final String target;
    private final Map<String, String> headers;
    private final byte[] body;
    private final InetSocketAddress peer;
    private final boolean isSecure;
    private final Allowance allowance;
    private final Map<String, String> pathParameters;

    /** The names of the headers are in lower case. */
    Request(
            String method,
            String target,
            Map<String, String> headers,
            byte[] body,
            InetSocketAddress peer,
            boolean isSecure,
            Allowance allowance,
            Map<String, String> pathParameters) {
        this.method = method;
        this.target = target;
        this.headers = headers;
        this.body = body;
        this.peer = peer;
        this.isSecure = isSecure;
        this.allowance = allowance;
        this.pathParameters = pathParameters;
    }

    /** As it was sent, such as {@code GET}. */
    public String method() {
        return method;
    }

    /** Path and query as they were sent, with their escapes. */
    public String target() {
        return target;
    }

    /** The path as it was sent, with its escapes. */
    public String path() {
        int end = target.indexOf('?');
        return end < 0 ? target : target.substring(0, end);
    }

    /** The decoded value of {@code {name}} in the pattern of the route. */
    public String pathParameter(String name) {
        String value = pathParameters.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the route has no parameter '" + name + "'");
        }
        return value;
    }

    /** All parameters of the path, decoded. */
    public Map<String, String> pathParameters() {
        return pathParameters;
    }

    /** Parses the query. */
    public Parameters query() {
        int start = target.indexOf('?');
        return Parameters.parse(start < 0 ? "" : target.substring(start + 1));
    }

    /** Parses the body as a form. */
    public Parameters form() {
        return Parameters.parse(new String(body, StandardCharsets.UTF_8));
    }

    /** The value of a header; several are joined by commas. */
    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }

    /** The type of the body in lower case and without parameters; empty if there is none. */
    public String mediaType() {
        return header("Content-Type").orElse("").split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    /** The body, not a copy. */
    public byte[] body() {
        return body;
    }

    /** The other end of the connection. */
    public InetSocketAddress peer() {
        return peer;
    }

    /** Whether it came over TLS. */
    public boolean isSecure() {
        return isSecure;
    }

    /** What this request may keep in memory. */
    public Allowance allowance() {
        return allowance;
    }

    /** The decoded parts between the slashes of the path. */
    List<String> segments() {
        List<String> segments = new ArrayList<>();
        for (String segment : path().substring(1).split("/", -1)) {
            try {
                // Only a query writes a space as '+'.
                segments.add(
                        URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8));
            } catch (IllegalArgumentException e) {
                throw new HttpError(400, "the path has a bad escape; write '%' as %25");
            }
        }
        return segments;
    }

    boolean acceptsGzip() {
        for (String coding : header("Accept-Encoding").orElse("").split(",", -1)) {
            String compact = coding.replace(" ", "").toLowerCase(Locale.ROOT);
            if (compact.equals("gzip") || compact.matches("gzip;q=(1.*|0\\.0*[1-9].*)")) {
                return true;
            }
        }
        return false;
    }

    Request withPathParameters(Map<String, String> parameters) {
        return new Request(
                method, target, headers, body, peer, isSecure, allowance, Map.copyOf(parameters));
    }
}
