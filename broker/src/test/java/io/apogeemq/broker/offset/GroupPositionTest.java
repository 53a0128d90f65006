package io.apogeemq.broker.offset;

import static io.apogeemq.common.group.ConsumeType.CONSUME_ACTIVELY;
import static io.apogeemq.common.group.ConsumeType.CONSUME_PASSIVELY;
import static io.apogeemq.common.group.MessageModel.BROADCASTING;
import static io.apogeemq.common.group.MessageModel.CLUSTERING;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueueHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.store.StoreConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Where a group continues after a change of its topic, a commit backwards or a reset. */
@Live
class GroupPositionTest {
    private static final int END = 10;
    private static final int HOT_BYTES = 20_000;

    private final List<RemotingClient> connections = new ArrayList<>();
    private BrokerFixture broker;

    @BeforeEach
    void startWithMessages(@TempDir Path directory) {
        broker =
                new BrokerFixture(
                        (StoreConfig it) -> it.toBuilder().hotBytes(HOT_BYTES).build(), directory);
        broker.createTopic("T", 2, 6);
        send(0, END);
    }

    @AfterEach
    void stop() {
        connections.forEach(RemotingClient::close);
        broker.close();
    }

    @Test
    void startsAtTheFirstMessageOfATopicThatWasCreatedAgain() {
        recreateWithFiveMessages();
        broker.restart();

        assertEquals(0, query(0).code());
        assertEquals(5, broker.pull("T", 0, committed()).messages().size());
    }

    @Test
    void countsNoDeletedMessagesAsLag() {
        recreateWithFiveMessages();

        Answer stats =
                broker.call(
                        RequestCode.GET_CONSUME_STATS,
                        out -> {
                            out.put("consumerGroup", "CG");
                            out.put("topic", "T");
                        });

        assertEquals(
                5,
                WireJson.read(stats.body(), ConsumeStats.class).offsetTable().values().stream()
                        .mapToLong(it -> it.brokerOffset() - it.consumerOffset())
                        .sum());
    }

    @Test
    void readsAQueueThatWasAddedWhileTheGroupWasStopped() {
        send(1, 1);
        new Client().commit(END);

        broker.createTopic("T", 3, 6);
        send(2, 1);
        broker.send("T", 0, "", new byte[2 * HOT_BYTES]);
        broker.restart();

        assertEquals(0, query(2).code());
        assertEquals(0, query(2).number("offset"));
        assertEquals(ResponseCode.QUERY_NOT_FOUND, query(1).code(), "older than the group");
    }

    @ParameterizedTest
    @EnumSource(ConsumeType.class)
    void aConsumerMayGoBackBehindItsOwnCommit(ConsumeType type) {
        Client consumer = new Client().join("a", type, CLUSTERING);
        consumer.commit(END);

        consumer.commit(3);

        assertEquals(3, committed());
    }

    @Test
    void theNextOwnerOfAQueueMayGoBack() {
        new Client().join("a", CONSUME_ACTIVELY, CLUSTERING).commit(END);
        Client next = new Client().join("b", CONSUME_ACTIVELY, CLUSTERING);

        next.pull(2);
        next.commit(3);

        assertEquals(3, committed());
    }

    @Test
    void aToolMayGoBackWhileAConsumerIsConnected() {
        new Client().join("a", CONSUME_PASSIVELY, CLUSTERING).commit(END);

        broker.call(update(3));

        assertEquals(3, committed());
    }

    @Test
    void onlyAPullConsumerMayGoBackWithoutReading() {
        new Client().commit(END);
        broker.restart();

        new Client().join("a", CONSUME_ACTIVELY, CLUSTERING).commit(3);
        broker.restart();
        new Client().join("b", CONSUME_PASSIVELY, CLUSTERING).commit(1);

        assertEquals(3, committed());
    }

    @ParameterizedTest
    @EnumSource(ConsumeType.class)
    void aConsumerThatLostTheQueueDoesNotRewindItsSuccessor(ConsumeType type) {
        Client late = new Client().join("a", type, CLUSTERING);
        late.pull(0);
        late.commit(2);
        new Client().join("b", type, CLUSTERING).commit(END);

        late.commit(4);
        late.call(update(5));
        late.pull(6, PullSysFlag.COMMIT_OFFSET);
        late.commit(6);
        new Client().commit(7); // reconnected, before its heartbeat

        assertEquals(END, committed());
    }

    @Test
    void whatAConsumerHadFetchedDoesNotUndoAResetForwards() {
        Client consumer = new Client().join("a", CONSUME_ACTIVELY, CLUSTERING);
        consumer.commit(2);
        resetTo(END - 1);
        resetTo(END);
        assertMovedTo(END, consumer.pull(4));
        consumer.pull(END);

        consumer.commit(4);
        assertEquals(END, committed());

        consumer.pull(5);
        consumer.commit(6);
        assertEquals(6, committed(), "after a seek");
    }

