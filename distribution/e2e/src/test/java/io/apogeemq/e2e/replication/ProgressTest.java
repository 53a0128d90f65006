package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands go by what a group has finished, also where its committed offset does not tell that. */
@Live
@GateOnly
class ProgressTest extends TwoBrokerFixture {
    private static final String MOVE = "topicMove -t Orders --to b --finish";
    private static final String DRAIN = "brokerDrain -b a";

    @Test
    void aMessageThatIsPutOffIsNoLagInTheStatisticsAndKeepsTheOffset() {
        PoppingGroup group = putOffOneInTwenty();

        assertEquals(0, cluster.admin().groups().progress("P", "Orders").behind());
        assertEquals(
                0,
                cluster.admin()
                        .groups()
                        .progressOnBroker(group.address(), false)
                        .consumeStatsList()
                        .get("P")
                        .get(0)
                        .behind());
        assertEquals(0, cluster.offsets("a", "P", "Orders").get(0));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatIsAcknowledgedMovesAlongAndOutlastsARestart(boolean isByKey) {
        if (isByKey) {
            admin("updateSubGroup -g P --attributes +order=key -b " + cluster.master("a"));
        }
        putOffOneInTwenty();
        send("");

        cluster.run(MOVE);
        cluster.stop("b");
        cluster.start("b");

        assertEquals(List.of(0L, 20L, 40L, 60L), popAll("b", 4));
    }

    /** They are so many that both brokers keep them on a shelf. */
    @Test
    void thousandsThatWaitForARetryMoveAlong() {
        admin("updateBrokerConfig -k maxPopLeasesPerGroup -v 100 -b " + cluster.master("a"));
        IntStream.range(0, 2000).forEach(it -> send(""));
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        List<Long> waiting = new ArrayList<>();
        while (waiting.size() < 1998) {
            for (PoppedMessage popped : group.pop(1)) {
                if (popped.message().queueOffset() % 1000 == 900) {
                    group.ack(popped);
                } else {
                    group.putOff(popped, 3_600_000);
                    waiting.add(popped.message().queueOffset());
                }
            }
        }

        cluster.run(MOVE);
        cluster.stop("b");
        cluster.start("b");

        List<Long> again = new ArrayList<>();
        while (again.size() < waiting.size()) {
            again.addAll(popAll("b", 1));
        }
        assertEquals(waiting, again.stream().sorted().toList());
    }

    @Test
    void aDrainWaitsForShelvedMessages() {
        admin("updateBrokerConfig -k maxPopLeasesPerGroup -v 100 -b " + cluster.master("a"));
        cluster.createTopic("b", "Orders", 2);
        IntStream.range(0, 60).forEach(it -> send(""));
        cluster.consume("G", "Orders");
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        List<PoppedMessage> waiting = group.pop(60);
        waiting.forEach(it -> group.putOff(it, 3_600_000));

        cluster.runUntil("Step 4", DRAIN);
        cluster.awaitStatus(DRAIN, "group 'P' has not consumed 60 messages of 'Orders'");
        waiting.forEach(group::ack);

        assertTrue(cluster.run(DRAIN).contains("safe to stop"));
    }

    @Test
    void aMoveKeepsWhatWasOpenWhenItsGroupWasSwitchedToPull() {
        PoppingGroup group = putOffOneInTwenty();
        cluster.admin()
                .groups()
                .setConsumeMode(
                        group.address(), new RequestMode("Orders", "P", RequestMode.Mode.PULL, 0));

        cluster.run(MOVE);

        assertEquals(0, cluster.offsets("b", "P", "Orders").get(0));
    }

    @Test
    void aMoveCarriesNoRetryThatIsAcknowledged() {
        IntStream.range(0, 4).forEach(it -> send(""));
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        group.pop(4).forEach(group::expire);
        List<PoppedMessage> retries = group.pop(4);
        retries.subList(1, 3).forEach(group::ack);

        cluster.run(MOVE);

        assertEquals(2, messages("b", PoppingGroup.RETRIES));
    }

    @Test
    void aDivertCopiesNothingThatIsAcknowledged() {
        putOffOneInTwenty();

        admin("topicDivert -g P -t Orders --toTopic Backlog --toGroup H -q 1 --force");

        assertEquals(3, messages("a", "Backlog"));
        assertEquals(60, cluster.offsets("a", "P", "Orders").get(0));
    }

    @Test
    void aSkipRepeatsNothingThatIsAcknowledged() {
        putOffOneInTwenty();
        send("");

        admin("skipMessage -g P -t Orders -b a -i 0 -o 0");

        assertEquals(List.of(20L, 40L, 60L), popAll("a", 3));
        assertEquals(20, cluster.offsets("a", "P", "Orders").get(0));
    }

    @Test
    void aMoveThatWouldLoseTheOffsetsInLightQueuesIsRefused() {
        sendToLightQueue("%LMQ%a");

        cluster.assertRefused(MOVE, "1 light queues");
        assertTrue(cluster.admin().growth().topic(cluster.master("b"), "Orders").isEmpty());

        String output = cluster.run(MOVE + " --acceptLoss");
        assertFalse(output.contains("keeps"), output);
    }

    @Test
    void aLightQueueThatAppearsDuringAMoveKeepsTheSourceOpen() {
        cluster.runUntil("Step 2", MOVE);
        sendToLightQueue("%LMQ%a");

        cluster.assertRefused(MOVE, "1 light queues");
        sendToLightQueue("%LMQ%a");
    }

    @Test
    void copiesWaitAtTheLimitOnLightQueues() {
        sendToLightQueue("%LMQ%a");
        sendToLightQueue("%LMQ%b");
        String b = cluster.master("b");
        String setLimit =
                "updateBrokerConfig -b "
                        + b
                        + " -k "
                        + BrokerConfigKeys.MAX_LIGHT_QUEUES.name()
                        + " -v ";
        admin(setLimit + 1);
        cluster.createTopic("b", "Copies", 1);
        var jobs = cluster.admin().copyJobs();
        Supplier<CopyStatus> job = () -> jobs.status(b, "job").orElseThrow();

        jobs.start(
                b,
                new CopyOrder(
                        "job", "a", "Orders", "Copies", false, List.of(new CopyRange(0, 0, 2)), 0));

        Deadline.await(
                () -> job.get().state().hasEnded() || job.get().problem().contains("light queues"),
                () -> job.get().toString());
        assertEquals(1, messages("b", "Copies"));
        admin(setLimit + 2);
        Deadline.await(() -> job.get().copied() == 2, () -> job.get().toString());
    }

    private PoppingGroup putOffOneInTwenty() {
        IntStream.range(0, 60).forEach(it -> send(PropertyKeys.SHARDING_KEY + '\1' + it + '\2'));
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        for (PoppedMessage popped : group.pop(60)) {
            if (popped.message().queueOffset() % 20 == 0) {
                group.putOff(popped, 3_600_000);
            } else {
                group.ack(popped);
            }
        }
        return group;
    }

    private List<Long> popAll(String broker, int atLeast) {
        var group = new PoppingGroup(cluster.admin(), cluster.master(broker));
        return Stream.concat(group.pop(atLeast).stream(), group.pop().stream())
                .map(it -> it.message().queueOffset())
                .sorted()
                .toList();
    }

    private void sendToLightQueue(String name) {
        send(PropertyKeys.INNER_MULTI_DISPATCH + '\1' + name + '\2');
        Deadline.await(
                () ->
                        cluster.admin()
                                .growth()
                                .unfinished(cluster.master("a"), "Orders")
                                .toString()
                                .contains("light queues"),
                () -> "no light queue");
    }

    private void send(String properties) {
        var header =
                new SendMessageRequestHeader(
                        "S",
                        "Orders",
                        "",
                        0,
                        0,
                        0,
                        1,
                        0,
                        0,
                        false,
                        SendMessageRequestHeader.NO_LIMIT,
                        false,
                        "");
        var request =
                RemotingCommand.request(
                        RequestCode.SEND_MESSAGE_V2, header.asV2(properties), new byte[1]);
        RemotingCommand answer =
                cluster.admin()
                        .connections()
                        .call(cluster.master("a"), request, Deadline.LONG)
                        .join();
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        answer.release();
    }

    private void admin(String command) {
        var run =
                CommandLineRun.in(
                        Map.of("NAMESRV_ADDR", cluster.nameServers()), command.split(" "));
        assertEquals(0, run.exitCode(), run::toString);
    }

    private long messages(String broker, String topic) {
        return cluster.admin()
                .growth()
                .topic(cluster.master(broker), topic)
                .orElseThrow()
                .messages();
    }
}
