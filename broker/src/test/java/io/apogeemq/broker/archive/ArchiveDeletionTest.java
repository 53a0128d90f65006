package io.apogeemq.broker.archive;

import static io.apogeemq.broker.archive.ArchivingBroker.succeeds;
import static io.apogeemq.broker.archive.ArchivingBroker.until;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mistake that makes objects expire can be undone. */
@Live
class ArchiveDeletionTest {

    private static final Duration TWO_YEARS = Duration.ofDays(730);

    @TempDir Path directory;
    private Path archive;
    private ArchivingBroker broker;
    private ArchiveStatus.Topic whole;

    /** Three objects of 100 messages, which are three, two and one days old. */
    @BeforeEach
    void archive() throws IOException {
        archive = Files.createDirectory(directory.resolve("archive"));
        broker =
                new ArchivingBroker(
                        directory.resolve("store"),
                        archive,
                        "fileReservedTime=1",
                        "archiveMaxDelay=3600000");
        broker.setRetention("T", "400d");
        for (int i = 0; i < 3; i++) {
            broker.set("archiveMaxDelay=3600000");
            broker.send("T", 0, 100, 10);
            broker.set("archiveMaxDelay=0");
            whole = broker.awaitArchived("T");
            broker.fixture.skip(Duration.ofDays(1));
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aStartWithAClockThatIsYearsAheadDeletesNothing() {
        broker.deleteLog();
        broker.fixture.restartAfter(TWO_YEARS);
        awaitObjects(0);
        broker.fixture.restartAfter(TWO_YEARS);

        broker.fixture.restartAfter(TWO_YEARS.multipliedBy(-2));

        awaitAllMessages();
    }

    @Test
    void aClockThatHasJustJumpedHidesNoObjectThatIsNotTrulyOld() {
        broker.deleteLog();
        broker.fixture.distrustClock();
        broker.fixture.restartAfter(TWO_YEARS);

        broker.setRetention("T", "60h");

        until(() -> broker.status("T").objects() < 3);
        assertEquals(200, broker.read("T", 100).size());
    }

    @Test
    void aMistypedRetentionCanBeCorrected() {
        broker.deleteLog();
        broker.setRetention("T", "4s");
        awaitObjects(0);
        assertEquals("T", broker.fixture.status().get("apogee.archiveMostlyExpired"));

        broker.setRetention("T", "400d");

        awaitAllMessages();
        assertEquals("", broker.fixture.status().get("apogee.archiveMostlyExpired"));
    }

    @Test
    void anAdoptionKnowsARetentionThatWasRaisedAfterTheLastObject() {
        broker.setRetention("T", "9000d");
        awaitMarker(9000);
        broker.setRetention("T", "732d");
        awaitMarker(732);
        broker.close();
        broker = new ArchivingBroker(directory.resolve("empty"), archive);
        broker.fixture.skip(TWO_YEARS.plusHours(60));

        succeeds(broker.change("adopt", whole.folder()));

        until(() -> broker.status("T").objects() < 3);
        assertEquals(200, broker.read("T", 100).size());
        assertEquals(List.of(), broker.status().foreign());
    }

    private void awaitMarker(int days) {
        String end = "-" + Duration.ofDays(days).toMillis() + ".retention";
        until(
                () ->
                        broker.files().stream().anyMatch(it -> it.endsWith(end))
                                && broker.files().size() == 4);
    }

    @Test
    void whatStaysExpiredIsDeletedAfterTheDelay() {
        List<String> files = broker.files();
        long start = System.nanoTime();
        broker.setRetention("T", "4s");
        awaitObjects(0);
        broker.setRetention("T", "60h");
        awaitObjects(2);

        broker.set("archiveDeleteDelay=1000");

        until(() -> broker.files().equals(files.subList(1, 3)));
        assertTrue(System.nanoTime() - start >= Duration.ofSeconds(1).toNanos());
        until(() -> broker.read("T", 100).size() == 200);
    }

    @Test
    void messagesThatAWrongClockHidesAreArchivedAllTheSame() throws IOException {
        broker.set("archiveMaxDelay=3600000");
        broker.send("T", 0, 5, 10);

        broker.fixture.restartAfter(TWO_YEARS);
        broker.awaitArchived("T");

        assertEquals(305, broker.offsets(whole.folder(), 0).size());
    }

    private void awaitObjects(int count) {
        until(() -> broker.status("T").objects() == count);
    }

    private void awaitAllMessages() {
        awaitObjects(3);
        assertEquals(300, broker.read("T", 0).size());
        assertEquals(whole, broker.status("T"));
    }
}
