package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.append;
import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.bodies;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.open;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.FileMap;
import io.apogeemq.store.file.ForwardingFiles;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.read.TimeBoundary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A part of the log that the disk can't read any more. Touching it through the map raises SIGBUS, which ends
 * the process where the JVM does not expect it: that is why the store is opened by a child process.
 */
@Live
class BadSectorTest {

    private static final int MESSAGES = 300; // three files
    private static final int BAD_FROM = 64 * 1024; // to the end of the second file
    private static final String PADDING = "x".repeat(1000);

    @TempDir Path root;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passesByWhatTheDiskCantRead(boolean wasKilled) throws Exception {
        long badFrom = 128 * 1024 + BAD_FROM;
        long badTo = 2 * 128 * 1024;
        int firstLost = -1;
        int firstKept = -1;
        try (MessageStore store = open(config(root))) {
            for (int i = 0; i < MESSAGES; i++) {
                var appended = append(store, "t", 0, i + PADDING);
                firstLost = firstLost < 0 && appended.endOffset() > badFrom ? i : firstLost;
                firstKept = firstKept < 0 && appended.physicalOffset() >= badTo ? i : firstKept;
            }
            awaitDispatched(store);
        }
        if (wasKilled) {
            Files.writeString(root.resolve("abort"), "4711");
            Files.delete(root.resolve("checkpoint")); // all of the log is read
        }
        Process child =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx128m",
                                "-XX:-CreateCoredumpOnCrash",
                                "-XX:ErrorFile=" + root.resolve("hs_err.log"),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Reader.class.getName(),
                                root.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, child.waitFor(), output);
        List<String> read = output.lines().filter(line -> line.startsWith("read ")).toList();
        int lostFrom = firstLost;
        int lostTo = firstKept;
        assertEquals(
                IntStream.rangeClosed(0, MESSAGES)
                        .filter(i -> i < lostFrom || i >= lostTo)
                        .mapToObj(i -> "read " + i)
                        .toList(),
                read,
                output);
        assertTrue(
                output.contains("00000000000000131072"),
                () -> "no log line names the file: " + output);
    }

    /** Opens the store, looks at everything in it, and goes on with it. */
    static final class Reader {
        public static void main(String[] args) {
            Path root = Path.of(args[0]);
            StoreFiles files = new BadFiles(root.resolve("commitlog/00000000000000131072"));
            try (MessageStore store =
                    MessageStore.open(
                                    config(root),
                                    ArrivalListener.NONE,
                                    Clock.SYSTEM,
                                    files,
                                    Loops.threads())
                            .start()) {
                append(store, "t", 0, MESSAGES + PADDING);
                for (String body : bodies(store, "t", 0, 0)) {
                    System.out.println("read " + body.replace("x", ""));
                }
                for (int i = 0; i <= MESSAGES; i++) {
                    store.storeTimestamp("t", 0, i);
                }
                store.offsetByTime("t", 0, System.currentTimeMillis(), TimeBoundary.LOWER);
                store.query(new KeyQuery("t", "k", false, 10, 1 << 20, 0, Long.MAX_VALUE));
            }
        }
    }

    /** One file can't be read from a position on: ordinary reads fail, the map has no pages there. */
    private static final class BadFiles extends ForwardingFiles {
        private final Path bad;

        BadFiles(Path bad) {
            super(StoreFiles.onDisk());
            this.bad = bad;
        }

        @Override
        public StoreFile open(Path path) throws IOException {
            StoreFile file = super.open(path);
            return path.equals(bad) ? new BadFile(file) : file;
        }

        private final class BadFile extends ForwardingFile {
            BadFile(StoreFile file) {
                super(file);
            }

            @Override
            public long length() {
                return 128 * 1024;
            }

            @Override
            public int read(ByteBuffer target, long position) throws IOException {
                if (position + target.remaining() > BAD_FROM) {
                    throw new IOException("Input/output error");
                }
                return super.read(target, position);
            }

            @Override
            public void write(ByteBuffer source, long position) throws IOException {
                if (position + source.remaining() > BAD_FROM) {
                    throw new IOException("Input/output error");
                }
                super.write(source, position);
            }

            @Override
            public FileMap map(int bytes) throws IOException {
                FileMap map = super.map(bytes);
                try (FileChannel file = FileChannel.open(bad, StandardOpenOption.WRITE)) {
                    file.truncate(BAD_FROM);
                }
                return map;
            }
        }
    }
}
