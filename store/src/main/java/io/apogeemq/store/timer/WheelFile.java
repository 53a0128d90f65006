package io.apogeemq.store.timer;

import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;

/**
 * The file of the {@link TimerWheel}. An open store has one for all its roles. It remembers which
 * pages are empty, so a promotion does not wait until all 37 MiB are read.
 *
 * <p>Threads: one at a time, for the one {@link TimerStore} that is open; any may delete it.
 */
public final class WheelFile {

    private static final int PAGES_PER_READ = 64;

    private final StoreFiles files;
    private final Path path;
    private final BitSet emptyPages = new BitSet();

    /** Flushes an open file. */
    interface Flusher {
        void force(StoreFile file) throws IOException;
    }

    public WheelFile(StoreFiles files, StoreLayout layout) {
        this.files = files;
        this.path = layout.timerWheelFile();
    }

    boolean exists() {
        return files.exists(path);
    }

    void delete() throws IOException {
        files.delete(path);
    }

    /** Fills an empty wheel. Returns false, and leaves it empty, unless the file has this checksum. */
    boolean load(TimerWheel wheel, int checksum) throws IOException {
        try (StoreFile file = files.open(path)) {
            if (file.length() != wheel.fileBytes()) {
                return false;
            }
            readPages(file, wheel);
        }
        if (wheel.checksum() != checksum) {
            wheel.clear();
            return false;
        }
        return true;
    }

    private void readPages(StoreFile file, TimerWheel wheel) throws IOException {
        ByteBuffer part = ByteBuffer.allocateDirect(PAGES_PER_READ * TimerWheel.PAGE_BYTES);
        for (int first = emptyPages.nextClearBit(0);
                first < wheel.pageCount();
                first = emptyPages.nextClearBit(first + PAGES_PER_READ)) {
            int bytes = file.read(part.clear(), positionOf(first));
            for (int at = 0; at < bytes; at += TimerWheel.PAGE_BYTES) {
                int number = first + at / TimerWheel.PAGE_BYTES;
                var page = new TimerWheel.Page(number, part.slice(at, TimerWheel.PAGE_BYTES));
                emptyPages.set(number, page.isEmpty());
                if (!emptyPages.get(number)) {
                    wheel.restore(page);
                }
            }
        }
    }

    /** @param isWhole whether all other pages of the wheel are empty, whatever the file has */
    void write(TimerWheel wheel, List<TimerWheel.Page> pages, boolean isWhole, Flusher flusher)
            throws IOException {
        pages.forEach(page -> emptyPages.clear(page.number())); // the write may fail
        try (StoreFile file = files.create(path)) {
            if (isWhole) {
                file.setLength(0);
                file.setLength(wheel.fileBytes());
            }
            for (TimerWheel.Page page : pages) {
                file.write(page.content().duplicate(), positionOf(page.number()));
            }
            flusher.force(file);
        }
        if (isWhole) {
            files.forceDirectory(path.getParent());
            emptyPages.set(0, wheel.pageCount());
        }
        pages.forEach(page -> emptyPages.set(page.number(), page.isEmpty()));
    }

    private static long positionOf(int page) {
        return (long) page * TimerWheel.PAGE_BYTES;
    }
}
