package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.io.Crc;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.backup.BackupTables;
import io.apogeemq.store.commitlog.LogFile;
import io.apogeemq.store.commitlog.LogWalk;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreInUse;
import io.apogeemq.store.repair.FileCopy;
import io.apogeemq.store.repair.LogCopy;
import io.apogeemq.store.verify.ReadOnlyFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipException;

/**
 * The backups of one broker name.
 *
 * <pre>
 * backup-000007.json.gz   a {@link Manifest}; written last, so a backup exists whole or not at all
 * tables-000007.json.gz   its tables, as the broker sent them
 * log/                    the {@link Chunk}s of all backups
 * partial                 the file that is being written
 * lock                    held while a backup is taken; readers need no write access
 * </pre>
 */
public final class BackupFolder {

    private static final Pattern MANIFEST = Pattern.compile("backup-(\\d{6,9})\\.json\\.gz");
    private static final int READ_BYTES = 1 << 20;

    /** Takes a range of the log part by part. */
    public interface Sink {
        void accept(long physicalOffset, byte[] part) throws IOException;
    }

    /** Supplies the bytes of a chunk. */
    interface Content {
        void writeTo(Sink sink) throws IOException;
    }

    private final StoreFiles files = StoreFiles.onDisk();
    private final Path directory;
    private final Path logDir;
    private final Path partial;

    public BackupFolder(Path directory) {
        this.directory = directory;
        this.logDir = directory.resolve("log");
        this.partial = directory.resolve("partial");
    }

    /** A folder that must have backups. */
    public static BackupFolder existing(Path directory) throws IOException {
        BackupFolder folder = new BackupFolder(directory);
        if (!Files.isDirectory(directory) || folder.numbers().isEmpty()) {
            throw new CommandFailed(
                    "'"
                            + directory
                            + "' has no finished backup; 'mqadmin backup -d DIR' writes to DIR/<brokerName>");
        }
        return folder;
    }

    /** Whether a run has ever written there. */
    static boolean isOne(Path directory) {
        return Files.isDirectory(directory.resolve("log"))
                && Files.exists(directory.resolve("lock"));
    }

    Path directory() {
        return directory;
    }

    // ---- reading

    /** The numbers of all backups, oldest first. */
    public NavigableSet<Integer> numbers() throws IOException {
        NavigableSet<Integer> numbers = new TreeSet<>();
        for (String name : files.names(directory)) {
            Matcher parts = MANIFEST.matcher(name);
            if (parts.matches()) {
                numbers.add(Integer.parseInt(parts.group(1)));
            }
        }
        return numbers;
    }

    public Manifest manifest(int number) throws IOException {
        Path file = manifestFile(number);
        try {
            return Manifest.read(number, unpack(Files.readAllBytes(file)));
        } catch (ZipException | EOFException e) {
            throw new DamagedBackup(file, e.toString());
        }
    }

    /** Empty if the manifest is damaged. */
    public Optional<Manifest> intactManifest(int number) throws IOException {
        try {
            return Optional.of(manifest(number));
        } catch (DamagedBackup e) {
            return Optional.empty();
        }
    }

    public BackupTables tables(Manifest backup) throws IOException {
        return unpack(packedTables(backup)).as(BackupTables.class);
    }

    public byte[] packedTables(Manifest backup) throws IOException {
        Path file = tablesFile(backup.number());
        byte[] packed = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        if (Crc.of(packed) != backup.tablesCrc32()) {
            throw new DamagedBackup(file, "missing, or wrong checksum");
        }
        return packed;
    }

    /** The log of each backup, newest first. */
    public List<LogCopy> logs() throws IOException {
        List<LogCopy> logs = new ArrayList<>();
        for (int number : numbers().descendingSet()) {
            List<LogFile> pieces =
                    intactManifest(number).map(Manifest::chunks).orElse(List.of()).stream()
                            .map(this::asLog)
                            .toList();
            logs.add(new FileCopy("backup " + number, files, pieces));
        }
        return logs;
    }

    /** All chunks that have a file, also those of no backup. */
    List<Chunk> chunks() throws IOException {
        return files.names(logDir).stream().map(Chunk::parse).flatMap(Optional::stream).toList();
    }

    /** @throws DamagedBackup also after the sink has got the bytes */
    public void read(Chunk chunk, Sink sink) throws IOException {
        requireLength(chunk);
        CRC32 crc = new CRC32();
        try (InputStream in = Files.newInputStream(file(chunk))) {
            for (long at = chunk.from(); at < chunk.to(); at += READ_BYTES) {
                byte[] part = new byte[Math.toIntExact(Math.min(READ_BYTES, chunk.to() - at))];
                crc.update(part, 0, in.readNBytes(part, 0, part.length));
                sink.accept(at, part);
            }
        }
        if ((int) crc.getValue() != chunk.crc32()) {
            throw new DamagedBackup(file(chunk), "wrong checksum");
        }
    }

