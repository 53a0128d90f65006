package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.e2e.diagnosis.Patient.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.explain.ConsumerExplainer;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Fact;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.LeasedMessage;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.rebalance.AllocationStrategy;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.replication.BrokerGroup;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups that are broken in one way each, and healthy ones, on one broker. */
@Live
@GateOnly
class ExplainConsumerTest {
    @TempDir static Path directory;
    private static BrokerGroup servers;
    private static BrokerServer broker;
    private static Patient patient;
    private static Patient slow;

    @BeforeAll
    static void start() {
        servers = new BrokerGroup(directory);
        broker = servers.start("a");
        patient = new Patient(servers.nameServers());
        // A pace takes seconds to show, so this group runs while the other tests do.
        slow = new Patient(servers.nameServers());
        slow.createTopic("Slow", 4);
        slow.sendBatches("Slow", 40, 100);
        slow.start(
                slow.member("slow")
                        .subscribe("Slow")
                        .threads(1)
                        .listener(message -> after(Duration.ofMillis(100))));
        slow.explained("slow");
    }

    private static ConsumeResult after(Duration work) {
        LockSupport.parkNanos(work.toNanos());
        return ConsumeResult.SUCCESS;
    }

    @AfterEach
    void stopConsumers() {
        patient.stopConsumers();
    }

    @AfterAll
    static void stop() {
        slow.close();
        patient.close();
        servers.close();
    }

    @Test
    void aBusyGroupThatKeepsUpHasNoFindingFromItsStartOn() {
        patient.createTopic("Busy", 4);
        patient.sendBatches("Busy", 20, 100);
        patient.consume("busy", "Busy", "paid || sent");
        patient.consume("busy", "Busy", "sent||paid");
        patient.explained("busy");

        for (int i = 0; i < 10; i++) {
            patient.sendBatches("Busy", 4, 100);
            assertEquals(
                    List.of(), new ConsumerExplainer(patient.admin()).explain("busy").findings());
        }
        CommandLineRun run = patient.run("explainConsumer -g busy");
        assertEquals(0, run.exitCode());
        assertTrue(
                run.out().strip().matches("(?s)Limit of retries.*No problem found\\."), run::out);
    }

    @Test
    void broadcastingMembersNeedNoQueuesOfTheirOwnNorTheSameTopics() {
        patient.createTopic("News", 1);
        patient.createTopic("Weather", 1);
        patient.send("News", 5);
        broadcast("all", "News");
        broadcast("all", "News");
        broadcast("all", "Weather");
        Deadline.await(
                () ->
                        patient.admin()
                                .groups()
                                .members("all")
                                .filter(it -> it.connectionSet().size() == 3)
                                .isPresent(),
                () -> "not connected");

        assertEquals(Verdict.HEALTHY, patient.explained("all").verdict());
    }

    private static void broadcast(String group, String topic) {
        patient.start(
                patient.member(group)
                        .subscribe(topic)
                        .messageModel(MessageModel.BROADCASTING)
                        .offsetDirectory(directory.resolve("offsets-" + System.nanoTime()))
                        .listener(message -> ConsumeResult.SUCCESS));
    }

    @Test
    void aGroupOfTheBrokerNeedsNoMember() {
        assertEquals(Verdict.HEALTHY, patient.explained(GroupName.TOOLS_CONSUMER).verdict());
    }

    @Test
    void anUnknownGroupIsNamedAsTextAndNotCreated() {
        CommandLineRun run = patient.run("explainConsumer -g no\u001b[2Jbody");

        assertEquals(5, run.exitCode(), run::toString);
        assertTrue(run.out().contains("named 'no\\u001B[2Jbody'"), run::out);
        patient.found("nobody", Kind.UNKNOWN_GROUP);
        assertEquals(Optional.empty(), patient.admin().groups().config(broker.address(), "nobody"));
        patient.found("", Kind.UNKNOWN_GROUP);
    }

