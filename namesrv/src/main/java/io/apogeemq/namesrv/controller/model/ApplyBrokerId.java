package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Optional;

/**
 * A new broker wants this id, which must be the group's next one. Applying again with the same check
 * code succeeds, so a broker can retry.
 *
 * <p>Before the first election any free id will do: so brokers get their ids back from a controller
 * that has lost its data.
 */
@Wire.Tag(ApplyBrokerId.TYPE)
public record ApplyBrokerId(String cluster, String brokerName, long id, String checkCode)
        implements Command, BoundBody {
    static final String TYPE = "applyBrokerId";

    /** Bounds of the state, far above any real cluster. */
    static final int MAX_GROUPS = 1_000;

    static final int MAX_MEMBERS = 16;

    public ApplyBrokerId {
        requireNonNull(cluster, "cluster");
        requireNonNull(brokerName, "brokerName");
        requireNonNull(checkCode, "checkCode");
    }

    @Override
    public Decision decide(ControllerState state) {
        Optional<BrokerGroup> known = state.group(brokerName);
        BrokerGroup group = known.orElseGet(() -> BrokerGroup.empty(cluster, brokerName));
        Member owner = group.members().get(id);
        if (!group.cluster().equals(cluster)) {
            return refused(
                    state,
                    known,
                    "broker name '"
                            + brokerName
                            + "' is used in cluster '"
                            + group.cluster()
                            + "'; choose another brokerName");
        }
        if (owner != null) {
            return owner.checkCode().equals(checkCode)
                    ? Decision.granted(state, group)
                    : refused(state, known, "broker id " + id + " is taken; ask for the next one");
        }
        boolean mayReturn =
                group.epoch() == 0 && id >= BrokerGroup.FIRST_ID && id <= Integer.MAX_VALUE;
        if (id != group.nextId() && !mayReturn) {
            return refused(
                    state, known, "broker id is " + id + ", but the next one is " + group.nextId());
        }
        if (group.members().size() == MAX_MEMBERS
                || known.isEmpty() && state.groups().size() == MAX_GROUPS) {
            return refused(
                    state,
                    known,
                    "the controller is full: "
                            + MAX_GROUPS
                            + " broker names with "
                            + MAX_MEMBERS
                            + " brokers each; remove old ones with cleanBrokerMetadata");
        }
        return Decision.granted(state, group.withMember(id, new Member(checkCode, "", 0)));
    }

    private static Decision refused(
            ControllerState state, Optional<BrokerGroup> group, String remark) {
        return Decision.refused(state, ResponseCode.CONTROLLER_BROKER_ID_INVALID, group, remark);
    }
}
