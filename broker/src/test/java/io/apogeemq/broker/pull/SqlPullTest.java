package io.apogeemq.broker.pull;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pulls with SQL92 expressions: in the request, and from heartbeats. */
@Live
class SqlPullTest {
    private static final String TOPIC = "T";
    private static final String GROUP = "G";

    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic(TOPIC, 1, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void deliversWhatMakesTheExpressionTrue() {
        for (int i = 0; i < 10; i++) {
            broker.send(TOPIC, 0, "price\1" + i + ".5\2color\1" + (i % 2 == 0 ? "red" : "blue"));
        }
        broker.send(TOPIC, 0, "");
        broker.awaitVisible(TOPIC, 0, 11);

        assertEquals(List.of(4L, 6L, 8L), offsets("price > 4 AND color = 'red'"));
        assertEquals(List.of(10L), offsets("price IS NULL"));
        broker.restart(); // now each record is verified before its properties are trusted
        assertEquals(List.of(4L, 6L, 8L), offsets("price > 4 AND color = 'red'"));
    }

    @Test
    void filtersTheMessagesOfABatchOneByOne() {
        List<Message> batch = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            batch.add(Message.builder(TOPIC).property("n", Integer.toString(i)).body("b").build());
        }
        var header =
                new SendMessageRequestHeader(
                        "PG", TOPIC, "TBW102", 4, 0, 0, 0, 0, 0, false, -1, true, "brk-a");
        BrokerFixture.get(broker.sendAsync(header, "", BatchEncoder.encode(batch)));
        broker.awaitVisible(TOPIC, 0, 6);

        assertEquals(List.of(2L, 5L), offsets("n = 2 OR n = 5"));
    }

    @Test
    void goesOnBehindMessagesOfWhichNoneMatches() {
        int messages = 2000;
        List<CompletableFuture<Answer>> sends = new ArrayList<>();
        for (int i = 0; i < messages; i++) {
            sends.add(
                    broker.sendAsync(BrokerFixture.sendHeader(TOPIC, 0), "n\1" + i, new byte[10]));
        }
        sends.forEach(BrokerFixture::get);
        broker.awaitVisible(TOPIC, 0, messages);

        long next = 0;
        int pulls = 0;
        while (next < messages) {
            Answer answer = pull(next, "n < 0");
            assertEquals(ResponseCode.PULL_RETRY_IMMEDIATELY, answer.code());
            assertEquals("NO_MATCHED_MESSAGE", answer.remark());
            assertTrue(answer.number("nextBeginOffset") > next);
            next = answer.number("nextBeginOffset");
            pulls++;
        }

        assertTrue(pulls > 1, "one pull does not look at everything");
    }

    @Test
    void aWaitingPullWaitsOnBehindMessagesItDoesNotWant() throws Exception {
        CompletableFuture<Answer> pull = pullWaiting(0, 20_000, "n = 7");
        for (int i = 0; i < 5; i++) {
            await().until(() -> broker.parkedPulls() == 1);
            broker.send(TOPIC, 0, "n\1" + i);
            broker.awaitVisible(TOPIC, 0, i + 1);
        }
        await().until(() -> broker.parkedPulls() == 1);
        assertFalse(pull.isDone());

        broker.send(TOPIC, 0, "n\0017");

        assertEquals(List.of(5L), offsets(pull.get(5, SECONDS)));
    }

    @Test
    void aPullThatWaitedInVainGoesOnBehindWhatItHasSeen() throws Exception {
        CompletableFuture<Answer> pull = pullWaiting(0, 1500, "n = 7");
        await().until(() -> broker.parkedPulls() == 1);
        long begin = System.nanoTime();

        broker.send(TOPIC, 0, "n\0011");
        Answer answer = pull.get(10, SECONDS);

        assertEquals(ResponseCode.PULL_NOT_FOUND, answer.code());
        assertEquals(1, answer.number("nextBeginOffset"));
        // One wait, not two.
        assertFasterThan(Duration.ofSeconds(5), Duration.ofNanos(System.nanoTime() - begin));
    }

    @Test
    void aWaitingPullMissesNothingWhenItsGroupChangesTheSubscription() throws Exception {
        heartbeat(broker.client(), "c1", SubscriptionData.TAG, "red", 1);
        CompletableFuture<Answer> byTag = pullWaitingAsMember(1, 0, 2000);
        await().until(() -> broker.parkedPulls() == 1);

        heartbeat(broker.client(), "c1", SubscriptionData.TAG, "blue", 2);
        broker.send(TOPIC, 0, "TAGS\1blue\2");

        assertEquals(List.of(0L), offsets(byTag.get(10, SECONDS)));

        CompletableFuture<Answer> bySql = pullWaitingAsMember(2, 1, 20_000);
        await().until(() -> broker.parkedPulls() == 1);
        heartbeat(broker.client(), "c1", SubscriptionData.SQL92, "n = 2", 3);
        broker.send(TOPIC, 0, "TAGS\1blue\2n\0012\2");

        assertEquals(List.of(1L), offsets(bySql.get(10, SECONDS)));
    }

