package io.apogeemq.store.dledger;

import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.SourceOffset;
import io.apogeemq.store.commitlog.RecordMove;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dledger.EntryReader.Found;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;

/**
 * Writes a DLedger log again as an ordinary one, at the offsets that {@link NewOffsets} gives. A
 * file gets its name only when it is flushed, so an interrupted copy continues with the missing
 * ones.
 *
 * <p>Threads: one caller. {@link #copy} has two more, so that one converts while the other waits for
 * the disk.
 */
public final class LogConversion {
    private static final int COPIERS = 2;
    private static final int WRITE_BYTES = 1 << 20;

    private final DLedgerLog log;
    private final StoreFiles files;
    private final Path directory;

    /** Sees the records of the log in order. */
    public interface Visitor {
        /**
         * @param source describes the record as it is in the old log
         * @param converted its bytes in the new log; valid during the call
         */
        void visit(RecordScanner source, ByteBuffer converted);
    }

    /** Gives the records their queue offsets, in the order of the log. */
    public interface Numbering {
        /** @param physicalOffset of the record in the new log */
        long queueOffset(RecordScanner source, long physicalOffset) throws IOException;
    }

    /** @param directory of the new log; exists */
    public LogConversion(DLedgerLog log, StoreFiles files, Path directory) {
        this.log = log;
        this.files = files;
        this.directory = directory;
    }

    /** Bytes of the old log that are still to be copied. */
    public long missingBytes() {
        return missing().stream().mapToLong(this::usedBytes).sum();
    }

    private List<SourceFile> missing() {
        return log.parts().stream().filter(part -> !files.exists(target(part))).toList();
    }

    private long usedBytes(SourceFile part) {
        return Math.min(part.bytes(), log.endOffset() - part.firstOffset());
    }

    private Path target(SourceFile part) {
        return directory.resolve(StoreLayout.segmentName(log.newOffset(part)));
    }

    /**
     * Copies the missing files.
     *
     * @param copied gets the bytes of each file that is done, on any thread
     * @throws IOException also if the old log is damaged
     */
    public void copy(LongConsumer copied) throws IOException {
        Queue<SourceFile> work = new ConcurrentLinkedQueue<>(missing());
        Callable<Void> copier = () -> copyAll(work, copied);
        ExecutorService threads =
                Executors.newFixedThreadPool(COPIERS, task -> new Thread(task, "import"));
        try {
            for (Future<Void> done : threads.invokeAll(Collections.nCopies(COPIERS, copier))) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the log is copied");
        } finally {
            threads.shutdown();
        }
        files.forceDirectory(directory);
    }

    private Void copyAll(Queue<SourceFile> work, LongConsumer copied) throws IOException {
        EntryReader reader = new EntryReader();
        ByteBuffer block = ByteBuffer.allocateDirect(WRITE_BYTES);
        try (NewOffsets offsets = new NewOffsets(log)) {
            for (SourceFile part = work.poll(); part != null; part = work.poll()) {
                Path target = target(part);
                Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
                try (StoreFile from = log.open(part);
                        StoreFile to = files.create(temporary)) {
                    reader.begin(part, from);
                    to.setLength(0);
                    convert(part, reader, offsets, block.clear(), to);
                    to.setLength(part.bytes());
                    to.force();
                }
                files.rename(temporary, target);
                copied.accept(usedBytes(part));
            }
            return null;
        } finally {
            work.clear(); // after a failure the other thread stops too
        }
    }

    private void convert(
            SourceFile part, EntryReader reader, NewOffsets offsets, ByteBuffer block, StoreFile to)
            throws IOException {
        long start = log.newOffset(part);
        int end = 0; // of the records in the file and in the block
        while (next(part, reader)) {
            ByteBuffer record = moved(reader, start + end, offsets);
            if (record.limit() > block.remaining()) {
                write(block, to, end);
            }
            if (record.limit() > block.remaining()) {
                to.write(record, end);
            } else {
                block.put(record);
            }
            end += record.limit();
        }
        write(block, to, end);
        if (!isLast(part)) {
            block.putInt(part.bytes() - end).putInt(RecordLayout.MAGIC_BLANK);
            write(block, to, end + RecordLayout.BLANK_BYTES);
        }
    }

