package io.apogeemq.console;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static io.apogeemq.console.ConsoleCluster.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.http.Routes.Route;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.tls.JdkPeer;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A console on every address, for a cluster with access control. */
@Live
class SignInTest {
    private static final String CONTENT = "s3cr3t-c0ntent";
    private static final String TOPIC = "hidden-orders";
    private static final String GROUP = "hidden-billing";

    private static ConsoleCluster cluster;
    private static Console exposed;
    private static Http nobody;
    private static Http root;
    private static String messageId;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = ConsoleCluster.guarded(home);
        exposed = cluster.startConsole(new ConsoleConfig("0.0.0.0", 0, Set.of(), false));
        nobody = new Http(exposed.url().replace("localhost", "127.0.0.1"));
        root = nobody.signedIn(ROOT);
        cluster.createTopic(TOPIC, 1);
        messageId =
                root.json(
                                "/api/v1/topics/"
                                        + TOPIC
                                        + "/messages?property=__LITE_TOPIC%3Dchat&keys="
                                        + CONTENT,
                                CONTENT)
                        .requireString("offsetMsgId");
        root.json("/api/v1/topics/" + TOPIC + "/messages?deliverAt=+1h", CONTENT);
        try (var consumer =
                PushConsumer.builder()
                        .connections(cluster.admin().connections())
                        .group(GROUP)
                        .subscribe(TOPIC)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(failed -> ConsumeResult.DEAD_LETTER)
                        .build()) {
            Deadline.await(
                    () -> root.get("/api/v1/dlq/" + consumer.group()).body().contains(CONTENT),
                    () -> "no dead letter");
        }
    }

    @AfterAll
    static void stop() {
        exposed.close();
        cluster.close();
    }

    @Test
    void everyRouteLeadsAStrangerToTheSignInAlsoOnLoopback() {
        List<Route> routes = routes();
        for (Http stranger :
                List.of(
                        nobody,
                        cluster.http(),
                        nobody.with(
                                "Cookie",
                                "apogee-session-"
                                        + URI.create(nobody.base()).getPort()
                                        + "="
                                        + "0".repeat(64)))) {
            for (Route route : routes) {
                HttpResponse<String> answer = call(stranger, route);

                boolean isPage =
                        route.method().equals("GET") && !route.pattern().startsWith("/api/");
                assertEquals(isPage ? 303 : 401, answer.statusCode(), route.pattern());
                assertEquals(
                        isPage,
                        answer.headers().firstValue("Location").orElse("").startsWith("/sign-in"));
            }
        }
        String form =
                nobody.text("/sign-in")
                        + nobody.text("/sign-in?lang=zh")
                        + nobody.get("/assets/none").body();
        assertFalse(form.contains(cluster.nameServers()), form);
        assertTrue(form.contains("登录"));
        assertTrue(
                nobody.get("/api/v1/topics").headers().firstValue("WWW-Authenticate").isPresent());
    }

    @Test
    void noRouteShowsAUserWithoutRightsWhatAnotherHasFetchedOrLetsItChangeAnything()
            throws IOException {
        Http guest = nobody.signedIn(cluster.createUser("guest"));
        int withContent = 0;

        for (Route route : routes()) {
            boolean isChange = route.method().equals("POST");
            if (!isChange && !route.pattern().endsWith("/events")) {
                HttpResponse<String> full = call(root, route);
                assertTrue(full.statusCode() < 400, () -> route.pattern() + full.body());
                assertFalse(full.body().contains("passw0rd"), route.pattern());
                withContent += full.body().contains(CONTENT) ? 1 : 0;
            }
            if (route.pattern().endsWith("/events")) {
                assertEquals(403, call(guest, route).statusCode());
                continue;
            }
            HttpResponse<String> answer = call(guest, route);

            assertTrue(
                    isChange ? answer.statusCode() == 403 : answer.statusCode() < 500,
                    () -> route.pattern() + " " + answer.statusCode());
            assertFalse(answer.body().contains(CONTENT), route.pattern());
            if (!isChange && !route.pattern().contains("{")) {
                assertFalse(answer.body().contains("hidden-"), route.pattern());
            }
        }

        assertTrue(withContent >= 8, withContent + " routes had content");
        assertTrue(cluster.admin().topics().findRoute("planted").isEmpty());
        assertEquals(1, root.json("/api/v1/topics/" + TOPIC).requireLong("messages"));
    }

    @Test
    void aProgramDoesWhatTheRulesOfItsUserAllow() {
        Http shop =
                nobody.as(
                        cluster.createUser(
                                "shop",
                                Rule.allow(Resource.parse("Topic:shop-*"), Action.values())));

        shop.json("/api/v1/topics", "topic=shop-cart");
        Deadline.await(
                () -> shop.get("/api/v1/topics/shop-cart").statusCode() == 200, () -> "no route");
        String id =
                shop.json("/api/v1/topics/shop-cart/messages", "hello")
                        .requireString("offsetMsgId");

        assertEquals("hello", shop.text("/api/v1/messages/" + id + "/body"));
        assertTrue(shop.text("/api/v1/messages/" + id).contains("hello"));
        assertTrue(shop.text("/api/v1/topics/shop-cart/messages").contains("hello"));
        assertEquals(403, shop.get("/api/v1/messages/" + messageId + "/body").statusCode());
        assertEquals(403, shop.post("/api/v1/topics", "topic=other").statusCode());
        shop.json("/api/v1/topics/shop-cart/delete", "confirm=shop-cart");
        Deadline.await(
                () -> cluster.admin().topics().findRoute("shop-cart").isEmpty(),
                () -> "the route stays");
    }

    @Test
    void aUserWithRightsOnOneGroupSeesItsLagAndTakesNoBrokerForDown() {
        Credentials user =
                cluster.createUser(
                        "team", Rule.allow(Resource.parse("Group:" + GROUP), Action.GET));
        Http team = nobody.as(user);

        assertTrue(team.text("/api/v1/groups/" + GROUP).contains(TOPIC));
        assertEquals(403, team.get("/api/v1/groups/other").statusCode());
        assertEquals(
                1,
                Traffic.rows(team.json("/api/v1/groups/" + GROUP + "/charts"), "samples").size(),
                "only its own visit, and nothing that was sampled for root");
        assertEquals(403, team.get("/api/v1/groups/other/charts").statusCode());
        assertEquals(403, team.get("/api/v1/topics/" + TOPIC + "/charts").statusCode());
        JsonObject overview = team.json("/api/v1/overview");
        assertEquals(List.of(), Traffic.rows(overview, "brokersDown"));
        assertFalse(overview.booleanOr("denied", false));
        Http browser = nobody.signedIn(user);
        assertFalse(browser.text("/topics").contains("No topic yet"));
        assertTrue(browser.text("/search?q=" + GROUP).contains("/groups/" + GROUP));
    }

    @Test
    void theSessionAndTheTailOfADisabledUserEnd() throws IOException {
        Credentials user = cluster.createUser("leaver", Rule.allow(Resource.ANY, Action.values()));
        Http session = nobody.signedIn(user);
        assertTrue(session.text("/topics").contains(TOPIC));

        try (EventStream tail = tail(session)) {
            cluster.admin().users().setEnabled(master(), "leaver", false);
            tail.awaitEnd();
        }

        assertEquals(303, session.get("/topics").statusCode());
        assertEquals(401, nobody.as(user).get("/api/v1/topics").statusCode());
    }

    @Test
    void signingOutEndsThatSessionAndItsTail() throws IOException {
        Http session = nobody.signedIn(ROOT);

        try (EventStream tail = tail(session)) {
            assertEquals(
                    403, session.post("/sign-out", "", "Origin", "http://other.test").statusCode());
            assertTrue(cookie(session.post("/sign-out", "")).contains("Max-Age=0"));
            tail.awaitEnd();
        }

        assertEquals(303, session.get("/").statusCode());
        root.text("/");
    }

    @Test
    void theCookieIsSecureOverTls() throws IOException {
        String form = "name=root&password=" + ROOT.secretKey();
        try (Socket socket = JdkPeer.connect(URI.create(nobody.base()).getPort())) {
            String head =
                    "POST /sign-in HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                            + form.length();
            socket.getOutputStream()
                    .write((head + "\r\n\r\n" + form).getBytes(StandardCharsets.UTF_8));

            String answer =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertTrue(answer.contains("; HttpOnly; SameSite=Lax; Secure\r\n"), answer);
        }
    }

    @Test
    void theCookieIsHiddenFromScriptsAndOtherSitesAndTheFormLeadsNowhereElse() {
        assertTrue(
                cookie(nobody.signIn(ROOT))
                        .matches("[\\w-]+=\\p{XDigit}{64}; Path=/; HttpOnly; SameSite=Lax"));
        assertTrue(
                cookie(nobody.signIn(ROOT, "Origin", nobody.base().replace("http", "https")))
                        .endsWith("; Secure"));

        Map.of(
                        "/topics?q=a",
                        "/topics?q=a",
                        "//other.test",
                        "/",
                        "/\\other.test",
                        "/",
                        "/\t/other.test",
                        "/",
                        "https://other.test",
                        "/")
                .forEach(
                        (next, expected) -> {
                            String form =
                                    "name=root&password="
                                            + ROOT.secretKey()
                                            + "&next="
                                            + URLEncoder.encode(next, StandardCharsets.UTF_8);
                            assertEquals(
                                    expected,
                                    nobody.post("/sign-in", form)
                                            .headers()
                                            .firstValue("Location")
                                            .orElseThrow());
                        });
    }

    @Test
    void onlyAChangeMayHaveALargeBody() {
        String form = "next=/" + "x".repeat(1 << 20);

        for (Http visitor : List.of(nobody, root)) {
            HttpResponse<String> answer = visitor.post("/sign-in", form);
            assertEquals(413, answer.statusCode());
            assertTrue(answer.body().length() < 64 << 10);
        }
        assertEquals(413, root.post("/sign%2Din", form).statusCode());
        for (String page : List.of("/topics", "/api/v1/topics")) {
            assertEquals(413, root.getWithBody(page, form).statusCode());
        }
        root.json("/api/v1/topics/" + TOPIC + "/messages?deliverAt=+2h", form);
    }

    @Test
    void aGuesserIsSlowedDownAndTheRealUserAtItsAddressStillSignsIn() {
        Credentials real = cluster.createUser("guessed-at");
        var wrong = new Credentials(real.accessKey(), "wr0ng-guess");
        try (Console own = cluster.startConsole(ConsoleConfig.onLoopback(0))) {
            var http = new Http(own.url());
            Http session = http.signedIn(real);
            HttpResponse<String> first = http.signIn(wrong);
            assertEquals(401, first.statusCode());
            assertFalse(
                    first.body().contains("wr0ng")
                            || first.headers().firstValue("Set-Cookie").isPresent());
            for (int i = 1; i < 10; i++) {
                assertEquals(401, http.as(wrong).get("/api/v1/topics").statusCode());
            }

            long began = System.nanoTime();
            assertEquals(401, http.signIn(wrong).statusCode());
            assertEquals(401, http.as(wrong).get("/api/v1/topics").statusCode());
            http.as(real).text("/api/v1/openapi.json");

            assertTrue(System.nanoTime() - began >= Duration.ofSeconds(1).toNanos());
            http.signedIn(real).text("/api/v1/openapi.json");
            session.text("/api/v1/openapi.json");
        }
    }

    @Test
    void guessersWhoWaitHoldNoThreadAndLoseTheirPlacesWhenTheyLeave() throws IOException {
        try (Console own = cluster.startConsole(ConsoleConfig.onLoopback(0))) {
            var http = new Http(own.url());
            Http session = http.signedIn(ROOT);
            for (int i = 0; i < 10; i++) {
                http.post("/sign-in", "name=root");
            }
            String guess =
                    "POST /sign-in HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\nname=root";
            List<Socket> guessers = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                guessers.add(new Socket("127.0.0.1", URI.create(own.url()).getPort()));
                guessers.get(i).getOutputStream().write(guess.getBytes(StandardCharsets.UTF_8));
            }

            session.text("/topics");
            int answered = 0;
            for (Socket guesser : guessers) {
                answered += guesser.getInputStream().available() > 0 ? 1 : 0;
                guesser.close();
            }

            assertTrue(answered < 100, answered + " guesses were answered");
            long start = System.nanoTime();
            assertEquals(401, http.post("/sign-in", "name=root").statusCode());
            assertFasterThan(Duration.ofSeconds(45), Duration.ofNanos(System.nanoTime() - start));
        }
    }

    @Test
    void showsUsersWithTheirRulesAndNamesTheRuleThatDecides() {
        cluster.createUser(
                "<b>ann",
                Rule.allow(Resource.parse("Topic:a*"), Action.PUB),
                Rule.deny(Resource.parse("Topic:ab"), Action.PUB));
        String user = "/users/%3Cb%3Eann";

        JsonObject ruling =
                Traffic.rows(
                                root.json(
                                        "/api/v1" + user + "/access?action=pub&resource=Topic:ab"),
                                "brokers")
                        .get(0);

        assertFalse(ruling.booleanOr("allowed", true));
        assertEquals("Deny Pub on Topic:ab", ruling.requireString("rule"));
        assertEquals(
                List.of("Allow Pub on Topic:a*"), ruling.arrayOrEmpty("overruled").toStrings());
        for (String page : List.of("/users?lang=zh", user + "?action=pub&resource=Topic:ab")) {
            assertTrue(
                    root.text(page).contains("Topic:a*") && !root.text(page).contains("<b>"), page);
        }
        assertTrue(root.text(user + "?resource=ab").contains("is no resource"));
        assertEquals(404, root.get("/users/stranger").statusCode());
    }

    @Test
    void whileABrokerOnlyLogsTheSignInIsOptionalAndGivesNothingAway(@TempDir Path home) {
        try (var lenient = ConsoleCluster.guarded(home, "accessLogOnly=true")) {
            Http local = lenient.http();
            Http remote = local.with("X-Forwarded-For", "192.0.2.1");
            assertTrue(local.text("/topics").contains("/sign-in"));
            assertEquals(401, local.signIn(new Credentials("root", "wrong")).statusCode());
            Http session = remote.signedIn(lenient.createUser("guest"));
            assertEquals(403, session.post("/api/v1/topics", "topic=planted").statusCode());
            assertEquals(403, remote.get("/api/v1/users").statusCode());

            lenient.admin()
                    .cluster()
                    .updateBrokerConfig(
                            lenient.admin().cluster().masters().get(0).address(),
                            Map.of("accessLogOnly", "false"));

            Deadline.await(
                    () -> local.get("/topics").statusCode() == 303, () -> "no sign-in is needed");
        }
    }

    private static EventStream tail(Http session) throws IOException {
        return new EventStream(
                session.base() + "/api/v1/topics/" + TOPIC + "/tail/events",
                session.always().toArray(String[]::new));
    }

    private static String cookie(HttpResponse<String> answer) {
        return answer.headers().firstValue("Set-Cookie").orElseThrow();
    }

    private static String master() {
        return cluster.admin().cluster().masters().get(0).address();
    }

    /** All but the sign-in itself and the files that it needs. */
    private static List<Route> routes() {
        try (Console idle =
                Console.start(ConsoleConfig.onLoopback(0), "127.0.0.1:" + TestPorts.next())) {
            return idle.site().routes().stream()
                    .filter(it -> !it.pattern().matches("/sign-(in|out)|/assets/.*"))
                    .toList();
        }
    }

    /** With inputs that would succeed for a user who may do everything. */
    private static HttpResponse<String> call(Http http, Route route) {
        String page = route.pattern().replace("/api/v1", "");
        String path =
                route.pattern()
                        .replace("{topic}", TOPIC)
                        .replace("{group}", GROUP)
                        .replace("{broker}", "broker-a")
                        .replace("{user}", "root")
                        .replace("{name}", "chat")
                        .replace("{id}", messageId);
        String queue = "brokerName=broker-a&queueId=0&topic=" + TOPIC;
        if (route.method().equals("GET")) {
            return http.get(
                    path
                            + switch (page) {
                                case "/groups/{group}/reset" -> "?to=earliest&topic=" + TOPIC;
                                case "/groups/{group}/skip" -> "?" + queue;
                                case "/users/{user}/access" -> "?resource=Topic:a";
                                case "/messages", "/dlq" -> "?id=" + messageId;
                                default -> "";
                            });
        }
        return http.post(
                path,
                switch (page) {
                    case "/topics" -> "topic=planted";
                    case "/topics/{topic}/delete" -> "confirm=" + TOPIC;
                    case "/topics/{topic}/send", "/topics/{topic}/messages" -> "body=planted";
                    case "/groups/{group}/reset" -> "plan=broker-a:0:0&topic=" + TOPIC;
                    case "/topics/{topic}/settings" -> "writable=false";
                    case "/groups" -> "group=planted";
                    case "/brokers/{broker}/settings" -> "key=deleteWhen&value=05";
                    case "/groups/{group}/settings" -> "retryMaxTimes=1";
                    case "/groups/{group}/delete" -> "confirm=" + GROUP;
                    case "/groups/{group}/skip" -> "offset=0&" + queue;
                    case "/groups/{group}/pause" -> "topic=" + TOPIC;
                    case "/users" -> "user=planted&password=planted-password";
                    case "/users/{user}" -> "enabled=false";
                    case "/users/{user}/delete" -> "confirm=root";
                    case "/users/{user}/rules" -> "resource=Topic:a&actions=Pub";
                    case "/users/{user}/rules/delete" -> "resource=Topic:a";
                    case "/dlq/{group}/redrives", "/dlq/{group}/dismiss" -> "all=true";
                    case "/timers/recall" -> "recallHandle=" + recallHandle();
                    case "/transactions/resume" -> "offsetMsgId=" + messageId;
                    case "/copy-jobs/stop", "/copy-jobs/release" -> "brokerName=broker-a&name=job";
                    default -> "";
                });
    }

    private static String recallHandle() {
        JsonObject timers = Traffic.rows(root.json("/api/v1/timers"), "brokers").get(0);
        return URLEncoder.encode(
                Traffic.column(timers, "timers", "recallHandle").get(0), StandardCharsets.UTF_8);
    }

    @Test
    void theRightToDeleteAGroupCoversItsDeadLetters() {
        Http team =
                nobody.as(
                        cluster.createUser(
                                "crew",
                                Rule.allow(Resource.parse("Group:crew-*"), Action.values())));
        team.json("/api/v1/groups", "group=crew-billing");
        cluster.createTopic("%DLQ%crew-billing", 1);

        team.json("/api/v1/groups/crew-billing/delete", "confirm=crew-billing&dropUnconsumed=true");

        Deadline.await(
                () -> cluster.admin().topics().findRoute("%DLQ%crew-billing").isEmpty(),
                () -> "the dead letters stay");
    }
}
