package io.apogeemq.e2e.monitoring;

import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/** Asks a port on this machine. */
final class Http {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Status 0: nobody listens yet. */
    record Answer(int status, String text) {}

    private Http() {}

    static Answer get(int port, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + port + path);
        try {
            HttpResponse<String> response =
                    CLIENT.send(
                            HttpRequest.newBuilder(uri).timeout(Deadline.LONG).build(),
                            BodyHandlers.ofString());
            return new Answer(response.statusCode(), response.body());
        } catch (ConnectException e) {
            return new Answer(0, "");
        }
    }
}
