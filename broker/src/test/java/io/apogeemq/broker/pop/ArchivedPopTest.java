package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.bodies;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.archive.ArchivingBroker;
import io.apogeemq.broker.metrics.Samples;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pops of archived messages. A body is a key and a number; those with a 3 are in the log. A restart empties the cache. */
@Live
class ArchivedPopTest {
    private static final String BY_KEY = "'attributes':{'+order':'key'}";

    @TempDir static Path directory;
    private static Path archive;
    private static BrokerFixture broker;

    @BeforeAll
    static void start() throws IOException {
        archive = Files.createDirectory(directory.resolve("archive"));
        var archiving =
                new ArchivingBroker(
                        directory.resolve("store"),
                        archive,
                        "fileReservedTime=1",
                        "enablePropertyFilter=true");
        broker = archiving.fixture;
        archiving.create("T", 1, "+retention=400d");
        archiving.create("Ranked", 2, "+retention=400d,+message.type=PRIORITY");
        send("a1", "b1", "a2", "b2");
        var ranked = new Popper(broker, "Sender", "Ranked");
        ranked.sendWith(1, "_SYS_MSG_PRIORITY_\1" + 1, "urgent");
        archiving.deleteLog();
        send("a3", "b3");
        ranked.sendWith(0, "_SYS_MSG_PRIORITY_\1" + 0, "plain");
    }

    private static void send(String... bodies) {
        for (String body : bodies) {
            String properties =
                    "__SHARDINGKEY\1%1$c\2TAGS\1%1$c\2n\1%2$c"
                            .formatted(body.charAt(0), body.charAt(1));
            new Popper(broker, "Sender", "T").sendWith(0, properties, body);
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({
        "Plain, TAG, b, b1 b2 b3",
        "Orderly, SQL92, n <> 2, a1 b1 a3 b3",
        "Keyed, TAG, *, a1 b1 a2 b2 a3 b3",
        "Keyed, SQL92, n > 1 AND TAGS IS NOT NULL, a2 b2 a3 b3"
    })
    void filtersAndOrdersHoldFromTheArchiveIntoTheLog(
            String kind, String type, String filter, String expected) {
        Popper group = group(kind + type, "T");
        List<String> got = new ArrayList<>();

        while (got.size() < expected.split(" ", -1).length) {
            List<PoppedMessage> popped = next(group, "expType", type, "exp", filter);
            got.addAll(bodies(popped));
            group.ackAll(popped);
        }

        assertEquals(expected, String.join(" ", got));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PlainDead", "OrderlyDead", "KeyedDead"})
    void theLastAttemptEndsInTheDeadLettersThoughTheCacheHasLostTheMessage(String name) {
        Popper group = group(name, "T");
        assertEquals(List.of("a1"), bodies(next(group, "maxMsgNums", 1)));

        broker.restartAfter(Duration.ofMinutes(61));

        assertEquals(
                "a1",
                new String(
                        broker.pullStored("%DLQ%" + name, 0, 0).messages().get(0).body(), UTF_8));
        assertEquals(List.of("b1"), bodies(next(group, "maxMsgNums", 1)));
    }

    @Test
    void anUrgentMessageComesFirstUnlessTheArchiveIsDown() throws IOException {
        broker.restart();
        Path away = Files.move(archive, directory.resolve("away"));
        try {
            assertEquals(List.of("plain"), bodies(next(group("PlainDown", "Ranked"))));
        } finally {
            Files.move(away, archive);
        }
        broker.restart();

        Popper group = group("PlainUp", "Ranked");
        long began = System.currentTimeMillis();
        List<String> first = bodies(next(group, "maxMsgNums", 1));
        if (System.currentTimeMillis() - began < 1000) { // a pop waits no longer for it
            assertEquals(List.of("urgent"), first);
        }
    }

    /** To open a named pipe blocks, as a hung mount does. */
    @Test
    @GateOnly
    void aLeaseThatWaitsForTheArchiveComesAgainAfterAStopOrAFailure(@TempDir Path own)
            throws Exception {
        Path place = Files.createDirectory(own.resolve("archive"));
        try (var archiving =
                new ArchivingBroker(own.resolve("store"), place, "fileReservedTime=1")) {
            BrokerFixture hung = archiving.fixture;
            archiving.create("T", 1, "+retention=400d");
            var stopped = new Popper(hung, "Stopped", "T");
            var failed = new Popper(hung, "Failed", "T");
            stopped.setGroup("'retryMaxTimes':0");
            failed.setGroup("'retryMaxTimes':0");
            stopped.send(0, "first");
            next(stopped, "invisibleTime", 12 * Popper.HOUR);
            next(failed, "invisibleTime", 24 * Popper.HOUR);
            archiving.deleteLog();
            Path object = place.resolve(archiving.files().get(0));
            Path away = Files.move(object, own.resolve("away"));
            assertTrue(
                    new ProcessBuilder("mkfifo", object.toString()).start().waitFor(30, SECONDS));

            hung.skip(Duration.ofHours(12));
            awaitThat(ArchivedPopTest::isFetching);
            hung.restartAfter(Duration.ofHours(12));
            awaitThat(ArchivedPopTest::isFetching);
            Path pipe = Files.move(object, own.resolve("pipe"));
            var writer = new RandomAccessFile(pipe.toFile(), "rw"); // the fetch now fails
            try (writer) {
                awaitThat(
                        () ->
                                new Samples(hung.broker()).value("apogee_pop_leases_expired_total")
                                        == 1);
                Files.move(away, object);
                awaitThat(() -> comesAgain(stopped));
                awaitThat(() -> comesAgain(failed));
            }
        }
    }

    private static boolean isFetching() {
        return Thread.getAllStackTraces().values().stream()
                .map(Arrays::toString)
                .anyMatch(it -> it.contains("RunLoader") && it.contains("DetachedStore"));
    }

    /** The broker is busy while it remembers the failed read. */
    private static boolean comesAgain(Popper group) {
        Answer answer = group.broker().call(group.request());
        return answer.code() != ResponseCode.SYSTEM_BUSY
                && bodies(Popper.messages(answer)).equals(List.of("first"));
    }

    @Test
    void aGroupIsInspectedWhoseHeldKeysHaveLeftTheLog(@TempDir Path own) throws IOException {
        try (var archiving =
                new ArchivingBroker(
                        own.resolve("store"),
                        Files.createDirectory(own.resolve("archive")),
                        "fileReservedTime=1")) {
            archiving.create("T", 1, "+retention=400d");
            var group = new Popper(archiving.fixture, "Held", "T");
            group.setGroup(BY_KEY);
            group.send(0, "first", "second");
            next(group, "invisibleTime", 24 * Popper.HOUR);
            archiving.deleteLog();

            awaitThat(
                    () ->
                            new String(
                                            group.admin(
                                                            RequestCode.INSPECT_GROUP,
                                                            "consumerGroup",
                                                            "Held")
                                                    .body(),
                                            UTF_8)
                                    .contains("waiting"));
        }
    }

    /** The name begins with its kind of order. It has no retries. */
    private static Popper group(String name, String topic) {
        var group = new Popper(broker, name, topic);
        group.setGroup("'retryMaxTimes':0" + (name.startsWith("Keyed") ? "," + BY_KEY : ""));
        return group;
    }

    private static List<PoppedMessage> next(Popper group, Object... changes) {
        List<Object> all = new ArrayList<>(List.of(changes));
        all.addAll(List.of("order", group.group().startsWith("Orderly")));
        List<PoppedMessage> popped = group.next(all.toArray());
        assertFalse(popped.isEmpty());
        return popped;
    }
}
