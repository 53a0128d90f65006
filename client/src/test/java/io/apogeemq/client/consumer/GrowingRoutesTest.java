package io.apogeemq.client.consumer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a consumer whose topics are missing costs the NameServers. */
@Live
class GrowingRoutesTest {
    private static final String RETRIES = "%RETRY%billing";

    private final ManualClock clock = new ManualClock(0);
    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final FakeNameServer nameServer = new FakeNameServer(loops);
    private final FakeBroker broker = new FakeBroker("broker-a", loops);
    private final ClientConnections connections =
            ClientConnections.builder()
                    .nameServers(nameServer.address())
                    .requestTimeout(Duration.ofSeconds(20))
                    .routeRefreshInterval(Duration.ofHours(1))
                    .build();
    private final GrowingRoutes growing =
            new GrowingRoutes(
                    connections.routes(),
                    () -> Set.of("orders", RETRIES),
                    connections.routes()::refresh,
                    clock);

    @AfterEach
    void stop() {
        connections.close();
        broker.close();
        nameServer.close();
        loops.close();
    }

    @Test
    void asksLessOftenAfterAMinuteAndNotForARetryTopicThatNobodyCreates() throws Exception {
        assertEquals(1 + 10, requestsIn(10)); // the first for the brokers that create topics

        clock.advance(Duration.ofMinutes(1));

        assertEquals(2, requestsIn(10));
    }

    @Test
    void findsATopicThatComesLateAndThenItsRetryTopic() throws Exception {
        clock.advance(Duration.ofHours(1));
        requestsIn(1);

        nameServer.addTopic("orders", 1, broker);
        requestsIn(5);
        assertEquals(Set.of("orders"), connections.routes().topics());

        growing.onRouteChanged();
        nameServer.addTopic(RETRIES, 1, broker);
        requestsIn(1);
        assertEquals(Set.of("orders", RETRIES), connections.routes().topics());
    }

    private int requestsIn(int seconds) throws Exception {
        awaitAnswers(); // connects
        int before = nameServer.routeRequests();
        for (int i = 0; i < seconds; i++) {
            clock.advance(GrowingRoutes.PERIOD);
            growing.refresh();
            awaitAnswers();
        }
        return nameServer.routeRequests() - before - seconds;
    }

    /** Costs one request. An open connection keeps the order, so its answer is the last. */
    private void awaitAnswers() throws Exception {
        connections.routes().brokersThatCreateTopics().get(20, SECONDS);
    }
}
