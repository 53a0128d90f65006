package io.apogeemq.broker;

import static io.apogeemq.broker.Tenant.REPLY_TOPIC;
import static io.apogeemq.broker.Tenant.bodies;
import static io.apogeemq.broker.Tenant.eventually;
import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static io.apogeemq.remoting.code.ResponseCode.SYSTEM_ERROR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.copyjob.CopyJobRequestHeader;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import io.apogeemq.remoting.protocol.query.ViewMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two users have the same ids. The POP retry topic of {@code a} is the retry topic of {@code b}. */
@Live
class SharedNamesTest {
    private BrokerFixture broker;
    private Tenant a;
    private Tenant b;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = Tenant.broker(directory);
        a = new Tenant(broker, "A", "GA");
        b = new Tenant(broker, "B", "GA_A");
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        broker.close();
    }

    @Test
    void aHalfMessageToAnotherTopicEndsNoTransaction() {
        Answer half = b.begin("id", "same");
        a.begin("id", "same");
        a.connect("c");
        eventually(() -> a.askedAbout, it -> !it.isEmpty());
        b.connect("c");

        eventually(() -> b.askedAbout, it -> !it.isEmpty());
        b.succeeds(Appends.end(half, "PG", EndTransactionRequestHeader.COMMIT));
    }

    @Test
    void aHalfMessageOfAnotherGroupOrWithAnotherBodyEndsNoTransaction() {
        b.begin("id", "first");
        b.begin("id", "second");
        b.send("B", "id", "TRAN_MSG\1true\2PGROUP\1other\2", "second");
        b.connect("c");

        eventually(() -> b.askedAbout, it -> it.containsAll(List.of("first", "second")));
    }

    @Test
    void aStartEndsNoTransactionForAMovedOneOfAnotherTopic() {
        a.begin("id", "same");
        broker.skip(Duration.ofMinutes(40));
        Answer half = b.begin("id", "same");
        broker.skip(Duration.ofMinutes(21));
        eventually(() -> Tenant.stored(broker, "RMQ_SYS_TRANS_HALF_TOPIC"), it -> it.size() == 3);

        broker.restart();

        b.succeeds(Appends.end(half, "PG", EndTransactionRequestHeader.COMMIT));
        eventually(() -> b.pullAll("B"), it -> it.size() == 1);
    }

    @Test
    void aReplyGoesToTheUserWhoAskedWhoeverHadItsClientIdFirst() {
        b.allowReplies();
        a.connect("c");
        b.request("c", "1", "question");
        assertEquals(SUCCESS, b.reply(REPLY_TOPIC, "c", "1", "early"));

        b.connect("c");
        assertEquals(SUCCESS, b.reply(REPLY_TOPIC, "c", "1", "answer"));

        assertEquals(List.of(), a.replies);
        assertEquals(List.of("early", "answer"), b.replies);
    }

    @Test
    void aReplyToARequestAtAnotherBrokerNeedsAClientIdOfOneUser() {
        try (Tenant service = new Tenant(broker, "S", "GS")) {
            service.allowReplies();
            a.connect("c");
            assertEquals(SUCCESS, service.reply(REPLY_TOPIC, "c", "1", "for a"));
            b.connect("c");
            assertEquals(SYSTEM_ERROR, service.reply(REPLY_TOPIC, "c", "2", "for b"));
            b.request("c", "3", "question");
            assertEquals(SUCCESS, service.reply(REPLY_TOPIC, "c", "3", "for b"));

            assertEquals(List.of("for a"), a.replies);
            assertEquals(List.of("for b"), b.replies);
        }
    }

    @Test
    void aReplyPassesAServiceThatForwardedTheRequestBeforeItsFirstHeartbeat() {
        try (Tenant service = new Tenant(broker, "S", "GS")) {
            service.allowReplies();
            a.allow(Rule.allow(Resource.parse("Topic:B"), SUB));
            a.allow(Rule.allow(Resource.parse("Topic:S"), PUB));
            b.connect("c");
            b.request("c", "1", "question");
            a.send("S", "1", "REPLY_TO_CLIENT\1c\2CORRELATION_ID\0011\2", "question");

            assertEquals(SUCCESS, service.reply(REPLY_TOPIC, "c", "1", "answer"));
            assertEquals(List.of("answer"), b.replies);
        }
    }

    @Test
    void aReplyReachesARequesterWhoseHeartbeatsNeedNoSignature(@TempDir Path directory) {
        try (BrokerFixture lenient =
                        Tenant.broker(
                                directory,
                                "authenticationWhitelist=34",
                                "authorizationWhitelist=34");
                Tenant user = new Tenant(lenient, "U", "GU")) {
            user.allowReplies();
            user.connect("c");
            user.request("c", "1", "question");

            assertEquals(SUCCESS, user.reply(REPLY_TOPIC, "c", "1", "answer"));
            assertEquals(List.of("answer"), user.replies);
        }
    }

    @Test
    void aReplyNeedsPubOnTheReplyTopicWhateverTopicItNames() {
        b.connect("c");

        assertEquals(NO_PERMISSION, a.reply("A", "c", "1", "forged"));
        assertEquals(List.of(), b.replies);
    }

    @Test
    void aGroupGetsNoRetryOfTheGroupThatIsNamedLikeItsPopRetries() {
        MessageExt own = a.retryByPop("1", "of a");
        b.send("B", "2", "", "sent back by b");
        b.sendBack(eventually(() -> b.pullAll("B"), it -> !it.isEmpty()).get(0).physicalOffset());
        b.send(b.retryTopic(), "3", "RETRY_TOPIC\1B\2", "sent by b");
        List<MessageExt> all =
                eventually(() -> Tenant.stored(broker, b.retryTopic()), it -> it.size() == 3);

        for (MessageExt ofB : all.subList(1, 3)) {
            assertEquals(NO_PERMISSION, a.sendBack(ofB.physicalOffset()), Tenant.text(ofB.body()));
        }
        assertEquals(1, a.pop(32).size());
        assertFalse(a.hasHeard("by b"));
        assertEquals(SUCCESS, a.sendBack(own.physicalOffset()));
    }

    @Test
    void aGroupGetsNoPopRetryThatIsStoredInItsRetryTopic() {
        long ofA = a.retryByPop("1", "of a").physicalOffset();
        b.send(b.retryTopic(), "1", "RETRY_TOPIC\1B\2", "of b");

        assertEquals(
                List.of("of b"),
                bodies(eventually(() -> b.pullAll(b.retryTopic()), it -> it.size() > 0)));
        assertEquals(NO_PERMISSION, b.sendBack(ofA));
        assertEquals(NO_PERMISSION, b.call(view(ofA)).code());
        assertEquals(List.of("of b"), bodies(b.call(query(b.retryTopic(), "1")).messages()));
        assertFalse(b.hasHeard("of a"));
    }

    @Test
    void aSentRetryThatNamesThePoppedTopicStaysWithItsOwnGroup() {
        a.retryByPop("1", "of a");
        b.allow(Rule.allow(Resource.parse("Topic:A"), SUB));

        b.send(b.retryTopic(), "2", "RETRY_TOPIC\1A\2", "forged");

        eventually(() -> bodies(b.pullAll(b.retryTopic())), it -> it.contains("forged"));
        assertEquals(1, a.pop(32).size());
        assertFalse(a.hasHeard("forged"));
    }

    @Test
    void aSentRetryReachesItsGroupInANamespaceWhoseNameEndsWithItsTopic() {
        try (Tenant user = new Tenant(broker, "ns%T", "ns%G_T")) {
            user.send(user.retryTopic(), "1", "RETRY_TOPIC\1T\2", "again");

            eventually(() -> user.pullAll(user.retryTopic()), it -> it.size() == 1);
        }
    }

    @Test
    void aPopRetryOfApachesBrokerIsToldApartByItsGroup() {
        a.retryByPop("1", "of a");
        String asApacheStoresIt = "KEYS\0012\0021ST_POP_TIME\0011\2ORIGIN_GROUP\1GA\2";
        b.asRoot(
                Tenant.message(
                        RequestCode.SEND_MESSAGE_V2, b.retryTopic(), asApacheStoresIt, "of a too"));
        b.send(b.retryTopic(), "2", "RETRY_TOPIC\1B\2", "of b");
        long ofA =
                eventually(() -> Tenant.stored(broker, b.retryTopic()), it -> it.size() == 3)
                        .get(1)
                        .physicalOffset();

        assertEquals(List.of("of b"), bodies(b.pullAll(b.retryTopic())));
        assertEquals(NO_PERMISSION, b.sendBack(ofA));
        assertEquals(NO_PERMISSION, b.call(view(ofA)).code());
        assertFalse(b.hasHeard("of a"));
        assertEquals(2, a.pop(32).size());
    }

    @Test
    void aCopyJobNeitherReadsNorWritesThePopRetriesOfAnotherGroup() {
        a.retryByPop("1", "of a");
        b.allow(Rule.allow(Resource.parse("Cluster:*"), Action.UPDATE));

        assertEquals(NO_PERMISSION, b.call(copy(b.retryTopic(), "B")).code());
        assertEquals(NO_PERMISSION, b.call(copy("B", b.retryTopic())).code());

        b.allow(Rule.allow(Resource.parse("Topic:A"), SUB));
        b.succeeds(copy(b.retryTopic(), "B"));
    }

    private static RemotingCommand copy(String source, String target) {
        var order =
                new CopyOrder(
                        "job",
                        "broker-a",
                        source,
                        target,
                        false,
                        List.of(new CopyRange(0, 0, 1)),
                        CopyOrder.UNLIMITED);
        return RemotingCommand.request(
                RequestCode.COPY_JOB,
                out -> out.put("action", CopyJobRequestHeader.START),
                order.toJson());
    }

    @Test
    void askingAboutAnOwnGroupTellsNothingOfAnotherTopic() {
        a.retryByPop("1", "of a");
        for (int code :
                List.of(
                        RequestCode.GET_CONSUME_STATS,
                        RequestCode.QUERY_CONSUME_TIME_SPAN,
                        RequestCode.GET_LAG,
                        RequestCode.PREVIEW_RESET_OFFSET)) {
            assertEquals(
                    NO_PERMISSION,
                    a.call(aboutGroup(code, "topic", "B")).code(),
                    RequestCode.nameOf(code));
            a.succeeds(aboutGroup(code, "topic", "A"));
        }
        assertEquals(
                NO_PERMISSION,
                a.call(aboutGroup(RequestCode.GET_CONSUME_STATS, "topicList", "A;B")).code());

        try (Tenant watcher = new Tenant(broker, "W", "GA")) {
            watcher.succeeds(aboutGroup(RequestCode.GET_CONSUME_STATS, "topic", "A"));
        }
    }

    private static RemotingCommand aboutGroup(int code, String field, String topics) {
        return RemotingCommand.request(
                code,
                out -> {
                    out.put("group", "GA");
                    out.put("consumerGroup", "GA");
                    out.put(field, topics);
                    out.put("timestamp", "0");
                    out.put("isForce", "true");
                });
    }

    static RemotingCommand view(long physicalOffset) {
        return RemotingCommand.request(
                RequestCode.VIEW_MESSAGE_BY_ID, new ViewMessageRequestHeader("", physicalOffset));
    }

    static RemotingCommand query(String topic, String key) {
        return RemotingCommand.request(
                RequestCode.QUERY_MESSAGE,
                new QueryMessageRequestHeader(topic, key, 32, 0, Long.MAX_VALUE, false, ""));
    }
}
