package io.apogeemq.broker.send.dedup;

import static io.apogeemq.broker.send.dedup.Sends.batch;
import static io.apogeemq.broker.send.dedup.Sends.receipt;
import static io.apogeemq.broker.send.dedup.Sends.setTopic;
import static io.apogeemq.broker.send.dedup.Sends.single;
import static io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader.COMMIT;
import static io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader.ROLLBACK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.flow.FlowCalls;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.Deduplication;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.RecallMessageRequestHeader;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which sends a broker takes for repeats, and what it answers. */
@Live
class RepeatedSendsTest {
    private static final String BY_ID = "ById";
    private static final String BY_KEY = "ByKey";
    private static final String HALF = " TRAN_MSG=true PGROUP=PG";
    private static final String TIMED = " TIMER_DELAY_SEC=3600";

    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        receipt(setTopic(broker, BY_ID, "+dedup.window=10m"));
        receipt(setTopic(broker, BY_KEY, "+dedup.window=10m,+dedup.by=key"));
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void everyKindOfMessageGetsItsFirstReceiptAlsoAfterARestart() {
        List<String> kinds = List.of("UNIQ_KEY=a", "UNIQ_KEY=b DELAY=18", "UNIQ_KEY=c" + TIMED);
        List<Map<String, String>> first = kinds.stream().map(it -> send(BY_ID, 1, it)).toList();
        assertTrue(first.get(2).containsKey("recallHandle"));

        broker.skip(Duration.ofSeconds(2));
        assertEquals(first, kinds.stream().map(it -> send(BY_ID, 0, it)).toList());
        assertEquals("3", broker.status().get("apogee.dedupRepeats"));

        broker.restart(); // on another port, which the ids of new messages would show
        assertEquals(first, kinds.stream().map(it -> send(BY_ID, 0, it)).toList());
        assertEquals("0", send(BY_ID, 0, "UNIQ_KEY=new").get("queueOffset"));
    }

    @Test
    void aKeyIdentifiesAMessageWhateverItsIdAndBody() {
        Map<String, String> first = send(BY_KEY, 1, "UNIQ_KEY=a KEYS=order-1" + TIMED);

        Answer repeat = broker.call(single(BY_KEY, 0, "UNIQ_KEY=b KEYS=order-1", "another"));

        assertEquals(first, receipt(repeat));
        assertEquals("1:0:YQ==", repeat.fields().get("places"));
    }

    @Test
    void messagesWithoutKeysGoByTheirIdAndThoseWithoutAnIdAreAllStored() {
        assertEquals(send(BY_KEY, 0, "UNIQ_KEY=a"), send(BY_KEY, 0, "UNIQ_KEY=a"));
        assertAllStored(BY_KEY, "UNIQ_KEY=b", "UNIQ_KEY=c", "TAGS=x", "TAGS=x");
        assertEquals("0:0,0:1", positions(broker.call(batch(BY_ID, 0, "TAGS=x", "TAGS=x"))));

        byte[] body = {1};
        assertNotEquals(
                receipt(broker.send(BY_KEY, 0, "KEYS\1 \2UNIQ_KEY\1d", body)),
                receipt(broker.send(BY_KEY, 0, "KEYS\1 \2UNIQ_KEY\1e", body)));
    }

    @Test
    void aChangedMessageUnderAnOldIdIsNoRepeat() {
        assertAllStored(
                BY_ID,
                "UNIQ_KEY=a",
                "UNIQ_KEY=a TAGS=x",
                "UNIQ_KEY=a TAGS=x KEYS=k",
                "UNIQ_KEY=a TAGS=x KEYS=k round=2",
                "UNIQ_KEY=a TAGS=x KEYS=k round=2 DELAY=17",
                "UNIQ_KEY=a TAGS=x KEYS=k round=2 DELAY=18");
        assertEquals(
                send(BY_ID, 0, "UNIQ_KEY=b traceparent=1"),
                send(BY_ID, 0, "UNIQ_KEY=b traceparent=2"));
    }

