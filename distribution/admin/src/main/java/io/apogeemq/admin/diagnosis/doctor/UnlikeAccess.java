package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.AccessFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import java.util.List;
import java.util.function.Predicate;

/** Servers that let in whom the brokers of their cluster keep out. */
final class UnlikeAccess implements Check {
    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        List<AccessFacts> known =
                cluster.access().stream()
                        .filter(it -> it.neededFor(Kind.UNLIKE_ACCESS, findings).isPresent())
                        .toList();
        for (AccessFacts server : known) {
            AccessState state = state(server);
            if (state.mode() == AccessMode.OFF) {
                // adminAddresses is enough for a server that holds no messages.
                if (server.isBroker() || OpenAccess.takesChangesFromAll(state)) {
                    compare(
                            server,
                            known,
                            "users",
                            other -> other.mode() == AccessMode.ENFORCING,
                            findings);
                }
            } else if (server.isBroker() && !state.authorizes()) {
                compare(server, known, "rules", AccessState::authorizes, findings);
            }
            if (!state.enforcesTls()) {
                compare(server, known, "tls", AccessState::enforcesTls, findings);
            }
        }
    }

    private static void compare(
            AccessFacts server,
            List<AccessFacts> all,
            String variant,
            Predicate<AccessState> isStricter,
            Findings findings) {
        all.stream()
                .filter(other -> other.isBroker() && isStricter.test(state(other)))
                .findFirst()
                .ifPresent(
                        other ->
                                findings.add(
                                        Finding.of(
                                                        Kind.UNLIKE_ACCESS,
                                                        Severity.WARNING,
                                                        server.about())
                                                .variant(variant)
                                                .text("other", other.about().address())));
    }

    private static AccessState state(AccessFacts server) {
        return server.state().answer().orElseThrow();
    }
}
