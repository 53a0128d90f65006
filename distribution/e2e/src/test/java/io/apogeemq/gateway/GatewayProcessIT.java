package io.apogeemq.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The scripts with and without a gateway, on the libraries of the archive. */
@GateOnly
class GatewayProcessIT {
    private static final Path FOLDER = Install.folderFor(GatewayProcessIT.class);

    @Test
    void aBrokerWithoutAGatewayLoadsNoneOfItsClasses() throws IOException {
        try (OsProcess broker = start("mqbroker", "without", "listenPort=0")) {
            broker.awaitLine(line -> line.contains("boot success"), "of the start");
            broker.terminate();
            assertEquals(0, broker.awaitExit(Deadline.LONG), broker::toString);
        }

        String loaded = Files.readString(FOLDER.resolve("without/classes"));
        assertTrue(loaded.contains("io.apogeemq.broker.BrokerServer"));
        for (String name :
                List.of(
                        "io.apogeemq.grpc.",
                        "io.grpc.",
                        "com.google.",
                        "apache.rocketmq.v2.",
                        "http2.")) {
            assertFalse(loaded.contains(name), name);
        }
    }

    @Test
    void aBrokerWithTheOptionServesCalls() {
        try (OsProcess broker =
                        start(
                                "mqbroker",
                                "with",
                                "--enable-proxy",
                                "listenPort=0",
                                "grpcServerPort=0");
                Stubs client = new Stubs(channelTo(broker).usePlaintext())) {
            Stubs.assertCode(Code.OK, client.heartbeat());

            broker.terminate();
            assertEquals(0, broker.awaitExit(Deadline.LONG), broker::toString);
        }
    }

    @Test
    void aStandaloneThatEnforcesTlsServesCallsAsSoonAsItSaysSo() throws IOException {
        var trusting =
                GrpcSslContexts.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build();
        String[] words = {
            "--ports",
            "auto",
            "--noConsole",
            "tls.server.mode=enforcing",
            "tls.client.authServer=false"
        };
        try (OsProcess standalone = start("mqstandalone", "standalone", words);
                Stubs client = new Stubs(channelTo(standalone).sslContext(trusting))) {
            client.send(Stubs.message("broker-a", "x")); // every broker has a topic of its name

            assertEquals(
                    List.of("x"),
                    Stubs.bodies(client.receive(Stubs.receiving("G", "broker-a", "broker-a"), 1)));
        }
    }

    private static NettyChannelBuilder channelTo(OsProcess server) {
        String line =
                server.awaitLine(
                        it -> it.startsWith("gRPC endpoint: 127.0.0.1:"), "of the gateway");
        return NettyChannelBuilder.forAddress(
                "127.0.0.1", Integer.parseInt(line.replaceFirst(".*:", "")));
    }

    private static OsProcess start(String script, String name, String... words) {
        Path state = FOLDER.resolve(name);
        List<String> command =
                new ArrayList<>(List.of("sh", Install.shared().script(script).toString()));
        command.addAll(List.of(words));
        command.addAll(
                List.of(
                        "brokerName=broker-a",
                        "bindAddress=127.0.0.1",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1"));
        command.addAll(List.of("metricsPromExporterPort=0", "mappedFileSizeCommitLog=16m"));
        return OsProcess.start(
                name,
                state,
                Map.of(
                        "APOGEE_STATE_DIR",
                        state.toString(),
                        "APOGEE_CLASS_ARCHIVE",
                        "off",
                        "JAVA_OPT",
                        "-XX:TieredStopAtLevel=1 -Xlog:class+load:file=classes"),
                command);
    }
}
