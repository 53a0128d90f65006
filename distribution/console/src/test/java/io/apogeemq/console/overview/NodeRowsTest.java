package io.apogeemq.console.overview;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ProductRelease;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.console.Http;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Planner;
import io.apogeemq.node.Replacements;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class NodeRowsTest {
    @Test
    void theOverviewSaysWhatANodeLeadsAndALaterConsoleThatItsBrokerIsDown(@TempDir Path home) {
        var node =
                new NodeState(
                        "127.0.0.1",
                        List.of("127.0.0.1"),
                        "127.0.0.1:" + TestPorts.next(),
                        true,
                        true,
                        "",
                        Map.of("broker-a", 0L),
                        false,
                        List.of());
        try (var cluster = ConsoleCluster.ofNode(home, node.inZone("rack-7"))) {
            assertHas(
                    cluster.http().text("/"),
                    "data-node=\"127.0.0.1\"",
                    "Leads",
                    "<td>rack-7</td>",
                    "All nodes are in one zone",
                    "<td>" + ProductRelease.NAME + "</td>");
            assertHas(cluster.http().text("/brokers"), "ApogeeMQ " + ProductRelease.NAME);
            assertHas(cluster.http().with("Accept-Language", "zh-CN").text("/"), "作为主节点", "同一个可用区");
            assertHas(
                    cluster.http().text("/api/v1/overview").replaceAll("\\s", ""),
                    "\"zone\":\"rack-7\"",
                    "\"zones\":\"one-zone\"",
                    "\"leads\":[\"broker-a\"]");

            cluster.stopBroker("broker-a");
            Deadline.await(
                    () -> cluster.admin().cluster().brokers().isEmpty(),
                    () -> "it is still registered");

            try (Console later = cluster.startConsole(ConsoleConfig.onLoopback(0))) {
                Http http = new Http(later.url());
                assertHas(http.text("/"), "No broker is up on node 127.0.0.1");
                assertHas(http.text("/brokers"), "127.0.0.1:10911", "Not registered");
                assertHas(http.text("/brokers/broker-a"), "Not registered");
                assertHas(http.text("/api/v1/brokers"), "\"role\":\"unknown\"");
            }
        }
    }

    @Test
    @GateOnly
    void theOverviewShowsWhichNodesJoinAndHowFarTheirCopiesAre(@TempDir Path home) {
        Plan plan =
                Planner.add(
                        Plan.unrecorded(new ClusterPlan(List.of("127.0.0.1")), Replacements.NONE),
                        List.of("127.0.0.2", "127.0.0.3"),
                        Zones.NONE);
        var progress =
                new PlanProgress(
                        PlanProgress.Stage.COPYING, "broker-a", "127.0.0.2", 3L << 30, 600);
        var node =
                new NodeState(
                        "127.0.0.1",
                        plan.now().nodes(),
                        plan.now().controllers(),
                        true,
                        true,
                        "",
                        Map.of("broker-a", 0L),
                        false,
                        List.of(),
                        plan.text(),
                        0,
                        Map.of(),
                        Optional.of(progress),
                        "");
        try (var cluster = ConsoleCluster.ofNode(home, node)) {
            assertHas(
                    cluster.http().text("/"),
                    "data-node=\"127.0.0.3\"",
                    "Joining",
                    "Now 127.0.0.2 copies broker-a. 3.0 GiB are left to copy. That takes about 10 min");
            assertHas(
                    cluster.http().with("Accept-Language", "zh-CN").text("/"),
                    "正在加入",
                    "还需复制 3.0 GiB");
            assertHas(
                    cluster.http().text("/api/v1/overview").replaceAll("\\s", ""),
                    "\"joining\":[\"127.0.0.2\",\"127.0.0.3\"]",
                    "\"stage\":\"copying\"",
                    "\"bytesLeft\":3221225472,\"secondsLeft\":600",
                    "\"brokersDown\":[]");
        }
    }

    private static void assertHas(String text, String... parts) {
        assertTrue(Stream.of(parts).allMatch(text::contains), text);
    }
}
