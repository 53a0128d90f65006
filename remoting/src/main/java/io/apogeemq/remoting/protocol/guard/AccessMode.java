package io.apogeemq.remoting.protocol.guard;

import io.apogeemq.remoting.json.WireEnum;

/** What the access control of a server does. */
public enum AccessMode {
    OFF,
    /** It logs what it would refuse. */
    LOG_ONLY,
    ENFORCING;

    /** A mode of a later release counts as the strictest. */
    static AccessMode named(String name) {
        return WireEnum.constantOr(name, ENFORCING);
    }
}
