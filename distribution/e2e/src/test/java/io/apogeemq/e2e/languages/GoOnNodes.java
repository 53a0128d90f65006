package io.apogeemq.e2e.languages;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The remoting client for Go meets first requests, and a hand-over that is made slow. */
record GoOnNodes(ThreeNodes nodes) {
    /** Longer than a relay keeps a request. */
    private static final Duration FREEZE = Duration.ofSeconds(4);

    private ClientProcess startGo(String scenario, String settings) {
        var user = nodes.administrator();
        String access =
                " nameServers=%s accessKey=%s secretKey=%s"
                        .formatted(
                                ClientsIT.NAME_SERVERS_FOR_GO, user.accessKey(), user.secretKey());
        return RealClient.GO
                .launch(
                        nodes.desk(),
                        nodes.folder().resolve("go"),
                        scenario,
                        settings + access,
                        Map.of())
                .awaitStart();
    }

    void askUntilAReplyTakesAnotherSet() {
        String settings = "topic=prices group=prices";
        try (var service = startGo("reply", settings)) {
            for (int i = 0;
                    service.events("replied").stream()
                            .allMatch(it -> it.key().equals(it.details()));
                    i++) {
                assertTrue(i < 20, "each reply took the set of its request");
                try (var caller = startGo("request", settings)) {
                    assertEquals(List.of("question"), caller.awaitEnd().keys("answered"));
                }
            }
        }
    }

    /** The first node has stopped afterwards. A pull that was cut off would show as a pause of 33 s. */
    void handOverSlowly() {
        String settings = "topic=go group=go retries=1 pauseMillis=100";
        try (var go = startGo("consume", settings);
                var producer = startGo("produce", settings)) {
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
        }
    }

    private static void awaitSends(ClientProcess producer) {
        int wanted = producer.keys("sent").size() + 9;
        Deadline.await(() -> producer.keys("sent").size() >= wanted, producer::toString);
    }
}
