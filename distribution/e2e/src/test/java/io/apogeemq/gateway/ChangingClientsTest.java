package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.replication.Patience;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application keeps its group while it moves between a remoting client, which pulls, and an SDK. */
@Live
@GateOnly
class ChangingClientsTest {
    private static final Duration DELAY = Duration.ofHours(1);
    private static final Set<String> FAILING = Set.of("k1", "k3", "k5", "k7", "k9");

    @TempDir Path directory;

    @Test
    void retriesThatWaitComeToTheSdk() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE);
                var clients = new OurClients(cluster.servers.nameServers())) {
            cluster.servers.setTime(System.currentTimeMillis());
            BrokerServer broker = cluster.master("a");
            cluster.topic("T", 2, broker);
            Set<String> keys = OurClients.send(clients.producer(), "T", 0, 10).keySet();
            Received pulled = new Received();
            PushConsumer puller =
                    clients.pushConsumer(
                            "G", it -> it.subscribe("T").listener(got -> failSome(got, pulled)));
            pulled.awaitExactly(keys);
            Deadline.await(
                    () -> cluster.admin.groups().progress("G", "T").behind() == 0,
                    () -> "the failed messages are not sent back");
            puller.close();

            try (var sdk = new Stubs(cluster.gatewayOf(broker))) {
                cluster.servers.skip(DELAY);
                List<Message> retries = sdk.receive(receiving("G", "T", "a"), FAILING.size());

                assertEquals(
                        FAILING.stream().sorted().map(it -> "T/" + it + ":2").toList(),
                        retries.stream().map(ChangingClientsTest::counted).sorted().toList());
            }
        }
    }

    private static ConsumeResult failSome(MessageExt message, Received into) {
        into.add(message);
        return FAILING.contains(message.keys().get(0))
                ? ConsumeResult.retryAfter(DELAY)
                : ConsumeResult.SUCCESS;
    }

    private static String counted(Message message) {
        return "%s/%s:%d"
                .formatted(
                        message.getTopic().getName(),
                        key(message),
                        message.getSystemProperties().getDeliveryAttempt());
    }

    private static String key(Message message) {
        return message.getSystemProperties().getKeys(0);
    }

    @Test
    void onTheWayBackNothingIsRepeatedAndRetriesOutlastAFailover() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE);
                var clients = new OurClients(cluster.servers.nameServers())) {
            cluster.servers.setTime(System.currentTimeMillis());
            String[] settings = Patience.with(GatewayCluster.ANY_GRPC_PORT);
            BrokerServer first = cluster.servers.startElected("first", settings);
            cluster.servers.awaitMaster(first, 0);
            BrokerServer second = cluster.servers.startElected("second", settings);
            cluster.servers.awaitMaster(first, 1);
            cluster.topic("T", 1, first);
            var producer = clients.producer();
            OurClients.send(producer, "T", 0, 10);
            try (var sdk = new Stubs(cluster.gatewayOf(first))) {
                sdk.receive(receiving("G", "T", "group"), 10).forEach(it -> settle(sdk, it));
            }
            OurClients.send(producer, "T", 10, 11);

            Received pulled = new Received();
            clients.consumer("G", "T", pulled);
            pulled.awaitExactly(Set.of("k10"));
            cluster.servers.stop("first");
            cluster.servers.awaitMaster(second, 0);
            cluster.servers.skip(Duration.ofMinutes(10));

            pulled.awaitAll(FAILING);
            assertEquals(
                    FAILING.stream().map(it -> it + ":1").collect(Collectors.toSet()),
                    pulled.messages().stream()
                            .filter(it -> !it.keys().contains("k10")) // a failover may repeat it
                            .map(it -> it.keys().get(0) + ':' + it.reconsumeTimes())
                            .collect(Collectors.toSet()));
        }
    }

    private static void settle(Stubs sdk, Message message) {
        assertCode(
                Code.OK,
                FAILING.contains(key(message))
                        ? sdk.change("G", "T", handle(message), 600_000).getStatus()
                        : sdk.ack("G", "T", handle(message)).getStatus());
    }
}
