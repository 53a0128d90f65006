package io.apogeemq.store.commitlog;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.Crc;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the bytes of a master's log to this one. They may be cut anywhere.
 *
 * <pre>
 * next in the stream                 then
 *   a whole record, intact           written, and numbered as an append would be
 *   a part of a record               kept in memory until the rest comes
 *   a filler                         closes the file when all of it has come
 *   damage, for the first time       {@link DamagedLog}: fetch it again
 *   the same bytes again             the master has no others: written, and skipped by the dispatch
 * </pre>
 *
 * <p>Only checked bytes are written, so a crash leaves nothing that the master does not have.
 *
 * <p>Threads: one at a time, while the log takes no other appends.
 */
public final class LogFollower {

    private static final Logger logger = LoggerFactory.getLogger(LogFollower.class);

    /** Fits into the CPU cache; grows for a larger record. */
    private static final int DEFAULT_BYTES = 128 * 1024;

    /** What is next in the stream. */
    private enum Next {
        RECORD,
        FILLER,
        /** Too few bytes to tell, or to have all of it. */
        INCOMPLETE,
        DAMAGE
    }

    /** Damaged bytes that are fetched again. */
    private record Suspicion(long physicalOffset, int length, int crc) {}

    private final CommitLog log;
    private final Clock clock;
    private final RecordScanner scanner = new RecordScanner();
    private final RecordScanner others = new RecordScanner(); // of the same batch
    private final TopicNames topics = new TopicNames();
    private final RecordKeys keys = new RecordKeys();
    private final LightQueues.Finder lightQueues = new LightQueues.Finder();

    private ByteBuffer bytes = ByteBuffer.allocateDirect(DEFAULT_BYTES); // from the log's end on
    private int length; // received, not in the log yet
    private int smallReceives; // since a large buffer was last needed
    private int fillerBytes; // of the filler that is next; 0: none
    private boolean isSearching; // for the next record behind a damaged one
    private int verifiedTo; // records of a batch before this position are verified
    private int damagedBytes; // length of the damage that was found last
    private long brokenBatchTo; // end of a batch that is damaged on the master
    private Suspicion suspicion = new Suspicion(-1, 0, 0);
    private DamagedLog damage; // found in this call; null: none

    private long newestMillis; // store time of the last record in this call; 0: none
    private volatile long lateMillis;

    public LogFollower(CommitLog log, Clock clock) {
        this.log = log;
        this.clock = clock;
    }

    /** How long after its store time the last record arrived, by this clock. Any thread. */
    public long lateMillis() {
        return lateMillis;
    }

    /**
     * Appends the next bytes.
     *
     * @param input its position moves behind what was taken. After an {@code IOException} other
     *     than {@link DamagedLog}, such as a full disk, call again with the same buffer
     * @return end of the log
     */
    public long append(ByteBuffer input) throws IOException {
        do {
            MappedFile file = log.space().fileFor(length);
            int left = (int) (file.endOffset() - log.writtenOffset());
            if (fillerBytes == 0) {
                receive(input, left);
                log.space().fileFor(length);
                int taken = log.end().appendChecked(bytes, () -> check(left));
                drop(taken);
                if (damage != null) {
                    DamagedLog found = damage;
                    restart();
                    throw found;
                }
            } else {
                int more = Math.min(input.remaining(), fillerBytes - length);
                input.position(input.position() + more);
                length += more;
            }
            if (fillerBytes > 0 && length == fillerBytes) {
                log.space().fileFor(Math.min(length, RecordLayout.BLANK_BYTES));
                log.end().closeCurrent();
                length = 0;
                fillerBytes = 0;
            }
        } while (input.hasRemaining());
        if (newestMillis != 0) {
            lateMillis = clock.millis() - newestMillis;
            newestMillis = 0;
        }
        return log.writtenOffset();
    }

    /** Drops an incomplete record; returns the end of the log, from which to go on. */
    public long restart() {
        length = 0;
        fillerBytes = 0;
        isSearching = false;
        damage = null;
        return log.writtenOffset();
    }

    /** Copies what fits, but nothing behind the end of the file. */
    private void receive(ByteBuffer input, int left) {
        if (length == bytes.capacity()) {
            resize(2 * length);
        } else if (bytes.capacity() > DEFAULT_BYTES) {
            shrinkIfIdle();
        }
        int wanted = length < DEFAULT_BYTES ? DEFAULT_BYTES : bytes.capacity();
        int more = Math.min(input.remaining(), Math.min(wanted, left) - length);
        bytes.put(length, input, input.position(), more);
        input.position(input.position() + more);
        length += more;
    }

