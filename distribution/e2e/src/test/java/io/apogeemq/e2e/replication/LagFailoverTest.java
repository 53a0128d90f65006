package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.CloneGroupOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.store.replica.NextOffset;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lag and cloned offsets across a failover, in queues whose offsets pass 2^31. */
@Live
@GateOnly
class LagFailoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long BORDER = 1L << 31;
    private static final String[] SETTINGS = {
        "messageDelayLevel=1h",
        "mappedFileSizeTimerLog=" + AgedStore.TIMER_FILE_BYTES,
        "controllerHeartBeatTimeoutMills=60000"
    };

    @TempDir Path directory;

    @Test
    void theNextMasterReportsTheSameLag() throws IOException {
        try (BrokerGroup group = new BrokerGroup(directory);
                AdminClient admin = AdminClient.connect(group.nameServers())) {
            startAgedMasterAndSlave(group);
            Traffic traffic = new Traffic(group.nameServers());
            traffic.send(0, 3);
            failAll(group);
            await().atMost(PATIENCE)
                    .until(() -> lagOn("a", group, admin).waitingRetries().orElse(0) >= 3);
            traffic.send(3, 2);
            await().atMost(PATIENCE)
                    .until(() -> group.messages(group.member("a"), "Orders", 1) == BORDER + 4);
            String master = group.member("a").address();
            admin.backlog()
                    .reset(
                            master,
                            new ResetOffsetRequestHeader("Orders", "H", 0, BORDER + 2, -1, true));
            admin.backlog()
                    .cloneOffsets(
                            master, new CloneGroupOffsetRequestHeader("H", "G", "Orders", true));
            await().atMost(PATIENCE).until(() -> lagOn("b", group, admin).ready() == 2);
            assertEquals(OptionalLong.empty(), lagOn("b", group, admin).waitingRetries());

            group.stop("a");
            group.awaitMaster(group.member("b"), 0);

            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> lagOn("b", group, admin).waitingRetries().isPresent());
            Lag lag = lagOn("b", group, admin);
            long delayed = group.messages(group.member("b"), TopicName.SCHEDULE, 1) - (BORDER - 1);
            assertEquals(OptionalLong.of(delayed), lag.waitingRetries());
            assertEquals(2, lag.ready());
            assertEquals(0, lag.lost());
        }
    }

    /** The group has no retry topic, by which its brokers are found otherwise. */
    @Test
    void aSlaveAnswersForItsMissingMaster() {
        try (BrokerGroup group = new BrokerGroup(directory);
                AdminClient admin = AdminClient.connect(group.nameServers())) {
            String master = group.startMaster("a").address();
            group.admin("updateTopic", "-b", master, "-t", "Orders", "-r", "1", "-w", "1");
            group.admin("updateSubGroup", "-b", master, "-g", "G");
            admin.backlog()
                    .reset(master, new ResetOffsetRequestHeader("Orders", "G", 0, 0, -1, true));
            String slave = group.startSlave("b", 1).address();
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> admin.backlog().onBroker(slave, "G", "").size() == 1);

            group.stop("a");
            await().atMost(PATIENCE)
                    .until(
                            () ->
                                    admin.cluster().brokers().stream()
                                            .map(BrokerNode::address)
                                            .toList()
                                            .equals(List.of(slave)));

            assertEquals(1, admin.backlog().ofGroup("G").topics().size());
            assertEquals(1, admin.backlog().ofGroupInCluster("G", "Cluster").topics().size());
            assertEquals(1, admin.groups().progressInCluster("G", "Cluster").offsetTable().size());
        }
    }

    private static void startAgedMasterAndSlave(BrokerGroup group) throws IOException {
        String address = group.start("a", SETTINGS).address();
        group.admin("updateTopic", "-b", address, "-t", "Orders", "-r", "1", "-w", "1");
        group.admin("updateSubGroup", "-b", address, "-g", "H");
        group.stop("a");
        AgedStore.age(
                group.config("a", SETTINGS),
                BORDER,
                List.of(
                        new NextOffset("Orders", 0, BORDER - 1),
                        new NextOffset(TopicName.SCHEDULE, 0, BORDER - 1)));
        group.startElected("a", SETTINGS);
        await().atMost(PATIENCE)
                .untilAsserted(
                        () ->
                                group.admin(
                                        "electMaster",
                                        "-a",
                                        group.controllerAddress(),
                                        "-b",
                                        "1",
                                        "-bn",
                                        "group",
                                        "-c",
                                        "Cluster"));
        group.awaitMaster(group.member("a"), 0);
        group.startElected("b", SETTINGS);
        group.awaitSuccessor(group.member("a"));
    }

    private static void failAll(BrokerGroup group) {
        try (PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(group.nameServers())
                        .group("G")
                        .subscribe("Orders")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(message -> ConsumeResult.RETRY_LATER)
                        .build()) {
            await(consumer.group())
                    .atMost(PATIENCE)
                    .until(
                            () ->
                                    group.messages(group.member("a"), TopicName.SCHEDULE, 1)
                                            >= BORDER + 2);
        }
    }

    private static Lag lagOn(String member, BrokerGroup group, AdminClient admin) {
        return Lag.sum(
                admin.backlog().onBroker(group.member(member).address(), "G", "").stream()
                        .map(TopicLag::lag));
    }
}
