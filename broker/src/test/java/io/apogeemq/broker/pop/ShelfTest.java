package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.HOUR;
import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.counted;
import static io.apogeemq.remoting.code.ResponseCode.RECEIPT_EXPIRED;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.PeerRequests;
import io.apogeemq.remoting.protocol.lag.LagReport;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.pop.Receipt;
import io.apogeemq.store.RefusingFiles;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group puts off many more messages than it may have in flight. The body and the key of each are its number. */
@Live
class ShelfTest {
    private static final int MAILS = Integer.getInteger("shelf.mails", 1200);
    private static final String LIMIT = "maxPopLeasesPerGroup=100";

    @TempDir Path directory;
    private BrokerFixture broker;
    private Popper group;

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void receiptsWorkAndAllElseComesBackOnTimeAfterARestart(boolean isCold) {
        start(
                new BrokerFixture(
                        (StoreConfig it) -> isCold ? it.toBuilder().hotBytes(1).build() : it,
                        directory,
                        LIMIT),
                "");
        List<Receipt> receipts = putOffAll();
        assertEquals(SUCCESS, group.ack(receipts.get(0)));

        broker.restart();

        assertEquals(1, group.committed(0));
        assertEquals(MAILS - 1, waiting());
        Receipt real = receipts.get(100);
        var forged = new Receipt(100, 1, HOUR, 0, real.mark(), real.brokerName(), 0, 100);
        assertEquals(RECEIPT_EXPIRED, group.ack(forged));
        assertEquals(SUCCESS, group.ack(receipts.get(200)));
        assertEquals(SUCCESS, group.change(receipts.get(300), 5 * HOUR).code());
        byte[] batch =
                PeerRequests.batchAck(group.group(), "Mails", List.of(receipts.get(400))).toJson();
        assertEquals(
                SUCCESS,
                broker.call(
                                RemotingCommand.request(
                                        RequestCode.BATCH_ACK_MESSAGE, CommandHeader.EMPTY, batch))
                        .code());
        assertEquals(List.of(), group.pop());

        broker.skip(Duration.ofHours(2));
        expectAllBut(1, 0, 200, 300, 400);
        awaitThat(() -> group.committed(0) == 300);
        broker.skip(Duration.ofHours(4));
        assertEquals("300:1", counted(group.next()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyItsOwnKeyWaitsForAShelvedMessage(boolean isRestarted) {
        start(
                new BrokerFixture(
                        (StoreConfig it) -> it.toBuilder().hotBytes(1).build(), directory, LIMIT),
                "");
        group.setGroup("'attributes':{'+order':'key'}");
        List<Receipt> receipts = putOffAll();
        if (isRestarted) {
            broker.restart();
        }
        group.sendWith(0, key(7), "behind 7");
        group.sendWith(0, key(-1), "free");

        List<PoppedMessage> free = group.next();
        assertEquals("free:0", counted(free));
        assertEquals(SUCCESS, group.ack(receipts.get(7)));
        List<PoppedMessage> behind = group.next();
        assertEquals("behind 7:0", counted(behind));
        group.ackAll(List.of(free.get(0), behind.get(0)));
        broker.skip(Duration.ofHours(2));
        expectAllBut(1, 7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withAnyTimesEachMessageIsFinishedOnceAndNoneComesEarly(boolean isByKey) {
        long seed = Long.getLong("shelf.seed", TestSeed.get());
        System.out.println("shelf.seed=" + seed);
        var random = new Random(seed);
        start(new BrokerFixture(directory, "maxPopLeasesPerGroup=" + MAILS), "");
        if (isByKey) {
            group.setGroup("'attributes':{'+order':'key'}");
        }
        int all = MAILS + 100;
        IntStream.range(MAILS, all)
                .forEach(it -> group.sendWith(0, key(it - MAILS), Integer.toString(it)));
        var finished = new BitSet();
        Receipt[] receipts = new Receipt[all];
        int[] dueHour = new int[all];
        for (int hour = 0; finished.cardinality() < all; hour++) {
            for (var mails = hour > 8 ? next() : group.pop("pollTime", 150);
                    !mails.isEmpty();
                    mails = group.pop()) {
                for (PoppedMessage mail : mails) {
                    int id = Integer.parseInt(Popper.bodies(List.of(mail)).get(0));
                    assertFalse(
                            finished.get(id) || hour < dueHour[id], id + " is repeated or early");
                    assertTrue(
                            !isByKey || id < MAILS || finished.get(id - MAILS), id + " overtakes");
                    receipts[id] = mail.receipt();
                    dueHour[id] = hour + 1 + random.nextInt(5);
                    assertEquals(
                            SUCCESS,
                            group.change(mail.receipt(), (dueHour[id] - hour) * HOUR).code());
                    int done = hour > 3 ? id : random.nextInt(all);
                    if (dueHour[done] > hour && !finished.get(done)) {
                        assertEquals(SUCCESS, group.ack(receipts[done]));
                        finished.set(done);
                    }
                }
            }
            if (hour == 2) {
                broker.restart();
            }
            broker.skip(Duration.ofHours(1));
        }
        awaitThat(() -> group.committed(0) == all);
    }

    @Test
    void aGroupThatIsOrderedByKeyLaterKeepsItsAcknowledgementsAndTimes() {
        start(new BrokerFixture(directory, LIMIT), "");
        assertEquals(SUCCESS, group.ack(putOffAll().get(500)));

        group.setGroup("'attributes':{'+order':'key'}");

        expectOnlyItsKeyToWaitFor(7);
        broker.skip(Duration.ofHours(2));
        expectDifferent(MAILS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesThatTheLogHasLostCostNoMessageAndRepeatNone(boolean isByKey) throws IOException {
        start(new BrokerFixture(directory, LIMIT), "");
        if (isByKey) {
            group.setGroup("'attributes':{'+order':'key'}");
        }
        List<Receipt> receipts = putOffAll();
        assertEquals(SUCCESS, group.ack(receipts.get(500)));
        Popper.of(broker, "Later", 1).send(0, "no page ends the log");
        broker.broker().close();
        damagePages();
        broker.restart();

        assertEquals(SUCCESS, group.ack(receipts.get(3)));
        if (isByKey) {
            expectOnlyItsKeyToWaitFor(7);
        }
        assertEquals(List.of(), group.pop());
        broker.skip(Duration.ofHours(2));
        expectDifferent(MAILS - (isByKey ? 1 : 2));
    }

    @Test
    void aClockThatGoesBackKeepsReceiptsAndMessages() {
        start(new BrokerFixture(directory, LIMIT), "");
        List<Receipt> receipts = putOffAll();
        broker.distrustClock();

        broker.skip(Duration.ofDays(-1));
        assertEquals(SUCCESS, group.ack(receipts.get(3)));
        assertEquals(SUCCESS, group.change(receipts.get(300), HOUR).code());
        broker.skip(Duration.ofHours(26));

        expectAllBut(1, 3);
    }

    @Test
    void aSwitchToPullRepeatsNothingAndKeepsTheLeases() {
        start(new BrokerFixture(directory, LIMIT), "");
        List<Receipt> receipts = putOffAll();

        group.setMode("PULL");

        assertEquals(MAILS, group.committed(0));
        broker.restart();
        assertEquals(SUCCESS, group.ack(receipts.get(3)));
        broker.skip(Duration.ofHours(2));
        expectAllBut(1, 3);
    }

    @Test
    void withoutMemoryAGroupThatIsOrderedByKeyLaterBeginsAgainAtItsShelf() {
        start(new BrokerFixture(directory, LIMIT), "");
        putOffAll();

        group.setGroup("'attributes':{'+order':'key'}");
        withoutMemory(() -> broker.call(group.request()));

        expectAllBut(0);
    }

    @Test
    void aFullDiskServesPopsAndReceipts() {
        var disk = new RefusingFiles();
        start(new BrokerFixture(disk, directory, LIMIT), "");
        Popper.of(broker, "Filler", 1);
        disk.fillDisk();
        try {
            for (int bytes : new int[] {400_000, 4000, 1}) {
                awaitThat(
                        () ->
                                IntStream.range(0, 100)
                                        .anyMatch(
                                                i ->
                                                        broker.send(
                                                                                "Filler",
                                                                                0,
                                                                                "",
                                                                                new byte[bytes])
                                                                        .code()
                                                                != SUCCESS));
            }

            assertEquals(SUCCESS, group.ack(putOffAll().get(5)));

            broker.skip(Duration.ofHours(2));
            expectAllBut(1, 5);
        } finally {
            disk.heal();
        }
    }

    @Test
    void aShelvedMessageKeepsItsPriority() {
        start(new BrokerFixture(directory, LIMIT), "+message.type=PRIORITY");
        putOffAll();

        broker.skip(Duration.ofHours(2));

        broker.awaitVisible("%RETRY%G_Mails", 1, MAILS);
        expectAllBut(1);
    }

    @Test
    void aResetEmptiesTheShelf() {
        start(new BrokerFixture(directory, LIMIT), "");
        List<Receipt> receipts = putOffAll();

        group.admin(
                RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                "topic",
                "Mails",
                "group",
                "G",
                "timestamp",
                0,
                "isForce",
                true);

        assertEquals(RECEIPT_EXPIRED, group.change(receipts.get(9), HOUR).code());
        assertEquals(0, waiting());
        expectAllBut(0);
    }

    @Test
    void whatRetentionHasDeletedDoesNotComeAgain() {
        start(new BrokerFixture(directory, LIMIT, "cleanResourceInterval=1000"), "+retention=1h");
        broker.skip(Duration.ofMinutes(50));
        putOffAll();
        broker.skip(Duration.ofMinutes(20));
        awaitThat(
                () ->
                        group.admin(RequestCode.GET_MIN_OFFSET, "topic", "Mails", "queueId", 0)
                                        .number("offset")
                                == MAILS);

        broker.skip(Duration.ofHours(1));

        awaitThat(() -> group.committed(0) == MAILS);

        assertEquals(0, waiting());
        assertEquals(List.of(), group.pop());
    }

    @Test
    void withoutMemoryPullsBeginAtTheShelf() {
        start(new BrokerFixture(directory, LIMIT), "");
        putOffAll();

        withoutMemory(() -> group.setMode("PULL"));

        assertEquals(0, group.committed(0));
        assertEquals("0", broker.status().get("apogee.popLeases"));
    }

    @Test
    void theShelfGoesWithItsTopic() {
        start(new BrokerFixture(directory, LIMIT), "");
        putOffAll();

        group.admin(RequestCode.DELETE_TOPIC_IN_BROKER, "topic", "Mails");

        awaitThat(() -> heapOfLeases() == 0);
        broker.restart();
        assertEquals("0", broker.status().get("apogee.popLeases"));
    }

    private void start(BrokerFixture started, String attributes) {
        broker = started;
        group = new Popper(broker, "G", "Mails");
        assertEquals(SUCCESS, broker.createTopic("Mails", 2, 6, attributes).code());
        String priority =
                !attributes.contains("PRIORITY") ? "" : PropertyKeys.PRIORITY + "\u00011\2";
        for (int i = 0; i < MAILS; i++) {
            byte[] body = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
            assertEquals(
                    SUCCESS,
                    broker.send("Mails", 0, priority.isEmpty() ? key(i) : priority, body).code());
        }
    }

    private static String key(int number) {
        return PropertyKeys.SHARDING_KEY + '\1' + number + '\2';
    }

    /** Returns when they have left the heap. */
    private List<Receipt> putOffAll() {
        List<Receipt> receipts = new ArrayList<>();
        while (receipts.size() < MAILS) {
            for (PoppedMessage mail : next()) {
                assertEquals(SUCCESS, group.change(mail.receipt(), HOUR).code());
                receipts.add(mail.receipt());
            }
        }
        assertTrue(heapOfLeases() > 0);
        awaitThat(() -> heapOfLeases() < MAILS * 36L);
        assertEquals(MAILS, waiting());
        return receipts;
    }

    private void withoutMemory(Runnable action) {
        Charge all =
                broker.budget()
                        .own()
                        .chargeAnyway(
                                Holding.LEASES, broker.budget().limit(Holding.LEASES) * 9 / 8);
        try {
            action.run();
        } finally {
            all.release();
        }
    }

    private void damagePages() throws IOException {
        Path file = directory.resolve("data/store/commitlog").resolve(StoreLayout.segmentName(0));
        String log = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertTrue(log.contains("pop-shelf"));
        Files.writeString(file, log.replace("pop-shelf", "pop-?????"), StandardCharsets.ISO_8859_1);
    }

    private void expectOnlyItsKeyToWaitFor(int mail) {
        group.sendWith(0, key(mail), "behind");
        group.sendWith(0, key(-1), "free");
        List<PoppedMessage> free = next();
        assertEquals("free:0", counted(free));
        group.ackAll(free);
    }

    /** So many different messages come, and no more. */
    private void expectDifferent(int count) {
        List<String> got = new ArrayList<>();
        while (got.size() < count) {
            List<PoppedMessage> more = next();
            group.ackAll(more);
            got.addAll(Popper.bodies(more));
        }
        assertEquals(count, got.stream().distinct().count());
        awaitThat(() -> group.committed(0) == broker.maxOffset("Mails", 0));
    }

    /** Each comes once. */
    private void expectAllBut(int attempts, Integer... missing) {
        List<String> expected =
                IntStream.range(0, MAILS)
                        .filter(it -> !List.of(missing).contains(it))
                        .mapToObj(it -> it + ":" + attempts)
                        .sorted()
                        .toList();
        List<String> got = new ArrayList<>();
        while (got.size() < expected.size()) {
            List<PoppedMessage> more = next();
            group.ackAll(more);
            got.addAll(List.of(counted(more).split(" ")));
        }
        assertEquals(expected, got.stream().sorted().toList());
        assertEquals(List.of(), group.pop());
    }

    private List<PoppedMessage> next() {
        List<PoppedMessage> popped = group.next();
        assertFalse(popped.isEmpty(), "the group is held up");
        return popped;
    }

    private long heapOfLeases() {
        return broker.budget()
                .ofAddress(InetAddress.getLoopbackAddress())
                .user()
                .bytes(Holding.LEASES);
    }

    private long waiting() {
        byte[] report = group.admin(RequestCode.GET_LAG, "group", "G").body();
        return WireJson.read(report, LagReport.class).topics().stream()
                .mapToLong(it -> it.lag().waitingRetries().orElse(0))
                .sum();
    }
}
