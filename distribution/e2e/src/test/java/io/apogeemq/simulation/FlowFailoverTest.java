package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.FlowControl;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Quotas and pauses reach the next master: with the copy of the tables, and through the log. */
class FlowFailoverTest extends ScriptedSites {
    private static final Quota QUOTA = new Quota(100, 1 << 20);

    @Test
    void theNextMasterHasTheQuotasAndPauses() {
        AdminClient admin = east.client();
        FlowControl flow = admin.flowControl();
        BrokerHost a = east.startElected("a");
        east.awaitMaster(a, 0);
        eventually(() -> admin.topics().update(a.address(), TopicConfig.named("T")));
        flow.pause(a.address(), "early", "T");
        flow.pause(a.address(), "resumed", "T");
        BrokerHost b = east.startElected("b");
        east.awaitMaster(a, 1);
        flow.updateTopicQuota(a.address(), "T", any -> QUOTA);
        flow.pause(a.address(), "late", "T");
        flow.updateGroupQuota(a.address(), "late", any -> QUOTA);
        flow.resume(a.address(), "resumed", "T");

        east.stop("a");
        east.awaitMaster(b, 0);

        assertEquals(Map.of("T", QUOTA), flow.topicQuotas(b.address()));
        assertEquals(Map.of("late", QUOTA), flow.groupQuotas(b.address()));
        assertEquals(Set.of("T"), flow.pausedTopics(b.address(), "early"));
        assertEquals(Set.of("T"), flow.pausedTopics(b.address(), "late"));
        assertEquals(Set.of(), flow.pausedTopics(b.address(), "resumed"));
    }
}
