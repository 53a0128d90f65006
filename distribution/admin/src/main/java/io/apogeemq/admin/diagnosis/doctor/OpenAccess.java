package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.AccessFacts;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.access.AddressSet;
import io.apogeemq.common.access.IpAddress;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import java.util.List;
import java.util.regex.Pattern;

/** Servers on a network whose access control keeps nobody out, or does not do what its files say. */
public final class OpenAccess implements Check {
    private static final Pattern LOOPBACK =
            Pattern.compile("(localhost|\\[?(::1|(0:){7}1)]?|127(\\.\\d+){3})(:\\d+)?");

    /** Reserved for documentation, so a list has one of them only if it takes in every address. */
    private static final List<IpAddress> STRANGERS =
            List.of(IpAddress.parse("203.0.113.201"), IpAddress.parse("2001:db8::c9"));

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        for (AccessFacts server : cluster.access()) {
            server.neededFor(Kind.OPEN_ACCESS, findings)
                    .filter(state -> isOnNetwork(server, state))
                    .ifPresent(state -> open(server, state, findings));
            server.neededFor(Kind.ACCESS_LOG_ONLY, findings)
                    .filter(state -> state.mode() == AccessMode.LOG_ONLY)
                    .ifPresent(state -> findings.add(logOnly(server, state)));
            server.neededFor(Kind.RULES_NOT_LOADED, findings)
                    .map(AccessState::rulesProblem)
                    .filter(problem -> !problem.isEmpty())
                    .ifPresent(
                            problem ->
                                    findings.add(
                                            warning(Kind.RULES_NOT_LOADED, server)
                                                    .text("problem", problem)));
        }
    }

    /** Whether, without access control, changes are taken from any address. */
    public static boolean takesChangesFromAll(AccessState state) {
        return state.adminAddresses().isEmpty() || hasAll(state.adminAddresses());
    }

    /** A cluster whose addresses are loopback is somebody's own, to try things. */
    private static boolean isOnNetwork(AccessFacts server, AccessState state) {
        return !LOOPBACK.matcher(server.about().address()).matches()
                && !LOOPBACK.matcher(state.bindAddress()).matches();
    }

    private static void open(AccessFacts server, AccessState state, Findings findings) {
        Finding.Builder finding = warning(Kind.OPEN_ACCESS, server);
        if (state.mode() != AccessMode.ENFORCING) {
            if (takesChangesFromAll(state)) {
                findings.add(finding);
            }
        } else if (hasAll(state.whiteAddresses())) {
            findings.add(finding.variant("list").text("list", "globalWhiteRemoteAddresses"));
        } else if (hasAll(state.trustedServerAddresses())) {
            findings.add(finding.variant("list").text("list", "trustedServerAddresses"));
        }
    }

    private static Finding.Builder logOnly(AccessFacts server, AccessState state) {
        Finding.Builder finding =
                warning(Kind.ACCESS_LOG_ONLY, server).count("refusals", state.refusals());
        String address = server.about().address();
        return server.isBroker()
                ? finding.command(
                        "updateBrokerConfig", "-b", address, "-k", "accessLogOnly", "-v", "false")
                : finding;
    }

    private static boolean hasAll(List<String> patterns) {
        return STRANGERS.stream().anyMatch(AddressSet.of(patterns)::contains);
    }

    private static Finding.Builder warning(Kind kind, AccessFacts server) {
        return Finding.of(kind, Severity.WARNING, server.about());
    }
}
