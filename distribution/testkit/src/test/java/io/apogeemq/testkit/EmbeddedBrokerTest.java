package io.apogeemq.testkit;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.Quick;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.tls.ClientTls;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Start and stop. */
@Live
@Quick
class EmbeddedBrokerTest {
    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();

    @Test
    void takesTheLargestMessageAndLeavesNothingBehind() throws IOException {
        EmbeddedBroker broker = EmbeddedBroker.start();
        try (broker;
                ClientConnections connections =
                        ClientConnections.builder()
                                .nameServers(broker.nameServerAddress())
                                .requestTimeout(PATIENCE)
                                .build();
                Producer producer =
                        Producer.builder()
                                .connections(connections)
                                .group("shop")
                                .noCompression()
                                .sendTimeout(PATIENCE)
                                .build()) {
            producer.send(Message.builder("orders").keys("4711").body("paid").build());
            await().until(() -> broker.messageCount("orders") == 1);
            long bytes = bytesIn(broker.directory());
            assertTrue(bytes < 12 << 20, bytes + " bytes");

            producer.send(Message.of("orders", new byte[4 << 20]));
            producer.send(Message.of("orders", new byte[4 << 20]));
        }

        assertFalse(Files.exists(broker.directory()));
        assertRefused(broker.nameServerAddress());
        assertRefused(broker.brokerAddress());
        awaitNoThreads();
        assertThrows(IllegalStateException.class, () -> broker.createTopic("late"));
        broker.close();
    }

    /** Neither the client nor the kit brings BoringSSL, so this is the JDK's TLS. */
    @Test
    void servesTlsAndLeavesNoThreadOfItBehind() throws InterruptedException {
        byte[] body = new byte[100_000];
        try (EmbeddedBroker broker = EmbeddedBroker.builder().topics("orders").start();
                ClientConnections connections =
                        ClientConnections.builder()
                                .nameServers(broker.nameServerAddress())
                                .requestTimeout(PATIENCE)
                                .tls(ClientTls.unverified())
                                .build();
                Producer producer =
                        Producer.builder()
                                .connections(connections)
                                .group("shop")
                                .noCompression()
                                .sendTimeout(PATIENCE)
                                .build();
                PullConsumer consumer =
                        PullConsumer.builder().connections(connections).group("billing").build()) {
            consumer.assign(consumer.queuesOf("orders"));
            producer.send(Message.of("orders", body));

            assertArrayEquals(body, consumer.poll(PATIENCE).get(0).body());
            assertTrue(addedThreads().stream().anyMatch(name -> name.startsWith("tls")));
        }

        awaitNoThreads();
    }

    @Test
    void aClientWithoutItsTrustedCertificatesDoesNotStart() {
        var builder =
                Producer.builder()
                        .nameServers("127.0.0.1:1")
                        .group("shop")
                        .tls(ClientTls.trusting(Path.of("/no/such.pem")));

        var refused = assertThrows(ClientConfigException.class, builder::build);

        assertTrue(refused.getMessage().contains("'/no/such.pem' does not exist"));
        awaitNoThreads();
    }

    @Test
    void namesAMistakeAndStopsWhatWasStarted() {
        var misspelt = EmbeddedBroker.builder().setting("autoCreateTopicEnabled", "false");
        var badTopic = EmbeddedBroker.builder().topics("no topic");

        String setting = assertThrows(RuntimeException.class, misspelt::start).getMessage();
        String topic = assertThrows(IllegalArgumentException.class, badTopic::start).getMessage();

        assertTrue(setting.contains("autoCreateTopicEnabled"), setting);
        assertTrue(topic.contains("'no topic'"), topic);
        awaitNoThreads();
    }

    private void awaitNoThreads() {
        await().pollInSameThread().untilAsserted(() -> assertEquals(List.of(), addedThreads()));
    }

    /** Except those that the JDK and JUnit keep for the whole process. */
    private List<String> addedThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !threadsBefore.contains(thread))
                .map(Thread::getName)
                .filter(
                        name ->
                                !name.matches(
                                        "CompletableFutureDelayScheduler|ForkJoinPool.*|junit-.*"))
                .toList();
    }

    private static void assertRefused(String address) {
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        assertThrows(ConnectException.class, () -> new Socket("127.0.0.1", port).close());
    }

    private static long bytesIn(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.mapToLong(path -> path.toFile().length()).sum();
        }
    }
}
