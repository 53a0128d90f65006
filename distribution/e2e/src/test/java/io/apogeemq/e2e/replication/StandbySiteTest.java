package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.remoting.code.RequestCode;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One site is active, and the other one copies it. */
@Live
class StandbySiteTest extends TwoSites {
    @Test
    void aPlannedSwitchLosesNothingAndCanBeUndone() throws Exception {
        BrokerServer a = east.start("a");
        send(east, 20);
        BrokerServer b = west.start("b", standby());
        awaitCopied(a, b);
        assertFalse(west.isRouteWritable());
        assertEquals(1, admin.cluster().brokers().size());
        assertEquals(0, east.status(a).replicas().size());
        assertEquals(b.address(), status(a).standbys().get(0).address());
        assertThrows(ClientException.class, () -> new Traffic(west.nameServers()).send(99, 1));
        assertContains("#Role\tstandby", west.admin("standbyStatus", "-c", "Cluster"));
        until(() -> findings(west).isEmpty());

        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            for (int i = 0; i < 10; i++) { // some are due before, during and after the switch
                producer.send(
                        Message.builder("Timers")
                                .body("t")
                                .deliverAfter(Duration.ofMillis(200 * i + 1))
                                .build());
            }
        }
        assertEquals(sent, new Traffic(east.nameServers()).consumeAndCommit("G", 20));
        List<String> unread = send(east, 10);
        assertContains(
                "took over with all messages", west.admin("standbyPromote", "-c", "Cluster"));

        until(west::isRouteWritable);
        assertEquals(20, west.committed(b, "G", "Orders", QUEUES));
        assertEquals(unread, new Traffic(west.nameServers()).consumeAndCommit("G", 10));
        until(() -> west.messages(west.member("b"), "Timers", QUEUES) == 10);
        east.stop("a");
        a = east.start("a");
        assertTrue(status(a).isStandby());
        west.stop("b");
        b = west.start("b", standby());
        send(west, 10);
        awaitCopied(b, a);

