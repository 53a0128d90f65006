package io.apogeemq.console.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonValue;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class BrokerPagesTest {
    private static ConsoleCluster cluster;
    private static Http http;
    private static String slave;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster =
                new ConsoleCluster(
                        home,
                        "flushDiskType=SYNC_FLUSH",
                        "maxMessageSize=4096k",
                        "fileReservedTime=3d");
        slave = cluster.startBroker("s", "brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE");
        http = cluster.http();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void marksTheSettingsThatDoNotMeanTheDefault() {
        JsonObject settings = http.json("/api/v1/brokers/broker-a/settings?changed=true");

        Map<String, JsonObject> changed =
                settings.requireObject("changed").toMap(JsonValue::asString, JsonValue::asObject);
        assertEquals(
                Set.of(
                        "bindAddress",
                        "flushDiskType",
                        "listenPort",
                        "mappedFileSizeCommitLog",
                        "namesrvAddr"),
                changed.keySet().stream()
                        .filter(it -> !changed.get(it).booleanOr("derived", true))
                        .collect(Collectors.toSet()));
        assertEquals("not set", changed.get("flushDiskType").requireString("defaultValue"));
        assertFalse(settings.requireObject("values").has("maxMessageSize"));
        String page = http.text("/brokers/broker-a/settings");
        assertTrue(page.contains("Default: not set") && page.contains("maxMessageSize"), page);
    }

    @Test
    void aChangeNamesTheSlaveThatHasMissedIt(@TempDir Path home) {
        try (var pair = new ConsoleCluster(home)) {
            String address =
                    pair.startBroker("s", "brokerName=broker-a", "brokerId=1", "brokerRole=SLAVE");
            Deadline.awaitServers(
                    () -> pair.http().text("/api/v1/brokers").contains(address),
                    () -> "the console lacks the slave");
            pair.stopBroker("s");
            Deadline.awaitServers(
                    () -> pair.admin().cluster().brokers().size() == 1,
                    () -> "the slave is registered");

            JsonObject outcome =
                    pair.http()
                            .json("/api/v1/brokers/broker-a/settings", "key=deleteWhen&value=05");

            assertEquals(
                    List.of("broker 'broker-a' at " + address + " does not answer"),
                    outcome.arrayOrEmpty("problems").toStrings());
        }
    }

    @Test
    void everyRowOfTheStatusIsInAGroupOfItsSubject() {
        for (String address : List.of("", slave)) {
            JsonObject status = http.json("/api/v1/brokers/broker-a/status?address=" + address);

            Map<String, List<String>> groups = new HashMap<>();
            Traffic.rows(status, "groups")
                    .forEach(
                            it ->
                                    groups.put(
                                            it.requireString("name"),
                                            it.arrayOrEmpty("keys").toStrings()));
            assertEquals(
                    address.isEmpty() ? "master" : "slave",
                    status.requireObject("member").requireString("role"));
            assertEquals(null, groups.get("other"));
            assertTrue(groups.get("disk").contains("commitLogDiskRatio"));
            assertTrue(groups.get("replication").contains("apogee.haRole"));
        }
        assertTrue(http.text("/brokers/broker-a/status").contains("<h2>Thread pools</h2>"));
    }
}