    @Test
    void noMemberIsCriticalWhileMessagesWait() {
        patient.createTopic("Left", 1);
        patient.operate("updateSubGroup -c Cluster -g gone");
        assertEquals(4, patient.run("explainConsumer -g gone").exitCode());
        patient.send("Left", 3);
        patient.operate("resetOffsetByTime -g gone -t Left -s 0");

        assertSays(patient.found("gone", Kind.NO_MEMBER), "3 messages behind");
        CommandLineRun json = patient.run("explainConsumer -g gone --output json --language zh");
        JsonObject finding =
                CommandLineRun.json(json).arrayOrEmpty("findings").toObjects(it -> it).get(0);
        assertEquals(5, json.exitCode());
        assertEquals("no-member", finding.requireString("kind"));
        assertEquals("gone", finding.requireObject("about").requireString("group"));
        assertEquals(3, finding.requireObject("facts").requireLong("behind"));
        assertEquals("没有在线的消费者", finding.requireString("title"));
        assertEquals(2, patient.run("explainConsumer -g gone --language fr").exitCode());
    }

    @Test
    void membersWithDifferentFiltersOrTopics() {
        patient.createTopic("Camps", 2);
        patient.createTopic("Other", 2);
        PushConsumer one = patient.consume("filters", "Camps", "paid");
        PushConsumer other = patient.consume("filters", "Camps", "sent");
        patient.consume("topics", "Camps", "*");
        PushConsumer stranger = patient.consume("topics", "Other", "*");

        assertSays(
                patient.found("filters", Kind.DIFFERENT_SUBSCRIPTIONS),
                "'paid' by " + one.clientId(),
                "'sent' by " + other.clientId());
        assertSays(
                patient.found("topics", Kind.DIFFERENT_SUBSCRIPTIONS),
                "Camps is not subscribed to by " + stranger.clientId());
        patient.consume("models", "Other", "*");
        broadcast("models", "Other");
        assertSays(patient.found("models", Kind.DIFFERENT_SUBSCRIPTIONS), "Some members broadcast");
    }

    @Test
    void theLastMessagesOfARenamedTagAreCountedAndTheRemedyBringsThem() {
        patient.createTopic("Renamed", 1);
        PushConsumer old =
                patient.start(
                        patient.member("renamed")
                                .subscribe("Renamed", FilterExpression.tags("paid"))
                                .strategy(onlyQueue(-1))
                                .listener(message -> ConsumeResult.SUCCESS));
        var heard = new AtomicInteger();
        PushConsumer next =
                patient.start(
                        patient.member("renamed")
                                .subscribe("Renamed", FilterExpression.tags("settled"))
                                .strategy(onlyQueue(0))
                                .listener(
                                        message -> {
                                            heard.incrementAndGet();
                                            return ConsumeResult.SUCCESS;
                                        }));
        patient.explained("renamed", Kind.DIFFERENT_SUBSCRIPTIONS, Kind.IDLE_MEMBERS);
        patient.send("Renamed", 3);
        try (Producer producer =
                Producer.builder()
                        .connections(patient.admin().connections())
                        .group("renamer")
                        .build()) {
            producer.send(Message.builder("Renamed").tags("settled").body("behind them").build());
        }
        Deadline.await(() -> heard.get() == 1, () -> "heard " + heard);
        old.close();

        Finding finding = patient.found("renamed", Kind.SET_ASIDE);
        assertSays(finding, "3 messages of topic Renamed", "paid");
        assertEquals(
                finding.evidence(Locale.ENGLISH),
                Patient.of(new Doctor(patient.admin()).examine(), Kind.SET_ASIDE)
                        .evidence(Locale.ENGLISH));

        next.subscribe("Renamed", FilterExpression.tags("paid || settled"));
        Deadline.await(() -> heard.get() == 4, () -> "heard " + heard);
        Patient.await(
                () -> new Doctor(patient.admin()).examine(),
                it -> !Patient.kinds(it).contains(Kind.SET_ASIDE));
    }

    @Test
    void twoMembersWithOneClientId() {
        patient.createTopic("Twins", 2);
        try (ClientConnections one = twin();
                ClientConnections other = twin()) {
            for (ClientConnections connections : List.of(one, other)) {
                patient.start(
                        PushConsumer.builder()
                                .connections(connections)
                                .group("twins")
                                .subscribe("Twins")
                                .listener(message -> ConsumeResult.SUCCESS));
            }

            assertSays(patient.found("twins", Kind.DUPLICATE_CLIENT_ID), one.clientId());
            patient.stopConsumers();
        }
    }

    private static ClientConnections twin() {
        return ClientConnections.builder()
                .nameServers(servers.nameServers())
                .instanceName("twin")
                .build();
    }