    @ParameterizedTest
    @EnumSource(MessageModel.class)
    void aConsumerThatHasFetchedTheBacklogIsToldToSkipIt(MessageModel model) {
        Client consumer = new Client().join("a", CONSUME_PASSIVELY, model);
        consumer.commit(0);
        consumer.pull(0);

        resetTo(END);
        consumer.query("T");

        assertMovedTo(END, consumer.pull(END));
        assertEquals(ResponseCode.PULL_NOT_FOUND, consumer.pull(END).code(), "told once");
    }

    @Test
    void aWaitingPullAtTheTargetIsToldToo() {
        CompletableFuture<Answer> waiting = broker.pullWaiting("T", 0, END, 60_000, "*");
        await().until(() -> broker.parkedPulls() == 1);

        resetTo(END);

        assertMovedTo(END, BrokerFixture.get(waiting));
    }

    @Test
    void aConsumerThatIsStuckAtTheTargetReadsAgainFromThere() {
        Client consumer = new Client().join("a", CONSUME_PASSIVELY, CLUSTERING);
        consumer.pull(2);

        resetTo(2);
        consumer.commit(2);

        assertMovedTo(2, consumer.pull(END));
    }

    /** Being told costs a client of 4.9 at least ten seconds. */
    @Test
    void aConsumerWithNothingToDropIsNotTold() {
        new Client().commit(1);
        resetTo(0);
        assertEquals(END, new Client().pull(0, PullSysFlag.COMMIT_OFFSET).messages().size());

        resetTo(2);
        Client starting = new Client();
        assertEquals(
                END - 2, starting.pull(starting.query("T").number("offset")).messages().size());
    }

    @Test
    void aToolCompletesTheResetOfAStoppedGroupByACommitAtItsTarget() {
        new Client().commit(1);
        resetTo(2);

        broker.call(update(2));
        broker.call(update(5));

        assertEquals(5, committed());
    }

    @Test
    void anExplicitOffsetNeedsNoForce() {
        new Client().commit(1);
        for (long offset : new long[] {3, 5}) {
            broker.call(
                    RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                    new ResetOffsetRequestHeader("T", "CG", 0, offset, 0, false));

            assertEquals(offset, committed());
        }
    }

    @Test
    void aNewGroupThatBeginsAtATimeLooksItUpItself() {
        Client consumer =
                new Client()
                        .join(
                                "a",
                                CONSUME_PASSIVELY,
                                CLUSTERING,
                                ConsumeFrom.CONSUME_FROM_TIMESTAMP);
        broker.createTopic("%RETRY%CG", 1, 6);
        assertEquals("", broker.send("%RETRY%CG", 0, "RETRY_TOPIC\u0001T\u0002").remark());
        broker.awaitVisible("%RETRY%CG", 0, 1);

        assertEquals(ResponseCode.QUERY_NOT_FOUND, consumer.query("T").code());
        assertEquals(0, consumer.query("%RETRY%CG").number("offset"), "no retry is skipped");
    }

    /** -1 is what clients keep for a queue in which they have consumed nothing. */
    @Test
    void aCommitOfNoOffsetSucceedsUnlessItWouldEraseOne() {
        assertEquals(ResponseCode.SUCCESS, broker.call(update(-1)).code());
        broker.call(update(4));

        assertEquals(ResponseCode.INVALID_PARAMETER, broker.call(update(-1)).code());
        assertEquals(4, committed());
    }

    @Test
    void theLastCommitInARemovedQueueCounts() {
        send(1, 3);
        broker.createTopic("T", 1, 6);

        var last = new UpdateConsumerOffsetRequestHeader("CG", "T", 1, 3);
        assertEquals(0, broker.call(RequestCode.UPDATE_CONSUMER_OFFSET, last).code());

        assertEquals(3, query(1).number("offset"));
    }

    @Test
    void aResetWakesAWaitingPull() {
        CompletableFuture<Answer> waiting = broker.pullWaiting("T", 0, END, 60_000, "*");
        await().until(() -> broker.parkedPulls() == 1);

        resetTo(2);

        assertMovedTo(2, BrokerFixture.get(waiting));
    }

    @Test
    void aResetReachesEveryBroadcastingMemberOnce() {
        // Broadcasting consumers on one machine have the same id by default.
        List<Client> members = List.of(broadcasting("a"), broadcasting("a"), broadcasting("b"));

        resetTo(2);

        for (Client member : members) {
            assertMovedTo(2, member.pull(END));
            assertEquals(END - 2, member.pull(2).messages().size());
            assertEquals(ResponseCode.PULL_NOT_FOUND, member.pull(END).code());
            assertEquals(ResponseCode.PULL_NOT_FOUND, broadcasting("new").pull(END).code());
        }
    }

    @Test
    void aResetReachesABroadcastingMemberThatReconnects() {
        Client first = broadcasting("a");
        Client second = broadcasting("b");
        resetTo(2);
        first.pull(END);
        first.pull(2);

        second.connection.close();
        Client again = broadcasting("b");

        await().untilAsserted(() -> assertMovedTo(2, again.pull(END)));
    }

