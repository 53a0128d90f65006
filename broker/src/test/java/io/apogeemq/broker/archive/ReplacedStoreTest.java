package io.apogeemq.broker.archive;

import static io.apogeemq.broker.archive.ArchivingBroker.succeeds;
import static io.apogeemq.broker.archive.ArchivingBroker.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.message.RecordEncoder;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ArchiveChangeHeader;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.offset.GetMaxOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.remoting.protocol.salvage.LogPositionHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A consumer has read 15 messages and keeps running. The broker's store is replaced, and new messages get those offsets. */
@Live
class ReplacedStoreTest {
    private static final int SAVED = 10;
    private static final int READ = 15;

    enum Replacement {
        ADOPTED_ARCHIVE,
        ADOPTED_ARCHIVE_AND_RESTART,
        EMPTY_STORE,
        COPY_OF_STOPPED_BROKER
    }

    enum Kind {
        PUSH,
        BROADCASTING,
        LITE_PULL,
        /** It has given up its queue while the broker was away, and asks for its offset again. */
        REASSIGNED,
        POP
    }

    @TempDir Path directory;
    private Path archive;
    private ArchivingBroker broker;
    private final EventLoops loops = new EventLoops("consumer", 1, EventLoops.Transport.AUTO);
    private final List<RemotingClient> clients = new ArrayList<>();
    private RemotingClient consumer = connect();
    private final List<String> missing = new ArrayList<>();

    @BeforeEach
    void fillStore() throws IOException {
        archive = Files.createDirectory(directory.resolve("archive"));
        broker = new ArchivingBroker(directory.resolve("first"), archive);
        broker.create("T", 1, "+retention=400d");
        broker.send("T", 0, SAVED, 1);
        broker.awaitArchived("T");
        succeeds(broker.fixture.call(RequestCode.UPDATE_CONSUMER_OFFSET, commit(SAVED)));
    }

    @AfterEach
    void stop() {
        clients.forEach(RemotingClient::close);
        loops.close();
        broker.close();
    }

