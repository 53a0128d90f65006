package io.apogeemq.admin.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.group.GroupTable;
import io.apogeemq.admin.cluster.ZoneSafety;
import io.apogeemq.admin.diagnosis.doctor.ClusterHealth;
import io.apogeemq.admin.diagnosis.doctor.ClusterHealth.Attendance;
import io.apogeemq.admin.diagnosis.doctor.ServerHealth;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.node.Zones;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;

class StatusScreenTest {
    private static final String DOMAIN = ".apogeemq-nodes.payments-production.svc.cluster.local";

    @Test
    void namesTheDomainOfKubernetesOnce() {
        List<String> lines = printed("mq-0" + DOMAIN, "mq-1" + DOMAIN);

        assertTrue(lines.get(2).startsWith("mq-1 "), lines::toString);
        assertTrue(lines.get(3).endsWith(" " + DOMAIN.substring(1)), lines::toString);
    }

    @Test
    void fitsAnyNamesInto100ColumnsAndKeepsThemApart() {
        List<String> lines =
                printed(
                        "m".repeat(60) + "-0" + DOMAIN.repeat(3),
                        "m".repeat(60) + "-1" + DOMAIN.repeat(3));

        assertTrue(lines.stream().allMatch(it -> it.length() <= 100), lines::toString);
        assertTrue(lines.get(2).contains("m-1 "), lines::toString);
    }

    private static List<String> printed(String... nodes) {
        List<String> sets = Collections.nCopies(20, "broker-a");
        List<ServerHealth> servers = new ArrayList<>();
        for (String node : nodes) {
            servers.add(
                    new ServerHealth(
                            node,
                            "0.10.0-SNAPSHOT",
                            ServerHealth.State.READ_ONLY,
                            OptionalDouble.of(1),
                            sets,
                            sets,
                            sets));
        }
        var all = new Attendance(2, 2);
        var health =
                new ClusterHealth(
                        true,
                        servers,
                        all,
                        all,
                        List.of(),
                        sets,
                        Map.of(),
                        new ZoneSafety(
                                ZoneSafety.Verdict.UNSAFE,
                                new Zones(Map.of(nodes[0], "z".repeat(63))),
                                sets,
                                List.of(),
                                List.of()),
                        false,
                        new Diagnosis(List.of(), 0, List.of(), List.of()));
        var text = new ByteArrayOutputStream();
        new StatusScreen(health, new GroupTable(List.of(), List.of()), 0)
                .print(new PrintStream(text, true, StandardCharsets.UTF_8));
        return text.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
