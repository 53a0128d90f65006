package io.apogeemq.broker.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.flow.FlowCalls;
import io.apogeemq.broker.lag.GroupDriver;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.BrokerStatsData;
import io.apogeemq.remoting.protocol.admin.ViewBrokerStatsDataRequestHeader;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.group.DeleteSubscriptionGroupRequestHeader;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.Dismissal;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics of a running broker against what its clients have done. */
@Live
class BrokerMetricsTest {
    private static final String IN = "rocketmq_messages_in_total";
    private static final String LAG = "rocketmq_consumer_lag_messages";
    private static final String RPC = "rocketmq_rpc_latency_milliseconds";
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @TempDir Path directory;
    private BrokerFixture broker;
    private GroupDriver group;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 2, 6);
        group = new GroupDriver(broker, "CG").create();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void countsMessagesByTypeAndSize() {
        broker.send("T", 0, "", new byte[10]);
        broker.send("T", 0, "", new byte[2000]);
        broker.send("T", 1, "__SHARDINGKEY\1k\2");
        broker.send("T", 1, "DELAY\00118\2");
        broker.send("T", 1, "TIMER_DELAY_SEC\0013600\2");
        broker.awaitVisible("T", 0, 2);
        int pulledBytes = broker.pull("T", 0, 0).body().length;

        Samples now = scrape();

        assertEquals(2, now.value(IN, "topic=T", "message_type=normal", "is_system=false"));
        assertEquals(1, now.value(IN, "topic=T", "message_type=fifo"));
        assertEquals(2, now.value(IN, "topic=T", "message_type=delay"));
        assertEquals(pulledBytes, now.value("rocketmq_throughput_in_total", "message_type=normal"));
        var sizes =
                now.histogram("rocketmq_message_size", "message_type=normal").getClassicBuckets();
        assertEquals(
                List.of(1L, 1L, 0L),
                List.of(sizes.getCount(0), sizes.getCount(1), sizes.getCount(2)));
        assertEquals(2, now.value("rocketmq_messages_out_total", "topic=T", "consumer_group=CG"));
        assertEquals(pulledBytes, now.value("rocketmq_throughput_out_total", "topic=T"));
        Samples.await(broker.broker(), 1, "rocketmq_timer_enqueue_total", "topic=T");
        Samples.await(broker.broker(), 1, "rocketmq_timing_messages");
    }

    @Test
    void lagIsThatOfConsumerProgress() {
        group.join(MessageModel.CLUSTERING, "T", "*");
        group.fill("T", 0, 5);
        broker.skip(Duration.ofHours(2));
        group.fill("T", 1, 3);
        group.commit("T", 0, 1);
        broker.pull("T", 0, 1);
        broker.skip(Duration.ofHours(1));

        Samples now = scrape();

        Lag expected = group.in("T").lag();
        assertEquals(List.of(3L, 4L), List.of(expected.ready(), expected.inFlight()));
        assertEquals(7, now.value(LAG, "topic=T", "consumer_group=CG", "is_retry=false"));
        assertEquals(3, now.value("rocketmq_consumer_ready_messages", "topic=T"));
        assertEquals(4, now.value("rocketmq_consumer_inflight_messages", "topic=T"));
        assertEquals(3 * HOUR, now.value("rocketmq_consumer_lag_latency_milliseconds"), 600_000);
        assertEquals(HOUR, now.value("rocketmq_consumer_queueing_latency_milliseconds"), 600_000);
        assertEquals(
                1,
                now.value("rocketmq_consumer_connections", "consume_mode=push", "version=v5_4_0"));
    }

    @Test
    void anOfflineGroupHasLagAfterARestartAlsoByQueue() {
        group.fill("T", 0, 3);
        group.fill("T", 1, 1);
        group.commit("T", 0, 1);
        broker.restart();
        assertEquals(List.of(), scrape().values("apogee_queue_lag_messages"));

        configure("metricsPerQueue=true");

        assertEquals(3, scrape().value(LAG, "topic=T"));
        assertEquals(List.of(2.0, 1.0), scrape().values("apogee_queue_lag_messages"));
    }

    @Test
    void showsWhichLevelOfAPriorityTopicStarves() {
        broker.call(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        "P",
                        "TBW102",
                        2,
                        2,
                        6,
                        "SINGLE_TAG",
                        0,
                        false,
                        "+message.type=PRIORITY",
                        false));
        broker.send("P", 1, "_SYS_MSG_PRIORITY_\0010");
        broker.send("P", 0, "_SYS_MSG_PRIORITY_\0011");
        broker.awaitVisible("P", 1, 1);
        group.commit("P", 1, 1);
        broker.skip(Duration.ofHours(1));

        Samples now = scrape();

        assertEquals(2, now.value(IN, "topic=P", "message_type=priority"));
        assertEquals(List.of(1.0, 0.0), now.values("apogee_priority_lag_messages"));
        assertEquals(
                HOUR, now.value("apogee_priority_lag_latency_milliseconds", "priority=0"), 600_000);
    }

    @Test
    void aGroupHasTimeToReconnectAfterARestart() {
        group.fill("T", 0, 3);
        group.commit("T", 0, 1);

        broker.restartAfter(Duration.ofMinutes(2));

        assertEquals(List.of(), scrape().values("apogee_consumer_in_trouble"));
        broker.skip(Duration.ofMinutes(1));
        assertEquals(1, scrape().value("apogee_consumer_in_trouble", "symptom=no_member"));
    }

    @Test
    void showsWhatAShrunkTopicHides() {
        group.fill("T", 1, 3);
        group.commit("T", 1, 1);

        broker.createTopic("T", 1, 6);

        assertEquals(0, scrape().value(LAG, "topic=T"));
        assertEquals(2, scrape().value("apogee_consumer_unreadable_messages", "topic=T"));
    }

    @Test
    void countsRetriesAndDeadLetters() {
        group.fill("T", 0, 2);
        List<MessageExt> failed = broker.pull("T", 0, 0).messages();
        assertEquals(0, scrape().value("rocketmq_send_to_dlq_messages_total", "topic=T"));
        assertEquals(0, statistic("SNDBCK_PUT_NUMS", "T@CG"));

        sendBack(failed.get(0), 18);
        sendBack(failed.get(1), -1);
        var exhausted = // as orderly consumers send it
                new SendMessageRequestHeader(
                        "PG",
                        "%RETRY%CG",
                        "TBW102",
                        4,
                        0,
                        0,
                        1_000,
                        0,
                        3,
                        false,
                        2,
                        false,
                        "brk-a");
        BrokerFixture.get(broker.sendAsync(exhausted, "RETRY_TOPIC\1T\2", new byte[1]));

        assertEquals(
                2,
                scrape().value(
                                "rocketmq_send_to_dlq_messages_total",
                                "topic=T",
                                "consumer_group=CG"));
        assertEquals(2, statistic("SNDBCK_PUT_NUMS", "T@CG"));
        Samples.await(broker.broker(), 2, "apogee_dead_letters", "consumer_group=CG");
        assertEquals(2, scrape().value("apogee_open_dead_letters", "consumer_group=CG"));
        broker.call(
                RemotingCommand.request(
                        RequestCode.DISMISS_DEAD_LETTERS,
                        new ConsumerGroupHeader("CG"),
                        Dismissal.of(DeadLetterFilter.ALL).toJson()));
        Samples.await(broker.broker(), 0, "apogee_open_dead_letters", "consumer_group=CG");
        assertEquals(2, scrape().value("apogee_dead_letters", "consumer_group=CG"));
        Samples.await(broker.broker(), 1, LAG, "topic=%RETRY%CG", "is_retry=true");
    }

    @Test
    void countsEachTransactionOnce() {
        Answer committed = sendHalf("a");
        Answer rolledBack = sendHalf("b");
        sendHalf("c");
        broker.skip(Duration.ofSeconds(100));

        for (int repeat = 0; repeat < 2; repeat++) {
            end(committed, EndTransactionRequestHeader.COMMIT);
            end(rolledBack, EndTransactionRequestHeader.ROLLBACK);
        }

        Samples.await(broker.broker(), 1, "rocketmq_half_messages", "topic=T");
        Samples now = scrape();
        assertEquals(1, now.value("rocketmq_commit_messages_total", "topic=T"));
        assertEquals(1, now.value("rocketmq_rollback_messages_total", "topic=T"));
        assertEquals(3, now.value(IN, "message_type=transaction", "is_system=true"));
        assertEquals(1, now.value(IN, "message_type=transaction", "topic=T"));
        assertEquals(150, now.value("apogee_half_message_age_seconds"), 50);
        assertEquals(
                150, now.histogram("rocketmq_finish_message_latency_milliseconds").getSum(), 50);
    }

    @Test
    void deletedTopicsAndGroupsAreGoneFromTheNextScrape() {
        broker.createTopic("U", 1, 6);
        for (String topic : List.of("T", "U")) {
            group.fill(topic, 0, 2);
            group.commit(topic, 0, 1);
            broker.pull(topic, 0, 1);
        }
        assertFalse(scrape().namesWith("topic=T", "consumer_group=CG").isEmpty());

        group.ask(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("T"));
        assertEquals(List.of(), scrape().namesWith("topic=T"));
        assertEquals(1, scrape().value(LAG, "consumer_group=CG"));

        group.ask( // its offsets stay
                RequestCode.DELETE_SUBSCRIPTIONGROUP,
                new DeleteSubscriptionGroupRequestHeader("CG", false));
        assertEquals(List.of(), scrape().namesWith("consumer_group=CG"));
    }

    @Test
    void timesRequestsByCodeAndOutcome() {
        broker.send("T", 0);
        broker.send("T", 0, "", new byte[0]);
        broker.call(12_345, CommandHeader.EMPTY);
        BrokerFixture.get(broker.pullWaiting("T", 1, 0, 20, "*"));

        Samples now = scrape();

        assertEquals(1, now.value(RPC, "request_code=send_message_v2", "response_code=success"));
        assertEquals(1, now.value(RPC, "request_code=unsupported"));
        assertTrue(
                now.histogram(RPC, "request_code=pull_message", "is_long_polling=true").getSum()
                        >= 20);
        assertEquals(1, now.value("apogee_refused_total", "reason=message_illegal"));
        assertEquals(0, now.value("apogee_refused_total", "reason=system_busy"));
        assertEquals(2, now.value("apogee_put_latency_seconds"));
        Samples.await(broker.broker(), 0, "rocketmq_storage_flush_behind_bytes");
        assertTrue(scrape().value("apogee_fsync_latency_seconds") > 0);
    }

    @Test
    void countsEverySendOfAPipelineOnce() {
        for (int i = 0; i < 500; i++) {
            var unused = broker.sendAsync(BrokerFixture.sendHeader("T", 0), "", new byte[10]);
        }
        broker.awaitVisible("T", 0, 500);

        Samples.await(broker.broker(), 500, RPC, "request_code=send_message_v2");
        Map<String, String> status = broker.status();
        String distribution = status.get("putMessageDistributeTime");
        assertEquals(
                "[<=0ms] [0~10ms] [10~50ms] [50~100ms] [100~200ms] [200~500ms] [500ms~1s] [1~2s]"
                        + " [2~3s] [3~4s] [4~5s] [5~10s] [10s~] ",
                distribution.replaceAll(":\\d+", ""));
        var counts = Pattern.compile(":(\\d+)").matcher(distribution).results();
        assertEquals(500, counts.mapToInt(it -> Integer.parseInt(it.group(1))).sum());
        double p99 = Double.parseDouble(status.get("putLatency99"));
        assertTrue(
                p99 > 0 && p99 <= Long.parseLong(status.get("putMessageEntireTimeMax")) + 1,
                status.toString());
    }

    @Test
    void keepsTheLargestBacklogsAtTheLimitAndCountsTheRest() {
        group.fill("T", 0, 9);
        for (int offset = 0; offset < 9; offset++) {
            new GroupDriver(broker, "G" + (9 - offset)).create().commit("T", 0, offset);
        }

        configure("metricsOtelCardinalityLimit=3");

        assertEquals(List.of(7.0, 8.0, 9.0), scrape().values(LAG));
        assertEquals(12, scrape().value("apogee_metrics_series_dropped_total", "metric=" + LAG));
    }

    @Test
    void takesLabelsAndSwitchesAtRunTime() {
        group.fill("T", 0, 1);
        group.commit("T", 0, 0);

        configure(
                "metricsLabel=env:prod, rack_id:7,topic:x,cluster:y,nonsense\nenableLagAndDlqMetrics=false");

        Samples now = scrape();
        assertEquals(
                1,
                now.value(
                        IN,
                        "env=prod",
                        "rack_id=7",
                        "topic=T",
                        "cluster=SampleCluster",
                        "node_id=brk-a"));
        assertEquals(List.of(), now.values(LAG));
    }

    @Test
    void countersOutlastChangesOfRoleAndOnlyAMasterReportsLag() {
        group.fill("T", 0, 2);
        group.commit("T", 0, 1);
        configure("namesrvAddr=" + broker.address()); // a slave needs one; this one refuses it

        configure("brokerId=1");
        FlowCalls.until(() -> !scrape().values("apogee_slave_connected").isEmpty());

        Samples slave = scrape();
        assertEquals(0, slave.value("apogee_broker_master"));
        assertEquals(2, slave.value(IN, "topic=T", "node_id=brk-a"));
        assertEquals(List.of(), slave.values(LAG));

        FlowCalls.until(() -> tryToConfigure("brokerRole=ASYNC_MASTER").code() == 0);
        Samples.await(broker.broker(), 1, "apogee_broker_master");
        broker.send("T", 0);

        assertEquals(3, scrape().value(IN, "topic=T"));
        Samples.await(broker.broker(), 2, LAG, "topic=T");
    }

    @Test
    void statisticsOfAKnownTopicAreZeroWithoutTraffic() {
        assertEquals(0, statistic("TOPIC_PUT_NUMS", "T"));
        assertEquals(0, statistic("GROUP_GET_SIZE", "T@CG"));
        var unknown = new ViewBrokerStatsDataRequestHeader("GROUP_GET_NUMS", "U@CG");
        assertEquals(
                ResponseCode.SYSTEM_ERROR,
                broker.call(RequestCode.VIEW_BROKER_STATS_DATA, unknown).code());
    }

    private Samples scrape() {
        return new Samples(broker.broker());
    }

    private long statistic(String name, String key) {
        var header = new ViewBrokerStatsDataRequestHeader(name, key);
        byte[] body = group.ask(RequestCode.VIEW_BROKER_STATS_DATA, header);
        return WireJson.read(body, BrokerStatsData.class).statsMinute().sum();
    }

    private void sendBack(MessageExt message, int level) {
        group.ask(
                RequestCode.CONSUMER_SEND_MSG_BACK,
                new ConsumerSendMsgBackRequestHeader(
                        message.physicalOffset(), "CG", level, "", "T", false, 16));
    }

    private Answer sendHalf(String key) {
        return broker.send("T", 0, "TRAN_MSG\1true\2PGROUP\1PG\2UNIQ_KEY\1" + key + "\2");
    }

    private void end(Answer half, int decision) {
        long physicalOffset = MessageId.parse(half.fields().get("msgId")).physicalOffset();
        group.ask(
                RequestCode.END_TRANSACTION,
                new EndTransactionRequestHeader(
                        "",
                        "PG",
                        half.number("queueOffset"),
                        physicalOffset,
                        decision,
                        false,
                        "",
                        ""));
    }

    private void configure(String lines) {
        Answer answer = tryToConfigure(lines);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    private Answer tryToConfigure(String lines) {
        byte[] body = lines.getBytes(StandardCharsets.UTF_8);
        return broker.call(
                RemotingCommand.request(
                        RequestCode.UPDATE_BROKER_CONFIG, CommandHeader.EMPTY, body));
    }
}
