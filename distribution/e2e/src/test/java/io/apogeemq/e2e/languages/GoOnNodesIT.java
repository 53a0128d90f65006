package io.apogeemq.e2e.languages;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The remoting client for Go on three secured nodes, whose hand-over is made slow. */
@GateOnly
class GoOnNodesIT {
    /** Longer than a relay keeps a request. */
    private static final Duration FREEZE = Duration.ofSeconds(4);

    /** A pull that was cut off would cost 33 s. */
    private static final long RESUME_MILLIS = 20_000;

    private final Path folder = Install.folderFor(GoOnNodesIT.class);

    @Test
    void firstRequestsAreAnsweredAndASlowHandOverLosesNothing() throws IOException {
        RealClient.GO.install();
        try (var network = new Network(folder.resolve("network"));
                var cluster = NamedNodes.create(folder, network)) {
            ThreeNodes nodes = cluster.nodes();
            nodes.configure(Map.of("tlsServerMode", "permissive"));
            cluster.start();
            Files.writeString(
                    folder.resolve("shop.yaml"),
                    """
                    topics: {prices: {queues: 1}, orders: {queues: 1}}
                    groups: {prices: {retryMaxTimes: 16}, go: {retryMaxTimes: 16}}
                    """);
            nodes.mqadmin("apply -f shop.yaml --wait 120");
            var user = nodes.administrator();
            String access =
                    "nameServers=%s accessKey=%s secretKey=%s"
                            .formatted(
                                    NamedNodes.NAME_SERVERS_FOR_GO,
                                    user.accessKey(),
                                    user.secretKey());

            askUntilAReplyTakesAnotherSet(cluster, access + " topic=prices group=prices");
            handOverSlowly(cluster, access + " topic=orders retries=1 pauseMillis=100");
        }
    }

    private ClientProcess startGo(NamedNodes cluster, String scenario, String settings) {
        return RealClient.GO
                .launch(cluster.desk(), folder, scenario, settings, Map.of())
                .awaitStart();
    }

    private void askUntilAReplyTakesAnotherSet(NamedNodes cluster, String settings) {
        try (var service = startGo(cluster, "reply", settings)) {
            for (int i = 0;
                    service.events("replied").stream()
                            .allMatch(it -> it.key().equals(it.details()));
                    i++) {
                assertTrue(i < 20, "each reply took the set of its request");
                try (var caller = startGo(cluster, "request", settings)) {
                    assertEquals(List.of("question"), caller.awaitEnd().keys("answered"));
                }
            }
        }
    }

    private void handOverSlowly(NamedNodes cluster, String settings) {
        ThreeNodes nodes = cluster.nodes();
        try (var go = startGo(cluster, "consume", settings + " group=go");
                var producer = startGo(cluster, "produce", settings)) {
            go.await("retry", List.of("k0", "k1", "k2"));
            List<OsProcess> all = nodes.names().stream().map(nodes::process).toList();
            List<OsProcess> successors = all.subList(1, 3);
            // With a backlog, the consumer sends messages back while nobody can take them.
            go.process().signal("STOP");
            awaitSends(producer);
            successors.forEach(it -> it.signal("STOP"));
            all.get(0).terminate();
            go.process().signal("CONT");
            await().pollDelay(FREEZE).atMost(Deadline.LONG).until(() -> true);
            successors.forEach(it -> it.signal("CONT"));
            all.get(0).awaitExit(Deadline.LONG.multipliedBy(2));
            awaitSends(producer);

            List<String> sent = producer.finish().keys("sent");
            long end = System.currentTimeMillis();
            go.await("retry", sent);
            long millis = System.currentTimeMillis() - end;
            System.out.println(sent.size() + " sent, the last delivered after " + millis + " ms");
            go.await("consumed", sent);
            assertTrue(millis < RESUME_MILLIS, millis + " ms");
        }
    }

    private static void awaitSends(ClientProcess producer) {
        int wanted = producer.keys("sent").size() + 9;
        Deadline.await(() -> producer.keys("sent").size() >= wanted, producer::toString);
    }
}
