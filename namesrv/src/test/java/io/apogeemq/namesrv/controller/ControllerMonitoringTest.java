package io.apogeemq.namesrv.controller;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.namesrv.Samples;
import io.apogeemq.namesrv.controller.raft.RaftConfig;
import io.apogeemq.namesrv.controller.raft.RaftNode;
import io.apogeemq.namesrv.metrics.ControllerMetrics;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ControllerMonitoringTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String MASTERS = "apogee_controller_masters";

    @TempDir private Path folder;
    private final EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.NIO);
    private final ManualClock clock = new ManualClock();
    private final int port = TestPorts.next();
    private ControllerServer controller;
    private String timeoutProblem = "";

    @AfterEach
    void stop() {
        controller.close();
        loops.close();
    }

    @Test
    void theFirstOfThreeBecomesReadyAlone() {
        start(3);
        assertEquals(Health.notReady("controller n0 knows no leader yet"), controller.health());

        clock.advance(Duration.ofSeconds(10));

        assertTrue(controller.health().isReady());
        assertTrue(controller.health().reason().contains("knows no leader"));
        assertEquals(List.of(0L), metrics().values("apogee_controller_has_leader"));
        assertEquals(List.of(0L), metrics().values("role", "peer_id", "n0"));
        assertEquals(List.of(3L), metrics().values("apogee_controller_members"));
    }

    @Test
    void showsAMasterThatNobodyCanReplace() {
        start(1);
        try (FakeBroker broker = new FakeBroker("a", List.of("127.0.0.1:" + port)).join()) {
            broker.heartbeat(0, 0, LONG);
            broker.elect();
            awaitElections("new_master_elected");
            Samples led = metrics();
            assertEquals(Health.ready("controller n0, leader n0"), controller.health());
            assertEquals(List.of(1L), led.values("role"));
            assertEquals(List.of(1L), led.values(MASTERS, "cluster", "c", "broker_set", "a"));
            assertEquals(List.of(1L), led.values("active_broker_num", "broker_set", "a"));
            assertTrue(
                    led.values(
                                            "request",
                                            "request_type",
                                            "CONTROLLER_BROKER_HEARTBEAT",
                                            "request_handle_status",
                                            "success")
                                    .get(0)
                            > 0);
            assertTrue(led.values("dledger_disk_usage_bytes").get(0) > 0);
        }

        awaitElections("no_master_elected");

        assertEquals(List.of(0L), metrics().values(MASTERS));
        assertEquals(List.of(0L), metrics().values("active_broker_num"));
        controller.close();
        assertFalse(controller.health().isReady());
        assertEquals(List.of(), metrics().values("role"));
    }

    /** {@code doctor} reports each such task. */
    @Test
    void aTimeoutThatCannotAdaptIsAFailingTask() {
        timeoutProblem = "refused";
        start(3);

        assertEquals(Map.of("election-timeout", "refused"), loops.watch().tasks().problems());
        controller.close();
        assertEquals(Map.of(), loops.watch().tasks().problems());
    }

    private void awaitElections(String result) {
        await().atMost(LONG)
                .until(() -> metrics().values("election", "election_result", result).get(0) > 0);
    }

    private void start(int members) {
        var peers = new TreeMap<>(Map.of("n0", "127.0.0.1:" + port));
        while (peers.size() < members) {
            peers.put("n" + peers.size(), "127.0.0.1:" + TestPorts.next());
        }
        RaftConfig raft = new RaftConfig("test", "n0", peers, folder);
        RequestProcessor noSettings = (request, reply) -> reply.fail(1, "no settings");
        controller =
                new ControllerServer(
                        new ControllerConfig(
                                ServerConfig.onPort(port),
                                raft,
                                () -> false,
                                AccessConfig.OFF,
                                () -> false),
                        Machine.of(loops, clock),
                        caller ->
                                new SlowReads(new RaftNode(raft, caller)) {
                                    @Override
                                    public String timeoutProblem() {
                                        return timeoutProblem;
                                    }
                                },
                        noSettings,
                        noSettings);
        controller.start();
    }

    private Samples metrics() {
        Samples samples = new Samples();
        ControllerMetrics.collect(controller, Map.of(), samples);
        return samples;
    }
}
