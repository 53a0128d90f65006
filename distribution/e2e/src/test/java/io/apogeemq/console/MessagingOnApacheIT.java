package io.apogeemq.console;

import static io.apogeemq.console.Traffic.column;
import static io.apogeemq.console.Traffic.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.ApacheServers;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages about messages and groups on RocketMQ's own servers. */
@Nightly
class MessagingOnApacheIT {
    @Test
    void showsWhatTheClusterCanTellAndSaysWhatItCannot(@TempDir Path home) throws IOException {
        try (var servers = new ApacheServers(home);
                var admin = AdminClient.connect(servers.nameServers());
                var console = Console.start(ConsoleConfig.onLoopback(0), servers.nameServers());
                var traffic = new Traffic(admin, servers.nameServers())) {
            var http = new Http(console.url());
            Deadline.await(() -> !admin.cluster().masters().isEmpty(), () -> "no broker");
            String broker = admin.cluster().masters().get(0).address();
            admin.topics().update(broker, TopicConfig.named("orders"));
            Deadline.await(() -> admin.topics().findRoute("orders").isPresent(), () -> "no route");

            SendReceipt sent = tailsAndSearches(http, traffic);
            traffic.giveUp("billing", "orders", 20);
            Deadline.await(
                    () -> http.text("/dlq").contains("/dlq/billing"),
                    () -> http.text("/api/v1/dlq"));
            Set<String> groups = admin.cluster().contents(broker).groups().keySet();

            showsGroupsAndDeadLetters(http, sent);
            findsMessagesWithoutStates(http, servers.nameServers(), sent);
            showsTheQueuesOfAMember(http, traffic);
            saysWhatIsMissing(http);
            resets(http, admin, broker, "true");
            resets(http, admin, broker, "false");
            assertEquals(groups, admin.cluster().contents(broker).groups().keySet());
            changesTopicsAndGroups(http, admin, broker);
        }
    }

    @Test
    void signsInAsOneOfItsUsers(@TempDir Path home) {
        var root = new Credentials("root", "r00t-passw0rd");
        String auth = "org.apache.rocketmq.auth.";
        Map<String, String> settings =
                Map.of(
                        "authenticationEnabled", "true",
                        "authorizationEnabled", "true",
                        "authenticationMetadataProvider",
                                auth
                                        + "authentication.provider.LocalAuthenticationMetadataProvider",
                        "authorizationMetadataProvider",
                                auth + "authorization.provider.LocalAuthorizationMetadataProvider",
                        "initAuthenticationUser",
                                "{\"username\":\"root\",\"password\":\"r00t-passw0rd\"}",
                        "innerClientAuthenticationCredentials",
                                "{\"accessKey\":\"root\",\"secretKey\":\"r00t-passw0rd\"}");
        try (var servers = new ApacheServers(home, settings);
                var console = Console.start(ConsoleConfig.onLoopback(0), servers.nameServers())) {
            var http = new Http(console.url());
            Deadline.await(
                    () -> http.get("/topics").statusCode() == 303, () -> "no sign-in is needed");

            assertEquals(401, http.signIn(new Credentials("root", "wrong")).statusCode());
            Http session = http.signedIn(root);

            session.json("/api/v1/topics", "topic=orders");
            assertTrue(session.text("/users").contains("/users/root"));
            managesAUser(session);
            assertEquals(
                    403, session.post("/api/v1/topics", "topic=afar", "Via", "proxy").statusCode());
        }
    }

