package io.apogeemq.broker;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeMessageDirectlyRequestHeader;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.admin.GetBrokerConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.admin.GetConsumeStatsRequestHeader;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import io.apogeemq.remoting.protocol.admin.ViewBrokerStatsDataRequestHeader;
import io.apogeemq.remoting.protocol.group.DeleteSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GetAllSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.group.GroupHeader;
import io.apogeemq.remoting.protocol.group.GroupList;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.namesrv.KvTable;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests of tools, compared with RocketMQ's recorded answers. */
@Live
class AdminRequestsTest {
    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void hasTheRowsThatClusterListPrints() {
        Answer answer = broker.call(RecordedFrames.request("115-admin-broker-runtime"));

        Map<String, String> rows = WireJson.read(answer.body(), KvTable.class).table();
        for (String row :
                List.of(
                        "brokerVersionDesc",
                        "putTps",
                        "getTransferredTps",
                        "sendThreadPoolQueueSize",
                        "pullThreadPoolQueueSize",
                        "ackThreadPoolQueueSize",
                        "sendThreadPoolQueueHeadWaitTimeMills",
                        "pullThreadPoolQueueHeadWaitTimeMills",
                        "msgPutTotalYesterdayMorning",
                        "msgPutTotalTodayMorning",
                        "msgPutTotalTodayNow",
                        "msgGetTotalTodayNow",
                        "earliestMessageTimeStamp",
                        "commitLogDiskRatio",
                        "pageCacheLockTimeMills",
                        "brokerActive",
                        "timerReadBehind",
                        "timerOffsetBehind",
                        "timerCongestNum",
                        "timerEnqueueTps",
                        "timerDequeueTps")) {
            assertTrue(rows.containsKey(row), row);
        }
        assertEquals(3, rows.get("putTps").split(" ").length);
        assertTrue(Double.parseDouble(rows.get("commitLogDiskRatio")) < 1.0);
    }

    @Test
    void showsSettingsAsSortedLines() {
        Answer answer = broker.call(RecordedFrames.request("116-admin-get-broker-config"));

        assertEquals("brk-a", PropertiesText.read(answer.body()).get("brokerName"));
        assertTrue(answer.fields().get("version").contains("\"counter\":0"));
    }

    @Test
    void showsSizesAndDurationsInTheUnitOfTheirKeyAndNeverTooShort() {
        configure("fileReservedTime=7d\nmaxMessageSize=2m\ntimerMaxDelaySec=1500ms\n");

        Answer answer = broker.call(RecordedFrames.request("116-admin-get-broker-config"));

        Map<String, String> shown = PropertiesText.read(answer.body());
        assertEquals("168", shown.get("fileReservedTime"));
        assertEquals("2097152", shown.get("maxMessageSize"));
        assertEquals("2", shown.get("timerMaxDelaySec"));
        assertEquals("timerMaxDelaySec=1500ms\n", answer.fields().get("exact"));
    }

    @Test
    void changesASettingWhileItRuns() {
        Answer answer = configure("autoCreateSubscriptionGroup=false\n");

        assertEquals(0, answer.code());
        assertEquals(
                ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, commit("newcomer", "T", 0, 0).code());
    }

    @Test
    void rejectsUnknownAndForbiddenSettings() {
        assertEquals(ResponseCode.INVALID_PARAMETER, configure("autoCreateTopicsEnable=1").code());

        Answer denied =
                broker.call(RecordedFrames.request("119-admin-update-broker-config-denied"));
        RemotingCommand peers = RecordedFrames.response("119-admin-update-broker-config-denied");
        assertEquals(peers.code(), denied.code());
        assertEquals(peers.remark(), denied.remark());
    }

    @Test
    void createsShowsAndDeletesAGroup() {
        Answer created = broker.call(RecordedFrames.request("104-admin-update-subgroup"));
        assertEquals(0, created.code());

        Answer shown = show("AdmGroup");
        assertEquals("AdmGroup", SubscriptionGroupConfigJson.fromJson(shown.body()).groupName());
        broker.restart();
        assertEquals(0, show("AdmGroup").code());

        Answer deleted =
                broker.call(
                        RequestCode.DELETE_SUBSCRIPTIONGROUP,
                        new DeleteSubscriptionGroupRequestHeader("AdmGroup", true));
        assertEquals(0, deleted.code());
        assertEquals(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, show("AdmGroup").code());
    }

