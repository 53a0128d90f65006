package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Calls a console as a program does. Headers are given as name, value, name, value. */
public record Http(String base) {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .build();

    /** Every answer of the API that a test gets is checked against it. */
    private static final Optional<OpenApiFile> OPEN_API =
            Files.exists(OpenApiFile.PATH) ? Optional.of(new OpenApiFile()) : Optional.empty();

    public HttpResponse<String> get(String path, String... headers) {
        return send(request(path, headers).GET());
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
        return headers.length == 0 ? request : request.headers(headers);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> answer =
                    CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                            .get(Deadline.LONG.toSeconds(), TimeUnit.SECONDS);
            OPEN_API.ifPresent(file -> file.check(answer));
            return answer;
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            throw new AssertionError(request.build().uri() + " was not answered", e);
        }
    }
}
