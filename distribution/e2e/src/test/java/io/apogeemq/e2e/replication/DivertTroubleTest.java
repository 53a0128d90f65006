package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.DivertOrder;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code topicDivert} on a disk that fills, through a failover, and with the wrong names. */
@Live
class DivertTroubleTest {
    private static final int MESSAGES = 200;
    private static final int SMALL = 100;
    private static final int LARGE = 20_000; // the backlog fills four files of the log
    private static final String JOB = DivertOrder.jobName("billing", "Orders", "Backlog");
    private static final String[] QUICK_RETENTION = {
        "cleanResourceInterval=100", "deleteCommitLogFilesInterval=1"
    };

    @TempDir Path directory;
    private BrokerGroup group;
    private AdminClient admin;
    private BrokerServer broker;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        admin = AdminClient.connect(group.nameServers());
    }

    @AfterEach
    void stop() {
        admin.close();
        group.close();
    }

    @Test
    void refusesCopiesForWhichUnexpiredMessagesWouldBeDeleted() {
        startWithBacklog(SMALL);

        group.disk("a").fillTo(86);
        assertRefused("add space", divert("--toGroup late -q 4"));
        group.disk("a").fillTo(84);
        CommandLineRun.assertDone(divert("--toGroup late -q 4 --dryRun"));
    }

    @Test
    @GateOnly
    void stopsOnAFullDiskAndContinuesBehindWhatHasExpiredSince() {
        startWithBacklog(LARGE, QUICK_RETENTION);
        startSlowly();

        group.disk("a").fillTo(95);
        soon().until(() -> status().problem().contains("takes no copies"));
        group.disk("a").awaitRetention();
        assertTrue(oldestOrder() <= status().copied());
        CommandLineRun.assertDone(divert("--stop"));
        long before = status().copied();
        soon().until(() -> oldestOrder() > before);
        group.disk("a").fillTo(10);
        group.disk("a").awaitRetention();
        long oldest = oldestOrder();
        CommandLineRun continued = divert("--toGroup late -q 4");

        CommandLineRun.assertDone(continued);
        assertTrue(
                continued.out().contains((oldest - before) + " had expired"), continued::toString);
        assertEquals(before + MESSAGES - oldest, status().copied());
    }

    @Test
    void goesOnAfterAFailoverWithBothGroupsInPlace() {
        String patient = "controllerHeartBeatTimeoutMills=60000"; // no needless election
        broker = group.startElected("a", patient);
        group.awaitMaster(broker, 0);
        group.startElected("b", patient);
        group.awaitMaster(broker, 1);
        sendBacklog(SMALL);
        startSlowly();

        group.stop("a");
        broker = group.member("b");
        group.awaitMaster(broker, 0);
        soon().until(() -> admin.cluster().master("group").address().equals(broker.address()));
        soon().until(() -> divert("--toGroup late -q 4"), run -> run.exitCode() == 0);

        soon().until(() -> group.messages(broker, "Backlog", 4) >= MESSAGES);
        assertEquals(IntStream.range(0, MESSAGES).boxed().toList(), copies());
        assertEquals(MESSAGES, group.committed(broker, "billing", "Orders", 1));
        assertTrue(admin.topics().groups("Backlog").contains("late"));
    }

    @Test
    void aRepeatGivesTheCopiesToTheGroupThatItNamesAndSaysThatItDivertsNothingNew() {
        startWithBacklog(SMALL);
        CommandLineRun.assertDone(divert("--toGroup mistyped -q 4"));
        soon().until(() -> admin.topics().findRoute("Backlog").isPresent());

        CommandLineRun repeated = divert("--toGroup late -q 8");

        CommandLineRun.assertDone(repeated);
        assertTrue(admin.topics().groups("Backlog").contains("late"));
        assertTrue(admin.groups().config(broker.address(), "late").isPresent());
        assertTrue(repeated.out().contains("was started before"), repeated::toString);
        assertEquals(4, admin.topics().stats("Backlog").offsetTable().size());
        assertRefused("a/b", divert("--toGroup a/b -q 4"));
    }

    @Test
    void leavesAnEmptyTopicOfAnotherGroupAlone() {
        startWithBacklog(SMALL);
        createTopic("Backlog", 8);
        commitZero("shipping", "Backlog");

        assertRefused("'shipping'", divert("--toGroup late -q 4"));

        assertEquals(8, admin.topics().stats("Backlog").offsetTable().size());
        assertFalse(admin.copyJobs().status(broker.address(), JOB).isPresent());
    }

    private void startWithBacklog(int bodyBytes, String... settings) {
        broker = group.start("a", settings);
        group.awaitMaster(broker, 0);
        sendBacklog(bodyBytes);
    }

    private void sendBacklog(int bodyBytes) {
        createTopic("Orders", 1);
        try (Producer producer =
                Producer.builder()
                        .nameServers(group.nameServers())
                        .group("P")
                        .noCompression()
                        .build()) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(
                        Message.of("Orders", ByteBuffer.allocate(bodyBytes).putInt(i).array()));
            }
        }
        soon().until(() -> group.messages(broker, "Orders", 1) == MESSAGES);
        commitZero("billing", "Orders");
    }

    private void createTopic(String topic, int queues) {
        admin.topics()
                .update(
                        broker.address(),
                        TopicConfig.of(topic, queues, queues, QueuePermission.READ_WRITE),
                        "",
                        true);
        soon().until(() -> admin.topics().findRoute(topic).isPresent());
    }

    private void commitZero(String consumers, String topic) {
        var commit = new UpdateConsumerOffsetRequestHeader(consumers, topic, 0, 0);
        var request = RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET, commit);
        admin.connections()
                .call(broker.address(), request, Duration.ofSeconds(30))
                .join()
                .release();
    }

    /** Leaves a divert under way that would take minutes. */
    private void startSlowly() {
        createTopic("Backlog", 4);
        var order = new DivertOrder("billing", "Orders", "late", "Backlog", 1, false, false);
        soon().until(() -> admin.copyJobs().divert(broker.address(), order).copied() > 0);
    }

    private CopyStatus status() {
        return admin.copyJobs().status(broker.address(), JOB).orElseThrow();
    }

    private long oldestOrder() {
        return admin.topics().stats("Orders").offsetTable().values().iterator().next().minOffset();
    }

    /** The numbers of their messages, sorted. */
    private List<Integer> copies() {
        List<Integer> numbers = new ArrayList<>();
        TopicReader reader = admin.reader("Backlog");
        reader.queues()
                .forEach(
                        queue ->
                                reader.read(
                                        queue,
                                        0,
                                        reader.maxOffset(queue),
                                        copy ->
                                                numbers.add(
                                                        ByteBuffer.wrap(copy.body()).getInt())));
        return numbers.stream().sorted().toList();
    }

    private CommandLineRun divert(String options) {
        String words = "topicDivert -g billing -t Orders --toTopic Backlog " + options;
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", group.nameServers()), words.split(" "));
    }

    private static void assertRefused(String reason, CommandLineRun run) {
        assertTrue(run.exitCode() != 0 && run.err().contains(reason), run::toString);
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions();
    }
}