    @Test
    void equalFingerprintsAreNotEnough() {
        String end = "x".repeat(100); // only the ends of a body are hashed

        Answer first = broker.call(single(BY_ID, 0, "UNIQ_KEY=a", end + "1" + end));
        Answer second = broker.call(single(BY_ID, 0, "UNIQ_KEY=a", end + "2" + end));

        assertEquals("0:0", positions(first));
        assertEquals("0:1", positions(second));
    }

    @Test
    void aMessageIsNewInEachTopicAndWhenItReturnsAsADeadLetter() {
        String message = "UNIQ_KEY=a KEYS=k";
        Map<String, String> first = send(BY_ID, 0, message);

        Map<String, String> sentOn = send(BY_KEY, 0, message);

        assertNotEquals(first, sentOn);
        assertEquals(sentOn, send(BY_KEY, 0, message + " RETRY_TOPIC=" + BY_ID));
        assertNotEquals(first, send(BY_ID, 0, message + " RETRY_TOPIC=" + BY_ID));
        assertNotEquals(sentOn, send(BY_KEY, 0, message + " RETRY_TOPIC=" + BY_KEY));
    }

    @Test
    void aDeliveredMessageThatIsSentToWaitAgainIsNoRepeat() {
        String delayed = "UNIQ_KEY=a KEYS=k DELAY=18";
        for (String topic : List.of(BY_ID, BY_KEY)) {
            String received = delayed + " REAL_TOPIC=" + topic + " REAL_QID=0";
            assertAllStored(topic, delayed, received, received);

            String forwarded = "UNIQ_KEY=b KEYS=l DELAY=18 REAL_TOPIC=Other REAL_QID=0";
            assertEquals(send(topic, 0, forwarded), send(topic, 0, forwarded));
        }
    }

    @Test
    void aFirstCopyInAQueueThatWasRemovedDoesNotCount() {
        Map<String, String> kept = send(BY_ID, 0, "UNIQ_KEY=a");
        send(BY_ID, 1, "UNIQ_KEY=b");
        Map<String, String> waiting = send(BY_ID, 1, "UNIQ_KEY=c DELAY=18");

        receipt(broker.createTopic(BY_ID, 1, 6));

        assertEquals(kept, send(BY_ID, 0, "UNIQ_KEY=a"));
        assertEquals("0:1", positions(broker.call(single(BY_ID, 0, "UNIQ_KEY=b"))));
        assertEquals(waiting, send(BY_ID, 0, "UNIQ_KEY=c DELAY=18"));
    }

    @Test
    void noOneWaySendIsDroppedWhenManyConnectionsBringMoreThanCanWait() {
        int connections = 300;
        int each = 32;
        FlowCalls flow = new FlowCalls(broker);
        receipt(setTopic(broker, BY_ID, "+quota.bytesPerSecond=1"));
        receipt(broker.call(single(BY_ID, 1, "UNIQ_KEY=first", "x".repeat(10_000))));
        List<RemotingClient> clients = Stream.generate(this::newClient).limit(connections).toList();
        try {
            int number = 0;
            for (RemotingClient client : clients) {
                receipt(BrokerFixture.get(broker.callAsync(client, single(BY_KEY, 0, "KEYS=k"))));
                for (int i = 0; i < each; i++) {
                    String sameId = "UNIQ_KEY=a number=" + number++;
                    client.oneway(broker.address(), single(BY_ID, 0, sameId));
                }
            }
            flow.awaitWaiting(number);

            receipt(setTopic(broker, BY_ID, "-quota.bytesPerSecond"));

            broker.awaitVisible(BY_ID, 0, number);
        } finally {
            clients.forEach(RemotingClient::close);
        }
    }

