package io.apogeemq.e2e.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.QuickJvm;
import io.apogeemq.e2e.sdk.SdkProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A push consumer finds the messages 1 to 5 of one key, and its listener fails once for 2. Only the SDKs that pass here
 * may get such messages as a batch. The SDK for Rust 5.0.0 has no push consumer.
 */
@GateOnly
class OrderAfterAFailureIT {
    private static final Path FOLDER =
            Install.folderFor(OrderAfterAFailureIT.class).toAbsolutePath();
    private static final List<String> KEYS = List.of("1", "2", "3", "4", "5");
    private static final String POLICY =
            "{\"type\":\"CUSTOMIZED\",\"customizedRetryPolicy\":{\"next\":[1000]}}";
    private static StandaloneProcess server;

    @BeforeAll
    static void start() {
        server = StandaloneProcess.start(FOLDER);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({"sdk,false", "sdk-old,false", "sdk,true"})
    void java(String release, boolean isLite) {
        String name = fill(release, isLite);
        try (var sdk = new SdkProcess(Host.LOCAL, release, FOLDER, QuickJvm.OPTIONS)) {
            assertEquals(KEYS.toString(), sdk.begin("in-turn", settings(name, isLite)).end());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void python(boolean isLite) {
        assertInOrder(
                RealClient.PYTHON_SDK.start(
                        FOLDER, "in_turn", settings(fill("python", isLite), isLite)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void node(boolean isLite) throws IOException {
        String script = Toolchains.NODE_PEER.resolve("in-turn.js").toString();
        assertInOrder(
                run(fill("node", isLite), Toolchains.node(), script, isLite ? "lite" : "fifo"));
    }

    private static String settings(String name, boolean isLite) {
        return "endpoints=%s topic=%s group=%s lite=%s"
                .formatted(server.endpoints(), name, name, isLite);
    }

    private static ClientProcess run(String name, String... command) {
        Map<String, String> variables =
                Map.of("ENDPOINTS", server.endpoints(), "TOPIC", name, "HOME", FOLDER.toString());
        return new ClientProcess(OsProcess.start(name, FOLDER, variables, List.of(command)));
    }

    private static void assertInOrder(ClientProcess consumer) {
        try (consumer) {
            consumer.await("consumed", KEYS);
            assertEquals(KEYS, consumer.keys("consumed"));
            assertEquals(List.of("2"), consumer.keys("retry"));
        }
    }

    /** Returns the name of the topic and its group. */
    private static String fill(String sdk, boolean isLite) {
        String name = sdk + (isLite ? "-lite" : "-fifo");
        server.mqadmin(
                "updateTopic -c DefaultCluster -r 1 -w 1 -t %s -a +message.type=%s"
                        .formatted(name, isLite ? "LITE" : "FIFO")
                        .split(" ", -1));
        server.mqadmin(
                "updateSubGroup -c DefaultCluster -g %s -o true -p %s%s"
                        .formatted(
                                name,
                                POLICY,
                                isLite ? " --attributes +lite.bind.topic=" + name : "")
                        .split(" ", -1));
        try (Producer producer =
                Producer.builder()
                        .group("P")
                        .nameServers(server.nameServers())
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            for (String key : KEYS) {
                Message.Builder message = Message.builder(name).keys(key).body(key);
                producer.send(
                        (isLite ? message.liteTopic("chat") : message.messageGroup("order"))
                                .build());
            }
        }
        return name;
    }
}
