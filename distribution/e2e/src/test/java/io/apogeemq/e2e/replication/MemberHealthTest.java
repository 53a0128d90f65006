package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.server.Health;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What probes and scrapes see of the members of a group while their peers come and go. */
@Live
@GateOnly
class MemberHealthTest {
    @TempDir Path directory;

    @Test
    void aSlaveIsReadyOnceItHasCaughtUpAndStaysSoWithoutItsMaster() {
        try (var group = new BrokerGroup(directory)) {
            BrokerServer slave = group.startSlave("b", 1);
            Health alone = slave.health();
            assertTrue(
                    alone.isAlive() && alone.reason().contains("not caught up"), alone.toString());
            assertFalse(alone.isReady());

            BrokerServer master = group.startMaster("a");
            await().atMost(Deadline.LONG).until(() -> slave.health().isReady());
            awaitGauge(master, "apogee_replicas_in_sync", 1);
            awaitGauge(master, "apogee_replica_lag_bytes", 0);
            awaitGauge(slave, "apogee_slave_connected", 1);

            group.stop("a");
            awaitGauge(slave, "apogee_slave_connected", 0);
            assertTrue(slave.health().isReady());
            assertEquals(List.of(0.0), gauge(master, "apogee_broker_master"));
        }
    }

    /** The gauge is awaited by scrapes, so some of them meet the change of role. */
    @Test
    void aFailoverMovesTheMasterGauge() {
        try (var group = new BrokerGroup(directory)) {
            BrokerServer first = group.startElected("a", Patience.with());
            awaitGauge(first, "apogee_broker_master", 1);
            BrokerServer second = group.startElected("b", Patience.with());
            group.awaitSuccessor(first);
            await().atMost(Deadline.LONG).until(() -> second.health().isReady());
            assertEquals(List.of(0.0), gauge(second, "apogee_broker_master"));
            double epoch = gauge(first, "apogee_broker_epoch").get(0);

            group.stop("a");

            awaitGauge(second, "apogee_broker_master", 1);
            assertTrue(gauge(second, "apogee_broker_epoch").get(0) > epoch);
            await().atMost(Deadline.LONG)
                    .until(() -> second.health().equals(Health.ready("master")));
        }
    }

    private static void awaitGauge(BrokerServer broker, String name, double value) {
        await().atMost(Deadline.LONG)
                .untilAsserted(() -> assertEquals(List.of(value), gauge(broker, name)));
    }

    private static List<Double> gauge(BrokerServer broker, String name) {
        List<Double> values = new ArrayList<>();
        broker.metrics()
                .collect(
                        metric -> {
                            if (metric instanceof GaugeSnapshot gauge
                                    && gauge.getMetadata().getName().equals(name)) {
                                gauge.getDataPoints().forEach(it -> values.add(it.getValue()));
                            }
                        });
        return values;
    }
}
