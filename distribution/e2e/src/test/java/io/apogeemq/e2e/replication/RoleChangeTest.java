package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator changes the roles of running brokers: by hand, and with {@code mqadmin migrate}. */
@Live
class RoleChangeTest {
    @TempDir Path directory;
    private BrokerGroup group;
    private AdminClient admin;
    private Traffic traffic;
    private BrokerServer a;
    private BrokerServer b;
    private List<String> sent;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        admin = AdminClient.connect(group.nameServers());
        traffic = new Traffic(group.nameServers());
        a = group.startMaster("a");
        b = group.startSlave("b", 1);
        sent = traffic.send(0, 20);
    }

    @AfterEach
    void stop() {
        admin.close();
        group.close();
    }

    @Test
    void masterAndSlaveChangePlacesByHand() throws Exception {
        assertEquals(0, migrate("--dryRun").exitCode());
        set(b, "fileReservedTime", "100");
        assertRefused("still accepts connections", b, "brokerRole", "ASYNC_MASTER");
        assertRefused("does not fit the role", b, "brokerId", "0");

        set(a, "brokerId", "2");
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .untilAsserted(() -> set(b, "brokerRole", "ASYNC_MASTER"));
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .until(() -> group.status(b).replicas().size() == 1);

        assertServesAll();
        Map<String, String> settings = admin.cluster().brokerConfig(b.address());
        assertEquals("ASYNC_MASTER", settings.get("brokerRole"));
        assertEquals("100", settings.get("fileReservedTime"));
        assertSaved("a", "brokerId=2", "brokerRole=SLAVE");
        assertSaved("b", "brokerId=0", "brokerRole=ASYNC_MASTER");
    }

    @Test
    void anInterruptedMigrationGoesBackOrOn() throws Exception {
        interruptAt("ok: read-only");
        assertThrows(ClientException.class, () -> traffic.send(99, 1));
        assertFails("add --role", migrate("--abort"));
        assertEquals(0, migrate("--abort", "--role", "SYNC_MASTER").exitCode());
        assertServesAll();

        interruptAt("ok: read-only");
        String printed = interruptAt("NOW: stop", "--role", "SYNC_MASTER");
        String[] options =
                printed.replaceAll("(?s).*run it again with ([^\r\n]*).*", "$1").split(" ", -1);
        group.stop("a");
        assertFails("may lack messages", migrate());
        assertFails("not at 999999", migrate("--role", "SYNC_MASTER", "--logEnd", "999999"));
        assertEquals(0, migrate(options).exitCode());

        assertEquals(0, migrate().exitCode());
        assertFails("is the master already", migrate("--abort"));
        assertServesAll();
    }

    @Test
    void aMigrationGoesBackWhenACheckFails() throws Exception {
        CommandLineRun run =
                group.migrate(
                        a.address(),
                        b.address(),
                        line -> {
                            if (line.contains("ok: read-only")) {
                                throw new CommandFailed("a check has failed");
                            }
                        });

        assertFails("a check has failed", run);
        assertServesAll();
        assertSaved("a", "brokerRole=SYNC_MASTER");
    }

    @Test
    void aMigrationStopsAtDifferentSettingsUntilEachIsAccepted() throws Exception {
        set(a, "fileReservedTime", "720");
        b =
                group.startSlave(
                        "c",
                        2,
                        "flushDiskType=SYNC_FLUSH",
                        "maxMessageSize=90000",
                        "timerMaxDelaySec=40d");

        CommandLineRun refused = migrate("--timeout", "5");

        assertFails("--accept flushDiskType,fileReservedTime,maxMessageSize", refused);
        assertTrue(
                refused.out().contains("fileReservedTime is 720 on the master, 72 on the slave"),
                refused.out());
        assertEquals(3, refused.outLines().stream().filter(it -> it.contains("differs:")).count());
        assertServesAll();
        assertFails(
                "master's maxMessageSize=100000,",
                migrate("--dryRun", "--accept", "flushDiskType,fileReservedTime"));
        assertEquals(2, migrate("--dryRun", "--accept", "flushDisk").exitCode());
        set(b, "fileReservedTime", "30d");
        CommandLineRun accepted = migrate("--dryRun", "--accept", "flushDiskType, maxMessageSize");
        assertEquals(0, accepted.exitCode(), accepted.err());
        assertTrue(accepted.out().contains("accepted: flushDiskType"), accepted.out());
    }

    @Test
    void aDryRunNamesWhatIsWrong() {
        b = group.startSlave("levels", 2, "messageDelayLevel=1s 2s");
        assertFails("with the master's messageDelayLevel=1s 5s", migrate("--dryRun"));

        group.stop("b");
        group.stop("levels");
        group.stop("a");
        a = group.startMaster("other");
        traffic.send(0, 10);
        b = group.startSlave("a", 1);
        await().atMost(Deadline.LONG)
                .untilAsserted(
                        () ->
                                assertFails(
                                        "with an empty store",
                                        migrate("--dryRun", "--timeout", "0")));
    }

    @Test
    void aPromotedSlaveFetchesWhatOnlyAnotherOneHas() throws Exception {
        assertEquals(0, migrate("--dryRun").exitCode());
        group.stop("b");
        group.startSlave("c", 2);
        sent.addAll(traffic.send(sent.size(), 10));
        long end = group.status(a).logEnd();
        await().atMost(Deadline.LONG)
                .until(() -> group.status(group.member("c")).master().logEnd() == end);
        group.stop("a");
        b = group.startSlave("b", 1);

        set(b, "brokerRole", "ASYNC_MASTER");

        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .until(() -> group.status(b).replicas().size() == 1);
        assertServesAll();
    }

    private CommandLineRun migrate(String... options) {
        return group.migrate(a.address(), b.address(), line -> {}, options);
    }

    /** Returns the output up to there. */
    private String interruptAt(String text, String... options) {
        CommandLineRun run =
                group.migrate(
                        a.address(),
                        b.address(),
                        line -> {
                            if (line.contains(text)) {
                                throw new IllegalStateException("interrupted");
                            }
                        },
                        options);
        assertFails("interrupted", run);
        return run.out();
    }

    private void set(BrokerServer broker, String key, String value) {
        admin.cluster().updateBrokerConfig(broker.address(), Map.of(key, value));
    }

    private void assertRefused(String why, BrokerServer broker, String key, String value) {
        String remark =
                assertThrows(BrokerRefusedException.class, () -> set(broker, key, value)).remark();
        assertTrue(remark.contains(why), remark);
    }

    private static void assertFails(String why, CommandLineRun run) {
        assertEquals(1, run.exitCode(), run.out());
        assertTrue(run.err().contains(why), run.out() + run.err());
    }

    private void assertSaved(String folder, String... lines) throws IOException {
        List<String> saved = Files.readAllLines(group.configFile(folder));
        assertTrue(saved.containsAll(List.of(lines)), saved.toString());
    }

    private void assertServesAll() throws InterruptedException {
        sent.addAll(traffic.send(sent.size(), 10));
        assertEquals(sent, traffic.consume(sent.size()));
    }
}
