package io.apogeemq.broker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.ProducerGroupsFixture;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.common.Slow;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.index.IndexConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rounds of the checker, between any two turns of the dispatch. */
class TransactionCheckerTest {
    private static final HostAddress HOST = HostAddress.of(new byte[4], 1);
    private static final TransactionConfig CONFIG =
            new TransactionConfig(Duration.ZERO, Duration.ofSeconds(30), 15, Duration.ofHours(48));

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private final ManualLoops loops = new ManualLoops(clock);
    private final AskedProducer producer = new AskedProducer();
    private final HalfMessages halves = new HalfMessages();
    private final ProducerGroups producers = ProducerGroupsFixture.of("PG", producer, clock);
    private final Map<String, AskedProducer> named = new HashMap<>(Map.of("i", producer));
    private final CheckPace pace = new CheckPace();
    private MessageStore store;
    private TransactionChecker checker;

    @BeforeEach
    void open() {
        store =
                MessageStore.open(
                                StoreConfig.at(directory)
                                        .index(new IndexConfig(true, 100, 400))
                                        .build(),
                                ArrivalListener.NONE,
                                clock,
                                StoreFiles.onDisk(),
                                loops)
                        .start();
        checker =
                new TransactionChecker(
                        halves,
                        new HalfReader(store),
                        new HalfEnding(
                                halves,
                                new MessageCopier(
                                        store, HOST, topic -> 8, topic -> QueueLayout.PLAIN),
                                () -> {}),
                        new CheckRequests(
                                producers, ProducerGroupsFixture.NONE_ELSEWHERE, "broker-a"),
                        pace,
                        store,
                        () -> CONFIG,
                        new LogThrottle(Duration.ofSeconds(10), clock));
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** It answers far fewer in a round than are open, and drops what its queue can't hold. */
    @Slow
    @ParameterizedTest
    @ValueSource(ints = {500, 5000})
    void aSlowProducerIsAskedOnceAboutEachAndNoneIsGivenUp(int count) {
        for (int i = 0; i < count; i++) {
            send("key" + i);
        }
        while (store.maxOffset(TopicName.TRANSACTION_HALF, 0) < count) {
            dispatch();
        }

        for (int answered = 0; answered < count; answered++) {
            while (answered % (count / 25) == 0 && checker.run() == 0) {
                dispatch();
            }
            checker.askBacklogs();
            assertTrue(producer.questions().size() <= CheckPace.MOST_UNANSWERED);
            long asked = producer.questions().remove().queueOffset();
            assertEquals(answered, asked);
            assertEquals(HalfState.OPEN, halves.claim(asked));
            halves.finish(asked, HalfState.ROLLED_BACK, 0);
            pace.answered(asked);
        }

        assertEquals(0, producer.questions().size());
    }

    @Test
    void aSilentProducerIsAskedAboutAllInTurn() {
        int count = 3 * CheckPace.MOST_UNANSWERED;
        for (int i = 0; i < count; i++) {
            send("key" + i);
        }

        while (producer.questions().size() < count) {
            dispatch();
            checker.run();
            checker.askBacklogs();
        }

        assertEquals(
                count,
                producer.questions().stream()
                        .limit(count)
                        .map(it -> it.queueOffset())
                        .distinct()
                        .count());
    }

    @Test
    void aNewTransactionDoesNotWaitForTheBacklogOfASilentProducer() {
        for (int i = 0; i < 4 * CheckPace.MOST_UNANSWERED; i++) {
            send("key" + i);
        }
        wholeRound();
        long newest = send("new");

        wholeRound();

        assertTrue(producer.questions().stream().anyMatch(it -> it.queueOffset() == newest));
    }

    private void wholeRound() {
        do {
            dispatch();
            checker.askBacklogs();
        } while (checker.run() < CONFIG.interval().toMillis());
    }

    @Test
    void asksOnlyAboutTheLastOfTwoHalfMessagesWithOneKey() {
        long first = send("A");
        dispatch();
        long second = send("A");

        long wait = checker.run(); // the second one is not yet in the index
        dispatch();
        checker.run();

        assertTrue(wait < 1000, "waits " + wait + " ms");
        assertEquals(HalfState.ROLLED_BACK, halves.claim(first));
        assertEquals(1, producer.questions().size());
        assertEquals(second, producer.questions().remove().queueOffset());
    }

    @Test
    void asksAboutHalfMessagesFromBothSidesOfAClockThatWasSetBack() {
        long right = clock.millis();
        send("A");
        dispatch();
        clock.setMillis(right - Duration.ofDays(730).toMillis());
        send("B");
        dispatch();
        checker.run();
        assertEquals(2, producer.questions().size());

        clock.setMillis(right + 1000);
        checker.run();
        assertEquals(2, halves.openCount(), "none is given up for its age");
    }

    @Test
    void forgetsAHalfMessageThatIsSentAgainAfterAQuestion() {
        long first = send("A");
        dispatch();
        checker.run();
        assertEquals(first, producer.questions().remove().queueOffset());

        long second = send("A");
        dispatch();
        checker.run();

        assertEquals(HalfState.ROLLED_BACK, halves.claim(first));
        assertEquals(1, producer.questions().size());
        assertEquals(second, producer.questions().remove().queueOffset());
    }

    // Below, "s" is the sender, "t" has sent to its topic, "o" to another one, and "i" is idle.

    @Test
    void asksTheSenderThenThoseOfItsTopicAndTheOthersLast() {
        sentTo("Other", join("o"));
        sentTo("T", join("t"));
        openTransaction(join("s"));

        assertEquals("ststststststsio-", askedIn(16));
        assertEquals(0, halves.openCount());
    }

    @Test
    void asksASenderBeforeItsFirstHeartbeatAndAfterItHasReconnected() {
        sentTo("T", join("t"));
        AskedProducer sender = connect("s");
        openTransaction(sender);
        assertEquals("s", askedIn(1));

        ProducerGroupsFixture.join(producers, "PG", sender, "s");
        producers.connectionClosed(sender);
        ProducerGroupsFixture.join(producers, "PG", connect("r"), "s");

        assertEquals("rtr", askedIn(3));
    }

    @Test
    void asksTheOthersAtOnceButCountsNothingWhileTheSenderMayReturn() {
        sentTo("Other", join("o"));
        openTransaction(join("s"));

        producers.connectionClosed(named.get("s"));

        assertEquals("io".repeat(13), askedIn(13));
        assertEquals(0, halves.checks(0));
        assertEquals("ioi", askedIn(3));
        assertEquals(3, halves.checks(0));
    }

    @Test
    void asksAProducerThatStartsInPlaceOfTheSenderAtOnce() {
        openTransaction(join("s"));
        producers.connectionClosed(named.get("s"));
        assertEquals("ii", askedIn(2));

        join("n");

        assertEquals("nin", askedIn(3));
        assertEquals(2, halves.checks(0));
    }

    @Test
    void asksTheOthersIfTheSenderHasLeftTheGroupButKeepsItsConnection() {
        ProducerGroupsFixture.join(producers, "Another", connect("s"), "s");
        openTransaction(named.get("s"));

        assertEquals("sii", askedIn(3));
    }

    @Test
    void aRestartedApplicationMayHaveSentOnlyToItsOtherTopic() {
        sentTo("Second", join("s"));
        openTransaction(named.get("s"));
        producers.connectionClosed(named.get("s"));

        sentTo("Second", join("n"));

        assertEquals("nin", askedIn(3));
        assertFalse(isStranger("n"));
    }

    @Test
    void aNewProducerOfASharedGroupRollsNothingBackUntilItHasSentToTheTopic() {
        sentTo("Other", join("o"));
        openTransaction(join("s"));
        producers.connectionClosed(named.get("s"));
        producers.connectionClosed(named.get("o"));

        join("n");
        assertTrue(isStranger("n"));
        sentTo("T", named.get("n"));
        assertFalse(isStranger("n"));
    }

    @Test
    void aGroupIsNoLongerSharedOnceTheOtherApplicationHasBeenAwayForDays() {
        sentTo("Other", join("o"));
        openTransaction(join("s"));
        producers.connectionClosed(named.get("o"));
        join("o");
        join("n");

        passFourDays();
        assertTrue(isStranger("n"));
        producers.connectionClosed(named.get("o"));
        passFourDays();
        assertFalse(isStranger("n"));
    }

    private void passFourDays() {
        producers.expire();
        clock.advance(Duration.ofDays(4));
        producers.expire();
    }

    private boolean isStranger(String name) {
        return new CheckCandidates(producers, "PG", "T", named.get("s").remoteAddress(), 0, false)
                .isStranger(named.get(name));
    }

    @Test
    void asksTheHostOfASenderWhoseHeartbeatsTakeAnotherConnection() {
        sentTo("Other", join("o"));
        openTransaction(connect("s"));

        assertEquals("sii", askedIn(3));
    }

    @Test
    void tellsApplicationsWithOneClientIdApart() {
        AskedProducer other = connect("o");
        ProducerGroupsFixture.join(producers, "PG", other, "s");
        sentTo("Other", other);
        openTransaction(join("s"));

        assertEquals("sss", askedIn(3));
    }

    @Test
    void asksEverybodyOnceTheSenderIsForgotten() {
        sentTo("Other", join("o"));
        openTransaction(join("s"));
        producers.connectionClosed(named.get("s"));

        for (int port = 1000; port < 4000; port++) {
            var brief = new AskedProducer(port);
            sentTo("Other", brief);
            producers.connectionClosed(brief);
        }

        assertEquals("ioio", askedIn(4));
    }

    /** A gateway in the broker's process numbers its connections anew after a restart. */
    @Test
    void takesNobodyForTheSenderWhoHasOnlyGotItsAddress() {
        AskedProducer other = join("o");
        send("A", HostAddress.of(other.remoteAddress()));
        dispatch();
        sentTo("Other", other);

        assertEquals("ioio", askedIn(4));
    }

    private AskedProducer connect(String name) {
        named.put(name, new AskedProducer(named.size() + 1));
        return named.get(name);
    }

    private AskedProducer join(String name) {
        ProducerGroupsFixture.join(producers, "PG", connect(name), name);
        return named.get(name);
    }

    private void sentTo(String topic, AskedProducer sender) {
        String id = producers.clientIdOf(sender).orElse("");
        producers
                .senders()
                .note(sender.remoteAddress(), halves.end(), sender, Rights.ALL, id, "PG", topic);
    }

    private void openTransaction(AskedProducer sender) {
        clock.advance(Duration.ofSeconds(1));
        sentTo("T", sender);
        send("A", HostAddress.of(sender.remoteAddress()));
        dispatch();
    }

    /** For each round, the names of the producers that were asked, or a dash. */
    private String askedIn(int rounds) {
        var asked = new StringBuilder();
        for (int i = 0; i < rounds; i++) {
            clock.advance(CONFIG.interval());
            checker.run();
            asked.append(
                    named.keySet().stream()
                            .filter(it -> named.get(it).questions().poll() != null)
                            .sorted()
                            .reduce(String::concat)
                            .orElse("-"));
        }
        return asked.toString();
    }

    private long send(String uniqueKey) {
        return send(uniqueKey, HOST);
    }

    private long send(String uniqueKey, HostAddress bornHost) {
        byte[] properties =
                MessageProperties.builder()
                        .put(PropertyKeys.PRODUCER_GROUP, "PG")
                        .put(PropertyKeys.UNIQUE_KEY, uniqueKey)
                        .put(PropertyKeys.REAL_TOPIC, "T")
                        .put(PropertyKeys.REAL_QUEUE_ID, "0")
                        .build()
                        .encodeToBytes();
        AppendReceipt receipt = new AppendReceipt();
        store.append(
                AppendRequest.internal(
                        TopicName.TRANSACTION_HALF,
                        bornHost,
                        clock.millis(),
                        new byte[10],
                        properties),
                receipt);
        halves.add(receipt.queueOffset());
        return receipt.queueOffset();
    }

    private void dispatch() {
        loops.takeTurns(new SplittableRandom(1));
    }
}
