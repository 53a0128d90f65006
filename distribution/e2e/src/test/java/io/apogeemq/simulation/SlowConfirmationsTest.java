package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.simulation.Timeline.MILLISECOND;
import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import io.apogeemq.remoting.protocol.lock.LockBatchResponseBody;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Orderly groups go on while the slaves take seconds to confirm, and no failover gives a lock two holders. */
class SlowConfirmationsTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);
    private static final List<MessageQueue> QUEUE =
            List.of(new MessageQueue(Producers.TOPIC, BrokerHost.NAME, 0));

    private static final List<MessageQueue> OTHER =
            List.of(new MessageQueue("%RETRY%orderly", BrokerHost.NAME, 0));

    private ScriptedCluster cluster;
    private BrokerHost master;

    @Test
    void renewalsAndTheFirstGrantOfANewMemberComeInTime() {
        play(
                () -> {
                    beSlowUntilALockComesInTime();
                    for (int member = 1; member < 10; member++) {
                        cluster.pass(20);
                        assertTrue(locks("member" + (member - 1)), "a renewal");
                        assertFalse(locks("member" + member), "two holders");
                        unlock("member" + (member - 1));
                        assertTrue(locks("member" + member), "a first grant");
                    }
                });
    }

    /** The successor's log ends before the last grant. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aFailoverInTheMiddleGivesNoLockASecondHolder(int seconds) {
        play(
                () -> {
                    beSlowUntilALockComesInTime();
                    cluster.pass(seconds);
                    slaves().forEach(it -> cluster.separate(master, List.of(it.ip()), FOR_GOOD));
                    cluster.separate(master, ControllerGroup.HOSTS, FOR_GOOD);
                    unlock("member0");
                    long granted = cluster.time.now();
                    for (int i = 0; i < 20; i++) {
                        granted = locks(master, "member1") ? cluster.time.now() : granted;
                        cluster.time.sleep(500 * MILLISECOND);
                    }

                    while (!locks("member0")) {
                        assertTrue(
                                cluster.time.now() - granted < 80 * SECOND,
                                "the queue stays locked");
                        cluster.pass(1);
                    }
                    assertTrue(cluster.time.now() - granted > 57 * SECOND, "two holders");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHolderKeepsItsLockThroughAHandOverOrOnceAllIsQuickAgain(boolean isHandOver) {
        play(
                () -> {
                    beSlowUntilALockComesInTime();
                    unlock("member0");
                    assertTrue(locks("member1"));
                    slowDown(0);
                    cluster.pass(isHandOver ? 2 : 20);
                    if (isHandOver) {
                        cluster.tellController(
                                RequestCode.CONTROLLER_ELECT_MASTER,
                                new ElectMasterRequestHeader(
                                        BrokerHost.CLUSTER, BrokerHost.NAME, 2, true));
                    } else {
                        master.kill(FOR_GOOD);
                    }
                    cluster.pass(3);

                    assertFalse(locks("member0"), "two holders");
                    assertTrue(locks("member1"));
                });
    }

    /** The slaves get all that the master writes, but their answers are lost. */
    @Test
    void aMasterThatIsCutOffLeavesTheLockToItsHolder() {
        play(
                () -> {
                    assertTrue(locks("member0"));
                    slaves().forEach(it -> cluster.delayLink(it, master, FOR_GOOD));
                    assertFalse(locks("member0"));
                    master.kill(FOR_GOOD);
                    cluster.await("another leads", () -> cluster.leader() != master);
                    cluster.pass(3);

                    assertTrue(locks("member0"));
                });
    }

    @Test
    void theCoverOfAFormerMasterOutlastsThatOfItsSuccessor() {
        play(
                () -> {
                    beSlowUntilALockComesInTime();
                    long granted = cluster.time.now();
                    failOver();
                    cluster.awaitSync();
                    slowDown(700);
                    cluster.call(
                            master.address(), request(RequestCode.LOCK_BATCH_MQ, "member1", OTHER));
                    cluster.pass(2);
                    slowDown(0);
                    cluster.pass(10);
                    failOver();

                    assertFalse(locks("member1"), "two holders");
                    assertTrue(
                            cluster.time.now() - granted < 57 * SECOND, "it was too late to tell");
                });
    }

    /** No io thread and no deadline may wait for a disk because of the scheduler. */
    @Test
    void theSchedulerTouchesNoFile() {
        play(
                () -> {
                    cluster.send(master, 1);
                    cluster.brokers.forEach(it -> it.disk().meter().start());
                    beSlowUntilALockComesInTime();
                    cluster.pass(10);
                    slowDown(0);
                    cluster.pass(700); // the rarest periodic task has had a turn

                    for (BrokerHost broker : cluster.brokers) {
                        assertEquals(
                                List.of(),
                                broker.disk().meter().counts().keySet().stream()
                                        .filter(it -> it.thread().equals("scheduler"))
                                        .toList());
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void locksComeInTimeWhileTheMastersFlushesAreSlow(int brokers) {
        ScriptedCluster.play(
                Layout.Kind.ELECTED,
                brokers,
                started -> {
                    cluster = started;
                    master = cluster.leader();
                    cluster.createTopic(master);
                    for (BrokerHost broker : cluster.brokers) {
                        var pace = new DiskPace(cluster.time);
                        pace.govern(broker.disk(), broker.process());
                        pace.slowDown(1200 * MILLISECOND, true);
                    }
                    assertFalse(locks("member0"), "it is not slow");
                    cluster.pass(6);

                    for (int renewal = 0; renewal < 5; renewal++) {
                        assertTrue(locks("member0"));
                        cluster.pass(20);
                    }
                    assertEquals(1, cluster.group().epoch());
                });
    }

    private void failOver() {
        slowDown(0);
        master.kill(2 * SECOND);
        cluster.await("another leads", () -> cluster.leader() != master);
        master = cluster.leader();
        cluster.pass(3);
    }

    @Test
    void anOrderlyPopWaitsForItsConfirmationAsLongAsItsClientDoes() {
        play(
                () -> {
                    cluster.send(master, 1);
                    slowDown(2800);
                    var header =
                            new PopMessageRequestHeader(
                                    "orderly",
                                    Producers.TOPIC,
                                    PopMessageRequestHeader.ANY_QUEUE,
                                    1,
                                    60_000,
                                    20_000,
                                    0,
                                    PopMessageRequestHeader.FROM_FIRST,
                                    "",
                                    "",
                                    true,
                                    "",
                                    false);
                    SimulatedProcess consumer = cluster.process("127.0.4.2");

                    RemotingCommand answer =
                            consumer.await(
                                    consumer.client()
                                            .call(
                                                    master.address(),
                                                    RemotingCommand.request(
                                                            RequestCode.POP_MESSAGE, header),
                                                    Duration.ofSeconds(23)));

                    assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
                });
    }

    private void play(Runnable script) {
        ScriptedCluster.play(
                THREE,
                started -> {
                    cluster = started;
                    master = cluster.leader();
                    cluster.createTopic(master);
                    script.run();
                });
    }

    private void beSlowUntilALockComesInTime() {
        assertTrue(locks("member0"));
        slowDown(1500);
        assertFalse(locks("member0"), "it is not slow");
        cluster.pass(4);
        assertTrue(locks("member0"), "the second request");
    }

    /** In steps, or the slaves would count as silent. */
    private void slowDown(int millis) {
        for (int delay = 0; delay <= millis; delay += 100) {
            long nanos = delay * MILLISECOND;
            slaves().forEach(it -> cluster.delayLink(master, it, nanos));
            cluster.time.sleep(300 * MILLISECOND);
        }
    }

    private List<BrokerHost> slaves() {
        return cluster.brokers.stream().filter(it -> it != master).toList();
    }

    private boolean locks(String clientId) {
        return locks(cluster.leader(), clientId);
    }

    /** Within the second that Apache's client waits. */
    private boolean locks(BrokerHost broker, String clientId) {
        return cluster.call(broker.address(), request(RequestCode.LOCK_BATCH_MQ, clientId))
                .filter(RoutedClient::isSuccess)
                .filter(
                        it ->
                                WireJson.read(it.bodyBytes(), LockBatchResponseBody.class)
                                        .lockOkMqSet()
                                        .equals(QUEUE))
                .isPresent();
    }

    private void unlock(String clientId) {
        assertTrue(
                cluster.call(master.address(), request(RequestCode.UNLOCK_BATCH_MQ, clientId))
                        .isPresent());
    }

    private static RemotingCommand request(int code, String clientId) {
        return request(code, clientId, QUEUE);
    }

    private static RemotingCommand request(int code, String clientId, List<MessageQueue> queues) {
        return RemotingCommand.request(
                code,
                CommandHeader.EMPTY,
                new LockBatchRequestBody("orderly", clientId, queues, false).toJson());
    }
}