    @Test
    void moreMembersThanQueuesIsOnlyANote() {
        patient.createTopic("Narrow", 1);
        patient.consume("crowd", "Narrow", "*");
        patient.consume("crowd", "Narrow", "*");

        Finding finding = patient.found("crowd", Kind.IDLE_MEMBERS);
        assertSays(finding, "2 members", "1 readable queue.");
        patient.paste(finding);
        assertEquals(0, patient.run("explainConsumer -g crowd").exitCode());
    }

    @Test
    void aLockOfAClientThatIsGoneNamesItAsText() {
        String holder = "10.0.0.9@gone\nCritical: $(forged)";
        patient.createTopic("Orders", 1);
        patient.operate("updateSubGroup -c Cluster -g G");
        assertEquals(Optional.of(List.of(0)), servers.lock(broker, holder, 0));
        patient.send("Orders", 2);
        patient.start(
                patient.member("G").subscribe("Orders").orderly(message -> ConsumeResult.SUCCESS));

        assertSays(
                patient.found("G", Kind.QUEUE_LOCKED),
                holder + " is not connected",
                "2 messages behind");
        assertTrue(
                patient.run("explainConsumer -g G").outLines().stream()
                        .noneMatch(it -> it.startsWith("Critical")));
    }

    @Test
    void aMessageThatBlocksAQueueIsNamedAndCanBeSkipped() {
        var end = new CountDownLatch(1);
        patient.createTopic("Poisoned", 1);
        patient.send("Poisoned", 2);
        String id = patient.send("Poisoned", "poison").messageIds().get(0);
        patient.send("Poisoned", 3);
        MessageListener fails =
                message -> isPoison(message) ? ConsumeResult.RETRY_LATER : ConsumeResult.SUCCESS;
        PushConsumer orderly =
                patient.start(patient.member("failing").subscribe("Poisoned").orderly(fails));
        patient.start(
                patient.member("hanging")
                        .subscribe("Poisoned")
                        .listener(
                                message -> isPoison(message) ? until(end) : ConsumeResult.SUCCESS));

        Finding failing = patient.found("failing", Kind.BLOCKED_QUEUE);
        Finding hanging = patient.found("hanging", Kind.BLOCKED_QUEUE);
        end.countDown();

        assertSays(failing, orderly.clientId() + " holds the lock", "offset 2 ");
        assertSays(hanging, "offset 2 ", "4 messages behind");
        assertEquals(new Fact.Text(id), hanging.facts().get("msgId"));
        assertTrue(patient.paste(failing).contains(id));
        patient.operate(String.join(" ", failing.alternative()));
        patient.explained("failing");
    }

    private static boolean isPoison(MessageExt message) {
        return new String(message.body(), StandardCharsets.UTF_8).equals("poison");
    }

    private static ConsumeResult until(CountDownLatch end) throws InterruptedException {
        return end.await(5, TimeUnit.MINUTES) ? ConsumeResult.SUCCESS : ConsumeResult.RETRY_LATER;
    }

    @Test
    void aMemberThatHangsInAllQueuesIsOneFinding() {
        var end = new CountDownLatch(1);
        patient.createTopic("Frozen", 4);
        patient.send("Frozen", 8);
        patient.start(patient.member("frozen").subscribe("Frozen").listener(message -> until(end)));
        var explainer = new ConsumerExplainer(patient.admin(), Duration.ofSeconds(1));

        Diagnosis diagnosis =
                Patient.await(
                        () -> explainer.explain("frozen"),
                        it ->
                                it.findings().stream()
                                        .anyMatch(any -> any.variant().equals("member")));
        end.countDown();

        assertEquals(1, diagnosis.findings().size());
        assertSays(diagnosis.findings().get(0), "finishes nothing in");
        String command = diagnosis.findings().get(0).command().orElseThrow();
        assertTrue(command.matches("mqadmin consumerStatus .*-g frozen -i .+ -s"), command);
    }

    @Test
    void aFilterThatMatchesNothingShowsTheTagsThatThereAre() {
        patient.createTopic("Tagged", 2);
        patient.send("Tagged", 20);
        patient.consume("typo", "Tagged", "Paid");
        patient.start(
                patient.member("sql")
                        .subscribe("Tagged", FilterExpression.sql("amount > 5"))
                        .listener(message -> ConsumeResult.SUCCESS));

        Finding finding = patient.found("typo", Kind.FILTER_MATCHES_NOTHING);
        assertSays(finding, "'Paid' skips the newest 20 messages", "include: paid.");
        assertEquals(Severity.WARNING, finding.severity());
        assertTrue(patient.paste(finding).contains("paid"));
        assertSays(patient.found("sql", Kind.FILTER_MATCHES_NOTHING), "'amount > 5'");
    }

