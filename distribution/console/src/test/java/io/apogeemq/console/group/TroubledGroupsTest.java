package io.apogeemq.console.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.explain.ConsumerExplainer;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Traffic;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The overview and the list of groups agree with explainConsumer. */
@Live
class TroubledGroupsTest {
    private static final Duration POLL = Duration.ofMillis(200);

    private final List<PushConsumer> members = new ArrayList<>();
    private ConsoleCluster cluster;
    private Traffic traffic;

    @BeforeEach
    void start(@TempDir Path home) {
        cluster = new ConsoleCluster(home);
        traffic = new Traffic(cluster);
        cluster.createTopic("orders", 2);
        IntStream.range(0, 20).forEach(i -> traffic.send("orders", "key"));
    }

    @AfterEach
    void stop() {
        members.forEach(PushConsumer::close);
        traffic.close();
        cluster.close();
    }

    @Test
    void aGroupThatIsCriticalIsNotShownAsOnline() {
        join(member("well", "orders"));
        join(
                member("failing", "orders")
                        .listener(
                                message -> {
                                    throw new IllegalStateException("no database");
                                }));
        cluster.createTopic("refunds", 2);
        join(member("split", "orders"));
        join(member("split", "refunds").subscribe("orders"));
        cluster.createTopic("hidden", 2);
        join(member("blind", "hidden"));
        String broker = cluster.admin().cluster().masters().get(0).address();
        cluster.admin()
                .topics()
                .update(broker, TopicConfig.of("hidden", 1, 2, QueuePermission.READ_WRITE));
        IntStream.range(0, 4).forEach(i -> traffic.send("hidden", "key"));

        assertAgree("failing", Kind.LISTENER_FAILS, "Failing");
        assertAgree("split", Kind.DIFFERENT_SUBSCRIPTIONS, "Different subscriptions");
        assertAgree("blind", Kind.UNREADABLE_QUEUES, "Cannot read");
        awaitText("/topics/orders/consumers", "Failing</span>");
        awaitText("/groups?q=well", "Online</span>");
        assertFalse(verdict().contains("well"));
    }

    @Test
    @EnabledIfSystemProperty(named = "nightly", matches = "true")
    @GateOnly
    void aListenerThatHangsAndAStoppedGroupAreInTheOverview() {
        traffic.consumeAll("stopped", "orders");
        traffic.send("orders", "late");
        var release = new CompletableFuture<ConsumeResult>();
        try {
            join(member("hanging", "orders").listener(message -> release.join()));

            assertAgree("hanging", Kind.BLOCKED_QUEUE, "Stalled");
            awaitText("/groups/hanging/explanation", "/groups/hanging/skip?topic=orders");
            assertAgree("stopped", Kind.NO_MEMBER, "Offline");
        } finally {
            release.complete(ConsumeResult.SUCCESS);
        }
    }

    private PushConsumer.Builder member(String group, String topic) {
        return traffic.consumer(group, topic)
                .closeTimeout(Duration.ofMillis(100))
                .listener(message -> ConsumeResult.SUCCESS);
    }

    private void join(PushConsumer.Builder member) {
        members.add(member.build());
    }

    private void assertAgree(String group, Kind kind, String badge) {
        var explainer = new ConsumerExplainer(cluster.admin());
        Deadline.await(
                POLL,
                () ->
                        explainer.explain(group).findings().stream()
                                .anyMatch(it -> it.kind() == kind),
                () -> explainer.explain(group).toString());
        awaitText("/groups?q=" + group, badge + "</span>");
        Deadline.await(POLL, () -> verdict().contains("/groups/" + group), this::verdict);
        assertTrue(verdict().contains("Needs attention"), this::verdict);
    }

    private String verdict() {
        String page = cluster.http().text("/");
        int begin = page.indexOf("id=\"verdict\"");
        return page.substring(begin, page.indexOf("</section>", begin));
    }

    private void awaitText(String path, String text) {
        Deadline.await(
                POLL,
                () -> cluster.http().text(path).contains(text),
                () -> cluster.http().text(path));
    }

    @Test
    void groupsWithTheSameTroubleAreOneFinding() {
        cluster.createTopic("refunds", 2);
        for (String group : List.of("billing", "shipping")) {
            join(member(group, "orders"));
            join(member(group, "refunds").subscribe("orders"));
        }

        awaitText("/", "<li>The members of group billing differ");
        awaitText("/", "<li>The members of group shipping differ");

        assertEquals(2, verdict().split("To see the cause", -1).length);
    }
}
