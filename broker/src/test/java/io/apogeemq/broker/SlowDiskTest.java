package io.apogeemq.broker;

import static io.apogeemq.broker.BrokerFixture.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.flow.FlowCalls;
import io.apogeemq.broker.replication.PausingSlave;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.ResponseCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends while the disk or a slave does not keep up. */
@Live
class SlowDiskTest {
    private static final int BYTES = 400_000;
    private static final int SENDS = 30;

    @TempDir Path directory;
    private final TroubledDisk disk = new TroubledDisk();
    private BrokerFixture broker;
    private FlowCalls calls;

    @AfterEach
    void stop() {
        disk.heal();
        broker.close();
    }

    @Test
    void sendsWaitForTheDiskInOrderWhileAQuietTopicGoesOn() {
        var sends =
                burst(
                        "flushDiskType=ASYNC_FLUSH",
                        "maxUnflushedBytes=4m",
                        "flushIntervalCommitLog=3600000");
        assertTrue(calls.status("apogee.unflushedBytes") < 5 << 20);

        assertEquals(ResponseCode.SUCCESS, get(calls.send("Quiet", 7, 8)).code());
        assertEquals(List.of(7), calls.stored("Quiet", 1));

        disk.heal();
        assertAllStoredInOrder(sends);
    }

    @Test
    void underSyncFlushNoMoreIsStoredThanCanBeAcknowledgedInTime() {
        var sends = burst("flushDiskType=SYNC_FLUSH", "syncFlushTimeout=3600000");
        assertTrue(calls.status("apogee.unconfirmedBytes") < 9 << 20);

        disk.heal();

        assertAllStoredInOrder(sends);
    }

    @Test
    void largeSendsBeyondTheMemoryOfTheirConnectionWaitInTheSocket() {
        start("flushDiskType=SYNC_FLUSH", "syncFlushTimeout=3600000", FlowCalls.PATIENT);
        try (RemotingClient producer = calls.otherClient()) {
            var sends =
                    IntStream.range(0, 2 * SENDS)
                            .mapToObj(
                                    n ->
                                            broker.callAsync(
                                                    producer, FlowCalls.request("T", n, BYTES)))
                            .toList();
            FlowCalls.until(
                    () ->
                            calls.status("apogee.sendsWaitingBytes") > 12 << 20
                                    || calls.status("apogee.sendsRefusedForMemory") > 0);

            disk.heal();

            for (int n = 0; n < sends.size(); n++) {
                Answer answer = get(sends.get(n));
                assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
                assertEquals(n, answer.number("queueOffset"));
            }
        }
    }

    @Test
    void largeSendsAreRefusedEarlyWhenTheDiskStandsStill() {
        start("maxUnflushedBytes=64k", "waitTimeMillsInSendQueue=1000");
        get(calls.send("T", 0, BYTES));

        // Repeated, because on a busy machine the first sends may expire before the last arrives.
        FlowCalls.until(
                () -> {
                    IntStream.range(0, SENDS + 5).forEach(n -> calls.send("T", n, BYTES));
                    return get(calls.send("T", 0, BYTES)).remark().startsWith("[OVERLOAD]");
                });
    }

    @Test
    void sendsDoNotWaitAtAMasterThatHasTooFewSlaves() throws IOException {
        broker =
                new BrokerFixture(
                        disk,
                        directory,
                        "brokerRole=SYNC_MASTER",
                        "minInSyncReplicas=2",
                        "haMaxTimeSlaveNotCatchup=600000",
                        "maxUnflushedBytes=64k",
                        FlowCalls.PATIENT);
        calls = new FlowCalls(broker);
        CompletableFuture<Answer> waiting;
        try (PausingSlave slave = new PausingSlave(broker)) {
            FlowCalls.until(() -> get(calls.send("T", 0, 8)).code() == ResponseCode.SUCCESS);
            slave.pause();
            disk.holdFlushes();
            calls.send("T", 1, BYTES);
            FlowCalls.until(() -> calls.status("apogee.unflushedBytes") > BYTES);
            waiting = calls.send("T", 2, 8);
            calls.awaitWaiting(1);
        }

        String remark = get(waiting).remark();

        assertTrue(remark.contains("in-sync replicas not enough"), remark);
    }

    @Test
    void aSlowSlaveMakesSendsWaitUntilItIsGone() throws IOException {
        broker =
                new BrokerFixture(
                        directory,
                        "brokerRole=SYNC_MASTER",
                        "haMaxTimeSlaveNotCatchup=600000",
                        FlowCalls.PATIENT);
        calls = new FlowCalls(broker);
        calls.topic("T", "");
        try (PausingSlave slave = new PausingSlave(broker)) {
            FlowCalls.until(() -> get(calls.send("Probe", 0, 8)).code() == ResponseCode.SUCCESS);
            slave.pause();

            IntStream.range(0, SENDS).forEach(n -> calls.send("T", n, BYTES));

            assertTrue(calls.status("apogee.sendsWaiting") > 0);
        }
        assertEquals(IntStream.range(0, SENDS).boxed().toList(), calls.stored("T", SENDS));
    }

    @Test
    void aSendThatHasWaitedTooLongIsRefusedWithTheCause() {
        start();
        broker.set("maxUnflushedBytes=64k", "waitTimeMillsInSendQueue=20");
        get(calls.send("T", 0, BYTES));

        Answer answer = get(calls.send("T", 1, 8));

        assertEquals(ResponseCode.SYSTEM_BUSY, answer.code());
        assertTrue(answer.remark().contains("not stored: the disk is too slow"), answer.remark());
    }

    @Test
    void sendsDoNotWaitForADiskThatHasFailed() {
        broker = new BrokerFixture(disk, directory, "maxUnflushedBytes=64k", FlowCalls.PATIENT);
        calls = new FlowCalls(broker);
        calls.topic("T", "");
        disk.failFlushes();
        get(calls.send("T", 0, BYTES));

        Answer answer = get(calls.send("T", 1, 8));

        assertNotEquals(ResponseCode.SUCCESS, answer.code());
        assertNotEquals(ResponseCode.SYSTEM_BUSY, answer.code());
    }

    private void start(String... settings) {
        broker = new BrokerFixture(disk, directory, settings);
        calls = new FlowCalls(broker);
        calls.topic("T", "");
        calls.topic("Quiet", "");
        disk.holdFlushes();
    }

    /** Returns when all have arrived, and some wait. */
    private List<CompletableFuture<Answer>> burst(String... settings) {
        start(settings);
        calls.set(FlowCalls.PATIENT);
        var sends = IntStream.range(0, SENDS).mapToObj(n -> calls.send("T", n, BYTES)).toList();
        assertTrue(calls.status("apogee.sendsWaiting") > 0);
        return sends;
    }

    private void assertAllStoredInOrder(List<CompletableFuture<Answer>> sends) {
        sends.forEach(send -> assertEquals(ResponseCode.SUCCESS, get(send).code()));
        assertEquals(IntStream.range(0, SENDS).boxed().toList(), calls.stored("T", SENDS));
    }
}
