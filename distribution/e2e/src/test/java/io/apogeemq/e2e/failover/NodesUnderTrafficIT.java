package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.sdk.SdkProcess;
import io.apogeemq.node.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A secured cluster of three nodes loses nothing that it has acknowledged to Apache's client and to
 * the SDK. For each step it prints the longest pause in milliseconds and the failures of each kind of
 * client, and asserts neither. At night the nodes have host names and a network namespace each.
 * {@code -Dnodes.steps} chooses other steps, and {@code -Dnodes.quickJvm=true} spares a busy machine.
 */
class NodesUnderTrafficIT {
    private static final Path FOLDER = Install.folderFor(NodesUnderTrafficIT.class);
    private static final String SCENARIO = "default-clients";
    private static final String ALL_STEPS =
            "restart-1,restart-2,restart-3,kill-1,start-1,kill-2,start-2,kill-3,start-3,freeze-1,replace-2";

    private final Network network = new Network(FOLDER.resolve("network"));
    private final Host desk = network.newHost();
    private ThreeNodes nodes;
    private PeerProcess apache;
    private SdkProcess sdk;
    private SdkProcess.Play sdkTraffic;
    private int sdkNotes;

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable part : new AutoCloseable[] {apache, sdk, nodes, network}) {
            if (part != null) {
                part.close();
            }
        }
    }

    @Test
    void nothingAcknowledgedIsLost() throws IOException {
        startCluster();
        startClients();
        for (String step :
                System.getProperty("nodes.steps", Nightly.IS_ON ? ALL_STEPS : "restart-1,kill-2")
                        .split(",", -1)) {
            String[] words = step.split("-", 2);
            play(words[0], nodes.names().get(Integer.parseInt(words[1]) - 1));
        }

        awaitGreenDoctorAtNight();
        apache.say(Nightly.IS_ON ? "drain" : "audit");
        sdkTraffic.stop();

        System.out.println("Apache's client: " + apache.end(SCENARIO));
        System.out.println("SDK: " + sdkTraffic.end());
    }

    private void startCluster() throws IOException {
        Map<String, Host> hosts = new HashMap<>();
        for (int i = 1; i <= 3; i++) {
            if (Nightly.IS_ON && network.obstacle().isEmpty()) {
                hosts.put("mq" + i, network.newHost());
            } else {
                hosts.put("127.0.0." + i, new Host("127.0.0." + i, desk.launcher()));
            }
        }
        nodes = new ThreeNodes(FOLDER, desk, hosts);
        nodes.names().forEach(nodes::start);
        awaitWhole();
        awaitGreenDoctorAtNight();
        Files.writeString(
                FOLDER.resolve("topics.yaml"),
                """
                topics:
                  spread: {queues: 2}
                  single: {queues: 2, replicaSets: 1}
                  sdk: {queues: 2}
                groups:
                  pop: {consumeModes: {spread: POP}}
                """);
        nodes.mqadmin("apply -f topics.yaml");
    }

    private void startClients() {
        Credentials user = nodes.administrator();
        List<String> options = new ArrayList<>(QuickJvm.OPTIONS);
        options.addAll(List.of("-Xmx256m", nodes.hostsOption()));
        sdk = new SdkProcess(desk, SdkProcess.NEWEST, FOLDER, options);
        sdkTraffic =
                sdk.begin(
                        "failover",
                        "endpoints=" + nodes.ipAddresses(ClusterPlan.GRPC_PORT),
                        "topic=sdk group=sdk tls=true timeoutSeconds=3",
                        "accessKey=" + user.accessKey(),
                        "secretKey=" + user.secretKey());
        sdkTraffic.awaitNote("acknowledged=");
        apache =
                PeerProcess.start(
                        desk,
                        Peer.ROCKETMQ_5,
                        FOLDER.resolve("clients"),
                        nodes.addresses(ClusterPlan.NAME_SERVER_PORT),
                        nodes.optionsOfApachesClient());
        apache.signAs(user);
        apache.begin(SCENARIO);
        report("start");
    }

    private void play(String step, String node) {
        switch (step) {
            case "restart" -> restart(node);
            case "kill" -> kill(node);
            case "start" -> bringBack(node, "start");
            case "freeze" -> freeze(node);
            case "replace" -> replace(node);
            default -> throw new IllegalArgumentException("no step '" + step + "'");
        }
    }

    private void restart(String node) {
        nodes.mqadmin("checkNodes --wait 60 --stop " + node);
        nodes.stop(node);
        bringBack(node, "restart");
    }

    private void kill(String node) {
        nodes.process(node).kill();
        String other =
                nodes.names().stream().filter(it -> !it.equals(node)).findFirst().orElseThrow();
        assertEquals(1, nodes.exitCodeOf("checkNodes --stop " + other));
        awaitFailover(node, "kill");
    }

    private void freeze(String node) {
        nodes.process(node).signal("STOP");
        awaitFailover(node, "freeze");
        nodes.process(node).signal("CONT");
        awaitWhole();
        report("thaw-" + node);
    }

    private void replace(String node) {
        nodes.process(node).kill();
        awaitFailover(node, "lose");
        nodes.mqadmin("replaceNode --node " + node);
        bringBack(node, "replace");
    }

    private void awaitFailover(String node, String step) {
        nodes.mqadmin("checkNodes --wait 120 --stop " + node);
        report(step + "-" + node);
    }

    private void bringBack(String node, String step) {
        nodes.start(node);
        nodes.process(node).awaitLine(it -> it.contains("boot success"), "that it runs");
        report(step + "-" + node);
        awaitWhole();
        assertEachLeadsOneSet();
        report("return-after-" + step + "-" + node);
    }

    private void awaitGreenDoctorAtNight() {
        if (Nightly.IS_ON) {
            Deadline.await(() -> nodes.exitCodeOf("doctor") == 0, () -> nodes.mqadmin("doctor"));
        }
    }

    private void awaitWhole() {
        nodes.mqadmin("checkNodes --wait 180");
    }

    private void assertEachLeadsOneSet() {
        String brokers = nodes.mqadmin("clusterList");
        for (ClusterPlan.ReplicaSet set : new ClusterPlan(nodes.names()).sets()) {
            String master = set.brokerName() + " 0 " + set.address(set.preferredNode());
            assertTrue(brokers.replaceAll("\\s+", " ").contains(master), brokers);
        }
    }

    private void report(String step) {
        apache.say(step);
        apache.awaitNote(SCENARIO, step);
        List<String> notes = apache.notes(SCENARIO);
        int before = sdkTraffic.notes().size();
        Deadline.await(() -> sdkTraffic.notes().size() > before, sdkTraffic::toString);
        List<String> fresh = sdkTraffic.notes().stream().skip(sdkNotes).toList();
        sdkNotes += fresh.size();
        System.out.printf(
                "%tT %-32s %s sdk=%d/%d%n",
                System.currentTimeMillis(),
                step,
                notes.get(notes.size() - 1).replace(" " + step, ""),
                fresh.stream()
                        .mapToLong(it -> PeerProcess.number(it, "pause="))
                        .max()
                        .orElseThrow(),
                fresh.stream().mapToLong(it -> PeerProcess.number(it, "failed=")).sum());
    }
}
