package io.apogeemq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnusedGroupsTest {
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

    private final ManualClock clock = new ManualClock();

    @Test
    void removesUnusedGroupsAndTheirRetryTopicsWithoutMessages() {
        StateJournal journal = journals.restart();
        GroupConfigs groups = GroupConfigs.open(journal, () -> true, clock);
        TopicConfigs topics = TopicConfigs.open(journal, clock);
        UnusedGroups unused =
                new UnusedGroups(
                        groups,
                        new ConsumerGroups(Duration.ofMinutes(2), clock, group -> {}),
                        topics,
                        group -> {},
                        (topic, queueId) -> topic.equals("%RETRY%failing"));
        for (String group : List.of("idle", "failing")) {
            groups.findOrCreate(group);
            topics.createOrUpdate(
                    TopicConfig.of("%RETRY%" + group, 1, 1, QueuePermission.READ_WRITE));
        }
        topics.createOrUpdate(TopicConfig.of("T", 1, 1, QueuePermission.READ_WRITE));

        unused.clean();
        assertEquals(3, topics.size());

        clock.advance(GroupConfigs.UNUSED_TIME);
        unused.clean();
        assertNull(groups.findOrNull("idle"));
        assertEquals(Set.of("%RETRY%failing", "T"), topics.table().topics().keySet());
    }
}
