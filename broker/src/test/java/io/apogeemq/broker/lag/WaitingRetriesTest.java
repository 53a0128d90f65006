package io.apogeemq.broker.lag;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.store.RefusingFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Retries count for their group from the failure until they are in its retry topic. */
@Live
class WaitingRetriesTest {
    private static final int FILE_BYTES = 1 << 20;
    private static final int FILES_ON_DISK = 16;
    private static final int ONE_HOUR = 1; // delay levels
    private static final int FIVE_HOURS = 2;
    private static final int BY_POLICY = 0;

    @TempDir Path directory;
    private BrokerFixture broker;
    private GroupDriver billing;
    private MessageExt message;

    /** Only log files take space. */
    private final class SmallDisk extends RefusingFiles {
        @Override
        public long totalBytes(Path path) {
            return (long) FILES_ON_DISK * FILE_BYTES;
        }

        @Override
        public long usableBytes(Path path) throws IOException {
            long used = listFiles(directory.resolve("data/store/commitlog")).size();
            return Math.max(1, FILES_ON_DISK - used) * FILE_BYTES;
        }
    }

    @BeforeEach
    void start() {
        broker =
                new BrokerFixture(
                        store ->
                                store.toBuilder().checkpointInterval(Duration.ofMillis(50)).build(),
                        new SmallDisk(),
                        directory,
                        "messageDelayLevel=1h 5h",
                        "mappedFileSizeCommitLog=" + FILE_BYTES,
                        "cleanResourceInterval=100",
                        "deleteCommitLogFilesInterval=0",
                        "flushIntervalCommitLog=20");
        broker.createTopic("T", 1, 6);
        broker.send("T", 0);
        message = broker.pullStored("T", 0, 0).messages().get(0);
        billing = new GroupDriver(broker, "billing").create();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void countsEachGroupsRetriesUntilTheirLevelDeliversThem() {
        var audit = new GroupDriver(broker, "audit").create();
        broker.send("T", 0, "DELAY\0011\2"); // no retry
        fail(billing, 2, ONE_HOUR);
        fail(audit, 1, ONE_HOUR);
        fail(billing, 3, FIVE_HOURS);
        broker.skip(Duration.ofMinutes(40));
        fail(billing, 5, ONE_HOUR); // more than are delivered next, so those are subtracted
        awaitWaitingAndReady(billing, 10, 0);
        awaitWaitingAndReady(audit, 1, 0);

        broker.skip(Duration.ofMinutes(30));
        awaitWaitingAndReady(billing, 8, 2);
        awaitWaitingAndReady(audit, 0, 1);

        broker.restartAfter(Duration.ofHours(1));
        awaitWaitingAndReady(billing, 3, 7);
    }

    @Test
    @GateOnly
    void countsTheRetriesOfAPolicyUntilTheirTimersFire() {
        GroupDriver patient = retryingAfter(Duration.ofHours(1));
        broker.send("T", 0, "TIMER_DELAY_SEC\00136000\2"); // no retry
        fail(patient, 2, BY_POLICY);
        broker.skip(Duration.ofMinutes(40));
        fail(patient, 3, BY_POLICY);
        awaitWaitingAndReady(patient, 5, 0);

        broker.skip(Duration.ofMinutes(30));
        awaitWaitingAndReady(patient, 3, 2);

        broker.restart();
        awaitWaitingAndReady(patient, 3, 2);
        broker.skip(Duration.ofHours(1));
        awaitWaitingAndReady(patient, 0, 5);
    }

    @Test
    void aDropEndsTheRetriesOfOneGroupAndTopicForGood() {
        broker.createTopic("Other", 1, 6);
        broker.send("Other", 0);
        MessageExt other = broker.pullStored("Other", 0, 0).messages().get(0);
        GroupDriver patient = retryingAfter(Duration.ofHours(5));
        for (int level : new int[] {ONE_HOUR, FIVE_HOURS, BY_POLICY}) {
            fail(patient, 1, level);
            patient.sendBack(other, level);
            fail(patient, 2, level);
            fail(billing, 1, ONE_HOUR);
        }
        broker.send(
                "%RETRY%patient",
                0, "RETRY_TOPIC\1T\2"); // like a redriven letter, it has not failed
        broker.skip(Duration.ofMinutes(70));
        awaitWaitingAndReady(patient, 8, 5);

        patient.ask(
                RequestCode.DROP_RETRIES,
                new ResetOffsetRequestHeader("T", "patient", -1, -1, -1, true));
        awaitWaitingAndReady(patient, 2, 2);
        fail(patient, 1, ONE_HOUR); // a later failure counts again
        broker.restartAfter(Duration.ofHours(6));

        awaitWaitingAndReady(patient, 0, 5);
        awaitWaitingAndReady(billing, 0, 3);
        assertEquals(
                List.of("Other", "Other", "Other", "T", "T"),
                broker.pull("%RETRY%patient", 0, 5).messages().stream()
                        .map(it -> it.property(PropertyKeys.RETRY_TOPIC).orElseThrow())
                        .sorted()
                        .toList());
    }

    @Test
    void aDropInOneNamespaceSparesTheSameNamesInAnother() {
        List<GroupDriver> groups = new ArrayList<>();
        for (String namespace : List.of("red%", "blue%")) {
            broker.createTopic(namespace + "T", 1, 6);
            broker.send(namespace + "T", 0);
            GroupDriver group = new GroupDriver(broker, namespace + "G").create();
            MessageExt failed = broker.pullStored(namespace + "T", 0, 0).messages().get(0);
            group.sendBack(failed, ONE_HOUR);
            group.sendBack(failed, FIVE_HOURS);
            groups.add(group);
        }
        broker.skip(Duration.ofMinutes(70));
        groups.forEach(it -> awaitWaitingAndReady(it, 1, 1));

        groups.get(0)
                .ask(
                        RequestCode.DROP_RETRIES,
                        new ResetOffsetRequestHeader("red%T", "red%G", -1, -1, -1, true));
        broker.skip(Duration.ofHours(5));

        awaitWaitingAndReady(groups.get(1), 0, 2);
        awaitWaitingAndReady(groups.get(0), 0, 0);
    }

    @Test
    void findsRetriesAmongManyOtherTimers() {
        GroupDriver patient = retryingAfter(Duration.ofHours(1));
        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < 20; i++) {
                fail(patient, 1, BY_POLICY);
                broker.send("T", 0, "TIMER_DELAY_SEC\00136000\2");
            }
            awaitWaitingAndReady(patient, 20L * round, 0);
        }

