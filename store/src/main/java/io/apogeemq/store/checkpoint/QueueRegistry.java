package io.apogeemq.store.checkpoint;

import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.Crc;
import io.apogeemq.store.file.Misplaced;
import io.apogeemq.store.file.StoreFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queues of a store with their lengths, and the deleted topics; written at a clean stop and
 * from time to time before. Tells the next start which queue files are missing, short, outdated or
 * unflushed, and the next queue offsets.
 *
 * <pre>
 * big-endian
 *   int64  mark "AMQueue3"
 *   int64  the entries counted below belong to records below this physical offset
 *   text   the PageCacheId with which it was written; empty if nobody knows
 *   int32  number of queues; each:
 *            text   topic
 *            int32  queueId
 *            int64  first entry that points to a message
 *            int64  physical offset in it
 *            int64  behind the last entry; 0 if it has no files
 *            int64  physical offset in the last entry
 *            int64  entries below are surely on disk
 *            int64  physical offset of the first that may not be, or below; 2^63-1 if all are
 *            int64  what the next message gets
 *   int32  number of deleted topics; each: text topic; int64 deleted below physical offset
 *   int32  CRC-32 of everything before
 * text: int16 length, UTF-8
 * </pre>
 *
 * <p>Threads: confined to the thread that opens, closes, or deletes topics; one at a time.
 */
public final class QueueRegistry {

    private static final long MARK = 0x414D517565756533L;

    /** "AMQueue2", of former builds: the same without the two physical offsets of entries. */
    private static final long OLD_MARK = 0x414D517565756532L;

    private static final int MIN_BYTES = 8 + 8 + 2 + 4 + 4 + 4;

    private static final Logger log = LoggerFactory.getLogger(QueueRegistry.class);

    private final StoreFiles files;
    private final AtomicFile file;

    /**
     * One queue.
     *
     * @param minOffset first entry that points to a message
     * @param firstPhysicalOffset physical offset in that entry
     * @param maxOffset end of its entries; 0 if it has no files
     * @param lastPhysicalOffset physical offset in its last entry
     * @param forcedOffset entries below are flushed, the others at least written
     * @param dirtyFrom physical offset of the first entry that may not be flushed, or lower; {@link
     *     #ON_DISK} if all are
     * @param nextOffset queue offset of the next message
     */
    public record Queue(
            String topic,
            int queueId,
            long minOffset,
            long firstPhysicalOffset,
            long maxOffset,
            long lastPhysicalOffset,
            long forcedOffset,
            long dirtyFrom,
            long nextOffset) {

        /** All entries are flushed. */
        public static final long ON_DISK = Long.MAX_VALUE;

        public boolean hasFiles() {
            return maxOffset > 0;
        }

        /** The messages below this queue offset have expired, and maybe more. */
        private long expiredBelow(long logBegin) {
            return lastPhysicalOffset < logBegin ? maxOffset : minOffset;
        }

        /** A queue without files. */
        public static Queue without(String topic, int queueId, long nextOffset) {
            return new Queue(topic, queueId, 0, 0, 0, 0, 0, ON_DISK, nextOffset);
        }
    }

    /** A deleted topic: its records below a physical offset belong to no queue. */
    public record Deleted(String topic, long belowPhysicalOffset) {}

    /**
     * Content of the registry.
     *
     * @param asOfPhysicalOffset the queue entries belong to records below
     * @param pageCacheId page cache with which it was written; empty if unflushed queue files
     *     can't be trusted
     */
    public record Content(
            long asOfPhysicalOffset,
            String pageCacheId,
            List<Queue> queues,
            List<Deleted> deletedTopics) {
        public static final Content EMPTY = new Content(0, "", List.of(), List.of());

        public Content {
            queues = List.copyOf(queues);
            deletedTopics = List.copyOf(deletedTopics);
        }

        /** The entries of all records below this physical offset were flushed. */
        public long onDiskBelow() {
            return queues.stream()
                    .mapToLong(Queue::dirtyFrom)
                    .reduce(asOfPhysicalOffset, Math::min);
        }

        /** Only the next offset of every queue. */
        public List<Queue> numbers() {
            return queues.stream()
                    .map(q -> Queue.without(q.topic(), q.queueId(), q.nextOffset()))
                    .toList();
        }

        /** A copy that knows nothing of the topics that were deleted behind a physical offset. */
        public Content withoutDeletionsBehind(long physicalOffset) {
            Set<String> undone =
                    deletedTopics.stream()
                            .filter(d -> d.belowPhysicalOffset() > physicalOffset)
                            .map(Deleted::topic)
                            .collect(Collectors.toSet());
            return new Content(
                    asOfPhysicalOffset,
                    pageCacheId,
                    queues.stream().filter(q -> !undone.contains(q.topic())).toList(),
                    deletedTopics.stream().filter(d -> !undone.contains(d.topic())).toList());
        }

        /** A copy without the queue lengths, for queues that another broker has changed. */
        public Content withoutLengths() {
            return new Content(0, "", numbers(), deletedTopics);
        }

        /**
         * The part that is still valid for the remaining log; the same if all of it is. The next
         * offsets of lost records are dropped, except for queues without files and topics that were
         * ever deleted, since nothing else has them. The offsets of expired messages stay taken.
         *
         * @param wholeBelow no record below is lost
         * @param hasEntries whether a queue has some after the recovery; then they tell where it ends
         */
        public Content forLog(long begin, long wholeBelow, long end, Predicate<Queue> hasEntries) {
            List<Deleted> deleted =
                    deletedTopics.stream()
                            .map(
                                    d ->
                                            new Deleted(
                                                    d.topic(),
                                                    Math.min(d.belowPhysicalOffset(), end)))
                            .toList();
            if (asOfPhysicalOffset <= wholeBelow) {
                return new Content(asOfPhysicalOffset, pageCacheId, queues, deleted);
            }
            Set<String> names =
                    deletedTopics.stream().map(Deleted::topic).collect(Collectors.toSet());
            List<Queue> kept = new ArrayList<>();
            for (Queue queue : queues) {
                boolean keepsAll = !queue.hasFiles() || names.contains(queue.topic());
                long next = keepsAll ? queue.nextOffset() : queue.expiredBelow(begin);
                if (keepsAll || (next > 0 && !hasEntries.test(queue))) {
                    kept.add(Queue.without(queue.topic(), queue.queueId(), next));
                }
            }
            return new Content(0, "", kept, deleted);
        }
    }

