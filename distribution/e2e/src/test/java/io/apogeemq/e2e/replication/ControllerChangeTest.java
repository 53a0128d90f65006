package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica set changes to controllers that have never seen it. Member 2 was the last master, and
 * member 1 lacks its last messages. {@code ControllerTakeoverIT} has Apache's servers in their place.
 */
@Live
@GateOnly
class ControllerChangeTest {
    private final Map<String, Integer> ports = new HashMap<>();

    @TempDir Path directory;
    private BrokerGroup before;
    private BrokerGroup after;
    private List<String> sent;

    @BeforeEach
    void writeStores() throws IOException {
        before = new BrokerGroup(directory.resolve("before"));
        after = new BrokerGroup(directory.resolve("after"));
        after.controllerAddress();
        BrokerServer first = start(before, "one");
        before.awaitMaster(first, 0);
        BrokerServer second = start(before, "two");
        before.awaitMaster(first, 1);
        Traffic traffic = new Traffic(before.nameServers());
        sent = traffic.send(0, 20);
        before.stop(folder("one"));
        before.awaitMaster(second, 0);
        sent.addAll(traffic.send(20, 20));

        before.stop(folder("two"));
        for (String member : ports.keySet()) { // Apache's broker leaves only the id
            delete(member, "brokerIdentity-");
            delete(member, "confirmedOffset");
        }
    }

    @AfterEach
    void stop() {
        after.close();
        before.close();
    }

    @Test
    void onlyTheMemberWithEveryConfirmedMessageBecomesMaster() throws Exception {
        start(after, "one");
        awaitMembers(1);
        CommandLineRun alone = migrate("--timeout", "0");
        assertTrue(alone.err().contains("127.0.0.1:" + ports.get("two")), alone::toString);

        BrokerServer second = start(after, "two");
        awaitMembers(2);
        Deadline.await(() -> elect(1).err().contains("id 2 has more"), () -> "" + view(after));
        assertEquals(0, migrate("--dryRun").exitCode());
        assertEquals(0, view(after).masterEpoch());

        assertTakesOver(second);
        assertEquals(
                List.of(2L, 3), List.of(view(after).masterBrokerId(), view(after).masterEpoch()));
        assertEquals(0, migrate().exitCode(), "it can be repeated");
    }

    @Test
    void aMemberThatComesAfterTheElectionGetsANewId() throws Exception {
        BrokerServer second = start(after, "two");
        awaitMembers(1);
        assertEquals(0, migrate().exitCode());

        start(after, "one");

        assertTakesOver(second);
    }

    @Test
    void aLateMemberWhoseIdWentToAnotherGetsANewOneToo() throws Exception {
        BrokerServer second = takeOverAndGiveAwayId3();

        start(after, "three");

        after.awaitMaster(second, 2);
    }

    @Test
    void aLateMemberDoesNotTakeTheIdOfOneThatIsStopped() throws Exception {
        BrokerServer second = takeOverAndGiveAwayId3();
        after.stop(folder("one"));
        after.awaitMaster(second, 0);

        start(after, "three");

        after.awaitMaster(second, 1);
        assertEquals(
                List.of(2L, 4L),
                view(after).inSyncReplicas().stream().map(it -> it.brokerId()).sorted().toList());
    }

    /** Member "three" had the id 3 at the old controllers, and has not started yet. */
    private BrokerServer takeOverAndGiveAwayId3() throws IOException {
        BrokerServer second = start(after, "two");
        awaitMembers(1);
        assertEquals(0, migrate().exitCode());
        start(after, "one");
        after.awaitMaster(second, 1);
        Path store = Files.createDirectories(directory.resolve("three/data/store"));
        Files.writeString(store.resolve("brokerIdentity"), "Cluster#group#3");
        return second;
    }

    @Test
    void membersThatHaveLostTheirIdsAreKnownByTheirAddresses() throws Exception {
        delete("one", "brokerIdentity");
        delete("two", "brokerIdentity");
        BrokerServer second = start(after, "two");
        awaitMembers(1);
        start(after, "one"); // gets the id that the last master had
        awaitMembers(2);

        assertTakesOver(second);
    }

    private void assertTakesOver(BrokerServer master) throws InterruptedException {
        CommandLineRun run = migrate();
        assertEquals(0, run.exitCode(), run::toString);
        after.awaitMaster(master, 1);
        assertEquals(sent, new Traffic(after.nameServers()).consume(sent.size()));
    }

    private CommandLineRun migrate(String... options) {
        return after.migrate(
                before.controllerAddress(),
                after.controllerAddress(),
                line -> {},
                Stream.concat(Stream.of("-bn", "group"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private CommandLineRun elect(int id) {
        String line =
                "electMaster -bn group -c Cluster -b " + id + " -a " + after.controllerAddress();
        return CommandLineRun.in(Map.of(), line.split(" "));
    }

    private BrokerServer start(BrokerGroup group, String member) {
        String[] port =
                ports.containsKey(member)
                        ? new String[] {"listenPort=" + ports.get(member)}
                        : new String[0];
        BrokerServer broker = group.startElected(folder(member), Patience.with(port));
        ports.put(member, broker.port());
        return broker;
    }

    private String folder(String member) {
        return directory.resolve(member).toString();
    }

    private void delete(String member, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(member).resolve("data/store"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith(prefix)) {
                    Files.delete(file);
                }
            }
        }
    }

    private void awaitMembers(int count) {
        Deadline.await(
                () ->
                        view(after) != null
                                && view(after).notInSyncReplicas().stream()
                                                .filter(it -> it.alive())
                                                .count()
                                        == count,
                () -> "registered: " + view(after));
    }

    private static SyncStateData.Group view(BrokerGroup group) {
        try (AdminClient admin = AdminClient.connect(group.nameServers())) {
            return admin.controllers()
                    .groups(group.controllerAddress(), List.of("group"))
                    .replicasInfoTable()
                    .get("group");
        } catch (NotFoundException e) {
            return null; // the controller has no leader yet
        }
    }
}
