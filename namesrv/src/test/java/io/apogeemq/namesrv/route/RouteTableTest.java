package io.apogeemq.namesrv.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.namesrv.FakeConnection;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The registration rules, one by one. */
class RouteTableTest {
    private static final TestBroker MASTER = TestBroker.of("b", 0, "h0:1");
    private static final TestBroker SLAVE = TestBroker.of("b", 1, "h1:1");

    private final ManualClock clock = new ManualClock();
    private final BrokerLiveness liveness = new BrokerLiveness(clock);
    private final RouteTable table = new RouteTable(liveness, new RegistryLimits(3, 12, 12));

    private RegistrationOutcome register(Registration registration) {
        return table.register(registration, false);
    }

    private Map<Long, String> members(String brokerName) {
        return table.snapshot()
                .group(brokerName)
                .map(group -> Map.copyOf(group.data().brokerAddrs()))
                .orElse(Map.of());
    }

    private QueueData queues(String topic, String brokerName) {
        return table.snapshot()
                .topics()
                .find(topic)
                .flatMap(placed -> placed.on(brokerName))
                .orElseThrow()
                .queues();
    }

    private boolean hasTopic(String topic) {
        return table.snapshot().topics().find(topic).isPresent();
    }

    @Test
    void movesABrokerThatBecameMasterUnderItsAddress() {
        register(SLAVE.registers("x", "y"));

        register(SLAVE.withId(0).registers("x", "y"));

        assertEquals(Map.of(0L, "h1:1"), members("b"));
    }

    @Test
    void movesAnIdToItsNewAddress() {
        register(MASTER.registers("x", "y"));

        register(TestBroker.of("b", 0, "new:1").registers("x", "y"));

        assertEquals(Map.of(0L, "new:1"), members("b"));
        assertTrue(liveness.find(MASTER.key()).isEmpty());
    }

    @Test
    void refusesABrokerWhoseIdBelongsToALaterTerm() {
        register(MASTER.inTerm(2).registers("x", "y"));
        TestBroker late = TestBroker.of("b", 0, "late:1").inTerm(1);

        RegistrationOutcome outcome = register(late.registers("x", "y", "z"));

        assertEquals(new RegistrationOutcome.Superseded("h0:1"), outcome);
        assertEquals(Map.of(0L, "h0:1"), members("b"));
        assertTrue(liveness.find(late.key()).isEmpty());
        assertFalse(hasTopic("z"));
    }

    @Test
    void removesASlaveThatClaimsAnIdOfALaterTerm() {
        register(MASTER.inTerm(2).registers("x", "y"));
        register(SLAVE.inTerm(1).registers("x", "y"));

        register(SLAVE.inTerm(1).withId(0).registers("x", "y"));

        assertEquals(Map.of(0L, "h0:1"), members("b"));
        assertTrue(liveness.find(SLAVE.key()).isEmpty());
    }

    @Test
    void rejectsASingleTopicOfAnUnknownIdWithoutChanges() {
        RouteSnapshot before = table.snapshot();

        RegistrationOutcome outcome = register(MASTER.registers("x"));

        assertInstanceOf(RegistrationOutcome.Incomplete.class, outcome);
        assertSame(before, table.snapshot());
        assertTrue(liveness.all().isEmpty());
    }

    @Test
    void acceptsAsManyTopicsOfABrokerAsThereIsRoomFor() {
        register(MASTER.registers("1", "2", "3", "4", "5", "6"));
        register(TestBroker.of("b2", 0, "h2:1").registers("1", "2", "3", "4", "5"));
        TestBroker third = TestBroker.of("b3", 0, "h3:1");

        RegistrationOutcome tooManyTopics = register(third.registers("1", "2", "3"));
        RegistrationOutcome known = register(MASTER.atVersion(2).registers("1", "2", "3"));
        RegistrationOutcome tooManyBrokers = register(TestBroker.of("b4", 0, "h4:1").registers());

        assertEquals(new RegistrationOutcome.Full(2), tooManyTopics);
        assertEquals(4, queues("1", "b3").readQueueNums());
        assertFalse(isUpToDate(third));
        assertInstanceOf(RegistrationOutcome.Accepted.class, known);
        assertInstanceOf(RegistrationOutcome.Full.class, tooManyBrokers);
        assertEquals(12, table.snapshot().topics().placements());
    }

