package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.e2e.diagnosis.Patient.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cluster.RouteGap;
import io.apogeemq.admin.cluster.RouteGaps;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.explain.ConsumerExplainer;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A topic is on two masters, its group is on one, and neither creates groups. */
@Live
class MissingGroupTest {
    @TempDir Path directory;
    private BrokerGroup servers;
    private Patient patient;
    private String a;
    private String b;

    @BeforeEach
    void start() {
        servers = new BrokerGroup(directory);
        patient = new Patient(servers.nameServers());
        a = servers.start("a", "brokerName=a", "autoCreateSubscriptionGroup=false").address();
        b = servers.start("b", "brokerName=b", "autoCreateSubscriptionGroup=false").address();
        patient.createTopic("Orders", 1, "a");
        patient.createTopic("Other", 1, "b");
        patient.operate("updateSubGroup -g billing -r 3 --attributes +order=key -b " + a);
    }

    @AfterEach
    void stop() {
        patient.close();
        servers.close();
    }

    /** Above 50 groups, consumerProgress takes whole lists. */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 60"})
    void everyToolCountsTheLagThereAndNamesTheCause(boolean hasOffsetThere, int otherGroups) {
        contents(a)
                .updateTopics(
                        IntStream.rangeClosed(0, otherGroups)
                                .mapToObj(i -> TopicConfig.named("%RETRY%g" + i))
                                .toList());
        if (hasOffsetThere) {
            contents(a).commit("billing", "Orders", 0, 0);
        }
        patient.createTopic("Orders", 1, "b");
        patient.send("Orders", 20);
        patient.consume("billing", "Orders", "*");
        Deadline.await(
                () -> patient.admin().backlog().ofGroup("billing", "Orders").total().behind() == 10,
                () -> "the half on a is not consumed");
        if (!hasOffsetThere) {
            patient.admin().groups().delete(b, "billing", true);
        }

        for (String options : List.of("", " -c Cluster", " -t Orders")) {
            CommandLineRun progress = patient.run("consumerProgress -g billing" + options);
            assertTrue(progress.out().contains("Consume Diff Total: 10"), progress::toString);
            assertTrue(
                    progress.err().contains("broker 'b' lacks group 'billing'"),
                    progress::toString);
        }
        assertPrints(
                "consumerProgress --output json", "\"diffTotal\":10,\"groupName\":\"billing\"");
        assertPrints("groupList --output json", "\"lag\":10", "\"state\":\"missing\"");
        assertPrints("status --output json", "\"lag\":10", "\"state\":\"missing\"");
        assertSays(missing(new Doctor(patient.admin()).examine()), "Broker b", "10 messages");
        Diagnosis explained =
                new ConsumerExplainer(patient.admin(), Duration.ZERO).explain("billing");
        assertSays(missing(explained), "Broker b", "Orders", "10 messages");
        assertFalse(Patient.kinds(explained).contains(Kind.QUEUES_NOT_PULLED));

        patient.paste(missing(explained));
        assertEquals(contents(a).groups().get("billing"), contents(b).groups().get("billing"));
        assertFalse(patient.run("doctor --output json").out().contains("group-missing"));
    }

    @Test
    void manyGapsAreCountedFromWholeLists() {
        patient.createTopic("Orders", 1, "b");
        patient.send("Orders", 20);
        List<String> groups = IntStream.range(0, 25).mapToObj(i -> "g" + i).toList();
        contents(a).updateGroups(groups.stream().map(SubscriptionGroupConfig::named).toList());
        groups.forEach(it -> contents(a).commit(it, "Orders", 0, 10));
        patient.admin().groups().update(b, SubscriptionGroupConfig.named("g0"));
        contents(b).commit("g0", "Orders", 0, 4);
        patient.admin().groups().delete(b, "g0", false);

        assertPrints("status --output json", "\"lag\":246");
    }

