package io.apogeemq.e2e.languages;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.languages.ClientProcess.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Apache's producers for Java and Go fetch a route every 100 ms while a node dies, and no key changes its queue. */
final class KeyedPassengers implements Passengers {
    private static final String SCENARIO = "keyed-failover";

    /** An unlock that finds no master for 5 s costs the rest of a lease, and the next attempt should follow soon. */
    private static final String QUICK_REBALANCE = "-Drocketmq.client.rebalance.waitInterval=2000";

    private final ThreeNodes nodes;
    private final Path folder;
    private PeerProcess java; // null before the boarding, as is the next
    private ClientProcess go;
    private int failedBefore;

    KeyedPassengers(ThreeNodes nodes) {
        this.nodes = nodes;
        folder = nodes.folder().resolve("keyed");
    }

    @Override
    public void board() {
        var user = nodes.administrator();
        java =
                PeerProcess.start(
                        nodes.desk(),
                        Peer.ROCKETMQ_5,
                        folder,
                        ClientsIT.NAME_SERVERS,
                        List.of(QUICK_REBALANCE));
        String settings =
                "topic=goKeyed nameServers=%s accessKey=%s secretKey=%s"
                        .formatted(
                                ClientsIT.NAME_SERVERS_FOR_GO, user.accessKey(), user.secretKey());
        Map<String, String> quiet = Map.of("ROCKETMQ_GO_LOG_LEVEL", "error");
        go = RealClient.GO.launch(nodes.desk(), folder, "keyed", settings, quiet).awaitStart();
        java.signAs(user);
        java.begin(SCENARIO);
        java.awaitNote(SCENARIO, "flowing");
        awaitSends(go, 6);
        failedBefore = go.keys("failed").size();
    }

    @Override
    public void outlastTheKill() {
        java.say("join");
        awaitSends(go, 80);
        java.say("end");

        List<String> failed = go.finish().keys("failed").stream().skip(failedBefore).toList();
        var queues =
                go.events("sent").stream()
                        .collect(groupingBy(Event::key, mapping(Event::details, toSet())));
        System.out.println("Go: failed=" + failed + " queues=" + queues);
        String counts = java.end(SCENARIO);
        System.out.println("Java: " + counts);
        assertEquals(3, PeerProcess.number(counts, "sets="), counts);
        for (String fault : List.of("moved=", "skipped=", "twoOwners=")) {
            assertEquals(0, PeerProcess.number(counts, fault), counts);
        }
        assertTrue(queues.values().stream().allMatch(it -> it.size() == 1), queues::toString);
    }

    @Override
    public void close() {
        if (java != null) {
            java.close();
        }
        if (go != null) {
            go.close();
        }
    }

    private static void awaitSends(ClientProcess go, int more) {
        int wanted = go.keys("sent").size() + more;
        Deadline.await(() -> go.keys("sent").size() >= wanted, go::toString);
    }
}
