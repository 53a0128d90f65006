package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.error.MqException;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.store.file.StoreLayout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** A switch of the sites while work is open, or while something else fails. */
@Live
class SiteSwitchTest extends TwoSites {

    @Test
    void theLastCommitsAcknowledgementsAndLeasesGoAlong() throws Exception {
        BrokerServer a = east.start("a");
        send(east, 6);
        BrokerServer b = west.start("b", standby());
        awaitCopied(a, b);

        var before = new PoppingGroup(admin, a.address());
        List<PoppedMessage> popped = before.pop(6);
        popped.subList(0, 4).forEach(before::ack);
        east.commit(a, "G", "Orders", 0, 1);
        var switched =
                CompletableFuture.runAsync(
                        () -> west.admin("standbyPromote", "-b", b.address()),
                        task -> new Thread(task).start());
        String last = commitWhileActive(a, switched);
        switched.join();

        assertEquals(1, west.committed(b, last, "Orders", 1));
        assertEquals("2", west.rows(b).get("apogee.popLeases"));
        var after = new PoppingGroup(admin, b.address());
        assertEquals(List.of(), after.pop());
        after.ack(popped.get(4));
        after.expire(popped.get(5));
        assertEquals(PoppingGroup.ids(popped.subList(5, 6)), PoppingGroup.ids(after.pop(1)));
    }

    /** Commits for ever new groups, so that no periodic batch has the last one, which it returns. */
    private String commitWhileActive(BrokerServer master, CompletableFuture<Void> switched) {
        String last = "G";
        try {
            for (int i = 0; !switched.isDone() && i < 1000; i++) {
                east.commit(master, "G" + i, "Orders", 0, 1);
                if (status(master).isStandby()) {
                    break;
                }
                last = "G" + i;
            }
        } catch (CompletionException | MqException e) {
            // The master has closed its connections.
        }
        return last;
    }

    @Test
    void theNewSiteChecksTheOpenTransactionsAndNoOthers() throws Exception {
        BrokerServer a = east.start("a", "transactionTimeOut=1h");
        BrokerServer b =
                west.start(
                        "b", standby(), "transactionTimeOut=100", "transactionCheckInterval=100");
        awaitCopied(a, b);
        try (TransactionProducer producer = east.transactions(half -> TransactionState.UNKNOWN)) {
            producer.send(Traffic.message(0), id -> TransactionState.UNKNOWN);
            producer.send(Traffic.message(1), id -> TransactionState.ROLLBACK);
            producer.send(Traffic.message(2), id -> TransactionState.COMMIT);
            until(() -> east.messages(a, "Orders", QUEUES) == 1);
            until(() -> admin.transactions().open(a.address(), 0, 1).open() == 1);
        }

        west.admin("standbyPromote", "-b", b.address());
        until(west::isRouteWritable);
        try (TransactionProducer producer = west.transactions(half -> TransactionState.COMMIT)) {
            producer.send(Traffic.message(3), id -> TransactionState.COMMIT);
            until(() -> west.messages(b, "Orders", QUEUES) >= 3);
            until(() -> admin.transactions().open(b.address(), 0, 1).open() == 0);
        }

        assertEquals(3, west.messages(b, "Orders", QUEUES));
        assertEquals(
                List.of("000000", "000002xx", "000003xxx"),
                new Traffic(west.nameServers()).consume(3));
    }

    @Test
    void anInterruptedHandOverFencesThroughRestartsAndIsContinued() throws Exception {
        BrokerServer a = east.start("a");
        send(east, 5);
        BrokerServer first = west.start("b", standby());
        awaitCopied(a, first);

        admin.sites().promote(first.address(), false); // the first request of the command
        until(() -> status(a).isStandby());
        west.stop("b");
        east.stop("a");
        assertTrue(status(east.start("a")).isStandby());
        BrokerServer b = west.start("b", standby());
        until(() -> !east.isRouteWritable() && !west.isRouteWritable());
        until(() -> findings(west).contains("standby-not-ready"));

        assertContains("with all messages", west.admin("standbyPromote", "-b", b.address()));
        assertEquals(5, west.messages(b, "Orders", QUEUES));
    }