    @Test
    void keepsABrokerWhoseNewTopicsHaveNoRoom() {
        register(MASTER.registers("1", "2", "3", "4", "5", "6"));
        register(TestBroker.of("b2", 0, "h2:1").registers("1", "2", "3", "4", "5", "6"));
        clock.advance(Duration.ofSeconds(9));

        RegistrationOutcome outcome =
                register(MASTER.atVersion(2).registers("1", "2", "3", "4", "5", "6", "7"));
        clock.advance(Duration.ofSeconds(9));

        assertInstanceOf(RegistrationOutcome.Full.class, outcome);
        assertEquals(
                List.of("b2"), liveness.silent().stream().map(LiveBroker::brokerName).toList());
    }

    @Test
    void addsTheOneTopicOfABrokerThatIsKnown() {
        register(MASTER.registers("x", "y"));

        register(MASTER.atVersion(2).registers("z"));

        assertEquals(List.of("x", "y", "z"), names());
    }

    private List<String> names() {
        return List.copyOf(table.snapshot().topicNames(topic -> true));
    }

    @Test
    void keepsTopicsThatALaterRegistrationDoesNotName() {
        register(MASTER.registers("x", "y", "z"));

        register(MASTER.atVersion(2).registers("x", "y"));

        assertEquals(List.of("x", "y", "z"), names());
    }

    @Test
    void dropsTopicsMissingFromAFullRegistrationIfConfigured() {
        register(MASTER.registers("x", "y", "z"));
        register(TestBroker.of("b2", 0, "h9:1").registers("y", "z"));

        table.register(MASTER.atVersion(2).registers("x", "y"), true);
        table.register(MASTER.atVersion(3).registers("one"), true);

        assertEquals(List.of("one", "x", "y", "z"), names());
        assertEquals(
                List.of("b2"),
                List.copyOf(table.snapshot().topics().find("z").orElseThrow().brokerNames()));
    }

    @Test
    void deletesATopicOfTheOnlyClusterIfAToolNamesNone() {
        register(MASTER.registers("x", "y"));

        table.deleteTopic("x", "");

        assertEquals(List.of("y"), names());
        assertFalse(isUpToDate(MASTER), "it may have been created again");
        register(MASTER.registers("z"));
        assertFalse(isUpToDate(MASTER), "that was one of its topics only");
        register(MASTER.registers("x", "y"));
        assertEquals(List.of("x", "y", "z"), names());
        assertTrue(isUpToDate(MASTER));
    }

    @Test
    void asksABrokerAboutATopicThatAToolAddedToIt() {
        register(MASTER.registers("x", "y"));

        table.addTopic("z", List.of(new QueueData("b", 4, 4, 6, 0)));

        assertFalse(isUpToDate(MASTER));
    }

    private boolean isUpToDate(TestBroker broker) {
        return liveness.find(broker.key()).orElseThrow().isUpToDate(broker.version());
    }

    @Test
    void withSeveralClustersTheBrokersDecideWhereATopicWasDeleted() {
        TestBroker other = TestBroker.of("b2", 0, "h9:1").inCluster("D");
        register(MASTER.registers("x", "y"));
        register(other.registers("x", "y"));

        table.deleteTopic("x", "");
        assertTrue(hasTopic("x"));
        register(other.registers("x", "y"));
        register(MASTER.atVersion(2).registers("only-changed"));
        register(MASTER.atVersion(3).registers("y", "only-changed"));

        assertEquals(
                List.of("b2"),
                List.copyOf(table.snapshot().topics().find("x").orElseThrow().brokerNames()));
    }

    @Test
    void rejectsASingleTopicBeyondTheLimit() {
        register(MASTER.registers("1", "2", "3", "4", "5", "6"));
        register(TestBroker.of("b2", 0, "h2:1").registers("1", "2", "3", "4", "5"));
        QueueData queues = new QueueData("b", 4, 4, 6, 0);

        assertTrue(table.addTopic("7", List.of(queues)));
        assertFalse(table.addTopic("8", List.of(queues)));
        assertTrue(table.addTopic("7", List.of(queues)), "it is there already");
    }

