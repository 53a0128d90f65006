package io.apogeemq.broker;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FreePortsTest {
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    @Test
    void portsThatAreNotBoundYetGoToNobodyElse() {
        List<FreePorts> brokers = new ArrayList<>();
        Set<Integer> given = new HashSet<>();
        try {
            for (int i = 0; i < 300; i++) { // enough for random choices to collide
                FreePorts ports = FreePorts.reserve("127.0.0.1");
                brokers.add(ports);
                ports.handOver();

                for (int port : List.of(ports.port() - 2, ports.port(), ports.port() + 1)) {
                    assertTrue(given.add(port), "given twice: " + port);
                    assertTrue(port < FIRST_EPHEMERAL_PORT, "a connection may take " + port);
                }
            }
        } finally {
            brokers.forEach(FreePorts::close);
        }
    }
}
