package io.apogeemq.compare.floor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The floor of a drain. It reads a file that is not cached, and prints how many bytes and single pages it got a second. */
public final class PlainRead {
    private static final long NANOS = 2_000_000_000L;
    private static final int STEP_BYTES = 64 * 1024;
    private static final int PAGE_BYTES = 4096;

    private PlainRead() {}

    /** @param args the file, and how many of its bytes were written */
    public static void main(String[] args) throws IOException {
        try (FileChannel file = FileChannel.open(Path.of(args[0]))) {
            long steps = Math.min(file.size(), Long.parseLong(args[1])) / 2 / STEP_BYTES;
            double bytes = STEP_BYTES * readsPerSecond(file, 0, steps, STEP_BYTES, STEP_BYTES);
            // Backwards through the other half, so that the kernel reads nothing ahead.
            double pages =
                    readsPerSecond(
                            file, (2 * steps - 1) * STEP_BYTES, steps, -STEP_BYTES, PAGE_BYTES);
            System.out.println(bytes + " " + pages);
        }
    }

    private static double readsPerSecond(
            FileChannel file, long from, long most, int stride, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes);
        long start = System.nanoTime();
        long reads = 0;
        while (reads < most && System.nanoTime() - start < NANOS) {
            file.read(buffer.clear(), from + reads++ * stride);
        }
        return reads * 1e9 / (System.nanoTime() - start);
    }
}
