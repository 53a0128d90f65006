package io.apogeemq.witness;

import java.util.Set;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;

/** The calls that Apache's exporter, dashboards and Connect make through the peer's libraries, at one broker. */
final class ProgramScenarios {
    private static final String TOPIC = "shop-topic";
    private static final String GROUP = "shop-group";
    private static final String TOOLS = "TOOLS_CONSUMER";
    private static final long TIMEOUT_MILLIS = 20_000;

    private ProgramScenarios() {}

    /** Leaves an application running for the tools to look at. */
    static String shop(Bench bench) throws Exception {
        bench.withFixedNames("shop-").newTopic(1);
        sendAndConsume(bench, TOPIC, GROUP);
        // Apache's tools call a group offline until its first commit, which can take ten seconds.
        DefaultMQAdminExt admin = bench.admin();
        Expect.success(() -> admin.examineConsumeStats(GROUP));
        return "";
    }

    static String exporter(Bench bench) throws Exception {
        DefaultMQAdminExt admin = bench.admin();
        watch(admin);
        // It takes the age of a backlog from its first message.
        return firstMessage(bench).getKeys();
    }

    static String dashboard(Bench bench) throws Exception {
        DefaultMQAdminExt admin = bench.admin();
        String broker = brokerOf(admin);
        watch(admin);
        var topics = admin.getAllTopicConfig(broker, TIMEOUT_MILLIS).getTopicConfigTable();
        admin.createAndUpdateTopicConfig(broker, topics.get(TOPIC));

        MessageExt message = firstMessage(bench);
        var found = admin.queryMessage(TOPIC, message.getKeys(), 64, 0, Long.MAX_VALUE);
        Expect.equal(1, found.getMessageList().size(), "messages by key");
        Expect.equal(
                message.getKeys(), admin.viewMessage(TOPIC, message.getMsgId()).getKeys(), "by id");
        var tracks = admin.messageTrackDetail(message);
        Expect.equal(1, tracks.size(), "tracks");
        Expect.equal(null, tracks.get(0).getExceptionDesc(), "the error of the track");
        var resent =
                admin.consumeMessageDirectly(GROUP, memberOf(admin), TOPIC, message.getMsgId());
        Expect.equal("CR_SUCCESS", resent.getConsumeResult().name(), "the resend");
        Expect.equal(1, admin.resetOffsetByTimestamp(TOPIC, GROUP, 0, true).size(), "reset queues");

        String topic = bench.newTopic(1);
        PushScenarios.send(bench.producer(), topic, 0, 1);
        admin.deleteTopicInBroker(Set.of(broker), topic);
        createGroup(admin, "trial");
        admin.deleteSubscriptionGroup(broker, "trial", true);
        return "";
    }

    /** Workers share their state through topics, which each reads with a group of its own. */
    static String connect(Bench bench) throws Exception {
        String topic = bench.withFixedNames("connector-config-").newTopic(1);
        createGroup(bench.admin(), "ConfigManage-worker");
        sendAndConsume(bench, topic, "ConfigManage-worker");
        return "";
    }

    private static void watch(DefaultMQAdminExt admin) throws Exception {
        String broker = brokerOf(admin);
        Expect.isTrue(admin.fetchAllTopicList().getTopicList().contains(TOPIC), "the topics");
        Expect.isTrue(admin.getBrokerConfig(broker).containsKey("brokerName"), "the settings");
        Expect.isTrue(
                admin.fetchBrokerRuntimeStats(broker).getTable().containsKey("putTps"),
                "the status");
        Expect.isTrue(
                admin.viewBrokerStatsData(broker, "TOPIC_PUT_NUMS", TOPIC).getStatsMinute() != null,
                "the rates");
        Expect.equal(1, admin.examineTopicStats(TOPIC).getOffsetTable().size(), "queues");
        Expect.isTrue(
                admin.queryTopicConsumeByWho(TOPIC).getGroupList().contains(GROUP), "the groups");
        Expect.equal(
                1,
                admin.examineConsumeStats(GROUP, TOPIC).getOffsetTable().size(),
                "queues with a lag");
        var member = admin.getConsumerRunningInfo(GROUP, memberOf(admin), false);
        Expect.isTrue(member.getStatusTable().containsKey(TOPIC), "the member's status");
        Expect.isTrue(
                admin.getAllProducerInfo(broker).getData().containsKey("shop-producers"),
                "the producers");
        Expect.equal(
                1,
                admin.examineProducerConnectionInfo("shop-producers", TOPIC)
                        .getConnectionSet()
                        .size(),
                "their connections");
    }

    @SuppressWarnings("deprecation") // the consumer that these programs use
    private static MessageExt firstMessage(Bench bench) throws Exception {
        var reader = bench.pullConsumer(TOOLS);
        var queue = reader.fetchSubscribeMessageQueues(TOPIC).iterator().next();
        var pulled = reader.pull(queue, "*", reader.searchOffset(queue, 0), 1);
        return pulled.getMsgFoundList().get(0);
    }

    /** Copies a listed group, since that class has another package in each release. */
    private static void createGroup(DefaultMQAdminExt admin, String name) throws Exception {
        String broker = brokerOf(admin);
        var group =
                admin.getAllSubscriptionGroup(broker, TIMEOUT_MILLIS)
                        .getSubscriptionGroupTable()
                        .get(GROUP);
        group.setGroupName(name);
        admin.createAndUpdateSubscriptionGroupConfig(broker, group);
    }

    private static void sendAndConsume(Bench bench, String topic, String group) throws Exception {
        Set<String> keys = PushScenarios.send(bench.producer(), topic, 0, 1);
        AccessScenarios.consume(bench, group, topic).awaitExactly(keys);
    }

    private static String brokerOf(DefaultMQAdminExt admin) throws Exception {
        var sets = admin.examineBrokerClusterInfo().getBrokerAddrTable().values();
        return sets.iterator().next().selectBrokerAddr();
    }

    private static String memberOf(DefaultMQAdminExt admin) throws Exception {
        var members = admin.examineConsumerConnectionInfo(GROUP).getConnectionSet();
        return members.iterator().next().getClientId();
    }
}
