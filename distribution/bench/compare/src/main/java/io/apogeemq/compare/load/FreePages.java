package io.apogeemq.compare.load;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Duration;

/**
 * The host of a virtual machine may take unused memory back within seconds. The next access to each
 * page then costs several microseconds, which would count as CPU time of the broker that writes.
 */
final class FreePages {
    /** More than any load writes in a second. */
    private static final long BYTES_PER_SECOND = 500L << 20;

    private FreePages() {}

    /** Reads a hole into the page cache and frees it again. */
    static void touchFor(Duration round) throws IOException {
        try (FileChannel hole =
                FileChannel.open(
                        Files.createTempFile("hole", null), READ, WRITE, DELETE_ON_CLOSE)) {
            hole.write(ByteBuffer.allocate(1), BYTES_PER_SECOND * round.toSeconds());
            ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
            while (hole.read(buffer) >= 0) {
                buffer.clear();
            }
        }
    }
}
