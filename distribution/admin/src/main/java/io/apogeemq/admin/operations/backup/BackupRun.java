package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.io.Crc;
import io.apogeemq.store.replica.CommonHistory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Takes one backup. It fetches only the chunks that the folder lacks. If a failover or a restore has replaced the end of the log, new chunks are added beside the old ones, so earlier backups stay whole.
 */
public final class BackupRun {

    /** The most that an interruption wastes. */
    public static final int CHUNK_BYTES = 64 << 20;

    /** For the manifest, and for the blocks of the files. */
    static final int SPARE_BYTES = 16 << 20;

    private static final int MAX_SESSIONS = 5;

    /**
     * @param keptCount how many backups the folder keeps
     * @param verifies whether chunks that the folder has already are read
     */
    public record Choices(
            int keptCount, boolean verifies, long bytesPerSecond, int chunkBytes, Room room) {}

    /** Is asked before a run copies anything. */
    public interface Room {
        Room AS_IT_IS = (own, cluster, bytes, wanted) -> {};

        /** @param wanted the chunks of that folder that the run may use */
        void make(BackupFolder own, String cluster, long bytes, Set<Chunk> wanted)
                throws IOException;
    }

    private final BackupFolder folder;
    private final BackupSession.Broker broker;
    private final Map<String, String> settings = new TreeMap<>();
    private final Choices choices;
    private final Consumer<String> warnings;
    private long copiedBytes;

    public BackupRun(
            BackupFolder folder,
            BackupSession.Broker broker,
            Map<String, String> brokerConfig,
            Choices choices,
            Consumer<String> warnings) {
        this.folder = folder;
        this.broker = broker;
        this.choices = choices;
        this.warnings = warnings;
        settings.putAll(brokerConfig);
        settings.keySet()
                .removeIf(it -> !Manifest.SETTINGS.contains(it) && !it.equals(Manifest.RETENTION));
    }

    public Manifest run() throws IOException {
        Closeable lock = folder.lock();
        try (lock) {
            Optional<Manifest> previous = previous();
            previous.ifPresent(this::requireSameNames);
            for (int i = 0; i < MAX_SESSIONS; i++) {
                try {
                    Manifest backup =
                            take(new BackupSession(broker, choices.bytesPerSecond), previous);
                    previous.ifPresent(it -> warnOfBreak(it, backup));
                    folder.prune(choices.keptCount, Set.of());
                    return backup;
                } catch (BackupSession.Expired e) {
                    warnings.accept(e.getMessage() + ", continuing with what the broker has");
                }
            }
            throw new CommandFailed("the log expires faster than it is copied; raise --rate");
        }
    }

    /** Bytes of the log that were fetched. */
    public long copiedBytes() {
        return copiedBytes;
    }

    private Optional<Manifest> previous() throws IOException {
        for (int number : folder.numbers().descendingSet()) {
            try {
                return Optional.of(folder.manifest(number));
            } catch (DamagedBackup e) {
                warnings.accept(e.getMessage() + ": that backup can't be restored");
            }
        }
        return Optional.empty();
    }

    private void requireSameNames(Manifest previous) {
        for (String key : List.of(Manifest.CLUSTER_NAME, Manifest.BROKER_NAME)) {
            String saved = previous.settings().get(key);
            if (!saved.equals(settings.get(key))) {
                throw new CommandFailed(
                        "'"
                                + folder.directory()
                                + "' has backups of "
                                + key
                                + " '"
                                + saved
                                + "', not '"
                                + settings.get(key)
                                + "': use another folder");
            }
        }
    }

    private Manifest take(BackupSession session, Optional<Manifest> previous) throws IOException {
        List<Chunk> saved = previous.map(Manifest::chunks).orElse(List.of());
        List<Chunk> chunks = shared(session, saved);
        if (chunks.isEmpty() && !saved.isEmpty()) {
            requireSameLog(session, previous.orElseThrow());
        }
        byte[] tables = session.packedTables();
        addLeftOver(session, chunks);
        for (int i = 0; i < chunks.size(); i++) {
            Chunk chunk = chunks.get(i);
            if (isDamaged(chunk)) {
                makeRoom(chunk.bytes(), chunks);
                // The same bytes give the same file, which repairs earlier backups too.
                chunks.set(i, fetch(session, chunk.from(), chunk.to()));
            }
        }
        makeRoom(session.logEnd() - end(session, chunks) + tables.length, chunks);
        while (end(session, chunks) < session.logEnd()) {
            chunks.add(fetchNext(session, end(session, chunks)));
        }
        int number = folder.numbers().isEmpty() ? 1 : folder.numbers().last() + 1;
        Manifest backup =
                new Manifest(
                        number,
                        session.millis(),
                        settings,
                        session.logStart(),
                        session.logEnd(),
                        Crc.of(tables),
                        chunks);
        folder.commit(backup, tables);
        return backup;
    }

