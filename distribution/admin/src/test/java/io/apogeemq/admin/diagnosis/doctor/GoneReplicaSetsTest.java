package io.apogeemq.admin.diagnosis.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.ScriptedNameServer;
import io.apogeemq.admin.cluster.ClusterSnapshot;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Findings;
import io.apogeemq.admin.diagnosis.finding.Verdict;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import java.util.Locale;
import org.junit.jupiter.api.Test;

@Live
class GoneReplicaSetsTest {

    @Test
    void aNameServerThatCannotTellIsOnlyANote() {
        Diagnosis diagnosis = withAnswer(ResponseCode.REQUEST_CODE_NOT_SUPPORTED);

        assertEquals(Verdict.HEALTHY, diagnosis.verdict());
        assertTrue(diagnosis.findings().get(0).evidence(Locale.ENGLISH).contains("127.0.0.1:"));
    }

    @Test
    void aNameServerThatFailsLeavesTheCheckUnmade() {
        assertEquals(Verdict.INCOMPLETE, withAnswer(ResponseCode.SYSTEM_ERROR).verdict());
    }

    private static Diagnosis withAnswer(int code) {
        try (var nameServer = new ScriptedNameServer();
                var admin = AdminClient.connect(nameServer.address())) {
            nameServer.refuse(RequestCode.GET_GONE_BROKERS, code);
            var findings = new Findings();
            new GoneReplicaSets().run(ClusterSnapshot.of(admin, new Fanout()), findings);
            return findings.diagnosis(nameServer.address());
        }
    }
}