    /** Not after each large record or batch: the buffers that are given up stay in memory until the next collection. */
    private void shrinkIfIdle() {
        smallReceives = length < DEFAULT_BYTES ? smallReceives + 1 : 0;
        if (smallReceives >= WriteBuffer.IDLE_WRITES) {
            resize(DEFAULT_BYTES);
        }
    }

    private void resize(int capacity) {
        smallReceives = 0;
        ByteBuffer other = ByteBuffer.allocateDirect(capacity);
        other.put(0, bytes, 0, length);
        bytes = other;
    }

    private void drop(int taken) {
        if (taken > 0 && fillerBytes == 0) {
            bytes.put(0, bytes, taken, length - taken);
        }
        length -= taken;
    }

    /**
     * Checks everything received, and numbers the records; append lock held.
     *
     * @param left bytes from the end of the log to the end of the file
     * @return end of what belongs to the log
     */
    private int check(int left) {
        long start = log.writtenOffset();
        int at = 0;
        verifiedTo = 0;
        int damagedFrom = isSearching ? 0 : -1;
        while (at < length) {
            Next next = next(at, left - at, start + at);
            if (next == Next.DAMAGE && !isSearching) {
                if (!isOfMaster(at, left - at, start + at)) {
                    break;
                }
                int skipped = accept(at, start + at);
                if (skipped > 0) {
                    log.damagedRanges().add(start + at, start + at + skipped);
                    at += skipped;
                }
                continue;
            }
            if (next == Next.DAMAGE) {
                damagedFrom = damagedFrom < 0 ? at : damagedFrom;
                at += extent(at, start + at);
                continue;
            }
            if (next == Next.INCOMPLETE) {
                break;
            }
            if (damagedFrom >= 0 && damagedFrom < at) {
                log.damagedRanges().add(start + damagedFrom, start + at);
            }
            damagedFrom = -1;
            isSearching = false;
            if (next == Next.FILLER) {
                fillerBytes = left - at;
                break;
            }
            number(start + at);
            at += scanner.recordBytes();
        }
        if (damagedFrom >= 0 && damagedFrom < at) {
            log.damagedRanges().add(start + damagedFrom, start + at);
        }
        return at;
    }

    private Next next(int at, int left, long physicalOffset) {
        int room = length - at;
        if (left < RecordLayout.BLANK_BYTES) {
            return Next.FILLER;
        }
        if (room < RecordLayout.BLANK_BYTES) {
            return Next.INCOMPLETE;
        }
        int size = bytes.getInt(at + RecordLayout.TOTAL_SIZE);
        int magic = bytes.getInt(at + RecordLayout.MAGIC);
        if (magic == RecordLayout.MAGIC_BLANK && size == left) {
            return Next.FILLER;
        }
        damagedBytes = room;
        if (!isPlausible(size, magic, left)) {
            return Next.DAMAGE;
        }
        if (size > room) {
            return contradictsItself(at, room, size, magic, physicalOffset)
                    ? Next.DAMAGE
                    : Next.INCOMPLETE;
        }
        boolean isNew = at >= verifiedTo;
        if (scanner.inspect(bytes, at, at + size, physicalOffset, isNew) != RecordCheck.VALID) {
            damagedBytes = size;
            return Next.DAMAGE;
        }
        return isNew && scanner.batchBytesBehind() > 0 && physicalOffset >= brokenBatchTo
                ? nextBatch(at, left, physicalOffset)
                : Next.RECORD;
    }

    /**
     * Verifies the client batch that begins with the record in the scanner. It is appended as a
     * whole: recovery drops an incomplete one, also if a part was flushed.
     */
    private Next nextBatch(int at, int left, long physicalOffset) {
        int behind = scanner.batchBytesBehind();
        if (behind > left - scanner.recordBytes()) {
            return Next.RECORD; // not one of our batches
        }
        int end = at + scanner.recordBytes() + behind;
        if (end > length) {
            return Next.INCOMPLETE;
        }
        int next = at + scanner.recordBytes();
        while (next < end) {
            RecordCheck check = others.inspect(bytes, next, end, physicalOffset + next - at, true);
            if (check != RecordCheck.VALID) {
                damagedBytes = end - at;
                return Next.DAMAGE;
            }
            next += others.recordBytes();
        }
        verifiedTo = end;
        return Next.RECORD;
    }

    private static boolean isPlausible(int size, int magic, int left) {
        return RecordLayout.isMessage(magic)
                && size >= RecordLayout.MIN_RECORD_BYTES
                && size <= Math.min(left, LogWalk.MAX_RECORD_BYTES);
    }

