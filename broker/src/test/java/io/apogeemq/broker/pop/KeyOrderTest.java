package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.bodies;
import static io.apogeemq.broker.pop.Popper.counted;
import static io.apogeemq.remoting.code.ResponseCode.RECEIPT_EXPIRED;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.store.StoreConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Groups with {@code order=key}. The first character of a body is its key; "-" stands for none. */
@Live
class KeyOrderTest extends WithOneBroker {
    @Test
    void onlyMessagesOfOneKeyWaitForEachOther() {
        Popper group = keyed(broker, "Keys", "a1", "a2", "b1", "-1", "-2", "b2", "c1");

        List<PoppedMessage> first = group.pop();
        assertEquals("a1:0 b1:0 -1:0 c1:0", counted(first));
        assertEquals(List.of(), group.pop("order", true));
        var waiting = group.popWaiting("order", true);
        group.ackAll(first.subList(1, 2));

        assertEquals("b2:0", counted(BrokerFixture.get(waiting)));
        assertEquals(0, group.committed(0));
        group.ackAll(List.of(first.get(0), first.get(2)));
        assertEquals("a2:0 -2:0", counted(group.pop()));
        assertEquals(1, group.committed(0));
    }

    @Test
    void aMessageIsRetriedInPlaceUntilItIsADeadLetterAndThenItsKeyGoesOn() {
        Popper group = keyed(broker, "Retried", "a1", "b1", "a2");
        group.setGroup("'retryMaxTimes':1");
        List<PoppedMessage> first = group.pop();
        group.ackAll(first.subList(1, 2));

        group.giveBack(first.get(0));
        assertEquals("a1:0", counted(group.next()));
        broker.skip(Duration.ofHours(2));
        List<PoppedMessage> retried = group.next();
        assertEquals("a1:1", counted(retried));
        assertEquals(RECEIPT_EXPIRED, group.ack(first.get(0).receipt()));
        group.fail(retried.get(0));

        assertEquals("a2:0", counted(group.next()));
        broker.awaitVisible("%DLQ%RetriedGroup", 0, 1);
        assertEquals(0, broker.maxOffset("%RETRY%RetriedGroup_Retried", 0));
    }

    @Test
    void aRepeatedAttemptGetsItsMessagesAgainAndCountsNothing() {
        Popper group = keyed(broker, "Lost", "a1", "b1", "a2");
        group.pop("order", true, "attemptId", "x", "maxMsgNums", 1);
        group.pop("order", true, "attemptId", "y");

        assertEquals("b1:0", counted(group.pop("order", true, "attemptId", "y")));
    }