    @Test
    void aSiteThatHasHandedOverKeepsWhatAForcedStandbyLacks() throws Exception {
        BrokerServer a = east.start("a");
        BrokerServer first = west.start("b", standby());
        send(east, 5);
        awaitCopied(a, first);
        SiteSwitch step =
                SiteSwitch.to(
                        SiteSwitch.Step.HANDED_OVER,
                        "standby",
                        List.of(west.nameServers()),
                        List.of(east.nameServers()));
        west.stop("b"); // like a link that is cut while the rest is on its way
        new Traffic(east.nameServers()).send(500, 5);
        east.handOver(a, step);
        until(() -> status(a).isStandby());
        east.stop("a");
        BrokerServer b = west.start("b", standby());
        west.admin("standbyPromote", "-b", b.address(), "--force");

        BrokerServer former = east.start("a");
        until(() -> following(former).state().matches("following|.*lacks confirmed messages.*"));
        assertEquals(10, east.messages(former, "Orders", QUEUES));

        west.admin("standbyRejoin", "-b", former.address(), "--discard");
        assertContains("000504x", truncated("east/a"));
    }

    @Test
    void forceIsRefusedWhileTheMasterAnswersAndOnlyItsNameServerIsLost() {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        send(east, 5);
        awaitCopied(a, b);
        east.stopNameServer();

        assertContains(
                "of the other site runs",
                failure(west, "standbyPromote", "-b", b.address(), "--force"));
        east.stop("a");
        assertContains("by force", west.admin("standbyPromote", "-b", b.address(), "--force"));
    }

    @Test
    void aStandbyWithAWrongSecretGetsNothingAndIsNotForced() throws IOException {
        String open = RequestCode.PROMOTE_STANDBY + "," + RequestCode.GET_BROKER_HA_STATUS;
        BrokerServer a = east.start("a", secured("east", open));
        String wrong =
                "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-other\"}";
        BrokerServer b = west.start("b", secured("east", open, standby(), wrong));

        until(() -> west.status(b).state().contains("innerClientAuthenticationCredentials"));
        assertFalse(west.status(b).state().contains("hush"));
        assertEquals(0, west.status(b).master().logEnd());
        assertContains(
                "runs, but refuses", failure(west, "standbyPromote", "-b", b.address(), "--force"));
        assertTrue(east.status(a).isMaster());
    }

    @Test
    void eachSiteRepairsItsLogFromTheOther() throws Exception {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        send(east, 40);
        awaitCopied(a, b);
        assertRepaired(east, "a", sent.get(20));
        assertRepaired(west, "b", sent.get(21));

        west.admin("standbyPromote", "-b", b.address());
        awaitCopied(b, a);
        assertRepaired(east, "a", sent.get(22));
        assertRepaired(west, "b", sent.get(23));
    }

    private void assertRepaired(BrokerGroup site, String member, String body) throws IOException {
        int position = new String(site.log(member), ISO_8859_1).indexOf(body);
        Path log =
                directory
                        .resolve(site == east ? "east" : "west")
                        .resolve(member + "/data/store/commitlog/" + StoreLayout.segmentName(0));
        try (var file = new RandomAccessFile(log.toFile(), "rw")) {
            file.seek(position + 9);
            file.write('y');
        }
        run(site, "storeVerify", "-b", site.member(member).address());
        until(() -> new String(site.log(member), ISO_8859_1).contains(body));
    }

    @Test
    @Nightly
    void onlyTheActiveSiteWritesTheArchiveAndTheNextOneContinuesIt() throws Exception {
        String place = "archiveLocation=" + Files.createDirectory(directory.resolve("archive"));
        String soon = "archiveMaxDelay=1";
        String often = "cleanResourceInterval=100";
        BrokerServer a = east.start("a", place, soon);
        east.admin("updateTopic", "-b", a.address(), "-t", "Orders", "-a", "+retention=400d");
        send(east, 5);
        until(() -> archived().size() == 5);

        String other = "archiveLocation=" + Files.createDirectory(directory.resolve("other"));
        for (String wrong : List.of("archiveLocation=", other)) {
            BrokerServer lacking = west.start("b", standby(), wrong, often);
            awaitCopied(a, lacking);
            until(() -> following(lacking).problems().toString().contains("archiveLocation"));
            assertContains(
                    "archiveLocation", failure(west, "standbyPromote", "-b", lacking.address()));
            west.stop("b");
        }

        BrokerServer b = west.start("b", standby(), place, soon);
        send(east, 5);
        until(() -> archived().size() >= 10);
        awaitCopied(a, b);
        west.admin("standbyPromote", "-b", b.address());
        until(west::isRouteWritable);
        send(west, 5);
        until(() -> Set.copyOf(archived()).size() == 15);
        awaitCopied(b, a);
        assertEquals(15, archived().size());
        assertEquals(List.of(), following(a).problems());
    }