    @Test
    void retryTopicsStoreEverySend() {
        receipt(setTopic(broker, "%RETRY%CG", ""));
        var ofEarlierRelease =
                TopicConfig.of("%RETRY%CG", 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(Map.of(Deduplication.WINDOW, "10m"));

        assertTrue(
                setTopic(broker, "%RETRY%CG", "+dedup.window=10m")
                        .remark()
                        .contains("under the same id"));
        assertEquals(Optional.empty(), Deduplication.of(ofEarlierRelease));

        assertAllStored("%RETRY%CG", "UNIQ_KEY=a RETRY_TOPIC=T", "UNIQ_KEY=a RETRY_TOPIC=T");
    }

    @Test
    void aMessageForAnotherLightQueueIsNoRepeat() {
        for (String topic : List.of(BY_ID, BY_KEY)) {
            String queue = " INNER_MULTI_DISPATCH=%LMQ%" + topic;
            List<String> sends =
                    Stream.of(queue + "a", queue + "b", "", " __LITE_TOPIC=a", " __LITE_TOPIC=b")
                            .map(it -> "UNIQ_KEY=a KEYS=k" + it)
                            .toList();
            Supplier<List<String>> sendAll =
                    () -> sends.stream().map(it -> send(topic, 0, it).get("msgId")).toList();
            List<String> first = sendAll.get();

            assertEquals(sends.size(), Set.copyOf(first).size());
            assertEquals(first, sendAll.get());
            broker.restart();
            assertEquals(first, sendAll.get());
        }
    }

    @Test
    void anotherPriorityOrBuyerMakesAnotherMessage() {
        assertAllStored(
                BY_ID, "UNIQ_KEY=a _SYS_MSG_PRIORITY_=1", "UNIQ_KEY=a", "UNIQ_KEY=a BUYER_ID=b");
    }

    @Test
    void aPackedBatchThatNamesItsFirstCopyIsStoredOnce() {
        receipt(setTopic(broker, "P", "+queue.type=BatchCQ"));
        Map<String, String> first = receipt(broker.call(batch("P", 1, "UNIQ_KEY=a", "UNIQ_KEY=b")));
        var hints = new SendHints(3000, first.get("msgId"));

        assertEquals(first, repeat(hints, "UNIQ_KEY=a", "UNIQ_KEY=b"));
        assertEquals(first, repeat(hints, "UNIQ_KEY=a traceparent=2", "UNIQ_KEY=b"));
        assertEquals("2", repeat(hints, "UNIQ_KEY=a", "UNIQ_KEY=c").get("queueOffset"));
        assertEquals("4", repeat(hints, "UNIQ_KEY=a").get("queueOffset"));
        assertEquals(
                "5", repeat(hints, "UNIQ_KEY=a", "UNIQ_KEY=b", "UNIQ_KEY=c").get("queueOffset"));
    }

    private Map<String, String> repeat(SendHints hints, String... messages) {
        return receipt(broker.call(batch("P", 1, messages).withMoreFields(hints)));
    }

    @Test
    void eachMessageOfABatchCountsByItself() {
        String a = send(BY_ID, 1, "UNIQ_KEY=a WAIT=true").get("msgId");
        Answer bc = broker.call(batch(BY_ID, 1, "UNIQ_KEY=b", "UNIQ_KEY=c"));
        assertFalse(bc.fields().containsKey("places"));

        Answer mixed =
                broker.call(
                        batch(
                                BY_ID,
                                0,
                                "UNIQ_KEY=c",
                                "UNIQ_KEY=d",
                                "UNIQ_KEY=a",
                                "UNIQ_KEY=e",
                                "UNIQ_KEY=d"));

        assertEquals("1:2,0:0,1:0,0:1,0:0", positions(mixed));
        assertEquals(
                List.of(1L, 2L), List.of(mixed.number("queueId"), mixed.number("queueOffset")));
        List<String> ids = offsetIds(mixed);
        assertEquals(
                List.of(offsetIds(bc).get(1), a, ids.get(1)),
                List.of(ids.get(0), ids.get(2), ids.get(4)));
        broker.awaitVisible(BY_ID, 0, 2);
        assertEquals(
                List.of("d " + ids.get(1), "e " + ids.get(3)),
                broker.pull(BY_ID, 0, 0).messages().stream()
                        .map(it -> it.msgId() + " " + it.offsetMsgId())
                        .toList());
        assertEquals(
                receipt(bc), receipt(broker.call(batch(BY_ID, 0, "UNIQ_KEY=b", "UNIQ_KEY=c"))));
        assertEquals(ids.get(3), send(BY_ID, 1, "UNIQ_KEY=e").get("msgId"));
    }

    @Test
    void aRefusedBatchLeavesNothingToRepeat() {
        byte[] whole = Sends.encodedBatch(new byte[1], "UNIQ_KEY=a", "UNIQ_KEY=b");
        byte[] cut = Arrays.copyOf(whole, whole.length - 1);
        byte[] other = Sends.encodedBatch(new byte[1], "UNIQ_KEY=c", "UNIQ_KEY=d");
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, broker.call(batch(BY_ID, 0, cut)).code());
        assertEquals(
                ResponseCode.MESSAGE_ILLEGAL,
                broker.call(batch(BY_ID, 0, Arrays.copyOf(other, other.length - 1))).code());

        assertEquals("0:0,0:1", positions(broker.call(batch(BY_ID, 0, whole))));
        assertEquals("2", send(BY_ID, 0, "UNIQ_KEY=c").get("queueOffset"));
    }

