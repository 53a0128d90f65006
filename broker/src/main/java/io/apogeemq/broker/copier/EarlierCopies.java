package io.apogeemq.broker.copier;

import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.LogReplay;
import java.util.List;

/**
 * Searches the log for the copies that a job made after its progress was last recorded, and tells its cursors.
 *
 * <p>Threads: confined to {@code copy}.
 */
final class EarlierCopies {
    private static final int RECORDS_PER_TURN = 10_000;

    private final LogReplay replay;
    private final JobSpec spec;
    private final Selection selection;
    private final List<Cursor> cursors;
    private final LetterChanges letters;
    private final long to;
    private long at;

    /** @param from physical offset below which all copies are counted */
    EarlierCopies(
            MessageStore store,
            long from,
            JobSpec spec,
            Selection selection,
            List<Cursor> cursors,
            LetterChanges letters) {
        this.replay = store.replay();
        this.spec = spec;
        this.selection = selection;
        this.cursors = cursors;
        this.letters = letters;
        this.at = Math.max(from, store.offsets().min());
        this.to = store.offsets().max();
    }

    boolean areFound() {
        return at >= to;
    }

    void searchOn() {
        for (int i = 0; i < RECORDS_PER_TURN && at < to; i++) {
            if (replay.read(at, to)) {
                note(replay.record().scanner());
            }
            at = replay.next();
        }
        if (areFound()) {
            for (Cursor cursor : cursors) {
                while (cursor.isCopied()) {
                    cursor.count();
                }
            }
        }
    }

    private void note(RecordScanner record) {
        long field = record.preparedTransactionOffset();
        if (CopyMark.isOf(field, spec.slot())
                && record.physicalOffset() >= spec.logOffset()
                && CopyMark.range(field) < cursors.size()) {
            Cursor cursor = cursors.get(CopyMark.range(field));
            cursor.foundCopyOf(CopyMark.queueOffset(field, cursor.next()));
            letters.stored(record.queueOffset(), CopyMark.state(field));
        } else if (record.isCopy()) {
            selection.sourceOfUnmarked(record).ifPresent(cursors.get(0)::foundCopyOf);
        }
    }
}