        broker.restart();
        awaitWaitingAndReady(patient, 40, 0);
    }

    @Test
    void countsARetryOnceWhileAFullDiskMovesItForward() {
        GroupDriver patient = retryingAfter(Duration.ofHours(1));
        fail(patient, 2, BY_POLICY);
        fail(billing, 3, FIVE_HOURS);
        awaitWaitingAndReady(patient, 2, 0);
        broker.createTopic("Bulk", 1, 6);
        billing.commit("T", 0, 1); // unread messages would keep their files

        long end = status("commitLogMaxOffset");
        await().atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(20))
                .until(
                        () -> {
                            broker.send("Bulk", 0, "", new byte[500_000]);

                            new GroupDriver(broker, "bulk")
                                    .commit("Bulk", 0, broker.maxOffset("Bulk", 0));
                            patient.report(); // the count follows each step
                            return status("commitLogMinOffset") >= end;
                        });

        awaitWaitingAndReady(patient, 2, 0);
        awaitWaitingAndReady(billing, 3, 0);
        broker.restart();
        awaitWaitingAndReady(patient, 2, 0);
        awaitWaitingAndReady(billing, 3, 0);
    }

    @Test
    void forgetsTheRetriesOfADeletedRetryTopic() {
        fail(billing, 3, ONE_HOUR);
        awaitWaitingAndReady(billing, 3, 0);

        billing.ask(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("%RETRY%billing"));
        fail(billing, 1, ONE_HOUR);

        awaitWaitingAndReady(billing, 1, 0);
    }

    private GroupDriver retryingAfter(Duration delay) {
        var policy = new GroupRetryPolicy.Exponential(delay.toMillis(), delay.toMillis(), 1);
        return new GroupDriver(broker, "patient")
                .create(
                        SubscriptionGroupConfig.builder("patient")
                                .groupRetryPolicy(policy)
                                .build());
    }

    private void fail(GroupDriver group, int times, int level) {
        for (int i = 0; i < times; i++) {
            group.sendBack(message, level);
        }
    }

    private static void awaitWaitingAndReady(GroupDriver group, long waiting, long ready) {
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(
                        () -> {
                            Lag lag = group.report().total();
                            assertEquals(OptionalLong.of(waiting), lag.waitingRetries());
                            assertEquals(ready, lag.ready());
                        });
    }

    private long status(String row) {
        return Long.parseLong(broker.status().get(row));
    }
}
