package io.apogeemq.e2e.interop;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurServers;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Apache's client retries and replies as usual while a synchronous master has no slave. */
@GateOnly
class MissingSlaveIT {
    private static final Path FOLDER = Install.folderFor(MissingSlaveIT.class);

    @Test
    void eachFailedMessageIsOneDeadLetterAndRepliesArrive() {
        Map<String, String> settings = Map.of("brokerRole", "SYNC_MASTER");
        try (OurServers servers = OurServers.start(Install.shared(), FOLDER, settings);
                PeerProcess witness =
                        PeerProcess.start(
                                Peer.ROCKETMQ_5,
                                FOLDER.resolve("witness"),
                                servers.nameServers(),
                                // Else it finds its retry topic after 20 seconds.
                                List.of("-Drocketmq.client.rebalance.waitInterval=1000"))) {
            witness.play("retry-dead");
            witness.play("request-reply");
        }
    }
}
