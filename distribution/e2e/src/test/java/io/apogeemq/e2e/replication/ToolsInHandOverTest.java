package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command goes on at the new master. */
@Live
class ToolsInHandOverTest {
    private static final int USERS = 400;
    private static final String[] SETTINGS =
            Patience.with(
                    "initAuthenticationUser={\"username\":\"first\",\"password\":\"hush-first\"}");

    @TempDir Path directory;

    @Test
    void applyFollowsTheLeadAndPrintsEachObjectOnce() throws IOException {
        var text = new StringBuilder("users:\n");
        for (int i = 0; i < USERS; i++) {
            text.append(
                    "  u%d: {passwordEnv: HUSH, rules: [{resource: 'Topic:t', actions: Pub}]}\n"
                            .formatted(i));
        }
        String[] apply = {
            "apply", "-f", Files.writeString(directory.resolve("a.yaml"), text).toString()
        };
        try (var group = new BrokerGroup(directory);
                AdminClient admin = AdminClient.connect(group.nameServers())) {
            BrokerServer a = group.startElected("a", SETTINGS);
            group.awaitMaster(a, 0);
            BrokerServer b = group.startElected("b", SETTINGS);
            group.awaitMaster(a, 1);
            var environment = Map.of("NAMESRV_ADDR", group.nameServers(), "HUSH", "hush-hush");

            var running =
                    CompletableFuture.supplyAsync(() -> CommandLineRun.in(environment, apply));
            Deadline.await(
                    () -> running.isDone() || admin.users().find(a.address(), "u0").isPresent(),
                    () -> "apply has not begun");
            group.admin(
                    "electMaster",
                    "-a",
                    group.controllerAddress(),
                    "-c",
                    "Cluster",
                    "-bn",
                    "group",
                    "-b",
                    "2");

            CommandLineRun run = running.join();
            assertEquals(0, run.exitCode(), run::err);

            assertEquals(
                    USERS, run.outLines().stream().filter(it -> it.contains(" create ")).count());
            assertTrue(run.out().contains("total: 400 users"), run::out);
            group.awaitMaster(b, 1);
            assertTrue(CommandLineRun.in(environment, apply).out().contains("nothing to change"));
        }
    }
}
