package io.apogeemq.admin.cli;

import io.apogeemq.common.Live;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ResumeTransactionTest {
    @Test
    void aWholeGroupIsNotResumedWhereThatCouldRepeatTransactions(@TempDir Path home) {
        try (var cluster = new TwoBrokers(home, "messageIndexEnable=false")) {
            cluster.assertFails(1, "has no key index", "resumeCheckHalfMessage -g checkout");
        }
    }
}
