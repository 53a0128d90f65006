package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Apache's clients find in routes between the death of a master and the election of the next. */
class StandInTest {
    private static final String SET = "broker-a";
    private static final MessageQueue QUEUE = new MessageQueue(NodeLedger.TOPIC, SET, 0);

    private NodeScenario nodes;
    private RoutedClient client;
    private NodeHost master;
    private List<NodeHost> slaves;

    @Test
    void everyRouteHasAllQueuesThroughAKill() {
        play(
                3,
                () -> {
                    List<MessageQueue> queues = route(slaves.get(0)).publishQueues();
                    nodes.cluster.controllers.moveLead(master);
                    nodes.pass(2);

                    master.kill();

                    for (int i = 0; i < 300; i++) {
                        slaves.forEach(it -> assertEquals(queues, route(it).publishQueues()));
                        nodes.time.sleep(20 * Timeline.MILLISECOND);
                    }
                    assertEquals(3, nodes.ledger.send(1));
                });
    }

    @Test
    void aStandInTakesSendsAndKeepsLocksWhicheverSlaveLeads() {
        play(
                1,
                () -> {
                    assertTrue(locks("first", shownMaster().orElseThrow()));
                    killAndDelayElection(3);
                    TopicRoute kept = route(slaves.get(0));
                    String standIn = kept.masterAddress(SET).orElseThrow();
                    for (int i = 0; i < 20; i++) {
                        assertFalse(locks("second", standIn));
                        nodes.time.sleep(300 * Timeline.MILLISECOND);
                    }

                    for (String leader : kept.broker(SET).orElseThrow().brokerAddrs().values()) {
                        elect(leader);
                        assertTrue(nodes.ledger.send(client, kept, SET).isPresent());
                        assertEquals(
                                List.of(false, true),
                                List.of(locks("second", standIn), locks("first", standIn)));
                    }
                });
    }

    /** An old unlock is dropped, since its sender may have locked the queue again at the new master. */
    @ParameterizedTest
    @CsvSource({"2, true", "8, false"})
    @GateOnly
    void anUnlockOutlastsOnlyAShortElection(int seconds, boolean isFreed) {
        play(
                1,
                () -> {
                    assertTrue(locks("first", shownMaster().orElseThrow()));
                    killAndDelayElection(seconds);
                    String standIn = shownMaster().orElseThrow();

                    client.oneway(standIn, request(RequestCode.UNLOCK_BATCH_MQ, "first"));
                    nodes.pass(15);

                    assertEquals(isFreed, locks("second", standIn));
                    nodes.pass(47);
                    assertTrue(locks("second", standIn));
                });
    }

    @Test
    void withoutAnElectionSendsAreTurnedAwayAndTheStandInEnds() {
        play(
                1,
                () -> {
                    killAndDelayElection(60);
                    String standIn = shownMaster().orElseThrow();
                    assertEquals(
                            Optional.empty(),
                            nodes.cluster
                                    .admin()
                                    .topics()
                                    .route(NodeLedger.TOPIC)
                                    .brokerDatas()
                                    .get(0)
                                    .masterAddress());
                    assertRefusedWithin(Duration.ofMillis(2200), standIn);

                    nodes.pass(6);
                    assertRefusedWithin(Duration.ofMillis(200), standIn);
                    assertEquals(Optional.of(standIn), shownMaster());
                    assertTrue(
                            nodes.cluster.findings().stream()
                                    .anyMatch(
                                            it ->
                                                    it.evidence(Locale.ENGLISH)
                                                            .contains("take no messages: " + SET)));

                    nodes.pass(9);
                    assertEquals(Optional.empty(), shownMaster());
                });
    }

    @Test
    @GateOnly
    void nobodyStandsInWhileMostControllersAreDown() {
        play(
                1,
                () -> {
                    slaves.get(1).kill();
                    master.kill();
                    nodes.pass(1);

                    assertEquals(Optional.empty(), shownMaster());
                });
    }

