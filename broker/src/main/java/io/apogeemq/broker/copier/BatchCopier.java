package io.apogeemq.broker.copier;

import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.commitlog.RecordScanner;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Verifies the records that a job has read, and appends their copies. It stops at a message that can't be copied; a redrive
 * skips that one.
 *
 * <p>Threads: confined to {@code copy}.
 */
final class BatchCopier {
    /** How a batch ended. */
    sealed interface Outcome {}

    /** The job can go on. */
    record Done(int appended) implements Outcome {}

    /** The store takes nothing for now. */
    record Refused(String reason) implements Outcome {}

    /** The next message can't be copied. */
    record Halted(String reason) implements Outcome {}

    private static final String DAMAGED =
            "it is damaged: 'mqadmin storeVerify' checks the source's store";

    private final JobSpec spec;
    private final Selection selection;
    private final LetterChanges letters;
    private final MessageStore store;
    private final MessageCopier copier;
    private final RecordScanner scanner = new RecordScanner();
    private final AppendReceipt receipt = new AppendReceipt();
    private long skipped;
    private String lastSkipped;

    BatchCopier(
            Job job,
            Selection selection,
            LetterChanges letters,
            MessageStore store,
            MessageCopier copier) {
        this.spec = job.spec();
        this.selection = selection;
        this.letters = letters;
        this.store = store;
        this.copier = copier;
        this.skipped = job.progress().skipped();
        this.lastSkipped = skipped == 0 ? "" : job.progress().problem();
    }

    long skipped() {
        return skipped;
    }

    /** Why the last message was skipped; empty if none was. */
    String lastSkipped() {
        return lastSkipped;
    }

    /** Copies a batch that begins at the cursor, and moves the cursor behind what is done. */
    Outcome copy(Cursor cursor, SourceBatch batch) {
        if (spec.redrive().isEmpty()) {
            // The store would take copies into the reserve that it keeps for deliveries.
            if (store.state() instanceof StoreState.NotWritable closed) {
                return new Refused(closed.detail());
            }
            if (store.wasDeletedAfter(spec.order().targetTopic(), spec.logOffset())) {
                return new Halted(
                        "topic '"
                                + spec.order().targetTopic()
                                + "' was deleted with its copies: stop the job");
            }
        }
        if (batch.queue().damaged()) {
            return cannotCopy(cursor, DAMAGED).orElse(new Done(0));
        }
        try {
            return copy(cursor, ByteBuffer.wrap(batch.records()), batch.queue().letters());
        } finally {
            store.publish();
        }
    }

    /** Hot: a checksum, a copy of the record, and a few short-lived objects for each message. */
    private Outcome copy(Cursor cursor, ByteBuffer records, LetterStates states) {
        int appended = 0;
        for (int at = 0;
                at < records.limit() && cursor.remaining() > 0;
                at += scanner.recordBytes()) {
            if (!isIntact(records, at)) { // so its length can't be trusted either
                return cannotCopy(cursor, DAMAGED).orElse(new Done(appended));
            }
            SourceRecord message = SourceRecord.at(records, at);
            letters.read(message.storeTimestamp());
            LetterState state = states.at(cursor.next());
            Selection.Choice choice =
                    cursor.isCopied()
                            ? Selection.NoCopy.ONLY_COUNTED
                            : choose(message, cursor.next(), state);
            if (choice instanceof Selection.Copied copied) {
                LetterState kept = letters.stateOfCopy(state);
                long mark = CopyMark.of(spec.slot(), cursor.range(), cursor.next());
                copier.stageMarked(copied.copy(), CopyMark.withState(mark, kept), receipt);
                if (receipt.isStored()) {
                    letters.stored(receipt.queueOffset(), kept);
                    appended++;
                } else if (receipt.reason().isAboutMessage()) {
                    choice = new Selection.Impossible(receipt.detail());
                } else {
                    return new Refused(receipt.detail());
                }
            }
            if (choice instanceof Selection.Impossible impossible) {
                Optional<Outcome> halt = cannotCopy(cursor, impossible.reason());
                if (halt.isPresent()) {
                    return halt.get();
                }
            } else if (choice == Selection.NoCopy.NOT_SELECTED) {
                cursor.skipTo(cursor.next() + 1);
            } else {
                cursor.count();
            }
        }
        return new Done(appended);
    }

    private Selection.Choice choose(SourceRecord message, long queueOffset, LetterState state) {
        if (letters.excludes(state)) {
            return Selection.NoCopy.NOT_SELECTED;
        }
        Selection.Choice choice = selection.choose(message, queueOffset);
        return (choice instanceof Selection.Copied || choice == Selection.NoCopy.ONLY_COUNTED)
                        && !letters.hasRoomFor(state)
                ? new Selection.Impossible(LetterTable.FULL)
                : choice;
    }

    private boolean isIntact(ByteBuffer records, int at) {
        return records.limit() - at >= RecordLayout.MIN_RECORD_BYTES
                && scanner.inspect(
                                records,
                                at,
                                records.limit(),
                                records.getLong(at + RecordLayout.PHYSICAL_OFFSET),
                                true)
                        == RecordScanner.RecordCheck.VALID;
    }

    /** Halts, or skips the next message. */
    private Optional<Outcome> cannotCopy(Cursor cursor, String reason) {
        if (spec.redrive().isEmpty()) {
            return Optional.of(
                    new Halted(
                            "message "
                                    + cursor.next()
                                    + " of queue "
                                    + cursor.queueId()
                                    + " of topic '"
                                    + spec.order().sourceTopic()
                                    + "' can't be copied: "
                                    + reason));
        }
        skipped++;
        lastSkipped = reason;
        cursor.skipTo(cursor.next() + 1);
        return Optional.empty();
    }
}
