package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves and drains of a topic whose history is in the archive. */
@Live
@GateOnly
class ArchivedGrowthTest {
    @TempDir Path directory;
    private GrowingCluster cluster;

    @BeforeEach
    void start() throws IOException {
        Path archive = Files.createDirectory(directory.resolve("archive"));
        cluster = new GrowingCluster(directory);
        cluster.startWith(
                "a",
                "archiveLocation=" + archive,
                "archiveMaxDelay=0",
                "fileReservedTime=0",
                "cleanResourceInterval=100");
        cluster.startWith("b", "archiveLocation=" + archive);
        cluster.start("bare");
        cluster.admin()
                .topics()
                .update(cluster.master("a"), TopicConfig.of("Orders", 2, 2, 6), "+retention=400d");
        cluster.consume("G", "Orders");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Nightly
    void aMoveTakesTheArchivedMessagesAlong() {
        cluster.send("Orders", 20);
        cluster.consume("G", "Orders");
        List<String> unread = cluster.send("Orders", 5);
        List<String> history = cluster.history("Orders");
        deleteFirstLogFile();

        cluster.assertRefused("topicMove -t Orders --to bare", "has no archive");
        cluster.run("topicMove -t Orders --stop");
        cluster.run("topicMove -t Orders --to b --finish");

        assertEquals("b:RW-:2/2", cluster.route("Orders"));
        assertEquals(history, cluster.history("Orders"));
        assertEquals(unread, cluster.consume("G", "Orders"));
    }

    @Test
    void aDrainLeavesALongRetentionBehindOnlyWhenToldTo() {
        cluster.send("Orders", 3);
        cluster.consume("G", "Orders");

        cluster.assertRefused(
                "brokerDrain -b a --to b", "only 'a' serves 6 messages of topic 'Orders'");
        assertEquals(List.of(), cluster.plans("a"));

        String done = cluster.run("brokerDrain -b a --to b --leaveArchived");
        assertTrue(done.contains("keeps 6 messages of topic 'Orders'"), done);
    }

    private void deleteFirstLogFile() {
        cluster.createTopic("a", "Filler", 1);
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < 15; i++) {
                byte[] body = new byte[90_000];
                new Random(i).nextBytes(body);
                producer.send(Message.of("Filler", body));
            }
        }
        Deadline.await(
                () -> {
                    cluster.admin().cluster().deleteExpiredLog(cluster.master("a"));
                    return cluster.admin().topics().stats("Filler").offsetTable().values().stream()
                            .anyMatch(it -> it.minOffset() > 0);
                },
                () -> "the first log file stays");
    }
}
