package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user may see and change of its own account. */
@Live
class OwnAccountTest {
    private static final String NEXT = "the-next-passw0rd";

    private static ConsoleCluster cluster;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = ConsoleCluster.guarded(home);
        cluster.startBroker("broker-b");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void itSeesItsOwnRulesAndNobodyElses() {
        team("other");
        Http own = cluster.http().signedIn(team("pay"));

        assertTrue(own.text("/users/pay?action=pub&resource=Topic:pay-a").contains("rulings"));
        assertTrue(own.text("/api/v1/users/pay").contains("Topic:pay-*"));
        for (String path :
                List.of("/users", "/users/other", "/users/other/access?resource=Topic:a")) {
            assertEquals(403, own.get("/api/v1" + path).statusCode(), path);
        }
        for (String change :
                List.of(
                        "pay type=super",
                        "pay/rules resource=*&actions=All",
                        "other rotation=start&password=" + NEXT)) {
            String[] parts = change.split(" ", 2);
            assertEquals(403, own.post("/api/v1/users/" + parts[0], parts[1]).statusCode(), change);
        }
    }

    @Test
    void itRotatesItsPasswordAndTheOldOneCannotWinItBack() {
        Credentials first = team("ship");
        Http old = cluster.http().as(first);
        String path = "/api/v1/users/ship";
        assertEquals(400, old.post(path, "rotation=start&password=******").statusCode());

        old.json(path, "rotation=start&password=" + NEXT);

        assertEquals(
                403, old.post(path, "rotation=start&password=" + first.secretKey()).statusCode());
        assertEquals(403, old.post(path, "rotation=start&password=" + NEXT).statusCode());
        assertEquals(403, old.post(path, "rotation=finish").statusCode());
        cluster.http().as(new Credentials("ship", NEXT)).json(path, "rotation=finish");
        Deadline.await(() -> old.get(path).statusCode() == 401, () -> "the old password works");
    }

    @Test
    void aRotationOverrulesNoRevocationThatItsSetHasMissed() {
        Credentials gone = team("gone");
        String first = cluster.admin().cluster().master("broker-a").address();
        cluster.admin().users().delete(first, "gone");
        try (var own = AdminClient.connect(cluster.nameServers(), gone)) {
            own.users().rotate(own.cluster().master("broker-b").address(), "gone", Secret.of(NEXT));
        }

        cluster.stopBroker("broker-b");
        String second = cluster.startBroker("broker-b");

        Awaitility.await()
                .atMost(Deadline.LONG)
                .ignoreExceptions()
                .until(() -> cluster.admin().users().find(second, "gone").isEmpty());
    }

    @Test
    void aNewPasswordLeadsToTheSignIn() {
        Credentials boss = team("boss");
        cluster.http().as(ConsoleCluster.ROOT).json("/api/v1/users/boss", "type=super");
        Http browser = cluster.http().signedIn(boss);

        String next =
                browser.post("/users/boss", "password=" + NEXT)
                        .headers()
                        .firstValue("Location")
                        .orElseThrow();

        assertTrue(browser.text(next).contains("Your password was changed"), next);
    }

    @Test
    void anIdleSessionIsNoClientOfTheOldPassword() {
        cluster.http().as(team("curl")).json("/api/v1/overview");
        cluster.http()
                .as(ConsoleCluster.ROOT)
                .json("/api/v1/users/curl", "rotation=start&password=" + NEXT);
        String master = cluster.admin().cluster().master("broker-a").address();

        Deadline.await(
                () -> {
                    var told = cluster.admin().users().oldPasswordClients(master, "curl");
                    return told.watchedMillis() > 12_000
                            && told.clients().stream().allMatch(it -> it.quietMillis() > 12_000);
                },
                () -> "the console goes on signing with it");
    }

    @Test
    void theTopicOfAnotherTeamDoesNotOpen() {
        cluster.createTopic("foreign", 1);
        cluster.createTopic("ads-clicks", 1);
        Http own = cluster.http().signedIn(team("ads"));

        for (String tab : List.of("", "/settings", "/send", "/route", "/messages")) {
            assertEquals(403, own.get("/topics/foreign" + tab).statusCode(), tab);
            assertEquals(200, own.get("/topics/ads-clicks" + tab).statusCode(), tab);
        }
        assertEquals(404, own.get("/topics/ads-none").statusCode());
    }

    private static Credentials team(String name) {
        return cluster.createUser(
                name, Rule.allow(Resource.parse("Topic:" + name + "-*"), Action.values()));
    }
}
