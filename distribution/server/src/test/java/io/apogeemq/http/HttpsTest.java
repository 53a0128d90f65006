package io.apogeemq.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class HttpsTest {
    @Test
    void onlyProbesAreServedWithoutARequiredCertificate(@TempDir Path folder) throws Exception {
        var authority = new TestAuthority(folder, "ca");
        Map<String, String> tls = authority.settings(authority.issue("server", "127.0.0.1"));
        tls.putAll(
                Map.of("tls.server.mode", "enforcing", "tls.server.need.client.auth", "require"));
        KeyFiles scraper = authority.issue("scraper");
        SslContextBuilder client =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(authority.certificate().toFile());
        Handler handler = request -> Response.text(200, "secure=" + request.isSecure());

        try (var loops = new EventLoops("io", 1, EventLoops.Transport.AUTO, TlsSettings.of(tls));
                var server =
                        new HttpServer(
                                "test", loops, HttpLimits.SMALL, handler, Set.of("/probe"))) {
            server.start("127.0.0.1", 0);
            String port = "://127.0.0.1:" + server.port();

            assertEquals("200 secure=false", get(client, "http" + port + "/probe"));
            assertEquals("200 secure=true", get(client, "https" + port + "/probe"));
            String refused = get(client, "https" + port + "/data");
            assertTrue(refused.matches("(?s)403 .*requires a client certificate.*"), refused);
            client.keyManager(scraper.certificate().toFile(), scraper.key().toFile());
            assertEquals("200 secure=true", get(client, "https" + port + "/data"));
        }
    }

    private static String get(SslContextBuilder tls, String url)
            throws IOException, InterruptedException {
        HttpResponse<String> response =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .sslContext(((JdkSslContext) tls.build()).context())
                        .build()
                        .send(
                                HttpRequest.newBuilder(URI.create(url))
                                        .timeout(Deadline.LONG)
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