    @Test
    void sendsThatRaceOnTwoConnectionsAreStoredOnce() {
        int rounds = 300;
        List<CompletableFuture<Answer>> singles = new ArrayList<>();
        List<CompletableFuture<Answer>> pairs = new ArrayList<>();
        try (RemotingClient other = newClient()) {
            BrokerFixture.get(broker.callAsync(other, single(BY_KEY, 0, "KEYS=loads")));
            for (int i = 0; i < rounds; i++) {
                singles.add(broker.callAsync(single(BY_ID, 0, "UNIQ_KEY=" + i)));
                pairs.add(
                        broker.callAsync(
                                other, batch(BY_ID, 0, "UNIQ_KEY=" + i, "UNIQ_KEY=" + (i + 1))));
            }

            for (int i = 0; i < rounds; i++) {
                assertEquals(
                        offsetIds(BrokerFixture.get(singles.get(i))).get(0),
                        offsetIds(BrokerFixture.get(pairs.get(i))).get(0));
            }
        }
        assertEquals("" + (rounds + 1), send(BY_ID, 0, "UNIQ_KEY=last").get("queueOffset"));
    }

    @Test
    void aFloodOfOneConnectionIsStoredWholeAndInOrder() {
        int messages = 3000;
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        send(BY_KEY, 0, "KEYS=connects");
        for (int i = 0; i < messages; i++) {
            String id = i % 10 == 0 ? "reused" : "" + i; // only the disk tells that it is new
            answers.add(broker.callAsync(single(BY_ID, 0, "UNIQ_KEY=" + id + " number=" + i)));
        }

        for (int i = 0; i < messages; i++) {
            assertEquals("0:" + i, positions(BrokerFixture.get(answers.get(i))));
        }
    }

    @Test
    void aRestartLoadsEveryQueueBackToTheStartOfTheWindow() {
        String[] old = messages("old", 40);
        String[] recent = messages("recent", 700);
        receipt(broker.call(batch(BY_ID, 0, old)));
        broker.skip(Duration.ofMinutes(6));
        receipt(broker.call(batch(BY_ID, 1, Arrays.copyOf(recent, 300))));
        Answer first = broker.call(batch(BY_ID, 0, recent));

        broker.restartAfter(Duration.ofMinutes(6));

        assertEquals(first.fields(), broker.call(batch(BY_ID, 0, recent)).fields());
        assertFalse(broker.call(batch(BY_ID, 0, old)).fields().containsKey("places"));
    }

    @ParameterizedTest
    @ValueSource(ints = {-8, 8})
    void theWindowHoldsAfterAWrongClock(int hours) {
        Map<String, String> before = send(BY_ID, 0, "UNIQ_KEY=a");
        broker.awaitVisible(BY_ID, 0, 1);
        broker.skip(Duration.ofHours(hours));
        Map<String, String> during = send(BY_ID, 0, "UNIQ_KEY=b");
        broker.awaitVisible(BY_ID, 0, 2);
        broker.skip(Duration.ofHours(-hours));

        assertEquals(before, send(BY_ID, 0, "UNIQ_KEY=a"));
        assertEquals(during, send(BY_ID, 0, "UNIQ_KEY=b"));
        broker.restart();
        assertEquals(before, send(BY_ID, 0, "UNIQ_KEY=a"));
        assertEquals(during, send(BY_ID, 0, "UNIQ_KEY=b"));
        assertEquals("2", send(BY_ID, 0, "UNIQ_KEY=c").get("queueOffset"));
        broker.restartAfter(Duration.ofMinutes(11));
        assertEquals("3", send(BY_ID, 0, "UNIQ_KEY=b").get("queueOffset"));
    }

