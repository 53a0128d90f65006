package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.console.broker.ControlledCluster;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Photographs every page of a busy cluster with broken groups into {@code target/screenshots}: light, dark, in Chinese
 * and narrow. {@code -Dconsole.screenshots=SECONDS} is how long the charts fill before, and {@code
 * -Dconsole.pages=REGEX} chooses pictures by name.
 */
@EnabledIfSystemProperty(named = "console.screenshots", matches = "\\d+")
@Live
@GateOnly
class ConsoleScreenshotsTest {
    private static final Path FOLDER = Path.of("target", "screenshots");

    private final List<String> faults = new ArrayList<>();

    @AfterEach
    void everyPageFitsItsWindow() {
        assertEquals(List.of(), faults);
    }

    @Test
    void everyPageRendersWithoutAnError(@TempDir Path home) throws Exception {
        try (var browser = new Browser();
                var cluster = new ConsoleCluster(home, "traceTopicEnable=true")) {
            cluster.startBroker("broker-b", "traceTopicEnable=true");
            for (String name : new String[] {"broker-a", "broker-b"}) {
                cluster.startBroker(
                        name + "-s", "brokerName=" + name, "brokerId=1", "brokerRole=SLAVE");
            }
            try (var shop = new Shop(cluster)) {
                cluster.console().wake();
                Instant end = Instant.now().plusSeconds(Long.getLong("console.screenshots"));
                String id = shop.tradeUntil(() -> Instant.now().isAfter(end));
                var isDone = new AtomicBoolean();
                var more = CompletableFuture.runAsync(() -> shop.tradeUntil(isDone::get));
                try {
                    pages(cluster.console(), id, redriveSlowly(cluster))
                            .forEach((name, path) -> photograph(browser, cluster, name, path));
                } finally {
                    isDone.set(true);
                    more.get(1, TimeUnit.MINUTES);
                }
            }
        }
    }

    @Test
    void thePagesOfAClusterWithAccessControlRenderToo(@TempDir Path home) {
        try (var browser = new Browser();
                var cluster = ConsoleCluster.guarded(home)) {
            cluster.createUser("legacy-etl");
            cluster.startBroker("broker-b");
            cluster.createTopic("orders", 4);
            cluster.createUser(
                    "grafana", Rule.allow(Resource.parse("Cluster:*"), Action.GET, Action.LIST));
            Credentials billing =
                    cluster.createUser(
                            "billing",
                            Rule.allow(Resource.parse("Topic:order*"), Action.SUB, Action.GET),
                            Rule.deny(Resource.parse("Topic:order-timeouts"), Action.SUB),
                            Rule.allow(Resource.parse("Group:billing"), Action.SUB, Action.GET));
            photograph(browser, cluster, "sign-in", "/sign-in");

            signIn(browser, cluster, ConsoleCluster.ROOT);
            photograph(browser, cluster, "users", "/users");
            photograph(
                    browser,
                    cluster,
                    "user",
                    "/users/billing?action=sub&resource=Topic:order-timeouts");

            cluster.createTopic("wages", 1);
            try (var traffic =
                            new Traffic(
                                    cluster.admin(), cluster.nameServers(), ConsoleCluster.ROOT);
                    PushConsumer member =
                            traffic.consumer("billing", "orders")
                                    .listener(any -> ConsumeResult.SUCCESS)
                                    .build()) {
                IntStream.range(0, 24).forEach(it -> traffic.send("orders", "order-" + it));
                traffic.consumeAll("audit", "orders");
                signIn(browser, cluster, billing);
                photograph(browser, cluster, "limited-overview", "/");
                photograph(browser, cluster, "limited-topics", "/topics");
                photograph(browser, cluster, "limited-consumers", "/topics/orders/consumers");
                photograph(browser, cluster, "limited-group", "/groups/" + member.group());
                photograph(
                        browser,
                        cluster,
                        "limited-queue",
                        "/topics/orders/messages?queue=broker-a/0");
            }
        }
    }

