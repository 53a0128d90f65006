package io.apogeemq.console;

import static io.apogeemq.console.ConsoleCluster.ROOT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.http.Routes.Route;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A user who may do everything drives each route to its limits, in a heap of 256 MiB. Another user at the
 * same address is served meanwhile.
 */
@Nightly
class HttpLimitsIT {
    private static final String TOPIC = "%DLQ%greedy"; // so that every page has its messages
    private static final int LARGEST_BODY = (6 << 20) - 100;
    private static final int READERS = 48;
    private static final String FORM = "application/x-www-form-urlencoded";

    private final int port = TestPorts.next();
    private final Http http = new Http("http://127.0.0.1:" + port);
    private final List<Socket> sockets = new ArrayList<>();
    @TempDir Path folder;
    private OsProcess server;
    private Producer producer;
    private String greedy; // a cookie, as is the next
    private String modest;
    private String largestId;

    @AfterEach
    void stop() {
        leave();
        server.close();
    }

    @Test
    void mqstandaloneServesAVisitorBesideAGreedyOne() {
        int nameServer = TestPorts.next();
        int metrics = TestPorts.next();
        start(
                "mqstandalone",
                "-n %d --consolePort %d metricsPromExporterPort=%d grpcServerPort=%d listenPort=0"
                        .formatted(nameServer, port, metrics, TestPorts.next()),
                "brokerName=broker-a brokerIP1=127.0.0.1 brokerIP2=127.0.0.1 bindAddress=127.0.0.1",
                "mappedFileSizeCommitLog=64m authorizationEnabled=true",
                "initAuthenticationUser={\"username\":\"root\",\"password\":\"%s\"}"
                        .formatted(ROOT.secretKey()));

        driveConsole("127.0.0.1:" + nameServer);

        for (String path : List.of("/metrics", "/healthz", "/readyz")) {
            crowd(metrics, path);
            assertEquals("200", status(metrics, head("GET", "/healthz", "") + "\r\n"));
            leave();
        }
        assertTrue(server.isAlive(), server::toString);
    }

    @Test
    void mqconsoleServesAVisitorBesideAGreedyOne() {
        try (var cluster =
                ConsoleCluster.guarded(folder.resolve("cluster"), "mappedFileSizeCommitLog=64m")) {
            start("mqconsole", "-n " + cluster.nameServers() + " --port " + port);

            driveConsole(cluster.nameServers());
        }
    }

    private void start(String script, String... arguments) {
        List<String> command = new ArrayList<>(List.of("sh", Install.shared().script(script) + ""));
        command.addAll(List.of(String.join(" ", arguments).split(" ")));
        Map<String, String> environment =
                Map.of(
                        "APOGEE_STATE_DIR",
                        folder.toString(),
                        "APOGEE_LOG_TO",
                        "stdout",
                        "JAVA_OPT_EXT",
                        "-Xmx256m");
        server = OsProcess.start(script, folder, environment, command);
        server.awaitLine(line -> line.startsWith("The console is at "), "of the console");
    }

