package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A master that the name servers no longer list for a topic still has its leases. */
@Live
class UnlistedMasterTest {
    @TempDir Path directory;

    @Test
    void settlementsReachItAndOnlyItCallsALeaseGone() {
        try (var cluster = new GatewayCluster(directory, Credentials.NONE);
                var elsewhere = new BrokerGroup(directory.resolve("elsewhere"))) {
            BrokerServer a = cluster.master("a");
            BrokerServer b = cluster.master("b");
            cluster.topic("T", 1, a);
            cluster.topic("Other", 1, a);
            cluster.admin
                    .groups()
                    .update(a.address(), SubscriptionGroupConfig.builder("G").build());
            try (Stubs holding = new Stubs(cluster.gatewayOf(a));
                    Stubs settling = new Stubs(cluster.gatewayOf(b))) {
                List.of("done", "again", "dead", "deleted")
                        .forEach(it -> holding.send(message("T", it)));
                var held = receiving("G", "T", "a").setAutoRenew(true);
                List<Message> got = holding.receive(held, 4);
                assertCode(Code.OK, settling.route("Other").getStatus());
                cluster.admin
                        .cluster()
                        .updateBrokerConfig(
                                a.address(), Map.of("namesrvAddr", elsewhere.nameServers()));
                Deadline.await(
                        () -> {
                            cluster.servers.unlist(a, "a");
                            return cluster.admin.topics().findRoute("T").isEmpty();
                        },
                        () -> "it stays listed");

                // A set that this gateway has never seen may be as well unlisted.
                String ofUnseenSet = handle(got.get(0)).replace(" a ", " c ");
                var ack =
                        AckMessageRequest.newBuilder()
                                .setGroup(Stubs.named("G"))
                                .setTopic(Stubs.named("T"));
                ack.addEntriesBuilder().setReceiptHandle(ofUnseenSet);
                assertCode(
                        Code.PROXY_TIMEOUT,
                        settling.call()
                                .withDeadlineAfter(Duration.ofSeconds(3))
                                .ackMessage(ack.build())
                                .getStatus());
                assertCode(Code.OK, settling.ack("G", "T", handle(got.get(0))).getStatus());
                assertCode(Code.OK, settling.change("G", "T", handle(got.get(1)), 1).getStatus());
                String id = got.get(2).getSystemProperties().getMessageId();
                assertCode(Code.OK, settling.deadLetter("G", "T", handle(got.get(2)), id));

                Deadline.await(
                        () ->
                                cluster.admin
                                                .cluster()
                                                .contents(a.address())
                                                .nextOffset("%DLQ%G", 0)
                                        == 1,
                        () -> "no dead letter");
                assertEquals(List.of("again"), bodies(holding.receive(held, 1)));

                cluster.admin.topics().delete(a.address(), "T");

                assertCode(
                        Code.TOPIC_NOT_FOUND,
                        settling.ack("G", "T", handle(got.get(3))).getStatus());
            }
        }
    }
}
