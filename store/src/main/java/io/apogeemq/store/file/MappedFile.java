package io.apogeemq.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A memory-mapped file of the CommitLog with reference-counted leases.
 *
 * <p>{@link #allocate} writes zeros through the file before the map is used there: on a full disk
 * that is an exception, but a write to a hole through the map would end the process.
 *
 * <p>Threads: the CommitLog writes, one thread at a time, below {@link #allocatedEnd}; any thread
 * with a lease reads below the end of the log; any thread allocates, one at a time.
 */
public final class MappedFile {

    static final int PAGE_BYTES = 4096;

    private static final Logger log = LoggerFactory.getLogger(MappedFile.class);

    /**
     * Zeros are written in aligned chunks, so that each becomes one large page of the page cache.
     * Smaller pages cost more to allocate, flush and map; pages of 1 MiB slow small writes down.
     */
    static final int CHUNK_BYTES = 256 * 1024;

    /** An append asks the kernel once about so much of the file. */
    private static final int CHECKED_BYTES = 64 * 1024;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CHUNK_BYTES);

    private final Path path;
    private final long firstOffset;
    private final int fileBytes;
    private final StoreFile file;
    private final FileMap map;

    private final AtomicInteger leases = new AtomicInteger(1); // 1 for the owner
    private final MappedSlice.Lease lease = this::release;
    private final ReentrantLock allocationLock = new ReentrantLock();
    private volatile int allocatedEnd; // written under allocationLock
    private int checkedEnd; // confined to the thread that appends

    private MappedFile(Path path, long firstOffset, int fileBytes, StoreFile file, FileMap map) {
        this.path = path;
        this.firstOffset = firstOffset;
        this.fileBytes = fileBytes;
        this.file = file;
        this.map = map;
    }

    /** Opens a file that has its full length. */
    public static MappedFile open(StoreFiles files, Path path, int fileBytes) throws IOException {
        return map(files.open(path), path, fileBytes);
    }

    /** Creates a sparse file of full length; its name is durable. */
    public static MappedFile create(StoreFiles files, Path path, int fileBytes) throws IOException {
        StoreFile file = files.create(path);
        try {
            file.setLength(fileBytes);
            // Length before name: a file with a successor must not be short after a power failure.
            file.force();
            forceName(files, path);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        return map(file, path, fileBytes);
    }

    private static void forceName(StoreFiles files, Path path) throws ForceFailed {
        try {
            files.forceDirectory(path.toAbsolutePath().getParent());
        } catch (IOException e) {
            throw new ForceFailed("the name of log file '" + path + "' could not be flushed", e);
        }
    }

    private static MappedFile map(StoreFile file, Path path, int fileBytes) throws IOException {
        try {
            return new MappedFile(
                    path, StoreLayout.firstOffset(path), fileBytes, file, file.map(fileBytes));
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    public Path path() {
        return path;
    }

    /** Physical offset of the first byte. */
    public long firstOffset() {
        return firstOffset;
    }

    /** End offset, exclusive. */
    public long endOffset() {
        return firstOffset + fileBytes;
    }

    public int fileBytes() {
        return fileBytes;
    }

    /** The map; absolute access only, and only with a lease or as the owner. */
    public ByteBuffer buffer() {
        return map.buffer();
    }

    /** End of the allocated blocks. */
    public int allocatedEnd() {
        return allocatedEnd;
    }

    /** Marks everything below a position as allocated: the end of the log at start-up. */
    public void assumeAllocated(int position) {
        allocationLock.lock();
        try {
            allocatedEnd = Math.max(allocatedEnd, position);
        } finally {
            allocationLock.unlock();
        }
    }

    /**
     * Writes zeros from the allocated end up to a position.
     *
     * @param chunkBytes the size of the pages that the page cache should use, at most {@link #CHUNK_BYTES}
     * @throws IOException if the disk is full or broken; what was allocated before stays allocated
     */
    void allocate(int upTo, int chunkBytes) throws IOException {
        allocationLock.lock();
        try {
            int end = Math.min(upTo, fileBytes);
            while (allocatedEnd < end) {
                int from = allocatedEnd;
                int length = Math.min(end - from, chunkBytes - from % chunkBytes);
                file.write(ZEROS.slice(0, length), from);
                allocatedEnd = from + length;
            }
        } finally {
            allocationLock.unlock();
        }
    }

    /** Writes at a position below {@link #allocatedEnd}; the map then shows the bytes. */
    public void write(ByteBuffer bytes, int position) throws IOException {
        file.write(bytes, position);
    }

    /**
     * Writes at the end of the log. If the zeros there have left the page cache, they are written again first.
     * Otherwise the kernel would read each page before it changes a part of it, from a disk that a drain keeps busy.
     */
    public void append(ByteBuffer bytes, int position) throws IOException {
        int end = position + bytes.remaining();
        if (end > checkedEnd) {
            checkedEnd = end + Math.min(-end & (CHECKED_BYTES - 1), allocatedEnd - end);
            int from = Math.max(position, end & -PAGE_BYTES);
            if (from < checkedEnd && !isCached(from, checkedEnd)) {
                file.write(ZEROS.slice(0, checkedEnd - from), from);
            }
        }
        file.write(bytes, position);
    }

    /** Durably zeroes everything from a position on. Nobody else may use the file. */
    public void cut(int position) throws IOException {
        file.zeroFrom(position, fileBytes);
        file.force();
    }

    /**
     * Rewrites the pages of a range: after a failed flush the kernel treats pages as clean
     * that are not on disk. Skips pages of zeros, which may be holes on a full disk, and unreadable
     * pages.
     */
    public void writeAgain(int from, int to) throws IOException {
        ByteBuffer scratch = ByteBuffer.allocateDirect(CHUNK_BYTES);
        for (int at = from / PAGE_BYTES * PAGE_BYTES; at < to; at += CHUNK_BYTES) {
            int end = Math.min(at + CHUNK_BYTES, fileBytes);
            boolean isReadable = isReadable(at, end, scratch);
            for (int page = at; page < end; page += PAGE_BYTES) {
                int pageEnd = Math.min(page + PAGE_BYTES, end);
                if ((isReadable || isReadable(page, pageEnd, scratch)) && !isZero(page, pageEnd)) {
                    file.write(buffer().slice(page, pageEnd - page), page);
                }
            }
        }
    }

    /**
     * Whether a range can be read, tested with ordinary reads: through the map an unreadable sector
     * may end the process.
     *
     * @param scratch is overwritten
     */
    public boolean isReadable(int from, int to, ByteBuffer scratch) {
        try {
            for (int at = from; at < to; at += scratch.limit()) {
                scratch.clear().limit(Math.min(to - at, scratch.capacity()));
                if (file.read(scratch, at) < scratch.limit()) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the page of a position is in memory: a hint that costs a system call. */
    public boolean isCached(int position) {
        return map.isCached(position);
    }

    /** Whether all pages of a range are in memory. It costs one system call. */
    public boolean isCached(int from, int to) {
        return map.isCached(from, to);
    }

    private boolean isZero(int from, int to) {
        ByteBuffer buffer = buffer();
        int at = from;
        while (at + Long.BYTES <= to && buffer.getLong(at) == 0) {
            at += Long.BYTES;
        }
        while (at < to && buffer.get(at) == 0) {
            at++;
        }
        return at == to;
    }

    /** Flushes a range. */
    public void force(int from, int length) throws IOException {
        map.force(from, length);
    }

    /** Takes a lease; if true, the map stays until {@link #release}. */
    public boolean tryLease() {
        while (true) {
            int n = leases.get();
            if (n == 0) {
                return false;
            }
            if (leases.compareAndSet(n, n + 1)) {
                return true;
            }
        }
    }

    /** A slice that owns the lease which the caller got from {@link #tryLease}. */
    public MappedSlice leasedSlice(int position, int length) {
        return new MappedSlice(lease, buffer().slice(position, length), firstOffset + position);
    }

    /** Returns a lease; the last one unmaps the file. */
    public void release() {
        if (leases.decrementAndGet() == 0) {
            map.unmap();
            try {
                file.close();
            } catch (IOException e) {
                log.warn("log file could not be closed file={}", path, e);
            }
        }
    }

    /** Whether the file is still mapped, so that its blocks stay in use. */
    public boolean isMapped() {
        return leases.get() > 0;
    }
}
