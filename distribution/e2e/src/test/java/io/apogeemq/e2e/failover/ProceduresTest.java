package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Quick;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** By day, checks that the manual still has the blocks that {@link ProceduresIT} and others run at night. */
@Quick
class ProceduresTest {
    @Test
    void eachProcedureHasOneBlock() throws IOException {
        Map<String, List<String>> blocks = Procedures.byName();

        assertEquals(
                Set.of(
                        "switch-init",
                        "switch-prepare",
                        "switch-only-nodes",
                        "switch-all",
                        "switch-ordered",
                        "switch-topic-back",
                        "switch-finish",
                        "set-up",
                        "connect",
                        "add-team",
                        "team-works",
                        "upgrade",
                        "restart",
                        "back-up",
                        "restore",
                        "back-up-release",
                        "restore-release",
                        "salvage",
                        "grow",
                        "shrink",
                        "replace",
                        "standby",
                        "switch",
                        "switch-back",
                        "force-switch",
                        "new-standby"),
                blocks.keySet());
        blocks.forEach((name, found) -> assertEquals(1, found.size(), name));
    }
}