    @Test
    void aSiteThatWasReplacedByForceLeavesTheArchiveAlone() throws Exception {
        String place = "archiveLocation=" + Files.createDirectory(directory.resolve("archive"));
        String soon = "archiveMaxDelay=1";
        String often = "cleanResourceInterval=100";
        BrokerServer a = east.start("a", place, soon);
        east.admin("updateTopic", "-b", a.address(), "-t", "Orders", "-a", "+retention=400d");
        send(east, 5);
        until(() -> archived().size() == 5 && archive(a).topics().get(0).waitingMessages() == 0);
        String folder = archive(a).topics().get(0).folder();
        awaitCopied(a, west.start("b", standby(), place));
        west.stop("b");
        new Traffic(east.nameServers()).send(500, 1);
        until(() -> archived().size() == 6);
        east.stop("a");
        BrokerServer b = west.start("b", standby(), place, soon, often);
        west.admin("standbyPromote", "-b", b.address(), "--force");
        until(west::isRouteWritable);
        send(west, 5);
        until(() -> archived().size() == 10);
        List<String> kept = archived();
        west.stop("b"); // the archive is all that the old site reaches

        BrokerServer old = east.start("a", place, soon, often, "archiveDeleteDelay=0");
        until(east::isRouteWritable);
        assertContains(
                "by force", failure(east, "archiveRemove", "-b", old.address(), "-f", folder));
        new Traffic(east.nameServers()).send(600, 1);
        until(() -> archive(old).problems().toString().contains("nothing is archived"));
        east.admin("deleteTopic", "--dropUnconsumed", "-c", "Cluster", "-t", "Orders");
        assertContains("standbyRejoin", run(east, "doctor").out());
        assertEquals(kept, archived());

        b = west.start("b", standby(), place, soon, often);
        west.admin("standbyRejoin", "-b", old.address(), "--discard");
        awaitCopied(b, old);
        assertEquals(
                List.of(folder),
                archive(b).foreign().stream().map(ArchiveStatus.Foreign::folder).toList());
        west.admin("archiveRemove", "-b", b.address(), "-f", folder);
        east.admin("standbyPromote", "-b", old.address());
        until(east::isRouteWritable);
        send(east, 5);
        until(() -> archived().size() == 15);
        assertEquals(
                sent,
                archived().stream()
                        .map(it -> WireJson.object(it).requireString("body"))
                        .sorted()
                        .toList());
        assertEquals(List.of(), archive(old).problems());
    }

    private ArchiveStatus archive(BrokerServer master) {
        return admin.cluster().archiveStatus(master.address());
    }

    private List<String> archived() {
        var printed = new ByteArrayOutputStream();
        var out = new PrintStream(printed, true, ISO_8859_1);
        String[] words = {"dump", "--archive", directory.resolve("archive").toString()};
        MqStore.run(words, out, out);
        return printed.toString(ISO_8859_1).lines().filter(it -> it.startsWith("{")).toList();
    }

    @Test
    @Nightly
    void theSlaveOfAStandbyStartsOverWithIt() {
        String lost = "standbyOf=127.0.0.1:" + TestPorts.next();
        west.start("c", lost);
        west.stop("c");
        BrokerServer a = east.start("a", "fileReservedTime=0");
        BrokerServer first = west.start("b", standby());
        BrokerServer slave = west.startSlave("s", 1);
        send(east, 5);
        awaitCopied(a, first);
        until(() -> west.messages(slave, "Orders", QUEUES) == 5);
        west.stop("b");
        passByRetention(a);

        // Like a standby that has dropped its log, and has yet to learn where the next one begins.
        west.start("c", lost);
        until(() -> west.status(slave).state().matches(".*(can't follow|refuses).*"));
        west.stop("c");
        BrokerServer b = west.start("b", standby());

        awaitCopied(a, b);
        assertEquals(List.of(), following(b).problems());
        west.admin("standbyPromote", "-b", b.address());
        until(west::isRouteWritable);
        send(west, 5);
        until(() -> west.messages(b, "Orders", QUEUES) == 10);
        until(() -> west.messages(slave, "Orders", QUEUES) == 10);
    }
}
