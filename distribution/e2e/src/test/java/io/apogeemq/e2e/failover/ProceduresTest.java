package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Quick;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** By day, checks that the manual still has the blocks that {@link ProceduresIT} runs at night. */
@Quick
class ProceduresTest {
    @Test
    void eachOfTheTenProceduresHasOneBlock() throws IOException {
        Map<String, List<String>> blocks = Procedures.byName();

        assertEquals(
                Set.of(
                        "set-up", "connect", "upgrade", "restart", "back-up", "restore", "salvage",
                        "grow", "shrink", "replace"),
                blocks.keySet());
        blocks.forEach((name, found) -> assertEquals(1, found.size(), name));
    }
}
