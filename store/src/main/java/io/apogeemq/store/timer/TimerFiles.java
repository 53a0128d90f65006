package io.apogeemq.store.timer;

import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Deletes timer files, which the log then restores.
 *
 * <p>Threads: one at a time, while no {@link TimerStore} is open.
 */
public final class TimerFiles {
    private final StoreFiles files;
    private final StoreLayout layout;

    public TimerFiles(StoreFiles files, StoreLayout layout) {
        this.files = files;
        this.layout = layout;
    }

    /** Deletes what counts records behind a physical offset, before others take their place. */
    void dropBehind(long logEnd) throws IOException {
        for (Path version : checkVersions()) {
            Optional<byte[]> content = files.read(version);
            if (content.isPresent() && !TimerCheck.isWhole(content.get(), logEnd)) {
                files.deleteDurably(version);
            }
        }
    }

    /** Keeps the files for a truncation if they are ours, and count nothing that it removes. */
    public void truncate(long logEnd) throws IOException {
        dropBehind(logEnd);
        if (TimerCheck.read(checkFile(), logEnd).filter(TimerCheck::isOurs).isEmpty()) {
            dropAll();
        }
    }

    public void dropAll() throws IOException {
        for (Path version : checkVersions()) {
            files.delete(version);
        }
        force(layout.timerCheckFile().getParent());
        dropWheel();
    }

    /** Deletes the wheel and the timer log. */
    void dropWheel() throws IOException {
        files.delete(layout.timerWheelFile());
        for (Path file : files.listFiles(layout.timerLogDir())) {
            files.delete(file);
        }
        force(layout.timerLogDir());
        force(layout.rootDir());
    }

    private AtomicFile checkFile() {
        return new AtomicFile(files, layout.timerCheckFile());
    }

    private List<Path> checkVersions() {
        return List.of(checkFile().backupPath(), layout.timerCheckFile());
    }

    private void force(Path directory) throws IOException {
        if (files.exists(directory)) {
            files.forceDirectory(directory);
        }
    }
}
