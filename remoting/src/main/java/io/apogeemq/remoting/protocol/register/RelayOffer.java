package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.command.RemotingCommand;

/**
 * A slave's offer to stand in for a missing master in routes. Each registration and each heartbeat to a
 * name server renews or withdraws it. RocketMQ's name servers ignore the field.
 */
public final class RelayOffer {
    private static final String FIELD = "relays";

    private RelayOffer() {}

    public static RemotingCommand addTo(RemotingCommand request) {
        return request.withMoreFields(out -> out.put(FIELD, true));
    }

    public static boolean isIn(RemotingCommand request) {
        return request.fields().booleanOr(FIELD, false);
    }
}
