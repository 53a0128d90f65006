package io.apogeemq.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.frame.Link;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.http.Routes;
import io.apogeemq.remoting.access.ClientAddresses;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The promises of safety, on every route that there is. */
@Live
class ConsoleSafetyTest {
    private static final String SECRET = "s3cr3t-c0ntent!";
    private static final String CREATION = "{\"topic\":\"planted\"}";

    private static ConsoleCluster cluster;
    private static Console exposed;
    private static String messageId;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home, "traceTopicEnable=true");
        exposed = cluster.startConsole(new ConsoleConfig("0.0.0.0", 0, Set.of("mq.test"), false));
        cluster.createTopic("orders", 1);
        Message.Builder message =
                Message.builder("orders").body(SECRET).keys(SECRET).property("card", SECRET);
        var sending =
                Producer.builder()
                        .nameServers(cluster.nameServers())
                        .group("shop")
                        .sendTimeout(Deadline.LONG);
        try (var transactions =
                TransactionProducer.builder()
                        .sending(sending)
                        .checker(half -> TransactionState.UNKNOWN)
                        .build()) {
            transactions.send(message.build(), half -> TransactionState.UNKNOWN);
        }
        try (var producer = sending.trace().build();
                var consumer =
                        PushConsumer.builder()
                                .nameServers(cluster.nameServers())
                                .group("billing")
                                .subscribe("orders")
                                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                                .listener(failed -> ConsumeResult.DEAD_LETTER)
                                .build()) {
            messageId = producer.send(message.build()).messageId();
            producer.send(message.deliverAfter(Duration.ofHours(1)).build());
            Deadline.await(
                    () ->
                            cluster.admin()
                                    .topics()
                                    .findRoute("%DLQ%" + consumer.group())
                                    .isPresent(),
                    () -> "no dead letter");
        }
    }

    @AfterAll
    static void stop() {
        exposed.close();
        cluster.close();
    }

    @Test
    void everyPageRendersInBothLanguagesUnderAStrictPolicy() {
        for (String path : paths("GET", "orders")) {
            for (String language : List.of("en", "zh")) {
                HttpResponse<String> answer = cluster.http().get(path, "Accept-Language", language);

                assertTrue(answer.statusCode() < 500, () -> path + ": " + answer.body());
                String policy =
                        answer.headers().firstValue("Content-Security-Policy").orElseThrow();
                assertTrue(policy.startsWith("default-src 'none'") && !policy.contains("unsafe"));
                assertFalse(
                        answer.body().matches("(?s).*<[^<>]* (style|on[a-z]+|hx-on[^=]*)=.*")
                                && !path.startsWith("/assets"),
                        () -> path + " has inline code");
            }
        }
    }

    @Test
    void offLoopbackNoAnswerHasTheContentOfAMessage() {
        Http outside = outside();
        List<String> withContentOnLoopback = new ArrayList<>();

        for (String topic : List.of("orders", "%DLQ%billing", "RMQ_SYS_TRACE_TOPIC")) {
            for (String path : paths("GET", topic)) {
                for (String url :
                        List.of(path, path + "?topic=" + Link.to(topic).url().substring(1))) {
                    HttpResponse<String> answer = outside.get(url);
                    assertNotEquals(500, answer.statusCode(), url);
                    assertFalse(hasContent(answer), url);
                    var inside = cluster.http().get(url);
                    if (hasContent(inside)) {
                        withContentOnLoopback.add(url);
                    }
                }
            }
        }

        assertTrue(
                withContentOnLoopback.size() > 10,
                () -> "the test sees content only in " + withContentOnLoopback);
    }

    @Test
    void withoutUsersItShowsNothingToAnAddressThatIsNotServed() {
        var elsewhere = new ClientAddresses(AddressSet.parse("10.201.0.0/16"), "another network");

        try (Console console =
                cluster.startConsole(ConsoleConfig.onLoopback(0).serving(elsewhere))) {
            for (String path : List.of("/", "/api/v1/topics")) {
                var answer = new Http(console.url()).get(path);
                assertEquals(403, answer.statusCode());
                assertTrue(answer.body().contains("clientAddresses"), answer.body());
            }
        }
    }

    @Test
    void everyActionIsRefusedOffLoopbackBehindAProxyAndFromOtherSites() {
        List<String> actions = paths("POST", "orders");

        try (Console readOnly =
                cluster.startConsole(new ConsoleConfig("127.0.0.1", 0, Set.of(), true))) {
            for (String path : actions) {
                Stream.of(
                                outside().post(path, CREATION),
                                new Http(readOnly.url()).post(path, CREATION),
                                cluster.http().post(path, CREATION, "X-Forwarded-For", "192.0.2.1"),
                                cluster.http().post(path, CREATION, "Origin", "http://other.test"),
                                cluster.http().post(path, CREATION, "Origin", "http://127.0.0.1:1"),
                                cluster.http().post(path, CREATION, "Origin", "null"),
                                cluster.http().post(path, CREATION, "Sec-Fetch-Site", "same-site"),
                                cluster.http()
                                        .post(path, "topic=planted", "User-Agent", "Mozilla/4"))
                        .forEach(answer -> assertEquals(403, answer.statusCode(), path));
            }
        }

        assertTrue(actions.contains("/api/v1/topics"));
        assertTrue(cluster.admin().topics().findRoute("planted").isEmpty());
    }

    @Test
    void takesAFormFromPowerShellAndTellsOtherProgramsNamedMozillaWhatToDo() {
        String path = "/api/v1/topics";
        String shell = "Mozilla/5.0 (Windows NT; Windows NT 10.0; en-US) WindowsPowerShell/5.1";

        assertEquals(
                200, cluster.http().post(path, "topic=scripted", "User-Agent", shell).statusCode());
        assertTrue(
                cluster.http()
                        .post(path, "topic=a", "User-Agent", "Mozilla/4")
                        .body()
                        .contains("Sec-Fetch-Site: none"));
        assertEquals(
                200,
                cluster.http()
                        .post(path, "topic=b", "User-Agent", "Mozilla/4", "Sec-Fetch-Site", "none")
                        .statusCode());
    }

    @Test
    void otherSitesCanLinkToAPageButNotLoadIt() {
        String site = "Sec-Fetch-Site";
        String use = "Sec-Fetch-Dest";

        assertEquals(
                200, cluster.http().get("/", site, "cross-site", use, "document").statusCode());
        assertEquals(403, cluster.http().get("/", site, "cross-site", use, "image").statusCode());
        assertEquals(403, cluster.http().get("/", "Origin", "http://other.test").statusCode());
    }

    @Test
    void answersOnlyToAddressesAndNamesThatItKnows() throws IOException {
        assertEquals(200, status(cluster.console(), "Host: localhost:8280\r\n"));
        assertEquals(200, status(exposed, "Host: MQ.test\r\n"));
        assertEquals(421, status(cluster.console(), "Host: mq.test\r\n"));
        assertEquals(421, status(exposed, "Host: 127.0.0.1.other.test\r\n"));
        assertEquals(400, status(exposed, "Host: localhost\r\nHost: other.test\r\n"));
        assertEquals(400, status(exposed, ""));
    }

    @Test
    void noParameterMakesItFail() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        List<String> names =
                List.of(
                        "q",
                        "page",
                        "pageSize",
                        "sort",
                        "id",
                        "minutes",
                        "kind",
                        "from",
                        "lang",
                        "done");
        List<String> values =
                List.of(
                        "",
                        "-",
                        "-1",
                        "0",
                        "2147483647",
                        "9".repeat(30),
                        "{0}'",
                        "\0\r\n",
                        "𝒳",
                        "<b>");

        for (String path : paths("GET", "orders")) {
            for (int i = 0; i < 3; i++) {
                String name = names.get(random.nextInt(names.size()));
                String value = values.get(random.nextInt(values.size()));
                String url = path + Link.to().with(name, value).url().substring(1);

                HttpResponse<String> answer = cluster.http().get(url);

                assertTrue(answer.statusCode() < 500, () -> url + ": " + answer.body());
            }
        }
    }

    private static Http outside() {
        return new Http(exposed.url().replace("localhost", "127.0.0.1"));
    }

    private static boolean hasContent(HttpResponse<String> answer) {
        return answer.body().contains(SECRET.substring(0, 10))
                || answer.body()
                        .contains(Base64.getEncoder().encodeToString(SECRET.getBytes(UTF_8)));
    }

    /** The paths of all routes, but those of streams that never end. */
    private static List<String> paths(String method, String topic) {
        return cluster.console().site().routes().stream()
                .filter(route -> route.method().equals(method))
                .map(Routes.Route::pattern)
                .filter(pattern -> !pattern.matches(".*/events|/sign-(in|out)"))
                .filter(pattern -> topic.equals("orders") || pattern.contains("{topic}"))
                .map(
                        pattern ->
                                pattern.replace("/{topic}", Link.to(topic).url())
                                        .replace("{group}", "billing")
                                        .replace("{broker}", "broker-a")
                                        .replace("{user}", "nobody")
                                        .replace("{name}", "logo.svg")
                                        .replace("{id}", messageId))
                .toList();
    }

    private static int status(Console console, String headers) throws IOException {
        try (var socket = new Socket("127.0.0.1", URI.create(console.url()).getPort())) {
            socket.setSoTimeout((int) Deadline.LONG.toMillis());
            String request = "GET /assets/logo.svg HTTP/1.1\r\n" + headers + "\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return Integer.parseInt(
                    new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
        }
    }
}
