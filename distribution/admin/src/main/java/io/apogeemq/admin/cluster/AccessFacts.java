package io.apogeemq.admin.cluster;

import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import java.util.Optional;

/** What one broker, NameServer or controller told about its access control and TLS. Immutable. */
public record AccessFacts(About about, Asked<AccessState> state) {
    public boolean isBroker() {
        return !about.brokerName().isEmpty();
    }

    boolean isGuarded() {
        return state.answer().filter(it -> it.mode() != AccessMode.OFF).isPresent();
    }

    /**
     * The state that a check needs. Only a broker's is missed: NameServers and controllers don't know
     * the brokers' normal users, so one that refuses is closed, as it should be.
     */
    public <K> Optional<AccessState> neededFor(K check, Asked.Gaps<K> findings) {
        return isBroker() ? state.neededFor(check, findings) : state.answer();
    }
}
