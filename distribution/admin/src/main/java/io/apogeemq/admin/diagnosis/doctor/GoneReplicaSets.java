package io.apogeemq.admin.diagnosis.doctor;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Quorum;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Broker names without any member. Routes leave them out, so no other check sees them. */
final class GoneReplicaSets implements Check {
    /** For so long a stop on purpose is worth a note. */
    private static final long NOTED_MILLIS = Duration.ofDays(1).toMillis();

    @Override
    public void run(ClusterSnapshot cluster, Findings findings) {
        List<Asked<GoneBrokers>> answers = cluster.gone().answers();
        if (answers.stream().allMatch(it -> it.answer().isEmpty())) {
            unanswered(answers, findings);
        }
        Map<String, GoneBrokers.Name> gone = cluster.sets().lost();
        Set<String> waiting = cluster.sets().waiting().keySet();
        gone.values().stream()
                .filter(it -> !waiting.contains(it.brokerName()))
                .filter(it -> !it.wasClosed() || it.goneMillis() < NOTED_MILLIS)
                .forEach(it -> findings.add(finding(it)));
        for (Quorum controllers : cluster.controllers()) {
            var groups = controllers.sets();
            for (String name : groups.keySet()) {
                if (!cluster.isRegistered(name)
                        && !gone.containsKey(name)
                        && !waiting.contains(name)) {
                    forgotten(name, groups.get(name), controllers.elections().server(), findings);
                }
            }
        }
    }

    /** A NameServer that lacks the request is healthy, and scripts expect exit code 0 for it. */
    private static void unanswered(List<Asked<GoneBrokers>> all, Findings findings) {
        all.stream()
                .filter(it -> !it.isUnsupported())
                .forEach(it -> it.neededFor(Kind.REPLICA_SET_GONE, findings));
        List<String> limited =
                all.stream().filter(Asked::isUnsupported).map(Asked::server).toList();
        if (!limited.isEmpty()) {
            findings.add(
                    Finding.of(Kind.LIMITED_NAMESERVER, Severity.NOTE, About.CLUSTER)
                            .names("nameServers", limited));
        }
    }

    private static Finding.Builder finding(GoneBrokers.Name gone) {
        Finding.Builder finding =
                Finding.of(
                                Kind.REPLICA_SET_GONE,
                                gone.wasClosed() ? Severity.NOTE : Severity.CRITICAL,
                                About.broker(gone.brokerName(), gone.address()))
                        .millis("goneMillis", gone.goneMillis());
        return gone.wasClosed()
                ? finding.variant("closed")
                : finding.command("wipeWritePerm", "-b", gone.brokerName());
    }

    /** The NameServers have restarted since it left, and the controller can't tell if it was retired. */
    private static void forgotten(
            String name, SyncStateData.Group group, String controller, Findings findings) {
        List<SyncStateData.Replica> members = group.members().toList();
        if (!members.isEmpty() && members.stream().noneMatch(SyncStateData.Replica::alive)) {
            findings.add(
                    Finding.of(
                                    Kind.REPLICA_SET_GONE,
                                    Severity.WARNING,
                                    About.broker(name, members.get(0).brokerAddress()))
                            .variant("controller")
                            .text("controller", controller)
                            .names(
                                    "members",
                                    members.stream()
                                            .map(SyncStateData.Replica::brokerAddress)
                                            .toList()));
        }
    }
}
