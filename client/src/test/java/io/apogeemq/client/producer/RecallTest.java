package io.apogeemq.client.producer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a broker is asked when a message is recalled, and what the application is told. */
@Live
class RecallTest {
    private static final String HANDLE = new RecallHandle("orders", "broker-b", 5, "id-1").text();

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private FakeNameServer nameServer;
    private FakeBroker other;
    private FakeBroker broker;
    private ClientConnections connections;
    private Producer producer;

    @BeforeEach
    void start() {
        nameServer = new FakeNameServer(loops);
        other = new FakeBroker("broker-a", loops);
        broker = new FakeBroker("broker-b", loops);
        nameServer.addTopic("orders", 1, other, broker);
        connections =
                ClientConnections.builder()
                        .nameServers(nameServer.address())
                        .requestTimeout(Duration.ofSeconds(2))
                        .build();
        producer = Producer.builder().connections(connections).group("shop").build();
    }

    @AfterEach
    void stop() {
        producer.close();
        connections.close();
        broker.close();
        other.close();
        nameServer.close();
        loops.close();
    }

    @Test
    void asksTheBrokerThatTheHandleNames() {
        List<RecallMessageRequestHeader> asked = new CopyOnWriteArrayList<>();
        broker.onRecall(
                (request, reply) -> {
                    asked.add(request.fields().as(RecallMessageRequestHeader.class));
                    FakeBroker.succeed().on(request, reply);
                });

        producer.recall("orders", HANDLE);

        assertEquals(List.of(new RecallMessageRequestHeader("shop", "orders", HANDLE)), asked);
    }

    @Test
    void tellsWhyAMessageIsNotRecalled() {
        broker.onRecall(FakeBroker.refuse(ResponseCode.ILLEGAL_OPERATION, "too late"));
        assertEquals(
                ResponseCode.ILLEGAL_OPERATION,
                assertThrows(BrokerRefusedException.class, () -> producer.recall("orders", HANDLE))
                        .code());

        broker.onRecall(FakeBroker.silence());
        assertEquals(
                ErrorCategory.BUSY,
                assertThrows(ClientException.class, () -> producer.recall("orders", HANDLE))
                        .category());

        assertThrows(InvalidMessageException.class, () -> producer.recall("orders", "id-1"));
        assertThrows(NoRouteException.class, () -> producer.recall("unknown", HANDLE));
    }
}