    /** The first bytes of a chunk, unchecked. */
    public byte[] head(Chunk chunk, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file(chunk))) {
            return in.readNBytes(maxBytes);
        }
    }

    /** What is wrong with a chunk. Without reading it only its length is checked. */
    public Optional<String> damage(Chunk chunk, boolean reads) throws IOException {
        try {
            requireLength(chunk);
            if (reads) {
                read(chunk, (at, part) -> {});
            }
            return Optional.empty();
        } catch (DamagedBackup e) {
            return Optional.of(e.getMessage());
        }
    }

    /** A broker also sends damaged records, so a chunk with the right checksum may have some. */
    boolean hasWholeRecords(Chunk chunk) throws IOException {
        var range = new LogWalk.Range(chunk.from(), chunk.to(), false, Integer.MAX_VALUE);
        try (var walk =
                new LogWalk(
                        new ReadOnlyFiles(),
                        List.of(asLog(chunk)),
                        range,
                        new RecordScanner(),
                        stale -> false,
                        bytes -> {})) {
            LogWalk.Step step = walk.next();
            while (step == LogWalk.Step.RECORD) {
                step = walk.next();
            }
            return step == LogWalk.Step.END;
        }
    }

    private LogFile asLog(Chunk chunk) {
        return new LogFile(file(chunk), chunk.from(), chunk.bytes());
    }

    private void requireLength(Chunk chunk) throws IOException {
        if (!Files.exists(file(chunk)) || Files.size(file(chunk)) != chunk.bytes()) {
            throw new DamagedBackup(file(chunk), "missing, or wrong length");
        }
    }

    // ---- writing

    /** Creates the folder, and keeps other writers out. */
    Closeable lock() throws IOException {
        files.createPrivateDirectory(directory.toAbsolutePath().getParent());
        files.claimDirectory(directory);
        files.createDirectories(logDir);
        try {
            return files.lock(directory.resolve("lock"));
        } catch (StoreInUse e) {
            throw new CommandFailed("another backup into '" + directory + "' is running");
        }
    }

    Chunk addChunk(long from, long to, int mark, Content content) throws IOException {
        CRC32 crc = new CRC32();
        files.delete(partial);
        try (StoreFile file = files.create(partial)) {
            content.writeTo(
                    (at, part) -> {
                        crc.update(part);
                        file.write(ByteBuffer.wrap(part), at - from);
                    });
            file.force();
        }
        Chunk chunk = new Chunk(from, to, mark, (int) crc.getValue());
        files.rename(partial, file(chunk));
        return chunk;
    }

    void deletePartial() throws IOException {
        files.delete(partial);
    }

    /** Completes a backup whose chunks were added. */
    void commit(Manifest backup, byte[] packedTables) throws IOException {
        files.forceDirectory(logDir);
        write(tablesFile(backup.number()), packedTables);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write(backup.toJson());
        }
        write(manifestFile(backup.number()), packed.toByteArray());
    }

    private void write(Path file, byte[] content) throws IOException {
        files.delete(partial);
        files.writeForced(partial, content);
        files.rename(partial, file);
        files.forceDirectory(directory);
    }

    /** Deletes all but the newest backups, and the chunks that none of these has, unless they are wanted. */
    void prune(int keptCount, Set<Chunk> wanted) throws IOException {
        NavigableSet<Integer> kept = numbers();
        while (kept.size() > keptCount) {
            int oldest = kept.pollFirst();
            files.delete(manifestFile(oldest));
            files.delete(tablesFile(oldest));
        }
        files.forceDirectory(directory);
        Set<Chunk> unused = new HashSet<>(chunks());
        unused.removeAll(wanted);
        for (int number : kept) {
            Optional<Manifest> backup = intactManifest(number);
            if (backup.isEmpty()) {
                return; // it may come back from a copy, and need any chunk
            }
            backup.get().chunks().forEach(unused::remove);
        }
        for (Chunk chunk : unused) {
            files.delete(file(chunk));
        }
    }

    private static JsonObject unpack(byte[] packed) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
            return WireJson.file(in.readAllBytes());
        }
    }

    Path file(Chunk chunk) {
        return logDir.resolve(chunk.name());
    }

    private Path manifestFile(int number) {
        return directory.resolve(String.format(Locale.ROOT, "backup-%06d.json.gz", number));
    }

    private Path tablesFile(int number) {
        return directory.resolve(String.format(Locale.ROOT, "tables-%06d.json.gz", number));
    }
}
