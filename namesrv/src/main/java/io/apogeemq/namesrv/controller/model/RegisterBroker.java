package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Optional;

/**
 * A broker process with an id has started and tells its address. If it was the master it is not any
 * more: another member may have more of the log by now, so there has to be an election.
 */
@Wire.Tag(RegisterBroker.TYPE)
public record RegisterBroker(
        String brokerName, long id, String address, @Wire.Default long generation)
        implements Command, BoundBody {
    static final String TYPE = "registerBroker";

    public RegisterBroker {
        requireNonNull(brokerName, "brokerName");
        requireNonNull(address, "address");
    }

    @Override
    public Decision decide(ControllerState state) {
        Optional<BrokerGroup> known = state.group(brokerName);
        Member member = known.map(group -> group.members().get(id)).orElse(null);
        if (member == null) {
            return Decision.refused(
                    state,
                    ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                    known,
                    "broker '"
                            + brokerName
                            + "' has no member with id "
                            + id
                            + "; delete the broker's identity file to let it apply for a new id");
        }
        BrokerGroup group = known.get().withMember(id, member.registered(address, generation));
        return Decision.granted(state, group.master() == id ? group.withoutMaster() : group);
    }
}
