package io.apogeemq.console.frame;

import io.apogeemq.common.access.IpAddress;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Request;
import io.apogeemq.http.Response;
import io.apogeemq.remoting.access.ClientAddresses;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps other web sites from using the console through its user's browser, and decides the {@link
 * Policy} of a request by where it comes from.
 *
 * <p>A site can point a name of its own at our address (DNS rebinding), so the Host must be an IP
 * address or a name that we know. It can also make the browser send us requests (CSRF), but the
 * browser then tells so in headers that no page can set. Programs like curl send none of these, and
 * need no token.
 *
 * <p>Threads: immutable.
 */
public final class Guard {
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; form-action 'self'; base-uri 'none';"
                    + " frame-ancestors 'none'";

    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[\\w.-]+)(:\\d{1,5})?");
    private static final Pattern ADDRESS = Pattern.compile("\\[.*]|\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Pattern LOOPBACK =
            Pattern.compile("localhost|\\[::1]|127(\\.\\d{1,3}){3}");

    private final Policy localPolicy;
    private final Set<String> hosts;
    private final ClientAddresses clients;

    /**
     * Creates the guard of one server.
     *
     * @param localPolicy of requests that come straight from this machine
     * @param hosts the names under which the console is reached, besides localhost
     * @param clients who may visit it without being a user
     */
    public Guard(Policy localPolicy, Set<String> hosts, ClientAddresses clients) {
        this.clients = clients;
        this.localPolicy = localPolicy;
        this.hosts =
                hosts.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toUnmodifiableSet());
    }

    /** Throws an {@link HttpError} unless the request may be handled. */
    public void check(Request request) {
        String name = hostName(request);
        if (!ADDRESS.matcher(name).matches()
                && !name.equals("localhost")
                && !hosts.contains(name)) {
            throw new HttpError(
                    421,
                    "the console does not answer to the name '"
                            + name
                            + "'; use its IP address, or start it with --hosts NAME"
                            + " (mqstandalone: --consoleHosts)");
        }
        boolean isReading = request.method().equals("GET") || request.method().equals("HEAD");
        if (!isOwn(request) && !(isReading && isFollowedLink(request))) {
            throw new HttpError(403, "the console takes no requests from other web sites");
        }
        if (!isReading && mayBeOldBrowser(request)) {
            throw new HttpError(
                    403,
                    "this request may come from another web site; a program that calls itself Mozilla must send JSON as application/json, or the header 'Sec-Fetch-Site: none'");
        }
    }

    /** The same for a visitor of a cluster that knows no users, whom only the address tells from a stranger. */
    public void requireClientAddress(Request request) {
        IpAddress from = IpAddress.of(request.peer().getAddress());
        if (!clients.contains(from)) {
            throw new HttpError(403, ClientAddresses.refusal(from, "the console"));
        }
    }

    /** A proxy in front of a console on loopback makes it reachable from elsewhere. */
    public Policy policy(Request request) {
        boolean isForwarded =
                Stream.of("Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Real-IP", "Via")
                        .anyMatch(header -> request.header(header).isPresent());
        boolean isLocal =
                !isForwarded
                        && request.peer().getAddress().isLoopbackAddress()
                        && LOOPBACK.matcher(hostName(request)).matches();
        return isLocal ? localPolicy : Policy.PUBLIC;
    }

    /** Adds the headers by which a browser confines an answer. */
    public static Response confined(Response response) {
        Response confined =
                response.withHeader("Content-Security-Policy", CONTENT_SECURITY_POLICY)
                        .withHeader("X-Content-Type-Options", "nosniff")
                        .withHeader("Referrer-Policy", "same-origin")
                        .withHeader("Cross-Origin-Resource-Policy", "same-origin");
        return confined.hasHeader("Cache-Control")
                ? confined
                : confined.withHeader("Cache-Control", "no-store");
    }

    private static String hostName(Request request) {
        Matcher host = HOST.matcher(host(request));
        if (!host.matches()) {
            throw new HttpError(400, "a request needs one valid Host header");
        }
        return host.group(1);
    }

    private static String host(Request request) {
        return request.header("Host").orElse("").toLowerCase(Locale.ROOT);
    }

    private static boolean isOwn(Request request) {
        return request.header("Sec-Fetch-Site")
                        .map(Set.of("same-origin", "none")::contains)
                        .orElse(true)
                && request.header("Origin")
                        .map(
                                it ->
                                        it.equalsIgnoreCase("http://" + host(request))
                                                || it.equalsIgnoreCase("https://" + host(request)))
                        .orElse(true);
    }

    /** One that is too old for both headers can still post a form from any site, but never JSON. */
    private static boolean mayBeOldBrowser(Request request) {
        String agent = request.header("User-Agent").orElse("");
        return request.header("Sec-Fetch-Site").isEmpty()
                && request.header("Origin").isEmpty()
                && !request.mediaType().equals("application/json")
                && agent.startsWith("Mozilla/")
                && !agent.contains("PowerShell/");
    }

    /** Links from a chat or an alert must open. */
    private static boolean isFollowedLink(Request request) {
        return request.header("Sec-Fetch-Dest").orElse("").equals("document");
    }
}
