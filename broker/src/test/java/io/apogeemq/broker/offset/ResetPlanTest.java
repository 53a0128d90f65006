package io.apogeemq.broker.offset;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.lag.GroupDriver;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.admin.SkipMessageRequestHeader;
import io.apogeemq.remoting.protocol.lag.CloneGroupOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.OffsetMoves;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Resets, clones and their previews on a running broker. */
@Live
class ResetPlanTest {
    private static final int RESET = RequestCode.INVOKE_BROKER_TO_RESET_OFFSET;
    private static final int CLONE = RequestCode.CLONE_GROUP_OFFSET;

    @TempDir Path directory;
    private BrokerFixture broker;
    private GroupDriver group;
    private GroupDriver source;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 3, 6);
        group = new GroupDriver(broker, "CG").create();
        source = new GroupDriver(broker, "source").create();
        for (int queueId = 0; queueId < 3; queueId++) {
            group.fill("T", queueId, 5);
        }
        group.commit("T", 0, 1);
        group.commit("T", 1, 4);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aPreviewChangesNothingAndSaysWhatTheResetDoes() {
        var toTheEnd = new ResetOffsetRequestHeader("T", "CG", -1, -1, -1, true);

        List<String> preview = moves(RequestCode.PREVIEW_RESET_OFFSET, toTheEnd);

        assertEquals(List.of("T0 1>5 +4 -0", "T1 4>5 +1 -0", "T2 ?>5 +5 -0"), preview);
        assertEquals(List.of(1L, 4L, 0L), offsets());
        assertEquals(preview, moves(RESET, toTheEnd));
        assertEquals(List.of(5L, 5L, 5L), offsets());
    }

    @Test
    void aSkipIsRefusedOnceTheGroupHasMoved() {
        var skip = new SkipMessageRequestHeader("T", "CG", 0, 1, 1);

        assertEquals(List.of("T0 1>2 +1 -0"), moves(RequestCode.SKIP_MESSAGE, skip));

        assertEquals(
                ResponseCode.ILLEGAL_OPERATION, broker.call(RequestCode.SKIP_MESSAGE, skip).code());
        assertEquals(List.of(2L, 4L, 0L), offsets());
    }

    @Test
    void aSkipDoesNotUndoAResetThatAStuckConsumerHasNotFollowed() {
        moves(RESET, new ResetOffsetRequestHeader("T", "CG", 1, 0, -1, true));
        var skip = new SkipMessageRequestHeader("T", "CG", 1, 4, 0);

        assertEquals(
                ResponseCode.ILLEGAL_OPERATION, broker.call(RequestCode.SKIP_MESSAGE, skip).code());
        assertEquals(List.of(1L, 0L, 0L), offsets());
    }

    @Test
    void withoutForceAGroupOnlyGoesBack() {
        assertEquals(
                List.of("T0 1>1 +0 -0"),
                moves(RESET, new ResetOffsetRequestHeader("T", "CG", 0, -1, -1, false)));
        assertEquals(
                List.of("T1 4>0 +0 -4"),
                moves(RESET, new ResetOffsetRequestHeader("T", "CG", 1, -1, 0, false)));
        assertEquals(List.of(1L, 0L, 0L), offsets());
    }

    @Test
    void doesNotGuessWhatBroadcastingMembersSkip() {
        group.join(MessageModel.BROADCASTING, "T", "*");

        assertEquals(
                List.of("T0 ?>3 +? -?"),
                moves(RESET, new ResetOffsetRequestHeader("T", "CG", 0, 3, -1, false)));
    }

    @Test
    void setsTheOffsetOfAQueueThatIsNotReadableYet() {
        group.ask(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        "T", "TBW102", 1, 3, 0, "SINGLE_TAG", 0, false, "", true));

        moves(RESET, new ResetOffsetRequestHeader("T", "CG", 2, 2, -1, true));

        broker.createTopic("T", 3, 6);
        assertEquals(List.of(1L, 4L, 2L), offsets());
    }

    @Test
    void aCloneMovesInBothDirectionsAndOutlastsARestart() {
        source.commit("T", 0, 3);
        source.commit("T", 1, 2);
        var clone = new CloneGroupOffsetRequestHeader("source", "CG", "T", false);

        List<String> preview = moves(RequestCode.PREVIEW_CLONE_OFFSET, clone);

        assertEquals(List.of("T0 1>3 +2 -0", "T1 4>2 +0 -2"), preview);
        assertEquals(List.of(1L, 4L, 0L), offsets());
        assertEquals(preview, moves(CLONE, clone));
        broker.restart();
        assertEquals(List.of(3L, 2L, 0L), offsets());
        assertEquals(
                2,
                broker.pull("T", 1, 4).number("nextBeginOffset"),
                "a consumer that was away follows");
    }

    @Test
    void aCloneRedirectsAWaitingPull() {
        source.commit("T", 0, 2);
        CompletableFuture<Answer> waiting = broker.pullWaiting("T", 0, 5, 60_000, "*");
        await().atMost(Duration.ofSeconds(30)).until(() -> broker.parkedPulls() == 1);

        moves(CLONE, new CloneGroupOffsetRequestHeader("source", "CG", "T", false));

        assertEquals(ResponseCode.PULL_OFFSET_MOVED, BrokerFixture.get(waiting).code());
        assertEquals(2, BrokerFixture.get(waiting).number("nextBeginOffset"));
    }

    @Test
    void aCloneOfAllTopicsLeavesOutRetriesAndFormerSubscriptions() {
        for (String topic : List.of("Former", "%RETRY%source")) {
            broker.createTopic(topic, 1, 6);
            source.commit(topic, 0, 0);
        }
        source.commit("T", 0, 2);
        source.join(MessageModel.CLUSTERING, "T", "*");

        assertEquals(
                List.of("T0 1>2 +1 -0"),
                moves(CLONE, new CloneGroupOffsetRequestHeader("source", "CG", "", false)));
        assertEquals(
                List.of("Former0 ?>0 +0 -0", "T0 2>2 +0 -0"),
                moves(CLONE, new CloneGroupOffsetRequestHeader("source", "CG", "", true)));
    }

    @Test
    void aCloneCreatesItsDestinationAndItsPreviewDoesNot() {
        new GroupDriver(broker, "source").commit("T", 0, 2);
        var header = new CloneGroupOffsetRequestHeader("source", "next", "T", true);
        var reset = new ResetOffsetRequestHeader("T", "next", 0, 0, -1, true);

        moves(RequestCode.PREVIEW_CLONE_OFFSET, header);
        assertEquals(
                ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                broker.call(RequestCode.PREVIEW_RESET_OFFSET, reset).code());
        moves(CLONE, header);
        broker.restart();

        assertEquals(List.of("T0 2>0 +0 -2"), moves(RequestCode.PREVIEW_RESET_OFFSET, reset));
    }

    @Test
    void refusesClonesThatCannotBeMeant() {
        new GroupDriver(broker, "everybody").join(MessageModel.BROADCASTING, "T", "*");

        assertRefused(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "CG", "no.name", "T");
        assertRefused(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "nobody", "CG", "T");
        assertRefused(ResponseCode.TOPIC_NOT_EXIST, "source", "CG", "Nothing");
        assertRefused(ResponseCode.INVALID_PARAMETER, "CG", "CG", "T");
        assertRefused(ResponseCode.INVALID_PARAMETER, "everybody", "CG", "T");
    }

    private void assertRefused(int code, String from, String to, String topic) {
        var header = new CloneGroupOffsetRequestHeader(from, to, topic, true);
        assertEquals(code, broker.call(RequestCode.PREVIEW_CLONE_OFFSET, header).code());
        assertEquals(code, broker.call(CLONE, header).code());
    }

    /** Each as "queue from>to +skipped -repeated". */
    private List<String> moves(int code, CommandHeader header) {
        return OffsetMoves.fromJson(group.ask(code, header)).moves().stream()
                .map(
                        it ->
                                String.format(
                                        "%s%d %s>%d +%s -%s",
                                        it.queue().topic(),
                                        it.queue().queueId(),
                                        text(it.from()),
                                        it.offset(),
                                        text(it.skipped()),
                                        text(it.repeated())))
                .toList();
    }

    private static String text(OptionalLong number) {
        return number.isPresent() ? Long.toString(number.getAsLong()) : "?";
    }

    private List<Long> offsets() {
        return group.in("T").queues().stream()
                .map(queue -> queue.progress().consumerOffset())
                .toList();
    }
}
