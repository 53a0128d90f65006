package io.apogeemq.console;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The load of {@code measure-console}: fills a broker, and times the console's pages. */
public final class MeasureConsole {
    private static final int QUEUES = 4;
    private static final int ROUNDS = 3;
    private static final long UNTIL_CACHES_ARE_OLD_MILLIS = 2_300;
    private static final List<String> PAGES =
            List.of(
                    "/",
                    "/topics?sort=-messages",
                    "/topics/topic-7",
                    "/groups",
                    "/dlq",
                    "/search?q=77");

    private MeasureConsole() {}

    /** Arguments: NameServer, URL of the console, topics, groups. */
    public static void main(String[] args) throws InterruptedException {
        fill(args[0], Integer.parseInt(args[2]), Integer.parseInt(args[3]));
        var console = new Http(args[1]);
        System.out.printf(
                Locale.ROOT, "The first page after the start: %.0f ms%n%n", millis(console, "/"));
        for (int i = 0; i < 3; i++) {
            PAGES.forEach(page -> millisAfterAChange(console, page));
        }
        System.out.println(
                "| page | while it is open, median / worst | after a change, median / worst |");
        System.out.println("|---|---|---|");
        for (String page : PAGES) {
            List<Double> open = new ArrayList<>();
            List<Double> changed = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                changed.add(millisAfterAChange(console, page));
                Thread.sleep(UNTIL_CACHES_ARE_OLD_MILLIS);
                open.add(millis(console, page));
            }
            System.out.println(
                    "| `" + page + "` | " + figures(open) + " | " + figures(changed) + " |");
        }
    }

    /** Every topic has a message, and every group has offsets in all queues of two topics. */
    private static void fill(String nameServer, int topics, int groups) {
        try (var admin = AdminClient.connect(nameServer);
                var producer = Producer.builder().nameServers(nameServer).group("fill").build()) {
            BrokerContents broker =
                    admin.cluster().contents(admin.cluster().masters().get(0).address());
            broker.updateTopics(
                    IntStream.range(0, topics)
                            .mapToObj(
                                    i ->
                                            TopicConfig.of(
                                                    "topic-" + i,
                                                    QUEUES,
                                                    QUEUES,
                                                    QueuePermission.READ_WRITE))
                            .toList());
            broker.updateGroups(
                    IntStream.range(0, groups)
                            .mapToObj(i -> SubscriptionGroupConfig.named("group-" + i))
                            .toList());
            for (int i = 0; i < topics; i++) {
                producer.send(Message.builder("topic-" + i).body("x").build());
            }
            for (int i = 0; i < 2 * groups; i++) {
                for (int queueId = 0; queueId < QUEUES; queueId++) {
                    broker.commit("group-" + i / 2, "topic-" + i % topics, queueId, 0);
                }
            }
        }
    }

    /** Any action outdates the caches, even this one, which is refused. */
    private static double millisAfterAChange(Http console, String page) {
        console.post("/api/v1/topics", "topic=topic-0");
        return millis(console, page);
    }

    private static double millis(Http console, String page) {
        long start = System.nanoTime();
        console.text(page);
        return (System.nanoTime() - start) / 1e6;
    }

    private static String figures(List<Double> millis) {
        Collections.sort(millis);
        return String.format(
                Locale.ROOT,
                "%.0f / %.0f ms",
                millis.get(millis.size() / 2),
                Collections.max(millis));
    }
}