    @Test
    void keepsTheSettingsOfAGroupThatAnOlderToolOmits() {
        String whole =
                """
                {"groupName":"G","consumeMessageOrderly":true,"consumeTimeoutMinute":3,
                 "groupRetryPolicy":{"type":"EXPONENTIAL"},"subscriptionDataSet":[{"topic":"T"}]}""";
        String form = "{\"groupName\":\"G\",\"retryMaxTimes\":5}";
        int one = RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP;
        int list = RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST;
        var kept =
                saveGroup(one, whole).toBuilder()
                        .retryMaxTimes(5)
                        .subscriptionDataSet(List.of())
                        .build();

        assertEquals(kept, saveGroup(one, form));
        saveGroup(one, whole);
        assertEquals(kept, saveGroup(list, "{\"groupConfigList\":[" + form + "]}"));

        var defaults = SubscriptionGroupConfig.named("G");
        assertEquals(
                defaults,
                saveGroup(one, WireJson.text(SubscriptionGroupConfigJson.body(defaults))));
    }

    private SubscriptionGroupConfig saveGroup(int code, String json) {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        assertEquals(
                0, broker.call(RemotingCommand.request(code, CommandHeader.EMPTY, body)).code());
        return SubscriptionGroupConfigJson.fromJson(show("G").body());
    }

    @Test
    void rejectsGroupNamesThatAreNoFileNames() {
        byte[] body = "{\"groupName\":\"../G\"}".getBytes(StandardCharsets.UTF_8);

        Answer answer =
                broker.call(
                        RemotingCommand.request(
                                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                                CommandHeader.EMPTY,
                                body));

        assertEquals(ResponseCode.INVALID_PARAMETER, answer.code());
    }

    @Test
    void returnsGroupsPageByPage() {
        Answer all = broker.call(RecordedFrames.request("105-admin-get-all-subgroups"));
        int total = (int) all.number("totalGroupNum");

        Answer page =
                broker.call(
                        RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG,
                        new GetAllSubscriptionGroupRequestHeader(total - 2, 10, ""));

        assertEquals(total, SubscriptionGroupTable.fromJson(all.body()).groups().size());
        assertEquals(2, SubscriptionGroupTable.fromJson(page.body()).groups().size());
        assertEquals(total, page.number("totalGroupNum"));
    }

    @Test
    void showsConnectedClientsWithTheFieldsOfRocketMq() {
        broker.call(RecordedFrames.request("009-j540-heartbeat-consumer"));
        broker.call(RecordedFrames.request("008-j540-heartbeat-producer"));

        Answer producers = broker.call(RequestCode.GET_ALL_PRODUCER_INFO, CommandHeader.EMPTY);

        byte[] peers = RecordedFrames.response("111-admin-all-producers").bodyBytes();
        for (String name :
                List.of("data", "clientId", "language", "lastUpdateTimestamp", "remoteIP")) {
            assertTrue(RecordedFrames.memberNames(peers).contains(name), name);
            assertTrue(RecordedFrames.memberNames(producers.body()).contains(name), name);
        }
    }

    @Test
    void reportsADisconnectedGroupLikeRocketMq() {
        Answer answer =
                broker.call(RecordedFrames.request("109-admin-consumer-connection-offline"));

        RemotingCommand peers = RecordedFrames.response("109-admin-consumer-connection-offline");
        assertEquals(peers.code(), answer.code());
        assertEquals(peers.remark(), answer.remark());
        assertEquals(
                "the producer group[PGH] not exist",
                broker.call(RecordedFrames.request("110-admin-producer-connection")).remark());
    }

    @Test
    void showsTheProgressOfAGroup() {
        sendAndWait("HoldTopic", 3);
        commit("CGH", "HoldTopic", 0, 2);

        Answer answer = broker.call(RecordedFrames.request("107-admin-consume-stats"));

        var rows = WireJson.read(answer.body(), ConsumeStats.class).offsetTable();
        var first = rows.get(new MessageQueue("HoldTopic", "brk-a", 0));
        assertEquals(3, first.brokerOffset());
        assertEquals(2, first.consumerOffset());
        assertTrue(first.lastTimestamp() > 0);
        assertEquals(
                RecordedFrames.memberNames(
                        RecordedFrames.response("107-admin-consume-stats").bodyBytes()),
                RecordedFrames.memberNames(answer.body()));
    }

