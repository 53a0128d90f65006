package io.apogeemq.broker.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.state.JournalFixture;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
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

    /** Only a new group becomes orderly, and the topic may turn out to be a FIFO topic. */
    @Test
    void aGroupStaysNewWhileItsConsumersWaitForTheirTopic() {
        StateJournal journal = journals.restart();
        GroupConfigs groups = GroupConfigs.open(journal, () -> true, clock);
        TopicConfigs topics = TopicConfigs.open(journal, clock);
        var consumers = new ConsumerGroups(Duration.ofMinutes(2), clock, group -> {});
        var unused =
                new UnusedGroups(groups, consumers, topics, group -> {}, (topic, queueId) -> false);
        groups.findOrCreate("popping");
        groups.findOrCreate("pulling");
        consumers.join(
                new FakeConnection().client("c1"), reader("popping", ConsumeType.CONSUME_POP), 0);
        consumers.join(
                new FakeConnection().client("c2"),
                reader("pulling", ConsumeType.CONSUME_PASSIVELY),
                0);

        clock.advance(GroupConfigs.UNUSED_TIME);
        unused.clean();

        assertTrue(groups.isNew("popping"));
        assertFalse(groups.isNew("pulling"));

        topics.createOrUpdate(TopicConfig.of("T", 1, 1, QueuePermission.READ_WRITE));
        unused.clean();

        assertFalse(groups.isNew("popping"));
        assertTrue(groups.names().containsAll(Set.of("popping", "pulling")));
    }

    private static ConsumerData reader(String group, ConsumeType type) {
        return new ConsumerData(
                group,
                type,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                List.of(
                        new SubscriptionData(
                                "T", "*", SubscriptionData.TAG, 1, Set.of(), Set.of(), false)),
                false);
    }
}