    static Stream<Arguments> cases() {
        return Stream.of(Replacement.values())
                .flatMap(how -> Stream.of(Kind.values()).map(kind -> Arguments.of(how, kind)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theConsumerGetsAllNewMessages(Replacement how, Kind kind) {
        replace(how);

        long offset = kind == Kind.REASSIGNED ? askForOffset() : READ;
        if (kind == Kind.PUSH || kind == Kind.LITE_PULL) {
            commitOneWay();
        }
        join(kind);
        readsAll(kind, offset);
    }

    private void commitOneWay() {
        call(RequestCode.GET_BROKER_CONFIG, CommandHeader.EMPTY); // it connects
        consumer.oneway(
                broker.fixture.address(),
                RemotingCommand.request(RequestCode.UPDATE_CONSUMER_OFFSET, commit(READ)));
        endOfQueue(1); // answered after the commit
    }

    private void readsAll(Kind kind, long from) {
        long offset = from;
        for (int i = 0; i < 5; i++) {
            Answer answer = kind == Kind.POP ? pop() : pull(kind, offset);
            answer.messages().forEach(it -> missing.remove(new String(it.body(), UTF_8)));
            offset = kind == Kind.POP ? offset : answer.number("nextBeginOffset");
        }

        assertEquals(List.of(), missing, "skipped");
    }

    @Test
    void aTopicThatIsCreatedLongAfterTheStartIsWatchedToo() {
        broker.close();
        broker = new ArchivingBroker(directory.resolve("empty"), archive);
        broker.fixture.skip(Duration.ofDays(2));
        broker.create("T", 1, "");
        sendNew();
        join(Kind.PUSH);

        assertEquals(0, pull(Kind.PUSH, READ).number("nextBeginOffset"));
    }

    @Test
    void anApplicationThatChoosesItsOffsetsIsNotSentBackOnASuspicion() {
        replace(Replacement.EMPTY_STORE);

        succeeds(broker.fixture.pull("T", 0, READ));
        join(Kind.LITE_PULL);
        endOfQueue(0); // as a seek does
        succeeds(pull(Kind.LITE_PULL, READ));
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY_STORE", "COPY_OF_STOPPED_BROKER"})
    void aPushConsumerMayPullBeforeItsHeartbeat(Replacement how) {
        replace(how);

        long next = pull(Kind.PUSH, READ).number("nextBeginOffset");
        join(Kind.PUSH);

        readsAll(Kind.PUSH, next);
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY_STORE", "COPY_OF_STOPPED_BROKER"})
    void theNextOwnerOfAQueueDoesNotInheritAnOffsetOfTheLostStore(Replacement how) {
        replace(how);
        commitOneWay();

        consumer = connect();
        join(Kind.PUSH, "other");

        readsAll(Kind.PUSH, askForOffset());
    }

    @Test
    void aMemberIsSentBackThoughAnotherHasCommittedMeanwhile() {
        replace(Replacement.EMPTY_STORE);
        join(Kind.PUSH, "other");
        succeeds(pull(Kind.PUSH, 0));
        succeeds(pull(Kind.PUSH, 2));

        RemotingClient other = consumer;
        consumer = connect();
        commitOneWay();
        consumer = other;
        succeeds(pull(Kind.PUSH, 10, 2)); // it still works on what it has fetched
        consumer = clients.get(1);

        assertEquals(2, pull(Kind.PUSH, READ).number("nextBeginOffset"));
    }

    @ParameterizedTest
    @EnumSource(names = {"PUSH", "BROADCASTING", "LITE_PULL"})
    void aHealthyConsumerThatReconnectsGetsNothingAgain(Kind kind) {
        broker.fixture.restart();
        sendNew();
        join(kind);
        long next = pull(kind, SAVED).number("nextBeginOffset");
        sendNew();

        consumer = connect();
        Answer beforeHeartbeat = pull(kind, next);
        succeeds(beforeHeartbeat);
        sendNew();
        join(kind);

        succeeds(pull(kind, beforeHeartbeat.number("nextBeginOffset")));
    }

    @Test
    void salvageAfterACleanStartWatchesEveryKindOfConsumer() {
        broker.fixture.restart();
        salvageOne();
        sendNew();

        assertEquals(SAVED, broker.fixture.pull("T", 0, READ).number("nextBeginOffset"));
    }

    @Test
    void salvageDoesNotSendABroadcasterBackInANewTopic() {
        join(Kind.BROADCASTING);
        succeeds(pull(Kind.BROADCASTING, 0));
        salvageOne();
        sendNew();

        succeeds(pull(Kind.BROADCASTING, SAVED));
    }

    private void salvageOne() {
        byte[] record = RecordEncoder.encode(broker.fixture.pull("T", 0, 0).messages().get(0));
        Answer scan = call(RequestCode.SCAN_MESSAGE_KEYS, new LogPositionHeader(-1, 0, -1, false));
        var known = new LogPositionHeader(scan.number("to"), (int) scan.number("crc"), 0, false);
        succeeds(call(RemotingCommand.request(RequestCode.APPEND_SALVAGED, known, record)));
    }

    private RemotingClient connect() {
        var client =
                new RemotingClient(
                        ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);
        clients.add(client);
        return client;
    }

    private void replace(Replacement how) {
        broker.close();
        boolean isCopy = how == Replacement.COPY_OF_STOPPED_BROKER;
        broker = new ArchivingBroker(directory.resolve(isCopy ? "first" : "empty"), archive);
        if (how == Replacement.EMPTY_STORE) {
            broker.create("T", 1, "");
        } else if (!isCopy) {
            until(() -> !broker.status().foreign().isEmpty());
            succeeds(
                    broker.change(
                            ArchiveChangeHeader.ADOPT, broker.status().foreign().get(0).folder()));
        }
        sendNew();
        if (how == Replacement.ADOPTED_ARCHIVE_AND_RESTART) {
            broker.fixture.restart();
        }
    }

    private void sendNew() {
        for (int i = 0; i < 20; i++) {
            missing.add("new" + i);
            Answer sent = broker.fixture.send("T", 0, "", ("new" + i).getBytes(UTF_8));
            broker.fixture.awaitVisible("T", 0, sent.number("queueOffset") + 1);
        }
    }

    private static UpdateConsumerOffsetRequestHeader commit(long offset) {
        return new UpdateConsumerOffsetRequestHeader("CG", "T", 0, offset);
    }

    /** Without an answer, it begins at the end. */
    private long askForOffset() {
        Answer answer =
                call(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        new QueryConsumerOffsetRequestHeader("CG", "T", 0, true));
        return answer.code() == ResponseCode.SUCCESS ? answer.number("offset") : endOfQueue(0);
    }

    private long endOfQueue(int queueId) {
        return call(RequestCode.GET_MAX_OFFSET, new GetMaxOffsetRequestHeader("T", queueId, true))
                .number("offset");
    }

    private void join(Kind kind) {
        join(kind, "client");
    }

    private void join(Kind kind, String clientId) {
        var member =
                new ConsumerData(
                        "CG",
                        kind == Kind.LITE_PULL
                                ? ConsumeType.CONSUME_ACTIVELY
                                : ConsumeType.CONSUME_PASSIVELY,
                        kind == Kind.BROADCASTING
                                ? MessageModel.BROADCASTING
                                : MessageModel.CLUSTERING,
                        ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                        List.of(),
                        false);
        byte[] body = new HeartbeatData(clientId, List.of(), List.of(member), 0, false).toJson();
        succeeds(call(RemotingCommand.request(RequestCode.HEART_BEAT, CommandHeader.EMPTY, body)));
    }

    private Answer pull(Kind kind, long offset) {
        return pull(kind, offset, offset);
    }

    private Answer pull(Kind kind, long offset, long done) {
        int flags =
                switch (kind) {
                    case PUSH, REASSIGNED -> PullSysFlag.COMMIT_OFFSET;
                    case LITE_PULL -> PullSysFlag.LITE_PULL;
                    case BROADCASTING, POP -> 0;
                };
        return call(
                RequestCode.PULL_MESSAGE,
                new PullMessageRequestHeader(
                        "CG",
                        "T",
                        0,
                        offset,
                        32,
                        PullSysFlag.SUBSCRIPTION | flags,
                        done,
                        0,
                        "*",
                        0,
                        "TAG",
                        Integer.MAX_VALUE,
                        -1,
                        ""));
    }

    private Answer pop() {
        return call(
                RequestCode.POP_MESSAGE,
                new PopMessageRequestHeader(
                        "CG",
                        "T",
                        PopMessageRequestHeader.ANY_QUEUE,
                        32,
                        3_600_000,
                        0,
                        0,
                        1, // a new group begins at the last message
                        "",
                        "",
                        false,
                        "",
                        false));
    }

    private Answer call(int code, CommandHeader header) {
        return call(RemotingCommand.request(code, header));
    }

    private Answer call(RemotingCommand request) {
        return BrokerFixture.get(broker.fixture.callAsync(consumer, request));
    }
}
