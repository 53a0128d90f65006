package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.HOUR;
import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.bodies;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.store.RefusingFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group changes between clients that pull and clients that pop, and nobody sets a mode. */
@Live
class SwitchoverTest extends WithOneBroker {
    // ---- to pops

    /** A group that has pulled a topic, and has a retry topic. */
    private static Popper havingPulled(String group, String topic) {
        return havingPulled(broker, group, topic);
    }

    private static Popper havingPulled(BrokerFixture at, String group, String topic) {
        at.createTopic(topic, 1, 6);
        at.createTopic(GroupName.retryTopic(group), 1, 6);
        var popper = new Popper(at, group, topic);
        popper.admin(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                "consumerGroup",
                group,
                "topic",
                topic,
                "queueId",
                0,
                "commitOffset",
                0);
        return popper;
    }

    private static Popper retriesOf(Popper group) {
        return new Popper(group.broker(), group.group(), GroupName.retryTopic(group.group()));
    }

    private static void addRetry(Popper group, String origin, String body) {
        retriesOf(group).sendWith(0, "RETRY_TOPIC\1" + origin + "\2", body);
    }

    @Test
    void eachRetryGoesToThePopsOfItsTopicAndWaitsForNoOther() {
        Popper first = havingPulled("Two", "First");
        Popper second = havingPulled("Two", "Second");
        addRetry(first, "Second", "of the second");
        addRetry(first, "First", "of the first");

        List<PoppedMessage> popped = first.next();

        assertEquals(List.of("of the first"), bodies(popped));
        assertEquals("First", popped.get(0).message().topic());
        assertEquals(List.of("of the second"), bodies(second.next()));
        awaitThat(() -> retriesOf(first).committed(0) == 2);
    }

    @Test
    void aRetryThatWasPulledAndConsumedDoesNotComeAgain() {
        Popper group = havingPulled("DoneGroup", "Done");
        addRetry(group, "Done", "consumed");
        addRetry(group, "Done", "open");
        try (var puller = Puller.push(group)) {
            puller.commit("%RETRY%DoneGroup", 1);
        }

        assertEquals(List.of("open"), bodies(group.next()));
    }

    @Test
    void aRetryThatNamesItsTopicWithoutTheNamespaceStaysInIt() {
        Popper group = havingPulled("shop%Billing", "shop%Orders");
        broker.createTopic("Orders", 1, 6);
        addRetry(group, "Orders", "retry");

        assertEquals("shop%Orders", group.next().get(0).message().topic());
    }

    @Test
    void aRetryKeepsItsPriority() {
        broker.createTopic("Ranked", 3, 6, "+message.type=PRIORITY");
        broker.createTopic("%RETRY%RankedGroup", 1, 6);
        var group = new Popper(broker, "RankedGroup", "Ranked");
        retriesOf(group)
                .sendWith(0, "RETRY_TOPIC\1Ranked\2" + PropertyKeys.PRIORITY + "\0012\2", "urgent");

        assertEquals(2, group.next().get(0).receipt().queueId());
    }

    @Test
    void aRetryThatNoPopCanGetBecomesADeadLetterAndHoldsUpNoOther() {
        Popper group = havingPulled("Stray", "Kept");
        broker.createTopic("NeverRead", 1, 6);
        addRetry(group, "Gone", "of a deleted topic");
        addRetry(group, "NeverRead", "of another topic");
        addRetry(group, "Kept", "own");

        assertEquals(List.of("own"), bodies(group.next()));

        broker.awaitVisible("%DLQ%Stray", 0, 2);
        assertEquals(
                List.of(Optional.of("Gone"), Optional.of("NeverRead")),
                broker.pull("%DLQ%Stray", 0, 0).messages().stream()
                        .map(it -> it.property("RETRY_TOPIC"))
                        .toList());
    }

    @Test
    void thePopRetriesOfAnotherGroupWithTheSameRetryTopicAreLeftToIt() {
        Popper group = havingPulled("Owner_Shared", "Own");
        addRetry(group, "Shared", "of the group Owner");
        addRetry(group, "Own", "own");

        assertEquals(List.of("own"), bodies(group.next()));
        assertEquals(0, broker.maxOffset("%DLQ%Owner_Shared", 0));
    }

    @Test
    void whileBothKindsRunOnlyARetryThatNobodyPullsGoesToThePops() {
        Popper group = havingPulled("MixedGroup", "Mixed");
        try (var puller = Puller.push(group);
                var sdk = new Puller(group, "CONSUME_POP", "Mixed")) {
            puller.commit("%RETRY%MixedGroup", 0);
            addRetry(group, "Mixed", "pulled");
            assertEquals(List.of("Mixed/pulled:0"), puller.retries(1));
            broker.skip(Duration.ofMinutes(1));
            assertEquals(List.of(), group.pop("pollTime", 1500));
            puller.commit("%RETRY%MixedGroup", 1);

            addRetry(group, "Mixed", "unclaimed");
            broker.skip(Duration.ofMinutes(1));

            assertEquals(List.of("unclaimed"), bodies(group.next()));
            assertEquals(0, sdk.start("Mixed"));
        }
    }

