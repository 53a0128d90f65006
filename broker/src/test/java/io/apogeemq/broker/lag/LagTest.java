package io.apogeemq.broker.lag;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.admin.GetConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.admin.QueueTimeSpan;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import io.apogeemq.remoting.protocol.lag.OffsetMoves;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.store.RefusingFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The lag that a running broker reports, whatever has happened to the group or its topic. */
@Live
class LagTest {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final String EVERY_HOUR =
            String.join(";", IntStream.range(0, 24).mapToObj(Integer::toString).toList());

    @TempDir Path directory;
    private BrokerFixture broker;
    private GroupDriver group;

    /** Forecasts must not depend on how full the machine's disk is. */
    private static final class EmptyDisk extends RefusingFiles {
        @Override
        public long totalBytes(Path path) {
            return 1L << 40;
        }

        @Override
        public long usableBytes(Path path) {
            return 1L << 40;
        }
    }

    @BeforeEach
    void start() {
        broker =
                new BrokerFixture(
                        store ->
                                store.toBuilder().checkpointInterval(Duration.ofMillis(50)).build(),
                        new EmptyDisk(),
                        directory,
                        "mappedFileSizeCommitLog=" + (1 << 20),
                        "deleteWhen=" + EVERY_HOUR,
                        "cleanResourceInterval=100",
                        "deleteCommitLogFilesInterval=0");
        broker.createTopic("T", 2, 6);
        group = new GroupDriver(broker, "CG").create();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void tellsReadyFromInFlightWhileTheGroupHasMembers() {
        group.join(MessageModel.CLUSTERING, "T", "*");
        group.fill("T", 0, 5);
        group.fill("T", 1, 3);
        group.commit("T", 0, 1);
        broker.pull("T", 0, 1);

        Lag online = group.in("T").lag();
        group.leave();
        Lag offline = group.in("T").lag();

        assertEquals(List.of(3L, 4L), List.of(online.ready(), online.inFlight()));
        assertEquals(List.of(7L, 0L), List.of(offline.ready(), offline.inFlight()));
        assertEquals(7, behindForApache());
    }

    @Test
    void aGroupThatHasConsumedEverythingHasNoLag() {
        group.fill("T", 0, 2);
        group.commit("T", 0, 2);

        assertEquals(Lag.NONE, group.report().total());
    }

    @Test
    void hasAnAgeAfterAClockThatWasAhead() {
        broker.skip(Duration.ofHours(8));
        group.fill("T", 0, 1);
        broker.skip(Duration.ofHours(-8));
        group.fill("T", 0, 10);
        for (int i = 0; i < 4; i++) { // one large jump would be a second correction
            broker.skip(Duration.ofMinutes(22));
            group.fill("T", 0, 1);
        }

        for (int offset : new int[] {0, 5}) {
            group.commit("T", 0, offset);
            assertEquals(1, group.in("T").lag().oldestAgeMillis().orElseThrow() / HOUR);
            byte[] spans =
                    broker.call(
                                    RequestCode.QUERY_CONSUME_TIME_SPAN,
                                    out -> Map.of("topic", "T", "group", "CG").forEach(out::put))
                            .body();
            assertEquals(
                    1,
                    WireJson.object(spans)
                                    .arrayOrEmpty("consumeTimeSpanSet")
                                    .toObjects(QueueTimeSpan.class)
                                    .get(0)
                                    .delayMillis()
                            / HOUR);
        }
    }

    @Test
    void knowsTheOldestMessageOfAnOfflineGroupAfterARestart() {
        group.fill("T", 0, 1);
        broker.skip(Duration.ofHours(5));
        group.fill("T", 1, 1);
        broker.skip(Duration.ofHours(2));
        group.fill("T", 0, 1);
        group.commit("T", 0, 1);

        broker.restartAfter(Duration.ofHours(1));

        Lag lag = group.report().total();
        assertEquals(2, lag.ready());
        assertEquals(3, lag.oldestAgeMillis().orElseThrow() / HOUR);
    }

    @Test
    void warnsBeforeRetentionTakesMessagesAndCountsThemAfterwards() {
        group.fill("T", 0, 3);
        group.commit("T", 0, 1);
        broker.skip(Duration.ofHours(70));
        assertEquals(
                72 * HOUR,
                group.in("T").lag().retentionMillis().orElseThrow(),
                "the newest file stays");
        broker.createTopic("Bulk", 1, 6);
        for (int i = 0; i < 3; i++) {
            broker.send("Bulk", 0, "", new byte[500_000]);
        }

        assertEquals(1, group.in("T").lag().retentionMillis().orElseThrow() / HOUR);

        broker.skip(Duration.ofHours(70));
        group.fill("T", 0, 1);
        broker.skip(Duration.ofHours(3));
        await().atMost(Duration.ofSeconds(60)).until(() -> group.in("T").lag().lost() == 2);
        assertEquals(1, group.in("T").lag().behind());
        assertEquals(3, group.in("T").lag().oldestAgeMillis().orElseThrow() / HOUR);
        assertEquals(1, behindForApache());
        var skip = new ResetOffsetRequestHeader("T", "CG", 0, -1, -1, true);
        OffsetMove move =
                OffsetMoves.fromJson(group.ask(RequestCode.PREVIEW_RESET_OFFSET, skip))
                        .moves()
                        .get(0);
        assertEquals(
                List.of(OptionalLong.of(1), OptionalLong.of(1)),
                List.of(move.from(), move.skipped()));
    }

    @Test
    void keepsMessagesOfRemovedQueuesApart() {
        group.fill("T", 0, 1);
        group.fill("T", 1, 4);
        group.commit("T", 1, 1);

        broker.createTopic("T", 1, 6);

        TopicLag shrunk = group.in("T");
        assertEquals(1, shrunk.queues().size());
        assertEquals(1, shrunk.lag().behind());
        assertEquals(3, shrunk.lag().unreadable());
    }

    @Test
    void aTopicThatIsCreatedAgainHasLostNothing() {
        group.fill("T", 0, 4);
        group.commit("T", 0, 1);

        group.ask(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("T"));
        assertEquals(List.of(), group.report().topics());
        broker.createTopic("T", 1, 6);
        broker.send("T", 0);

        await().atMost(Duration.ofSeconds(60)).until(() -> group.in("T").lag().behind() == 1);
        assertEquals(0, group.in("T").lag().lost());
    }

    @Test
    void estimatesTheTimeToCatchUpAndTakesNoResetForProgress() {
        group.fill("T", 0, 20);
        group.commit("T", 0, 0);
        group.in("T");

        broker.skip(Duration.ofSeconds(6));
        assertEquals(OptionalLong.of(Lag.NEVER), group.in("T").lag().catchUpMillis());

        group.commit("T", 0, 4);
        long estimate = group.in("T").lag().catchUpMillis().orElseThrow();
        assertTrue(estimate >= 20_000 && estimate < HOUR, "estimate " + estimate);

        group.ask(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                new ResetOffsetRequestHeader("T", "CG", 0, 10, -1, true));
        group.in("T");
        broker.skip(Duration.ofSeconds(6));
        assertEquals(OptionalLong.of(Lag.NEVER), group.in("T").lag().catchUpMillis());
    }

    @Test
    void countsAsConsumedWhatIsCommittedAndHasNotFailed() {
        group.commit("T", 0, 0);
        group.in("T");
        group.fill("T", 0, 8);
        MessageExt failed = broker.pull("T", 0, 0).messages().get(0);
        broker.skip(Duration.ofSeconds(6));
        assertEquals(0, group.in("T").throughput().orElseThrow().consumedTps(), "only pulled");

        group.sendBack(failed, 0);
        group.commit("T", 0, 5);

        Throughput now = group.in("T").throughput().orElseThrow();
        assertEquals(4.0 / 8, now.consumedTps() / now.inTps(), 1e-9);
    }

    @Test
    void marksFiltersAndBroadcasting() {
        group.fill("T", 0, 1);
        var everybody = new GroupDriver(broker, "everybody").create();

        group.join(MessageModel.CLUSTERING, "T", "paid");
        everybody.join(MessageModel.BROADCASTING, "T", "*");

        assertTrue(group.in("T").isFiltered());
        assertFalse(group.in("T").isBroadcasting());
        assertFalse(everybody.in("T").isFiltered());
        assertTrue(everybody.in("T").isBroadcasting());
        assertEquals(OptionalLong.empty(), everybody.in("T").lag().retentionMillis());
    }

    @Test
    void showsNoLagFromATurnToBroadcastingUntilTheOffsetsAreSharedAgain() {
        group.fill("T", 0, 5);
        group.commit("T", 0, 2);

        group.join(MessageModel.BROADCASTING, "T", "paid");
        assertLagEverywhere(0);
        group.leave();
        assertLagEverywhere(0);
        assertEquals(2, group.in("T").queues().get(0).progress().consumerOffset());

        group.join(MessageModel.CLUSTERING, "T", "*");
        assertLagEverywhere(3);
        group.leave();
        assertLagEverywhere(3);

        group.join(MessageModel.BROADCASTING, "T", "*");
        group.leave();
        group.commit("T", 0, 3);
        assertLagEverywhere(2);
    }

    private void assertLagEverywhere(long expected) {
        CommandHeader named = out -> out.put("consumerGroup", "CG");
        var forApache =
                WireJson.read(group.ask(RequestCode.GET_CONSUME_STATS, named), ConsumeStats.class);
        assertEquals(
                expected,
                forApache.offsetTable().values().stream().mapToLong(it -> it.behind()).sum());
        assertEquals(expected, group.report().total().behind());
        assertEquals(expected, group.report().totalByOffsets().behind());
    }

    @Test
    void listsEachGroupAndTopicOnceAcrossPages() {
        List<String> expected = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            for (String topic : List.of("U", "V", "W")) {
                broker.createTopic(topic, topic.equals("W") ? 2_100 : 700, 6);
                new GroupDriver(broker, name).commit(topic, 0, 0);
                expected.add(name + topic);
            }
        }

        List<String> listed = new ArrayList<>();
        GetLagRequestHeader next = GetLagRequestHeader.of("", "");
        int pages = 0;
        for (boolean isComplete = false; !isComplete; pages++) {
            LagReport page = group.report(next);
            page.topics().forEach(row -> listed.add(row.group() + row.topic()));
            next = next.after(page.topics().get(page.topics().size() - 1));
            isComplete = page.isComplete();
        }

        assertEquals(expected, listed);
        assertEquals(6, pages);
    }

    /** As RocketMQ's tools compute it. */
    private long behindForApache() {
        byte[] body =
                group.ask(
                        RequestCode.GET_CONSUME_STATS,
                        new GetConsumeStatsRequestHeader("CG", "T", ""));
        return WireJson.read(body, ConsumeStats.class).offsetTable().values().stream()
                .mapToLong(queue -> queue.brokerOffset() - queue.consumerOffset())
                .sum();
    }
}
