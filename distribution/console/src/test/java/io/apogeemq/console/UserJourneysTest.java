package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.message.Message;
import io.apogeemq.console.frame.Link;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Rectangle;

/** The frame, the overview, topics and brokers in a real browser. */
@Live
class UserJourneysTest {
    private static final String HOSTILE = "<img/src=x/onerror=alert(1)>\"'</td>";

    private static Browser browser;
    private static ConsoleCluster cluster;

    @BeforeAll
    static void start(@TempDir Path home) {
        browser = new Browser();
        cluster = new ConsoleCluster(home);
    }

    @AfterAll
    static void stop() {
        if (browser != null) { // else the tests were skipped
            browser.close();
            cluster.close();
        }
    }

    @AfterEach
    void noScriptFailedAndNoPolicyWasViolated() {
        browser.assertNoErrors();
    }

    @Test
    @GateOnly
    void aBrokerDiesAndReturnsWhileThePageIsOpen() {
        cluster.startBroker("broker-b");
        open("/");
        browser.awaitText("#figures", "2 / 2");
        browser.await(".chart canvas", charts -> charts.size() == 2);
        browser.click("#traffic-table summary");

        cluster.stopBroker("broker-b");

        browser.awaitText("#verdict", "A broker is down");
        browser.awaitText("#verdict a", "broker-b");
        browser.awaitText("#figures", "1 / 2");

        cluster.startBroker("broker-b");

        browser.awaitText("#figures", "2 / 2");
        assertFalse(browser.texts("#verdict").get(0).contains("is down"));
        assertFalse(browser.texts("#traffic-table tbody tr").isEmpty(), "the table stays open");
        assertEquals(
                "SUMMARY", browser.driver().executeScript("return document.activeElement.tagName"));
    }

    @Test
    void signsInAtALinkAndIsSentBackToTheFormWhenDisabled(@TempDir Path home) {
        try (var guarded = ConsoleCluster.guarded(home)) {
            guarded.createTopic("orders", 1);
            Credentials ann = guarded.createUser("ann", Rule.allow(Resource.ANY, Action.values()));
            browser.open(guarded.console().url() + "/topics?q=ord");

            browser.type("[name=name]", "ann");
            browser.type("[name=password]", ann.secretKey(), Keys.ENTER);

            browser.awaitText("#user", "ann");
            browser.awaitText("#topics", "orders");

            guarded.admin()
                    .users()
                    .setEnabled(guarded.admin().cluster().masters().get(0).address(), "ann", false);

            browser.awaitText("h1", "Sign in");
        }
    }

    @Test
    void createsFindsAndDeletesATopic() {
        cluster.createTopic("other", 1);
        open("/brokers");
        browser.press("gt");
        browser.awaitText("h1", "Topics");

        browser.type("#filter", "OTH");
        browser.await("#topics tbody th", List.of("other")::equals);
        browser.driver().switchTo().activeElement().sendKeys(Keys.SHIFT, Keys.TAB);
        browser.press(Keys.ENTER);
        browser.press("no good", Keys.ENTER);
        browser.awaitText(".form-error", "no good");
        browser.type("[name=topic]", "invoices", Keys.ENTER);
        browser.awaitText("h1", "invoices");
        browser.awaitText("#toast", "was created");

        browser.press("/", "voice", Keys.ENTER);
        browser.awaitText("h1", "Search: voice");
        browser.press("j", Keys.ENTER);
        browser.click(".tabs a[href$=settings]");
        browser.click("[data-open=delete]");
        browser.awaitText("dialog[open] #stored", "0");
        browser.type("[name=confirm]", "invoice", Keys.ENTER);
        assertTrue(cluster.admin().topics().findRoute("invoices").isPresent());
        browser.press("s", Keys.ENTER);
        browser.awaitText("#toast", "was deleted");

        assertFalse(browser.texts("#topics tbody th").contains("invoices"));
        assertTrue(cluster.admin().topics().findRoute("invoices").isEmpty());
    }

    @Test
    void theChartsOfAGroupAndOfItsTopicShowTheLag() {
        cluster.createTopic("charted", 1);
        try (var traffic = new Traffic(cluster)) {
            traffic.consumeAll("stopped", "charted");
            IntStream.range(0, 7).forEach(i -> traffic.send("charted", "key"));
        }

        for (String page : List.of("/topics/charted", "/groups/stopped")) {
            open(page);
            browser.click(".tabs a[href$=charts]");

            browser.await(".chart canvas", charts -> charts.size() == 2);
            browser.await("#backlog .u-value", values -> values.contains("7"));
        }
    }