    @Test
    void afterARestartRetriesWaitForTheMembersThatPulledThem(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory)) {
            own.createTopic("Popped", 1, 6);
            Popper group = havingPulled(own, "Both", "Pulled");
            try (var puller = Puller.push(group)) {
                puller.commit("%RETRY%Both", 0);
                addRetry(group, "Moved", "of a topic on another broker");
                own.restart();

                new Popper(own, "Both", "Popped").popWaiting();
                for (String name : List.of("First", "Second")) { // so a whole turn has passed
                    Popper other = havingPulled(own, name + "Group", name);
                    addRetry(other, name, "retry");
                    assertEquals(List.of("retry"), bodies(other.next()));
                }
                assertEquals(0, retriesOf(group).committed(0));
            }
        }
    }

    // ---- to pulls

    /** Leaves a retry in the POP retry topic, a message that waits, and one that is acknowledged behind it. */
    private static Popper havingPopped(BrokerFixture at, String topic) {
        Popper group = Popper.of(at, topic, 1);
        group.send(0, "failed", "waiting", "acked", "new");
        List<PoppedMessage> popped = group.pop("maxMsgNums", 3);
        group.fail(popped.get(0));
        group.change(popped.get(1).receipt(), HOUR);
        group.ackAll(List.of(popped.get(2)));
        awaitThat(() -> group.committed(0) == 1);
        return group;
    }

    @Test
    void pullsBeginBehindWhatWasPoppedAndGetTheRestAsRetries() {
        Popper group = havingPopped(broker, "Back");

        try (var puller = Puller.push(group)) {
            assertEquals(3, puller.start("Back"));
            puller.commit("Back", 4);
            broker.skip(Duration.ofMinutes(1));
            assertEquals(List.of("Back/failed:1"), puller.retries(1));

            broker.skip(Duration.ofHours(1));
            assertEquals(List.of("Back/failed:1", "Back/waiting:1"), puller.retries(2));
        }
    }

    @Test
    void aConsumerThatAsksBeforeItsHeartbeatBeginsThereTooAndAToolMovesNothing() {
        Popper group = havingPopped(broker, "Early");
        assertEquals(1, group.committed(0));

        try (var puller = Puller.unannounced(group)) {
            assertEquals(3, puller.start("Early"));
        }
    }

    @Test
    void aCommitBackwardsKeepsWhatWaitsBelowIt() {
        Popper group = havingPopped(broker, "Seek");

        try (var puller = Puller.push(group)) {
            puller.start("Seek");
            puller.commit("Seek", 4);
            assertEquals(4, puller.start("Seek"));
            puller.commit("Seek", 3);
            assertEquals(3, group.committed(0));
            broker.skip(Duration.ofHours(2));

            assertEquals(List.of("Seek/failed:1", "Seek/waiting:1"), puller.retries(2));
        }
    }

    @Test
    void aLateCommitOfTheFormerOwnerLosesNothingThatTheNewOneHasSkipped() {
        Popper group = havingPopped(broker, "Late");
        try (var former = Puller.push(group);
                var next = Puller.push(group)) {
            assertEquals(3, next.start("Late"));
            former.pull("Late", 1);
            former.commit("Late", 1);
            inFlight(group); // the leases follow the commit
            next.commit("Late", 4);

            broker.skip(Duration.ofHours(2));
            assertEquals(List.of("Late/failed:1", "Late/waiting:1"), next.retries(2));
        }
    }

    @Test
    void aMemberThatReadsNoRetriesBeginsAtTheFirstOpenMessage() {
        Popper group = havingPopped(broker, "Lite");

        try (var puller = new Puller(group, "CONSUME_ACTIVELY", "Lite")) {
            assertEquals(1, puller.start("Lite"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void openMessagesOfAnOrderedGroupArePulledInTheirOrder(boolean isByKey) {
        Popper group = Popper.of(broker, "Ordered" + isByKey, 2);
        group.setGroup(isByKey ? "'attributes':{'+order':'key'}" : "'consumeMessageOrderly':true");
        group.send(0, "acked", "open");
        group.send(1, "in a queue that no member has taken yet");
        group.ackAll(group.pop("order", true, "queueId", 0, "maxMsgNums", 1));
        assertEquals(2, group.pop("order", true).size());
        assertEquals(2, inFlight(group));

        try (var puller = Puller.push(group)) {
            assertEquals(1, puller.start(group.topic()));
            broker.skip(Duration.ofMinutes(1));
            awaitThat(() -> inFlight(group) == 0);

            assertEquals(List.of(1L, 0L), List.of(group.committed(0), group.committed(1)));
            assertEquals(List.<MessageExt>of(), puller.pull(retriesOf(group).topic(), 0));
        }
    }

    private static long inFlight(Popper group) {
        return WireJson.read(
                        group.admin(RequestCode.GET_LAG, "group", group.group()).body(),
                        LagReport.class)
                .topics()
                .stream()
                .mapToLong(it -> it.lag().inFlight())
                .sum();
    }

    @Test
    void afterARestartRetriesFollowAMemberThatOnlyGoesOnPulling(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory)) {
            Popper group = Popper.of(own, "Restarted", 1);
            group.send(0, "failed");
            group.fail(group.pop().get(0));
            awaitThat(() -> group.committed(0) == 1);
            own.restart();

            try (var puller = Puller.push(group)) {
                puller.pull("Restarted", 1);

                assertEquals(List.of("Restarted/failed:1"), puller.retries(1));
            }
        }
    }

    @Test
    void onAFullDiskPullsBeginAtTheFirstOpenMessage(@TempDir Path directory) {
        var disk = new RefusingFiles();
        try (var own = new BrokerFixture(disk, directory)) {
            Popper group = havingPopped(own, "Full");
            try (var puller = Puller.push(group)) {
                disk.fillDisk();
                for (int bytes : new int[] {400_000, 4000, 1}) {
                    awaitThat(() -> IntStream.range(0, 100).anyMatch(i -> isRefused(own, bytes)));
                }

                assertEquals(1, puller.start("Full"));
                assertEquals(1, puller.start("Full"), "also when it asks again");
            } finally {
                disk.heal();
            }
        }
    }

    private static boolean isRefused(BrokerFixture at, int bytes) {
        return at.send("Full", 0, "", new byte[bytes]).code() != ResponseCode.SUCCESS;
    }
}
