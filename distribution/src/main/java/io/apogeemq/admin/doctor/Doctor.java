package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Diagnosis;
import io.apogeemq.admin.finding.Finding;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.Kind;
import io.apogeemq.admin.finding.Severity;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import java.time.Duration;
import java.util.List;

/** Examines a cluster. Threads: safe for any thread but io threads. Errors become findings. */
public final class Doctor {
    private final AdminClient admin;

    public Doctor(AdminClient admin) {
        this.admin = AdminClient.over(admin.connections(), Duration.ofSeconds(3));
    }

    public Diagnosis examine() {
        String nameServers = admin.connections().nameServers().addresses();
        Findings findings = new Findings();
        Asked<List<BrokerNode>> brokers = Asked.of(nameServers, admin.cluster()::brokers);
        if (brokers.answer().isEmpty()) {
            findings.add(
                    Finding.of(
                                    Kind.NAMESERVER_UNREACHABLE,
                                    Severity.CRITICAL,
                                    About.nameServer(nameServers))
                            .text("problem", brokers.problem()));
        }
        for (BrokerNode broker : brokers.answer().orElse(List.of())) {
            var status =
                    Asked.of(
                            broker.address(), () -> admin.cluster().brokerStatus(broker.address()));
            if (status.isSilent()) {
                findings.add(
                        Finding.of(
                                        Kind.BROKER_UNREACHABLE,
                                        Severity.CRITICAL,
                                        About.broker(broker.brokerName(), broker.address()))
                                .text("problem", status.problem()));
            }
        }
        return findings.diagnosis(nameServers);
    }
}