    @Test
    void aPauseEndsWithTheRemedy() {
        patient.createTopic("Held", 1);
        patient.operate("updateSubGroup -c Cluster -g held");
        patient.operate("pauseGroup -g held -t Held");
        patient.send("Held", 3);
        patient.consume("held", "Held", "*");

        Finding finding = patient.found("held", Kind.PAUSED);
        assertSays(finding, "3 messages behind");
        patient.paste(finding);
        patient.explained("held");
    }

    @Test
    void theRemedyForDisabledConsumptionKeepsTheOtherSettings() {
        patient.createTopic("Off", 1);
        patient.operate("updateSubGroup -c Cluster -g off -s false -r 3");
        patient.operate("updateSubGroup -c Cluster -g private");
        patient.consume("off", "Off", "*");
        broadcast("private", "Off");

        patient.paste(patient.found("off", Kind.CONSUMPTION_DISABLED));
        patient.paste(patient.found("private", Kind.CONSUMPTION_DISABLED));

        patient.explained("off");
        patient.explained("private");
        assertEquals(
                3,
                patient.admin()
                        .groups()
                        .config(broker.address(), "off")
                        .orElseThrow()
                        .retryMaxTimes());
    }

    @Test
    void aQuotaThatHoldsMessagesBackIsDoubledByTheRemedy() {
        patient.createTopic("Rationed", 2);
        patient.operate("updateSubGroup -c Cluster -g rationed");
        patient.operate("updateQuota -c Cluster -g rationed --messages 2");
        patient.sendBatches("Rationed", 10, 100);
        patient.consume("rationed", "Rationed", "*");

        Finding finding = patient.found("rationed", Kind.OVER_QUOTA);
        assertSays(finding, "2 messages a second");
        patient.paste(finding);
        assertSays(patient.found("rationed", Kind.OVER_QUOTA), "4 messages a second");
    }

    @Test
    void queuesBeyondTheReadableOnesAreOpenedByTheRemedy() {
        patient.createTopic("Shrunk", 4);
        patient.operate("updateSubGroup -c Cluster -g shrunk");
        patient.send("Shrunk", 8);
        patient.operate("resetOffsetByTime -g shrunk -t Shrunk -s 0");
        patient.operate("updateTopic -c Cluster -t Shrunk -r 2 -w 2 --dropUnconsumed");
        patient.consume("shrunk", "Shrunk", "*");

        Finding finding = patient.found("shrunk", Kind.UNREADABLE_QUEUES);
        assertSays(finding, "4 unconsumed messages");
        patient.paste(finding);
        assertEquals(
                4,
                patient.admin()
                        .cluster()
                        .contents(broker.address())
                        .topics()
                        .get("Shrunk")
                        .readQueueNums());
    }

    @Test
    void aTopicThatIsClosedOrMissing() {
        patient.createTopic("Closed", 1);
        patient.send("Closed", 2);
        patient.operate("updateTopic -c Cluster -t Closed -r 1 -w 1 -p 2");
        patient.consume("outside", "Closed", "*");
        patient.createTopic("Somewhere", 1);
        patient.start(
                patient.member("lost")
                        .subscribe("Somewhere")
                        .subscribe("Nowhere")
                        .listener(message -> ConsumeResult.SUCCESS));

        assertSays(patient.found("lost", Kind.UNKNOWN_TOPIC), "'Nowhere'");
        patient.paste(patient.found("outside", Kind.TOPIC_NOT_READABLE));
        assertTrue(
                patient.admin()
                        .cluster()
                        .contents(broker.address())
                        .topics()
                        .get("Closed")
                        .isReadable());
    }

    @Test
    void queuesThatAStrategyGivesToNobody() {
        patient.createTopic("Orphans", 2);
        patient.send("Orphans", 4);
        patient.start(
                patient.member("picky")
                        .subscribe("Orphans")
                        .strategy(onlyQueue(0))
                        .listener(message -> ConsumeResult.SUCCESS));

        Finding finding = patient.found("picky", Kind.QUEUES_NOT_PULLED);
        assertSays(finding, "2 messages behind");
        patient.paste(finding);
    }

