package io.apogeemq.store.retention;

import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * A file system whose small files may use the reserve: if one finds no space on a full disk, the
 * reserve is released and the write is retried.
 *
 * <p>Threads: safe for any thread.
 */
public final class ReservedFiles extends ForwardingFiles {

    /** A full file system may still report free blocks, which it keeps for its metadata. */
    private static final long SLACK_BYTES = 1 << 20;

    private final DiskSpaceGuard guard;

    public ReservedFiles(StoreFiles files, DiskSpaceGuard guard) {
        super(files);
        this.guard = guard;
    }

    @Override
    public void writeForced(Path path, byte[] content) throws IOException {
        while (true) {
            long timesGivenUp = guard.timesGivenUp();
            try {
                super.writeForced(path, content);
                return;
            } catch (IOException e) {
                if (!isForLackOfSpace(e, path, content.length)
                        || !guard.giveUpReserve(timesGivenUp, e)) {
                    throw e;
                }
            }
        }
    }

    /** Java gives no error number, and the text may be translated, so this asks the disk. */
    private boolean isForLackOfSpace(IOException e, Path path, int bytes) {
        try {
            // The guard comes last: the free space may be the reserve, just released by another
            // thread.
            return saysNoSpace(e)
                    || usableBytes(path.getParent()) < bytes + SLACK_BYTES
                    || guard.isRefusing();
        } catch (IOException unknown) {
            return false; // a disk that can't tell its space has another fault
        }
    }

    /** Free space shows neither quotas nor inodes. The start scripts keep these texts in English. */
    private static boolean saysNoSpace(IOException e) {
        String text = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
        return text.contains("no space left")
                || text.contains("quota exceeded")
                || text.contains("not enough space");
    }
}