    /** Tools show the difference between both offsets as messages in flight. */
    @Test
    void neverReportsAPullOffsetBelowTheConsumedOne() {
        sendAndWait("T", 3);
        broker.pull("T", 0, 0);
        commit("CG", "T", 0, 2);

        assertEquals(2, progress("CG").pullOffset());
        broker.pull("T", 0, 2);
        assertEquals(3, progress("CG").pullOffset());
    }

    @Test
    void keepsAutoCreatedGroupsWithOffsetsAcrossARestart() {
        sendAndWait("T", 1); // pulls as CG
        commit("used", "T", 0, 1);
        assertEquals(0, show("CG").code());

        broker.restart();

        assertEquals(0, show("used").code());
        assertEquals(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, show("CG").code());
    }

    private QueueProgress progress(String group) {
        Answer answer =
                broker.call(
                        RequestCode.GET_CONSUME_STATS,
                        new GetConsumeStatsRequestHeader(group, "T", ""));
        return WireJson.read(answer.body(), ConsumeStats.class)
                .offsetTable()
                .get(new MessageQueue("T", "brk-a", 0));
    }

    @Test
    void rejectsListingMoreProgressThanAResponseHolds() {
        sendAndWait("T", 1);
        broker.createTopic("T", 65_536, 6);
        commit("one", "T", 0, 1);
        commit("two", "T", 0, 1);
        commit("three", "T", 0, 1);

        Answer all =
                broker.call(
                        RequestCode.GET_BROKER_CONSUME_STATS,
                        new GetBrokerConsumeStatsRequestHeader(false));

        assertEquals(ResponseCode.SYSTEM_ERROR, all.code());
        assertTrue(all.remark().contains("consumerProgress"), all.remark());
        assertEquals(1, progress("one").consumerOffset());
    }

    @Test
    void listsGroupsOfATopicAndTopicsOfAGroup() {
        sendAndWait("T", 1);
        commit("offline", "T", 0, 1);

        Answer groups = broker.call(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, new TopicHeader("T"));
        Answer topics =
                broker.call(RequestCode.QUERY_TOPICS_BY_CONSUMER, new GroupHeader("offline"));

        assertEquals(List.of("offline"), WireJson.read(groups.body(), GroupList.class).groupList());
        assertEquals(List.of("T"), WireJson.read(topics.body(), TopicList.class).topicList());
        assertEquals(broker.address(), WireJson.read(topics.body(), TopicList.class).brokerAddr());
    }

    @Test
    void aQueryIsNotProgress() {
        sendAndWait("T", 1);

        broker.call(
                RequestCode.GET_CONSUME_STATS, new GetConsumeStatsRequestHeader("asked", "T", ""));

        Answer groups = broker.call(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, new TopicHeader("T"));
        assertFalse(WireJson.read(groups.body(), GroupList.class).groupList().contains("asked"));
    }

    @Test
    void showsStatisticsOfATopicThatWasSentTo() {
        sendAndWait("T", 2);

        Answer known = viewStats("TOPIC_PUT_NUMS", "T");
        Answer unknown = viewStats("TOPIC_PUT_NUMS", "other");

        assertEquals(
                RecordedFrames.memberNames(
                        RecordedFrames.response("114-admin-view-stats").bodyBytes()),
                RecordedFrames.memberNames(known.body()));
        assertEquals(ResponseCode.SYSTEM_ERROR, unknown.code());
        assertEquals("The stats <TOPIC_PUT_NUMS> <other> not exist", unknown.remark());
    }

    @Test
    void findsAMessageOnlyWhereOneStarts() {
        sendAndWait("T", 2);

        long at = broker.pull("T", 0, 0).messages().get(0).physicalOffset();
        assertEquals("T", RecordDecoder.decode(ByteBuffer.wrap(view(at).body())).topic());
        MessageExt state = RecordDecoder.decode(ByteBuffer.wrap(view(0).body()));
        assertEquals(TopicName.BROKER_STATE, state.topic());
        assertArrayEquals(new byte[state.body().length], state.body(), "tables are not shown");
        for (long garbage : new long[] {7, -1, 99_999_999, Long.MAX_VALUE, Long.MIN_VALUE}) {
            Answer answer = view(garbage);
            assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
            assertTrue(
                    answer.remark().startsWith("look message by offset failed"), answer.remark());
        }
    }

