package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.Quick;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A master stops and gets its lead back, while clients keep their routes and heartbeats for as long as Apache's do. */
class RestartTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);
    private static final long STEP = 5 * Timeline.MILLISECOND;

    @Quick
    @Test
    void aStoppingMasterServesItsOldRouteForThirtySeconds() {
        play(
                (cluster, master) -> {
                    cluster.send(master, 1);

                    master.stop(ScriptedCluster.FOR_GOOD);

                    int sent = 1;
                    for (long end = cluster.time.now() + 31 * Timeline.SECOND;
                            cluster.time.now() < end;
                            sent++) {
                        assertTrue(cluster.trySend(master).isPresent(), "send " + sent);
                        cluster.time.sleep(sent < 100 ? STEP : Timeline.SECOND);
                    }
                    cluster.consume(master);
                    cluster.assertConsumed(master, sent);
                    cluster.pass(7);
                    assertTrue(master.isDown());
                });
    }

    @Test
    void aStopIsQuickWithoutClientsAndWhenTheLastOneLeaves() {
        play(
                (cluster, master) -> {
                    master.stop(Timeline.SECOND);
                    cluster.time.sleep(Timeline.SECOND * 9 / 10);
                    assertTrue(master.isDown());
                    cluster.await("the lead returns", () -> cluster.isElected(master));

                    RoutedClient member = join(cluster, "one", List.of(master));
                    master.stop(ScriptedCluster.FOR_GOOD);
                    cluster.pass(5);
                    assertFalse(master.isDown());
                    member.disconnect();
                    cluster.pass(1);
                    assertTrue(master.isDown());
                });
    }

    @Test
    void aFormerMasterStaysWhileTheControllerNamesALivingOne() {
        play(
                (cluster, master) -> {
                    join(cluster, "one", cluster.brokers);
                    master.stop(ScriptedCluster.FOR_GOOD);
                    cluster.pass(2);
                    List<String> others =
                            cluster.brokers.stream().limit(2).map(BrokerHost::ip).toList();

                    cluster.separate(master, others, 10 * Timeline.SECOND);
                    cluster.pass(12);

                    assertFalse(master.isDown());
                    cluster.send(master, 1);
                });
    }

    @Test
    void aStopIsQuickWhenTheOthersStopToo() {
        play(
                (cluster, master) -> {
                    join(cluster, "one", cluster.brokers);

                    master.stop(ScriptedCluster.FOR_GOOD);
                    cluster.pass(1);
                    cluster.brokers.forEach(it -> it.stop(ScriptedCluster.FOR_GOOD));

                    cluster.pass(6);
                    assertTrue(cluster.brokers.stream().allMatch(BrokerHost::isDown));
                });
    }

    @Test
    void aMasterWithClientsWaitsForControllersThatHaveNoLeaderForAMoment() {
        play(
                (cluster, master) -> {
                    cluster.send(master, 1);
                    cluster.restartControllers(2 * Timeline.SECOND);

                    master.stop(ScriptedCluster.FOR_GOOD);

                    cluster.pass(8);
                    assertFalse(cluster.isElected(master));
                    assertTrue(cluster.trySend(master).isPresent());
                });
    }

    /** Nobody answers it meanwhile, as if the whole cluster were stopping. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5})
    void aStoppingMasterServesItsOldRouteAfterAStallThatBeginsAtSecond(int second) {
        play(
                (cluster, master) -> {
                    cluster.send(master, 1);
                    master.stop(ScriptedCluster.FOR_GOOD);
                    cluster.pass(second);

                    long stall = 6 * Timeline.SECOND;
                    cluster.controllers.freezeLeader(stall);
                    cluster.brokers.stream().limit(2).forEach(it -> it.process().freeze(stall));
                    cluster.pass(20);

                    assertFalse(master.isDown() || cluster.isElected(master));
                    assertTrue(cluster.trySend(master).isPresent());
                    cluster.pass(30);
                    assertTrue(master.isDown());
                });
    }

    @Test
    void aSecondSignalEndsTheWaitForStalledControllers() {
        play(
                (cluster, master) -> {
                    cluster.send(master, 1);
                    cluster.controllers.freezeLeader(30 * Timeline.SECOND);
                    master.stop(ScriptedCluster.FOR_GOOD, CompletableFuture.completedFuture(null));
                    cluster.pass(12);

                    assertTrue(master.isDown());
                });
    }

    /** After a stall it may have to cut off the end of its log, and it closes its connections for that. */
    @Test
    void aStoppingMasterWaitsForClientsThatItHasLostInAStall() {
        play(
                (cluster, master) -> {
                    RoutedClient member = join(cluster, "one", List.of(master));
                    master.stop(ScriptedCluster.FOR_GOOD);
                    cluster.pass(1);

                    cluster.controllers.freezeLeader(3 * Timeline.SECOND);
                    cluster.pass(2);
                    member.disconnect();
                    cluster.pass(3);

                    assertTrue(cluster.trySend(master).isPresent());
                });
    }

    @Test
    void aSlaveJoinsTheInSyncSetWhileAFormerMasterStays() {
        play(
                (cluster, master) -> {
                    join(cluster, "one", cluster.brokers);
                    master.stop(ScriptedCluster.FOR_GOOD);
                    cluster.pass(3);
                    BrokerHost slave =
                            cluster.brokers.get(cluster.isElected(cluster.brokers.get(0)) ? 1 : 0);

                    slave.kill(5 * Timeline.SECOND);

                    cluster.pass(4);
                    assertEquals(1, cluster.group().inSync().size());
                    cluster.pass(15);
                    assertFalse(master.isDown());
                    assertEquals(Set.of(1L, 2L), cluster.group().inSync());
                });
    }

    /** Such a tail would make it close and open its store a second time, while its consumers wait. */
    @Test
    void aMasterThatHasResignedAppendsNothingThatItsSuccessorLacks() {
        play(
                (cluster, master) -> {
                    long now = master.process().millis();
                    for (int i = 0; i < 100; i++) {
                        var due =
                                MessageProperties.builder()
                                        .put("TIMER_DELIVER_MS", "" + (now + 2000 + 10L * i));
                        cluster.call(
                                master.address(),
                                Producers.request(now, 0, due, "P" + (100_000 + i)));
                    }
                    cluster.time.sleep(
                            (now + 2200 - master.process().millis()) * Timeline.MILLISECOND);
                    commitTransaction(cluster, master, "C100000");

                    master.stop(ScriptedCluster.FOR_GOOD);

                    cluster.pass(3);
                    cluster.awaitMessages(master, 101);
                    assertEquals(
                            List.of(),
                            master.disk().filesBelow(BrokerHost.STORE.resolve("truncated")));
                });
    }

    private static void commitTransaction(ScriptedCluster cluster, BrokerHost master, String name) {
        var properties =
                MessageProperties.builder()
                        .put("UNIQ_KEY", name)
                        .put("TRAN_MSG", "true")
                        .put("PGROUP", Producers.GROUP);
        var half =
                Producers.request(
                        master.process().millis(),
                        TransactionType.PREPARED.bits(),
                        properties,
                        name);
        HeaderFields receipt = cluster.call(master.address(), half).orElseThrow().fields();
        var commit =
                Producers.end(
                        Producers.TOPIC,
                        receipt.requireLong("queueOffset"),
                        Long.parseLong(receipt.requireString("msgId").substring(16), 16),
                        name,
                        false);
        assertEquals(
                ResponseCode.SUCCESS, cluster.call(master.address(), commit).orElseThrow().code());
    }

    @Test
    void consumersStayMembersAndGetAnAnswerToEveryRequest() {
        play(
                (cluster, master) -> {
                    cluster.send(master, 3);
                    RoutedClient member = join(cluster, "one", cluster.brokers);
                    join(cluster, "two", cluster.brokers);
                    member.call(master.address(), Reader.request(Reader.GROUP, 0, 0));

                    master.stop(ScriptedCluster.FOR_GOOD);

                    for (int round = 0; round < 300; round++) {
                        for (BrokerHost broker : cluster.brokers) {
                            assertEquals(
                                    List.of("one", "two"),
                                    members(member, broker),
                                    broker + " in round " + round);
                        }
                        int code =
                                member.call(master.address(), Reader.request(Reader.GROUP, 3, 0))
                                        .orElseThrow()
                                        .code();
                        assertEquals(ResponseCode.PULL_NOT_FOUND, code, "round " + round);
                        cluster.time.sleep(STEP);
                    }
                    assertFalse(cluster.isElected(master));
                });
    }

    @Test
    void theLeadReturnsWhenAllClientsKnowItsBroker() {
        play(
                (cluster, master) -> {
                    join(cluster, "one", cluster.brokers);

                    master.stop(Timeline.SECOND);

                    cluster.pass(30);
                    cluster.await("it has stopped", master::isDown);
                    cluster.await("it is in sync", () -> cluster.group().inSync().size() == 3);
                    cluster.pass(63);
                    assertFalse(cluster.isElected(master));
                    cluster.pass(5);
                    assertTrue(cluster.isElected(master));
                });
    }

    @Test
    void everyRouteHasAMasterThroughTheRestartOfANode() {
        NodeScenario.play(
                new NodeScenario.Shape(3, 1, MASTER_FLUSH),
                it -> {
                    it.ledger.send(1);
                    it.pass(1);
                    RoutedClient client = it.cluster.client();
                    String nameServer = ClusterPlan.nameServerOf(it.cluster.hosts.get(2).name());
                    Set<List<String>> seen = new LinkedHashSet<>();
                    var isOver = new AtomicBoolean();
                    client.repeat(
                            2 * STEP,
                            () -> {
                                seen.add(
                                        RoutedClient.masters(
                                                client.route(nameServer, NodeLedger.TOPIC)));
                                return !isOver.get();
                            });

                    it.cluster.hosts.get(0).stop();
                    it.startAll();
                    assertTrue(it.operator.awaitWhole(30));

                    isOver.set(true);
                    assertEquals(
                            List.of(1, 1), seen.stream().map(List::size).toList(), seen::toString);
                });
    }

    @Test
    void aStartingNameServerGivesNoRouteThatLacksAMaster() {
        NodeScenario.play(
                new NodeScenario.Shape(3, 3, MASTER_FLUSH),
                it -> {
                    NodeHost node = it.cluster.hosts.get(0);
                    node.stop();
                    it.pass(30);

                    node.start();

                    RoutedClient client = it.cluster.client();
                    long end = it.time.now() + 3 * Timeline.SECOND;
                    Optional<RemotingCommand> answer = Optional.empty();
                    while (answer.isEmpty() && it.time.now() < end) {
                        answer =
                                client.call(
                                        ClusterPlan.nameServerOf(node.name()),
                                        RequestCode.GET_ROUTEINFO_BY_TOPIC,
                                        out -> out.put("topic", NodeLedger.TOPIC));
                    }
                    TopicRouteData route =
                            TopicRouteData.fromJson(
                                    answer.filter(RoutedClient::isSuccess)
                                            .orElseThrow()
                                            .bodyBytes());
                    assertEquals(
                            3, RoutedClient.masters(TopicRoute.of(NodeLedger.TOPIC, route)).size());
                });
    }

    @Test
    void aMasterThatAnOperatorReplacesServesItsOldRoute() {
        ScriptedCluster.play(
                THREE,
                cluster -> {
                    BrokerHost old = cluster.brokers.get(0);
                    cluster.createTopic(old);
                    cluster.send(old, 1);
                    RoutedClient member = join(cluster, "one", List.of(old));
                    RoutedClient operator = cluster.newClient();
                    var election =
                            new ElectMasterRequestHeader(
                                    BrokerHost.CLUSTER, BrokerHost.NAME, 3, true);

                    operator.repeat(
                            1,
                            () ->
                                    !operator.succeeds(
                                                    cluster.controller(),
                                                    RequestCode.CONTROLLER_ELECT_MASTER,
                                                    election)
                                            && cluster.isElected(old));

                    for (int sent = 1; sent < 300; sent++) {
                        assertTrue(cluster.trySend(old).isPresent(), "send " + sent);
                        assertEquals(List.of("one"), members(member, old));
                        cluster.time.sleep(STEP);
                    }
                    assertEquals(3, cluster.group().master());
                    assertEquals(ElectionReason.OPERATOR, cluster.group().reason());
                    cluster.awaitMessages(old, 300);
                });
    }

    @Test
    void aMasterThatAnOperatorHasNamedDoesNotYieldToo() {
        ScriptedCluster.play(
                THREE,
                cluster -> {
                    cluster.createTopic(cluster.brokers.get(0));
                    RoutedClient operator = cluster.newClient();
                    for (int round = 1; round <= 20; round++) {
                        cluster.await(
                                "all are in sync", () -> cluster.group().inSync().size() == 3);
                        int epoch = cluster.group().epoch();
                        long named = cluster.group().master() % 3 + 1;

                        assertTrue(
                                operator.succeeds(
                                        cluster.controller(),
                                        RequestCode.CONTROLLER_ELECT_MASTER,
                                        new ElectMasterRequestHeader(
                                                BrokerHost.CLUSTER, BrokerHost.NAME, named, true)));

                        BrokerHost master = cluster.brokers.get((int) named - 1);
                        cluster.time.sleep(Timeline.SECOND);
                        long begin = cluster.time.now();
                        assertTrue(cluster.trySend(master).isPresent(), "round " + round);
                        assertTrue(
                                cluster.time.now() - begin < Timeline.SECOND / 2, "round " + round);
                        cluster.pass(3);
                        assertEquals(named, cluster.group().master(), "round " + round);
                        assertEquals(epoch + 1, cluster.group().epoch(), "round " + round);
                    }
                });
    }

    /** A consumer that sends one heartbeat to these brokers, and never another. */
    private static RoutedClient join(ScriptedCluster cluster, String id, List<BrokerHost> brokers) {
        RoutedClient client = cluster.newClient();
        byte[] heartbeat =
                """
                {"clientID":"%s","producerDataSet":[],"consumerDataSet":[{"groupName":"%s",
                "consumeType":"CONSUME_PASSIVELY","messageModel":"CLUSTERING",
                "consumeFromWhere":"CONSUME_FROM_LAST_OFFSET","subscriptionDataSet":[]}]}"""
                        .formatted(id, Reader.GROUP)
                        .getBytes(StandardCharsets.UTF_8);
        for (int i = brokers.size() - 1; i >= 0; i--) { // first the master, which creates the group
            client.heartbeat(brokers.get(i).address(), heartbeat);
            cluster.time.sleep(Timeline.SECOND / 5);
        }
        return client;
    }

    private static List<String> members(RoutedClient client, BrokerHost broker) {
        RemotingCommand answer =
                client.call(
                                broker.address(),
                                RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                                new ConsumerGroupHeader(Reader.GROUP))
                        .orElseThrow();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        String body = new String(answer.bodyBytes(), StandardCharsets.UTF_8);
        return Stream.of("one", "two").filter(id -> body.contains('"' + id + '"')).toList();
    }

    private static void play(BiConsumer<ScriptedCluster, BrokerHost> script) {
        ScriptedCluster.play(
                THREE,
                members -> BrokerHost.preferLast(members, "30s"),
                cluster -> {
                    BrokerHost preferred = cluster.brokers.get(2);
                    cluster.pass(3);
                    cluster.createTopic(preferred);
                    cluster.pass(1);
                    script.accept(cluster, preferred);
                });
    }
}
