package io.apogeemq.broker.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.nio.file.Path;
import java.util.Collections;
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

    @Test
    void aLargeFileIsWrittenOnceInTwelveRoundsWhileFewRowsChange() {
        try (var fixture = new JournalFixture(folder)) {
            Large table = fixture.restart().open(new Large(0, 1 << 20));

            for (int round = 0; round < 30; round++) {
                fixture.latest().change(() -> List.of(StateEntry.removal("large", "row")));
                fixture.latest().saveDue();
            }

            assertEquals(1 + 2, table.snapshots);
            assertEquals(6, fixture.restart().open(new Large()).applied);
        }
    }

    @Test
    void anUnchangedLargeFileIsWrittenOnlyToSpareALongReplay() {
        try (var fixture = new JournalFixture(folder)) {
            fixture.restart().open(new Large(0, 256 << 10));
            Large table = fixture.restart().open(new Large(0, 256 << 10));

            for (int round = 0; round < 200; round++) {
                fixture.latest().change(() -> List.of(StateEntry.removal("other", "row")));
                fixture.latest().saveAll();
            }

            assertEquals(1, table.snapshots);
        }
    }

    @Test
    void aSlaveWritesItsOwnChangesOfALargeFileInEachRound() {
        try (var fixture = new JournalFixture(folder)) {
            var slave = new StateJournal(fixture.store(), folder, Clock.SYSTEM);
            Large table = slave.open(new Large(0, 1 << 20));

            slave.changeLocally(table, () -> {});
            slave.saveDue();

            assertEquals(1 + 1, table.snapshots);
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
        private final int rows;
        private final int bytes;
        int applied;
        int snapshots;

        Large() {
            this(30_000, 0);
        }

        Large(int rows, int bytes) {
            super("large", "large.json");
            this.rows = rows;
            this.bytes = bytes;
        }

        @Override
        public long rows() {
            return rows;
        }

        @Override
        public void apply(List<StateEntry> entries, long endOffset) {
            applied++;
        }

        @Override
        public Consumer<JsonOut> snapshot() {
            snapshots++;
            return out -> out.strings("rows", Collections.nCopies(bytes / 100, "x".repeat(97)));
        }

        @Override
        public void restore(JsonObject snapshot) {}
    }
}