    public QueueRegistry(StoreFiles files, Path path) {
        this.files = files;
        this.file = new AtomicFile(files, path);
    }

    /**
     * The newest valid version, or empty. Nearly all of it can be found in the queue files, so a
     * damaged registry does not prevent a start.
     */
    public Content readOrEmpty() throws IOException {
        try {
            return read();
        } catch (AccessDeniedException e) { // not damaged
            throw e;
        } catch (IOException e) {
            log.warn(
                    "list of queues is damaged: queues without files begin at 0 again, records of"
                            + " deleted topics may come back file={}",
                    file.path(),
                    e);
            Misplaced.makeRoomForFile(files, file.path());
            Misplaced.makeRoomForFile(files, file.backupPath());
            return Content.EMPTY;
        }
    }

    /**
     * The newest valid version; empty if none was ever written.
     *
     * @throws IOException if there is no valid one
     */
    public Content read() throws IOException {
        Optional<byte[]> bytes = file.read(QueueRegistry::isValid);
        return bytes.isPresent() ? parse(bytes.get()) : Content.EMPTY;
    }

    /** Whether the file itself is there and valid, whatever its backup holds. */
    public boolean isIntact() {
        return intactBytes().isPresent();
    }

    /** What the file itself holds, if it {@link #isIntact}. */
    public Optional<Content> readIfIntact() throws IOException {
        Optional<byte[]> bytes = intactBytes();
        return bytes.isPresent() ? Optional.of(parse(bytes.get())) : Optional.empty();
    }

    private Optional<byte[]> intactBytes() {
        try {
            return files.read(file.path()).filter(QueueRegistry::isValid);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Replaces the file; returns its size in bytes. */
    public int write(Content content) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(MARK);
        out.writeLong(content.asOfPhysicalOffset());
        writeText(out, content.pageCacheId());
        out.writeInt(content.queues().size());
        for (Queue queue : content.queues()) {
            writeText(out, queue.topic());
            out.writeInt(queue.queueId());
            out.writeLong(queue.minOffset());
            out.writeLong(queue.firstPhysicalOffset());
            out.writeLong(queue.maxOffset());
            out.writeLong(queue.lastPhysicalOffset());
            out.writeLong(queue.forcedOffset());
            out.writeLong(queue.dirtyFrom());
            out.writeLong(queue.nextOffset());
        }
        out.writeInt(content.deletedTopics().size());
        for (Deleted deleted : content.deletedTopics()) {
            writeText(out, deleted.topic());
            out.writeLong(deleted.belowPhysicalOffset());
        }
        out.writeInt(Crc.of(bytes.toByteArray(), bytes.size()));
        file.replace(bytes.toByteArray());
        return bytes.size();
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        out.writeShort(utf8.length);
        out.write(utf8);
    }

    private static boolean isValid(byte[] bytes) {
        if (bytes.length < MIN_BYTES) {
            return false;
        }
        ByteBuffer view = ByteBuffer.wrap(bytes);
        return (view.getLong(0) == MARK || view.getLong(0) == OLD_MARK)
                && view.getInt(bytes.length - 4) == Crc.of(bytes, bytes.length - 4);
    }

    private static Content parse(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        boolean isOld = in.readLong() == OLD_MARK;
        long asOf = in.readLong();
        String pageCacheId = readText(in);
        int queueCount = in.readInt();
        List<Queue> queues = new ArrayList<>();
        String topic = "";
        for (int i = 0; i < queueCount; i++) {
            String next = readText(in);
            topic = next.equals(topic) ? topic : next; // share one String per topic
            queues.add(
                    new Queue(
                            topic,
                            in.readInt(),
                            in.readLong(),
                            isOld ? 0 : in.readLong(),
                            in.readLong(),
                            isOld ? 0 : in.readLong(),
                            in.readLong(),
                            in.readLong(),
                            in.readLong()));
        }
        int deletedCount = in.readInt();
        List<Deleted> deleted = new ArrayList<>();
        for (int i = 0; i < deletedCount; i++) {
            deleted.add(new Deleted(readText(in), in.readLong()));
        }
        Content content = new Content(asOf, pageCacheId, queues, deleted);
        return isOld ? content.withoutLengths() : content;
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.UTF_8);
    }
}
