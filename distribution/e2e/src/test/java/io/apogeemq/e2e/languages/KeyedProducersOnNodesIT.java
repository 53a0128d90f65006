package io.apogeemq.e2e.languages;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.languages.ClientProcess.Event;
import io.apogeemq.node.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Apache's producers for Java and Go fetch a route every 100 ms while a node dies. It prints how many sends fail. */
@GateOnly
class KeyedProducersOnNodesIT {
    private static final String SCENARIO = "keyed-failover";

    /** An unlock that finds no master for 5 s costs the rest of a lease, and the next attempt should follow soon. */
    private static final String QUICK_REBALANCE = "-Drocketmq.client.rebalance.waitInterval=2000";

    private final Path folder = Install.folderFor(KeyedProducersOnNodesIT.class);

    @Test
    void noKeyChangesItsQueue() throws IOException {
        RealClient.GO.install();
        try (var network = new Network(folder.resolve("network"));
                var cluster = NamedNodes.create(folder, network)) {
            ThreeNodes nodes = cluster.nodes();
            nodes.configure(Map.of("tlsServerMode", "permissive"));
            cluster.start();
            Files.writeString(
                    folder.resolve("shop.yaml"),
                    """
                    topics: {orders: {queues: 2}, go: {queues: 2}}
                    groups: {billing: {retryMaxTimes: 16}}
                    """);
            nodes.mqadmin("apply -f shop.yaml --wait 120");
            try (var java =
                            PeerProcess.start(
                                    cluster.desk(),
                                    Peer.ROCKETMQ_5,
                                    folder,
                                    NamedNodes.NAME_SERVERS,
                                    List.of(QUICK_REBALANCE));
                    var go = startGo(cluster)) {
                play(nodes, java, go);
            }
        }
    }

    private ClientProcess startGo(NamedNodes cluster) {
        var user = cluster.nodes().administrator();
        String settings =
                "topic=go nameServers=%s accessKey=%s secretKey=%s"
                        .formatted(
                                NamedNodes.NAME_SERVERS.replace("mq", "http://mq"),
                                user.accessKey(),
                                user.secretKey());
        return RealClient.GO
                .launch(
                        cluster.desk(),
                        folder,
                        "keyed",
                        settings,
                        Map.of("ROCKETMQ_GO_LOG_LEVEL", "error"))
                .awaitStart();
    }

    private static void play(ThreeNodes nodes, PeerProcess java, ClientProcess go) {
        String victim = leaderOfControllers(nodes); // whose death makes the longest election
        java.signAs(nodes.administrator());
        java.begin(SCENARIO);
        java.awaitNote(SCENARIO, "flowing");
        awaitSends(go, 6);
        int failedBefore = go.keys("failed").size();

        nodes.process(victim).kill();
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

    private static String leaderOfControllers(ThreeNodes nodes) {
        String said = nodes.mqadmin("getControllerMetaData -a " + ClusterPlan.controllerOf("mq1"));
        Matcher leader = Pattern.compile("LeaderAddress\t(mq\\d)").matcher(said);
        assertTrue(leader.find(), said);
        return leader.group(1);
    }

    private static void awaitSends(ClientProcess go, int more) {
        int wanted = go.keys("sent").size() + more;
        Deadline.await(() -> go.keys("sent").size() >= wanted, go::toString);
    }
}