    @Test
    void thePagesOfServersThatDisagreeRenderToo(@TempDir Path home) {
        try (var browser = new Browser();
                var servers = new ControlledCluster(home)) {
            photograph(browser, servers.console(), "servers", "/servers");
            photograph(browser, servers.cluster(), "servers-status", "/brokers/broker-a/status");
            photograph(
                    browser,
                    servers.cluster(),
                    "servers-settings",
                    "/brokers/broker-a/settings?changed=true");
        }
    }

    private static void signIn(Browser browser, ConsoleCluster cluster, Credentials user) {
        browser.open(cluster.console().url() + "/sign-in");
        browser.type("[name=name]", user.accessKey());
        browser.type("[name=password]", user.secretKey(), Keys.ENTER);
        browser.awaitText("#user", user.accessKey());
    }

    /** Returns the id of a dead letter. */
    private static String redriveSlowly(ConsoleCluster cluster) {
        Http http = cluster.http();
        String letters = "/api/v1/topics/%25DLQ%25billing/messages";
        Deadline.await(() -> http.get(letters).body().contains("msgId"), () -> "no dead letter");
        http.json("/api/v1/dlq/billing/redrives", "all=true&rate=1");
        return Traffic.column(http.json(letters), "messages", "offsetMsgId").get(0);
    }

    private static Map<String, String> pages(Console console, String messageId, String letterId) {
        Map<String, String> pages = new LinkedHashMap<>();
        pages.put("tail", "/topics/orders/tail");
        pages.put("message", "/messages/" + messageId + "?topic=orders");
        pages.put("message-dead", "/messages/" + letterId);
        pages.put("messages-found", "/messages?id=" + messageId);
        pages.put("dlq-found", "/dlq?id=" + letterId);
        pages.put("groups-preview", "/groups/warehouse-export/reset?topic=orders&to=latest");
        pages.put("search", "/search?q=order");
        List<String> paths =
                new ArrayList<>(
                        Pages.of(
                                console,
                                Map.of(
                                        "topic",
                                        "orders",
                                        "group",
                                        "billing",
                                        "broker",
                                        "broker-a",
                                        "id",
                                        messageId)));
        paths.removeIf(path -> path.matches("/|/search|/messages/.*|.*/(tail|explanation)"));
        for (String group :
                List.of(
                        "mailer",
                        "fraud-check",
                        "label-printer",
                        "label-printer/skip?topic=shipments&brokerName=broker-a&queueId=0",
                        "warehouse-export/charts",
                        "loyalty/members")) {
            paths.add("/groups/" + group);
        }
        paths.add("/topics/unknown");
        paths.forEach(path -> pages.put(path.replaceAll("^/|\\?.*", "").replace('/', '-'), path));
        pages.put("overview", "/?minutes=15"); // last, when its charts are full
        return pages;
    }

    private void photograph(Browser browser, ConsoleCluster cluster, String page, String path) {
        photograph(browser, cluster.console(), page, path);
    }

    private void photograph(Browser browser, Console console, String page, String path) {
        for (String look : new String[] {"light", "dark", "zh", "narrow"}) {
            String name = page + "-" + look;
            if (!name.matches(System.getProperty("console.pages", ".*"))) {
                continue;
            }
            browser.preferDark(look.equals("dark"));
            int width = look.equals("narrow") ? 390 : 1360;
            browser.resize(width, 900);
            String language =
                    (path.contains("?") ? "&" : "?") + "lang=" + (look.equals("zh") ? "zh" : "en");
            browser.open(console.url() + path + language);
            browser.await("#verdict[data-live='1'], .htmx-request", List::isEmpty);
            if (page.equals("tail")) {
                browser.await("tbody tr", rows -> !rows.isEmpty());
            }
            browser.resize(width, browser.pageHeight());
            browser.screenshot(FOLDER.resolve(name + ".png"));
            browser.layoutFaults().forEach(fault -> faults.add(name + ": " + fault));
            if (!browser.texts("main [data-open]:enabled").isEmpty() && look.equals("light")) {
                browser.resize(width, 900);
                browser.click("main [data-open]:enabled");
                browser.screenshot(FOLDER.resolve(name + "-dialog.png"));
            }
            browser.assertNoErrors();
        }
    }
}
