package io.apogeemq.broker.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class LargeTableTest {
    @TempDir private Path folder;

    @Test
    void isWrittenWhenItsRecordsCostAsMuchAsItsRows() {
        try (var fixture = new JournalFixture(folder)) {
            fixture.restart().open(new Large());

            assertEquals(150, replayedAfter(150, fixture));
            assertEquals(0, replayedAfter(250, fixture));
        }
    }

    private static int replayedAfter(int records, JournalFixture fixture) {
        for (int i = 0; i < records; i++) {
            fixture.latest().change(() -> List.of(StateEntry.removal("large", "row")));
        }
        fixture.latest().saveAll();
        return fixture.restart().open(new Large()).applied;
    }

    private static final class Large extends StateTable {
        int applied;

        Large() {
            super("large", "large.json");
        }

        @Override
        public long rows() {
            return 30_000;
        }

        @Override
        public void apply(List<StateEntry> entries, long endOffset) {
            applied++;
        }

        @Override
        public Consumer<JsonOut> snapshot() {
            return out -> {};
        }

        @Override
        public void restore(JsonObject snapshot) {}
    }
}
