package io.apogeemq.broker.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.RefusingFiles;
import io.apogeemq.store.file.StoreFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class TopicConfigsTest {
    @TempDir Path directory;
    private JournalFixture journals;

    @BeforeEach
    void openStore() {
        journals = new JournalFixture(directory);
    }

    @AfterEach
    void closeStore() {
        journals.close();
    }

    private TopicConfigs open() {
        return TopicConfigs.open(journals.restart(), Clock.SYSTEM);
    }

    @Test
    void survivesAWriteAndRead() {
        TopicConfigs topics = open();
        TopicConfig topic =
                TopicConfig.of("T", 3, 4, 6)
                        .withOrder(true)
                        .withAttributes(Map.of("message.type", "FIFO"));

        topics.createOrUpdate(topic);
        journals.latest().save();

        TopicConfigs again = open();
        assertEquals(topic, again.find("T").orElseThrow());
        assertEquals(topics.version(), again.version());
    }

    @Test
    void changesItsVersionWithEveryRealChangeOnly() {
        TopicConfigs topics = open();

        topics.createOrUpdate(TopicConfig.of("T", 1, 1, 6));
        long counter = topics.version().counter();

        topics.createOrUpdate(TopicConfig.of("T", 1, 1, 6));
        assertEquals(counter, topics.version().counter());
        topics.createOrUpdate(TopicConfig.of("T", 2, 1, 6));
        assertEquals(counter + 1, topics.version().counter());
        topics.deleteAll(List.of("T"));
        topics.deleteAll(List.of("T"));
        assertEquals(counter + 2, topics.version().counter());
    }

    @Test
    void readsAFileOfThePeer() throws IOException {
        Files.writeString(
                directory.resolve("topics.json"),
                """
                {
                \t"dataVersion":{"counter":7,"stateVersion":0,"timestamp":1795336318509},
                \t"topicConfigTable":{
                \t\t"Old":{"order":false,"perm":6,"readQueueNums":4,"topicFilterType":"SINGLE_TAG",
                \t\t\t"topicName":"Old","topicSysFlag":0,"writeQueueNums":8}
                \t}
                }
                """);

        TopicConfigs topics = open();

        assertEquals(8, topics.find("Old").orElseThrow().writeQueueNums());
        assertEquals(7, topics.version().counter());
    }

    @Test
    void fallsBackToThePreviousFileAndReportsWhenNeitherIsReadable() throws IOException {
        TopicConfigs topics = open();
        topics.createOrUpdate(TopicConfig.of("First", 1, 1, 6));
        journals.latest().save();
        topics.createOrUpdate(TopicConfig.of("Second", 1, 1, 6));
        journals.latest().save();
        Path file = directory.resolve("topics.json");

        Files.writeString(file, "{\"dataVersion\":{");
        assertEquals(Set.of("First", "Second"), open().table().topics().keySet());
        Files.writeString(file, "");

        Files.writeString(directory.resolve("topics.json.bak"), "");
        assertFalse(open().wasComplete());
    }

    @Test
    void doesNotTakeAFileForDamagedThatItMayNotRead() throws IOException {
        TopicConfigs topics = open();
        topics.createOrUpdate(TopicConfig.of("A", 4, 4, 6));
        topics.createOrUpdate(TopicConfig.of("B", 4, 4, 6));
        Path file = directory.resolve("topics.json");
        journals.close();
        RefusingFiles files =
                new RefusingFiles() {
                    @Override
                    public StoreFile openToRead(Path path) throws IOException {
                        if (path.equals(file)) {
                            throw new AccessDeniedException(path.toString());
                        }
                        return super.openToRead(path);
                    }
                };
        journals = new JournalFixture(directory, files);

        MqException problem = assertThrows(MqException.class, this::open);
        journals.close();
        journals = new JournalFixture(directory);

        assertTrue(problem.getMessage().contains("may not read"), problem.getMessage());
        assertTrue(open().find("B").isPresent(), "the file is where it was");
    }

    @Test
    void aChangeThatCannotBeWrittenDidNotHappen() {
        TopicConfigs topics = open();
        topics.createOrUpdate(TopicConfig.of("T", 1, 1, 6));
        journals.close();

        assertThrows(
                RequestRefused.class, () -> topics.createOrUpdate(TopicConfig.of("U", 1, 1, 6)));

        assertTrue(topics.find("U").isEmpty());
        assertEquals(1, topics.version().counter());
    }

    @Test
    void tellsListenersWhatChanged() {
        TopicConfigs topics = open();
        List<String> heard = new ArrayList<>();
        topics.addListener(
                new TopicChangeListener() {
                    @Override
                    public void onChanged(List<TopicConfig> changed) {
                        changed.forEach(topic -> heard.add("+" + topic.topicName()));
                    }

                    @Override
                    public void onDeleted(String topic) {
                        heard.add("-" + topic);
                    }
                });

        topics.createOrUpdateAll(
                List.of(TopicConfig.of("A", 1, 1, 6), TopicConfig.of("B", 1, 1, 6)));
        assertFalse(topics.createIfAbsent(TopicConfig.of("A", 9, 9, 6)));
        topics.deleteAll(List.of("A"));

        assertEquals(List.of("+A", "+B", "-A"), heard);
    }
}
