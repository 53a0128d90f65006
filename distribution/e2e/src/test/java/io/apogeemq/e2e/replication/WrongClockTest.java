package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.MessageQueue;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Standbys and backups of a broker whose clock was wrong for a few messages. */
@Live
@GateOnly
class WrongClockTest extends TwoSites {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aForcedSwitchClaimsNothingThatTheStandbyLacks(boolean seesTheCorrection) {
        BrokerServer a = startWithClockOff(8);
        BrokerServer b = west.start("b", standby());
        send(east, 1);
        awaitCopied(a, b);
        if (seesTheCorrection) {
            east.stop("a");
            a = startWithClockOff(0);
            send(east, 10);
            awaitCopied(a, b);
        }
        east.stop("a");
        until(() -> !following(b).isConnected());
        long cutMillis = System.currentTimeMillis();

        assertTrue(following(b).completeMillis() <= cutMillis, following(b)::toString);
        until(() -> following(b).millisBehind() > 0);
        String said = west.admin("standbyPromote", "-b", b.address(), "--force");
        Instant printed = Instant.parse(said.replaceAll("(?s).* confirmed before (\\S+Z).*", "$1"));
        assertTrue(printed.toEpochMilli() <= cutMillis, said);
    }

    @ParameterizedTest
    @ValueSource(ints = {-8, 8})
    void aRestoreGoesByTheRightTime(int hours) {
        startWithClockOff(0);
        send(east, 1);
        long early = aMomentAgo();
        send(east, 1);
        east.stop("a");
        startWithClockOff(hours);
        send(east, 1);
        east.stop("a");
        BrokerServer a = startWithClockOff(0);
        send(east, 10);
        long late = aMomentAgo();
        send(east, 5);
        east.admin("backup", "-b", a.address(), "-d", directory + "/backups");

        assertEquals(1, restoredUntil(early));
        assertEquals(13, restoredUntil(late));
    }

    @Test
    void theSuccessorOfAMasterWhoseClockWasAheadHasTheRightTimes() {
        east.setTime(System.currentTimeMillis() + Duration.ofHours(8).toMillis());
        BrokerServer a = east.startElected("a", Patience.with());
        east.awaitMaster(a, 0);
        east.setTime(System.currentTimeMillis());
        BrokerServer b = east.startElected("b", Patience.with());
        east.awaitMaster(a, 1);
        east.admin("updateTopic", "-b", a.address(), "-t", "Orders", "-r", "1", "-w", "1");
        long start = aMomentAgo();
        send(east, 3);

        east.stop("a");
        east.awaitMaster(b, 0);
        send(east, 7);
        long between = aMomentAgo();
        send(east, 5);

        var queue = new MessageQueue("Orders", "group", 0);
        assertEquals(0, admin.reader("Orders").offsetAt(queue, start));
        assertEquals(10, admin.reader("Orders").offsetAt(queue, between));
    }

    private BrokerServer startWithClockOff(int hours) {
        east.setTime(System.currentTimeMillis() + Duration.ofHours(hours).toMillis());
        BrokerServer broker = east.start("a");
        east.admin("updateTopic", "-b", broker.address(), "-t", "Orders");
        until(east::isRouteWritable);
        return broker;
    }

    /** The broker's clock may be a few milliseconds behind, by how it was set. */
    private static long aMomentAgo() {
        long millis = System.currentTimeMillis();
        until(() -> System.currentTimeMillis() > millis + 100);
        return millis;
    }

    private long restoredUntil(long millis) {
        String store = directory + "/restored" + millis;
        mqstore("restore", store, "--from", directory + "/backups/group", "--until", "" + millis);
        return mqstore("dump", store, "--topic", "Orders")
                .lines()
                .filter(it -> it.startsWith("{"))
                .count();
    }

    private static String mqstore(String... words) {
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        assertEquals(0, MqStore.run(words, out, out), () -> bytes.toString(StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
