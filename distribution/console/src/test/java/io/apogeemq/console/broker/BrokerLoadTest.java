package io.apogeemq.console.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.client.admin.BrokerNode;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BrokerLoadTest {
    @Test
    void itsRatesAreOfAMinuteLikeThoseOfTopicsAndGroups() {
        Broker.Load idle =
                load(Map.of("putTps", "0.0 1.9 0.2", "getTransferedTps", "0.0 20.7 2.1"));

        assertEquals(1.9, idle.inTps());
        assertEquals(20.7, idle.outTps());
    }

    @Test
    void aBrokerThatTellsNoReleaseIsApaches() {
        assertEquals("0.9.0", load(Map.of("apogee.release", "0.9.0")).release());
        assertEquals("RocketMQ 4.9.8", load(Map.of("brokerVersionDesc", "V4_9_8")).release());
    }

    private static Broker.Load load(Map<String, String> status) {
        return Broker.Load.of(
                new BrokerRow(new BrokerNode("shop", "broker-a", 0, "127.0.0.1:10911"), status));
    }
}
