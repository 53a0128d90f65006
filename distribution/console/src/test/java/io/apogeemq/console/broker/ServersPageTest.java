package io.apogeemq.console.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.console.Http;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class ServersPageTest {
    @TempDir Path home;

    @Test
    @GateOnly
    void showsWhoAnswersWhoLeadsAndWhoDisagrees() {
        try (var servers = new ControlledCluster(home)) {
            Http http = new Http(servers.console().url());
            JsonObject all =
                    await(
                            http,
                            now ->
                                    rows(group(now), "replicaSets").stream()
                                                    .anyMatch(
                                                            it -> rows(it, "replicas").size() == 2)
                                            && leaders(now).size() == 1
                                            && rows(now, "nameServers").get(0).longOr("brokers", 0)
                                                    == 2);

            List<JsonObject> nameServers = rows(all, "nameServers");
            assertEquals(0, nameServers.get(0).arrayOrEmpty("missingBrokers").size());
            assertEquals(2, nameServers.get(1).arrayOrEmpty("missingBrokers").size());
            assertTrue(
                    nameServers
                            .get(1)
                            .arrayOrEmpty("missingTopics")
                            .toStrings()
                            .contains("broker-a"));
            assertEquals(3, rows(group(all), "controllers").size());
            JsonObject set = rows(group(all), "replicaSets").get(0);
            assertEquals(
                    List.of(nameServers.get(1).requireString("address")),
                    set.arrayOrEmpty("disagreeing").toStrings());
            assertEquals(
                    "Connection refused",
                    nameServers.get(2).requireString("problem").split(":", -1)[0]);
            assertTrue(http.text("/servers").contains("Lacks brokers"));
            JsonObject changed =
                    servers.cluster()
                            .http()
                            .json("/api/v1/brokers/broker-a/settings")
                            .requireObject("changed");
            assertTrue(changed.has("controllerAddr"));
            assertFalse(
                    changed.has("brokerRole"), "the controllers have chosen it, not an operator");
            assertTrue(http.text("/servers?lang=zh").contains("不一致"));

            JsonObject leader = leaders(all).get(0);
            servers.stopController(leader.requireString("address"));
            await(
                    http,
                    now ->
                            leaders(now).stream()
                                    .anyMatch(
                                            it ->
                                                    it.requireLong("term")
                                                            > leader.requireLong("term")));
            assertTrue(
                    rows(group(http.json("/api/v1/servers")), "controllers").stream()
                            .anyMatch(it -> it.has("problem")));

            servers.stopBrokers();
            await(http, now -> rows(now, "lostReplicaSets").size() == 1);
            assertEquals(3, rows(group(http.json("/api/v1/servers")), "controllers").size());
            assertTrue(http.text("/servers?lang=en").contains("Replica sets without a broker"));
        }
    }

    @Test
    @GateOnly
    void controllersAreOneGroupWhicheverOfThemBrokersName() {
        try (var servers = new ControlledCluster(home)) {
            servers.startBrokerOfThirdController();
            Http http = new Http(servers.console().url());

            JsonObject all =
                    await(http, now -> rows(now, "nameServers").get(0).longOr("brokers", 0) == 3);

            assertEquals(1, rows(all, "controllerGroups").size());
            assertEquals(3, rows(group(all), "controllers").size());
        }
    }

    private static JsonObject await(Http http, Predicate<JsonObject> isShown) {
        var last = new AtomicReference<JsonObject>();
        Deadline.await(
                Duration.ofMillis(200),
                () -> {
                    JsonObject all = http.json("/api/v1/servers");
                    last.set(all);
                    return !rows(all, "controllerGroups").isEmpty() && isShown.test(all);
                },
                () -> http.text("/api/v1/servers"));
        return last.get();
    }

    private static JsonObject group(JsonObject all) {
        return rows(all, "controllerGroups").get(0);
    }

    private static List<JsonObject> leaders(JsonObject all) {
        return rows(group(all), "controllers").stream()
                .filter(it -> it.booleanOr("leader", false))
                .toList();
    }

    private static List<JsonObject> rows(JsonObject object, String name) {
        return Traffic.rows(object, name);
    }
}
