package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.store.crash.DiskMeter;
import io.apogeemq.store.crash.DiskMeter.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A master that has resigned keeps its store open. */
class DemotionTest {
    @ParameterizedTest
    @ValueSource(ints = {30, 300})
    void opensNoQueueFile(int queues) {
        play(
                (cluster, master) -> {
                    List<TopicConfig> topics =
                            IntStream.range(0, queues)
                                    .mapToObj(it -> TopicConfig.of("many" + it, 1, 1, 6))
                                    .toList();
                    require(
                            cluster,
                            master,
                            RemotingCommand.request(
                                    RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                                    CommandHeader.EMPTY,
                                    new TopicConfigList(topics).toJson()));
                    for (TopicConfig topic : topics) {
                        require(
                                cluster,
                                master,
                                message(topic.topicName(), MessageProperties.builder()));
                    }
                    DiskMeter meter = master.disk().meter();
                    meter.start();

                    handOverTo(cluster, cluster.brokers.get(0));

                    // The checkpoint goes on flushing queues, whatever the role.
                    assertEquals(
                            Map.of(),
                            meter.byThread(
                                    Work.OPENS,
                                    it ->
                                            it.isIn("consumequeue")
                                                    && !it.thread().equals("checkpoint")));
                });
    }

    @Test
    void leadsAgainWithNothingLeftOfItsOldTerms() {
        play(
                (cluster, first) -> {
                    cluster.brokers.forEach(it -> it.disk().meter().start());
                    BrokerHost master = first;
                    for (int term = 1; term <= 4; term++) {
                        cluster.send(master, 2);
                        require(
                                cluster,
                                master,
                                message(
                                        Producers.TOPIC,
                                        MessageProperties.builder().put("TIMER_DELAY_SEC", "2")));
                        require(
                                cluster,
                                master,
                                message(
                                        Producers.TOPIC,
                                        MessageProperties.builder().put("DELAY", "1")));
                        cluster.consume(master);
                        assertFalse(cluster.pop(master, false).isEmpty());
                        BrokerHost old = master;
                        master = term % 2 == 0 ? first : cluster.brokers.get(0);

                        handOverTo(cluster, master);

                        cluster.pass(4);
                        cluster.awaitMessages(old, 4 * term);
                        assertFalse(hasReopened(old));
                        for (Class<?> part : List.of(FeatureHost.class, StateJournal.class)) {
                            List<String> paths = Reachable.pathsTo(part, old.server());
                            assertEquals(1, paths.size(), paths::toString);
                        }
                    }
                    master.stop(Timeline.SECOND);
                    cluster.pass(20);
                    assertTrue(hasReopened(master), "a restart is noticed");
                });
    }

    /** Only the opening of a store reads its registry of queues. */
    private static boolean hasReopened(BrokerHost broker) {
        return broker.disk().meter().count(Work.BYTES_READ, "queues") > 0;
    }

    @Test
    void manyWaitingPullsOutlastChangesOfRoleAndGetTheNextMessage() {
        play(
                (cluster, master) -> {
                    BrokerHost next = cluster.brokers.get(0);
                    cluster.send(master, 1);
                    cluster.consume(master);
                    cluster.pass(2);
                    Caller consumer = cluster.process("127.0.4.2").client();
                    List<CompletableFuture<Integer>> waiting = new ArrayList<>();
                    for (int i = 0; i < 300; i++) {
                        waiting.add(pullSecondMessage(consumer, master, 20_000));
                        waiting.add(pullSecondMessage(consumer, next, 20_000));
                    }
                    var impatient = pullSecondMessage(consumer, master, 3000);
                    cluster.pass(1);

                    handOverTo(cluster, next);
                    handOverTo(cluster, master);
                    cluster.pass(1);

                    assertEquals(ResponseCode.PULL_NOT_FOUND, impatient.getNow(null));
                    assertEquals(0, waiting.stream().filter(CompletableFuture::isDone).count());
                    for (BrokerHost broker : List.of(master, next)) {
                        List<String> paths = Reachable.pathsTo(StateJournal.class, broker.server());
                        assertEquals(1, paths.size(), paths::toString);
                    }
                    cluster.send(master, 1);
                    cluster.pass(1);
                    waiting.forEach(it -> assertEquals(ResponseCode.SUCCESS, it.getNow(null)));
                });
    }

    /** Returns the code of the answer. */
    private static CompletableFuture<Integer> pullSecondMessage(
            Caller consumer, BrokerHost broker, long waitMillis) {
        int flags = PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND;
        var header =
                new PullMessageRequestHeader(
                        Reader.GROUP,
                        Producers.TOPIC,
                        0,
                        1,
                        1,
                        flags,
                        0,
                        waitMillis,
                        "*",
                        0,
                        "TAG",
                        Integer.MAX_VALUE,
                        -1,
                        "");
        return consumer.call(
                        broker.address(),
                        RemotingCommand.request(RequestCode.PULL_MESSAGE, header),
                        Duration.ofSeconds(30))
                .thenApply(RemotingCommand::code);
    }

    @Test
    void theNextMastersBytesConfirmNoOldSend() {
        play(
                (cluster, master) -> {
                    BrokerHost next = cluster.brokers.get(0);
                    List<String> slaves = List.of(next.ip(), cluster.brokers.get(1).ip());
                    cluster.send(master, 1);
                    cluster.pass(2);
                    cluster.separate(master, slaves, ScriptedCluster.FOR_GOOD);
                    var isAcknowledged =
                            cluster.process("127.0.4.2")
                                    .client()
                                    .call(
                                            master.address(),
                                            message(Producers.TOPIC, MessageProperties.builder()),
                                            Duration.ofSeconds(15))
                                    .thenApply(it -> it.code() == ResponseCode.SUCCESS);

                    elect(cluster, next);
                    cluster.await("the next one leads", () -> !next.isSlave() && master.isSlave());
                    cluster.separate(master, slaves, 0);
                    cluster.send(next, 5);

                    cluster.awaitMessages(master, 6);
                    assertFalse(isAcknowledged.getNow(true));
                });
    }

    private static void play(BiConsumer<ScriptedCluster, BrokerHost> script) {
        ScriptedCluster.play(
                new Layout(Layout.Kind.ELECTED, 3, 1, MASTER_FLUSH, false, false),
                BrokerHost::preferLast,
                cluster -> {
                    BrokerHost master = cluster.brokers.get(2);
                    cluster.pass(3);
                    assertTrue(cluster.isElected(master));
                    cluster.createTopic(master);
                    script.accept(cluster, master);
                });
    }

    private static void elect(ScriptedCluster cluster, BrokerHost next) {
        long id = cluster.brokers.indexOf(next) + 1L;
        cluster.tellController(
                RequestCode.CONTROLLER_ELECT_MASTER,
                new ElectMasterRequestHeader(BrokerHost.CLUSTER, BrokerHost.NAME, id, true));
    }

    private static void handOverTo(ScriptedCluster cluster, BrokerHost next) {
        elect(cluster, next);
        cluster.await("the next one is elected", () -> cluster.isElected(next));
        cluster.pass(1);
        cluster.await("all are in sync", () -> cluster.group().inSync().size() == 3);
    }

    private static RemotingCommand message(String topic, MessageProperties.Builder properties) {
        return Producers.request(topic, 0, 0, properties, "P000000");
    }

    private static void require(
            ScriptedCluster cluster, BrokerHost broker, RemotingCommand request) {
        RemotingCommand answer = cluster.call(broker.address(), request).orElseThrow();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }
}
