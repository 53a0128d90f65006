package io.apogeemq.docs;

import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.http.HttpLimits;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The {@link ReferencePage} of limits has every kind of memory, and the numbers of the code. */
class LimitsReferenceTest {
    private static final long MIB = 1 << 20;

    @Test
    void isWhatTheCodeEnforces() throws IOException {
        var page = new ReferencePage("limits.md");
        var budget = new MemoryBudget(256 * MIB, 256 * MIB);
        for (Holding kind : Holding.values()) {
            page.put(kind.label(), "`" + kind.label() + "` | " + budget.limit(kind) / MIB);
        }
        page.put("pool", Long.toString(budget.poolBytes() / MIB));
        page.check();
    }

    @Test
    void hasTheDetailsThatTheCodeEnforces() throws IOException {
        var page = ReferencePage.internal("limits-in-detail.md");
        putHttp(page, "console", (HttpLimits) ReferencePage.constant("console.Console#LIMITS"));
        putHttp(page, "metrics", HttpLimits.SMALL);
        page.check();
    }

    private static void putHttp(ReferencePage page, String port, HttpLimits limits) {
        page.put(port + ".connections", Integer.toString(limits.maxConnections()))
                .put(port + ".streams", Integer.toString(limits.maxStreams()))
                .put(port + ".body", ReferencePage.size(limits.maxBodyBytes()))
                .put(port + ".time", limits.idleTime().toSeconds() + " s");
    }
}
