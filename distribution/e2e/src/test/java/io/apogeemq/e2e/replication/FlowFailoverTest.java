package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.FlowControl;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Quotas and pauses reach the next master: with the copy of the tables, and through the log. */
@Live
@GateOnly
class FlowFailoverTest {
    private static final Quota QUOTA = new Quota(100, 1 << 20);

    @TempDir Path directory;

    @Test
    void theNextMasterHasTheQuotasAndPauses() {
        try (BrokerGroup group = new BrokerGroup(directory);
                AdminClient admin = AdminClient.connect(group.nameServers())) {
            FlowControl flow = admin.flowControl();
            BrokerServer a = group.startElected("a", Patience.with());
            group.awaitMaster(a, 0);
            admin.topics().update(a.address(), TopicConfig.named("T"));
            flow.pause(a.address(), "early", "T");
            flow.pause(a.address(), "resumed", "T");
            BrokerServer b = group.startElected("b", Patience.with());
            group.awaitSuccessor(a);
            flow.updateTopicQuota(a.address(), "T", any -> QUOTA);
            flow.pause(a.address(), "late", "T");
            flow.updateGroupQuota(a.address(), "late", any -> QUOTA);
            flow.resume(a.address(), "resumed", "T");

            group.stop("a");
            group.awaitMaster(b, 0);

            assertEquals(Map.of("T", QUOTA), flow.topicQuotas(b.address()));
            assertEquals(Map.of("late", QUOTA), flow.groupQuotas(b.address()));
            assertEquals(Set.of("T"), flow.pausedTopics(b.address(), "early"));
            assertEquals(Set.of("T"), flow.pausedTopics(b.address(), "late"));
            assertEquals(Set.of(), flow.pausedTopics(b.address(), "resumed"));
        }
    }
}
