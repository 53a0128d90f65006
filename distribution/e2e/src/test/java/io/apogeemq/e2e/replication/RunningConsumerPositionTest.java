package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.remoting.protocol.lag.LagReport;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where our own consumers begin and continue, and how far behind they are said to be. */
@Live
@GateOnly
class RunningConsumerPositionTest {
    private static final int BACKLOG = 20;

    private static BrokerGroup servers;
    private static AdminClient admin;

    private final Received received = new Received();
    private final OurClients clients = new OurClients(servers.nameServers());
    private final Producer producer = clients.producer();

    @BeforeAll
    static void start(@TempDir Path directory) {
        servers = new BrokerGroup(directory);
        servers.start("a");
        admin = AdminClient.connect(servers.nameServers());
    }

    @AfterEach
    void closeClients() {
        clients.close();
    }

    @AfterAll
    static void stop() {
        admin.close();
        servers.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSkippedBacklogIsDroppedEvenIfItWasFetched(boolean isOrderly) {
        String topic = clients.newTopic(1);
        String group = clients.name("skipping");
        OurClients.send(producer, topic, 0, BACKLOG);
        var mayGoOn = new CompletableFuture<ConsumeResult>();
        MessageListener slow =
                message -> {
                    received.add(message);
                    return mayGoOn.join();
                };
        var consumer =
                clients.pushConsumer(
                        group,
                        it ->
                                (isOrderly ? it.orderly(slow) : it.listener(slow))
                                        .subscribe(topic)
                                        .threads(1));
        try {
            received.awaitAll(Set.of("k0"));

            servers.admin("skipAccumulatedMessage", "-g", group, "-t", topic);

            Deadline.await(
                    () ->
                            admin
                                    .groups()
                                    .runningInfo(group, consumer.clientId())
                                    .mqTable()
                                    .values()
                                    .stream()
                                    .allMatch(it -> it.dropped() || it.cachedMsgCount() == 0),
                    () -> "the consumer keeps what it has fetched");
        } finally {
            mayGoOn.complete(ConsumeResult.SUCCESS);
        }
        OurClients.send(producer, topic, BACKLOG, BACKLOG + 1);
        received.awaitExactly(Set.of("k0", "k" + BACKLOG));
    }

    @Test
    void aNewGroupBeginsAtItsTime() {
        String topic = clients.newTopic(1);
        OurClients.send(producer, topic, 0, BACKLOG);
        Instant moment = Instant.ofEpochMilli(System.currentTimeMillis() + 1);
        Deadline.await(() -> Instant.now().isAfter(moment), () -> "the clock stands still");
        Set<String> later = OurClients.send(producer, topic, BACKLOG, BACKLOG + 3).keySet();

        clients.pushConsumer(
                clients.name("timed"),
                it -> it.subscribe(topic).consumeFrom(moment).listener(received::take));

        received.awaitExactly(later);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfOtherTagsAreNoLagButStayInTheDiff(boolean pops) {
        String topic = clients.newTopic(1);
        String group = clients.name("rare");
        clients.pushConsumer(
                group,
                it ->
                        (pops ? it.pop() : it)
                                .subscribe(topic, FilterExpression.tags("rare"))
                                .listener(received::take));
        Deadline.await(
                () -> admin.backlog().ofGroup(group, topic).topics().get(0).isFiltered(),
                () -> "no heartbeat");

        OurClients.send(producer, topic, 0, BACKLOG);

        Deadline.await(
                () ->
                        admin.backlog()
                                        .ofGroup(group, topic)
                                        .topics()
                                        .get(0)
                                        .queues()
                                        .get(0)
                                        .progress()
                                        .brokerOffset()
                                == BACKLOG,
                () -> "not visible");
        LagReport report = admin.backlog().ofGroup(group, topic);
        assertEquals(0, report.total().behind());
        assertEquals(0, report.total().oldestAgeMillis().orElseThrow());
        assertEquals(
                report.topics().get(0).queues().get(0).progress().behind(),
                report.totalByOffsets().behind());
        assertTrue(received.messages().isEmpty());
    }
}
