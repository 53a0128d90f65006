package io.apogeemq.console;

import static io.apogeemq.console.ConsoleCluster.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Each action on topics, groups and users in a real browser. {@code -Dforms=FOLDER} keeps a picture of each form. */
@EnabledIfSystemProperty(named = "nightly", matches = "true")
@Live
@GateOnly
class ActionJourneysTest {
    private static Browser browser;
    private static ConsoleCluster cluster;
    private static AdminClient admin;
    private static String broker;

    @BeforeAll
    static void start(@TempDir Path home) {
        browser = new Browser();
        cluster = ConsoleCluster.guarded(home);
        admin = cluster.admin();
        broker = admin.cluster().masters().get(0).address();
        open("/sign-in?next=/topics");
        browser.type("[name=name]", ROOT.accessKey());
        browser.type("[name=password]", ROOT.secretKey(), Keys.ENTER);
        browser.awaitText("#user", "root");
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
    void aBrokersWarningShowsOnTheNextPage() {
        cluster.createUser("warned", Rule.allow(Resource.parse("Topic:orders"), Action.PUB));
        open("/users/warned");
        browser.click("[data-open=rule]");
        browser.type("#rule [name=resource]", "Topic:orders");
        browser.click("#rule [value=Sub]");
        browser.click("#rule [name=replace]");
        browser.click("#rule [type=submit]");

        browser.awaitText("#warning", "Allow Pub on Topic:orders");
    }

    @Test
    void createsATopicAndEditsItWithoutUndoingAnotherOperatorsChange() {
        open("/topics");
        browser.click("[data-open=create]");
        browser.type("[name=topic]", "invoices");
        browser.type("[name=messagesPerSecond]", "100");
        browser.type("[name=attributes]", "dedup.window=10m\ndedup.by=key");
        submit("topic-create", "was created");

        browser.click(".tabs a[href$=settings]");
        browser.click("[data-open=edit]");
        TopicConfig meanwhile =
                TopicConfig.of("invoices", 9, 9, QueuePermission.READ)
                        .withAttributes(Map.of("dedup.window", "1h"));
        admin.topics().update(broker, meanwhile);
        browser.type("[name=messagesPerSecond]", "");
        browser.type("[name=attributes]", "dedup.window=10m");
        browser.type("[name=bytesPerSecond]", "a lot", Keys.ENTER);
        browser.awaitText(".form-error", "such as 10MiB");
        browser.type("[name=bytesPerSecond]", "2MiB");
        submit("topic-edit", "was saved");

        assertEquals(
                Optional.of(
                        meanwhile.withAttributes(
                                Map.of("dedup.window", "1h", Quota.BYTES, "2MiB"))),
                admin.cluster().contents(broker).topic("invoices"));
    }

    @Test
    void createsEditsPausesUnblocksAndDeletesAGroup() {
        cluster.createTopic("orders", 1);
        try (var producer =
                Producer.builder()
                        .nameServers(cluster.nameServers())
                        .credentials(ROOT)
                        .group("shop")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            IntStream.range(0, 3)
                    .forEach(i -> producer.send(Message.builder("orders").body("x").build()));
        }
        open("/groups");
        browser.click("[data-open=create]");
        browser.type("[name=group]", "billing");
        submit("group-create", "was created");

        browser.click("[data-open=edit]");
        browser.type("[name=retryMaxTimes]", "3");
        browser.click("[name=consumeMessageOrderly] [value=true]");
        submit("group-edit", "was saved");
        assertEquals(
                Optional.of(
                        SubscriptionGroupConfig.builder("billing")
                                .retryMaxTimes(3)
                                .consumeMessageOrderly(true)
                                .build()),
                admin.groups().config(broker, "billing"));

        admin.cluster().contents(broker).commit("billing", "orders", 0, 1);
        open("/groups/billing");
        browser.click("[data-open=pause]");
        submit("group-pause", "was paused");
        browser.awaitText("#state", "Paused");
        browser.click("[data-open=resume]");
        submit("group-resume", "was resumed");
        assertEquals(Set.of(), admin.flowControl().pausedTopics(broker, "billing"));

        picture("group");
        browser.click("#queues a[href*=skip]");
        browser.awaitText("#skip", "does not become a dead letter");
        picture("group-skip");
        browser.click("#apply");
        browser.awaitText("#skip h2", "was skipped");
        assertEquals(1, admin.backlog().ofGroup("billing", "orders").total().behind());

        browser.click(".tabs a[href$=settings]");
        browser.click("[data-open=delete]");
        browser.awaitText("dialog[open] #unread", "1");
        browser.click("dialog[open] [name=dropUnconsumed]");
        browser.type("[name=confirm]", "billing");
        submit("group-delete", "was deleted");
        assertEquals(Optional.empty(), admin.groups().config(broker, "billing"));
    }

    @Test
    void managesAUserAndItsRules() {
        open("/users");
        browser.click("[data-open=create]");
        browser.type("[name=user]", "ann");
        typePassword("first-passw0rd");
        submit("user-create", "was created");

        browser.click("[data-open=rule]");
        browser.type("#rule [name=resource]", "Topic:orders");
        browser.click("[value=Pub]");
        submit("user-rule", "was added");
        assertEquals(
                List.of(Rule.allow(Resource.parse("Topic:orders"), Action.PUB)),
                admin.users().rules(broker, "ann"));
        picture("user");
        browser.click(".rules td button");
        browser.driver().switchTo().alert().accept();
        browser.awaitText(".rules", "has no rules");

        browser.click("[data-open=password]");
        typePassword("second-passw0rd");
        browser.click("[value=start]");
        submit("user-password", "was saved");
        assertFalse(
                (browser.driver().getCurrentUrl() + browser.driver().getPageSource())
                        .contains("passw0rd"));
        browser.click("[data-open=finish]");
        browser.click("dialog[open] [type=submit]");
        browser.awaitText("dialog[open]", "Both passwords stay valid");
        browser.click("[name=whenUnused]");
        submit("user-finish", "was saved");
        browser.click("[data-open=type]");
        browser.click("[value=super]");
        submit("user-type", "was saved");
        browser.click("[data-open=disable]");
        submit("user-disable", "was saved");
        browser.awaitText(".rules .title", "Disabled");
        browser.click("[data-open=enable]");
        submit("user-enable", "was saved");
        cluster.http().signedIn(new Credentials("ann", "second-passw0rd")).text("/users");

        browser.click("[data-open=delete]");
        browser.type("[name=confirm]", "ann");
        submit("user-delete", "was deleted");
        assertEquals(Optional.empty(), admin.users().find(broker, "ann"));
    }

    private static void typePassword(String password) {
        browser.type("[name=password]", password);
        browser.type("[data-mismatch]", password);
    }

    /** Submits the open dialog, and waits for the next page. */
    private static void submit(String form, String confirmation) {
        picture(form);
        browser.click("dialog[open] [type=submit]");
        browser.await("dialog[open]", List::isEmpty);
        browser.awaitText("#toast", confirmation);
        browser.press(Keys.SHIFT); // until its scripts have run
    }

    private static void picture(String name) {
        Optional.ofNullable(System.getProperty("forms"))
                .ifPresent(folder -> browser.screenshot(Path.of(folder, name + ".png")));
    }

    private static void open(String path) {
        browser.open(cluster.console().url() + path);
    }
}
