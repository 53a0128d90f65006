package io.apogeemq.client.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@Live
class BrokerGroupViewTest {
    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final FakeNameServer nameServer = new FakeNameServer(loops);
    private final FakeBroker steady = new FakeBroker("broker-a", loops);
    private final FakeBroker restarted = new FakeBroker("broker-b", loops);
    private ClientConnections connections;

    @BeforeEach
    void start() {
        nameServer.addTopic("orders", 1, steady, restarted);
        connections = ClientConnections.builder().nameServers(nameServer.address()).build();
    }

    @AfterEach
    void stop() {
        connections.close();
        steady.close();
        restarted.close();
        nameServer.close();
        loops.close();
    }

    @Test
    void knowsEveryMemberThatAnyBrokerKnows() {
        steady.setMembers("a", "b");
        restarted.setMembers("c");
        BrokerGroupView view =
                new BrokerGroupView(connections, "billing", new Health("billing", List.of()));

        assertEquals(Set.of("a", "b", "c"), view.members(Set.of("orders", "missing")));

        restarted.setMembers();
        assertEquals(Set.of("a", "b"), view.members(Set.of("orders")));
    }
}