    @Test
    void usesTheExpressionOfTheLastHeartbeat() {
        broker.send(TOPIC, 0, "n\0011\2");
        broker.send(TOPIC, 0, "n\0012\2");
        broker.awaitVisible(TOPIC, 0, 2);

        Answer heartbeat = heartbeat(broker.client(), "c1", "n = 2", 1);

        assertEquals(ResponseCode.SUCCESS, heartbeat.code());
        assertEquals(List.of(1L), offsetsAsMember(broker.client(), 1));
    }

    @Test
    void anInvalidSubscriptionIsRefusedAndDoesNotStopTheOtherMembers() {
        broker.send(TOPIC, 0, "n\0011\2");
        broker.send(TOPIC, 0, "n\0012\2");
        broker.awaitVisible(TOPIC, 0, 2);
        heartbeat(broker.client(), "c1", "n = 2", 1);
        String reason =
                "parse the consumer's subscription failed: SQL92 expression is invalid at position"
                        + " 4: expected a property or value, but found the end";

        try (RemotingClient other =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        broker.loops(),
                        ProcessorTable.NONE,
                        ConnectionListener.NONE)) {
            Answer heartbeat = heartbeat(other, "c2", "n =", 2);
            Answer pull = pullAsMember(other, 2, 0);

            assertEquals(ResponseCode.SUCCESS, heartbeat.code());
            assertEquals(ResponseCode.SUBSCRIPTION_PARSE_FAILED, pull.code());
            assertEquals(reason, pull.remark());
            assertEquals(List.of(1L), offsetsAsMember(broker.client(), 1));
        }
    }

    private Answer pull(long offset, String sql) {
        return broker.call(
                RequestCode.PULL_MESSAGE,
                BrokerFixture.pullHeader(TOPIC, 0, offset, SubscriptionData.SQL92, sql));
    }

    private CompletableFuture<Answer> pullWaiting(long offset, long suspendMillis, String sql) {
        return broker.callAsync(
                RemotingCommand.request(
                        RequestCode.PULL_MESSAGE,
                        BrokerFixture.pullHeader(
                                TOPIC,
                                0,
                                offset,
                                PullSysFlag.SUBSCRIPTION | PullSysFlag.SUSPEND,
                                suspendMillis,
                                SubscriptionData.SQL92,
                                sql)));
    }

    private CompletableFuture<Answer> pullWaitingAsMember(
            long subVersion, long offset, long suspendMillis) {
        var header =
                new PullMessageRequestHeader(
                        GROUP,
                        TOPIC,
                        0,
                        offset,
                        32,
                        PullSysFlag.SUSPEND,
                        0,
                        suspendMillis,
                        "",
                        subVersion,
                        "TAG",
                        100_000,
                        -1,
                        "");
        return broker.callAsync(RemotingCommand.request(RequestCode.PULL_MESSAGE, header));
    }

    private Answer pullAsMember(RemotingClient client, long subVersion, long offset) {
        var header =
                new PullMessageRequestHeader(
                        GROUP,
                        TOPIC,
                        0,
                        offset,
                        32,
                        0,
                        0,
                        0,
                        "",
                        subVersion,
                        "SQL92",
                        100_000,
                        -1,
                        "");
        return call(client, RemotingCommand.request(RequestCode.PULL_MESSAGE, header));
    }

    private Answer heartbeat(RemotingClient client, String clientId, String sql, long version) {
        return heartbeat(client, clientId, SubscriptionData.SQL92, sql, version);
    }

    private Answer heartbeat(
            RemotingClient client, String clientId, String type, String expression, long version) {
        var subscription =
                new SubscriptionData(TOPIC, expression, type, version, Set.of(), Set.of(), false);
        var consumer =
                new ConsumerData(
                        GROUP,
                        ConsumeType.CONSUME_PASSIVELY,
                        MessageModel.CLUSTERING,
                        ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                        List.of(subscription),
                        false);
        var data = new HeartbeatData(clientId, List.of(), List.of(consumer), 0, false);
        return call(
                client,
                RemotingCommand.request(
                        RequestCode.HEART_BEAT, CommandHeader.EMPTY, data.toJson()));
    }

    private Answer call(RemotingClient client, RemotingCommand request) {
        return BrokerFixture.get(broker.callAsync(client, request));
    }

    /** The offsets of all messages that match. */
    private List<Long> offsets(String sql) {
        return offsets(offset -> pull(offset, sql));
    }

    private List<Long> offsetsAsMember(RemotingClient client, long subVersion) {
        return offsets(offset -> pullAsMember(client, subVersion, offset));
    }

    /** A pull ends early when it has taken long. */
    private static List<Long> offsets(LongFunction<Answer> pull) {
        List<Long> offsets = new ArrayList<>();
        Answer answer = pull.apply(0);
        while (answer.code() != ResponseCode.PULL_NOT_FOUND) {
            offsets.addAll(offsets(answer));
            answer = pull.apply(answer.number("nextBeginOffset"));
        }
        return offsets;
    }

    private static List<Long> offsets(Answer answer) {
        return answer.messages().stream().map(MessageExt::queueOffset).toList();
    }
}
