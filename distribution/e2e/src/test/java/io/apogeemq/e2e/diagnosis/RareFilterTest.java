package io.apogeemq.e2e.diagnosis;

import static io.apogeemq.admin.diagnosis.finding.Kind.FILTER_MATCHES_NOTHING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.replication.BrokerGroup;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that has restarted no longer knows what groups got before. */
@Live
@GateOnly
class RareFilterTest {

    @Test
    void afterARestartOnlyAFilterThatSkipsTheWholeTopicIsAWarning(@TempDir Path directory) {
        try (var servers = new BrokerGroup(directory)) {
            servers.start("a");
            try (var patient = new Patient(servers.nameServers())) {
                patient.createTopic("Long", 1);
                patient.sendBatches("Long", 12, 100);
                patient.createTopic("Short", 1);
                patient.send("Short", 20);
            }
            servers.stop("a");
            servers.start("a");

            try (var patient = new Patient(servers.nameServers())) {
                patient.consume("rare", "Long", "refunded");
                patient.consume("typo", "Short", "Paid");

                assertEquals(
                        Severity.NOTE, patient.found("rare", FILTER_MATCHES_NOTHING).severity());
                assertEquals(
                        Severity.WARNING, patient.found("typo", FILTER_MATCHES_NOTHING).severity());
            }
        }
    }
}
