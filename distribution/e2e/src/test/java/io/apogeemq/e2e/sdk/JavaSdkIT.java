package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.sdk.SdkProcess.Play;
import io.apogeemq.remoting.client.FaultyProxy;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RocketMQ's Java SDK works with two masters through one gateway. */
@GateOnly
class JavaSdkIT extends JavaSdkScenarios<GatewayCluster> {
    private final Path folder = Install.folderFor(JavaSdkIT.class);

    @BeforeAll
    void start() {
        sdks = SdkProcess.OF_THIS_BUILD.stream().map(it -> new SdkProcess(it, folder)).toList();
        cluster = new GatewayCluster(folder);
    }

    /** At the master's gateway, with TLS, which is the SDK's default. */
    @Override
    String access() {
        return at(cluster.masterPort(), true);
    }

    private static String at(int port, boolean tls) {
        return "endpoints=127.0.0.1:" + port + " tls=" + tls;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneEndpointServesBothMastersWithTlsAndWithout(boolean tls) {
        sendsAndReceives(at(cluster.masterPort(), tls));
    }

    @Test
    void aSlaveIsAnEndpoint() {
        sendsAndReceives(at(cluster.slavePort(), false));
    }

    /** The gateway's own port is open here too, so the witness says which ones its routes named. */
    @Test
    void clientsStayOnAMappedPort() {
        try (FaultyProxy mapped = new FaultyProxy(cluster.masterPort())) {
            Map<String, Play> plays = sendsAndReceives(at(mapped.port(), true));

            for (Play play : plays.values()) {
                assertTrue(play.end().endsWith(" ports=[" + mapped.port() + "]"), play::end);
            }
        }
    }

    @Nightly
    @Test
    void liteConsumersWorkWithTheProxy() {
        try (ServerProcess proxy = cluster.startProxy(folder.resolve("proxy"))) {
            playLite("lite-proxy", at(proxy.port(), false));
        }
    }

    @Test
    void aPushConsumerWaitsForItsTopicAndTheFirstSendCreatesIt() {
        for (SdkProcess sdk : sdks) {
            String name = "unborn-" + ++names;
            cluster.groupWithOneRetry(name, false);
            String endpoints = "endpoints=127.0.0.1:" + cluster.slavePort();
            endsWithADeadLetter(
                    name, sdk.begin("push", endpoints, "topic=" + name, "group=" + name));
        }
    }

    @Test
    void aMissingTopicIsNamed() {
        cluster.createTopicsBySending(false);
        try {
            for (SdkProcess sdk : sdks) {
                String refusal =
                        sdk.begin(
                                        "refused",
                                        "endpoints=127.0.0.1:" + cluster.masterPort(),
                                        "topic=missing")
                                .end();
                assertTrue(refusal.contains("40402") && refusal.contains("'missing'"), refusal);
            }
        } finally {
            cluster.createTopicsBySending(true);
        }
    }

    @Test
    void theExampleOfTheGuideWorks() {
        cluster.remoteTopic("orders");
        for (SdkProcess sdk : sdks) {
            assertEquals(
                    "order 1",
                    sdk.begin("guide", "endpoints=127.0.0.1:" + cluster.masterPort()).end());
        }
    }
}
