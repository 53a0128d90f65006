package io.apogeemq.broker.subscription;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.group.ConsumerGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DisputeTest {

    @Test
    void aMemberIsExpectedUntilItHasHadTimeForANewRouteAndAHeartbeat() {
        var refunds =
                new Interest(
                        List.of(Interest.subscription("orders", "", "refunded")),
                        new FilterTable());
        var dispute = new Dispute("billing", "orders", 0);
        dispute.expect(List.of(refunds), false, 0);

        dispute.update(ConsumerGroup.EMPTY, Map.of(), true, Duration.ofSeconds(61).toNanos(), 0);
        assertEquals(Set.of(refunds), dispute.interests());

        dispute.update(ConsumerGroup.EMPTY, Map.of(), true, Duration.ofSeconds(71).toNanos(), 0);
        assertEquals(Set.of(), dispute.interests());
    }
}
