package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.e2e.diagnosis.Patient.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.e2e.replication.Patience;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthStep;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters that are healthy, and then broken. */
@Live
class DoctorTest {
    @TempDir Path directory;
    private BrokerGroup servers;
    private Patient patient;

    @BeforeEach
    void start() {
        servers = new BrokerGroup(directory);
        patient = new Patient(servers.nameServers());
    }

    @AfterEach
    void stop() {
        patient.close();
        servers.close();
    }

    @Test
    void aBusyPairIsHealthyUntilOneOfThemStops() {
        BrokerServer master =
                servers.startMaster("m", "flushDiskType=SYNC_FLUSH", "mappedFileSizeCommitLog=1m");
        servers.startSlave("s", 1);
        servers.awaitMaster(master, 1);
        patient.createTopic("Orders", 4);
        patient.consume("G", "Orders", "*");
        patient.send("Orders", 100);
        patient.examined();
        CommandLineRun run = patient.run("doctor");
        assertEquals(List.of(0, "No problem found."), List.of(run.exitCode(), run.out().strip()));
        patient.stopConsumers();

        servers.stop("s");
        assertSays(patient.found(Kind.SLAVE_OUT_OF_SYNC), "SYNC_MASTER without a slave");
        assertEquals(5, patient.run("doctor").exitCode());

        BrokerServer slave = servers.startSlave("s", 1);
        patient.examined();
        assertTrue(patient.run("cleanUnusedTopic -b " + slave.address()).err().contains("slave"));
        servers.stop("m");
        assertSays(patient.found(Kind.NO_MASTER), slave.address());
    }

    @Test
    void aReplicaSetThatIsGoneIsCriticalUntilItReturnsOrIsRetired() {
        servers.start("a", "brokerName=a");
        String address = servers.start("b", "brokerName=b").address();
        patient.createTopic("Orders", 1, "b");
        patient.examined();

        servers.stop("b");
        Deadline.await(() -> patient.admin().cluster().masters().size() == 1, () -> "b is listed");
        assertEquals(5, patient.run("doctor").exitCode());
        assertSays(patient.found(Kind.REPLICA_SET_GONE), "broker b", address);

        servers.start("b", "brokerName=b");
        patient.examined();

        servers.stop("b");
        patient.paste(patient.found(Kind.REPLICA_SET_GONE));
        assertEquals(0, patient.run("doctor").exitCode());
    }

    @Test
    void aBrokerThatWasDrainedAndStoppedRaisesNoAlarm() {
        servers.start("a", "brokerName=a");
        servers.start("b", "brokerName=b");
        patient.createTopic("Orders", 1, "a");
        patient.createTopic("Other", 1, "b");
        patient.operate("brokerDrain -b b --to a --routeWait 0");

        servers.stop("b");

        assertEquals(Verdict.HEALTHY, patient.examined(Kind.REPLICA_SET_GONE).verdict());
    }

    @Test
    void theControllerRemembersAReplicaSetThatTheNameServersDoNot() {
        try (BrokerGroup second = new BrokerGroup(directory.resolve("second"))) {
            servers.awaitMaster(servers.startElected("a"), 0);
            second.awaitMaster(
                    servers.startElected(
                            "b", "brokerName=b", "namesrvAddr=" + second.nameServers()),
                    0);
            patient.examined(); // it runs, for other NameServers

            servers.stop("b");

            Finding finding = patient.found(Kind.REPLICA_SET_GONE);
            assertSays(finding, "broker b", servers.controllerAddress());
            patient.operate(
                    "cleanBrokerMetadata -c Cluster -bn b -a " + servers.controllerAddress());
            patient.examined();
        }
    }

