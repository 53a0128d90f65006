package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A console that has not heard from a broker yet. */
@Live
class StartingClusterTest {
    @TempDir Path home;

    @Test
    void showsNothingOfAClusterWithAccessControl() {
        try (var cluster = ConsoleCluster.guarded(home)) {
            cluster.stopBroker("broker-a");
            Http http = cluster.http();

            for (String path : List.of("/", "/servers", "/api/v1/topics", "/sign-in")) {
                var answer = http.get(path);
                assertEquals(503, answer.statusCode(), path);
                assertFalse(answer.body().contains(cluster.nameServers()), answer::body);
            }

            cluster.startBroker("broker-a");
            Deadline.awaitServers(
                    () -> http.get("/api/v1/topics").statusCode() == 401,
                    () -> "the console asks for no sign-in");
        }
    }

    @Test
    void showsWhatAnOpenClusterLacks() {
        try (var cluster = new ConsoleCluster(home)) {
            cluster.stopBroker("broker-a");

            assertEquals(200, cluster.http().get("/").statusCode());
        }
    }
}
