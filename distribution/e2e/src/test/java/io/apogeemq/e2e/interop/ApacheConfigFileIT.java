package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Apache's broker writes all its keys into its file when one changes. Ours starts with that file. */
@Nightly
class ApacheConfigFileIT {
    private static final Path FOLDER = Install.folderFor(ApacheConfigFileIT.class);

    @Test
    void servesApachesClientWithTheFileThatApachesBrokerWrote() throws IOException {
        try (ServerProcess namesrv =
                ServerProcess.namesrv(Install.shared(), FOLDER.resolve("namesrv"))) {
            Path file = writtenByApache(namesrv.address());
            assertTrue(Files.readString(file).contains("liteEventCheckInterval="));

            try (OsProcess broker = broker(file)) {
                broker.awaitLine(line -> line.contains(" boot success. "), "that it has started");
                try (PeerProcess witness =
                        PeerProcess.start(
                                Peer.ROCKETMQ_5, FOLDER.resolve("client"), namesrv.address())) {

                    witness.play("push-concurrent"); // sends, and checks what arrives
                }
                assertEquals(List.of(), broker.err(), "every key is known");
            }
        }
    }

    private static Path writtenByApache(String nameServers) {
        try (ApacheBroker apache =
                        new ApacheBroker(
                                FOLDER.resolve("apache"),
                                nameServers,
                                Map.of("brokerName", "broker-a"));
                AdminClient admin = AdminClient.connect(nameServers)) {
            apache.start();
            admin.cluster().updateBrokerConfig(apache.address(), Map.of("fileReservedTime", "96"));
            apache.kill();
            return apache.configFile();
        }
    }

    private static OsProcess broker(Path file) {
        return OsProcess.start(
                "mqbroker",
                FOLDER,
                Map.of("JAVA_OPT_EXT", "-Dapogeemq.logDir=."),
                List.of(
                        "sh",
                        Install.shared().script("mqbroker").toString(),
                        "-c",
                        file.toString()));
    }
}
