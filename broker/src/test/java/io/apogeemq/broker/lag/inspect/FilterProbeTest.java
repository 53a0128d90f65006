package io.apogeemq.broker.lag.inspect;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.broker.DamagedStore;
import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.Stall;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FilterProbeTest {
    @Test
    void blamesNoFilterForAMessageThatIsBeingRepaired(@TempDir Path directory) throws IOException {
        try (MessageStore store = DamagedStore.of(directory, true, "a", "b", "c")) {
            var wantsB =
                    new SubscriptionData(
                            "T", "b", "TAG", 0, Set.of("b"), Set.of("b".hashCode()), false);

            Stall stall =
                    new FilterProbe(store, new FilterTable())
                            .trial(new Stall(0, 1, 0, false), wantsB, 10);

            assertFalse(stall.isFilteredOut());
        }
    }
}