    @Test
    void membersThatStartAfterAResetAndPullInTurnAreEachToldOnce() {
        new Client().commit(1);
        resetTo(2);
        List<Client> members = List.of(broadcasting("a"), broadcasting("b"));

        members.forEach(member -> assertMovedTo(2, member.pull(END)));

        members.forEach(member -> assertEquals(END - 2, member.pull(2).messages().size()));
    }

    @Test
    void aToolThatAsksForTheOffsetDoesNotHoldUpAReset() {
        Client consumer = new Client().join("a", CONSUME_ACTIVELY, CLUSTERING);
        consumer.commit(1);
        resetTo(2);
        assertMovedTo(2, consumer.pull(END));

        new Client().query("T");

        assertEquals(END - 2, consumer.pull(2).messages().size());
    }

    @Test
    void aConsumerThatReachesOnlyASlaveCompletesAReset() {
        new Client().commit(1);
        resetTo(2);

        forwardFromSlave(2);
        forwardFromSlave(5);

        assertEquals(5, committed());
    }

    private void forwardFromSlave(long offset) {
        var row = new OffsetRow("T", "CG", List.of(new OffsetRow.Cell(0, offset, false)));
        var commits =
                new ConsumerOffsetTable(DataVersion.NONE, OffsetRow.byKey(List.of(row)), Set.of());
        var request =
                RemotingCommand.request(
                        RequestCode.FORWARD_COMMITS, CommandHeader.EMPTY, commits.toJson());
        assertEquals(0, broker.call(request).code());
    }

    private Client broadcasting(String id) {
        return new Client().join(id, CONSUME_PASSIVELY, BROADCASTING);
    }

    private void recreateWithFiveMessages() {
        new Client().commit(END);
        broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, out -> out.put("topic", "T"));
        broker.createTopic("T", 2, 6);
        send(0, 5);
    }

    private void send(int queueId, int messages) {
        long last = 0;
        for (int i = 0; i < messages; i++) {
            last = broker.send("T", queueId).number("queueOffset");
        }
        broker.awaitVisible("T", queueId, last + 1);
    }

    private void resetTo(long offset) {
        var header = new ResetOffsetRequestHeader("T", "CG", 0, offset, -1, true);
        assertEquals(0, broker.call(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header).code());
    }

    private static void assertMovedTo(long offset, Answer answer) {
        assertEquals(ResponseCode.PULL_OFFSET_MOVED, answer.code());
        assertEquals(offset, answer.number("nextBeginOffset"));
    }

    private Answer query(int queueId) {
        return broker.call(
                RequestCode.QUERY_CONSUMER_OFFSET,
                new QueryConsumerOffsetRequestHeader("CG", "T", queueId, true));
    }

    private long committed() {
        return query(0).number("offset");
    }

    private static RemotingCommand update(long offset) {
        return RemotingCommand.request(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader("CG", "T", 0, offset));
    }

    /** A client of queue 0 with its own connection. */
    private final class Client {
        private final RemotingClient connection =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        broker.loops(),
                        ProcessorTable.builder().build(),
                        ConnectionListener.NONE);

        Client() {
            connections.add(connection);
            roundTrip();
        }

        Client join(String id, ConsumeType type, MessageModel model) {
            return join(id, type, model, ConsumeFrom.CONSUME_FROM_LAST_OFFSET);
        }

        Client join(String id, ConsumeType type, MessageModel model, ConsumeFrom from) {
            var all =
                    new SubscriptionData(
                            "T", "*", SubscriptionData.TAG, 1, Set.of(), Set.of(), false);
            var data = new ConsumerData("CG", type, model, from, List.of(all), false);
            byte[] body = new HeartbeatData(id, List.of(), List.of(data), 0, false).toJson();
            var heartbeat =
                    RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, body);
            assertEquals(0, call(heartbeat).code());
            return this;
        }

        /** One-way, like Apache's consumers. */
        void commit(long offset) {
            connection.oneway(broker.address(), update(offset));
            roundTrip();
        }

        Answer query(String topic) {
            return call(
                    RemotingCommand.request(
                            RequestCode.QUERY_CONSUMER_OFFSET,
                            new QueryConsumerOffsetRequestHeader("CG", topic, 0, true)));
        }

        Answer pull(long offset) {
            return pull(offset, 0);
        }

        Answer pull(long offset, int flags) {
            var header =
                    BrokerFixture.pullHeader(
                            "T",
                            0,
                            offset,
                            flags | PullSysFlag.SUBSCRIPTION,
                            0,
                            SubscriptionData.TAG,
                            "*");
            return call(RemotingCommand.request(RequestCode.PULL_MESSAGE, header));
        }

        private void roundTrip() {
            call(RemotingCommand.request(RequestCode.GET_MIN_OFFSET, new QueueHeader("T", 0)));
        }

        Answer call(RemotingCommand request) {
            return BrokerFixture.get(broker.callAsync(connection, request));
        }
    }
}