    private void driveConsole(String nameServers) {
        try (AdminClient admin = AdminClient.connect(nameServers, ROOT);
                Producer sending =
                        Producer.builder().connections(admin.connections()).group("p").build()) {
            producer = sending;
            String broker = admin.cluster().masters().get(0).address();
            for (String topic : List.of(TOPIC, "modest")) {
                admin.topics()
                        .update(broker, TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE));
            }
            for (int i = 0; i < 31; i++) { // with root, all the users that can have a session
                var user = new Credentials("user" + i, "hush-" + i);
                admin.users()
                        .create(
                                broker,
                                user.accessKey(),
                                Secret.of(user.secretKey()),
                                UserType.SUPER);
                modest = cookieOf(user);
                assertServed("sessions");
            }
            greedy = cookieOf(ROOT);
            sendLargeMessages(200);

            for (Route route : routes()) {
                System.out.println(
                        LocalTime.now(ZoneOffset.UTC)
                                + " "
                                + route.method()
                                + " "
                                + route.pattern());
                drive(route);
                assertServed(route.method() + " " + route.pattern());
                leave();
            }
            crowd(port, "/topics");
            assertServed("a crowd");
        }
        assertFalse(String.join("\n", server.out()).contains("OutOfMemory"), server::toString);
    }

    private String cookieOf(Credentials user) {
        return http.signedIn(user).always().get(1);
    }

    /** The largest keys, and the largest bodies, of which one grows most when it is shown. */
    private void sendLargeMessages(int withKeys) {
        String keys = "密" + "\"".repeat(30_000);
        for (int i = 0; i < withKeys; i++) {
            producer.send(Message.builder(TOPIC).keys(keys).body(new byte[1]).build());
        }
        byte[] noise = new byte[(3 << 20) - 3000];
        new Random(1).nextBytes(noise);
        for (byte[] body :
                List.of(
                        "\"".repeat(4_000_000).getBytes(ISO_8859_1),
                        Base64.getEncoder().encode(noise))) {
            largestId =
                    producer.send(Message.builder(TOPIC).keys("k").body(body).build())
                            .offsetMessageId();
        }
    }

    private static List<Route> routes() {
        try (Console idle =
                Console.start(ConsoleConfig.onLoopback(0), "127.0.0.1:" + TestPorts.next())) {
            return idle.site().routes().stream()
                    .filter(it -> !it.pattern().equals("/sign-out"))
                    .toList();
        }
    }

    private void drive(Route route) {
        String path =
                route.pattern()
                        .replace("{topic}", TOPIC.replace("%", "%25"))
                        .replace("{group}", "greedy")
                        .replace("{broker}", "broker-a")
                        .replace("{user}", "root")
                        .replace("{name}", "htmx.min.js")
                        .replace("{id}", largestId);
        if (route.method().equals("GET")) {
            askWithoutReading(path);
        } else {
            postLargeBodies(path);
        }
    }

    private void askWithoutReading(String path) {
        boolean isSearch = path.matches(".*/topics/.*/messages|.*/dlq/greedy");
        boolean isTail = path.endsWith("/events");
        String query = isSearch ? "?limit=200" : isTail ? "?html=true&rate=200" : "";
        for (int i = 0; i < READERS; i++) {
            send(port, head("GET", path + query, greedy) + "\r\n");
        }
        if (isTail) {
            assertServed(path);
            sendLargeMessages(100);
        }
        Deadline.await(() -> sockets.stream().allMatch(HttpLimitsIT::isAnswered), server::toString);
    }

    /** Each shape takes many times its size when it is parsed. Half of the senders leave at once. */
    private void postLargeBodies(String path) {
        String lines =
                IntStream.range(0, LARGEST_BODY / 7)
                        .mapToObj(i -> Integer.toString(i, 36) + "=\n")
                        .collect(Collectors.joining());
        List<String> requests =
                List.of(
                        post(path, FORM, "body=x&property=" + lines),
                        post(path, FORM, "body=%E5%AF%86" + "x".repeat(LARGEST_BODY - 20)),
                        post(
                                path,
                                "application/json",
                                "{\"id\":[" + "[],".repeat(LARGEST_BODY / 3 - 9) + "[]]}"));
        List<CompletableFuture<Void>> senders = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            String request = requests.get(i % requests.size());
            Runnable sender =
                    i % 2 == 0 ? () -> status(port, request) : () -> close(open(port, request));
            senders.add(CompletableFuture.runAsync(sender, work -> new Thread(work).start()));
        }
        assertServed(path);
        senders.forEach(CompletableFuture::join);
    }

    /** More connections than the port takes, each with as many headers and requests as fit. */
    private void crowd(int to, String path) {
        String start = head("GET", path, greedy);
        for (int i = 0; i < 300; i++) {
            send(to, start + "a:\r\n".repeat(7000));
        }
        for (int i = 0; i < 300; i++) {
            send(to, start + "a:\r\n".repeat(90));
        }
        for (int i = 0; i < 40; i++) {
            send(to, (start + "a:\r\n".repeat(90) + "\r\n").repeat(200));
        }
    }

    private void assertServed(String beside) {
        assertEquals(
                List.of("200", "200"),
                List.of(
                        status(port, head("GET", "/topics", modest) + "\r\n"),
                        status(
                                port,
                                head("POST", "/api/v1/topics/modest/messages", modest)
                                        + "Content-Length: 1\r\n\r\nx")),
                () -> "beside " + beside + ": " + server);
    }

    private static String head(String method, String target, String cookie) {
        return method + " " + target + " HTTP/1.1\r\nHost: localhost\r\nCookie: " + cookie + "\r\n";
    }

    private String post(String path, String type, String body) {
        return head("POST", path, greedy)
                + "Content-Type: %s\r\nContent-Length: %d\r\n\r\n".formatted(type, body.length())
                + body;
    }

    private void send(int to, String request) {
        sockets.add(open(to, request));
    }

    private static String status(int to, String request) {
        try (Socket socket = open(to, request)) {
            return new String(socket.getInputStream().readNBytes(12), ISO_8859_1)
                    .replaceFirst(".* ", "");
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static Socket open(int to, String request) {
        var socket = new Socket();
        try {
            socket.setReceiveBufferSize(4096);
            socket.setSoTimeout((int) Deadline.LONG.toMillis());
            socket.connect(new InetSocketAddress("127.0.0.1", to));
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        } catch (IOException e) {
            // The server has refused it, or is gone, which the modest visitor finds out.
        }
        return socket;
    }

    private static boolean isAnswered(Socket socket) {
        try {
            return socket.getInputStream().available() > 0;
        } catch (IOException e) {
            return true;
        }
    }

    private void leave() {
        sockets.forEach(HttpLimitsIT::close);
        sockets.clear();
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