    private static void write(ByteBuffer block, StoreFile to, int end) throws IOException {
        to.write(block.flip(), end - block.limit());
        block.clear();
    }

    private boolean isLast(SourceFile part) {
        return part.endOffset() >= log.endOffset();
    }

    /** Moves to the next record; false at the regular end of the file. */
    private boolean next(SourceFile part, EntryReader reader) throws IOException {
        Found found = reader.next();
        if (found == Found.RECORD) {
            return true;
        }
        if (isLast(part) ? reader.offset() == log.endOffset() : found == Found.FILLER) {
            return false;
        }
        throw damaged(part, reader.offset());
    }

    private static IOException damaged(SourceFile part, long physicalOffset) {
        return new IOException(
                "'"
                        + part.path()
                        + "' is damaged at byte "
                        + (physicalOffset - part.firstOffset())
                        + ": replace it with the same file of another member, and run the command again");
    }

    /** A committed message names its half message, which must not be checked back again. */
    private static ByteBuffer moved(EntryReader reader, long physicalOffset, NewOffsets offsets)
            throws IOException {
        RecordScanner scanner = reader.scanner();
        long source = scanner.isCopy() ? offsets.of(scanner.sourceOffset()) : NewOffsets.NONE;
        ByteBuffer record = reader.record();
        RecordMove.move(
                record,
                physicalOffset,
                source == NewOffsets.NONE
                        ? scanner.preparedTransactionOffset()
                        : SourceOffset.encode(source));
        return record;
    }

    /**
     * Reads both logs, and compares every byte of every record. A record whose queue offset changes is
     * written again here, because the files are not copied in order.
     *
     * @param compared gets the bytes of each file that is done
     * @return the number of records
     * @throws IOException also if a new file differs. It is deleted then, to be copied again
     */
    public long compare(Numbering numbering, Visitor visitor, LongConsumer compared)
            throws IOException {
        EntryReader old = new EntryReader();
        EntryReader converted = new EntryReader();
        long records = 0;
        boolean hasEntries = false;
        try (NewOffsets offsets = new NewOffsets(log)) {
            for (SourceFile part : log.parts()) {
                if (hasEntries && part.firstIndex() != old.index() + 1) {
                    throw damaged(part, part.firstOffset());
                }
                hasEntries = !part.isOrdinary();
                records += compare(part, old, converted, offsets, numbering, visitor);
                compared.accept(usedBytes(part));
            }
        }
        return records;
    }

    private long compare(
            SourceFile part,
            EntryReader old,
            EntryReader converted,
            NewOffsets offsets,
            Numbering numbering,
            Visitor visitor)
            throws IOException {
        Path target = target(part);
        long records = 0;
        boolean isSame = true;
        try (StoreFile from = log.open(part);
                StoreFile to = files.open(target)) {
            old.begin(part, from);
            converted.begin(
                    new SourceFile(target, log.newOffset(part), part.bytes(), SourceFile.ORDINARY),
                    to);
            while (isSame && next(part, old)) {
                long at = converted.offset();
                ByteBuffer expected = moved(old, at, offsets);
                long queueOffset = numbering.queueOffset(old.scanner(), at);
                boolean isRecord = converted.next() == Found.RECORD;
                isSame = isRecord && converted.record().equals(expected);
                if (isRecord && queueOffset != old.scanner().queueOffset()) {
                    RecordMove.renumber(expected, queueOffset);
                    isSame |= converted.record().equals(expected); // by an interrupted run
                    to.write(expected.duplicate(), at - log.newOffset(part));
                }
                if (isSame) {
                    visitor.visit(old.scanner(), expected);
                    records++;
                }
            }
            isSame =
                    isSame
                            && converted.next() == (isLast(part) ? Found.NOTHING : Found.FILLER)
                            && to.length() == part.bytes();
            to.force();
        }
        if (!isSame) {
            files.delete(target);
            throw new IOException(
                    "'"
                            + target
                            + "' differed from its source after "
                            + records
                            + " records, and is deleted: check the disk, and run the command again");
        }
        return records;
    }
}