    /** Whether the first bytes of a record show already that its size, or all of it, is wrong. */
    private boolean contradictsItself(int at, int room, int size, int magic, long physicalOffset) {
        if (room < RecordLayout.PHYSICAL_OFFSET + Long.BYTES) {
            return false;
        }
        if (bytes.getLong(at + RecordLayout.PHYSICAL_OFFSET) != physicalOffset) {
            return true;
        }
        if (room < RecordLayout.SYS_FLAG + Integer.BYTES) {
            return false;
        }
        int sysFlag = bytes.getInt(at + RecordLayout.SYS_FLAG);
        int end =
                RecordLayout.headerBytes(
                        RecordLayout.bornHostBytes(sysFlag), RecordLayout.storeHostBytes(sysFlag));
        if (room < end) {
            return false;
        }
        int bodyBytes = bytes.getInt(at + end - Integer.BYTES);
        if (bodyBytes < 0 || bodyBytes > size - end) {
            return true;
        }
        end += bodyBytes;
        int lengthBytes = RecordLayout.topicLengthBytes(magic);
        if (room < end + lengthBytes) {
            return false;
        }
        int topicBytes = lengthBytes == 1 ? bytes.get(at + end) : bytes.getShort(at + end);
        end += lengthBytes + topicBytes;
        if (topicBytes < 0 || room < end + Short.BYTES) {
            return topicBytes < 0 || end > size;
        }
        return end + Short.BYTES + bytes.getShort(at + end) != size;
    }

    /**
     * Whether the same damaged bytes came before, so that the master has no others. If not, they are
     * fetched again: either {@link #damage} is set, or more must come before they can be compared.
     */
    private boolean isOfMaster(int at, int left, long physicalOffset) {
        boolean isAgain = suspicion.physicalOffset() == physicalOffset;
        if (isAgain && length - at < suspicion.length()) {
            return false;
        }
        if (isAgain && crcOf(at, suspicion.length()) == suspicion.crc()) {
            return true;
        }
        suspicion = new Suspicion(physicalOffset, damagedBytes, crcOf(at, damagedBytes));
        damage =
                new DamagedLog(
                        physicalOffset,
                        RecordDiagnosis.of(bytes, at, length, physicalOffset, left));
        return false;
    }

    /**
     * Accepts damaged bytes as they are.
     *
     * @return how many to skip at once; 0 if only a later message of the same batch is damaged
     */
    private int accept(int at, long physicalOffset) {
        int size = bytes.getInt(at + RecordLayout.TOTAL_SIZE);
        boolean isRecord = damagedBytes >= size && size >= RecordLayout.MIN_RECORD_BYTES;
        if (isRecord && damagedBytes > size) {
            if (scanner.inspect(bytes, at, at + size, physicalOffset, true) == RecordCheck.VALID) {
                brokenBatchTo = physicalOffset + damagedBytes;
                return 0;
            }
        }
        logger.error(
                "the master's own log is damaged, its messages there are lost physicalOffset={}",
                physicalOffset);
        boolean isFramed =
                isRecord
                        && scanner.inspect(bytes, at, at + size, physicalOffset, false)
                                == RecordCheck.VALID;
        isSearching = !isFramed;
        return isFramed ? size : extent(at, physicalOffset);
    }

    /** Damaged bytes that are not searched. Damage behind a body shows only when that has come. */
    private int extent(int at, long physicalOffset) {
        return Math.min(RecordExtent.of(bytes, at, length, physicalOffset), length - at);
    }

    private int crcOf(int at, int count) {
        return Crc.of(bytes.slice(at, count));
    }

    /** Does for the record in the scanner what an append does. Hot. */
    private void number(long physicalOffset) {
        String topic = topics.of(scanner.topicArray(), scanner.topicBytes());
        newestMillis = scanner.storeTimestamp();
        lightQueues.found = false;
        keys.read(topic, scanner.propertiesArray(), 0, scanner.propertiesBytes(), lightQueues);
        log.numbering().received(scanner, topic);
        if (lightQueues.found) {
            log.numbering().receivedInLightQueues(scanner, topic);
        }
        if (LogAppends.isPlain(scanner.sysFlag()) && !lightQueues.found) {
            log.recent()
                    .add(
                            topic,
                            scanner.queueId(),
                            scanner.queueOffset(),
                            physicalOffset,
                            scanner.recordBytes(),
                            scanner.storeTimestamp(),
                            keys);
        }
    }
}