    @Test
    void ignoresTopicsOfASlaveWhileThereIsAMaster() {
        register(MASTER.registers("x", "y"));

        register(SLAVE.registers("x", "y", "slave-only"));

        assertFalse(hasTopic("slave-only"));
    }

    @Test
    void usesTheTopicsOfTheFirstSlaveWithoutAMaster() {
        register(SLAVE.registers("x", "y"));
        register(TestBroker.of("b", 2, "h2:1").registers("x", "second"));

        assertTrue(hasTopic("x"));
        assertFalse(hasTopic("second"));
        assertEquals(6, queues("x", "b").perm());
    }

    @Test
    void topicsOfAnActingMasterAreReadOnly() {
        register(SLAVE.withActingMaster().registers("x", "y"));

        assertEquals(4, queues("x", "b").perm());
    }

    @Test
    void ignoresTopicsOfSlavesOlderThanRelease5() {
        register(SLAVE.olderThanRelease5().registers("x", "y"));

        assertEquals(Map.of(1L, "h1:1"), members("b"));
        assertFalse(hasTopic("x"));
    }

    @Test
    void aGroupWithAnActingMasterIsReadOnly() {
        register(MASTER.withActingMaster().registers("x", "y"));
        register(SLAVE.withActingMaster().registers("x", "y"));

        table.remove(MASTER.key(), "b");
        int withoutMaster = queues("x", "b").perm();
        register(MASTER.withActingMaster().registers("x", "y"));

        assertEquals(4, withoutMaster);
        assertEquals(6, queues("x", "b").perm());
    }

    @Test
    void aGroupWithoutActingMasterStaysWritableInTheRegistry() {
        register(MASTER.registers("x", "y"));
        register(SLAVE.registers("x", "y"));

        table.remove(MASTER.key(), "b");

        assertEquals(Map.of(1L, "h1:1"), members("b"));
        assertEquals(6, queues("x", "b").perm());
    }

    @Test
    void forgetsTheTopicsOfAGroupWithItsLastMember() {
        register(MASTER.registers("x", "y"));
        register(TestBroker.of("b2", 0, "h9:1").registers("y", "z"));

        table.remove(MASTER.key(), "b");

        assertEquals(List.of("y", "z"), names());
        assertEquals(Map.of("C", List.of("b2")), table.snapshot().clusters());
    }

    @Test
    void updatesChangedTopicsEvenIfTheVersionIsTheSame() {
        register(MASTER.registers("x", "y"));
        table.setClosedForWriting("b", true);

        register(
                MASTER.registers(
                        List.of(TopicConfig.of("x", 8, 8, 6), TopicConfig.of("y", 4, 4, 6))));

        assertEquals(new QueueData("b", 8, 8, 4, 0), queues("x", "b"));
        assertEquals(4, queues("y", "b").perm());
    }

    @Test
    void staysClosedForWritingWhateverTopicsAreAdded() {
        register(MASTER.registers("x", "y"));
        table.setClosedForWriting("b", true);

        register(MASTER.atVersion(2).registers("x", "y", "z"));
        table.addTopic("single", List.of(new QueueData("b", 4, 4, 6, 0)));

        names().forEach(topic -> assertEquals(4, queues(topic, "b").perm(), topic));
        table.setClosedForWriting("b", false);
        register(MASTER.atVersion(3).registers("x", "y", "z"));
        names().forEach(topic -> assertEquals(6, queues(topic, "b").perm(), topic));
    }

    @Test
    void aRestartOfTheMasterRestoresTheWritePermission() {
        register(MASTER.registers("x", "y"));
        table.setClosedForWriting("b", true);

        register(MASTER.over(new FakeConnection()).registers("x", "y"));

        assertEquals(6, queues("x", "b").perm());
    }

    @Test
    void removesTheFormerNameOfAProcess() {
        register(MASTER.registers("x", "y"));

        register(TestBroker.of("renamed", 0, "h0:1").registers("x", "y"));

        assertEquals(Map.of(), members("b"));
        assertEquals(
                List.of("renamed"),
                List.copyOf(table.snapshot().topics().find("x").orElseThrow().brokerNames()));
    }