    @Test
    void theWindowCountsFromTheFirstCopyAndFollowsTheAttribute() {
        Map<String, String> first = send(BY_ID, 0, "UNIQ_KEY=a");
        broker.skip(Duration.ofMinutes(6));
        assertEquals(first, send(BY_ID, 0, "UNIQ_KEY=a"));
        broker.skip(Duration.ofMinutes(6));
        assertEquals("1", send(BY_ID, 0, "UNIQ_KEY=a").get("queueOffset"));

        broker.skip(Duration.ofMinutes(2));
        receipt(setTopic(broker, BY_ID, "+dedup.window=1m"));
        assertEquals("2", send(BY_ID, 0, "UNIQ_KEY=a").get("queueOffset"));

        receipt(setTopic(broker, BY_ID, "-dedup.window"));
        Answer off = broker.call(single(BY_ID, 0, "UNIQ_KEY=a"));
        assertEquals("0:3", positions(off));
        assertFalse(off.fields().containsKey("dedup"));
    }

    @Test
    void aTopicThatIsCreatedAgainHasNoPast() {
        Map<String, String> plain = send(BY_ID, 0, "UNIQ_KEY=a");
        Map<String, String> timed = send(BY_ID, 0, "UNIQ_KEY=b" + TIMED);
        Map<String, String> delayed = send(BY_ID, 0, "UNIQ_KEY=c DELAY=18");

        receipt(broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader(BY_ID)));
        receipt(setTopic(broker, BY_ID, "+dedup.window=10m"));

