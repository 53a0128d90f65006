package io.apogeemq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.FakeConnection;
import io.apogeemq.broker.lag.GroupDriver;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.offset.UpdateConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import io.apogeemq.remoting.protocol.pull.PullSysFlag;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumers that had read beyond the end of the log after a power cut. */
@Live
class LogTruncationTest {
    private static final int LEFT = 5;
    private static final int REACHED = 9; // by a consumer, before the cut
    private static final int END = 15;
    private static final String LIGHT = "%LMQ%a";
    private static final String ASYNC = "flushDiskType=ASYNC_FLUSH";

    @TempDir Path before;
    @TempDir Path after;

    /** The same disk after a reboot. */
    private static final class NextBoot extends ForwardingFiles {
        NextBoot() {
            super(StoreFiles.onDisk());
        }

        @Override
        public String bootId() {
            return "next-boot";
        }
    }

    /**
     * A broker that restarts with the first messages only, and stores new ones at the lost offsets.
     */
    private BrokerFixture comeBack(StoreFiles files) throws IOException {
        try (BrokerFixture broker = BrokerFixture.toBeCopied(StoreFiles.onDisk(), before, ASYNC)) {
            broker.createTopic("T", 1, 6);
            for (int i = 0; i < LEFT; i++) {
                broker.send("T", 0, "INNER_MULTI_DISPATCH\1" + LIGHT);
            }
            broker.awaitVisible("T", 0, LEFT);
            copyAll(before, after);
        }
        BrokerFixture broker = BrokerFixture.toBeCopied(files, after, ASYNC);
        for (int i = LEFT; i < END; i++) {
            broker.send("T", 0, "INNER_MULTI_DISPATCH\1" + LIGHT);
        }
        broker.awaitVisible("T", 0, END);
        broker.awaitVisible(LIGHT, 0, END);
        return broker;
    }

    private static void copyAll(Path from, Path to) throws IOException {
        List<Path> all;
        try (Stream<Path> paths = Files.walk(from)) {
            all = paths.filter(path -> !path.equals(from)).toList();
        }
        for (Path path : all) {
            Files.copy(path, to.resolve(from.relativize(path)));
        }
    }

    private static void sendToLater(BrokerFixture broker, int upTo) {
        broker.createTopic("Later", 1, 6);
        long next;
        do {
            next = broker.send("Later", 0).number("queueOffset") + 1;
        } while (next < upTo);
        broker.awaitVisible("Later", 0, upTo);
    }

