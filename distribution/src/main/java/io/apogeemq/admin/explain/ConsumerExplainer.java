package io.apogeemq.admin.explain;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Diagnosis;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.client.admin.AdminClient;
import java.time.Duration;

/** Examines a group. Threads: safe for any thread but io threads. Errors become findings. */
public final class ConsumerExplainer {
    private final AdminClient admin;

    public ConsumerExplainer(AdminClient admin) {
        this.admin = AdminClient.over(admin.connections(), Duration.ofSeconds(3));
    }

    public Diagnosis explain(String group) {
        String nameServers = admin.connections().nameServers().addresses();
        Findings findings = new Findings();
        Asked.of(
                        nameServers,
                        () ->
                                admin.groups().members(group).isPresent()
                                        ? -1
                                        : admin.backlog().ofGroup(group).total().behind())
                .neededFor(Kind.NO_MEMBER, findings)
                .filter(behind -> behind >= 0)
                .ifPresent(
                        behind ->
                                findings.add(
                                        Finding.of(
                                                        Kind.NO_MEMBER,
                                                        Severity.CRITICAL,
                                                        About.group(group))
                                                .count("behind", behind)
                                                .command("consumerProgress", "-g", group)));
        return findings.diagnosis(nameServers);
    }
}
