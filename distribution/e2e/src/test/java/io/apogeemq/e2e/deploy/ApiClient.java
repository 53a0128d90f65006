package io.apogeemq.e2e.deploy;

import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Calls the API server where a process of kubectl for each call would cost too much. Paths begin with the namespace. */
final class ApiClient {
    private final String base;
    private final String token;
    private final HttpClient http;

    ApiClient(int port, String token, Path certificate)
            throws IOException, GeneralSecurityException {
        this.base = "https://127.0.0.1:" + port + "/api/v1/namespaces/";
        this.token = token;
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream file = Files.newInputStream(certificate)) {
            trusted.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        http = HttpClient.newBuilder().sslContext(tls).proxy(HttpClient.Builder.NO_PROXY).build();
    }

    /** By which a process beside the test finds the server. */
    Map<String, String> variables() {
        URI server = URI.create(base);
        return Map.of(
                "KUBERNETES_SERVICE_HOST",
                server.getHost(),
                "KUBERNETES_SERVICE_PORT",
                Integer.toString(server.getPort()));
    }

    Optional<Node> get(String path) {
        return call("GET", path, "");
    }

    List<Node> list(String path) {
        return get(path).orElseThrow().all("items");
    }

    /** Empty if the object is gone, or another has its name by now. */
    Optional<Node> call(String method, String path, String json) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(base + path))
                        .header("Authorization", "Bearer " + token)
                        .header(
                                "Content-Type",
                                method.equals("PATCH")
                                        ? "application/merge-patch+json"
                                        : "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json))
                        .timeout(Deadline.LONG)
                        .build();
        try {
            HttpResponse<String> response =
                    http.send(request, HttpResponse.BodyHandlers.ofString());
            return switch (response.statusCode()) {
                case HttpURLConnection.HTTP_OK, HttpURLConnection.HTTP_CREATED ->
                        Optional.of(Node.documents(response.body()).get(0));
                case HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_CONFLICT ->
                        Optional.empty();
                default -> throw new AssertionError(request + ": " + response.body());
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + request, e);
        }
    }
}
