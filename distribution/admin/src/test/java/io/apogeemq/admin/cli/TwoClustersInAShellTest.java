package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.all.AllCommands;
import io.apogeemq.common.Live;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Walks every command in a shell whose two variables name different clusters. */
@Live
class TwoClustersInAShellTest {
    /** Ends a command before its action, so the walk changes nothing. */
    private static final String STOP = " --output none";

    @TempDir static Path home;
    private static GuardedBroker production;
    private static StandaloneServer laptop;

    @BeforeAll
    static void start() throws IOException {
        production = new GuardedBroker(home.resolve("production"));
        laptop = CommandServer.start(home.resolve("laptop"));
        Files.write(
                home.resolve(Context.FILE_NAME),
                List.of(
                        "namesrvAddr=" + production.nameServer(),
                        "clusterName=DefaultCluster",
                        "accessKey=" + GuardedBroker.ROOT,
                        "secretKey=" + GuardedBroker.ROOT_SECRET));
    }

    @AfterAll
    static void stop() {
        laptop.close();
        production.close();
    }

    @Test
    void aDeletionWaitsUntilAnOptionDecides() {
        production.createOrders();
        CommandServer.createTopic(laptop, "orders", 1);

        assertRefused("deleteTopic -t orders");
        assertRefused("DELETETOPIC -t orders -c DefaultCluster");
        run("deleteTopic -t orders --dryRun").assertSucceeded();
        assertDone(run("deleteTopic -t orders -c DefaultCluster -n " + laptop.nameServerAddress()));
        assertTrue(run("topicList").outLines().contains("orders"));

        assertDone(run("deleteTopic -t orders --context " + home));
    }

    @Test
    void everyCommandRefusesOrSaysWhichClusterItUses() {
        for (Command command : new AllCommands().commands()) {
            String name = command.name();
            if (command.isOffline()) {
                assertFalse(run(name + STOP).err().contains(production.nameServer()), name);
            } else if (command.destructive().test(Set.of())) {
                assertRefused(name + STOP);
            } else {
                String said = run(name + STOP).errLines().get(0);
                assertTrue(said.startsWith("warning: using " + production.nameServer()), said);
                command.options().getOptions().stream()
                        .filter(it -> command.destructive().test(Set.of(it.getLongOpt())))
                        .forEach(
                                it ->
                                        assertRefused(
                                                name
                                                        + " --"
                                                        + it.getLongOpt()
                                                        + (it.hasArg() ? " 1" : "")
                                                        + STOP));
            }
        }
    }

    @Test
    void aCommandWhoseNameSaysSoIsDestructive() {
        for (Command command : new AllCommands().commands()) {
            if (command.name().matches("(?i).*(delete|remove|skip|clean|forget|dismiss|reset).*")) {
                assertTrue(command.destructive().test(Set.of()), command.name());
            }
        }
    }

    @Test
    void oneSharedAddressInAnySpellingMeansOneCluster() {
        String byName = production.nameServer().replace("127.0.0.1", "localhost");
        for (String same :
                List.of(
                        " ",
                        byName,
                        "http://" + byName,
                        laptop.nameServerAddress() + ", " + byName + ";")) {
            assertDone(runWith(same, "cleanUnusedTopic"));
        }
        assertEquals(2, runWith("no address", "cleanUnusedTopic").exitCode());
    }

    private static void assertRefused(String line) {
        CommandLineRun run = run(line);
        assertEquals(2, run.exitCode(), line);
        for (String part :
                List.of("nothing was done", production.nameServer(), laptop.nameServerAddress())) {
            assertTrue(run.err().contains(part), () -> line + ": " + run);
        }
    }

    private static CommandLineRun run(String line) {
        return runWith(laptop.nameServerAddress(), line);
    }

    private static CommandLineRun runWith(String nameServers, String line) {
        return CommandLineRun.in(
                Map.of(
                        Context.VARIABLE,
                        home.toString(),
                        "NAMESRV_ADDR",
                        nameServers,
                        "ROCKETMQ_ACCESS_KEY",
                        "other",
                        "ROCKETMQ_SECRET_KEY",
                        "wrong"),
                line.split(" "));
    }
}
