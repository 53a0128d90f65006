package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each site knows that the other one exists, also while that one is down or has forgotten it. */
@Live
class SiteMemoryTest extends TwoSites {
    private static final String SECOND = "brokerName=second";

    @Test
    void aClusterIsNotSwitchedByHalf() {
        BrokerServer a = east.start("a");
        BrokerServer second = east.start("a2", SECOND);
        BrokerServer b = west.start("b", standby());
        awaitCopied(a, b);

        assertContains("'second' has no master", failure(west, "standbyPromote", "-c", "Cluster"));
        BrokerServer refused = west.start("b2", SECOND, standby(), "siteName=primary");
        assertContains(
                refused.address() + "' is not ready",
                failure(west, "standbyPromote", "-c", "Cluster"));
        assertFalse(status(a).isStandby());

        west.stop("b2");
        BrokerServer ready = west.start("b2", SECOND, standby());
        awaitCopied(second, ready);
        west.admin("standbyPromote", "-c", "Cluster");
        assertFalse(status(b).isStandby() || status(ready).isStandby());
    }

    @Test
    void aForcedSwitchPromotesWhatRunsAndNamesTheRest() {
        BrokerServer b = west.start("b", standby());
        west.start("b2", SECOND, standby());
        west.stop("b2");
        east.stopNameServer();

        assertContains(
                "[second] are not switched",
                failure(west, "standbyPromote", "-c", "Cluster", "--force"));
        assertFalse(status(b).isStandby());
    }

    @Test
    void theActiveSiteMissesItsStandbyUntilAnOperatorGivesItUp() {
        BrokerServer a = east.start("a");
        BrokerServer slave = east.startSlave("s", 1);
        awaitCopied(a, west.start("b", standby()));
        send(east, 1);
        until(() -> east.messages(slave, "Orders", QUEUES) == 1);
        assertFalse(findings(east).contains("standby-missing"));

        west.stop("b");
        east.stop("a");
        east.stop("s");
        BrokerServer next = east.start("s");
        assertEquals(List.of("standby-missing"), findings(east));
        for (boolean existed : List.of(true, false)) {
            String answer = east.admin("standbyForget", "-c", "Cluster", "--output", "json");
            assertContains("\"existed\":" + existed, answer.replace(" ", ""));
        }
        assertEquals(List.of(), findings(east));

        awaitCopied(next, west.start("b", standby()));
        assertContains("stop it first", failure(east, "standbyForget", "-c", "Cluster"));
        west.stop("b");
        until(() -> findings(east).contains("standby-missing"));
    }

    @Test
    void aPrimaryThatReturnsAfterAForcedSwitchTakesNothing() throws Exception {
        forceWithFiveOfTen();

        BrokerServer old = east.start("a");

        assertTrue(status(old).isStandby());
        assertThrows(ClientException.class, () -> new Traffic(east.nameServers()).send(99, 1));
        until(() -> following(old).state().contains("bytes of this log"));
        assertContains("bytes of this log", failure(east, "standbyPromote", "-c", "Cluster"));
        assertEquals(List.of("site-replaced", "messages-lost"), findings(east));
        assertEquals(List.of("standby-missing", "messages-lost"), findings(west));

        west.stop("b");
        east.stop("a");
        east.start("a");
        assertEquals(List.of("site-replaced", "messages-lost"), findings(east));
        assertEquals(sent, new Traffic(east.nameServers()).consume(10));
    }

    @Test
    void theLaterForcedSwitchWinsEvenWithTheShorterLog() {
        forceWithFiveOfTen();
        east.start("empty");
        until(() -> status(east.member("empty")).isStandby());
        west.stop("b");
        until(() -> east.member("empty").registeredCount() == 1);

        east.admin("standbyPromote", "-c", "Cluster", "--force");
        BrokerServer b = west.start("b", standby());

        until(() -> following(b).state().contains("has taken over"));
        assertFalse(status(east.member("empty")).isStandby());
        assertEquals(5, west.messages(b, "Orders", QUEUES));
    }

