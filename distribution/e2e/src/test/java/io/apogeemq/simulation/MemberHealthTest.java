package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.remoting.server.Health;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What probes and scrapes see of the members of a group while their peers come and go. */
class MemberHealthTest extends ScriptedSites {
    @Test
    void aSlaveIsReadyOnceItHasCaughtUpAndStaysSoWithoutItsMaster() {
        BrokerHost slave = east.startSlave("b");
        Health alone = slave.health();
        assertTrue(alone.isAlive() && alone.reason().contains("not caught up"), alone.toString());
        assertFalse(alone.isReady());

        BrokerHost master = east.startMaster("a");
        until(() -> slave.health().isReady());
        awaitGauge(master, "apogee_replicas_in_sync", 1);
        awaitGauge(master, "apogee_replica_lag_bytes", 0);
        awaitGauge(slave, "apogee_slave_connected", 1);

        BrokerServer stopped = master.server();
        east.stop("a");
        awaitGauge(slave, "apogee_slave_connected", 0);
        assertTrue(slave.health().isReady());
        assertEquals(List.of(0.0), BrokerHost.gauge(stopped, "apogee_broker_master"));
    }

    /** The gauge is awaited by scrapes, so some of them meet the change of role. */
    @Test
    void aFailoverMovesTheMasterGauge() {
        BrokerHost first = east.startElected("a");
        awaitGauge(first, "apogee_broker_master", 1);
        BrokerHost second = east.startElected("b");
        east.awaitMaster(first, 1);
        until(() -> second.health().isReady());
        assertEquals(List.of(0.0), second.gauge("apogee_broker_master"));
        double epoch = first.gauge("apogee_broker_epoch").get(0);

        east.stop("a");

        awaitGauge(second, "apogee_broker_master", 1);
        assertTrue(second.gauge("apogee_broker_epoch").get(0) > epoch);
        until(() -> second.health().equals(Health.ready("master")));
    }

    private void awaitGauge(BrokerHost broker, String name, double value) {
        eventually(
                () -> {
                    broker.scrape(); // whose failure ends the script
                    assertEquals(List.of(value), broker.gauge(name));
                });
    }
}
