package io.apogeemq.namesrv.controller.model;

import static io.apogeemq.namesrv.controller.model.Brokers.elect;
import static io.apogeemq.namesrv.controller.model.Brokers.group;
import static io.apogeemq.namesrv.controller.model.Brokers.ids;
import static io.apogeemq.namesrv.controller.model.Brokers.in;
import static io.apogeemq.namesrv.controller.model.Brokers.inSync;
import static io.apogeemq.namesrv.controller.model.Brokers.live;
import static io.apogeemq.namesrv.controller.model.Brokers.name;
import static io.apogeemq.namesrv.controller.model.Brokers.ours;
import static io.apogeemq.namesrv.controller.model.Brokers.registered;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.namesrv.controller.model.LiveMember.Condition;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ElectionTest {

    @Test
    void aNewGroupIsLedByTheLongestLogAndElseTheFirstBroker() {
        assertEquals(1, master(registered(2), elect(live(1, 2))));
        assertEquals(2, master(registered(2), elect(List.of(ofRocketMq(1, 5), ofRocketMq(2, 6)))));
    }

    private static LiveMember ofRocketMq(long id, long logEnd) {
        return new LiveMember(id, 0, logEnd, 0, LiveMember.Condition.READY, false);
    }

    @Test
    void aControllerThatLostItsDataElectsOnlyWhatAnOperatorNames() {
        List<LiveMember> veterans = List.of(ours(1, 7, 100), ours(2, 7, 200));

        assertRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, registered(2), elect(veterans));

        BrokerGroup named = group(registered(2).apply(name(1, veterans)).state());
        assertEquals(1, named.master());
        assertEquals(8, named.epoch());
    }

    @Test
    void ordersCandidatesByEpochThenLogThenPriorityThenId() {
        ControllerState state = inSync(4);

        assertEquals(3, master(state, elect(List.of(ours(2, 1, 900), ours(3, 2, 100)))));
        assertEquals(3, master(state, elect(List.of(ours(2, 2, 100), ours(3, 2, 101)))));
        assertEquals(
                4,
                master(
                        state,
                        elect(
                                List.of(
                                        ours(2, 2, 100),
                                        new LiveMember(4, 2, 100, -1, Condition.READY, true)))));
        assertEquals(2, master(state, elect(live(4, 3, 2))));
    }

    @Test
    void theNewSetHasTheOldMembersThatAreAlive() {
        BrokerGroup after = group(inSync(4).apply(elect(live(2, 4))).state());

        assertEquals(2, after.master());
        assertEquals(new TreeSet<>(List.of(2L, 4L)), after.inSync());
    }

    @Test
    void aMasterThatDoesNotWaitForOthersBeginsAlone() {
        LiveMember apache = new LiveMember(2, 1, 10, 0, Condition.READY, false);

        BrokerGroup after = group(inSync(3).apply(elect(List.of(apache, ours(3, 1, 5)))).state());

        assertEquals(ids(2, 2), after.inSync());
    }

    @Test
    void aLiveMasterStaysUnlessItLeaves() {
        assertRefused(ResponseCode.CONTROLLER_MASTER_STILL_EXIST, inSync(2), elect(live(1, 2)));
        assertRefused(ResponseCode.CONTROLLER_MASTER_STILL_EXIST, inSync(2), name(1, live(1, 2)));

        BrokerGroup after =
                group(
                        inSync(2)
                                .apply(elect(List.of(in(Condition.LEAVING, 1, 9), ours(2, 1, 9))))
                                .state());
        assertEquals(2, after.master());
        assertEquals(ids(2, 2), after.inSync());
    }

    @Test
    void aBrokerOutsideTheSetWaitsForAnOperatorOrAnUncleanElection() {
        ControllerState state =
                inSync(3).apply(Brokers.change(inSync(3), ids(1, 2))).state(); // 3 fell behind

        assertRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, state, elect(live(3)));
        assertRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, state, name(3, live(3)));
        assertRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, state, name(3, live(3), 1L));
        assertEquals(3, master(state, name(3, live(3), 1L, 2L)));
        assertEquals(
                3,
                master(
                        state,
                        new ElectMaster(
                                Brokers.NAME,
                                BrokerGroup.NO_BROKER,
                                true,
                                live(3),
                                new TreeSet<>())));
    }

    @Test
    void nobodyIsToldToRemoveMembersWhileOneInSyncIsAlive() {
        ControllerState state = inSync(3).apply(Brokers.change(inSync(3), ids(1, 2))).state();

        assertEquals(
                "broker id 3 is not in sync, so it may lack messages; try again once getSyncStateSet lists it as in sync",
                state.apply(name(3, live(1, 2, 3))).answer().remark());
        assertEquals(
                "broker id 2 is down, starts or stops; try again once it runs",
                state.apply(name(2, live(1, 3))).answer().remark());
        assertTrue(state.apply(name(3, live(3))).answer().remark().contains("cleanBrokerMetadata"));
    }

    @Test
    void anOperatorCanRemoveLostBrokersAndChooseAnother() {
        ControllerState state = inSync(3).apply(Brokers.change(inSync(3), ids(1, 2))).state();
        ControllerState left =
                state.apply(new RemoveBrokers(Brokers.NAME, ids(1, 2), new TreeSet<>())).state();

        assertRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, left, elect(live(3)));
        assertEquals(3, master(left, name(3, live(3))));
    }

    @Test
    void anOperatorChoosesAmongLiveMembersOfTheSet() {
        assertEquals(3, master(inSync(3), name(3, live(1, 2, 3))));
        assertRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, inSync(3), name(3, live(1, 2)));
        assertRefused(
                ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED, inSync(3), name(9, live(1)));
        assertRefused(
                ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                ControllerState.EMPTY,
                elect(live(1)));
    }

    @Test
    void afterAPowerCutTheLongestLogLeadsOnceAllHaveReturned() {
        LiveMember one = in(Condition.RECOVERING, 1, 50);
        LiveMember two = in(Condition.RECOVERING, 2, 70);
        ControllerState restarted = inSync(2).apply(Brokers.register(1)).state();

        assertRefused(ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, restarted, elect(List.of(one)));
        assertRefused(
                ResponseCode.CONTROLLER_ELECT_MASTER_FAILED, restarted, name(1, List.of(one)));
        assertEquals(2, master(restarted, elect(List.of(one, two))));
        assertEquals(1, master(restarted, elect(List.of(ours(1, 1, 40), two))));
    }

    @Test
    void anAbsurdEpochLeavesRoomForTheNextOnes() {
        BrokerGroup after =
                group(inSync(2).apply(elect(List.of(ours(2, Integer.MAX_VALUE, 1)))).state());

        assertEquals(2, after.epoch());
    }

    private static long master(ControllerState state, Command command) {
        Decision decision = state.apply(command);
        assertTrue(decision.answer().isSuccess(), decision.answer().toString());
        return group(decision.state()).master();
    }

    private static void assertRefused(int code, ControllerState state, Command command) {
        Decision decision = state.apply(command);
        assertEquals(code, decision.answer().code(), decision.answer().toString());
        assertEquals(state, decision.state());
    }

    @Test
    void theFirstMasterOfBrokersWithMessagesIsChosenByAnOperator() {
        ControllerState state = Brokers.registered(2);
        List<LiveMember> formerSlave = List.of(Brokers.ours(1, 0, 500));

        assertFalse(state.apply(Brokers.elect(formerSlave)).answer().isSuccess());
        assertEquals(
                ElectionReason.FORCED,
                Brokers.group(state.apply(Brokers.name(1, formerSlave)).state()).reason());
    }
}
