package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.AccessFacts;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.VitalFacts;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Servers whose probes or tasks fail, and gateways that are gone. It runs last, and leaves out what another check has explained. */
final class UnwellServers implements Check {
    private static final Set<Kind> NOT_FOLLOWING =
            Set.of(
                    Kind.NO_MASTER,
                    Kind.SLAVE_OUT_OF_SYNC,
                    Kind.STANDBY_NOT_READY,
                    Kind.SITE_REPLACED);

    /** By the name of a task. */
    private static final Map<String, Set<Kind>> CAUSES =
            Map.of(
                    "acl-files",
                    Set.of(Kind.RULES_NOT_LOADED),
                    "heartbeat",
                    Set.of(Kind.CONTROLLER_UNREACHABLE, Kind.NO_MASTER),
                    "registration",
                    Set.of(Kind.NAMESERVER_UNREACHABLE),
                    "ha-follow",
                    NOT_FOLLOWING);

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        Set<List<String>> tasks = new HashSet<>();
        cluster.vitals()
                .ofServers()
                .forEach(
                        (server, vitals) ->
                                examine(cluster.vitals(), server, vitals, tasks, findings));
        List<Vitals.Gateway> gateways = cluster.vitals().gateways();
        Set<String> reported = new HashSet<>();
        for (Vitals.Gateway gateway : gateways) {
            if (gateway.isMissingAmong(gateways) && reported.add(gateway.address())) {
                findings.add(
                        Finding.of(
                                        Kind.GATEWAY_GONE,
                                        Severity.WARNING,
                                        About.server(gateway.address()))
                                .variant(gateway.stopped() ? "stopped" : "")
                                .millis("goneMillis", gateway.silentMillis()));
            }
        }
        reportLockedOut(cluster, findings);
        noteUntold(cluster, findings);
    }

    /** The members of a set have the same users. One that can't open their passwords can't tell that to any of them. */
    private static void reportLockedOut(ClusterSnapshot cluster, Findings findings) {
        for (AccessFacts member : cluster.access()) {
            if (member.isBroker()
                    && member.state().isDenied()
                    && member.state().problem().contains("not authenticated")) {
                cluster.access().stream()
                        .filter(it -> it.about().brokerName().equals(member.about().brokerName()))
                        .filter(
                                it ->
                                        it.state()
                                                .answer()
                                                .filter(
                                                        state ->
                                                                state.mode()
                                                                        == AccessMode.ENFORCING)
                                                .isPresent())
                        .findFirst()
                        .ifPresent(
                                it ->
                                        findings.add(
                                                warning(member.about(), "locked")
                                                        .text("other", it.about().address())));
            }
        }
    }

    /** @param tasks those that are reported: all servers of a process list the tasks that they share */
    private static void examine(
            VitalFacts all,
            About server,
            Vitals vitals,
            Set<List<String>> tasks,
            Findings findings) {
        if (!vitals.alive()) {
            findings.add(
                    Finding.of(Kind.SERVER_UNWELL, Severity.CRITICAL, server)
                            .text("state", vitals.state()));
        } else if (!vitals.ready() && !findings.hasAny(NOT_FOLLOWING, server)) {
            findings.add(warning(server, "unready").text("state", vitals.state()));
        }
        for (var task : vitals.failingTasks().entrySet()) {
            if (!findings.hasAny(CAUSES.getOrDefault(task.getKey(), Set.of()), server)
                    && tasks.add(List.of(vitals.process(), task.getKey(), task.getValue()))) {
                findings.add(
                        warning(all.ownerOfTask(server, vitals, task.getKey()), "task")
                                .text("task", task.getKey())
                                .text("problem", task.getValue()));
            }
        }
    }

    private static void noteUntold(ClusterSnapshot cluster, Findings findings) {
        for (AccessFacts server : cluster.access()) {
            Asked<Vitals.Report> asked = cluster.vitals().reports().get(server.about());
            if (server.state().answer().isPresent() || server.isBroker()) {
                List.of(Kind.SERVER_UNWELL, Kind.RESTART_WOULD_FAIL, Kind.REQUESTS_REFUSED)
                        .forEach(it -> asked.neededFor(it, findings));
            }
        }
    }

    private static Finding.Builder warning(About server, String variant) {
        return Finding.of(Kind.SERVER_UNWELL, Severity.WARNING, server).variant(variant);
    }
}
