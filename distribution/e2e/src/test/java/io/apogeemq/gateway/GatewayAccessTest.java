package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.TransactionResolution;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.grpc.Gateway;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway signs as a server, and yet each client has its own rights and no others. */
@Live
class GatewayAccessTest {
    private static final String SECRET = "secret-of-all-users";

    @TempDir static Path directory;
    private static GatewayCluster cluster;
    private static BrokerServer broker;
    private static Gateway gateway;

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster(directory, new Credentials("root", "secret-of-root"));
        broker =
                cluster.master(
                        "a",
                        "authenticationEnabled=true",
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"root\",\"password\":\"secret-of-root\"}",
                        "innerClientAuthenticationCredentials={\"accessKey\":\"servers\",\"secretKey\":\"secret-of-servers\"}");
        gateway = cluster.gatewayOf(broker);
        cluster.topic("Orders", 1, broker);
        cluster.topic("Salaries", 1, broker);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aUserDoesWhatItsRulesAllowUntilItIsDisabled() throws Exception {
        try (Stubs shop =
                user(
                        "shop",
                        allow("Topic:Orders", Action.PUB, Action.SUB),
                        allow("Group:Shop", Action.SUB))) {
            assertCode(Code.OK, shop.route("Orders").getStatus());
            assertCode(Code.OK, shop.asConsumer("Shop", "Orders").next().getStatus());
            assertCode(Code.OK, shop.assignment("Shop", "Orders").getStatus());
            assertCode(Code.OK, shop.heartbeat());
            shop.send(message("Orders", "x"));
            Message got = shop.receive(receiving("Shop", "Orders", "a"), 1).get(0);
            assertCode(Code.OK, shop.change("Shop", "Orders", handle(got), 3_600_000).getStatus());
            assertCode(
                    Code.OK,
                    shop.deadLetter(
                            "Shop",
                            "Orders",
                            handle(got),
                            got.getSystemProperties().getMessageId()));

            assertAllAre(Code.FORBIDDEN, shop, "Shop", "Salaries");
            assertAllAre(Code.FORBIDDEN, shop, "Shop", "Absent");
            assertCode(Code.FORBIDDEN, shop.assignment("Payroll", "Orders").getStatus());
            assertCode(Code.FORBIDDEN, shop.receive(receiving("Payroll", "Orders", "a")).status());
            assertCode(Code.FORBIDDEN, shop.asConsumer("Payroll", "Orders").next().getStatus());

            cluster.admin.users().setEnabled(broker.address(), "shop", false);
            assertAllAre(Code.UNAUTHORIZED, shop, "Shop", "Orders");
        }
    }

    @Test
    void onlyAUserWhoMaySendToANewTopicCreatesIt() throws Exception {
        try (Stubs reader = user("reader", allow("Topic:New", Action.SUB));
                Stubs writer = user("writer", allow("Topic:New", Action.PUB))) {
            assertCode(Code.OK, reader.route("New").getStatus());
            assertCode(Code.FORBIDDEN, reader.receive(receiving("G", "New", "a")).status());
            assertCode(Code.FORBIDDEN, reader.trySend(message("New", "x")));
            assertCode(Code.FORBIDDEN, writer.trySend(message("Newer", "x")));
            var contents = cluster.admin.cluster().contents(broker.address());
            assertTrue(contents.topic("New").isEmpty() && contents.topic("Newer").isEmpty());

            writer.send(message("New", "x"));

            cluster.awaitStored("New", 1);
        }
    }

    @Test
    void aClientWithoutValidCredentialsLearnsNothing() throws Exception {
        user("known", allow("Topic:*", Action.PUB, Action.SUB), allow("Group:*", Action.SUB))
                .close();
        Instant now = Instant.now();

        for (Stubs each :
                List.of(
                        new Stubs(gateway),
                        new Stubs(gateway).signedBy("known", "wrong", now),
                        new Stubs(gateway).signedBy("unknown", SECRET, now),
                        new Stubs(gateway)
                                .signedBy("known", SECRET, now.minus(Duration.ofDays(1))))) {
            try (Stubs stranger = each) {
                assertAllAre(Code.UNAUTHORIZED, stranger, "G", "Orders");
                assertAllAre(Code.UNAUTHORIZED, stranger, "G", "Absent");
                assertCode(Code.UNAUTHORIZED, stranger.heartbeat());
                assertEquals(
                        io.grpc.Status.Code.UNAUTHENTICATED,
                        stranger.asProducer("Orders").awaitEnd().getCode());
            }
        }
    }

    @Test
    void aReceiptOfOneTopicCopiesNoMessageOfAnother() throws Exception {
        cluster.topic("Open", 1, broker);
        try (Stubs clerk =
                        user(
                                "clerk",
                                allow("Topic:*", Action.PUB, Action.SUB),
                                allow("Group:*", Action.SUB));
                Stubs thief =
                        user(
                                "thief",
                                allow("Topic:Open", Action.SUB),
                                allow("Group:Thieves", Action.SUB))) {
            String secretId = clerk.send(message("Salaries", "secret")).getMessageId();
            clerk.send(message("Open", "x"));
            long secretOffset = cluster.awaitStored("Salaries", 1).get(0).physicalOffset();
            String own = handle(thief.receive(receiving("Thieves", "Open", "a"), 1).get(0));

            String forged = own.substring(0, own.lastIndexOf(' ') + 1) + secretOffset;

            assertCode(Code.FORBIDDEN, thief.deadLetter("Thieves", "Open", forged, secretId));
        }
    }

    private static void assertAllAre(Code code, Stubs client, String group, String topic)
            throws InterruptedException {
        assertCode(code, client.route(topic).getStatus());
        assertCode(code, client.assignment(group, topic).getStatus());
        assertCode(code, client.trySend(message(topic, "x")));
        assertCode(code, client.receive(receiving(group, topic, "a")).status());
        // A receipt needs the right to its group only.
        assertCode(code, client.ack("Payroll", topic, "0 0 0 0 0 a 0 0 0").getStatus());
        assertCode(code, client.change("Payroll", topic, "0 0 0 0 0 a 0 0 0", 1).getStatus());
        assertCode(code, client.deadLetter("Payroll", topic, "0 0 0 0 0 a 0 0 0", "id"));
        assertCode(code, client.end(topic, "id", "0-0-a", TransactionResolution.COMMIT));
        assertCode(code, client.asConsumer(group, topic).next().getStatus());
    }

    private static Rule allow(String resource, Action... actions) {
        return Rule.allow(Resource.parse(resource), actions);
    }

    private static Stubs user(String name, Rule... rules) throws Exception {
        cluster.admin.users().create(broker.address(), name, Secret.of(SECRET), UserType.NORMAL);
        cluster.admin.users().putRules(broker.address(), name, List.of(rules));
        return new Stubs(gateway).signedBy(name, SECRET, Instant.now());
    }
}
