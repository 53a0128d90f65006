package io.apogeemq.broker.archive;

import static io.apogeemq.broker.archive.ArchivingBroker.succeeds;
import static io.apogeemq.broker.archive.ArchivingBroker.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which objects a master deletes, and which it leaves to an operator. */
@Live
class ArchiveUpkeepTest {

    @TempDir Path directory;
    private Path archive;
    private ArchivingBroker broker;
    private String folder;

    @BeforeEach
    void archiveTwoMessages() throws IOException {
        archive = Files.createDirectory(directory.resolve("archive"));
        broker = new ArchivingBroker(directory.resolve("store"), archive);
        broker.create("T", 2, "+retention=10d");
        broker.send("T", 0, 2, 10);
        folder = broker.awaitArchived("T").folder();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void deletesObjectsAsTheyExpireEvenIfOneIsDamaged() throws IOException {
        broker.set("archiveDeleteDelay=0");
        Path first = archive.resolve(broker.files().get(0));
        broker.send("T", 0, 1, 10);
        broker.awaitArchived("T");
        broker.fixture.skip(Duration.ofDays(6));
        broker.send("T", 0, 1, 10);
        broker.awaitArchived("T");
        Files.write(first, new byte[100]);

        broker.fixture.skip(Duration.ofDays(6));
        until(() -> broker.files().size() == 1);
        assertEquals(List.of(3L), broker.offsets(folder, 0));
        assertEquals(1, broker.status("T").objects());

        broker.fixture.restartAfter(Duration.ofDays(6));
        broker.set("archiveDeleteDelay=0");
        until(() -> broker.files().isEmpty());
        broker.send("T", 0, 1, 10);
        assertEquals(List.of(4L), broker.offsets(broker.awaitArchived("T").folder(), 0));
    }

    @Test
    void aLongerRetentionKeepsObjectsAndALostTableOfTopicsDeletesNone() throws IOException {
        List<String> files = broker.files();
        broker.create("T", 2, "+retention=20d");
        broker.close();
        Files.delete(directory.resolve("store/data/store/config/topics.json"));
        Files.deleteIfExists(directory.resolve("store/data/store/config/topics.json.bak"));

        broker = new ArchivingBroker(directory.resolve("store"), archive);
        broker.awaitProblem("has lost its attribute");
        broker.create("T", 4, "");
        broker.fixture.restartAfter(Duration.ofDays(15));
        broker.awaitProblem("has lost its attribute");

        assertEquals(files, broker.files().stream().filter(it -> it.endsWith(".apa")).toList());
        assertEquals(files.size(), broker.status("T").objects());
    }

    @Test
    void aTopicThatHasLostItsAttributeIsStillArchivedWithItsRetention() throws IOException {
        broker.close();
        Files.delete(directory.resolve("store/data/store/config/topics.json"));
        Files.deleteIfExists(directory.resolve("store/data/store/config/topics.json.bak"));
        broker = new ArchivingBroker(directory.resolve("store"), archive);

        broker.send("T", 0, 1, 10);
        broker.awaitArchived("T");

        assertEquals(List.of(0L, 1L, 2L), broker.offsets(folder, 0));
        List<ObjectIndex> objects = broker.objects(folder);
        byte[] adopted = objects.get(objects.size() - 1).topicSettings().getBytes(UTF_8);
        assertEquals(
                Optional.of(Duration.ofDays(10)), Retention.of(TopicConfigJson.fromJson(adopted)));
    }

    @Test
    void aTopicGetsTheRetentionOfItsForeignObjectsUntilThatIsRemoved() {
        broker.close();
        broker = new ArchivingBroker(directory.resolve("new"), archive, "archiveMaxDelay=1h");
        broker.create("T", 1, "");
        broker.send("T", 0, 1, 10);
        broker.fixture.restart();
        until(() -> !broker.status().topics().isEmpty());
        String own = broker.status("T").folder();

        broker.changeAttributes("T", "-retention");
        broker.fixture.restart();
        broker.set("archiveMaxDelay=0");
        broker.create("U", 1, "+retention=10d");
        broker.send("U", 0, 1, 10);
        broker.awaitArchived("U");

        assertEquals(own, broker.status("T").folder());
        assertEquals(0, broker.status("T").objects() + broker.status("T").waitingMessages());
    }

    @Test
    void keepsAnObjectThatWasAdoptedWhileItsUploadWasRepeated() throws IOException {
        List<ObjectIndex> before = broker.objects(folder);
        String term = ObjectName.parse(before.get(0).name()).orElseThrow().term();
        Path object = archive.resolve(new ObjectName(folder, before.size(), term).text());
        Path unfinished = Path.of(object + ".tmp");
        Path bytes = directory.resolve("bytes");
        // As after a lost answer: the object is stored, but the writer goes on trying.
        Files.createDirectory(object);
        broker.send("T", 0, 1, 10);
        broker.awaitProblem("nothing is archived");
        until(
                () -> {
                    Files.move(unfinished, bytes, StandardCopyOption.REPLACE_EXISTING);
                    return unfinished.toFile().mkdir();
                });
        Files.move(bytes, object, StandardCopyOption.REPLACE_EXISTING);
        broker.delete("T");
        succeeds(broker.change("adopt", folder));

        Files.deleteIfExists(unfinished);
        until(() -> broker.fixture.status().get("apogee.archiveUploading").isEmpty());

        assertEquals(List.of(0L, 1L, 2L), broker.offsets(folder, 0));
    }

    @Test
    void aDeletedTopicKeepsItsObjectsForADayAndItsSuccessorGetsOthers() throws IOException {
        broker.delete("T");
        broker.create("T", 2, "+retention=10d");
        broker.send("T", 0, 1, 10);
        String second = broker.awaitArchived("T").folder();

        assertNotEquals(folder, second);
        assertEquals(List.of(0L, 1L), broker.offsets(folder, 0));

        broker.set("archiveDeleteDelay=200");
        until(() -> broker.status().topics().size() == 1);
        assertEquals(List.of(), broker.offsets(folder, 0));
        assertEquals(List.of(2L), broker.offsets(second, 0));
    }

    @Test
    void theLeftoversOfADeletedTopicNeverGetIntoItsSuccessor() throws IOException {
        broker.send("T", 0, 1, 10);
        broker.awaitArchived("T");
        Files.delete(archive.resolve(broker.files().get(0)));
        until(() -> !broker.status().foreign().isEmpty());
        broker.awaitArchived("T");
        broker.delete("T");
        broker.create("T", 2, "+retention=10d");
        broker.send("T", 0, 1, 10);
        broker.set("archiveDeleteDelay=0");

        // This topic is forgotten only after the first one could have been.
        broker.create("U", 1, "+retention=10d");
        broker.send("U", 0, 1, 10);
        broker.awaitArchived("U");
        broker.delete("U");
        until(() -> broker.status().topics().stream().noneMatch(it -> it.topic().equals("U")));

        String refusal = broker.change("adopt", folder).remark();

        assertTrue(refusal.contains("topic 'T' exists"), refusal);
        succeeds(broker.change("remove", folder));
        until(() -> broker.status().topics().size() == 1);
    }

    @Test
    void anAdoptionUndoesADeletion() throws IOException {
        broker.delete("T");

        succeeds(broker.change("adopt", folder));
        broker.set("archiveDeleteDelay=0");
        broker.send("T", 0, 1, 10);

        assertEquals(folder, broker.awaitArchived("T").folder());
        assertEquals(List.of(0L, 1L, 2L), broker.offsets(folder, 0));
    }

    @Test
    void anEmptyBrokerAdoptsItsArchiveAndContinuesItsOffsets() throws IOException {
        broker.fixture.restart();
        broker.send("T", 1, 3, 10);
        ArchiveStatus.Topic before = broker.awaitArchived("T");
        broker.close();
        broker = new ArchivingBroker(directory.resolve("empty"), archive);
        assertEquals(
                List.of(new ArchiveStatus.Foreign(folder, before.objects(), before.bytes())),
                broker.status().foreign());
        broker.create("T", 1, "");
        assertTrue(broker.change("adopt", folder).remark().contains("delete it first"));
        broker.delete("T");

        succeeds(broker.change("adopt", folder));
        assertEquals(before, broker.status("T"));
        broker.fixture.restart();
        broker.send("T", 1, 1, 10);
        broker.awaitArchived("T");

        assertEquals(List.of(0L, 1L, 2L, 3L), broker.offsets(folder, 1));
        assertEquals(List.of(), broker.status().foreign());
    }

    @Test
    void aReplacedSiteDeletesNothingUntilItIsReleased() throws IOException {
        broker.set("archiveDeleteDelay=0");
        markTakeover();
        List<String> before = broker.files();

        broker.fixture.skip(Duration.ofDays(11));
        broker.awaitProblem("by force");
        assertEquals(before, broker.files());

        succeeds(broker.change("release", ""));
        until(() -> broker.files().isEmpty());
    }

    @Test
    void anEmptyBrokerFindsWhatToAdoptAsSoonAsItIsReleased() throws IOException {
        broker.close();
        markTakeover();
        broker =
                new ArchivingBroker(
                        directory.resolve("empty"), archive, "cleanResourceInterval=10000");
        broker.awaitProblem("by force");

        succeeds(broker.change("release", ""));

        ArchiveStatus status = broker.status();
        assertEquals(List.of(), status.problems());
        assertEquals(
                List.of(folder),
                status.foreign().stream().map(ArchiveStatus.Foreign::folder).toList());
        succeeds(broker.change("adopt", folder));
    }

    private void markTakeover() throws IOException {
        Path markers = Files.createDirectory(archive.resolve("SampleCluster/brk-a/.takeovers"));
        Files.createFile(markers.resolve("00000000004294967296-west.site"));
    }

    @Test
    void removesOnlyForeignObjectsAndOnlyOnRequest() throws IOException {
        List<String> own = broker.files();
        Files.write(archive.resolve(folder + "/000000000000-0a.apa"), new byte[3]);
        Files.write(archive.resolve(folder + "/000000000009-0a.apa.tmp"), new byte[4]);
        Path others = Files.createDirectories(archive.resolve("SampleCluster/brk-b/T/1"));
        Path ofOtherBroker = Files.write(others.resolve("000000000000-0a.apa"), new byte[1]);
        assertEquals(List.of(new ArchiveStatus.Foreign(folder, 2, 7)), broker.status().foreign());

        assertTrue(
                broker.change("remove", "SampleCluster/brk-b/T/1")
                        .remark()
                        .contains("must be below"));
        assertTrue(
                broker.change("remove", "SampleCluster/brk-a/../brk-b/T/1")
                        .remark()
                        .contains("must be below"));
        succeeds(broker.change("remove", folder));

        Files.delete(ofOtherBroker);
        broker.fixture.restart();
        assertEquals(List.of(), broker.status().foreign());
        assertEquals(2, broker.status().removals().get(0).objects());
        assertEquals(own.size() + 2, broker.files().size());

        broker.set("archiveDeleteDelay=200");
        until(() -> broker.status().removals().isEmpty());
        assertEquals(own, broker.files());
    }

    @Test
    void anAdoptionRevokesARemovalAndAppendsToATopicThatIsInUse() {
        broker.close();
        broker = new ArchivingBroker(directory.resolve("empty"), archive);
        broker.create("T", 1, "");
        broker.send("T", 0, 1, 10);
        succeeds(broker.change("remove", folder));

        succeeds(broker.change("adopt", folder));
        broker.fixture.restart();
        succeeds(broker.change("adopt", folder));
        broker.send("T", 0, 1, 10);

        assertEquals(List.of(), broker.status().removals());
        assertEquals(4, broker.read("T", 0).size());
    }
}
