package io.apogeemq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProducerGroupsTest {
    private final ProducerGroups producers =
            new ProducerGroups(Duration.ofMinutes(2), Clock.SYSTEM);
    private final FakeConnection first = new FakeConnection(40_001);
    private final FakeConnection second = new FakeConnection(40_002);

    @Test
    void findsAClientAtItsNewestConnection() {
        producers.join("PG", first.client("c"));
        producers.join("PG", second.client("c"));
        producers.join("PG", first.client("c"));

        assertEquals(Map.of("", second), producers.connectionsOf("c"));
        assertEquals(Map.of(), producers.connectionsOf("d"));
    }

    @Test
    void findsAClientAgainByTheHeartbeatOfItsOtherConnection() {
        producers.join("PG", first.client("c"));
        producers.join("PG", second.client("c"));

        producers.connectionClosed(second);
        assertEquals(Map.of(), producers.connectionsOf("c"));

        producers.join("PG", first.client("c"));
        assertEquals(Map.of("", first), producers.connectionsOf("c"));
    }

    @Test
    void aConnectionHasOneClientIdAtATime() {
        producers.join("PG", first.client("before"));
        producers.join("PG", first.client("after"));

        assertEquals(Map.of(), producers.connectionsOf("before"));
        assertEquals(Map.of("", first), producers.connectionsOf("after"));
    }

    @Test
    void findsAClientThatLeftOneOfItsGroups() {
        producers.join("PG1", first.client("c"));
        producers.join("PG2", first.client("c"));

        producers.leave("PG1", "c", first);

        assertEquals(Map.of("", first), producers.connectionsOf("c"));
    }
}
