package io.apogeemq.console.group;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic is on two brokers, and its group on one. */
@Live
class MissingGroupPagesTest {
    @Test
    void everyPageCountsTheWholeRoute(@TempDir Path home) {
        try (var cluster = new ConsoleCluster(home);
                var traffic = new Traffic(cluster)) {
            String first = cluster.admin().cluster().masters().get(0).address();
            String second = cluster.startBroker("broker-b", "autoCreateSubscriptionGroup=false");
            cluster.createTopic("orders", 1);
            IntStream.range(0, 20).forEach(i -> traffic.send("orders", "key"));
            cluster.admin().cluster().contents(first).commit("billing", "orders", 0, 10);
            cluster.admin().groups().delete(second, "billing", true);
            var api = new Http(cluster.console().url() + "/api/v1");

            for (String path : List.of("/groups/billing", "/groups", "/topics/orders/consumers")) {
                Deadline.await(
                        () ->
                                api.text(path).contains("\"lag\":10")
                                        && api.text(path).contains("missing"),
                        () -> api.text(path));
            }
            assertTrue(cluster.http().text("/groups").contains("Missing on a broker"));
        }
    }
}