    @Test
    void relaysARequestToTheClientAndItsResponseBack() {
        byte[] info = "{\"jstack\":\"x\"}".getBytes(StandardCharsets.UTF_8);
        ProcessorTable answering =
                ProcessorTable.builder()
                        .on(
                                RequestCode.GET_CONSUMER_RUNNING_INFO,
                                (request, reply) ->
                                        reply.send(RemotingCommand.response(0, null, null, info)))
                        .on(
                                RequestCode.CONSUME_MESSAGE_DIRECTLY,
                                (request, reply) ->
                                        reply.send(
                                                RemotingCommand.response(
                                                        0, null, null, request.bodyBytes())))
                        .build();
        sendAndWait("T", 1);
        try (RemotingClient consumer =
                new RemotingClient(
                        ClientConfig.DEFAULT, broker.loops(), answering, ConnectionListener.NONE)) {
            BrokerFixture.get(
                            consumer.call(
                                    broker.address(),
                                    RecordedFrames.request("009-j540-heartbeat-consumer"),
                                    Duration.ofSeconds(10)))
                    .release();

            long at = broker.pull("T", 0, 0).messages().get(0).physicalOffset();
            Answer running = runningInfo("192.0.2.2@push");
            Answer consumed =
                    broker.call(
                            RequestCode.CONSUME_MESSAGE_DIRECTLY,
                            new ConsumeMessageDirectlyRequestHeader(
                                    "CG_goldenJ5",
                                    "192.0.2.2@push",
                                    MessageId.text(new byte[] {127, 0, 0, 1}, 10911, at),
                                    "",
                                    "T",
                                    0,
                                    0));

            assertArrayEquals(info, running.body());
            assertArrayEquals(view(at).body(), consumed.body());
        }
    }

    @Test
    void reportsADisconnectedClient() {
        Answer answer = runningInfo("nobody");

        assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
        assertEquals("The Consumer <CG_goldenJ5> <nobody> not online", answer.remark());
    }

    private void sendAndWait(String topic, int messages) {
        broker.createTopic(topic, 4, 6);
        for (int i = 0; i < messages; i++) {
            assertEquals(0, broker.send(topic, 0).code());
        }
        await().until(() -> broker.pull(topic, 0, messages - 1).code() == 0);
    }

    @Test
    void rejectsARemoteRetentionThatWouldDeleteNearlyAllMessages() {
        Answer refused = configure("fileReservedTime=0\n");
        Answer taken = configure("fileReservedTime=1\n");

        assertEquals(ResponseCode.INVALID_PARAMETER, refused.code());
        assertTrue(refused.remark().contains("would delete nearly all messages"), refused.remark());
        assertEquals(ResponseCode.SUCCESS, taken.code(), taken.remark());
    }

    @Test
    void changesTheLimitsOfSendsAndPullsAtOnce() {
        sendAndWait("T", 3);
        byte[] large = new byte[2 * BrokerFixture.MAX_MESSAGE_BYTES];

        assertEquals(0, configure("maxMessageSize=2m\nmaxTransferCountOnMessageInMemory=2").code());
        assertEquals(0, broker.send("T", 0, "", large).code());
        assertEquals(2, broker.pull("T", 0, 0).messages().size());

        assertEquals(0, configure("maxMessageSize=1k").code());
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, broker.send("T", 0, "", new byte[2000]).code());
        assertArrayEquals(large, broker.pullStored("T", 0, 3).messages().get(0).body());
    }

    private Answer configure(String lines) {
        return broker.call(
                RemotingCommand.request(
                        RequestCode.UPDATE_BROKER_CONFIG,
                        CommandHeader.EMPTY,
                        lines.getBytes(StandardCharsets.UTF_8)));
    }

    private Answer commit(String group, String topic, int queueId, long offset) {
        return broker.call(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader(group, topic, queueId, offset));
    }

    private Answer show(String group) {
        return broker.call(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, new GroupHeader(group));
    }

    private Answer view(long physicalOffset) {
        return broker.call(
                RequestCode.VIEW_MESSAGE_BY_ID, new ViewMessageRequestHeader("", physicalOffset));
    }

    private Answer viewStats(String name, String key) {
        return broker.call(
                RequestCode.VIEW_BROKER_STATS_DATA,
                new ViewBrokerStatsDataRequestHeader(name, key));
    }

    private Answer runningInfo(String clientId) {
        return broker.call(
                RequestCode.GET_CONSUMER_RUNNING_INFO,
                new GetConsumerRunningInfoRequestHeader("CG_goldenJ5", clientId, false));
    }
}