    private static AllocationStrategy onlyQueue(int queueId) {
        return new AllocationStrategy() {
            @Override
            public String name() {
                return "ONE";
            }

            @Override
            public List<MessageQueue> allocate(
                    String group,
                    String clientId,
                    List<MessageQueue> queues,
                    List<String> clientIds) {
                return queues.stream().filter(it -> it.queueId() == queueId).toList();
            }
        };
    }

    /** A lite pull consumer commits no further than the last message that it got. */
    @Test
    void aQueueDoesNotStandStillAtMessagesThatTheFilterSkips() {
        patient.createTopic("Mixed", 2);
        patient.send("Mixed", 4);
        for (String tag : List.of("paid", "sent")) {
            patient.start(
                    patient.member(tag)
                            .subscribe("Mixed", FilterExpression.tags(tag))
                            .strategy(onlyQueue(0))
                            .listener(message -> ConsumeResult.SUCCESS));
        }
        var inspections = new Inspections(patient.admin().connections(), Deadline.LONG);
        Deadline.await(
                () ->
                        inspections.group(broker.address(), "sent").topics().stream()
                                .flatMap(it -> it.stalls().stream())
                                .anyMatch(it -> it.millis() > 2_000),
                () -> "no stall");

        patient.found("paid", Kind.QUEUES_NOT_PULLED);
        patient.found("sent", Kind.FILTER_MATCHES_NOTHING);
    }

    @Test
    void aRemedyKeepsTheSettingsThatTheRouteDoesNotShow() {
        patient.createTopic("Kept", 1);
        patient.send("Kept", 2);
        patient.operate("updateTopic -b " + broker.address() + " -t Kept -r 1 -w 1 -p 2 -o true");
        patient.operate("deleteKvConfig -s ORDER_TOPIC_CONFIG -k Kept");
        patient.consume("keeping", "Kept", "*");

        patient.operate("wipeWritePerm -b group");
        try {
            patient.paste(patient.found("keeping", Kind.TOPIC_NOT_READABLE));
        } finally {
            patient.operate("addWritePerm -b group");
        }

        TopicConfig topic =
                patient.admin().cluster().contents(broker.address()).topic("Kept").orElseThrow();
        assertEquals(List.of(6, true), List.of(topic.perm(), topic.order()));
        Deadline.await(
                () -> patient.admin().topics().route("Kept").queueDatas().get(0).perm() == 6,
                () -> "still closed");
    }

    @ParameterizedTest
    @CsvSource({
        "plain, which is the group's retryMaxTimes",
        "limited, retried 5 times",
        "orderly, without a limit",
        "popping, the members pop or use gRPC",
        "absent, Apache's push consumer sends its own"
    })
    void theLimitOfRetriesThatCountsIsNamed(String group, String words) {
        patient.createTopic("Retried", 1);
        patient.operate("updateSubGroup -c Cluster -r 2 -g " + group);
        PushConsumer.Builder member = patient.member(group).subscribe("Retried");
        MessageListener listener = message -> ConsumeResult.SUCCESS;
        switch (group) {
            case "plain" -> patient.start(member.listener(listener));
            case "limited" -> patient.start(member.maxRetries(5).listener(listener));
            case "orderly" -> patient.start(member.orderly(listener));
            case "popping" -> patient.start(member.pop().listener(listener));
            default -> {}
        }

        Supplier<String> printed = () -> patient.run("explainConsumer -g " + group).out();
        Deadline.await(() -> printed.get().contains(words), printed);
        assertTrue(
                patient.run("explainConsumer --language zh -g " + group)
                        .out()
                        .contains("retryMaxTimes"));
    }

    @Test
    void membersThatPopNeedNoQueuesOfTheirOwnNorTheSameTopics() {
        patient.createTopic("Jobs", 1);
        patient.createTopic("Chores", 1);
        for (String topic : List.of("Jobs", "Jobs", "Chores")) {
            patient.start(
                    patient.member("workers")
                            .subscribe(topic)
                            .pop()
                            .listener(message -> ConsumeResult.SUCCESS));
            patient.send(topic, 3);
        }
        Deadline.await(
                () ->
                        patient.admin().backlog().onBroker(broker.address(), "workers", "").stream()
                                        .filter(it -> it.isPopping() && it.lag().behind() == 0)
                                        .count()
                                >= 2,
                () -> "not consumed");

        assertEquals(Verdict.HEALTHY, patient.explained("workers").verdict());
    }

