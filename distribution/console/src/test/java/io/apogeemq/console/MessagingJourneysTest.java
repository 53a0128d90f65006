package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.MessageListener;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** What operators do with messages and groups, in a real browser. */
@Live
@GateOnly
class MessagingJourneysTest {
    private static Browser browser;
    private static ConsoleCluster cluster;
    private static Traffic traffic;

    @BeforeAll
    static void start(@TempDir Path home) {
        browser = new Browser();
        cluster = new ConsoleCluster(home);
        traffic = new Traffic(cluster);
    }

    @AfterEach
    void noScriptHasFailed() {
        browser.assertNoErrors();
    }

    @AfterAll
    static void stop() {
        if (browser != null) { // null on a machine without one
            browser.close();
            traffic.close();
            cluster.close();
        }
    }

    @Test
    void createsATopicSendsFindsAndTails() {
        open("/topics");
        browser.click("[data-open=create]");
        browser.type("#create [name=topic]", "orders", Keys.ENTER);
        browser.click(".page-head a[href$='/send']");
        browser.type("[name=body]", "{\"note\":\"<b>fragile</b>\"}");
        browser.type("[name=keys]", "order-1", Keys.ENTER);
        browser.awaitText("#body pre", "\"note\": \"<b>fragile</b>\"");
        String id = browser.texts("h1").get(0);
        traffic.send("orders", "order-2");

        open("/topics/orders/messages");
        browser.type("[name=key]", "order-1", Keys.ENTER);
        browser.await("#messages tbody tr", rows -> rows.size() == 1);
        assertTrue(browser.driver().getCurrentUrl().endsWith("/messages?key=order-1"));
        browser.press("j", Keys.ENTER);
        browser.awaitText("h1", id);

        open("/topics/orders/messages");
        browser.type("[name=text]", "FRAGILE", Keys.ENTER);
        browser.awaitText(".pager", "1 of 2 scanned");
        browser.click(".expander");
        browser.awaitText(".expanded pre", "\"note\": \"<b>fragile</b>\"");
        browser.click(".expander");
        browser.await(".expanded", List::isEmpty);

        open("/topics/orders/tail");
        browser.awaitText("#tail [role=status]", "Live");
        traffic.send("orders", "order-3");
        browser.awaitText("#tail tbody tr", "order-3");
        browser.click("#tail-pause");
        traffic.send("orders", "order-4");
        browser.awaitText("#tail-received", "2");
        assertEquals(1, browser.texts("#tail tbody tr").size());
        browser.click("#tail-pause");
        browser.awaitText("#tail tbody tr:first-child", "order-4");

        traffic.producer()
                .send(
                        Message.builder("orders")
                                .body("remind")
                                .keys("reminder-5")
                                .deliverAfter(Duration.ofHours(1))
                                .build());
        Deadline.await(
                () -> cluster.http().text("/timers").contains("recallHandle"), () -> "no timer");
        browser.type("#search", "reminder-5", Keys.ENTER);
        browser.awaitText("#matches", "Waiting until");
        browser.click("#matches .button");
        browser.awaitText("#state", "Waiting until");
        browser.awaitText(".page-head", "orders");
    }

    @Test
    void findsADeadLetterByItsIdAndHasItConsumed() {
        cluster.createTopic("invoices", 1);
        cluster.createTopic("%RETRY%billing", 1); // a new group would find it only after 20 s
        var isFixed = new AtomicBoolean();
        List<String> consumed = new CopyOnWriteArrayList<>();
        MessageListener listener =
                message -> {
                    if (!isFixed.get()) {
                        return ConsumeResult.RETRY_LATER;
                    }
                    consumed.add(message.keys().get(0));
                    return ConsumeResult.SUCCESS;
                };
        String id = traffic.send("invoices", "first").messageId();
        traffic.send("invoices", "second");
        traffic.send("invoices", "third");
        try (PushConsumer billing =
                traffic.consumer("billing", "invoices").maxRetries(0).listener(listener).build()) {
            traffic.awaitDeadLetters(billing.group(), 3);
            isFixed.set(true);

            open("/dlq");
            browser.type("main [name=id]", id, Keys.ENTER);
            browser.click("#matches .button");
            browser.awaitText("#states", "Dead letter");
            browser.click("[data-open=redrive]");
            browser.click("#redrive [type=submit]");

            browser.awaitText("#redrives", "1 sent");
            Deadline.await(() -> consumed.equals(List.of("first")), consumed::toString);

            open("/dlq/billing?key=third");
            browser.click("[data-select-all]");
            browser.click("[data-open=redrive-selected]");
            browser.click("#redrive-selected [type=submit]");

            Deadline.await(() -> consumed.equals(List.of("first", "third")), consumed::toString);
        }
        open("/messages/" + id);
        browser.awaitText("#states", "Consumed after a redrive");
        var story =
                Pattern.compile(
                        "sent from 127.0.0.1, to broker-a queue 0, offset 0\n"
                                + "fetched by .*\ndead letter\nredriven to %RETRY%billing\n"
                                + "fetched by .*\ncommitted");
        browser.await(
                "#history li > div:first-child",
                lines -> story.matcher(String.join("\n", lines)).find());
    }

