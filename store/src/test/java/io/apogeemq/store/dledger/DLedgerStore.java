package io.apogeemq.store.dledger;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes the log, the queues and the small files of member n0, as RocketMQ does. */
public final class DLedgerStore {
    private static final int QUEUE_FILE_ENTRIES = 10;

    /** A record as it was appended. */
    public record Stored(long physicalOffset, long queueOffset, byte[] bytes) {}

    private final Path root;
    private final int fileBytes;
    private final Map<Path, ByteBuffer> logFiles = new LinkedHashMap<>();
    private final Map<String, List<Stored>> queues = new LinkedHashMap<>(); // by directory
    private ByteBuffer file; // null: the next entry begins one
    private long fileOffset;
    private boolean isOrdinary;
    private long index = -1;
    private long term = 1;

    /** @param isOrdinary whether the log begins without DLedger */
    public DLedgerStore(Path root, int fileBytes, long firstOffset, boolean isOrdinary) {
        this.root = root;
        this.fileBytes = fileBytes;
        this.fileOffset = firstOffset;
        this.isOrdinary = isOrdinary;
    }

    public Path dataDir() {
        return root.resolve("dledger-n0/data");
    }

    public void switchToDLedger() {
        closeFile();
        isOrdinary = false;
    }

    /** A new leader writes an entry without a record. */
    public void elect() {
        term++;
        beginEntry(0);
    }

    public Stored append(String topic, int queueId, String body) {
        return append(topic, queueId, body, "", 0);
    }

    /** @param properties as {@code name=value;} */
    public Stored append(String topic, int queueId, String body, String properties, long source) {
        byte[] text = body.getBytes(StandardCharsets.UTF_8);
        byte[] name = topic.getBytes(StandardCharsets.UTF_8);
        byte[] pairs =
                properties.replace('=', '\1').replace(';', '\2').getBytes(StandardCharsets.UTF_8);
        int bytes = RecordLayout.recordBytes(8, 8, text.length, name.length, pairs.length);
        beginEntry(bytes);
        List<Stored> queue =
                queues.computeIfAbsent(topic + '/' + queueId, any -> new ArrayList<>());
        long physicalOffset = fileOffset + file.position();
        long now = System.currentTimeMillis();
        long host = 0x7F000001_00002A9FL;
        ByteBuffer record = ByteBuffer.allocate(bytes);
        record.putInt(bytes).putInt(RecordLayout.MAGIC_V1).putInt(MessageExt.crcOf(text));
        record.putInt(queueId).putInt(0).putLong(queue.size()).putLong(physicalOffset).putInt(0);
        record.putLong(now).putLong(host).putLong(now).putLong(host).putInt(0).putLong(source);
        record.putInt(text.length).put(text).put((byte) name.length).put(name);
        record.putShort((short) pairs.length).put(pairs);
        file.put(record.array());
        queue.add(new Stored(physicalOffset, queue.size(), record.array()));
        return queue.get(queue.size() - 1);
    }

    /**
     * Appends to queue 0 as release 4.8.0 may.
     *
     * @param named the queue offset in the record, whatever its place in the queue
     */
    public void appendMisnumbered(String topic, String body, long named, boolean isQueued) {
        Stored stored = append(topic, 0, body);
        file.putLong(
                (int) (stored.physicalOffset() - fileOffset) + RecordLayout.QUEUE_OFFSET, named);
        if (!isQueued) {
            queues.get(topic + "/0").remove(stored);
        }
    }

    private void beginEntry(int recordBytes) {
        int bytes = recordBytes + (isOrdinary ? 0 : 48);
        if (file != null && file.remaining() < bytes + 8) {
            closeFile();
        }
        if (file == null) {
            file = ByteBuffer.allocate(fileBytes);
            Path directory = isOrdinary ? root.resolve("commitlog") : dataDir();
            logFiles.put(directory.resolve(StoreLayout.segmentName(fileOffset)), file);
        }
        if (!isOrdinary) {
            long at = fileOffset + file.position();
            file.putInt(1).putInt(bytes).putLong(++index).putLong(term).putLong(at);
            file.put(new byte[12]).putInt(recordBytes);
        }
    }

    /** The next entry begins a file. */
    public void closeFile() {
        if (file != null) {
            int left = file.remaining();
            file.putInt(isOrdinary ? left : -1)
                    .putInt(isOrdinary ? RecordLayout.MAGIC_BLANK : left);
            file = null;
            fileOffset += fileBytes;
        }
    }

    public void deleteTopic(String topic) {
        queues.keySet().removeIf(directory -> directory.startsWith(topic + '/'));
    }

    /** Writes all as after a clean stop, and returns the log files. */
    public List<Path> write() throws IOException {
        for (Map.Entry<Path, ByteBuffer> log : logFiles.entrySet()) {
            write(log.getKey(), log.getValue().array());
        }
        for (Map.Entry<String, List<Stored>> queue : queues.entrySet()) {
            List<Stored> all = queue.getValue();
            for (int first = 0; first < all.size(); first += QUEUE_FILE_ENTRIES) {
                ByteBuffer entries = ByteBuffer.allocate(QUEUE_FILE_ENTRIES * 20);
                for (Stored it :
                        all.subList(first, Math.min(all.size(), first + QUEUE_FILE_ENTRIES))) {
                    entries.putLong(it.physicalOffset()).putInt(it.bytes().length).putLong(0);
                }
                Path directory = root.resolve("consumequeue").resolve(queue.getKey());
                write(directory.resolve(StoreLayout.segmentName(first * 20L)), entries.array());
            }
        }
        write("dledger-n0/checkpoint", "committedIndex=%d\nendIndex=%d\n".formatted(index, index));
        write("dledger-n0/currterm", "voteLeader=n0\ncurrTerm=" + term + "\n");
        write("lock", "lock");
        return List.copyOf(logFiles.keySet());
    }

    public void write(String name, String text) throws IOException {
        write(root.resolve(name), text.getBytes(StandardCharsets.UTF_8));
    }

    private static void write(Path path, byte[] content) throws IOException {
        Files.createDirectories(path.getParent());
        Files.write(path, content);
    }

    /** As {@code mqstore position} prints it, without the member. */
    public String position() {
        return term + ":" + index;
    }
}