        east.admin("standbyPromote", "-c", "Cluster");
        until(east::isRouteWritable);
        send(east, 10);
        awaitCopied(a, b);
        assertEquals(sent, new Traffic(east.nameServers()).consume(sent.size()));
        assertEquals(10, east.messages(a, "Timers", QUEUES));
        assertFalse(Files.exists(directory.resolve("east/a/data/store/truncated")));
    }

    @Test
    void aForcedSwitchSaysWhatItHasAndTheOldSiteRejoinsOnlyWithConsent() throws Exception {
        BrokerServer a = east.startMaster("a", Patience.with());
        BrokerServer slave = east.startSlave("s", 1);
        east.awaitMaster(a, 1);
        BrokerServer b = west.start("b", standby());
        send(east, 20);
        awaitCopied(a, b);
        west.stop("b");
        long cutMillis = System.currentTimeMillis();
        new Traffic(east.nameServers()).send(500, 5);
        east.stop("a");
        b = west.start("b", standby());

        assertContains("add --force", failure(west, "standbyPromote", "-c", "Cluster"));
        until(() -> findings(west).equals(List.of("standby-not-ready")));
        String said = west.admin("standbyPromote", "-c", "Cluster", "--force");
        long printed =
                Instant.parse(said.strip().replaceAll(".* confirmed before ", "")).toEpochMilli();
        assertTrue(printed > cutMillis - Deadline.LONG.toMillis() && printed <= cutMillis, said);
        until(west::isRouteWritable);
        send(west, 10);

        a = east.startMaster("a", Patience.with());
        assertContains("--discard", failure(west, "standbyRejoin", "-b", a.address()));
        assertEquals(25, east.messages(a, "Orders", QUEUES));
        west.admin("standbyRejoin", "-b", a.address(), "--discard");
        awaitCopied(b, a);
        until(() -> east.messages(slave, "Orders", QUEUES) == sent.size());
        assertContains("000504x", truncated("east/a"));
        assertContains("000504x", truncated("east/s"));

        east.admin("standbyPromote", "-c", "Cluster");
        until(east::isRouteWritable);
        assertEquals(sent, new Traffic(east.nameServers()).consume(sent.size()));
    }

    @Test
    void aStandbyGetsOnlyWhatIsConfirmed() {
        BrokerServer a = east.startMaster("a", Patience.with("slaveTimeout=300"));
        east.startSlave("s", 1, "flushDiskType=SYNC_FLUSH");
        east.awaitMaster(a, 1);
        BrokerServer b = west.start("b", standby());
        east.admin("updateTopic", "-c", "Cluster", "-t", "Orders");
        awaitCopied(a, b);

        CompletableFuture<Void> stalled = east.disk("s").stallLog(false);
        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            long end = status(a).logEnd();
            var unused = producer.sendAsync(Traffic.message(1));
            until(() -> status(a).logEnd() > end);
            long storedMillis = System.currentTimeMillis();
            until(() -> following(b).completeMillis() > storedMillis);
            assertEquals(end, status(b).logEnd());
        } finally {
            stalled.complete(null);
        }
        awaitCopied(a, b);
    }

    @Test
    @Nightly
    void noSendWaitsForAStandbyThatTakesNothing() {
        BrokerServer a = east.startMaster("a", Patience.with());
        east.startSlave("s", 1);
        east.awaitMaster(a, 1);
        BrokerServer b = west.start("b", standby());
        awaitCopied(a, b);

        CompletableFuture<Void> stalled = west.disk("b").stallLog(true);
        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            for (int i = 0; i < 120; i++) { // more than the buffers of the link hold
                producer.send(Message.builder("Large").body(noise()).build());
            }
            until(() -> east.messages(a, "Large", QUEUES) == 120);
            assertEquals(1, east.status(a).inSyncReplicas());
        } finally {
            stalled.complete(null);
        }
        awaitCopied(a, b);
    }

    @Test
    @Nightly
    void electedSitesFailOverAndStayFencedThroughElections() throws Exception {
        BrokerServer a = east.startElected("a", Patience.with());
        east.awaitMaster(a, 0);
        BrokerServer b = east.startElected("b", Patience.with());
        BrokerServer c = west.startElected("c", Patience.with(standby()));
        until(() -> status(c).isStandby());
        BrokerServer d = west.startElected("d", Patience.with(standby()));
        east.awaitMaster(a, 1);
        send(east, 10);

        elect(east, 2);
        east.awaitMaster(b, 1);
        send(east, 10);
        awaitCopied(b, c);
        elect(west, 2);
        awaitCopied(b, d);

        west.admin("standbyPromote", "-b", d.address());
        west.awaitMaster(d, 1);
        send(west, 10);
        elect(east, 1);
        awaitCopied(d, a);
        elect(west, 1);
        west.awaitMaster(c, 1);
        send(west, 10);
        awaitCopied(c, a);
        assertEquals(sent, new Traffic(west.nameServers()).consume(sent.size()));
    }

    @Test
    void aStandbyWithoutACopySaysSoWhenItIsForced() {
        BrokerServer b = west.start("b", standby());

        until(() -> following(b).state().endsWith("names a master for this broker name"));
        List<String> metrics = new ArrayList<>();
        b.metrics().collect(it -> metrics.add(it.getMetadata().getName()));
        assertTrue(
                metrics.containsAll(
                        List.of("apogee_standby_lag_seconds", "apogee_standby_lag_bytes")));
        CommandLineRun forced = run(west, "standbyPromote", "-b", b.address(), "--force");

        assertContains("with no messages", forced.out());
        assertContains("may lack topics, offsets and users", forced.err());
    }

    @Test
    @Nightly
    void aFormerPrimaryKeepsItsMessagesUntilThereIsRoomForTheirCopy() throws Exception {
        BrokerServer a = east.start("a");
        BrokerServer b = west.start("b", standby());
        send(east, 5);
        awaitCopied(a, b);
        east.stop("a");
        west.admin("standbyPromote", "-c", "Cluster", "--force");
        west.stop("b");
        east.start("a");
        new Traffic(east.nameServers()).send(500, 5);
        east.stop("a");
        BrokerServer promoted = west.start("b", standby());

        BrokerServer alike = east.start("a", "standbyOf=" + west.nameServers());
        until(() -> following(alike).state().contains("both sites are named 'standby'"));
        east.stop("a");
        BrokerServer former =
                east.start("a", "standbyOf=" + west.nameServers(), "siteName=primary");
        until(() -> following(former).state().contains("lacks confirmed messages"));
        east.disk("a").fillTo(100);
        admin.sites().rejoin(former.address(), status(promoted));
        until(() -> following(former).state().contains("free disk space"));
        assertEquals(10, east.messages(former, "Orders", QUEUES));

        east.disk("a").fillTo(10);
        awaitCopied(promoted, former);
        assertContains("000504x", truncated("east/a"));
    }

    /** Such a master ignores the HMAC. */
    @Test
    void aMasterWithoutTheServersSecretStillComparesTheRules() throws IOException {
        east.start(
                "a",
                secured(
                        "east",
                        "",
                        "innerClientAuthenticationCredentials=",
                        "trustedServerAddresses=127.0.0.1"));
        String open = RequestCode.GET_SITE_STATUS + "," + RequestCode.PROMOTE_STANDBY;
        BrokerServer b = west.start("b", secured("west", open, standby()));
        until(() -> following(b).isConnected());

        until(() -> failure(west, "standbyPromote", "-b", b.address()).contains("ACL files"));
    }

    @Test
    void aStandbyWithOtherKeysOrRulesSaysSoAndIsNotPromoted() throws IOException {
        String open = RequestCode.GET_SITE_STATUS + "," + RequestCode.PROMOTE_STANDBY;
        BrokerServer a = east.start("a", secured("east", open));
        CommandLineRun created =
                CommandLineRun.in(
                        Map.of("ROCKETMQ_ACCESS_KEY", "first", "ROCKETMQ_SECRET_KEY", "hush-first"),
                        ("createUser -u shop -p hush-shop -b " + a.address()).split(" "));
        assertEquals(0, created.exitCode(), created::toString);
        BrokerServer b = west.start("b", secured("west", open, standby()));
        awaitCopied(a, b);

        assertContains(
                "no key of this broker opens", failure(west, "standbyPromote", "-b", b.address()));
        assertContains("ACL files", west.admin("standbyStatus", "-b", b.address()));
        assertFalse(status(a).isStandby());
    }
}