        assertNotEquals(plain, send(BY_ID, 0, "UNIQ_KEY=a"));
        assertNotEquals(timed, send(BY_ID, 0, "UNIQ_KEY=b" + TIMED));
        broker.restart();
        assertNotEquals(delayed, send(BY_ID, 0, "UNIQ_KEY=c DELAY=18"));
    }

    @Test
    void aRolledBackTransactionCanBeSentAgainButACommittedOneIsRepeated() {
        Map<String, String> committed = send(BY_ID, 0, "UNIQ_KEY=a" + HALF);
        Map<String, String> rolledBack = send(BY_ID, 0, "UNIQ_KEY=b" + HALF);
        Map<String, String> beforeRestart = send(BY_ID, 0, "UNIQ_KEY=c" + HALF);
        end(committed, COMMIT);
        end(rolledBack, ROLLBACK);
        end(beforeRestart, ROLLBACK);

        assertEquals(committed, send(BY_ID, 0, "UNIQ_KEY=a" + HALF));
        assertNotEquals(rolledBack, send(BY_ID, 0, "UNIQ_KEY=b" + HALF));

        broker.restart();
        assertEquals(committed, send(BY_ID, 0, "UNIQ_KEY=a" + HALF));
        assertNotEquals(beforeRestart, send(BY_ID, 0, "UNIQ_KEY=c" + HALF));
    }

    @Test
    void theAnswerAboutALostHalfMessageDoesNotEndItsRetry() {
        Map<String, String> receiptLost = send(BY_ID, 0, "UNIQ_KEY=a" + HALF);
        Map<String, String> retry = send(BY_ID, 0, "UNIQ_KEY=a" + HALF);

        end(receiptLost, ROLLBACK); // asked about it while the local transaction still runs
        end(retry, COMMIT);

        broker.awaitVisible(BY_ID, 0, 1);
    }

    @Test
    void transactionsWithOneKeyShareNoHalfMessage() {
        assertAllStored(
                BY_KEY,
                "UNIQ_KEY=a KEYS=k" + HALF,
                "UNIQ_KEY=b KEYS=k" + HALF,
                "UNIQ_KEY=a KEYS=k");
    }

    @Test
    void aTimerThatCancelsIsNeitherARepeatNorAFirstCopy() {
        for (String topic : List.of(BY_KEY, BY_ID)) {
            String message = "UNIQ_KEY=a KEYS=a" + TIMED;
            Map<String, String> first = send(topic, 0, message);
            Map<String, String> recall = send(topic, 0, message + " TIMER_DEL_UNIQKEY=a");
            assertNotEquals(first, recall);

            broker.restart();
            Map<String, String> again = send(topic, 0, message);
            assertNotEquals(first, again);
            assertNotEquals(recall, again);
        }
    }

    @Test
    void aRecalledMessageCanBeSentAgain() {
        Map<String, String> kept = send(BY_KEY, 0, "UNIQ_KEY=a KEYS=kept" + TIMED);
        Map<String, String> recalled = send(BY_KEY, 0, "UNIQ_KEY=b KEYS=now" + TIMED);
        Map<String, String> beforeRestart = send(BY_KEY, 0, "UNIQ_KEY=c KEYS=later" + TIMED);
        assertEquals(recalled, send(BY_KEY, 0, "UNIQ_KEY=d KEYS=now" + TIMED));
        recall(recalled);
        recall(beforeRestart);

        Map<String, String> again = send(BY_KEY, 0, "UNIQ_KEY=e KEYS=now" + TIMED);
        assertNotEquals(recalled, again);

        broker.restart();
        assertEquals(kept, send(BY_KEY, 0, "UNIQ_KEY=f KEYS=kept" + TIMED));
        assertEquals(again, send(BY_KEY, 0, "UNIQ_KEY=g KEYS=now" + TIMED));
        assertNotEquals(beforeRestart, send(BY_KEY, 0, "UNIQ_KEY=h KEYS=later" + TIMED));
    }

    @Test
    void aDeliveredCopyIsNeitherDroppedNorTheFirst() {
        Map<String, String> first = send(BY_ID, 0, "UNIQ_KEY=a DELAY=5");

        broker.restartAfter(Duration.ofMinutes(2));
        broker.awaitVisible(BY_ID, 0, 1);
        broker.restart();

        assertEquals(first, send(BY_ID, 0, "UNIQ_KEY=a DELAY=5"));
    }

    @Test
    void badAttributesAreRefusedWithWhatIsExpected() {
        for (String window : List.of("10", "0s", "8d", "-1m", "1.5h", "9999999999d")) {
            String remark = setTopic(broker, "T", "+dedup.window=" + window).remark();
            assertTrue(remark.contains("'" + window + "', expected a duration from 1s"), remark);
        }
        assertEquals(
                "topic attribute 'dedup.by' is 'body', expected id or key",
                setTopic(broker, "T", "+dedup.by=body").remark());
    }

    private Map<String, String> send(String topic, int queueId, String properties) {
        return receipt(broker.call(single(topic, queueId, properties)));
    }

    private RemotingClient newClient() {
        return new RemotingClient(
                ClientConfig.DEFAULT, broker.loops(), ProcessorTable.NONE, ConnectionListener.NONE);
    }

    private void assertAllStored(String topic, String... messages) {
        Set<String> offsetIds = new HashSet<>();
        for (String message : messages) {
            assertTrue(offsetIds.add(send(topic, 0, message).get("msgId")), message);
        }
    }

    private static String[] messages(String prefix, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "UNIQ_KEY=" + prefix + i)
                .toArray(String[]::new);
    }

    private static List<String> offsetIds(Answer answer) {
        return List.of(receipt(answer).get("msgId").split(",", -1));
    }

    /** Queue and offset of each message. */
    private static String positions(Answer answer) {
        List<String> contiguous =
                IntStream.range(0, offsetIds(answer).size())
                        .mapToObj(
                                i ->
                                        answer.number("queueId")
                                                + ":"
                                                + (answer.number("queueOffset") + i))
                        .toList();
        return answer.fields().getOrDefault("places", String.join(",", contiguous));
    }

    private void end(Map<String, String> half, int decision) {
        var header =
                new EndTransactionRequestHeader(
                        "",
                        "PG",
                        Long.parseLong(half.get("queueOffset")),
                        MessageId.parse(half.get("msgId")).physicalOffset(),
                        decision,
                        false,
                        "",
                        "");
        receipt(broker.call(RemotingCommand.request(RequestCode.END_TRANSACTION, header)));
    }

    private void recall(Map<String, String> timed) {
        var header = new RecallMessageRequestHeader("PG", BY_KEY, timed.get("recallHandle"));
        receipt(broker.call(RequestCode.RECALL_MESSAGE, header));
    }
}