    @Test
    void aMasterAloneIsHealthyUntilItsDiskFills() {
        assertSays(patient.found(Kind.NO_BROKER), servers.nameServers());
        servers.start("a");
        patient.createTopic("Orders", 1);
        patient.send("Orders", "x".repeat(3000));
        patient.examined();

        servers.disk("a").fillTo(84);
        patient.examined();
        patient.operate("updateBrokerConfig -c Cluster -k fileReservedTime -v 878400");
        assertSays(patient.found(Kind.DISK_FILLING), "KiB an hour", "36600 d");
        servers.disk("a").fillTo(88);
        assertSays(patient.found(Kind.DISK_FULL), "88 % full", "deletes what is read");
        patient.operate("updateBrokerConfig -c Cluster -k cleanFileForciblyEnable -v true");
        servers.disk("a").fillTo(87);
        assertSays(patient.found(Kind.DISK_FULL), "87 % full", "deletes its oldest");
        servers.disk("a").fillTo(95);
        assertSays(patient.found(Kind.DISK_FULL), "95 % full", "refuses messages");
        patient.operate("updateBrokerConfig -c Cluster -k diskSpaceWarningLevelRatio -v 98");
        assertSays(patient.found(Kind.DISK_FULL), "95 % full", "deletes its oldest");
    }

    @Test
    void foreignFilesOnASlaveAreNoReasonToShortenTheRetention() {
        BrokerServer master = servers.startMaster("a");
        servers.startSlave("b", 1);
        servers.awaitMaster(master, 1);

        servers.disk("b").fillTo(95);

        Finding finding = patient.found(Kind.DISK_FULL);
        assertSays(
                finding,
                "95 % full",
                "only what its master has deleted",
                "Other files than the logs take");
        assertEquals("Free or enlarge the disk.", finding.remedy(Locale.ENGLISH));
    }

