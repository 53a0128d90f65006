package io.apogeemq.store.commitlog;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.file.FilePreallocator;
import io.apogeemq.store.file.ForceFailed;
import io.apogeemq.store.file.MappedFile;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * Makes room for an append: disk blocks, buffer space, the next file.
 *
 * <p>Threads: any. No I/O under the append lock: an appender that lacks something releases the lock,
 * gets it, and retries.
 *
 * <p>Errors: a full disk refuses the append, with nothing written.
 */
final class LogSpace implements FilePreallocator.Progress {
    private final CommitLogConfig config;
    private final LogEnd end;
    private final WriteGate gate;
    private final FilePreallocator preallocator;
    private final LongAdder allocationWaits = new LongAdder();

    /** What an append may have to wait for. */
    private enum Missing {
        NOTHING,
        OPEN_GATE,
        /** The current file is full: close it and roll over to the next. */
        FILE,
        BLOCKS,
        /** The write buffer is full. */
        WRITE
    }

    /** Why an append is refused. */
    record Refusal(RefusalReason reason, String detail) {}

    LogSpace(CommitLogConfig config, LogEnd end, WriteGate gate, Clock clock, Loops loops) {
        this.config = config;
        this.end = end;
        this.gate = gate;
        this.preallocator =
                new FilePreallocator(
                        config.files(),
                        config.directory(),
                        config.fileBytes(),
                        config.preallocateBytes(),
                        config.forcesBlocks(),
                        this,
                        clock,
                        loops);
    }

    /** Starts preallocation. */
    void start() {
        preallocator.start();
        preallocator.wake();
    }

    /**
     * Takes the append lock once there is room for the given bytes; the caller releases it. If
     * there can't be room, returns the reason, without the lock.
     */
    Optional<Refusal> lockWithRoom(int bytes, boolean isCopy) {
        while (true) {
            Missing missing = Missing.OPEN_GATE;
            end.lock();
            try {
                missing = missingFor(bytes, isCopy);
            } finally {
                if (missing != Missing.NOTHING) {
                    end.unlock();
                }
            }
            if (missing == Missing.NOTHING) {
                return Optional.empty();
            }
            Optional<Refusal> refusal = makeRoom(missing, bytes);
            if (refusal.isPresent()) {
                return refusal;
            }
        }
    }

    /** What an append of this size has to wait for. Append lock held. */
    private Missing missingFor(int bytes, boolean isCopy) {
        if (!gate.isOpen() && !(isCopy && gate.acceptsCopy(end.appendedOffset() + bytes))) {
            return Missing.OPEN_GATE;
        }
        MappedFile file = end.currentFile();
        int position = (int) (end.appendedOffset() - file.firstOffset());
        int needed = position + bytes + RecordLayout.BLANK_BYTES; // leave room for the filler
        if (needed > config.fileBytes()) {
            return Missing.FILE;
        }
        int allocated = file.allocatedEnd();
        if (needed > allocated) {
            return Missing.BLOCKS;
        }
        if (!end.buffer().hasRoom(bytes)) {
            return Missing.WRITE;
        }
        if (needed + preallocator.lowWaterBytes() > Math.min(allocated, config.fileBytes())) {
            preallocator.wake();
        }
        return Missing.NOTHING;
    }

    /** Provides what is missing, or returns why that is impossible. Append lock not held. */
    private Optional<Refusal> makeRoom(Missing missing, int bytes) {
        return switch (missing) {
            case NOTHING -> throw new AssertionError("nothing is missing");
            case OPEN_GATE -> gate.closed().map(why -> new Refusal(why.reason(), why.detail()));
            case WRITE -> {
                end.drain();
                yield Optional.empty();
            }
            case FILE, BLOCKS -> allocate(missing, bytes);
        };
    }

    private Optional<Refusal> allocate(Missing missing, int bytes) {
        allocationWaits.increment();
        try {
            MappedFile file = end.currentFile();
            int position = (int) Math.max(0, end.appendedOffset() - file.firstOffset());
            if (missing == Missing.FILE) {
                preallocator.require(file, position + RecordLayout.BLANK_BYTES);
                preallocator.prepareNext(file.endOffset());
                end.rollOver(file, bytes, preallocator);
            } else {
                preallocator.require(file, position + bytes + RecordLayout.BLANK_BYTES);
            }
            return Optional.empty();
        } catch (ForceFailed e) {
            onForceFailed(e); // closes the gate; the retry then refuses
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    new Refusal(
                            RefusalReason.DISK_FULL,
                            "no room for a record of "
                                    + bytes
                                    + " bytes on the disk of '"
                                    + config.directory()
                                    + "': "
                                    + e.getMessage()
                                    + "; messages are accepted again when there is space: delete"
                                    + " something there, or lower fileReservedTime"));
        }
    }

    /** The file that takes the next bytes of a master's log, with blocks for this many. */
    MappedFile fileFor(int bytes) throws IOException {
        try {
            MappedFile file = end.currentFile();
            if (end.writtenOffset() == file.endOffset()) {
                file = end.fileBehind(file, preallocator);
            }
            int needed = (int) (end.writtenOffset() - file.firstOffset()) + bytes;
            int allocated = file.allocatedEnd();
            if (needed > allocated) {
                allocationWaits.increment();
                preallocator.require(file, needed);
            } else if (needed + preallocator.lowWaterBytes()
                    > Math.min(allocated, config.fileBytes())) {
                preallocator.wake();
            }
            return file;
        } catch (ForceFailed e) {
            onForceFailed(e);
            throw e;
        }
    }

    @Override
    public MappedFile currentFile() {
        return end.currentFile();
    }

    @Override
    public long appendedOffset() {
        return end.appendedOffset();
    }

    /** Nothing is preallocated while space is short: the rest is reserved for small files. */
    @Override
    public boolean mayGrow() {
        return gate.hasSpace();
    }

    @Override
    public boolean grow(WriteGate.Growth step) throws IOException {
        return gate.grow(step);
    }

    @Override
    public void onForceFailed(ForceFailed cause) {
        gate.failStop("the log could not be flushed to disk", cause);
    }

    /** Why the log can't grow now; empty if it can. */
    String trouble() {
        return preallocator.trouble();
    }

    long allocationWaits() {
        return allocationWaits.sum();
    }

    void close() {
        preallocator.close();
    }
}
