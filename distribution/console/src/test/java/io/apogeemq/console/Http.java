package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.MissedDeadline;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Calls a console as a program does. Headers are given as name, value, name, value. */
public record Http(String base, List<String> always) {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();

    /** Every answer of the API that a test gets is checked against it. */
    private static final Optional<OpenApiFile> OPEN_API =
            Files.exists(OpenApiFile.PATH) ? Optional.of(new OpenApiFile()) : Optional.empty();

    public Http(String base) {
        this(base, List.of());
    }

    /** With one more header in every request. */
    public Http with(String name, String value) {
        return new Http(base, Stream.concat(always.stream(), Stream.of(name, value)).toList());
    }

    /** As {@code curl -u} does. */
    public Http as(Credentials user) {
        byte[] pair = (user.accessKey() + ":" + user.secretKey()).getBytes(StandardCharsets.UTF_8);
        return with("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    /** Posts the form of the sign-in. */
    public HttpResponse<String> signIn(Credentials user, String... headers) {
        return post(
                "/sign-in",
                "name="
                        + URLEncoder.encode(user.accessKey(), StandardCharsets.UTF_8)
                        + "&password="
                        + URLEncoder.encode(user.secretKey(), StandardCharsets.UTF_8),
                headers);
    }

    /** With the cookie of a new session. */
    public Http signedIn(Credentials user) {
        HttpResponse<String> answer = signIn(user);
        assertEquals(303, answer.statusCode(), answer::body);
        return with(
                "Cookie", answer.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0]);
    }

    public HttpResponse<String> get(String path, String... headers) {
        return send(request(path, headers).GET());
    }

    /** As {@code curl -X GET -d} does. */
    public HttpResponse<String> getWithBody(String path, String body) {
        return send(request(path).method("GET", HttpRequest.BodyPublishers.ofString(body)));
    }

    /** Posts JSON, or a form if the body does not start with a brace. */
    public HttpResponse<String> post(String path, String body, String... headers) {
        String type =
                body.startsWith("{") ? "application/json" : "application/x-www-form-urlencoded";
        return send(
                request(path, headers)
                        .setHeader("Content-Type", type)
                        .POST(HttpRequest.BodyPublishers.ofString(body)));
    }

    /** The body of a GET that must succeed. */
    public String text(String path) {
        return done(get(path));
    }

    /** The JSON of a GET that must succeed. */
    public JsonObject json(String path) {
        return WireJson.object(text(path));
    }

    /** The JSON of a POST that must succeed. */
    public JsonObject json(String path, String body) {
        return WireJson.object(done(post(path, body)));
    }

    private static String done(HttpResponse<String> answer) {
        assertEquals(200, answer.statusCode(), () -> answer.uri() + ": " + answer.body());
        return answer.body();
    }

    private HttpRequest.Builder request(String path, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path));
        if (!always.isEmpty()) {
            request.headers(always.toArray(String[]::new));
        }
        return headers.length == 0 ? request : request.headers(headers);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> answer =
                    CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                            .get(Deadline.LONG.toSeconds(), TimeUnit.SECONDS);
            OPEN_API.ifPresent(file -> file.check(answer));
            return answer;
        } catch (TimeoutException e) {
            throw new MissedDeadline(request.build().uri() + " was not answered", e);
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(request.build().uri() + " was not answered", e);
        }
    }
}