    @Test
    void oneMasterMayBeClosedForWritingButNotAll() {
        servers.start("a", "brokerName=a");
        servers.start("b", "brokerName=b");
        patient.createTopic("Orders", 1, "b");
        patient.operate("wipeWritePerm -b a");
        patient.examined();

        patient.operate("wipeWritePerm -b b");
        Diagnosis wiped = patient.examined(Kind.SENDS_REFUSED);
        assertSays(wiped.findings().get(0), "No broker is writable");
        patient.paste(wiped.findings().get(0));
        patient.examined();

        patient.operate("updateBrokerConfig -c Cluster -k brokerPermission -v 4");
        assertSays(patient.found(Kind.SENDS_REFUSED), "No broker is writable");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "updateTopic -b ADDRESS -t Orders -r 2 -w 2 -p 4",
                "updateBrokerConfig -b ADDRESS -k brokerPermission -v 4",
                "wipeWritePerm -b a"
            })
    void aTopicThatHadProducersHasLostItsLastWritableQueue(String command) {
        String address = servers.start("a", "brokerName=a").address();
        servers.start("b", "brokerName=b");
        for (String topic : List.of("Orders", "Unused", "Spread")) {
            patient.createTopic(topic, 2, "a");
        }
        patient.send("Orders", 1);
        patient.send("Spread", 1);
        patient.createTopic("Spread", 2, "b");
        patient.operate("updateTopic -b " + address + " -t Unused -r 2 -w 2 -p 4");
        patient.operate("updateTopic -b " + address + " -t Spread -r 2 -w 2 -p 4");
        patient.examined();

        patient.operate(command.replace("ADDRESS", address));

        Diagnosis closed =
                Patient.await(
                        new Doctor(patient.admin())::examine,
                        it -> it.verdict() == Verdict.WARNING);
        assertEquals(
                List.of("topic-not-writable Orders"),
                closed.findings().stream()
                        .map(it -> it.kind().id() + ' ' + it.about().topic())
                        .toList());
        patient.paste(closed.findings().get(0));
        patient.examined();
        patient.send("Orders", 1);
    }

    /** Our broker refuses to set that, but a store of Apache's may have it. */
    @Test
    void aTopicWithoutWriteQueuesIsReportedAfterARestart() throws IOException {
        servers.start("a");
        patient.createTopic("Orders", 1);
        patient.send("Orders", 1);
        servers.stop("a");
        Path topics = directory.resolve("a/data/store/config/topics.json");
        Files.writeString(
                topics,
                Files.readString(topics)
                        .replaceFirst("(?s)(\"Orders\".*?\"writeQueueNums\":) *1", "$1 0"));

        servers.start("a");

        Finding finding = patient.found(Kind.TOPIC_NOT_WRITABLE);
        assertSays(finding, "writeQueueNums is 0");
        patient.paste(finding);
        patient.examined();
    }

    @Test
    void aTopicThatAPlanHasJustClosedIsANoteThatNamesThePlan() {
        String address = servers.start("a", "brokerName=a").address();
        servers.start("b", "brokerName=b");
        patient.createTopic("Orders", 1, "a");
        patient.send("Orders", 1);

        GrowthPlan drain =
                GrowthPlan.of("brokerDrain", GrowthPlan.WHOLE_BROKER, 1, List.of("a"))
                        .withIntake(GrowthPlan.Intake.CLOSED)
                        .withStep(1);
        patient.admin().growth().record(address, new GrowthStep(drain, Optional.empty(), false));

        Deadline.await(
                () ->
                        patient.admin().topics().route("Orders").queueDatas().get(0).perm()
                                == QueuePermission.READ,
                () -> "the topic is still open");
        Diagnosis diagnosis = patient.examined(Kind.TOPIC_NOT_WRITABLE);

        assertEquals(Verdict.HEALTHY, diagnosis.verdict());
        assertSays(diagnosis.findings().get(0), "Orders", "brokerDrain has closed it");
    }

    @Test
    void aRetentionThatOneReplicaSetLacksIsRaisedAndNeverShortened() {
        String a = servers.start("a", "brokerName=a", "fileReservedTime=24").address();
        String b = servers.start("b", "brokerName=b", "fileReservedTime=24").address();
        patient.createTopic("Orders", 3, "a");
        patient.createTopic("Orders", 3, "b");
        patient.operate("updateTopic -b " + a + " -t Orders -r 3 -w 3 -a +retention=2h");

        Finding finding = patient.found(Kind.MISSING_SETTINGS);

        assertEquals(Severity.WARNING, finding.severity());
        assertSays(finding, "Orders", "2 h", "1 d");
        patient.paste(finding);
        for (String address : List.of(a, b)) {
            TopicConfig topic =
                    patient.admin().cluster().contents(address).topic("Orders").orElseThrow();
            assertEquals(Duration.ofDays(1), Retention.of(topic).orElse(Duration.ofDays(1)));
            assertEquals(3, topic.readQueueNums());
        }
        assertEquals(0, patient.run("doctor").exitCode());
    }

    @Test
    void aClosedAnnouncedAddressIsAFindingAndItsChecksAreNotMade() {
        int closed = TestPorts.next();
        servers.start("a");
        servers.start("b", "brokerName=b", "advertisedPort=" + closed);

        Diagnosis diagnosis = patient.examined(Kind.BROKER_UNREACHABLE);

        assertEquals(About.broker("b", "127.0.0.1:" + closed), diagnosis.findings().get(0).about());
        assertEquals(List.of("127.0.0.1:" + closed), diagnosis.unchecked().get(0).servers());
        assertTrue(
                diagnosis
                        .unchecked()
                        .get(0)
                        .kinds()
                        .containsAll(List.of(Kind.CLOCK_SKEW, Kind.DISK_FULL)));
        patient.createTopic("Orders", 1, "group");
        patient.consume("G", "Orders", "*");
        assertEquals(Verdict.HEALTHY, patient.explained("G").verdict());
    }

    @Test
    void anAnnouncedAddressThatLeadsToAnotherBroker() {
        BrokerServer hidden = servers.start("a", "brokerName=hidden", "namesrvAddr=");
        servers.start("b", "advertisedPort=" + hidden.port());

        assertSays(patient.found(Kind.BROKER_UNREACHABLE), "leads to broker hidden");
    }

    @Test
    void nameServersThatDisagreeOrAreDown() {
        String down = "127.0.0.1:" + TestPorts.next();
        try (BrokerGroup second = new BrokerGroup(directory.resolve("second"));
                Patient both = new Patient(servers.nameServers() + ";" + second.nameServers());
                Patient half = new Patient(servers.nameServers() + ";" + down);
                Patient none = new Patient(down)) {
            servers.start("a");
            Finding finding = both.found(Kind.NAMESERVERS_DISAGREE);
            assertSays(finding, second.nameServers() + " lacks brokers", "group#0@");
            assertEquals(Severity.WARNING, half.found(Kind.NAMESERVER_UNREACHABLE).severity());
            assertEquals(Severity.CRITICAL, none.found(Kind.NAMESERVER_UNREACHABLE).severity());
            none.found("G", Kind.NAMESERVER_UNREACHABLE);

            servers.stop("a");
            servers.start("a", "namesrvAddr=" + servers.nameServers() + ";" + second.nameServers());
            both.examined();
            TopicRouteData ghost =
                    TopicRouteData.of(
                            List.of(new QueueData("group", 1, 1, QueuePermission.READ_WRITE, 0)),
                            List.of());
            RemotingCommand register =
                    RemotingCommand.request(
                            RequestCode.REGISTER_TOPIC_IN_NAMESRV,
                            new TopicHeader("Ghost"),
                            ghost.toJson());
            both.admin().connections().oneway(second.nameServers(), register);
            assertSays(
                    both.found(Kind.NAMESERVERS_DISAGREE),
                    servers.nameServers() + " lacks topics",
                    "Ghost");
        }
    }

    @Test
    void aSlaveThatDiffersFallsBehindAndLeaves() {
        BrokerServer master = servers.start("m", "haMaxTimeSlaveNotCatchup=100");
        servers.startSlave("s", 1, "fileReservedTime=1", "cleanResourceInterval=100");
        servers.awaitMaster(master, 1);

        Finding unlike = patient.found(Kind.UNLIKE_SETTINGS);
        assertSays(unlike, "fileReservedTime is 1 on", "but 72 on " + master.address());
        patient.paste(unlike);
        patient.examined();

        servers.stop("s");
        assertEquals(Severity.WARNING, patient.found(Kind.SLAVE_OUT_OF_SYNC).severity());

        BrokerServer misfit = servers.startSlave("t", 2, "mappedFileSizeCommitLog=2m");
        patient.createTopic("Orders", 1);
        patient.sendBatches("Orders", 20, 20);
        Finding finding =
                Patient.of(
                        patient.examined(Kind.SLAVE_OUT_OF_SYNC, Kind.UNLIKE_SETTINGS),
                        Kind.SLAVE_OUT_OF_SYNC);
        assertSays(finding, misfit.address());
        patient.paste(finding);
    }

    @Test
    void anElectedPairIsHealthyUntilAMemberAndTheControllerStop() {
        BrokerServer master = servers.startElected("a", Patience.with());
        servers.awaitMaster(master, 0);
        patient.examined();
        String slave = servers.startElected("b", Patience.with()).address();
        servers.awaitMaster(master, 1);
        patient.examined();

        servers.stop("b");
        Finding finding =
                Patient.await(
                                new Doctor(patient.admin())::examine,
                                it ->
                                        it.findings().size() == 1
                                                && it.findings().get(0).variant().equals("member"))
                        .findings()
                        .get(0);
        assertEquals(About.broker("group", slave), finding.about());
        patient.paste(finding);

        patient.operate("updateBrokerConfig -b " + master.address() + " -k minInSyncReplicas -v 2");
        assertSays(
                Patient.of(
                        patient.examined(Kind.SENDS_REFUSED, Kind.SLAVE_OUT_OF_SYNC),
                        Kind.SENDS_REFUSED),
                "minInSyncReplicas is 2");

        String controller = servers.controllerAddress();
        servers.stopController();
        assertSays(
                Patient.of(
                        patient.examined(Kind.SENDS_REFUSED, Kind.CONTROLLER_UNREACHABLE),
                        Kind.CONTROLLER_UNREACHABLE),
                controller);
    }

    @Test
    void aPromotedSlaveReportsTheStartOfItsProcess() {
        BrokerServer master = servers.startElected("a", Patience.with());
        servers.awaitMaster(master, 0);
        BrokerServer slave = servers.startElected("b", Patience.with());
        servers.awaitMaster(master, 1);
        String started =
                patient.admin().cluster().brokerStatus(slave.address()).get("bootTimestamp");

        servers.stop("a");
        servers.awaitMaster(slave, 0);

        assertEquals(
                started,
                patient.admin().cluster().brokerStatus(slave.address()).get("bootTimestamp"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"index", "checkpoint", "queues"})
    void aLostFileIsAWarningUntilTheNextStart(String name) throws IOException {
        servers.start("a");
        patient.createTopic("Orders", 1);
        patient.send("Orders", 3);
        servers.stop("a");
        Path lost = directory.resolve("a/data/store").resolve(name);
        Files.move(lost, directory.resolve("elsewhere"));

        servers.start("a");
        Finding finding =
                Patient.await(
                                new Doctor(patient.admin())::examine,
                                it -> it.verdict() == Verdict.WARNING)
                        .findings()
                        .get(0);
        assertSays(finding, "has rebuilt", lost.toString());
        patient.paste(finding);

        servers.stop("a");
        servers.start("a");
        patient.examined();
    }

    @Test
    void aGroupWithoutMembersIsAWarningUntilItIsPausedOrReturns() {
        servers.setTime(System.currentTimeMillis() - 60_000);
        servers.start("a");
        patient.createTopic("Orders", 1);
        patient.send("Orders", 3);
        patient.operate("updateSubGroup -c Cluster -g G");
        patient.operate("resetOffsetByTime -t Orders -s 0 -g G");
        servers.stop("a");
        servers.setTime(System.currentTimeMillis());
        servers.start("a");
        Deadline.await(() -> !patient.admin().cluster().masters().isEmpty(), () -> "no master");

        assertEquals(4, patient.run("doctor").exitCode());
        assertSays(patient.found(Kind.NO_MEMBER), "group G", "3 messages");
        patient.operate("pauseGroup -g G -t Orders");
        patient.examined();
        patient.operate("resumeGroup -g G -t Orders");
        patient.found(Kind.NO_MEMBER);
        patient.consume("G", "Orders", "*");
        patient.examined();
    }

    @Test
    void aMasterThatHandsOverReportsTheStartOfItsProcess() {
        BrokerServer master = servers.startElected("a", Patience.with());
        servers.awaitMaster(master, 0);
        BrokerServer slave = servers.startElected("b", Patience.with());
        servers.awaitMaster(master, 1);
        Cluster cluster = patient.admin().cluster();
        String started = cluster.brokerStatus(master.address()).get("bootTimestamp");

        patient.admin()
                .controllers()
                .electMaster(servers.controllerAddress(), "Cluster", "group", 2);
        servers.awaitMaster(slave, 1);

        assertEquals(started, cluster.brokerStatus(master.address()).get("bootTimestamp"));
    }

    @Test
    void aBundleNamesTheBrokerThatHasLeft() throws IOException {
        servers.start("a", "brokerName=a");
        String address = servers.start("b", "brokerName=b").address();
        servers.stop("b");
        patient.found(Kind.REPLICA_SET_GONE);
        Path file = directory.resolve("bundle.zip");

        assertEquals(5, patient.run("doctor --bundle " + file).exitCode());

        try (var zip = FileSystems.newFileSystem(file)) {
            String summary = Files.readString(zip.getPath("summary.txt"));
            assertTrue(
                    summary.contains(address + " is missing") && summary.contains("  status.txt\n"),
                    summary);
        }
    }

    @Test
    void aLogFromTheFutureIsNoted() {
        servers.setTime(System.currentTimeMillis() + Duration.ofMinutes(510).toMillis());
        servers.start("a", "brokerName=a");
        patient.operate("updateTopic -c Cluster -t Early");
        servers.stop("a");
        servers.setTime(System.currentTimeMillis());
        servers.start("a", "brokerName=a");

        assertSays(patient.found(Kind.CLOCK_SKEW), "Broker a ", "8 h", "in the future");
    }

    @Test
    void theOddClockIsNamed() {
        servers.start("a", "brokerName=a");
        servers.setTime(System.currentTimeMillis() - Duration.ofSeconds(630).toMillis());
        servers.start("b", "brokerName=b");

        assertSays(patient.found(Kind.CLOCK_SKEW), "broker b ", "10 min behind");

        servers.stop("a");
        servers.start("c", "brokerName=a");
        Patient.await(
                new Doctor(patient.admin())::examine,
                it ->
                        it.findings().stream()
                                .map(Finding::variant)
                                .toList()
                                .equals(List.of("here")));
    }

    @Test
    void aBacklogIsReportedOnlyWhenRetentionIsNear() {
        // Twelve hours from the hour of deletion, so that nothing is deleted during the test.
        String deleteWhen =
                "deleteWhen=%02d"
                        .formatted((LocalTime.now(ZoneId.systemDefault()).getHour() + 12) % 24);
        servers.setTime(System.currentTimeMillis() - Duration.ofHours(70).toMillis());
        servers.start("a", deleteWhen);
        patient.createTopic("Orders", 1);
        patient.sendBatches("Orders", 20, 20);
        for (String group : List.of("late", "done")) {
            patient.operate("updateSubGroup -c Cluster -g " + group);
            patient.operate("resetOffsetByTime -t Orders -s 0 -g " + group);
        }
        patient.operate("skipAccumulatedMessage -t Orders -g done");
        patient.examined(Kind.CLOCK_SKEW);

        servers.stop("a");
        servers.setTime(System.currentTimeMillis());
        servers.start("a", deleteWhen);

        Diagnosis diagnosis = patient.examined(Kind.MESSAGES_EXPIRING, Kind.NO_MEMBER);
        assertEquals(2, diagnosis.findings().size());
        assertSays(
                Patient.of(diagnosis, Kind.MESSAGES_EXPIRING),
                "late is 400 messages behind",
                "2 d 22 h");

        patient.createTopic("Invoices", 1);
        patient.consume("late", "Invoices", "*"); // it no longer wants the backlog
        patient.examined();
    }

    @Test
    void aListenerThatFailsOnEverythingIsCriticalUntilItsRetriesSucceed() {
        servers.start(
                "a", "messageDelayLevel=1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s 1s");
        patient.createTopic("Orders", 1);
        patient.send("Orders", 40);
        var isBroken = new AtomicBoolean(true);
        var failures = new AtomicInteger();
        patient.start(
                patient.member("broken")
                        .subscribe("Orders")
                        .listener(
                                message -> {
                                    if (!isBroken.get()) {
                                        return ConsumeResult.SUCCESS;
                                    }
                                    failures.incrementAndGet();
                                    throw new IllegalStateException("no database");
                                }));
        patient.start(
                patient.member("picky")
                        .subscribe("Orders")
                        .listener(
                                message -> {
                                    if (message.queueOffset() % 10 == 0
                                            && message.reconsumeTimes() == 0) {
                                        throw new IllegalStateException("not yet");
                                    }
                                    return ConsumeResult.SUCCESS;
                                }));
        Deadline.await(() -> failures.get() > 40, () -> "no retry");

        // The retries come all at once, and count as failed only when they are back.
        Deadline.await(
                () -> patient.run("explainConsumer -g broken").exitCode() == 5,
                () -> "it is not critical");
        assertSays(patient.found("broken", Kind.LISTENER_FAILS), "has failed on");
        Diagnosis diagnosis = patient.examined(Kind.GROUP_IN_TROUBLE);
        assertEquals(
                List.of(About.group("broken")),
                diagnosis.findings().stream().map(Finding::about).toList());
        assertEquals(Verdict.CRITICAL, diagnosis.verdict());
        String address = patient.admin().cluster().masters().get(0).address();
        Deadline.await(
                () ->
                        patient.admin().backlog().onBroker(address, "broken", "").stream()
                                .anyMatch(it -> it.lag().catchUpMillis().orElse(0) == Lag.NEVER),
                () -> "it seems to catch up");
        patient.explained("picky");

        isBroken.set(false);
        patient.explained("broken");
        patient.examined();
    }

    @Test
    void deadLettersAreReportedWhileTheyAreOpen() {
        servers.start("a");
        patient.createTopic("Orders", 1);
        patient.send("Orders", 3);
        patient.start(
                patient.member("failing")
                        .subscribe("Orders")
                        .listener(message -> ConsumeResult.DEAD_LETTER));

        Finding finding =
                Patient.await(
                                new Doctor(patient.admin())::examine,
                                it ->
                                        it.findings().stream()
                                                .anyMatch(
                                                        any ->
                                                                any.evidence(Locale.ENGLISH)
                                                                        .contains(
                                                                                "3 open dead letters")))
                        .findings()
                        .get(0);
        assertEquals(
                List.of(Kind.DEAD_LETTERS_GROWING, About.group("failing")),
                List.of(finding.kind(), finding.about()));
        assertTrue(patient.paste(finding).contains("Orders"));
        patient.stopConsumers();

        servers.stop("a");
        servers.setTime(System.currentTimeMillis() + Duration.ofHours(2).toMillis());
        servers.start("a");
        patient.examined(Kind.CLOCK_SKEW, Kind.OPEN_DEAD_LETTERS);
        servers.admin("dlqDismiss", "-g", "failing", "--all");
        patient.examined(Kind.CLOCK_SKEW);
    }

    @Test
    void aTransactionThatStaysOpenAndIsGivenUp() {
        servers.start(
                "a",
                "transactionTimeOut=0",
                "transactionCheckInterval=100",
                "transactionCheckMax=10000");
        patient.createTopic("Orders", 1);
        try (TransactionProducer producer =
                servers.transactions(message -> TransactionState.UNKNOWN)) {
            producer.send(
                    Message.builder("Orders").body("open").build(),
                    message -> TransactionState.UNKNOWN);

            Finding finding = patient.found(Kind.OLD_TRANSACTIONS);
            assertSays(finding, "group T leaves at least 1 transaction open", "topic Orders");
            patient.paste(finding);

            patient.operate("updateBrokerConfig -c Cluster -k transactionCheckMax -v 1");
            Diagnosis later =
                    Patient.await(
                            new Doctor(patient.admin())::examine,
                            it ->
                                    it.findings().stream()
                                            .map(Finding::variant)
                                            .toList()
                                            .equals(List.of("given-up")));
            assertTrue(patient.paste(later.findings().get(0)).contains("open"));
        }
    }

    @Test
    void aTransactionWhoseProducerHasNotComeBackAfterARestart() {
        servers.setTime(System.currentTimeMillis() - 360_000);
        servers.start("a", "transactionTimeOut=600000");
        patient.createTopic("Orders", 1);
        try (TransactionProducer producer =
                servers.transactions(message -> TransactionState.UNKNOWN)) {
            producer.send(
                    Message.builder("Orders").body("open").build(),
                    message -> TransactionState.UNKNOWN);
        }
        servers.stop("a");
        servers.setTime(System.currentTimeMillis());

        servers.start("a");

        Finding finding = patient.found(Kind.OLD_TRANSACTIONS);
        assertSays(finding, "has not asked producer group T about at least 1 open transaction");
        assertEquals("unasked", finding.variant());
        assertTrue(finding.remedy(Locale.ENGLISH).contains("setCreateTopicKey(\"Orders\")"));
    }

    @Test
    void namesATimedMessageThatCouldNotWait() {
        servers.start("m", "startDeliverTime=LENIENT");
        patient.createTopic("Orders", 1);
        try (var producer =
                Producer.builder().connections(patient.admin().connections()).group("P").build()) {
            producer.send(
                    Message.builder("Orders")
                            .body("x")
                            .property("__STARTDELIVERTIME", "9999999999999")
                            .build());
        }

        assertSays(
                Patient.of(
                        Patient.await(
                                new Doctor(patient.admin())::examine,
                                it -> Patient.kinds(it).contains(Kind.EARLY_MESSAGES)),
                        Kind.EARLY_MESSAGES),
                "Orders",
                "timerMaxDelaySec");
    }

    @Test
    void aTopicThatHasBeenMovedRaisesNoAlarm() {
        servers.start("a", "brokerName=a");
        servers.start("b", "brokerName=b");
        patient.createTopic("Orders", 2, "a");
        patient.createTopic("Other", 1, "b");
        patient.send("Orders", 10);
        patient.operate("updateSubGroup -c Cluster -g G");
        patient.operate("resetOffsetByTime -t Orders -s 0 -g G");
        patient.operate("topicMove -t Orders --to b --routeWait 0");

        assertSays(
                Patient.of(
                        patient.explained("G", Kind.NO_MEMBER, Kind.TOPIC_NOT_READABLE),
                        Kind.NO_MEMBER),
                "10 messages");
        patient.consume("G", "Orders", "*");

        Diagnosis diagnosis = patient.explained("G", Kind.TOPIC_NOT_READABLE);
        assertEquals(Verdict.HEALTHY, diagnosis.verdict());
        patient.paste(diagnosis.findings().get(0));
        patient.examined();
    }
}
