package io.apogeemq.admin.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.Diagnosis;
import io.apogeemq.admin.finding.Findings;
import io.apogeemq.admin.finding.GoneSets;
import io.apogeemq.admin.finding.Registry;
import io.apogeemq.admin.finding.Verdict;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GoneReplicaSetsTest {
    private static final String NAME_SERVER = "192.0.2.1:9876";

    @Test
    void aNameServerThatCannotTellIsOnlyANote() {
        Diagnosis diagnosis = withAnswer(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);

        assertEquals(Verdict.HEALTHY, diagnosis.verdict());
        assertTrue(diagnosis.findings().get(0).evidence(Locale.ENGLISH).contains(NAME_SERVER));
    }

    @Test
    void aNameServerThatFailsLeavesTheCheckUnmade() {
        assertEquals(Verdict.INCOMPLETE, withAnswer(ResponseCode.SYSTEM_ERROR).verdict());
    }

    private static Diagnosis withAnswer(int code) {
        Asked<GoneBrokers> gone =
                Asked.of(
                        NAME_SERVER,
                        () -> {
                            throw new BrokerRefusedException("the request", NAME_SERVER, code, "");
                        });
        var findings = new Findings();
        new GoneReplicaSets()
                .run(
                        new ClusterFacts(
                                new Topology(
                                        new Registry(List.of()),
                                        List.of(),
                                        new GoneSets(List.of(gone)),
                                        NodeInventory.NONE,
                                        List.of(),
                                        List.of()),
                                List.of(),
                                Set.of(),
                                List.of(),
                                List.of(),
                                new VitalFacts(Map.of()),
                                NodeContacts.NONE,
                                List.of(),
                                List.of(),
                                0),
                        findings);
        return findings.diagnosis(NAME_SERVER);
    }
}
