package io.apogeemq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Live
class OffsetTableTest {
    /** As RocketMQ writes it: tabs, unquoted integer keys, a redundant table. */
    private static final String PEERS =
            """
            {
            	"dataVersion":{
            		"counter":0,
            		"stateVersion":0,
            		"timestamp":1795336142275
            	},
            	"groupTopicMap":{
            		"SampleGroup":[
            			"SamplePlain"
            		]
            	},
            	"offsetTable":{
            		"SamplePlain@SampleGroup":{
            			0:10,
            			3:11
            		},
            		"%RETRY%SampleGroup@SampleGroup":{
            			0:0
            		}
            	}
            }""";

    @TempDir Path directory;
    private Path path;
    private ConsumerOffsets offsets;
    private JournalFixture journals;

    @BeforeEach
    void begin() {
        path = directory.resolve("consumerOffset.json");
        journals = new JournalFixture(directory);
        offsets = reread();
    }

    @AfterEach
    void closeStore() {
        journals.close();
    }

    @Test
    void readsThePeersFile() throws IOException {
        Files.writeString(path, PEERS);

        offsets = reread();

        assertEquals(10, offsets.committed("SampleGroup", "SamplePlain", 0));
        assertEquals(11, offsets.committed("SampleGroup", "SamplePlain", 3));
        assertEquals(0, offsets.committed("SampleGroup", "%RETRY%SampleGroup", 0));
    }

    /** Limits apply to what peers send, not to the broker's own files. */
    @Test
    void readsAFileThatIsLargerThanAnyBody() throws IOException {
        String rows = "0,".repeat(WireJson.MAX_VALUES) + "0";
        Files.writeString(
                path, "{\"groupTopicMap\":[" + rows + "],\"offsetTable\":{\"T@G\":{\"0\":7}}}");

        offsets = reread();

        assertEquals(7, offsets.committed("G", "T", 0));
        assertTrue(Files.exists(path), "an intact file stays where it is");
    }

    @Test
    void writesOnlyWhenSomethingChanged() throws IOException {
        Files.delete(path);
        write();
        assertFalse(Files.exists(path));
        assertEquals(0, journals.store().offsets().max());

        offsets.commit("G", "T", 0, 5);
        write();

        assertTrue(Files.readString(path).contains("\"T@G\":{\"0\":5}"));
    }

    @Test
    void fallsBackToThePreviousVersion() throws IOException {
        commitAndWrite(5);
        commitAndWrite(6);
        Files.writeString(path, "{\"offsetTa");

        assertEquals(6, reread().committed("G", "T", 0));
    }

    @Test
    void readsThePreviousVersionAfterACrashBetweenTheRenames() throws IOException {
        commitAndWrite(5);
        commitAndWrite(6);
        Files.delete(path);

        assertEquals(6, reread().committed("G", "T", 0));
    }

    @Test
    void retriesAFailedWrite() throws IOException {
        Files.createDirectories(directory.resolve("consumerOffset.json.tmp")); // blocks the write
        offsets.commit("G", "T", 0, 5);
        assertThrows(MqException.class, this::write);

        Files.delete(directory.resolve("consumerOffset.json.tmp"));
        write();

        assertTrue(Files.readString(path).contains("T@G"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResetStaysPendingOverRestartsUntilItIsFollowed(boolean isInFile) {
        offsets.commit("G", "T", 0, 9);
        var reset = new OffsetRow("T", "G", List.of(new OffsetRow.Cell(0, 2, true)));
        journals.latest().change(() -> List.of(reset.toEntry()));
        journals.latest().tick();
        if (isInFile) {
            write();
        }

        offsets = reread();
        write();
        assertEquals(CommitResult.RESET_PENDING, offsets.commit("G", "T", 0, 9));
        offsets.commit("G", "T", 0, 2);
        journals.latest().tick();

        assertEquals(CommitResult.STORED, reread().commit("G", "T", 0, 9));
    }

    @Test
    void aRepeatedCommitAppendsNothing() {
        commitAndWrite(5);
        long end = journals.store().offsets().max();

        commitAndWrite(5);
        offsets = reread();
        commitAndWrite(5);

        assertEquals(end, journals.store().offsets().max());
    }

    @Test
    void commitsReachTheFileWhenTheLogTakesNothing() {
        commitAndWrite(5);
        journals.store().follow();

        commitAndWrite(6);

        assertEquals(6, reread().committed("G", "T", 0));
    }

    private void write() {
        journals.latest().tick();
        journals.latest().save();
    }

    private void commitAndWrite(long offset) {
        offsets.commit("G", "T", 0, offset);
        write();
    }

    private ConsumerOffsets reread() {
        ConsumerOffsets read = new ConsumerOffsets((topic, queueId) -> 1000, Clock.SYSTEM);
        StateJournal journal = journals.restart();
        journal.open(
                new OffsetTable(
                        journal, read, journals.store(), directory, Set.of(), new ManualClock()));
        return read;
    }
}
