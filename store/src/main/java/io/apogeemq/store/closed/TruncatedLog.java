package io.apogeemq.store.closed;

import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of the records that a truncation is about to remove.
 *
 * <pre>
 * truncated/{store time of the first record}-{its offset}/commitlog/{20 digits}
 * </pre>
 *
 * Each file is a piece of one log file, named by the offset of its first byte. So whatever reads the
 * log of a store reads the copy.
 *
 * <p>Threads: confined to one, which holds the lock of the store.
 */
final class TruncatedLog {
    private static final Logger log = LoggerFactory.getLogger(TruncatedLog.class);
    private static final int BUFFER_BYTES = 64 << 10;

    /** A copy takes at most a tenth of the free space: the rest is for the master's log. */
    private static final int FREE_SPACE_DIVISOR = 10;

    private record Tail(long from, long to, long storeTimestamp) {}

    private final StoreFiles files;
    private final StoreLayout layout;

    TruncatedLog(StoreFiles files, StoreLayout layout) {
        this.files = files;
        this.layout = layout;
    }

    /** Durably copies the records behind an offset, if there are any and the disk has room. */
    void keep(List<LogFile> segments, long logEnd) throws IOException {
        long room = roomBytes();
        Optional<Tail> found = find(segments, logEnd, room);
        if (found.isEmpty()) {
            return;
        }
        Tail tail = found.get();
        if (tail.to() - tail.from() > room) {
            log.warn(
                    "the disk has no room for a copy of the truncated messages from={} roomBytes={}",
                    tail.from(),
                    room);
            return;
        }
        Path copy = layout.truncatedDir().resolve(tail.storeTimestamp() + "-" + tail.from());
        Path pieces = copy.resolve("commitlog");
        files.createPrivateDirectory(layout.truncatedDir());
        files.createDirectories(pieces);
        for (LogFile segment : segments) {
            long from = Math.max(tail.from(), segment.firstOffset());
            long to = Math.min(tail.to(), segment.endOffset());
            if (from < to) {
                copy(segment, from, to, pieces.resolve(StoreLayout.segmentName(from)));
            }
        }
        files.forceDirectory(pieces);
        log.warn(
                "truncated messages are kept, 'mqadmin salvage' copies the confirmed ones to the master folder={} bytes={}",
                copy,
                tail.to() - tail.from());
    }

    long roomBytes() throws IOException {
        return files.usableBytes(layout.rootDir()) / FREE_SPACE_DIVISOR;
    }

    /** Reads no further than is needed to see that they don't fit. */
    private Optional<Tail> find(List<LogFile> segments, long logEnd, long room) throws IOException {
        RecordScanner scanner = new RecordScanner();
        Tail tail = null;
        try (LogWalk walk = new LogWalk(files, segments, LogWalk.Range.behind(logEnd), scanner)) {
            for (LogWalk.Step step = walk.next(); step != LogWalk.Step.END; step = walk.next()) {
                if (step == LogWalk.Step.RECORD) {
                    tail =
                            tail == null
                                    ? new Tail(
                                            walk.recordOffset(),
                                            walk.position(),
                                            scanner.storeTimestamp())
                                    : new Tail(tail.from(), walk.position(), tail.storeTimestamp());
                    if (tail.to() - tail.from() > room) {
                        break;
                    }
                }
            }
        }
        return Optional.ofNullable(tail);
    }

    /** Never shortens a piece: an interrupted truncation may have removed some of its records. */
    private void copy(LogFile segment, long from, long to, Path piece) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try (StoreFile in = files.openToRead(segment.path());
                StoreFile out = files.create(piece)) {
            for (long at = from; at < to; at += BUFFER_BYTES) {
                buffer.clear().limit((int) Math.min(BUFFER_BYTES, to - at));
                try {
                    in.read(buffer, at - segment.firstOffset());
                } catch (IOException e) { // a bad sector must not keep the store from being mended
                    log.warn("a part of the truncated log can't be read offset={}", at, e);
                }
                out.write(buffer.flip(), at - from);
            }
            out.force();
        }
    }
}
