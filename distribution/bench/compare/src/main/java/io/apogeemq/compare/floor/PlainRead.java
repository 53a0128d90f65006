package io.apogeemq.compare.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The floor of a drain. It reads a file that is not cached, and prints how many bytes and single pages it got a second. */
public final class PlainRead {
    private static final int GAP_BYTES = 16 * 1024;
    private static final int STEP_BYTES = 64 * 1024;
    private static final int PAGE_BYTES = 4096;

    private PlainRead() {}

    /** @param args the file, and how many of its bytes were written */
    public static void main(String[] args) throws IOException {
        try (FileChannel file = FileChannel.open(Path.of(args[0]))) {
            // The throttle allows a burst at first, so each part should last about as long as its
            // drain.
            long eighth =
                    Math.min(file.size(), Long.parseLong(args[1])) / 8 / STEP_BYTES * STEP_BYTES;
            // Backwards, so that the kernel reads nothing ahead.
            double pages =
                    readsPerSecond(
                            file,
                            8 * eighth - GAP_BYTES,
                            eighth / GAP_BYTES,
                            -GAP_BYTES,
                            PAGE_BYTES);
            double bytes =
                    STEP_BYTES
                            * readsPerSecond(
                                    file, 0, 7 * eighth / STEP_BYTES, STEP_BYTES, STEP_BYTES);
            System.out.println(bytes + " " + pages);
        }
    }

    private static double readsPerSecond(
            FileChannel file, long from, long reads, int stride, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes);
        long start = System.nanoTime();
        for (long i = 0; i < reads; i++) {
            file.read(buffer.clear(), from + i * stride);
        }
        return reads * 1e9 / (System.nanoTime() - start);
    }
}
