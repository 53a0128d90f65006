package io.apogeemq.namesrv.controller.model;

import static io.apogeemq.namesrv.controller.model.Brokers.NAME;
import static io.apogeemq.namesrv.controller.model.Brokers.group;
import static io.apogeemq.namesrv.controller.model.Brokers.ids;
import static io.apogeemq.namesrv.controller.model.Brokers.inSync;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.code.ResponseCode;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MembershipTest {

    @Test
    void aControllerWithoutDataGivesIdsBackInAnyOrder() {
        ControllerState state = ControllerState.EMPTY.apply(Brokers.apply(3)).state();

        assertCode(ResponseCode.SUCCESS, state, Brokers.apply(1));
        assertEquals(4, group(state).nextId());
    }

    @Test
    void idsAreGivenOnceAndInOrder() {
        ControllerState state = ControllerState.EMPTY;
        assertCode(ResponseCode.CONTROLLER_BROKER_ID_INVALID, inSync(1), Brokers.apply(3));

        state = state.apply(Brokers.apply(1)).state();
        assertCode(ResponseCode.SUCCESS, state, Brokers.apply(1));
        assertCode(
                ResponseCode.CONTROLLER_BROKER_ID_INVALID,
                state,
                new ApplyBrokerId("c", NAME, 1, "other"));
        assertCode(
                ResponseCode.CONTROLLER_BROKER_ID_INVALID,
                state,
                new ApplyBrokerId("other cluster", NAME, 2, "x"));

        state = state.apply(Brokers.apply(2)).state();
        state = state.apply(new RemoveBrokers(NAME, ids(2, 2), new TreeSet<>())).state();
        assertEquals(3, group(state).nextId());
    }

    @Test
    void theNumberOfMembersIsLimited() {
        ControllerState full = Brokers.registered(ApplyBrokerId.MAX_MEMBERS);

        assertCode(
                ResponseCode.CONTROLLER_BROKER_ID_INVALID,
                full,
                Brokers.apply(ApplyBrokerId.MAX_MEMBERS + 1));
    }

    @Test
    void onlyBrokersWithAnIdRegister() {
        assertCode(
                ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                ControllerState.EMPTY,
                Brokers.register(1));
        assertCode(
                ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                inSync(2),
                Brokers.register(3));
    }

    @Test
    void aMasterThatStartsAgainHasToBeElectedAgain() {
        BrokerGroup after = group(inSync(2).apply(Brokers.register(1)).state());

        assertFalse(after.hasMaster());
        assertEquals(ids(1, 2), after.inSync());
        assertEquals(1, group(inSync(2).apply(Brokers.register(2)).state()).master());
    }

    @Test
    void onlyTheMasterThatKnowsThePresentSetChangesIt() {
        ControllerState state = inSync(2); // epoch 1, set {1, 2} with epoch 2
        SortedSet<Long> alone = ids(1, 1);

        assertCode(ResponseCode.CONTROLLER_INVALID_MASTER, state, change(2, 1, alone, 2));
        assertCode(ResponseCode.CONTROLLER_FENCED_MASTER_EPOCH, state, change(1, 2, alone, 2));
        assertCode(
                ResponseCode.CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH, state, change(1, 1, alone, 1));
        assertCode(
                ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
                state,
                change(1, 1, ids(2, 2), 2));
        assertCode(
                ResponseCode.CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH,
                state.apply(change(1, 1, ids(1, 2), 2)).state(),
                change(1, 1, alone, 2));
        assertCode(ResponseCode.CONTROLLER_INVALID_REPLICAS, state, change(1, 1, ids(1, 3), 2));
        assertCode(
                ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
                ControllerState.EMPTY,
                change(1, 1, alone, 2));

        BrokerGroup after = group(state.apply(change(1, 1, alone, 2)).state());
        assertEquals(alone, after.inSync());
        assertEquals(3, after.inSyncEpoch());
    }

    @Test
    void onlyNewMembersOfTheSetHaveToBeAlive() {
        ControllerState state = Brokers.registered(3).apply(Brokers.elect(Brokers.live(1))).state();

        assertCode(ResponseCode.CONTROLLER_BROKER_NOT_ALIVE, state, change(1, 1, ids(1, 2), 1));

        ControllerState three = inSync(3);
        assertCode(ResponseCode.SUCCESS, three, change(1, 1, ids(1, 2), 2));
    }

    @Test
    void removesStoppedBrokersOnly() {
        ControllerState state = inSync(2);

        assertCode(
                ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA,
                state,
                new RemoveBrokers(NAME, ids(1, 1), ids(1, 1)));
        assertCode(
                ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA,
                state,
                new RemoveBrokers(NAME, ids(1, 3), new TreeSet<>()));

        BrokerGroup left =
                group(state.apply(new RemoveBrokers(NAME, ids(1, 1), ids(2, 2))).state());
        assertFalse(left.hasMaster());
        assertEquals(ids(2, 2), left.inSync());

        ControllerState none =
                state.apply(new RemoveBrokers(NAME, new TreeSet<>(), new TreeSet<>())).state();
        assertTrue(none.groups().isEmpty());
    }

    /** A change while no member is alive. */
    private static Command change(long master, int epoch, SortedSet<Long> wanted, int inSyncEpoch) {
        return new ChangeInSyncSet(NAME, master, epoch, wanted, inSyncEpoch, new TreeSet<>());
    }

    private static void assertCode(int code, ControllerState state, Command command) {
        Answer answer = state.apply(command).answer();
        assertEquals(code, answer.code(), answer.toString());
    }
}
