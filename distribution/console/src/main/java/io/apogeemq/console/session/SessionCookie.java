package io.apogeemq.console.session;

import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The cookie with a browser's token. Its name has the port, since a browser sends the cookies of a
 * host to all its ports and two consoles would replace each other's.
 *
 * <p>Threads: safe for any thread.
 */
final class SessionCookie {
    private static final int TOKEN_BYTES = 32;

    private final SecureRandom random = new SecureRandom();
    private final String name;
    private final Pattern inHeader;

    SessionCookie(int port) {
        this.name = "apogee-session-" + port;
        this.inHeader = Pattern.compile("(?:^|[;, ])" + name + "=([0-9a-f]{64})(?:$|[;, ])");
    }

    String newToken() {
        byte[] bytes = new byte[TOKEN_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    Optional<String> read(Request request) {
        return request.header("Cookie")
                .map(inHeader::matcher)
                .filter(Matcher::find)
                .map(it -> it.group(1));
    }

    /** Lax lets a link from an alert open; no GET changes anything. An empty token deletes the cookie. */
    Response set(Request request, Response response, String token) {
        return response.withHeader(
                "Set-Cookie",
                name
                        + "="
                        + token
                        + "; Path=/; HttpOnly; SameSite=Lax"
                        + (token.isEmpty() ? "; Max-Age=0" : "")
                        + (usesTls(request) ? "; Secure" : ""));
    }

    /** Also if a proxy ends TLS: the browser then names an https origin. */
    static boolean usesTls(Request request) {
        return request.isSecure()
                || request.header("Origin").filter(it -> it.startsWith("https:")).isPresent()
                || request.header("X-Forwarded-Proto").filter("https"::equals).isPresent();
    }
}
