package io.apogeemq.broker.offset;

import io.apogeemq.broker.state.StateJournal;
import java.util.List;

/** Resets offsets for tests that have a journal but no broker. */
public final class JournalResets {
    private JournalResets() {}

    public static void reset(StateJournal journal, String group, String topic, long offset) {
        var row = new OffsetRow(topic, group, List.of(new OffsetRow.Cell(0, offset, true)));
        journal.change(() -> List.of(row.toEntry()));
    }
}