    @Test
    void aPrimaryWithAFullDiskGivesWayThoughTheNewSiteDoesNotLookForIt() {
        forceWithFiveOfTen();
        west.admin("standbyForget", "-c", "Cluster");
        west.stop("b");
        east.disk("a").fillTo(100);
        BrokerServer old = east.start("a");
        assertFalse(status(old).isStandby());

        west.start("b", standby());

        until(() -> following(old).state().contains("has taken over"));
        assertEquals(10, east.messages(old, "Orders", QUEUES));
    }

    @Test
    void aPrimaryThatReturnsEmptyIsStoppedAndKeepsWhatItTook() throws Exception {
        BrokerServer a = east.start("a");
        send(east, 5);
        awaitCopied(a, west.start("b", standby()));
        west.admin("standbyPromote", "-c", "Cluster");
        east.stop("a");
        west.stop("b");
        BrokerServer empty = east.start("empty");
        new Traffic(east.nameServers()).send(500, 3);

        BrokerServer b = west.start("b", standby());

        until(() -> following(empty).state().contains("from offset '0' on"));
        assertContains("standbyRejoin", failure(east, "standbyPromote", "-b", empty.address()));
        assertEquals(3, east.messages(empty, "Orders", QUEUES));

        west.admin("standbyRejoin", "-b", empty.address(), "--discard");
        awaitCopied(b, empty);
        assertContains("000502x", truncated("east/empty"));
        east.admin("standbyPromote", "-c", "Cluster");
        until(east::isRouteWritable);
        send(east, 5);
        assertEquals(sent, new Traffic(east.nameServers()).consume(10));
    }

    @Test
    void aReplacedSiteStaysFencedThroughAnElection() {
        BrokerServer a = east.startElected("a", Patience.with());
        east.awaitMaster(a, 0);
        BrokerServer slave = east.startElected("s", Patience.with());
        east.awaitMaster(a, 1);
        send(east, 5);
        awaitCopied(a, west.start("b", standby()));
        west.stop("b");
        send(east, 5);
        west.start("b", "standbyOf=127.0.0.1:" + TestPorts.next()); // the link is cut
        west.admin("standbyPromote", "-c", "Cluster", "--force");
        west.stop("b");
        west.start("b", standby());
        until(() -> status(a).isStandby());
        west.stop("b");
        until(() -> Files.exists(directory.resolve("east/s/data/store/config/sites.json")));

        elect(east, 2);

        until(() -> status(slave).isStandby());
        until(() -> east.messages(slave, "Orders", QUEUES) == 10);
    }

    @Test
    void anotherClusterAtTheAddressOfTheOldSiteIsLeftAlone() {
        forceWithFiveOfTen();

        BrokerServer stranger = east.start("stranger", "brokerClusterName=Other");

        BrokerServer b = west.member("b");
        until(() -> west.rows(b).get("apogee.standbyMissing").contains(stranger.address()));
        assertContains("cluster 'Other'", west.rows(b).get("apogee.standbyMissing"));
        assertFalse(status(stranger).isStandby());
    }

    @Test
    void aBackupThatIsRestoredElsewhereDoesNotTakeItselfForTheOldSite() {
        awaitCopied(east.start("a"), west.start("b", standby()));
        send(east, 5);
        Path backups = directory.resolve("backups");
        east.admin("backup", "-c", "Cluster", "-d", backups.toString());
        west.admin("standbyPromote", "-c", "Cluster");
        restore(backups, directory.resolve("drill/copy/data/store"));

        try (BrokerGroup drill = new BrokerGroup(directory.resolve("drill"))) {
            assertFalse(status(drill.start("copy")).isStandby());
        }
    }

    private void forceWithFiveOfTen() {
        BrokerServer a = east.start("a");
        send(east, 5);
        awaitCopied(a, west.start("b", standby()));
        west.stop("b");
        send(east, 5);
        east.stop("a");
        west.start("b", standby());
        west.admin("standbyPromote", "-c", "Cluster", "--force");
    }
}