    private static long end(BackupSession session, List<Chunk> chunks) {
        return chunks.isEmpty() ? session.logStart() : chunks.get(chunks.size() - 1).to();
    }

    /** Continues the chunks with those that the folder has of this log, as from an interrupted run. */
    private void addLeftOver(BackupSession session, List<Chunk> chunks) throws IOException {
        for (Chunk chunk :
                folder.chunks().stream().sorted(Comparator.comparingLong(Chunk::from)).toList()) {
            if (chunk.from() == end(session, chunks) && session.has(chunk)) {
                chunks.add(chunk);
            }
        }
    }

    private void makeRoom(long bytes, List<Chunk> wanted) throws IOException {
        choices.room.make(
                folder,
                settings.get(Manifest.CLUSTER_NAME),
                bytes + SPARE_BYTES,
                Set.copyOf(wanted));
    }

    /** The saved chunks with which the broker's log begins. The last record of each proves their {@link CommonHistory}. */
    private static List<Chunk> shared(BackupSession session, List<Chunk> saved) throws IOException {
        List<Chunk> shared =
                new ArrayList<>(
                        saved.stream()
                                .dropWhile(chunk -> chunk.from() != session.logStart())
                                .toList());
        while (!shared.isEmpty() && !session.has(shared.get(shared.size() - 1))) {
            shared.remove(shared.size() - 1);
        }
        return shared;
    }

    /** Otherwise backups of a broker that has lost its store would push the good ones out. */
    private void requireSameLog(BackupSession session, Manifest previous) throws IOException {
        if (session.logStart() >= previous.logEnd()) {
            return; // nothing is left to compare
        }
        for (Chunk chunk : folder.chunks()) {
            CommonHistory.Log saved = (from, bytes) -> ByteBuffer.wrap(folder.head(chunk, bytes));
            if (CommonHistory.shareRecordAt(chunk.from(), saved, session::bytes)) {
                return;
            }
        }
        throw new CommandFailed(
                "the broker has none of the messages in '"
                        + folder.directory()
                        + "': if it has lost its store, restore it; otherwise use another folder");
    }

    private Chunk fetchNext(BackupSession session, long from) throws IOException {
        long to = session.fileEnd(from);
        if (to - from > choices.chunkBytes) {
            long boundary = session.lastRecord(from, from + choices.chunkBytes).to();
            to = boundary > from ? boundary : to;
        }
        return fetch(session, from, to);
    }

    private boolean isDamaged(Chunk chunk) throws IOException {
        Optional<String> damage = folder.damage(chunk, choices.verifies);
        if (damage.isEmpty() && choices.verifies && !folder.hasWholeRecords(chunk)) {
            damage = Optional.of("'" + folder.file(chunk) + "' was damaged on the broker");
        }
        damage.ifPresent(what -> warnings.accept(what + ", fetching it again"));
        return damage.isPresent();
    }

    private Chunk fetch(BackupSession session, long from, long to) throws IOException {
        Chunk chunk =
                folder.addChunk(
                        from,
                        to,
                        session.lastRecord(from, to).crc32(),
                        sink -> session.readLog(from, to, sink));
        copiedBytes += chunk.bytes();
        return chunk;
    }

    private void warnOfBreak(Manifest previous, Manifest backup) {
        long gapBytes = backup.logStart() - previous.logEnd();
        if (gapBytes > 0) {
            warnings.accept(
                    gapBytes
                            + " bytes of the log have expired since backup "
                            + previous.number()
                            + " and are in no backup; take backups more often");
        } else if (gapBytes < 0 && !backup.continues(previous)) {
            warnings.accept(
                    "the broker lacks the last messages of backup "
                            + previous.number()
                            + ", as after a restore or a failover; that backup keeps them");
        }
    }
}