    @Test
    @GateOnly
    void everyPageFitsAPhone() {
        String topic = "inventory_updates_from_the_warehouses_in_europe";
        String group = "search_indexer_of_the_product_catalogue";
        String lite = "conversation_of_a_customer_with_the_support_desk";
        cluster.createTopic(topic, 1);
        String id;
        try (var traffic = new Traffic(cluster)) {
            id = traffic.send(topic, "key").offsetMessageId();
            traffic.giveUp(group, topic, 1);
            traffic.producer().send(Message.builder(topic).liteTopic(lite).body("hello").build());
        }
        List<String> faults = new ArrayList<>();
        browser.resize(390, 800);
        try {
            for (String page :
                    Pages.of(
                            cluster.console(),
                            Map.of(
                                    "topic",
                                    topic,
                                    "group",
                                    group,
                                    "broker",
                                    "broker-a",
                                    "name",
                                    lite,
                                    "id",
                                    id))) {
                open(page);
                browser.layoutFaults().forEach(fault -> faults.add(page + ": " + fault));
                browser.texts("#problem").forEach(problem -> faults.add(page + ": " + problem));
            }
            for (String page :
                    List.of("/groups", "/groups/" + group, "/topics/" + topic + "/consumers")) {
                open(page);
                Rectangle lag =
                        browser.driver().findElement(By.cssSelector("th a[href*=lag]")).getRect();
                if (lag.getX() + lag.getWidth() > 390) {
                    faults.add(page + ": the lag is off the screen");
                }
            }
        } finally {
            browser.resize(1360, 900);
        }

        assertEquals(List.of(), faults);
    }

    @Test
    void keepsLanguageAndThemeFromPageToPage() {
        browser.preferDark(false);
        open("/?minutes=60");

        browser.click("#theme");
        browser.click("#language");

        browser.awaitText("h1", "概览");
        assertEquals(List.of("1 小时"), browser.texts(".ranges [aria-current]"));
        open("/topics");
        browser.awaitText("html[data-theme=dark][lang=zh-CN] h1", "主题");
        browser.driver().manage().deleteAllCookies();
    }

    @Test
    void namesAndClientIdsStayText() {
        cluster.createTopic("hostile", 1);
        try (var connections =
                        ClientConnections.builder()
                                .nameServers(cluster.nameServers())
                                .instanceName(HOSTILE)
                                .build();
                var producer =
                        Producer.builder()
                                .connections(connections)
                                .group("shop")
                                .sendTimeout(Deadline.LONG)
                                .build()) {
            producer.send(Message.builder("hostile").body("x").build());
            Deadline.await(
                    () -> cluster.http().text("/api/v1/topics/hostile/producers").contains("shop"),
                    () -> "the producer is not listed");

            open("/topics/hostile/producers");
            browser.awaitText("#producers td", HOSTILE);
            browser.type("#search", HOSTILE, Keys.ENTER);
            browser.awaitText("h1", HOSTILE);
            open(Link.broker(HOSTILE).url());
            browser.awaitText("#problem", HOSTILE);

            assertEquals(List.of(), browser.texts("main img"));
        }
    }

    @Test
    void anOverviewThatIsOutOfDateShowsNoVerdict() {
        try (Console own = cluster.startConsole(ConsoleConfig.onLoopback(0))) {
            browser.open(own.url() + "/");
            browser.awaitText("#diagnosis-age", "Checked");
        }

        browser.awaitText("#stale", "does not answer");
        assertFalse(browser.driver().findElement(By.id("verdict")).isDisplayed());
    }

    @Test
    void saysWhenTheConsoleIsGoneAndGoesOnWhenItIsBack() {
        var config = ConsoleConfig.onLoopback(TestPorts.next());
        try (Console first = cluster.startConsole(config)) {
            browser.open(first.url() + "/brokers");
        }

        browser.type("#filter", "broker");
        browser.awaitText("#stale", "does not answer");

        try (Console second = cluster.startConsole(config)) {
            browser.type("#filter", "broker-a");
            browser.await("#stale", List::isEmpty);
            assertEquals(second.url() + "/brokers?q=broker-a", browser.driver().getCurrentUrl());
        }
    }

    private static void open(String path) {
        browser.open(cluster.console().url() + path);
    }
}