    @Test
    void dismissesAndRedrivesUntilNoDeadLetterIsOpen() {
        cluster.createTopic("refunds", 1);
        List.of("a", "b", "c", "c", "d", "e").forEach(key -> traffic.send("refunds", key));
        traffic.giveUp("ledger", "refunds", 6);

        open("/dlq/ledger?key=a");
        browser.click("#letters tbody a");
        browser.awaitText("#letter-state", "Open");
        browser.click("[data-open=dismiss]");
        browser.click("#dismiss [type=submit]");
        browser.awaitText("#total", "5 open");
        browser.click("#letters tbody tr:last-child a");
        browser.awaitText("#letter-state", "Dismissed");
        assertEquals(List.of(), browser.texts("[data-open=redrive]"));

        open("/dlq/ledger");
        browser.click("#letters tbody tr:first-child [type=checkbox]");
        browser.click("[data-open=dismiss-selected]");
        browser.click("#dismiss-selected [type=submit]");
        browser.awaitText("#letters tbody tr:first-child", "Dismissed");

        open("/dlq/ledger?key=c");
        browser.click("[data-open=dismiss-all]");
        browser.click("#dismiss-all [type=submit]");
        browser.awaitText("#total", "2 open");

        browser.click("[data-open=redrive-all]");
        browser.click("#redrive-all [type=submit]");
        browser.awaitText("#redrives", "2 sent");
        browser.awaitText("#total .ok", "0 open of 6");
        assertEquals(List.of(), browser.texts("[data-open=redrive-all]"));

        browser.click("[name=state] option[value=redriven]");
        browser.click(".query [type=submit]");
        browser.await("#letters tbody .badge", List.of("Redriven", "Redriven")::equals);

        open("/dlq?q=ledger");
        browser.awaitText("#groups .badge.plain", "0");
    }

    @Test
    void aResetMatchesItsPreview() {
        cluster.createTopic("clicks", 2);
        IntStream.range(0, 6).forEach(i -> traffic.send("clicks", "click"));
        traffic.consumeAll("analytics", "clicks");
        Deadline.await(
                () -> cluster.http().text("/api/v1/groups?q=clicks").contains("analytics"),
                () -> "no group");

        open("/groups/analytics/reset");
        browser.click("#reset option[value=earliest]");
        browser.click("#reset [type=submit]");
        browser.awaitText("#moves", "would skip 0 messages and get 6 again");
        List<String> preview = browser.texts("#moves tbody tr");
        browser.click("#apply");

        browser.awaitText("#moves h2", "The group was moved");
        assertEquals(preview, browser.texts("#moves tbody tr"));
        browser.click("#moves .button");
        browser.await("#figures .stat:first-child .value", List.of("6")::equals);
        browser.awaitText("#explanation .finding", "analytics");
    }

    @Test
    void aResetDropsRetriesIfItsBoxIsTicked() {
        cluster.createTopic("poison", 1);
        IntStream.range(0, 3).forEach(i -> traffic.send("poison", "pill"));
        String preview = "/groups/tasters/reset?topic=poison&to=latest";
        String waiting = "Retries that the group still gets: 3.";
        try (PushConsumer failing =
                traffic.consumer("tasters", "poison")
                        .listener(message -> ConsumeResult.RETRY_LATER)
                        .build()) {
            Deadline.await(
                    () -> cluster.http().get(preview).body().contains(waiting),
                    () -> failing.group() + " has not failed its messages");
        }

        open(preview);
        browser.click("[name=dropRetries]");
        browser.click("#apply");

        browser.awaitText("#moves h2", "The group was moved");
        assertEquals(0, cluster.http().json("/api/v1" + preview).requireLong("retries"));
    }

    private static void open(String path) {
        browser.open(cluster.console().url() + path);
    }
}
