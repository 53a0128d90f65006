package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import java.util.Optional;

/** What one broker, NameServer or controller told about its access control and TLS. Immutable. */
record AccessFacts(About about, Asked<AccessState> state) {
    boolean isBroker() {
        return !about.brokerName().isEmpty();
    }

    boolean isGuarded() {
        return state.answer().filter(it -> it.mode() != AccessMode.OFF).isPresent();
    }

    /**
     * The state that a check needs. Only a broker's is missed: NameServers and controllers don't know
     * the brokers' normal users, so one that refuses is closed, as it should be.
     */
    Optional<AccessState> neededFor(Kind check, Findings findings) {
        return isBroker() ? state.neededFor(check, findings) : state.answer();
    }
}
