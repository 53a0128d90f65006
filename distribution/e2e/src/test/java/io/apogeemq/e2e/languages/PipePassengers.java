package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.sdk.SdkProcess;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** {@code produce} and {@code consume} in a real shell with the C locale. */
final class PipePassengers implements Passengers {
    private static final int LINES = 40_000;
    private static final int GROUPS = 50;

    private final ThreeNodes nodes;
    private final Path folder;
    private final List<OsProcess> tools = new ArrayList<>(); // the consumer and the producer

    PipePassengers(ThreeNodes nodes) {
        this.nodes = nodes;
        folder = nodes.folder();
    }

    private String shell(String script) {
        return nodes.shell(
                "export LC_ALL=C APOGEE_CONTEXT=cluster/admin PATH='%s':\"$PATH\"; %s"
                        .formatted(Install.shared().home().resolve("bin"), script));
    }

    void meetApachesClient() {
        try (var apache =
                PeerProcess.start(
                        nodes.desk(),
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
    void meetTheSdk() throws IOException {
        Credentials user = nodes.administrator();
        String access =
                "endpoints=mq2:%s tls=true accessKey=%s secretKey=%s"
                        .formatted(ClusterPlan.GRPC_PORT, user.accessKey(), user.secretKey());
        List<String> options = new ArrayList<>(QuickJvm.OPTIONS);
        options.addAll(List.of("-Xmx256m", nodes.hostsOption()));
        Files.writeString(folder.resolve("filter"), "place = 'Zürich 北京'");
        try (var sdk = new SdkProcess(nodes.desk(), SdkProcess.NEWEST, folder, options)) {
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

    /** The producer is still busy with the first half of the lines when this returns. */
    @Override
    public void board() {
        tools.add(nodes.beginMqadmin("consume -t ledger --follow --bodies --count " + LINES));
        tools.add(nodes.beginMqadmin("produce -t ledger --input json"));
        write(0, 1);
        tools.get(0).awaitLine("0"::equals, "the first line");
        write(1, LINES / 2);
    }

    private void write(int from, int to) {
        for (int i = from; i < to; i++) {
            tools.get(1)
                    .writeLine("{\"body\":\"" + i + "\",\"messageGroup\":\"g" + i % GROUPS + "\"}");
        }
    }

    /** The topic de-duplicates, so each line comes once, and in the order of its message group. */
    @Override
    public void outlastTheKill() {
        write(LINES / 2, LINES);
        tools.get(1).closeInput();

        assertEquals(
                "Sent " + LINES + " messages to ledger.", ThreeNodes.expectSuccess(tools.get(1)));
        int[] next = IntStream.range(0, GROUPS).toArray();
        for (String line : ThreeNodes.expectSuccess(tools.get(0)).lines().toList()) {
            int number = Integer.parseInt(line);
            assertEquals(next[number % GROUPS], number);
            next[number % GROUPS] += GROUPS;
        }
        assertArrayEquals(IntStream.range(LINES, LINES + GROUPS).toArray(), next);
    }

    /** A pipe that is closed early is no error. */
    @Override
    public void finish() {
        assertEquals(
                "0",
                shell(
                        "{ mqadmin consume -t ledger --follow; echo $? >code; } | head -1 >first; cat code"));
    }

    @Override
    public void close() {
        tools.forEach(OsProcess::close);
    }
}
