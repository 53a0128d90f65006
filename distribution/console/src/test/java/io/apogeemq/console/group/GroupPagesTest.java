package io.apogeemq.console.group;

import static io.apogeemq.console.Traffic.column;
import static io.apogeemq.console.Traffic.rows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupList;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups over HTTP, on two brokers. */
@Live
class GroupPagesTest {
    private static ConsoleCluster cluster;
    private static Traffic traffic;
    private static Http http;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        cluster.startBroker("broker-b");
        traffic = new Traffic(cluster);
        http = cluster.http();
    }

    @AfterAll
    static void stop() {
        traffic.close();
        cluster.close();
    }

    @Test
    void showsTheLagOfEachPriority() {
        String master = cluster.admin().cluster().masters().get(0).address();
        cluster.admin()
                .topics()
                .update(master, TopicConfig.of("ranked", 2, 2, 6), "+message.type=PRIORITY");
        cluster.admin().groups().update(master, SubscriptionGroupConfig.named("ranking"));
        cluster.admin().cluster().contents(master).commit("ranking", "ranked", 0, 0);

        String path = "/api/v1/groups/ranking";
        Deadline.await(
                () -> http.get(path).body().contains("\"priority\":1"),
                () -> http.get(path).body());

        assertTrue(http.text("/groups/ranking").contains("Lag by priority"));
    }

    @Test
    void showsThatAGroupPopsAndItsLeases() throws InterruptedException {
        cluster.createTopic("popped", 1);
        List<String> ids =
                IntStream.range(0, 4)
                        .mapToObj(i -> traffic.send("popped", "key").offsetMessageId())
                        .toList();
        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(cluster.nameServers())
                        .group("poppers")
                        .subscribe("popped")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .invisibleTime(Duration.ofHours(1))
                        .build()) {
            List<LeasedMessage> leased = new ArrayList<>();
            while (leased.size() < ids.size()) {
                List<LeasedMessage> more = consumer.receive(ids.size(), Deadline.LONG);
                assertFalse(more.isEmpty(), "only " + leased.size() + " were popped");
                leased.addAll(more);
            }
            consumer.ack(leased.get(0));

            String path = "/api/v1/groups/poppers";
            Deadline.await(
                    () -> http.get(path).body().contains("\"leases\":3"),
                    () -> http.get(path).body());
            assertTrue(http.text("/groups/poppers").contains(">POP<"));
            assertEquals(
                    List.of("popped"),
                    column(
                            http.json(
                                    "/api/v1/messages/"
                                            + leased.get(3).message().offsetMsgId()
                                            + "?group=poppers"),
                            "groups",
                            "state"));

            consumer.extend(leased.get(1), Duration.ofMillis(1));

            String failed = "/api/v1/messages/" + leased.get(1).message().offsetMsgId();
            Deadline.await(
                    () -> column(http.json(failed), "groups", "state").equals(List.of("retrying")),
                    () -> http.get(failed).body());
            String retry = "/messages/" + column(http.json(failed), "groups", "copyId").get(0);
            Deadline.await(
                    () ->
                            column(http.json("/api/v1" + retry), "groups", "group")
                                    .equals(List.of("poppers")),
                    () -> http.get("/api/v1" + retry).body());
            assertFalse(http.text(retry).contains("/groups/poppers_popped"));
        }
    }

    @Test
    @GateOnly
    void whatAListenerHoldsIsDeliveredButNotConsumed() {
        cluster.createTopic("held", 1);
        IntStream.range(0, 4).forEach(i -> traffic.send("held", "key"));
        var release = new CompletableFuture<ConsumeResult>();
        try (PushConsumer consumer =
                traffic.consumer("holder", "held").listener(it -> release.join()).build()) {
            String path = "/api/v1/groups/" + consumer.group();
            Deadline.await(
                    () ->
                            http.get(path).statusCode() == 200
                                    && http.json(path)
                                                    .requireObject("group")
                                                    .doubleOr("consumeTps", 0)
                                            > 0,
                    () -> http.get(path).body());

            assertEquals(0, http.json(path).requireObject("group").doubleOr("consumedTps", -1));
            release.complete(ConsumeResult.SUCCESS);
        }
    }

    @Test
    void showsTheQueuesOfEachMemberAndSubscriptionsThatDiffer() {
        cluster.createTopic("shared", 2);
        String path = "/api/v1/groups/pair/members";
        try (PushConsumer one = tagged("a || b");
                PushConsumer two = tagged("b||a")) {
            Deadline.await(
                    () -> queuesByMember(path).equals(List.of("broker-a[0, 1]", "broker-b[0, 1]")),
                    () -> http.get(path).body());
            assertEquals(List.of(), rows(http.json(path), "variants"));

            try (PushConsumer odd = tagged("c")) {
                Deadline.await(
                        () -> rows(http.json(path), "variants").size() == 2,
                        () -> http.get(path).body());

                assertEquals(
                        List.of(Set.of(one.clientId(), two.clientId()), Set.of(odd.clientId())),
                        rows(http.json(path), "variants").stream()
                                .map(it -> Set.copyOf(it.arrayOrEmpty("clientIds").toStrings()))
                                .toList());
                assertTrue(
                        http.text("/groups/pair/members")
                                .contains("<code class=\"heavy\">c</code>"));
            }
        }
    }

    @Test
    void findsAGroupThatIsNewerThanTheList() {
        http.json("/api/v1/groups");
        String master = cluster.admin().cluster().masters().get(0).address();

        cluster.admin().groups().update(master, SubscriptionGroupConfig.named("newborn"));

        assertEquals(
                1, Traffic.rows(http.json("/api/v1/groups/newborn/settings"), "brokers").size());
    }

    @Test
    void listsGroupsFilteredSortedAndPaged() {
        cluster.createTopic("listed", 2);
        traffic.consumeAll("list-far", "listed");
        traffic.send("listed", "1");
        traffic.send("listed", "2");
        traffic.consumeAll("list-near", "listed");
        traffic.send("listed", "3");
        try (PushConsumer online =
                traffic.consumer("list-on", "listed")
                        .listener(it -> ConsumeResult.SUCCESS)
                        .build()) {
            Deadline.await(
                    () ->
                            listed("q=list-", "lag").equals(List.of("3", "1", "0"))
                                    && listed("q=list-", "members").equals(List.of("0", "0", "1")),
                    () -> http.text("/api/v1/groups"));

            assertEquals(List.of("list-far", "list-near"), listed("q=LISTED&show=behind", "group"));
            assertEquals(
                    List.of("list-near"),
                    listed("q=listed&sort=-group&pageSize=1&page=2", "group"));
            JsonObject members = http.json("/api/v1/groups/list-on/members");
            assertEquals(List.of(online.clientId()), column(members, "members", "clientId"));
            assertEquals(List.of("listed"), column(members, "subscriptions", "topic"));
        }
        assertEquals(
                3, http.json("/api/v1/groups/list-far").requireObject("group").requireLong("lag"));
        assertTrue(
                column(http.json("/api/v1/groups/list-far/explanation"), "findings", "kind")
                        .stream()
                        .anyMatch(it -> it.contains("member")));
        assertEquals(2, rows(http.json("/api/v1/groups/list-far/settings"), "brokers").size());
    }

    @Test
    void aResetSkipsNoMessageThatCameAfterItsPreview() {
        cluster.createTopic("moved", 2);
        traffic.consumeAll("mover", "moved");
        IntStream.range(0, 5).forEach(i -> traffic.send("moved", "early"));
        JsonObject preview = http.json("/api/v1/groups/mover/reset?topic=moved&to=latest");
        assertEquals(5, preview.requireLong("skipped"));
        assertEquals(5, lag("mover", "moved"));
        IntStream.range(0, 3).forEach(i -> traffic.send("moved", "late"));

        JsonObject done =
                http.json(
                        "/api/v1/groups/mover/reset",
                        "topic=moved&plan=" + preview.requireString("plan"));

        assertEquals(column(preview, "queues", "offset"), column(done, "queues", "offset"));
        assertEquals(5, done.requireLong("skipped"));
        assertEquals(3, lag("mover", "moved"));
    }

    @Test
    void aPlanWithAWrongPartChangesNothing() {
        cluster.createTopic("kept", 1);
        IntStream.range(0, 4).forEach(i -> traffic.send("kept", "x"));
        traffic.consumeAll("keeper", "kept");

        for (String wrong :
                List.of("broker-b:0:99", "broker-b:9:0", "broker-c:0:0", "broker-b:0:-1", "")) {
            var answer =
                    http.post(
                            "/api/v1/groups/keeper/reset", "topic=kept&plan=broker-a:0:0," + wrong);

            assertTrue(answer.statusCode() >= 400, wrong);
            assertEquals(0, lag("keeper", "kept"), wrong);
        }
    }

    @Test
    void listsMoreGroupsThanFitIntoOneAnswerOfABroker(@TempDir Path home) {
        try (var large = new ConsoleCluster(home)) {
            String address = large.admin().cluster().masters().get(0).address();
            var groups =
                    new SubscriptionGroupList(
                            IntStream.range(0, 4_100)
                                    .mapToObj(i -> SubscriptionGroupConfig.named("g" + i))
                                    .toList());
            var request =
                    RemotingCommand.request(
                            RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST,
                            CommandHeader.EMPTY,
                            groups.toJson());
            large.admin()
                    .connections()
                    .call(address, request, Deadline.LONG)
                    .thenAccept(RemotingCommand::release)
                    .orTimeout(Deadline.LONG.toSeconds(), TimeUnit.SECONDS)
                    .join();

            assertEquals(4_100, large.admin().backlog().summaries(address).orElseThrow().size());
        }
    }

    private static PushConsumer tagged(String tags) {
        return PushConsumer.builder()
                .nameServers(cluster.nameServers())
                .group("pair")
                .subscribe("shared", FilterExpression.tags(tags))
                .listener(it -> ConsumeResult.SUCCESS)
                .build();
    }

    private static List<String> queuesByMember(String path) {
        if (http.get(path).statusCode() != 200) {
            return List.of();
        }
        return rows(http.json(path), "members").stream()
                .map(
                        member ->
                                rows(member, "queues").stream()
                                        .filter(it -> it.requireString("topic").equals("shared"))
                                        .map(
                                                it ->
                                                        it.requireString("brokerName")
                                                                + it.arrayOrEmpty("queueIds")
                                                                        .toList(id -> id.asLong()))
                                        .collect(Collectors.joining()))
                .toList();
    }

    private static long lag(String group, String topic) {
        return cluster.admin().backlog().ofGroup(group, topic).total().behind();
    }

    private static List<String> listed(String query, String member) {
        return column(
                http.json("/api/v1/groups?" + query).requireObject("groups"), "items", member);
    }
}