    @Test
    void movesABrokerToItsNewCluster() {
        register(MASTER.registers("x", "y"));

        register(MASTER.inCluster("D").registers("x", "y"));

        assertEquals(Map.of("D", List.of("b")), table.snapshot().clusters());
        assertEquals(1, liveness.all().size());
    }

    @Test
    void aSlaveCannotMoveItsGroupToAnotherCluster() {
        register(MASTER.registers("x", "y"));

        register(SLAVE.inCluster("D").withActingMaster().registers("x", "y"));

        assertEquals(Map.of("C", List.of("b")), table.snapshot().clusters());
        assertFalse(table.snapshot().requireGroup("b").data().enableActingMaster());
    }

    @Test
    void aRepeatedRegistrationChangesNothing() {
        register(MASTER.registers("x", "y"));
        RouteSnapshot before = table.snapshot();

        register(MASTER.registers("x", "y"));
        register(MASTER.atVersion(2).registers("x", "y"));

        assertSame(before, table.snapshot());
    }

    @Test
    void limitsDifferentTopicsAndLetsKnownOnesSpread() {
        RouteTable small = new RouteTable(liveness, new RegistryLimits(3, 2, 12));
        small.register(MASTER.registers("x", "y"), false);

        RegistrationOutcome outcome =
                small.register(TestBroker.of("b2", 0, "h2:1").registers("x", "y", "z"), false);

        assertEquals(new RegistrationOutcome.Full(1), outcome);
        assertFalse(small.addTopic("z", List.of(new QueueData("b", 4, 4, 6, 0))));
        assertEquals(2, small.setClosedForWriting("b", true));
        small.deleteTopic("y", List.of("b", "b2"));
        assertTrue(small.addTopic("z", List.of(new QueueData("b", 4, 4, 6, 0))));
    }

    @Test
    void keepsEqualQueuesOfABrokerOnce() {
        register(MASTER.registers("x", "y"));
        table.addTopic("z", List.of(new QueueData("b", 4, 4, 6, 0)));

        assertSame(queues("x", "b"), queues("y", "b"));
        assertSame(queues("x", "b"), queues("z", "b"));
    }

    @Test
    void aPauseOnOneBrokerClosesTheTopicOnAll() {
        register(MASTER.registers("x", "z"));
        TestBroker pausing = TestBroker.of("c", 0, "h2:1");

        register(
                pausing.registers(
                        List.of(
                                TopicConfig.of("x", 4, 4, QueuePermission.PAUSED),
                                TopicConfig.named("y"))));
        assertEquals(List.of(4, 4), permissionsInRoute("x"));

        register(pausing.atVersion(2).registers("x", "y"));
        assertEquals(List.of(6, 6), permissionsInRoute("x"));
    }

    private List<Integer> permissionsInRoute(String topic) {
        TopicPlacement seen = table.snapshot().topics().find(topic).orElseThrow().asClientsSeeIt();
        return table.snapshot().route(seen, TestBroker.PLAIN_VIEW).queueDatas().stream()
                .map(QueueData::perm)
                .toList();
    }

    @Test
    void showsTheActingMaster() {
        register(SLAVE.withActingMaster().registers("x", "rmq_sys_SYNC_BROKER_MEMBER_b"));

        var acting = new RouteView(true, "", Optional.empty());
        assertEquals(Map.of(0L, "h1:1"), seenMembers("x", acting));
        assertEquals(Map.of(1L, "h1:1"), seenMembers("x", TestBroker.PLAIN_VIEW));
        assertEquals(Map.of(1L, "h1:1"), seenMembers("rmq_sys_SYNC_BROKER_MEMBER_b", acting));
    }

    private Map<Long, String> seenMembers(String topic, RouteView view) {
        RouteSnapshot snapshot = table.snapshot();
        return snapshot.route(snapshot.topics().find(topic).orElseThrow(), view)
                .brokerDatas()
                .get(0)
                .brokerAddrs();
    }
}
