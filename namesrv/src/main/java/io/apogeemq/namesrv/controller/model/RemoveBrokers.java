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
 * An operator removes brokers that won't return. If the master is one of them the group needs an
 * election. A group without members is forgotten.
 *
 * @param ids empty: all members
 * @param live members that are alive; refused if one of them would be removed
 */
@Wire.Tag(RemoveBrokers.TYPE)
public record RemoveBrokers(String brokerName, SortedSet<Long> ids, SortedSet<Long> live)
        implements Command, BoundBody {
    static final String TYPE = "removeBrokers";

    public RemoveBrokers {
        requireNonNull(brokerName, "brokerName");
        ids = Collections.unmodifiableSortedSet(new TreeSet<>(ids));
        live = Collections.unmodifiableSortedSet(new TreeSet<>(live));
    }

    @Override
    public Decision decide(ControllerState state) {
        Optional<BrokerGroup> known = state.group(brokerName);
        if (known.isEmpty()) {
            return refused(state, "broker '" + brokerName + "' is unknown");
        }
        BrokerGroup group = known.get();
        SortedSet<Long> removed = new TreeSet<>(ids.isEmpty() ? group.members().keySet() : ids);
        if (!group.members().keySet().containsAll(removed)) {
            return refused(
                    state,
                    "broker ids "
                            + removed
                            + " are not all registered: "
                            + group.members().keySet());
        }
        for (long id : removed) {
            if (live.contains(id)) {
                return refused(
                        state, "broker id " + id + " is alive; stop it first, or use option -l");
            }
        }
        BrokerGroup left = group.withoutMembers(removed);
        return left.members().isEmpty()
                ? new Decision(
                        state.without(brokerName),
                        new Answer(ResponseCode.SUCCESS, "", Optional.empty()))
                : Decision.granted(state, left);
    }

    private Decision refused(ControllerState state, String remark) {
        return Decision.refused(
                state,
                ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA,
                state.group(brokerName),
                remark);
    }
}