    private static void changesTopicsAndGroups(Http http, AdminClient admin, String broker) {
        http.json(
                "/api/v1/topics/orders/settings",
                "attributes=message.type%3DFIFO&bytesPerSecond=none");
        http.json("/api/v1/topics/orders/settings", "writeQueueNums=2");
        assertEquals(
                TopicConfig.named("orders")
                        .withQueueNums(16, 2)
                        .withAttributes(Map.of("message.type", "FIFO")),
                admin.cluster().contents(broker).topic("orders").orElseThrow());

        http.json("/api/v1/groups", "group=audit&retryMaxTimes=3");
        http.json("/api/v1/groups/audit/settings", "consumeEnable=false");
        var audit = admin.cluster().contents(broker).groups().get("audit");
        assertTrue(audit.retryMaxTimes() == 3 && !audit.consumeEnable(), audit::toString);
        http.json("/api/v1/groups/audit/delete", "confirm=audit");
        assertFalse(admin.cluster().contents(broker).groups().containsKey("audit"));

        http.json("/api/v1/groups/billing/pause", "");
        assertTrue(admin.flowControl().pausedTopics(broker, "billing").contains("orders"));
        http.json("/api/v1/groups/billing/resume", "");
        assertEquals(Set.of(), admin.flowControl().pausedTopics(broker, "billing"));
        String skip =
                "topic=orders&queueId=0&offset=0&brokerName="
                        + admin.cluster().masters().get(0).brokerName();
        assertEquals(501, http.post("/api/v1/groups/billing/skip", skip).statusCode());
    }

    private static void managesAUser(Http session) {
        session.json("/api/v1/users", "user=ann&password=passw0rd-of-ann");
        session.json("/api/v1/users/ann/rules", "resource=Topic:orders&actions=Pub");
        session.json("/api/v1/users/ann", "enabled=false");
        String page = session.text("/users/ann");
        assertTrue(page.contains(">Topic:orders<") && page.contains("Disabled"), page);
        session.json("/api/v1/users/ann/rules/delete", "resource=Topic:orders");
        session.json("/api/v1/users/ann/delete", "confirm=ann");
        assertEquals(404, session.get("/users/ann").statusCode());
    }

    private static SendReceipt tailsAndSearches(Http http, Traffic traffic) throws IOException {
        try (var events = new EventStream(http.base() + "/api/v1/topics/orders/tail/events")) {
            http.json("/api/v1/topics/orders/messages?property=amount%3D7", "first");
            assertEquals(List.of("first"), column(events.next("round"), "messages", "preview"));
        }
        SendReceipt sent = traffic.send("orders", "wanted");
        IntStream.range(0, 18).forEach(i -> traffic.send("orders", "common"));
        String search = "/api/v1/topics/orders/messages?limit=3&";
        Deadline.await(
                () -> count(http, search) == 20 && count(http, search + "key=common") == 18,
                () -> http.text(search));
        assertEquals(1, count(http, search + "sql=amount%3E5"));
        assertEquals("wanted", http.text("/api/v1/messages/" + sent.messageId() + "/body"));
        assertEquals("wanted", http.text("/api/v1/messages/" + sent.offsetMessageId() + "/body"));
        return sent;
    }

    private static void findsMessagesWithoutStates(
            Http http, String nameServers, SendReceipt sent) {
        for (String line :
                List.of(
                        "queryMsgById -i " + sent.offsetMessageId(),
                        "queryMsgByUniqueKey -t orders -i " + sent.messageId(),
                        "queryMsgByKey -t orders -k wanted")) {
            var bytes = new ByteArrayOutputStream();
            var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
            int exitCode =
                    MqAdmin.run(line.split(" "), out, out, Map.of("NAMESRV_ADDR", nameServers));
            String printed = bytes.toString(StandardCharsets.UTF_8);
            assertTrue(exitCode == 0 && printed.contains(sent.messageId()), printed);
            assertFalse(printed.contains("State") || printed.contains("unknown"), printed);
        }
        assertEquals(0, rows(http.json("/api/v1/search?q=wanted"), "messages").size());
        assertEquals(
                1, rows(http.json("/api/v1/messages?topic=orders&key=wanted"), "messages").size());
    }

