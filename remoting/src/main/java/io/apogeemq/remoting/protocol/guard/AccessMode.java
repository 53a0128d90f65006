package io.apogeemq.remoting.protocol.guard;

import java.util.Arrays;

/** What the access control of a server does. */
public enum AccessMode {
    OFF,
    /** It logs what it would refuse. */
    LOG_ONLY,
    ENFORCING;

    /** A mode of a later release counts as the strictest. */
    static AccessMode named(String name) {
        return Arrays.stream(values())
                .filter(mode -> mode.name().equals(name))
                .findFirst()
                .orElse(ENFORCING);
    }
}
