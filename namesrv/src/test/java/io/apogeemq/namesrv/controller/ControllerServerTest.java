package io.apogeemq.namesrv.controller;

import static io.apogeemq.common.Deadlines.awaitServers;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.namesrv.controller.FakeBroker.Response;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.CleanBrokerDataRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader.Condition;
import io.apogeemq.remoting.protocol.controller.Electability;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.PlanChange;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerRequestHeader;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ControllerServerTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @TempDir private Path folder;
    private final List<FakeBroker> brokers = new ArrayList<>();
    private Controllers controllers;

    @AfterEach
    void stopAll() {
        brokers.forEach(FakeBroker::close);
        controllers.close();
    }

    /** Two brokers; the first one is master, both are in sync. */
    private void startTwoInSync(int members, boolean allowsUnclean) {
        controllers = new Controllers(folder, members, allowsUnclean);
        FakeBroker one = newBroker();
        FakeBroker two = newBroker();
        // A request that is repeated because the leader has changed may find its work done.
        Response elected =
                controllers.underOneLeader(
                        () -> {
                            one.heartbeat(0, 0, LONG);
                            return one.elect();
                        });
        assertEquals(one.address(), elected.master().masterAddress(), elected.remark());
        Response changed =
                controllers.underOneLeader(
                        () -> {
                            two.heartbeat(1, 0, LONG);
                            return one.changeInSyncSet(elected.master(), 1L, 2L);
                        });
        assertEquals(2, awaitMaster(one, 1).syncStateSetEpoch(), changed.remark());
    }

    private FakeBroker newBroker() {
        FakeBroker broker = new FakeBroker("a", controllers.addresses());
        brokers.add(broker);
        return broker.join();
    }

    /** One heartbeat is not enough: its response names no master while an election may be running. */
    private MasterHeader awaitMaster(FakeBroker asking, long id) {
        return await().atMost(LONG)
                .until(() -> asking.heartbeat(1, 0, LONG), master -> master.masterBrokerId() == id);
    }

    @Test
    void aPlanIsReplacedOnlyByANewerOneFromWhoKnowsThePresentVersion() {
        controllers = new Controllers(folder, 1, false);
        FakeBroker node = newBroker();
        assertEquals(StoredPlan.NONE, plan(node));
        assertEquals("{\"groups\":[]}", WireJson.text(ControllerState.EMPTY)); // as 0.5 has it
        var second = new StoredPlan(2, "b");

        assertEquals(ResponseCode.SUCCESS, put(node, 0, second).code());
        assertEquals(ResponseCode.SUCCESS, put(node, 0, second).code());
        Map.of(
                        "has changed meanwhile", put(node, 0, new StoredPlan(3, "c")),
                        "is not newer", put(node, 2, new StoredPlan(2, "a")),
                        "at most", put(node, 2, new StoredPlan(3, "c".repeat(300_000))))
                .forEach(
                        (why, refusal) -> {
                            assertEquals(ResponseCode.CONTROLLER_INVALID_REQUEST, refusal.code());
                            assertTrue(refusal.remark().contains(why), refusal.remark());
                        });

        newBroker();
        controllers.stop("n0"); // which writes a snapshot
        controllers.start("n0");
        await().atMost(LONG).ignoreExceptions().until(() -> plan(node), second::equals);
    }

    private static StoredPlan plan(FakeBroker node) {
        return WireJson.read(
                node.send(RequestCode.GET_PLAN, CommandHeader.EMPTY, new byte[0]).body(),
                StoredPlan.class);
    }

    private static Response put(FakeBroker node, long expectedVersion, StoredPlan plan) {
        byte[] change = new PlanChange(expectedVersion, plan).toJson();
        return node.send(RequestCode.PUT_PLAN, CommandHeader.EMPTY, change);
    }

    @Test
    void waitsForTheFirstHeartbeatOfABrokerThatAsksForAMaster() {
        controllers = new Controllers(folder, 1, false);
        FakeBroker one = newBroker();

        CompletableFuture<Response> elected = CompletableFuture.supplyAsync(one::elect);
        one.heartbeat(0, 0, LONG);

        assertEquals(ResponseCode.SUCCESS, elected.join().code());
    }

    @Test
    void anIdMovesToAnotherAddressOnlyWhenItsBrokerIsSilent() {
        startTwoInSync(1, false);
        FakeBroker one = brokers.get(0);
        FakeBroker two = brokers.get(1);
        var ofCopy =
                new RegisterToControllerRequestHeader(FakeBroker.CLUSTER, "a", 2, one.address(), 0);
        Callable<Response> registerCopy =
                () -> one.send(RequestCode.CONTROLLER_REGISTER_BROKER, ofCopy, new byte[0]);
        String refusal =
                one.send(RequestCode.CONTROLLER_REGISTER_BROKER, ofCopy, new byte[0]).remark();
        assertTrue(refusal.contains("belongs to the running broker '" + two.address()), refusal);

        two.heartbeat(1, 0, Duration.ofMillis(100));
        await().atMost(LONG).until(registerCopy, it -> it.code() == ResponseCode.SUCCESS);

        assertEquals(MasterHeader.NO_VALUE, two.heartbeat(1, 0, LONG).masterBrokerId());
        assertEquals(ResponseCode.CONTROLLER_BROKER_ID_INVALID, two.register().code());
    }

    @Test
    void replacesAMasterWhoseProcessHasEnded() throws Exception {
        startTwoInSync(1, false);
        FakeBroker two = brokers.get(1);

        brokers.get(0).close();

        // Its silence limit is a minute, so this is the closed port.
        MasterHeader notice = two.notices.poll(30, TimeUnit.SECONDS);
        while (notice != null && notice.masterBrokerId() == 1) { // from before
            notice = two.notices.poll(30, TimeUnit.SECONDS);
        }
        assertEquals(
                new MasterHeader(2, two.address(), 2, 3, ElectionReason.MASTER_FAILED, 0), notice);
        assertEquals(notice, awaitMaster(two, 2));
    }

    @Test
    void renewsNoLeaseOfAMasterThatWasReplacedDuringItsHeartbeat() {
        startTwoInSync(1, false);
        SlowReads reads = controllers.readsOfLeader();
        CompletableFuture<Void> release = reads.holdNext();
        var named = CompletableFuture.supplyAsync(() -> brokers.get(0).heartbeat(1, 0, LONG));
        await().until(reads::hasHeld);

        assertEquals(ResponseCode.SUCCESS, brokers.get(1).elect(2, true).code());
        release.complete(null);

        assertNotEquals(1, named.join().masterBrokerId());
    }

    @Test
    void aLostConnectionIsNoProofButSilenceIs() {
        startTwoInSync(1, false);
        FakeBroker one = brokers.get(0);
        FakeBroker two = brokers.get(1);
        Duration limit = Duration.ofSeconds(3);
        long start = System.nanoTime();
        one.heartbeat(1, 0, limit);

        one.disconnect();

        awaitMaster(two, 2);
        Duration took = Duration.ofNanos(System.nanoTime() - start);
        assertTrue(took.compareTo(limit) >= 0, "replaced after " + took);
    }

    @Test
    void replacesAMasterThatLeavesOrStartsAgain() {
        startTwoInSync(1, false);
        FakeBroker one = brokers.get(0);
        FakeBroker two = brokers.get(1);

        one.heartbeat(1, 0, LONG, Condition.LEAVING);
        assertEquals(2, awaitMaster(two, 2).masterEpoch());

        Response again = two.register();
        assertEquals(MasterHeader.NO_VALUE, again.master().masterBrokerId());
        assertEquals(3, awaitMaster(two, 2).masterEpoch()); // 1 is not in the set any more
    }

    @Test
    void stateAndMastersSurviveTheLeader() throws Exception {
        startTwoInSync(3, false);
        String first = controllers.leader();

        controllers.stop(first);

        MasterHeader master =
                new MasterHeader(1, brokers.get(0).address(), 1, 2, ElectionReason.FIRST, 0);
        assertEquals(master, awaitMaster(brokers.get(0), 1));
        controllers.start(first);
        controllers.stop(controllers.leader());
        assertEquals(master, awaitMaster(brokers.get(1), 1));

        brokers.get(0).close();
        awaitMaster(brokers.get(1), 2);
    }

    @Test
    void anOperatorChoosesTheMasterAndRemovesBrokers() {
        startTwoInSync(1, false);
        FakeBroker one = brokers.get(0);
        FakeBroker two = brokers.get(1);
        one.heartbeat(1, 0, LONG);

        assertEquals(ResponseCode.CONTROLLER_MASTER_STILL_EXIST, two.elect().code());
        Response chosen = one.elect(2, true);
        assertEquals(ResponseCode.SUCCESS, chosen.code(), chosen.remark());
        Response late = one.elect(2, true); // as if the hand-over had overtaken the request
        assertEquals(ResponseCode.SUCCESS, late.code(), late.remark());
        assertEquals(chosen.master(), late.master());
        assertEquals(2, chosen.master().masterBrokerId());

        assertEquals(ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA, clean("1", false));
        assertEquals(ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA, clean("x", true));
        assertEquals(ResponseCode.SUCCESS, clean("1", true));
        SyncStateData data = groups(two);
        SyncStateData.Group group = data.replicasInfoTable().get("a");
        assertEquals(1, data.replicasInfoTable().size());
        assertEquals(
                List.of(
                        new SyncStateData.Replica(
                                "a", 2, two.address(), true, Electability.ELECTABLE)),
                group.inSyncReplicas());
        assertEquals(List.of(), group.notInSyncReplicas());
        assertEquals(ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, one.register().code());
    }

    private static SyncStateData groups(FakeBroker asking) {
        byte[] names = "[\"a\",\"b\"]".getBytes(StandardCharsets.UTF_8);
        return SyncStateData.fromJson(
                asking.send(RequestCode.CONTROLLER_GET_SYNC_STATE_DATA, CommandHeader.EMPTY, names)
                        .body());
    }

    @Test
    void aRunningSlaveIsListedAsInSyncOnlyIfItCanLead() {
        startTwoInSync(1, false);
        FakeBroker two = brokers.get(1);
        assertListed(2, Electability.ELECTABLE, true);

        two.register(); // it has restarted, and has not told about its store yet
        assertListed(2, Electability.CATCHING_UP, false);
        two.heartbeat(0, 0, LONG); // it has not compared its log with the master's yet
        assertListed(2, Electability.CATCHING_UP, false);
        for (Condition lacking : List.of(Condition.RECOVERING, Condition.OUTDATED)) {
            two.heartbeat(1, 0, LONG, lacking);
            assertListed(2, Electability.CATCHING_UP, false);
        }
        two.heartbeat(1, 0, LONG, Condition.LEAVING);
        assertListed(2, Electability.LEAVING, false);
        two.heartbeat(1, 0, LONG);
        assertListed(2, Electability.ELECTABLE, true);

        newBroker().heartbeat(1, 0, LONG);
        assertListed(3, Electability.NOT_IN_SYNC, false);
        two.disconnect();
        awaitServers().untilAsserted(() -> assertListed(2, Electability.DOWN, true));
    }

    private void assertListed(long id, Electability electability, boolean isInSync) {
        SyncStateData.Group group = groups(brokers.get(0)).replicasInfoTable().get("a");
        var member = group.members().filter(it -> it.brokerId() == id).findAny().orElseThrow();
        assertEquals(electability, member.electability());
        assertEquals(isInSync, group.inSyncReplicas().contains(member), group::toString);
    }

    private int clean(String ids, boolean evenLive) {
        return brokers.get(0)
                .send(
                        RequestCode.CLEAN_BROKER_DATA,
                        new CleanBrokerDataRequestHeader(FakeBroker.CLUSTER, "a", ids, evenLive),
                        new byte[0])
                .code();
    }

    @Test
    void refusesWhatItCouldNotKeepOrUse() {
        startTwoInSync(1, false);
        FakeBroker one = brokers.get(0);

        for (String address :
                List.of("host", ":1", "host:0", "host:65536", "h".repeat(300) + ":1")) {
            Response refused =
                    one.send(
                            RequestCode.CONTROLLER_REGISTER_BROKER,
                            new RegisterToControllerRequestHeader(
                                    FakeBroker.CLUSTER, "a", 1, address, 0),
                            new byte[0]);
            assertEquals(ResponseCode.CONTROLLER_INVALID_REQUEST, refused.code(), address);
        }
        assertEquals(1, awaitMaster(one, 1).masterEpoch());
    }

    @Test
    void aBrokerOutsideTheSetLeadsOnceAllOfItHaveStopped() {
        startTwoInSync(1, false);
        FakeBroker three = newBroker();
        three.heartbeat(1, 0, LONG);
        assertEquals(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, three.elect(3, true).code());

        brokers.get(0).close();
        awaitMaster(three, 2);
        brokers.get(1).close();

        Response chosen =
                await().atMost(LONG)
                        .until(
                                () -> three.elect(3, true),
                                response -> response.code() == ResponseCode.SUCCESS);
        assertEquals(3, chosen.master().masterBrokerId());
    }
}