    /** Without a client, any request would fail. */
    @Test
    void groupsOfTopicsThatABrokerLacksCostNoRequest() {
        BrokerNode broker = patient.admin().cluster().master("b");
        List<GroupSummary> elsewhere =
                IntStream.range(0, 3000)
                        .mapToObj(
                                i ->
                                        new TopicLag(
                                                "g" + i, "t" + i, "a", Lag.NONE, List.of(), false,
                                                false, false))
                        .map(it -> new RouteGap(broker, it, false).summary())
                        .toList();
        var gaps = new RouteGaps(null, elsewhere);

        assertEquals(Optional.of(List.of()), gaps.on(broker, List.of(), topic -> false).answer());
        assertEquals(Optional.of(List.of()), gaps.on(broker, elsewhere, topic -> true).answer());
    }

    @Test
    void aMasterThatWillCreateTheGroupHasLagButNoFault() {
        contents(a).commit("billing", "Orders", 0, 0);
        patient.operate("updateBrokerConfig -k autoCreateSubscriptionGroup -v true -b " + b);
        patient.createTopic("Orders", 1, "b");
        patient.send("Orders", 20);
        Deadline.await(
                () -> patient.admin().backlog().ofGroup("billing", "Orders").total().behind() == 20,
                () -> "not all are stored");

        assertPrints("groupList --output json", "\"lag\":20", "\"state\":\"offline\"");
        for (String command : List.of("doctor", "explainConsumer -g billing")) {
            assertFalse(patient.run(command + " --output json").out().contains("group-missing"));
        }
    }

    @Test
    void aGroupWhoseOnlyTopicIsElsewhereIsFoundByItsSubscription() {
        patient.createTopic("%RETRY%billing", 1, "a");
        patient.send("Other", 10);
        patient.consume("billing", "Other", "*");
        Deadline.await(
                () -> patient.admin().groups().members(a, "billing").isPresent(),
                () -> "no member");

        assertPrints("consumerProgress -g billing", "Consume Diff Total: 10");
        assertSays(missing(new Doctor(patient.admin()).examine()), "Other", "10 messages");
    }

    @Test
    void everyCommandThatSpreadsATopicBringsItsGroups() throws IOException {
        Map<String, String> files =
                Map.of(
                        "updateTopic -c Cluster -t NAME",
                        "",
                        "updateTopic -t NAME -b " + b,
                        "",
                        "updateTopicList -c Cluster -f FILE",
                        "[{'topicName':'NAME'}]",
                        "importMetadata -f FILE -b " + b,
                        "{'topicConfigTable':{'NAME':{'topicName':'NAME','readQueueNums':1,'writeQueueNums':1}}}",
                        "apply -f FILE",
                        "topics: {NAME: {queues: 1}}");
        int count = 0;
        for (var command : files.entrySet()) {
            String name = "spread" + count++;
            patient.createTopic(name, 1, "a");
            patient.operate("updateSubGroup -r 3 --attributes +order=key -g " + name + " -b " + a);
            contents(a).commit(name, name, 0, 0);
            patient.operate("pauseGroup -g " + name + " -t " + name);
            Path file =
                    Files.writeString(
                            directory.resolve(name),
                            command.getValue().replace("NAME", name).replace('\'', '"'));

            patient.operate(
                    command.getKey().replace("NAME", name).replace("FILE", file.toString()));

            assertEquals(
                    contents(a).groups().get(name),
                    contents(b).groups().get(name),
                    command.getKey());
            assertTrue(
                    patient.admin().backlog().onBroker(b, name, name).get(0).isPaused(),
                    command.getKey());
        }
        assertFalse(contents(b).groups().containsKey("billing"));
    }

    @Test
    void aGroupThatIsThereKeepsItsOwnSettings() {
        contents(a).commit("billing", "Orders", 0, 0);
        patient.operate("updateSubGroup -g billing -r 7 -b " + b);

        patient.operate("updateTopic -c Cluster -t Orders");

        assertEquals(7, contents(b).groups().get("billing").retryMaxTimes());
    }

    private BrokerContents contents(String address) {
        return patient.admin().cluster().contents(address);
    }

    private void assertPrints(String command, String... parts) {
        CommandLineRun run = patient.run(command);
        assertTrue(Stream.of(parts).allMatch(run.out()::contains), run::toString);
    }

    private static Finding missing(Diagnosis diagnosis) {
        return Patient.of(diagnosis, Kind.GROUP_MISSING);
    }
}