    /** A broker whose topic "Later" got 20 messages between two power cuts, and then 10 more. */
    private BrokerFixture afterTwoCuts(Path third) throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            sendToLater(broker, 20);
            copyAll(after, third);
        }
        var broker = new BrokerFixture(third);
        sendToLater(broker, 30);
        return broker;
    }

    @Test
    void aTopicLosesNothingByACutBeforeItsCreation(@TempDir Path third) throws IOException {
        try (BrokerFixture broker = afterTwoCuts(third)) {
            for (int start = 0; start < 2; start++) {
                assertEquals(ResponseCode.PULL_OFFSET_MOVED, broker.pull("T", 0, REACHED).code());
                assertEquals(ResponseCode.PULL_OFFSET_MOVED, broker.pull("Later", 0, 21).code());
                assertEquals(ResponseCode.SUCCESS, broker.pull("Later", 0, 20).code());
                broker.restart();
            }
        }
    }

    @Test
    void aTornEndDoesNotCountForATopicThatIsCreatedLater() throws IOException {
        try (BrokerFixture broker = new BrokerFixture(before)) {
            broker.createTopic("T", 1, 6);
            broker.send("T", 0);
            broker.awaitVisible("T", 0, 1);
        }
        writeGarbage(before, -20);
        try (BrokerFixture broker = BrokerFixture.toBeCopied(StoreFiles.onDisk(), before, ASYNC)) {
            sendToLater(broker, 20);
            copyAll(before, after);
        }
        writeGarbage(after, 0);

        try (BrokerFixture broker = new BrokerFixture(after)) {
            assertTrue(
                    new RecentCut(StoreFiles.onDisk(), after.resolve("data/store"))
                            .find()
                            .isPresent());
            assertEquals(ResponseCode.PULL_NOT_FOUND, broker.pull("Later", 0, 20).code());
        }
    }

    private static void writeGarbage(Path home, int fromEnd) throws IOException {
        Path file = home.resolve("data/store/commitlog/00000000000000000000");
        try (var log = new RandomAccessFile(file.toFile(), "rw")) {
            long end = 0;
            for (int size; (size = log.readInt()) != 0; log.seek(end)) {
                end += size;
            }
            log.seek(end + fromEnd);
            log.writeBytes("?".repeat(100));
        }
    }

    @Test
    void aReaderWithItsOwnOffsetsBeginsAnywhereInATopicThatIsNewerThanTheCut() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            sendToLater(broker, 20);
            assertEquals(ResponseCode.SUCCESS, broker.pull("Later", 0, 10).code());

            broker.restart();
            sendToLater(broker, 30);

            assertEquals(ResponseCode.SUCCESS, broker.pull("Later", 0, 25).code());
        }
    }

    /** The cut may have taken the record that created a topic of this name. */
    @Test
    void aPushConsumerOfSuchATopicStaysUnderSuspicion() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            sendToLater(broker, 20);
            new GroupDriver(broker, "CG").create().join(MessageModel.CLUSTERING, "Later", "*");

            assertEquals(ResponseCode.PULL_OFFSET_MOVED, broker.pull("Later", 0, 10).code());
        }
    }

    @Test
    void aReaderBeyondTheEndOfSuchATopicHasReadALostOne() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            sendToLater(broker, 20);

            Answer answer = broker.pull("Later", 0, 25);

            assertEquals(ResponseCode.PULL_OFFSET_MOVED, answer.code());
            assertEquals(0, answer.number("nextBeginOffset"));
            assertEquals(20, broker.pull("Later", 0, Long.MAX_VALUE).number("nextBeginOffset"));
        }
    }

    @Test
    void afterARestoreANewTopicMayBeALostOne() throws IOException {
        comeBack(new NextBoot()).close();
        new RecentCut(StoreFiles.onDisk(), BrokerFixture.config(after).store().rootDir())
                .mark(RecentCut.SOMEWHERE);

        try (BrokerFixture broker = new BrokerFixture(after)) {
            sendToLater(broker, 20);

            assertEquals(ResponseCode.PULL_OFFSET_MOVED, broker.pull("Later", 0, 10).code());
        }
    }

    @Test
    void redirectsAConsumerToTheCommittedOffset() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            commit(broker, 3);

            Answer sentBack = broker.pull("T", 0, REACHED);
            commit(broker, REACHED); // clients do this until they drop the queue
            Answer again = broker.pull("T", 0, REACHED);

            assertEquals(ResponseCode.PULL_OFFSET_MOVED, sentBack.code());
            assertEquals(3, sentBack.number("nextBeginOffset"));
            assertEquals(ResponseCode.PULL_OFFSET_MOVED, again.code());
            assertEquals(3, committed(broker));

            assertEquals(END - 3, broker.pull("T", 0, 3).messages().size());
            commit(broker, REACHED);
            assertEquals(REACHED, committed(broker));
            assertEquals(END - REACHED, broker.pull("T", 0, REACHED).messages().size());
        }
    }

    /** The last commits of Apache's push consumer are one-way, and its farewell may overtake them. */
    @Test
    void takesTheCommitOfAConsumerThatHasJustLeft() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            var group = new GroupDriver(broker, "CG").create();
            group.join(MessageModel.CLUSTERING, "T", "*");
            assertEquals(END, broker.pull("T", 0, 0).messages().size());
            group.leave();

            commit(broker, REACHED);

            assertEquals(REACHED, committed(broker));
        }
    }

    @Test
    void redirectsAConsumerWithoutCommitsBeforeItsUnprocessedMessages() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            assertEquals(0, broker.pull("T", 0, REACHED).number("nextBeginOffset"));
        }
    }

    @Test
    void aNewConsumerMayStartAtTheEnd() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            long end = broker.maxOffset("T", 0);

            assertEquals(ResponseCode.PULL_NOT_FOUND, broker.pull("T", 0, end).code());
        }
    }

    /** Like 4.9 tools for a group that is not connected. */
    @Test
    void letsAToolMoveAGroupToTheOffsetThatItWasJustTold() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            commit(broker, broker.maxOffset("T", 0));

            assertEquals(END, committed(broker));
        }
    }

    /** The kernel drops pages that it can't write, and a snapshot lacks what came after it. */
    @Test
    void redirectsAfterACrashThoughBootAndMountAreTheSame() throws IOException {
        try (BrokerFixture broker = comeBack(StoreFiles.onDisk())) {
            assertEquals(ResponseCode.PULL_OFFSET_MOVED, broker.pull("T", 0, REACHED).code());
        }
    }

    @Test
    void redirectsNobodyWhenOnlyTheProcessDied() throws IOException {
        try (BrokerFixture broker = comeBack(StoreFiles.onDisk())) {
            assertEquals(END - LEFT, broker.pull("T", 0, LEFT).messages().size());
            assertEquals(END - REACHED, broker.pull("T", 0, REACHED).messages().size());
        }
    }

    @Test
    void letsAToolMoveAGroupBack() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            commit(broker, broker.maxOffset("T", 0));

            commit(broker, REACHED);

            assertEquals(REACHED, committed(broker));
        }
    }

    @Test
    void redirectsAConsumerOfALongQueueThatWasEmptied() {
        LogTruncation truncation = ofAnEmptyLog(new ManualClock());

        assertEquals(0, truncation.redirect("CG", "T", 0, 5_000_000_000L, new FakeConnection(1)));
    }

    @Test
    void redirectsWhenOnlyACommittedOffsetShowsThatTheQueueWasLonger() throws IOException {
        try (BrokerFixture broker = new BrokerFixture(after)) {
            broker.createTopic("T", 1, 6);
        }
        Files.writeString(
                BrokerFixture.config(after).configDir().resolve("consumerOffset.json"),
                "{\"offsetTable\":{\"T@CG\":{0:9}}}");

        try (BrokerFixture broker = new BrokerFixture(after)) {
            broker.send("T", 0);
            broker.awaitVisible("T", 0, 1);

            assertEquals(0, broker.pull("T", 0, REACHED).number("nextBeginOffset"));
        }
    }

    @Test
    void trustsOnlyTheCommittedOffsetIfItIsNotKnownWhereTheLogsDiffer() {
        ManualClock clock = new ManualClock();
        var offsets = new ConsumerOffsets((topic, queueId) -> END, Clock.SYSTEM);
        offsets.commit("CG", "T", 0, LEFT);
        var truncation =
                new LogTruncation(
                        Duration.ofDays(1),
                        Map.of(
                                "T",
                                new TreeMap<>(Map.of(0, (long) END)),
                                "/log",
                                new TreeMap<>(Map.of(0, 0L))),
                        (queue, logEnd) -> 0,
                        offsets,
                        new ConsumerGroups(Duration.ofMinutes(2), clock, group -> {}),
                        clock);

        assertTrue(truncation.isObsolete("CG", "T", 0, REACHED, new FakeConnection(1)));
        assertEquals(LEFT, truncation.redirect("CG", "T", 0, REACHED, new FakeConnection(1)));
    }

    /** Otherwise they would be redirected again and again. */
    @Test
    void letsConsumersGoOnWhenTheyAreTooManyToRemember() {
        LogTruncation truncation = ofAnEmptyLog(new ManualClock());
        FakeConnection connection = new FakeConnection(1);

        int sentBack = 0;
        for (int offset = 0; offset < 2; offset++) {
            for (int queueId = 0; queueId < 110_000; queueId++) {
                long target = truncation.redirect("CG", "T", queueId, offset, connection);
                sentBack += target == ConsumerOffsets.NO_OFFSET ? 0 : 1;
            }
        }

        assertEquals(0, sentBack);
    }

    /**
     * A broadcasting consumer keeps its own offsets: it would get all messages since the power cut
     * again.
     */
    @Test
    void letsAClientThatNeverCommitsGoOnWhenItRestartsLater() {
        ManualClock clock = new ManualClock();
        LogTruncation truncation = ofAnEmptyLog(clock);

        assertEquals(0, truncation.redirect("CG", "T", 0, REACHED, new FakeConnection(1)));
        clock.advanceMillis(Duration.ofHours(1).toMillis());
        assertEquals(
                ConsumerOffsets.NO_OFFSET,
                truncation.redirect("CG", "T", 0, REACHED, new FakeConnection(2)));
    }

    @Test
    void watchesForMinutesOnlyAfterACrash() {
        ManualClock clock = new ManualClock();
        try (MessageStore store = StoreFixture.open(StoreFixture.config(after))) {
            LogTruncation truncation = ofAnEmptyLog(Duration.ZERO, clock).afterCrash(store);
            FakeConnection client = new FakeConnection(1);
            assertEquals(0, truncation.redirect("CG", "T", 0, REACHED, client));

            clock.advanceMillis(Duration.ofMinutes(5).toMillis());
            truncation.expire();

            assertEquals(
                    ConsumerOffsets.NO_OFFSET, truncation.redirect("CG", "T", 0, REACHED, client));
        }
    }

    @Test
    void sendsBackTheReaderOfALightQueueAlsoAfterAnotherStart() throws IOException {
        try (BrokerFixture broker = comeBack(new NextBoot())) {
            broker.restart();
            assertEquals(-1, commitForDevice(broker, REACHED));

            Answer moved = broker.pull(LIGHT, 0, LEFT + 1);

            assertEquals(ResponseCode.PULL_OFFSET_MOVED, moved.code());
            assertEquals(0, moved.number("nextBeginOffset"));
            assertEquals(END - LEFT, broker.pull(LIGHT, 0, LEFT).messages().size());
            assertEquals(END - REACHED, broker.pull(LIGHT, 0, REACHED).messages().size());
            assertEquals(REACHED, commitForDevice(broker, REACHED));
        }
    }

    @Test
    void readersOfLightQueuesDoNotEndTheWatchOfTopics() {
        LogTruncation truncation = ofAnEmptyLog(new ManualClock());
        FakeConnection client = new FakeConnection(1);

        for (int i = 0; i <= 100_000; i++) {
            truncation.redirect("CG", "%LMQ%" + i, 0, 0, client);
        }

        assertEquals(0, truncation.redirect("CG", "T", 0, REACHED, client));
    }

    @Test
    void aSettledQueueCostsNoAllocationOnSuspicion() {
        LogTruncation truncation = ofAnEmptyLog(Duration.ZERO, new ManualClock());
        truncation.onCreated("T");
        var client = new FakeConnection(1);
        var pull =
                new PullMessageRequestHeader(
                        "CG",
                        "T",
                        200,
                        0,
                        32,
                        PullSysFlag.COMMIT_OFFSET,
                        0,
                        0,
                        "",
                        0,
                        "TAG",
                        1,
                        -1,
                        "");
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long bytes = Long.MAX_VALUE;
        for (int round = 0; round < 3; round++) {
            long allocated = threads.getCurrentThreadAllocatedBytes();
            truncation.isSuspect(pull, client);
            truncation.redirect(pull, client);
            bytes = Math.min(bytes, threads.getCurrentThreadAllocatedBytes() - allocated);
        }

        assertEquals(0, bytes);
    }

    /** As rocketmq-mqtt commits: for a group that never pulls. Returns the offset afterwards, or -1. */
    private static long commitForDevice(BrokerFixture broker, long offset) {
        broker.call(
                RequestCode.UPDATE_CONSUMER_OFFSET,
                new UpdateConsumerOffsetRequestHeader("%LMQ%lamp", LIGHT, 0, offset));
        Answer answer =
                broker.call(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        new QueryConsumerOffsetRequestHeader("%LMQ%lamp", LIGHT, 0, false));
        return answer.code() == ResponseCode.SUCCESS ? answer.number("offset") : -1;
    }

    private static LogTruncation ofAnEmptyLog(ManualClock clock) {
        return ofAnEmptyLog(Duration.ofDays(1), clock);
    }

    private static LogTruncation ofAnEmptyLog(Duration watchTime, ManualClock clock) {
        return new LogTruncation(
                watchTime,
                Map.of(),
                (queue, logEnd) -> 0,
                new ConsumerOffsets((topic, queueId) -> END, Clock.SYSTEM),
                new ConsumerGroups(Duration.ofMinutes(2), clock, group -> {}),
                clock);
    }

    private static void commit(BrokerFixture broker, long offset) {
        Answer answer =
                broker.call(
                        RequestCode.UPDATE_CONSUMER_OFFSET,
                        new UpdateConsumerOffsetRequestHeader("CG", "T", 0, offset));
        assertEquals(0, answer.code());
    }

    private static long committed(BrokerFixture broker) {
        return broker.call(
                        RequestCode.QUERY_CONSUMER_OFFSET,
                        new QueryConsumerOffsetRequestHeader("CG", "T", 0, false))
                .number("offset");
    }
}