    @Test
    @GateOnly
    void aSlaveThatIsNotInSyncDoesNotStandIn() {
        play(
                1,
                () -> {
                    var members = route(master).broker(SET).orElseThrow().brokerAddrs();
                    List<String> byId = List.copyOf(members.tailMap(1L).values());
                    String lagging = byId.get(0).split(":", -1)[0];
                    nodes.cluster.controllers.moveLead(
                            slaves.stream()
                                    .filter(it -> !it.name().equals(lagging))
                                    .findAny()
                                    .orElseThrow());
                    nodes.cluster.network.cut(master.name(), lagging, 30 * Timeline.SECOND);
                    for (int i = 0;
                            i < 20 && nodes.cluster.controllers.group(SET).inSync().size() == 3;
                            i++) {
                        nodes.ledger.send(1);
                        nodes.pass(1);
                    }
                    nodes.pass(1);

                    killAndDelayElection(5);

                    assertEquals(
                            Optional.of(byId.get(1)),
                            route(nodes.cluster.controllers.leader().orElseThrow())
                                    .masterAddress(SET));
                });
    }

    private void play(int sets, Runnable script) {
        NodeScenario.play(
                new NodeScenario.Shape(3, sets, MASTER_FLUSH),
                it -> {
                    nodes = it;
                    client = it.cluster.client();
                    master = it.cluster.hosts.get(0);
                    slaves = List.copyOf(it.cluster.hosts.subList(1, 3));
                    it.cluster.controllers.startHeartbeats();
                    it.pass(10); // a NameServer that has just started would wait for the master
                    script.run();
                    it.startAll();
                    assertTrue(it.operator.awaitWhole(180));
                });
    }

    private void killAndDelayElection(int seconds) {
        slaves.forEach(it -> nodes.cluster.controllers.freeze(it, seconds * Timeline.SECOND));
        master.kill();
        nodes.time.sleep(200 * Timeline.MILLISECOND);
    }

    private void elect(String address) {
        var group = nodes.cluster.controllers.group(SET);
        long id =
                group.members().keySet().stream()
                        .filter(it -> group.address(it).equals(address))
                        .findAny()
                        .orElseThrow();
        nodes.cluster.run(
                "electMaster -a %s -c %s -bn %s -b %d"
                        .formatted(nodes.cluster.plan.controllers(), NodeHost.CLUSTER, SET, id));
        nodes.pass(3);
        assertEquals(Optional.of(address), shownMaster());
    }

    private TopicRoute route(NodeHost asked) {
        return client.route(ClusterPlan.nameServerOf(asked.name()), NodeLedger.TOPIC);
    }

    private Optional<String> shownMaster() {
        return route(slaves.get(0)).masterAddress(SET);
    }

    private static RemotingCommand request(int code, String consumer) {
        byte[] body = new LockBatchRequestBody("orderly", consumer, List.of(QUEUE), false).toJson();
        return RemotingCommand.request(code, CommandHeader.EMPTY, body);
    }

    private boolean locks(String consumer, String broker) {
        return client.call(broker, request(RequestCode.LOCK_BATCH_MQ, consumer))
                .filter(RoutedClient::isSuccess)
                .map(it -> WireJson.read(it.bodyBytes(), LockBatchResponseBody.class))
                .filter(it -> it.lockOkMqSet().contains(QUEUE))
                .isPresent();
    }

    /** With a code on which a synchronous send tries another set. */
    private void assertRefusedWithin(Duration timeout, String broker) {
        var process = new SimulatedProcess(nodes.time, nodes.cluster.network, "127.0.4.2");
        var producer = new RoutedClient(nodes.time, nodes.cluster.network, process, timeout);
        var send =
                Producers.request(
                        NodeLedger.TOPIC, process.millis(), 0, MessageProperties.builder(), "P1");
        assertEquals(
                Optional.of(ResponseCode.SERVICE_NOT_AVAILABLE),
                producer.call(broker, send).map(RemotingCommand::code));
    }
}