    private static void showsGroupsAndDeadLetters(Http http, SendReceipt sent) {
        String message = "/api/v1/messages/" + sent.offsetMessageId();
        Deadline.await(
                () -> column(http.json(message), "groups", "state").equals(List.of("dead-letter")),
                () -> http.text(message));
        http.text(message + "?group=stranger");
        assertEquals(
                1,
                rows(
                                http.json("/api/v1/dlq?id=" + sent.offsetMessageId())
                                        .requireObject("matches"),
                                "messages")
                        .size());
        assertEquals(20, http.text("/api/v1/dlq/billing/export.jsonl").lines().count());
        for (String page : List.of("", "/charts", "/members", "/settings", "/explanation")) {
            http.text("/groups/billing" + page);
            assertEquals(404, http.get("/groups/stranger" + page).statusCode());
        }
        http.text("/transactions/given-up");
        http.text("/topics/orders/charts");
    }

    private static void showsTheQueuesOfAMember(Http http, Traffic traffic) {
        try (var member =
                traffic.consumer("billing", "orders")
                        .listener(it -> ConsumeResult.SUCCESS)
                        .build()) {
            String path = "/api/v1/groups/" + member.group() + "/members";
            Deadline.await(() -> http.text(path).contains("queueIds"), () -> http.text(path));
        }
    }

    /** Without useServerSideResetOffset the broker resets as RocketMQ 4 does. */
    private static void resets(Http http, AdminClient admin, String broker, String onServer) {
        admin.cluster().updateBrokerConfig(broker, Map.of("useServerSideResetOffset", onServer));
        String path = "/api/v1/groups/billing/reset";
        for (String target : List.of("latest", "earliest", "latest")) {
            String plan = http.json(path + "?topic=orders&to=" + target).requireString("plan");

            http.json(path, "topic=orders&plan=" + plan);

            assertEquals(
                    target.equals("latest") ? 0 : 20,
                    admin.backlog().ofGroup("billing", "orders").topics().get(0).lag().behind());
        }
        assertEquals(20, http.json(path + "?topic=orders&to=earliest").requireLong("repeated"));
        long inFirstQueue =
                rows(http.json(path + "?topic=orders&to=earliest"), "queues")
                        .get(0)
                        .requireLong("repeated");
        var environment = Map.of("NAMESRV_ADDR", admin.connections().nameServers().addresses());
        String line = "resetOffsetByTime -g billing -t orders -s 0 ";
        assertTrue(
                CommandLineRun.in(environment, (line + "--dryRun").split(" "))
                        .out()
                        .contains("Repeated: 20"));
        CommandLineRun.in(environment, (line + "-q 0 -b " + broker).split(" ")).assertSucceeded();
        assertEquals(inFirstQueue, admin.backlog().ofGroup("billing", "orders").total().behind());
        assertEquals(400, http.post(path, "topic=orders&plan=apache:0:999").statusCode());
        assertEquals(
                400, http.get("/api/v1/groups/stranger/reset?topic=orders&to=latest").statusCode());
    }

    private static void saysWhatIsMissing(Http http) {
        assertTrue(http.text("/groups").contains("tell only offsets"));
        String letters = http.text("/dlq/billing");
        assertTrue(letters.contains("You can search and export"), letters);

        assertEquals(501, http.post("/api/v1/dlq/billing/redrives", "all=true").statusCode());
        assertEquals(501, http.post("/api/v1/dlq/billing/dismiss", "all=true").statusCode());
        assertTrue(http.text("/api/v1/dlq/billing?state=open").contains("originTopic"));
        for (String page : List.of("/timers", "/transactions", "/copy-jobs")) {
            assertEquals(501, http.get(page).statusCode(), page);
        }
    }

    private static int count(Http http, String search) {
        int count = 0;
        String before = "";
        do {
            JsonObject page = http.json(search + "&before=" + before);
            count += rows(page, "messages").size();
            before = page.stringOr("next", "");
        } while (!before.isEmpty() && count <= 20);
        return count;
    }
}
