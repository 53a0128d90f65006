package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.sdk.SdkProcess;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code produce} and {@code consume} in a real shell with the C locale, on three secured nodes with host names. */
@Nightly
class ShellPipesIT {
    private static final int LINES_BEFORE_AND_AFTER = 20_000;

    private final Path folder = Install.folderFor(ShellPipesIT.class).toAbsolutePath();
    private ThreeNodes nodes;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void pipesMeetOtherClientsAndOutlastAKill() throws IOException {
        Map<String, Host> hosts = new TreeMap<>();
        for (int i = 1; i <= 3; i++) {
            hosts.put("mq" + i, new Host("127.0.0." + i, List.of()));
        }
        try (var started = new ThreeNodes(folder, Host.LOCAL, hosts)) {
            nodes = started;
            for (String node : nodes.names()) {
                nodes.configure(node, Map.of("bindAddress", hosts.get(node).ip()));
                nodes.start(node);
            }
            Files.writeString(
                    folder.resolve("topics.yaml"),
                    """
                    topics:
                      Orders: {queues: 2}
                      fromSdk: {queues: 2}
                      toSdk: {queues: 2}
                      ledger: {queues: 2, replicaSets: 3, dedup.window: 1h}
                    groups:
                      Audit: {retryMaxTimes: 16}
                    """);
            nodes.mqadmin("checkNodes --wait 180");
            nodes.mqadmin("apply -f topics.yaml --wait 120");

            meetApachesClient();
            meetTheSdk();
            outlastAKill();
            assertEquals(
                    "0",
                    shell(
                            "{ mqadmin consume -t ledger --follow; echo $? >code; } | head -1 >first; cat code"));
        }
    }

    private String shell(String script) {
        return nodes.shell(
                "export LC_ALL=C APOGEE_CONTEXT=cluster/admin PATH='%s':\"$PATH\"; %s"
                        .formatted(Install.shared().home().resolve("bin"), script));
    }

    private void meetApachesClient() {
        try (var apache =
                PeerProcess.start(
                        Peer.ROCKETMQ_5,
                        folder.resolve("apache"),
                        nodes.addresses(ClusterPlan.NAME_SERVER_PORT),
                        nodes.optionsOfApachesClient())) {
            apache.signAs(nodes.administrator());
            play(apache, "send apache 50");
            shell(
                    "mqadmin consume -t Orders --follow --count 50 --bodies >got; sed s/apache/shell/ got | mqadmin produce -t Orders");
            String read = play(apache, "read 100");
            assertTrue(read.startsWith("{apache=50, shell=50}"), read);
        }
    }

    private static String play(PeerProcess apache, String step) {
        apache.begin("orders");
        apache.say(step);
        return apache.end("orders");
    }

    /** The SDK checks the bodies, keys, tag and property of the copies. The filter has a character that is not ASCII. */
    private void meetTheSdk() throws IOException {
        Credentials user = nodes.administrator();
        String access =
                "endpoints=mq2:%s tls=true accessKey=%s secretKey=%s"
                        .formatted(ClusterPlan.GRPC_PORT, user.accessKey(), user.secretKey());
        List<String> options = new ArrayList<>(QuickJvm.OPTIONS);
        options.addAll(List.of("-Xmx256m", nodes.hostsOption()));
        Files.writeString(folder.resolve("filter"), "place = 'Zürich 北京'");
        try (var sdk = new SdkProcess(Host.LOCAL, SdkProcess.NEWEST, folder, options)) {
            sdk.begin("send", access, "topic=fromSdk").end();
            shell(
                    "mqadmin consume -t fromSdk --follow --count 2 --sql \"$(cat filter)\" --output json | tee copies | mqadmin produce -t toSdk --input json");
            sdk.begin("receive", access, "topic=toSdk", "group=Audit").end();
        }
        for (String line : Files.readAllLines(folder.resolve("copies"))) {
            assertEquals(
                    Set.of("place"),
                    WireJson.object(line).requireObject("properties").toTexts().keySet());
        }
    }

    /** The topic de-duplicates, so each line comes once, and in the order of its message group. */
    private void outlastAKill() {
        int all = 2 * LINES_BEFORE_AND_AFTER;
        int groups = 50;
        try (OsProcess consumer =
                        nodes.beginMqadmin("consume -t ledger --follow --bodies --count " + all);
                OsProcess producer = nodes.beginMqadmin("produce -t ledger --input json")) {
            for (int i = 0; i < all; i++) {
                producer.writeLine(
                        "{\"body\":\"" + i + "\",\"messageGroup\":\"g" + i % groups + "\"}");
                if (i == 0) {
                    consumer.awaitLine("0"::equals, "the first line");
                }
                if (i == LINES_BEFORE_AND_AFTER) {
                    nodes.process("mq1").kill();
                }
            }
            producer.closeInput();

            assertEquals(
                    "Sent " + all + " messages to ledger.", ThreeNodes.expectSuccess(producer));
            int[] next = IntStream.range(0, groups).toArray();
            for (String line : ThreeNodes.expectSuccess(consumer).lines().toList()) {
                int number = Integer.parseInt(line);
                assertEquals(next[number % groups], number);
                next[number % groups] += groups;
            }
            assertArrayEquals(IntStream.range(all, all + groups).toArray(), next);
        }
    }
}
