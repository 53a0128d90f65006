package io.apogeemq.store.archive;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.io.ReadOnlyMount;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Objects as files below a folder. It never creates that folder: if a volume is not mounted, the archive
 * must not land on the disk below it.
 *
 * <p>Threads: safe for any thread.
 */
public final class FolderStore implements ObjectStore {

    private static final String UNFINISHED = ".tmp";

    private final Path root;
    private final DurableFiles files = DurableFiles.onDisk();

    public FolderStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public void put(String name, List<byte[]> parts) throws IOException {
        check();
        Path file = pathOf(name);
        Path unfinished = pathOf(name + UNFINISHED);
        Path inside = root.relativize(file);
        if (inside.getNameCount() > 1) {
            files.claimDirectory(root.resolve(inside.getName(0)));
        }
        Files.createDirectories(file.getParent());
        try (FileChannel out = FileChannel.open(unfinished, CREATE, TRUNCATE_EXISTING, WRITE)) {
            for (byte[] part : parts) {
                ByteBuffer rest = ByteBuffer.wrap(part);
                while (rest.hasRemaining()) {
                    out.write(rest);
                }
            }
            out.force(true);
        }
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        for (Path below = file; !below.equals(root); below = below.getParent()) {
            files.forceDirectory(below.getParent());
        }
    }

    @Override
    public byte[] read(String name, long position, int length) throws IOException {
        try (FileChannel in = FileChannel.open(pathOf(name))) {
            var bytes =
                    ByteBuffer.allocate((int) Math.max(0, Math.min(length, in.size() - position)));
            while (bytes.hasRemaining()) {
                if (in.read(bytes, position + bytes.position()) < 0) {
                    return Arrays.copyOf(bytes.array(), bytes.position());
                }
            }
            return bytes.array();
        } catch (NoSuchFileException e) {
            check();
            throw new NoSuchFileException(
                    name, null, "the archive '" + root + "' has no such object");
        }
    }

    @Override
    public void list(String prefix, Consumer<Listed> each) throws IOException {
        check();
        visit(pathOf(prefix), prefix, each);
    }

    private static void visit(Path folder, String prefix, Consumer<Listed> each)
            throws IOException {
        List<String> names;
        try (Stream<Path> entries = Files.list(folder)) {
            names = entries.map(it -> it.getFileName().toString()).sorted().toList();
        } catch (NoSuchFileException e) {
            return;
        }
        for (String name : names) {
            Path entry = folder.resolve(name);
            if (Files.isDirectory(entry)) {
                visit(entry, prefix + name + '/', each);
                continue;
            }
            try {
                each.accept(new Listed(prefix + name, Files.size(entry)));
            } catch (NoSuchFileException e) {
                // It was renamed or deleted during the listing.
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        check();
        Path file = pathOf(name);
        Files.deleteIfExists(file);
        if (!file.getParent().equals(root)) {
            try {
                Files.deleteIfExists(file.getParent());
            } catch (DirectoryNotEmptyException e) {
                // The folder goes with its last object.
            }
        }
    }

    @Override
    public void check() throws IOException {
        if (!Files.isDirectory(root) || !Files.isReadable(root)) {
            throw new IOException(
                    "the archive '"
                            + root
                            + "' is not a readable folder: create or mount it, or correct archiveLocation");
        }
    }

    @Override
    public void checkWritable(String name) throws IOException {
        check();
        Path folder = pathOf(name).getParent();
        while (!Files.exists(folder)) {
            folder = folder.getParent();
        }
        if (!Files.isDirectory(folder) || !Files.isWritable(folder)) {
            throw new IOException(
                    "the archive '"
                            + root
                            + "' can't be written: "
                            + ReadOnlyMount.explain(
                                    folder,
                                    "make '"
                                            + folder
                                            + "' a folder that the broker's user may write"));
        }
    }

    private Path pathOf(String name) throws IOException {
        Path path = root.resolve(name).normalize();
        if (!path.startsWith(root)) {
            throw new IOException("'" + name + "' is outside the archive '" + root + "'");
        }
        return path;
    }
}
