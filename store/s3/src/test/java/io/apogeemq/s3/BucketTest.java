package io.apogeemq.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.apogeemq.common.Live;
import io.apogeemq.store.archive.ArchiveLocation;
import io.apogeemq.store.archive.ObjectStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The answers that S3's documentation describes, and that a real server rarely gives, from a scripted one. */
@Live
class BucketTest {

    private static final String SECRET = "secret-of-the-test";

    private static final String CRC = "x-amz-checksum-crc32";
    private static final List<byte[]> PARTS = List.of("ab".getBytes(UTF_8), "c".getBytes(UTF_8));
    private static final String WITH_CRC = " crc NSRBwg== abc";
    private static final String WITH_MD5 = " md5 kAFQmDzST7DWlj99KOF/cg== abc";

    private final Queue<HttpHandler> script = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private ObjectStore bucket;

    @BeforeAll
    static void giveFixedCredentials() {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", SECRET);
    }

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                        String md5 = exchange.getRequestHeaders().getFirst("Content-MD5");
                        String crc = exchange.getRequestHeaders().getFirst(CRC);
                        String range = exchange.getRequestHeaders().getFirst("Range");
                        requests.add(
                                exchange.getRequestMethod()
                                        + ' '
                                        + exchange.getRequestURI()
                                        + (range == null ? "" : ' ' + range)
                                        + (md5 == null ? "" : " md5 " + md5 + ' ' + body)
                                        + (crc == null ? "" : " crc " + crc + ' ' + body));
                        script.remove().handle(exchange);
                    }
                });
        server.start();
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        bucket = new ArchiveLocation("s3://bucket/mq", endpoint, "eu-west-1", true).open();
    }

    @AfterEach
    void stop() {
        bucket.close();
        server.stop(0);
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }

    private void then(int status, String body) {
        script.add(exchange -> answer(exchange, status, body));
    }

    private void thenError(int status, String code) {
        then(status, "<Error><Code>" + code + "</Code><Message>no</Message></Error>");
    }

    @Test
    void repeatsAnUploadWithTheSameBytesAfterThrottlingAndALostAnswer() throws IOException {
        thenError(503, "SlowDown");
        script.add(exchange -> {}); // closes the connection
        thenCrc("NSRBwg==");

        bucket.put("c/%a|b", PARTS);

        String put = "PUT /bucket/mq/c/%25a%7Cb" + WITH_CRC;
        assertEquals(List.of(put, put, put), requests);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignores", "refuses", "miscounts"})
    void usesMd5WithAServerThatDoesNotConfirmTheCrc(String way) throws IOException {
        switch (way) {
            case "ignores" -> then(200, "");
            case "refuses" -> thenError(400, "InvalidArgument");
            default -> thenCrc("AAAAAA==");
        }
        then(200, "");
        then(200, "");

        bucket.put("a", PARTS);
        bucket.put("b", PARTS);

        assertEquals(
                List.of(
                        "PUT /bucket/mq/a" + WITH_CRC,
                        "PUT /bucket/mq/a" + WITH_MD5,
                        "PUT /bucket/mq/b" + WITH_MD5),
                requests);
    }

    @Test
    void anUploadThatNoChecksumConfirmsFails() {
        then(200, "");
        thenError(400, "InvalidDigest");

        IOException failure = assertThrows(IOException.class, () -> bucket.put("a", PARTS));

        assertTrue(failure.getMessage().contains("InvalidDigest"), failure.getMessage());
    }

    @Test
    void aKeyThatMayNotWriteFailsTheCheck() {
        thenError(403, "AccessDenied");
        thenError(403, "AccessDenied");

        IOException failure = assertThrows(IOException.class, () -> bucket.checkWritable("probe"));

        assertTrue(failure.getMessage().contains("can't be written"), failure.getMessage());
    }

    private void thenCrc(String crc) {
        script.add(
                exchange -> {
                    exchange.getResponseHeaders().add(CRC, crc);
                    answer(exchange, 200, "");
                });
    }

    @Test
    void followsAListingOverItsPagesEvenIfOneIsEmpty() throws IOException {
        then(200, page("t1", "mq/c/", "mq/c/1"));
        then(200, page("t2"));
        then(200, page("", "mq/c/2"));
        List<String> names = new ArrayList<>();

        bucket.list("c/", it -> names.add(it.name()));

        assertEquals(List.of("c/1", "c/2"), names);
        assertTrue(requests.get(2).contains("continuation-token=t2"), requests.get(2));
    }

    private static String page(String nextToken, String... keys) {
        StringBuilder xml =
                new StringBuilder(
                        "<ListBucketResult><IsTruncated>"
                                + !nextToken.isEmpty()
                                + "</IsTruncated>");
        if (!nextToken.isEmpty()) {
            xml.append("<NextContinuationToken>")
                    .append(nextToken)
                    .append("</NextContinuationToken>");
        }
        for (String key : keys) {
            xml.append("<Contents><Key>").append(key).append("</Key><Size>1</Size></Contents>");
        }
        return xml + "</ListBucketResult>";
    }

    @Test
    void readsARangeWhetherTheServerCutsItIgnoresItOrHasNothingThere() throws IOException {
        script.add(
                exchange -> {
                    exchange.getResponseHeaders().add("Content-Range", "bytes 2-3/4");
                    answer(exchange, 206, "cd");
                });
        then(200, "abcdefgh");
        thenError(416, "InvalidRange");

        assertArrayEquals("cd".getBytes(UTF_8), bucket.read("o", 2, 3));
        assertArrayEquals("cde".getBytes(UTF_8), bucket.read("o", 2, 3));
        assertArrayEquals(new byte[0], bucket.read("o", 2, 3));
        assertEquals("GET /bucket/mq/o bytes=2-4", requests.get(0));
    }

    @Test
    void onlyAMissingKeyIsAMissingObject() {
        thenError(404, "NoSuchKey");

        assertThrows(NoSuchFileException.class, () -> bucket.read("o", 0, 1));
    }

    @ParameterizedTest
    @CsvSource({
        "404, NoSuchBucket, correct archiveLocation",
        "403, InvalidAccessKeyId, correct the broker's AWS credentials",
        "403, AccessDenied, s3:ListBucket",
        "400, ExpiredToken, new AWS credentials",
        "403, SecondLevelDomainForbidden, archivePathStyle=false",
        "403, PathStyleDomainForbidden, archivePathStyle=false",
        "301, PermanentRedirect, archiveRegion"
    })
    void saysWhatToCorrect(int status, String code, String advice) {
        for (int attempt = 0;
                attempt < 3;
                attempt++) { // the SDK renews an expired token, and tries again
            thenError(status, code);
        }

        IOException failure = assertThrows(IOException.class, () -> bucket.read("o", 0, 1));

        assertEquals(IOException.class, failure.getClass());
        assertTrue(
                failure.getMessage()
                        .contains(
                                "'s3://bucket/mq' can't be read: the server answers "
                                        + code
                                        + " ('no')"),
                failure.getMessage());
        assertTrue(failure.getMessage().contains(advice), failure.getMessage());
        assertFalse(failure.getMessage().contains(SECRET));
    }

    /** With that header, the JDK would drop the body of the answer. */
    @Test
    void aLargeUploadLearnsWhyItIsRefused() {
        List<String> expected = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 10; i++) {
            script.add(
                    exchange -> {
                        expected.addAll(
                                exchange.getRequestHeaders().getOrDefault("Expect", List.of()));
                        answer(exchange, 403, "<Error><Code>RequestTimeTooSkewed</Code></Error>");
                    });
        }

        IOException failure =
                assertThrows(IOException.class, () -> bucket.put("a", List.of(new byte[2 << 20])));

        assertEquals(List.of(), expected);
        assertTrue(failure.getMessage().contains("clock"), failure.getMessage());
    }
}
