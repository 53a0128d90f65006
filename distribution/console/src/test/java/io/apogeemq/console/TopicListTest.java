package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class TopicListTest {
    @Test
    void topicsShowTheirRetentionAndCountReplicaSets(@TempDir Path home) {
        try (var cluster = new ConsoleCluster(home, "fileReservedTime=48")) {
            cluster.operate("updateTopic -c DefaultCluster -t brief -a +retention=6h");
            cluster.createTopic("usual", 1);
            Http http = cluster.http();

            for (String page : List.of("/topics?q=", "/topics/")) {
                assertHas(http.text(page + "brief"), ">6 h<");
                assertHas(http.text(page + "usual"), ">2 d<");
            }
            assertHas(http.text("/topics"), ">Replica sets</th>");
        }
    }

    private static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