    @Test
    void theLookAheadIsBoundedAndCharged(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory, "maxPopLookAhead=3")) {
            Popper group = keyed(own, "Ahead", "a1", "a2", "a3", "b1", "a4", "c1");

            List<PoppedMessage> first = group.pop();
            assertEquals("a1:0 b1:0", counted(first));
            var waiting = group.popWaiting();
            assertEquals("5", own.status().get("apogee.popLeases"));
            long charged =
                    own.budget().ofAddress(InetAddress.getLoopbackAddress()).bytes(Holding.LEASES);
            assertTrue(charged > 64 * Leases.PLACE_BYTES, "charged " + charged);
            group.ackAll(first.subList(0, 1));

            assertEquals("a2:0 c1:0", counted(BrokerFixture.get(waiting)));
        }
    }

    @Test
    void aKeyGoesOnWhenTheLookAheadHasUsedUpTheLeases(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory, "maxPopLeasesPerGroup=2")) {
            Popper group = keyed(own, "Limited", "a1", "a2", "a3", "b1");
            List<PoppedMessage> first = group.pop();
            var waiting = group.popWaiting();

            group.ackAll(first);

            assertEquals("a2:0", counted(BrokerFixture.get(waiting)));
        }
    }

    @Test
    void theLookAheadLeavesLeasesForOtherGroups(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory, "maxPopLeases=1200")) {
            Popper group = withOneKey(own, "Greedy", 1300);
            Popper other = Popper.of(own, "Other", 1);
            other.send(0, "m");

            assertEquals(1, group.pop().size());
            assertEquals(List.of(), group.pop());

            assertEquals("m:0", counted(other.pop()));
        }
    }

    @Test
    void theLookAheadIsShortWhileHalfOfTheMemoryIsUsed(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory)) {
            Popper group = withOneKey(own, "Short", 100);
            Charge taken =
                    own.budget()
                            .ofAddress(InetAddress.getLoopbackAddress())
                            .charge(Holding.LEASES, own.budget().limit(Holding.LEASES) / 2);

            assertEquals(1, group.pop().size());
            assertEquals("33", own.status().get("apogee.popLeases"));

            taken.release();
            assertEquals(List.of(), group.pop());
            assertEquals("100", own.status().get("apogee.popLeases"));
        }
    }

    @Test
    void onePopPassesAllMessagesOfAKeyThatHaveExpired(@TempDir Path directory) {
        try (var own = new BrokerFixture(directory, "cleanResourceInterval=100")) {
            Popper group = keyed(own, "Expired", "a1", "a2", "a3");
            group.giveBack(group.pop().get(0));
            own.skip(Duration.ofHours(3));
            send(group, "a4");

            var shorter =
                    new CreateTopicRequestHeader(
                            "Expired",
                            "TBW102",
                            1,
                            1,
                            6,
                            "SINGLE_TAG",
                            0,
                            false,
                            "+retention=2h",
                            true);
            assertEquals(SUCCESS, own.call(RequestCode.UPDATE_AND_CREATE_TOPIC, shorter).code());
            Popper.awaitThat(
                    () ->
                            group.admin(
                                                    RequestCode.GET_MIN_OFFSET,
                                                    "topic",
                                                    "Expired",
                                                    "queueId",
                                                    0)
                                            .number("offset")
                                    == 3);

            assertEquals("a4:0", counted(group.pop()));
        }
    }

    @Test
    void aResetBeginsTheLinesAnew() {
        Popper group = keyed(broker, "Reset", "a1", "b1", "a2", "b2");
        List<PoppedMessage> first = group.pop();
        group.ackAll(first.subList(1, 2));
        PoppedMessage held = group.pop().get(0);

        group.admin(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                "topic",
                "Reset",
                "group",
                "ResetGroup",
                "timestamp",
                0,
                "isForce",
                true);

        assertEquals("a1:0 b1:0", counted(group.pop()));
        assertEquals(RECEIPT_EXPIRED, group.ack(held.receipt()));
    }

    @Test
    void inAPriorityTopicUrgentLevelsComeFirstAndEachHasItsOwnKeys() {
        Popper group = keyed(broker, "Ranked");
        assertEquals(SUCCESS, broker.createTopic("Ranked", 2, 6, "+message.type=PRIORITY").code());
        group.send(0, "low1", "low2");
        group.send(1, "high1", "high2");

        assertEquals("high1:0 low1:0", counted(group.pop()));
    }

    @Test
    void unwantedAndOldMessagesArePassed(@TempDir Path directory) {
        try (var own =
                new BrokerFixture(
                        (StoreConfig it) -> it.toBuilder().hotBytes(1).build(), directory)) {
            Popper group = keyed(own, "Old", "a1");
            group.sendWith(0, "TAGS\u0001T\u0002__SHARDINGKEY\u0001a\u0002", "a2");
            group.sendWith(0, "TAGS\u0001T\u0002__SHARDINGKEY\u0001a\u0002", "a3");

            List<PoppedMessage> first = group.pop("expType", "TAG", "exp", "T");
            assertEquals("a2:0", counted(first));
            own.restart();
            group.ackAll(first);

            assertEquals("a3:0", counted(group.next("expType", "TAG", "exp", "T")));
        }
    }

    @Test
    void anOrderlyBatchEndsBeforeKeysBeginAndTheOtherWayRound() {
        Popper group = Popper.of(broker, "Changed", 1);
        send(group, "a1", "a2", "b1", "a3", "b2", "a4");
        List<PoppedMessage> batch = group.pop("order", true, "maxMsgNums", 2);

        group.setGroup("'attributes':{'+order':'key'}");
        assertEquals(List.of(), group.pop("order", true));
        group.ackAll(batch.subList(0, 1));
        group.giveBack(batch.get(1));
        List<PoppedMessage> byKey = group.pop("order", true);
        assertEquals("a2:0 b1:0", counted(byKey));

        group.setGroup("'attributes':{'-order':''}");
        group.ackAll(byKey.subList(1, 2));
        assertEquals(List.of(), group.pop("order", true));
        group.fail(byKey.get(0));
        assertEquals("a2:1 a3:0 b2:0 a4:0", counted(group.next("order", true)));
    }

    @Test
    void plainLeasesHoldTheirKeysAndWaitingMessagesBecomePlainOnes() {
        Popper group = Popper.of(broker, "Plain", 1);
        send(group, "a1", "a2", "a3", "b1");
        List<PoppedMessage> plain = group.pop("maxMsgNums", 2);

        group.setGroup("'attributes':{'+order':'key'}");
        assertEquals("b1:0", counted(group.pop()));
        group.giveBack(plain.get(1));
        assertEquals(List.of(), group.pop());

        group.setGroup("'attributes':{'-order':''}");
        assertEquals("a2:0 a3:0", counted(group.pop()));
    }

    @Test
    void pullsBeginAtTheFirstOpenMessage() {
        Popper group = keyed(broker, "Pulled", "b1", "a1", "a2", "c1");
        group.ackAll(group.pop().subList(0, 1));

        group.setMode("PULL");

        assertEquals(1, group.committed(0));
    }

    @Test
    void anotherOrderIsRefused() {
        byte[] body = "{\"groupName\":\"g\",\"attributes\":{\"+order\":\"keys\"}}".getBytes(UTF_8);
        var answer =
                broker.call(
                        RemotingCommand.request(
                                RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                                CommandHeader.EMPTY,
                                body));

        assertNotEquals(SUCCESS, answer.code());
        assertTrue(answer.remark().contains("expected key"), answer.remark());
    }

    @Test
    void withoutOneOfItsPagesAQueueBeginsAgainAtTheFirstOpenMessage(@TempDir Path directory)
            throws IOException {
        try (var own = new BrokerFixture(directory)) {
            Popper group = keyed(own, "Torn", "b1");
            send(group, IntStream.range(1, 40).mapToObj(i -> "a" + i).toArray(String[]::new));
            send(group, "c1");
            group.ackAll(group.pop().subList(0, 1));
        }
        try (Stream<Path> files = Files.walk(directory)) {
            Path file = files.filter(it -> it.endsWith("popLeases.json")).findAny().orElseThrow();
            Files.writeString(file, Files.readString(file).replace("@0@0#1", "@0@x#1"));
        }
        try (var own = new BrokerFixture(directory)) {
            assertEquals("a1:0 c1:0", counted(new Popper(own, "TornGroup", "Torn").pop()));
        }
    }

    /** Each pop gets exactly the first messages of the keys that nobody holds. */
    @Test
    void behavesLikeAListForEachKeyThroughRestarts(@TempDir Path directory) {
        long seed = Long.getLong("keys.seed", TestSeed.get());
        System.out.println("seed " + seed);
        var random = new Random(seed);
        Map<Character, Deque<String>> open = new TreeMap<>();
        List<PoppedMessage> held = new ArrayList<>();
        try (var own = new BrokerFixture(directory)) {
            Popper group = keyed(own, "Model");
            for (int step = 1; step <= 600; step++) {
                int choice = random.nextInt(10);
                if (step % 150 == 0) {
                    own.restart();
                } else if (choice < 4) {
                    String body = "aaaabbcde-".charAt(random.nextInt(10)) + "" + step;
                    send(group, body);
                    open.computeIfAbsent(body.charAt(0), any -> new ArrayDeque<>()).add(body);
                } else if (choice < 7) {
                    List<String> free =
                            open.values().stream()
                                    .flatMap(it -> it.stream().limit(1))
                                    .filter(it -> !bodies(held).contains(it))
                                    .toList();
                    List<PoppedMessage> popped = free.isEmpty() ? group.pop() : group.next();
                    assertEquals(free, bodies(popped).stream().sorted().toList());
                    held.addAll(popped);
                } else if (!held.isEmpty()) {
                    PoppedMessage message = held.remove(random.nextInt(held.size()));
                    if (random.nextInt(5) == 0) {
                        group.giveBack(message);
                    } else {
                        group.ackAll(List.of(message));
                        open.get((char) message.message().body()[0]).remove();
                    }
                }
            }
        }
    }

    private static Popper keyed(BrokerFixture of, String name, String... bodies) {
        Popper group = Popper.of(of, name, 1);
        group.setGroup("'attributes':{'+order':'key'}");
        send(group, bodies);
        return group;
    }

    private static Popper withOneKey(BrokerFixture of, String name, int messages) {
        Popper group = keyed(of, name);
        for (int i = 0; i < messages; i++) {
            of.send(name, 0);
        }
        of.awaitVisible(name, 0, messages);
        return group;
    }

    private static void send(Popper group, String... bodies) {
        for (String body : bodies) {
            group.sendWith(
                    0,
                    body.startsWith("-") ? "" : "__SHARDINGKEY\u0001" + body.charAt(0) + '\u0002',
                    body);
        }
    }
}
