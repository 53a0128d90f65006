package io.apogeemq.namesrv.controller;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.remoting.code.ResponseCode.CONTROLLER_ELECT_MASTER_FAILED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
@GateOnly
class ControllerSettingsTest {
    @Test
    void aSetWithoutAMasterGetsOneWhenUncleanElectionsAreAllowed(@TempDir Path home) {
        String address = "127.0.0.1:" + TestPorts.next();
        var config =
                NamesrvConfig.of(
                        home,
                        Map.of(
                                "bindAddress",
                                "127.0.0.1",
                                "enableControllerInNamesrv",
                                "true",
                                "controllerDLegerSelfId",
                                "n0",
                                "controllerDLegerPeers",
                                "n0-" + address));
        try (var loops = new EventLoops("io", 2, EventLoops.Transport.NIO);
                var controller = NamesrvServer.controllerAlone(config, loops);
                var master = new FakeBroker("a", List.of(address));
                var behind = new FakeBroker("a", List.of(address))) {
            controller.start();
            master.join().heartbeat(0, 0, PATIENCE);
            assertEquals(master.address(), master.elect().master().masterAddress());
            behind.join();
            master.heartbeat(1, 0, Duration.ofMillis(500));
            master.disconnect();
            behind.heartbeat(1, 0, PATIENCE);
            await().atMost(PATIENCE)
                    .until(() -> behind.elect().code() == CONTROLLER_ELECT_MASTER_FAILED);

            behind.send(
                    RequestCode.UPDATE_CONTROLLER_CONFIG,
                    CommandHeader.EMPTY,
                    "enableElectUncleanMaster=true".getBytes(UTF_8));

            await().atMost(PATIENCE)
                    .until(() -> behind.heartbeat(1, 0, PATIENCE).masterBrokerId() == behind.id());
        }
    }
}
