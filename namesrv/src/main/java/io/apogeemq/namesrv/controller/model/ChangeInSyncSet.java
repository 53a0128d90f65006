package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The master asks for another in-sync set. Only the present master can, and only if it knows the
 * present set. New members must be alive; for others that does not matter, they have the messages.
 *
 * <p>The present set is granted too. That fences earlier requests whose outcome the master has not
 * learned.
 */
@Wire.Tag(ChangeInSyncSet.TYPE)
public record ChangeInSyncSet(
        String brokerName,
        long master,
        int epoch,
        SortedSet<Long> wanted,
        int inSyncEpoch, // of the set that the master knows
        SortedSet<Long> live)
        implements Command, BoundBody {
    static final String TYPE = "changeInSyncSet";

    public ChangeInSyncSet {
        requireNonNull(brokerName, "brokerName");
        wanted = Collections.unmodifiableSortedSet(new TreeSet<>(wanted));
        live = Collections.unmodifiableSortedSet(new TreeSet<>(live));
    }

    @Override
    public Decision decide(ControllerState state) {
        Optional<BrokerGroup> known = state.group(brokerName);
        if (known.isEmpty()) {
            return refused(
                    state,
                    ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
                    "broker '" + brokerName + "' is unknown");
        }
        BrokerGroup group = known.get();
        if (group.master() != master || !group.hasMaster()) {
            return refused(
                    state,
                    ResponseCode.CONTROLLER_INVALID_MASTER,
                    "broker id " + master + " is not the master, but " + group.master());
        }
        if (group.epoch() != epoch) {
            return refused(
                    state,
                    ResponseCode.CONTROLLER_FENCED_MASTER_EPOCH,
                    "master epoch is " + group.epoch() + ", not " + epoch);
        }
        if (group.inSyncEpoch() != inSyncEpoch) {
            return refused(
                    state,
                    ResponseCode.CONTROLLER_FENCED_SYNC_STATE_SET_EPOCH,
                    "epoch of the in-sync set is " + group.inSyncEpoch() + ", not " + inSyncEpoch);
        }
        if (!wanted.contains(master)) {
            return refused(
                    state,
                    ResponseCode.CONTROLLER_ALTER_SYNC_STATE_SET_FAILED,
                    "in-sync set " + wanted + " must have the master " + master);
        }
        return checkMembers(state, group);
    }

    private Decision checkMembers(ControllerState state, BrokerGroup group) {
        for (long id : wanted) {
            if (!group.members().containsKey(id)) {
                return refused(
                        state,
                        ResponseCode.CONTROLLER_INVALID_REPLICAS,
                        "broker id " + id + " is not registered");
            }
            if (!group.inSync().contains(id) && !live.contains(id)) {
                return refused(
                        state,
                        ResponseCode.CONTROLLER_BROKER_NOT_ALIVE,
                        "broker id " + id + " is not alive, or has not caught up yet");
            }
        }
        return Decision.granted(state, group.withInSync(wanted));
    }

    private Decision refused(ControllerState state, int code, String remark) {
        return Decision.refused(state, code, state.group(brokerName), remark);
    }
}
