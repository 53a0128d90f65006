package io.apogeemq.admin.mqstore;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.verify.StoreSizes;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.Options;

/**
 * One run of a command: its locked store and its output.
 *
 * <p>Threads: confined to the main thread.
 */
final class StoreCall implements AutoCloseable {
    private final Arguments arguments;
    private final StoreFiles files;
    private final StoreLayout layout;
    private final StoreSizes sizes;
    private final PrintStream out;
    private final PrintStream err;
    private Closeable lock; // null once released

    /** Locks the store. */
    StoreCall(
            Arguments arguments,
            StoreFiles files,
            StoreLayout layout,
            PrintStream out,
            PrintStream err)
            throws IOException {
        if (!Files.isDirectory(layout.commitLogDir())) {
            throw new UsageProblem(
                    "'"
                            + layout.rootDir()
                            + "' is not a store: there is no directory '"
                            + layout.commitLogDir()
                            + "'; use --commitLogDir if the log is elsewhere");
        }
        this.arguments = arguments;
        this.files = files;
        this.layout = layout;
        this.out = out;
        this.err = err;
        if (arguments.bytesOr("queueFileSize", 0) > 1 << 30) {
            throw new UsageProblem(
                    "--queueFileSize '"
                            + arguments.require("queueFileSize")
                            + "' must be at most 1g");
        }
        this.lock = files.lock(layout.lockFile());
        StoreSizes found = StoreSizes.find(files, layout);
        this.sizes =
                new StoreSizes(
                        arguments.bytesOr("logFileSize", found.logFileBytes()),
                        (int) arguments.bytesOr("queueFileSize", found.queueFileBytes()));
    }

    /** The options that describe an existing store. */
    static Options options() {
        return new Options()
                .addOption(logDirOption())
                .addOption(
                        OptionTexts.value("logFileSize", "size of a log file (default: detected)"))
                .addOption(
                        OptionTexts.value(
                                "queueFileSize", "size of a queue file (default: detected)"));
    }

    static Option logDirOption() {
        return OptionTexts.value(
                "commitLogDir", "directory of the log if outside DIR (storePathCommitLog)");
    }

    Arguments arguments() {
        return arguments;
    }

    StoreFiles files() {
        return files;
    }

    StoreLayout layout() {
        return layout;
    }

    StoreSizes sizes() {
        return sizes;
    }

    PrintStream out() {
        return out;
    }

    PrintStream err() {
        return err;
    }

    /** A configuration that matches the existing files. */
    StoreConfig config() {
        long logFileBytes =
                sizes.logFileBytes() == 0
                        ? StoreConfig.defaults(layout.rootDir()).commitLogFileBytes()
                        : sizes.logFileBytes();
        long room = logFileBytes - StoreConfig.MAX_RECORD_OVERHEAD_BYTES - 8;
        if (room <= 0 || logFileBytes > Integer.MAX_VALUE) {
            throw new UsageProblem(
                    "log files of '"
                            + logFileBytes
                            + "' bytes can't be opened; set the correct size with --logFileSize");
        }
        return StoreConfig.at(layout.rootDir())
                .commitLogDir(layout.commitLogDir())
                .sizes((int) logFileBytes, sizes.queueFileBytes(), (int) Math.min(room, 4 << 20))
                .build();
    }

    /** Releases the lock, so that the store can be opened. */
    void unlock() throws IOException {
        if (lock != null) {
            lock.close();
            lock = null;
        }
    }

    @Override
    public void close() throws IOException {
        unlock();
    }
}
