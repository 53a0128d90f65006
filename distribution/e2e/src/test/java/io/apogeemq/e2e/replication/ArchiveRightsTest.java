package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A master with a bucket that it may only read. */
@Live
@GateOnly
class ArchiveRightsTest {

    @Test
    void aKeyThatMayNotWriteIsReportedBeforeTheFirstUpload(@TempDir Path directory)
            throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", ArchiveRightsTest::answer);
        server.start();
        try (BrokerGroup group = new BrokerGroup(directory)) {
            BrokerServer master =
                    group.start(
                            "a",
                            "archiveLocation=s3://bucket/mq",
                            "archiveRegion=eu-west-1",
                            "archiveEndpoint=http://127.0.0.1:" + server.getAddress().getPort());

            await().atMost(Duration.ofSeconds(40))
                    .until(
                            () -> group.rows(master).get("apogee.archiveProblem"),
                            it ->
                                    it.contains(
                                            "can't be written: the server answers AccessDenied ('read only')"));
        } finally {
            server.stop(0);
        }
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            boolean isListing = exchange.getRequestMethod().equals("GET");
            String body =
                    isListing
                            ? "<ListBucketResult/>"
                            : "<Error><Code>AccessDenied</Code><Message>read only</Message></Error>";
            exchange.sendResponseHeaders(isListing ? 200 : 403, body.length());
            exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
