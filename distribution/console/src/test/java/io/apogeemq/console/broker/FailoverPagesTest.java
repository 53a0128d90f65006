package io.apogeemq.console.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class FailoverPagesTest {
    @Test
    void aDeadMasterIsAFormerMasterOnceAnotherHasTakenOver(@TempDir Path home) {
        try (var cluster = new ConsoleCluster(home)) {
            String slave =
                    cluster.startBroker(
                            "s", "brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE");
            Http http = cluster.http();
            awaitRoles(http, "master", "slave");
            Deadline.await(
                    () -> http.text("/brokers").contains("In sync"), () -> http.text("/brokers"));

            cluster.stopBroker("broker-a");
            awaitRoles(http, "slave", "master");
            cluster.admin()
                    .cluster()
                    .updateBrokerConfig(
                            slave, Map.of("brokerRole", "ASYNC_MASTER", "brokerId", "0"));

            awaitRoles(http, "master", "former-master");
            for (String page : List.of("/brokers", "/brokers/broker-a")) {
                assertEquals(
                        1,
                        Pattern.compile(">\\s*Master\\s*<small")
                                .matcher(http.text(page))
                                .results()
                                .count());
                assertTrue(http.text(page).contains("Former master"), page);
            }
        }
    }

    private static void awaitRoles(Http http, String... roles) {
        String path = "/api/v1/brokers/broker-a";
        Deadline.await(
                () -> Traffic.column(http.json(path), "members", "role").equals(List.of(roles)),
                () -> http.text(path));
    }
}