    @Test
    void aPoppedMessageHoldsUpItsOrderlyGroupAndThenNobodyReceives() throws InterruptedException {
        patient.createTopic("Leased", 1);
        patient.send("Leased", "poison");
        patient.send("Leased", 2);
        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(servers.nameServers())
                        .group("leasing")
                        .subscribe("Leased")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .invisibleTime(Duration.ofHours(1))
                        .orderly()
                        .build()) {
            LeasedMessage first = consumer.receive(1, Deadline.LONG).get(0);

            Finding finding = patient.found("leasing", Kind.BLOCKED_QUEUE);
            assertSays(finding, "offset 0 ", "was popped", "3 messages behind");
            patient.paste(finding);

            consumer.ack(first);
            Finding idle = patient.found("leasing", Kind.QUEUES_NOT_PULLED);
            assertTrue(idle.remedy(Locale.ENGLISH).contains("call receive"));
        }
    }

    @Test
    void aKeyThatBlocksIsNamedWithItsHolderBeforeAndAfterItFillsTheLookAhead()
            throws InterruptedException {
        patient.createTopic("Keyed", 1);
        patient.admin()
                .groups()
                .update(
                        broker.address(),
                        SubscriptionGroupConfig.builder("keyed")
                                .attributes(Map.of("+order", "key"))
                                .build());
        Message message = Message.builder("Keyed").messageGroup("order-7").body("paid").build();
        try (Producer producer =
                        Producer.builder()
                                .nameServers(servers.nameServers())
                                .group("keys")
                                .build();
                SimpleConsumer consumer =
                        SimpleConsumer.builder()
                                .nameServers(servers.nameServers())
                                .group("keyed")
                                .subscribe("Keyed")
                                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                                .invisibleTime(Duration.ofHours(1))
                                .build()) {
            for (int i = 0; i < 3; i++) {
                producer.send(message);
            }
            assertEquals(1, consumer.receive(32, Deadline.LONG).size());
            consumer.receive(32, Duration.ofMillis(100));

            Finding finding = patient.found("keyed", Kind.BLOCKED_KEY);
            assertSays(
                    finding,
                    "Key 'order-7'",
                    "offset 0 since 20",
                    "holder is " + consumer.clientId(),
                    "2 messages");
            assertEquals(Severity.WARNING, finding.severity());
            patient.paste(finding);

            servers.admin(
                    "updateBrokerConfig",
                    "-b",
                    broker.address(),
                    "-k",
                    "maxPopLookAhead",
                    "-v",
                    "2");
            assertSays(patient.found("keyed", Kind.BLOCKED_KEY), "look-ahead is full");
        }
    }

    @Test
    void aLeaseThatExpiresDoesNotEndAStall() throws InterruptedException {
        patient.createTopic("Lapsing", 1);
        patient.send("Lapsing", 3);
        var inspections = new Inspections(patient.admin().connections(), Deadline.LONG);
        try (SimpleConsumer consumer =
                SimpleConsumer.builder()
                        .nameServers(servers.nameServers())
                        .group("lapsing")
                        .subscribe("Lapsing")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .invisibleTime(Duration.ofSeconds(1))
                        .build()) {
            assertEquals(1, consumer.receive(1, Deadline.LONG).size());
            List<GroupInspection.Stall> seen = new ArrayList<>();

            Deadline.await(
                    () -> {
                        inspections
                                .group(broker.address(), "lapsing")
                                .topics()
                                .forEach(it -> seen.addAll(it.stalls()));
                        return seen.stream().anyMatch(it -> it.queueOffset() == 1);
                    },
                    seen::toString);

            List<Long> ages = seen.stream().map(GroupInspection.Stall::millis).toList();
            assertEquals(ages.stream().sorted().toList(), ages);
        }
    }

    @Test
    void aSlowGroupIsTooSlowAndNotBlocked() {
        Finding finding = slow.found("slow", Kind.TOO_SLOW);

        assertEquals(About.group("slow").inTopic("Slow"), finding.about());
        slow.paste(finding);
    }
}
