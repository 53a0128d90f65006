package io.apogeemq.namesrv;

import static io.apogeemq.namesrv.RunningNamesrv.TIMEOUT;
import static io.apogeemq.namesrv.RunningNamesrv.broker;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.server.Health;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class NamesrvMonitoringTest {
    private static final String MASTERS = "apogee_nameserver_masters";

    @TempDir private Path home;

    @Test
    void aBrokerNameWithoutMasterShowsUntilADayAfterItsLastMemberLeft() {
        try (var namesrv = new RunningNamesrv(home, Map.of())) {
            RemotingClient master = namesrv.newClient();
            RemotingClient slave = namesrv.newClient();
            namesrv.requireRegistered(master, broker("a", 0, "127.0.0.1:1"), 1, "T", "U");
            namesrv.requireRegistered(slave, broker("a", 1, "127.0.0.1:2"), 1, "T", "U");
            Samples both = namesrv.metrics();
            assertEquals(List.of(1L), both.values(MASTERS, "cluster", "C", "broker_name", "a"));
            assertEquals(List.of(1L), both.values("apogee_nameserver_slaves"));
            assertEquals(List.of(2L), both.values("apogee_nameserver_brokers"));
            assertEquals(List.of(2L), both.values("apogee_nameserver_routes"));
            await().atMost(TIMEOUT)
                    .until(
                            () ->
                                    namesrv.metrics()
                                            .values(
                                                    "apogee_nameserver_request_duration_seconds",
                                                    "request_code",
                                                    "register_broker",
                                                    "response_code",
                                                    "success"),
                            List.of(2L)::equals);

            master.close();
            awaitValue(namesrv, MASTERS, 0);
            slave.close();
            awaitValue(namesrv, "apogee_nameserver_routes", 0);
            assertEquals(List.of(0L), namesrv.metrics().values(MASTERS, "cluster", "C"));

            namesrv.clock().advance(Duration.ofHours(25));
            assertEquals(List.of(), namesrv.metrics().values(MASTERS));
        }
    }

    private static void awaitValue(RunningNamesrv namesrv, String name, long value) {
        await().atMost(TIMEOUT).until(() -> namesrv.metrics().values(name), List.of(value)::equals);
    }

    @Test
    void takesTheValidLabelsOfTheOperator() {
        var settings = Map.of("metricsLabel", "zone: eu:1,bad name:x,__x:y,node_type:mine,lone");
        try (var namesrv = new RunningNamesrv(home, settings)) {
            List<Long> values =
                    namesrv.metrics()
                            .values(
                                    "apogee_nameserver_brokers",
                                    "zone",
                                    "eu:1",
                                    "node_type",
                                    "nameserver");

            assertEquals(List.of(0L), values);
        }
    }

    @Test
    void isNotReadyWhileItHoldsRoutesBack() {
        try (var namesrv = new RunningNamesrv(home, Map.of("needWaitForService", "true"))) {
            Health waiting = namesrv.health();
            assertTrue(waiting.isAlive());
            assertFalse(waiting.isReady());
            assertTrue(waiting.reason().contains("needWaitForService"), waiting.reason());

            namesrv.clock().advance(Duration.ofSeconds(45));

            assertTrue(namesrv.health().isReady());
        }
    }
}
