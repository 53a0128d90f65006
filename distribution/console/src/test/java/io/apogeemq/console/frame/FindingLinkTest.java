package io.apogeemq.console.frame;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.console.ConsoleCluster;
import io.apogeemq.console.Http;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class FindingLinkTest {
    private static final Pattern LINKS = Pattern.compile("(?s)<p class=\"links\">(.*?)</p>");
    private static final Pattern HREF = Pattern.compile("href=\"([^\"]+)\"");

    @Test
    void everyKindLinksToPagesThatExistWhateverItIsAbout(@TempDir Path home) {
        try (var cluster = ConsoleCluster.guarded(home)) {
            String broker = cluster.admin().cluster().master("broker-a").address();
            cluster.createTopic("shop%orders", 1);
            cluster.admin().groups().update(broker, SubscriptionGroupConfig.named("shop%billing"));
            Set<String> urls = new TreeSet<>();

            for (Kind kind : Kind.values()) {
                // These three are about what does not exist.
                String group = kind == Kind.UNKNOWN_GROUP ? "nobody" : "shop%billing";
                String topic = kind == Kind.UNKNOWN_TOPIC ? "nothing" : "shop%orders";
                String name = kind == Kind.REPLICA_SET_GONE ? "lost" : "broker-a";
                for (About about :
                        List.of(
                                About.CLUSTER,
                                About.server(cluster.nameServers()),
                                About.broker(name, broker),
                                About.broker(name, "127.0.0.1:1").inTopic(topic),
                                About.group(group).inTopic(topic))) {
                    List<FindingLink> links = FindingLink.of(kind, about);
                    assertFalse(links.isEmpty(), kind + " about " + about);
                    links.forEach(it -> urls.add(it.link().url()));
                }
            }

            Http http = cluster.http().signedIn(ConsoleCluster.ROOT);
            urls.forEach(http::text);
        }
    }

    @Test
    void theFindingsOfABrokenClusterLeadToPagesThatShowThem(@TempDir Path home) {
        try (var cluster = new ConsoleCluster(home)) {
            cluster.createTopic("orders", 1);
            cluster.startBroker("broker-b");
            cluster.stopBroker("broker-b"); // before the console has seen it
            Http http = cluster.http();
            // A second request could find the diagnosis being renewed, because a broker has gone.
            String overview =
                    Awaitility.await()
                            .atMost(Deadline.LONG)
                            .until(() -> http.text("/"), it -> it.contains("replica-set-gone"));

            List<String> findings =
                    LINKS.matcher(overview).results().map(it -> it.group(1)).toList();

            var pages = new StringBuilder();
            for (String links : findings) {
                assertTrue(HREF.matcher(links).find(), links);
                HREF.matcher(links)
                        .results()
                        .filter(it -> !it.group(1).startsWith("#"))
                        .forEach(it -> pages.append(http.text(it.group(1))));
            }
            assertTrue(pages.toString().contains("broker-b"), findings::toString);
        }
    }
}
