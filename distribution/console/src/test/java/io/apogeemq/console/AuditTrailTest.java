package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.access.AuditLog;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log says what a change concerned, who made it from where, and nothing of what changed nothing. */
@Live
class AuditTrailTest {
    private static ConsoleCluster cluster;
    private static Http root;
    private static Traffic traffic;

    @BeforeAll
    static void start(@TempDir Path home) {
        cluster = ConsoleCluster.guarded(home);
        root = cluster.http().as(ConsoleCluster.ROOT);
        traffic = new Traffic(cluster.admin(), cluster.nameServers(), ConsoleCluster.ROOT);
    }

    @AfterAll
    static void stop() {
        traffic.close();
        cluster.close();
    }

    @Test
    void aChangeHasItsNewValues() {
        cluster.createTopic("orders", 1);
        String lines =
                audited(
                        () -> {
                            root.json("/api/v1/groups", "group=billing");
                            root.json(
                                    "/api/v1/topics/orders/settings",
                                    "messagesPerSecond=900000&retention=2d");
                            root.json("/api/v1/groups/billing/settings", "retryMaxTimes=3");
                            root.json(
                                    "/api/v1/brokers/broker-a/settings", "key=deleteWhen&value=05");
                        });

        for (String part :
                List.of(
                        "=900000",
                        "\"/api/v1/groups/billing\"",
                        "orders: attributes.retention=2d",
                        "billing: retryMaxTimes=3",
                        "deleteWhen=05")) {
            assertTrue(lines.contains(part), () -> part + " in " + lines);
        }
        assertFalse(lines.contains("orders: perm"), lines);
        assertFalse(lines.contains("PREVIEW"), lines);
    }

    @Test
    void aDryRunHasNoLineAndASkipHasItsPlace() {
        cluster.createTopic("poison", 1);
        cluster.createTopic("quiet", 1);
        traffic.send("poison", "a");
        traffic.giveUp("tasters", "poison", 1);
        traffic.consumeAll("tasters", "poison");
        traffic.send("poison", "b");

        String lines =
                audited(
                        () -> {
                            root.json("/api/v1/dlq/tasters/redrives", "all=true&dryRun=true");
                            cluster.admin()
                                    .cluster()
                                    .contents(
                                            cluster.admin().cluster().master("broker-a").address())
                                    .previewDeletion("quiet");
                            root.json(
                                    "/api/v1/groups/tasters/skip",
                                    "topic=poison&brokerName=broker-a&queueId=0&offset=1");
                        });

        assertFalse(lines.contains("PREVIEW_TOPIC"), lines);
        assertFalse(lines.contains("REDRIVE") || lines.contains("redrives"), lines);
        assertTrue(
                lines.matches("(?s).*SKIP_MESSAGE[^\\n]*\"offset\":\"2\",\"queueId\":\"0\".*"),
                lines);
    }

    @Test
    void theConsoleNamesItsVisitorAndOpeningAMessageIsRefusedNothing() {
        cluster.createTopic("pay-orders", 1);
        cluster.createTopic("traces", 1);
        String id = traffic.send("pay-orders", "a").offsetMessageId();
        traffic.consumeAll("pay-billing", "pay-orders");
        Http pay =
                cluster.http()
                        .signedIn(
                                cluster.createUser(
                                        "pay",
                                        Rule.allow(Resource.parse("Topic:pay-*"), Action.values()),
                                        Rule.allow(
                                                Resource.parse("Group:pay-*"), Action.values())));

        String lines =
                audited(
                        () -> {
                            pay.text("/messages/" + id + "?traceTopic=traces");
                            pay.text("/topics/pay-orders/messages");
                            pay.json("/api/v1/topics/pay-orders/settings", "writable=false");
                        });

        String visitor = "\"user\":\"pay\",\"address\":\"127.0.0.1\",\"request\":";
        assertTrue(
                lines.contains(visitor + "\"/topics/{topic}/messages\",\"topic\":\"pay-orders\""),
                lines);
        assertTrue(
                lines.contains(
                        visitor + "\"/api/v1/topics/pay-orders/settings\",\"result\":\"SUCCESS\""),
                lines);
        assertFalse(lines.contains("\"refused\",\"user\":\"pay\""), lines);
    }

    /** A last change shows that the broker and the console have written all before it. */
    private static String audited(Runnable work) {
        try (var log = new CapturedLog(AuditLog.LOGGER)) {
            work.run();
            String last = "last-" + System.nanoTime();
            cluster.createTopic(last, 1);
            root.json("/api/v1/topics/" + last + "/settings", "writable=false");
            Deadline.await(
                    () ->
                            log.lines().stream().anyMatch(it -> it.contains(last + "/settings"))
                                    && log.lines().stream()
                                            .anyMatch(it -> it.contains(last + ": perm=4")),
                    log.lines()::toString);
            return String.join("\n", log.lines());
        }
    }
}
