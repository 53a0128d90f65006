package io.apogeemq.e2e.witness;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks, replies and searches of Apache's clients, at a broker with a host name. They then open two connections to it. */
@Nightly
class NamedBrokerIT {
    private static final Path FOLDER = Install.folderFor(NamedBrokerIT.class);
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "brokerIP1",
                    "localhost",
                    "brokerIP2",
                    "127.0.0.1",
                    "transactionTimeOut",
                    "500",
                    "transactionCheckInterval",
                    "500",
                    "transactionCheckMax",
                    "1000");

    @ParameterizedTest
    @EnumSource(names = {"ROCKETMQ_4", "ROCKETMQ_5"})
    void clientsGetTheirAnswers(Peer peer) {
        Path folder = FOLDER.resolve(peer.name());
        try (OurServers servers = OurServers.start(Install.shared(), folder, SETTINGS);
                PeerProcess witness =
                        PeerProcess.start(peer, folder.resolve("witness"), servers.nameServers())) {
            assertAll(
                    () -> witness.play("checks-shared"),
                    () -> witness.play("checks-rolling"),
                    () -> witness.play("query-delayed"),
                    () -> witness.play("query-clock"),
                    () -> {
                        witness.begin("request-restart");
                        witness.awaitNote("request-restart", "started");
                        servers.restartBroker();
                        witness.say("restarted");
                        witness.end("request-restart");
                    });
        }
    }
}
