package io.apogeemq.store.file;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works around two rules of Windows: an open or mapped file can't be deleted, and a mapped one can't be
 * truncated. So a file is deleted when its last user has left. Later deletions in its folder wait for
 * it, because a kill must not leave a gap in the log.
 *
 * <p>Threads: safe for any thread; {@code users} guards all state.
 */
final class WindowsFiles extends ForwardingFiles {
    static final boolean IS_NEEDED = File.separatorChar == '\\';

    private static final Logger log = LoggerFactory.getLogger(WindowsFiles.class);

    private final Map<Path, Integer> users = new HashMap<>(); // handles and maps
    private final Set<Path> doomed = new LinkedHashSet<>();

    private interface Opener {
        StoreFile open(Path path) throws IOException;
    }

    WindowsFiles(StoreFiles files) {
        super(files);
    }

    @Override
    public StoreFile open(Path path) throws IOException {
        return counted(path, super::open);
    }

    @Override
    public StoreFile openToRead(Path path) throws IOException {
        return counted(path, super::openToRead);
    }

    @Override
    public StoreFile create(Path path) throws IOException {
        return counted(path, super::create);
    }

    private StoreFile counted(Path path, Opener opener) throws IOException {
        synchronized (users) {
            requireNotDoomed(path);
            return new Handle(path, opener.open(path), use(path));
        }
    }

    @Override
    public void writeForced(Path path, byte[] content) throws IOException {
        requireNotDoomed(path);
        super.writeForced(path, content);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        requireNotDoomed(to);
        super.rename(from, to);
    }

    /** New content under that name would be deleted too. */
    private void requireNotDoomed(Path path) throws NoSuchFileException {
        synchronized (users) {
            deleteUnused();
            if (doomed.contains(path)) {
                throw new NoSuchFileException(
                        path.toString(), null, "it is being deleted, try again");
            }
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        synchronized (users) {
            deleteUnused();
            if (!mustWait(path, doomed)) {
                super.delete(path);
            } else if (exists(path)) {
                doomed.add(path);
            }
        }
    }

    private boolean mustWait(Path path, Collection<Path> earlier) {
        return users.containsKey(path)
                || earlier.stream()
                        .anyMatch(
                                it ->
                                        it.startsWith(path)
                                                || it.getParent().equals(path.getParent()));
    }

    /** Returns what ends this use. */
    private Runnable use(Path path) {
        synchronized (users) {
            users.merge(path, 1, Integer::sum);
        }
        AtomicBoolean hasEnded = new AtomicBoolean();
        return () -> {
            if (!hasEnded.getAndSet(true)) {
                synchronized (users) {
                    users.compute(path, (same, count) -> count == 1 ? null : count - 1);
                    deleteUnused();
                }
            }
        };
    }

    private void deleteUnused() {
        Set<Path> left = new HashSet<>();
        for (Path path : doomed) {
            if (mustWait(path, left) || !tryDelete(path)) {
                left.add(path);
            }
        }
        doomed.retainAll(left);
    }

    private boolean tryDelete(Path path) {
        try {
            super.delete(path);
            return true;
        } catch (DirectoryNotEmptyException e) {
            return true; // it is needed again
        } catch (IOException e) {
            log.debug("another program has a file open, it is deleted later file={}", path, e);
            return false;
        }
    }

    private final class Handle implements StoreFile {
        private final Path path;
        private final StoreFile file;
        private final Runnable leave;

        Handle(Path path, StoreFile file, Runnable leave) {
            this.path = path;
            this.file = file;
            this.leave = leave;
        }

        /** Goes backwards, so that a kill leaves no records behind a hole. */
        @Override
        public void zeroFrom(long position, long length) throws IOException {
            ByteBuffer found = ByteBuffer.allocate(MappedFile.CHUNK_BYTES);
            ByteBuffer zeros = ByteBuffer.allocate(MappedFile.CHUNK_BYTES);
            for (long end = length; end > position; end -= MappedFile.CHUNK_BYTES) {
                int bytes = (int) Math.min(end - position, MappedFile.CHUNK_BYTES);
                file.read(found.clear().limit(bytes), end - bytes);
                if (!found.flip().equals(zeros.clear().limit(bytes))) {
                    file.write(zeros, end - bytes);
                }
            }
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public void setLength(long bytes) throws IOException {
            file.setLength(bytes);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public void force() throws IOException {
            file.force();
        }

        @Override
        public FileMap map(int bytes) throws IOException {
            return new View(file.map(bytes), use(path));
        }

        @Override
        public void close() throws IOException {
            try {
                file.close();
            } finally {
                leave.run();
            }
        }
    }

    /** Does not forward {@code isCached}: on Windows, Java can't tell. */
    private record View(FileMap map, Runnable leave) implements FileMap {
        @Override
        public ByteBuffer buffer() {
            return map.buffer();
        }

        @Override
        public boolean isCached(int from, int to) {
            return false;
        }

        @Override
        public void force(int from, int length) throws IOException {
            map.force(from, length);
        }

        @Override
        public void unmap() {
            map.unmap();
            leave.run();
        }
    }
}
