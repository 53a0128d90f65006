package io.apogeemq.store.retention;

import io.apogeemq.store.append.RefusalReason;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.file.LogHolders;
import io.apogeemq.store.file.Neighbours;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses messages while a disk is too full or the space reserved for small files is in use, and
 * accepts them again automatically.
 *
 * <p>Threads: checks on the retention thread; any thread that can't write a small file calls {@link
 * #giveUpReserve}. Guarded by {@code lock}, also during the I/O on the reserve.
 */
public final class DiskSpaceGuard {

    private static final Logger log = LoggerFactory.getLogger(DiskSpaceGuard.class);

    /**
     * The reserve is recreated when this many times its size is free, so that it is not lost again
     * at once.
     */
    private static final int ROOM_FOR_RESERVE = 3;

    /** Up to the default limit, a disk has room for queues and indexes in proportion to its size. */
    private static final double SAFE_RATIO = RetentionConfig.defaults().refuseRatio();

    private final StoreFiles files;
    private final StoreLayout layout;
    private final WriteGate gate;
    private final SpaceReserve reserve;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile boolean isRefusing; // written under lock
    private final AtomicLong timesGivenUp = new AtomicLong(); // changed under lock

    public DiskSpaceGuard(StoreFiles files, StoreLayout layout, WriteGate gate) {
        this.files = files;
        this.layout = layout;
        this.gate = gate;
        this.reserve = new SpaceReserve(files, layout.reserveFile());
    }

    Neighbours neighbours() {
        return files.neighbours();
    }

    /** Current usage of the log's disk. */
    DiskUsage logDisk() throws IOException {
        return DiskUsage.of(files, layout.commitLogDir());
    }

    /** Current usage of the disk of everything else; usually the same disk. */
    DiskUsage rootDisk() throws IOException {
        return DiskUsage.of(files, layout.rootDir());
    }

    /** Whether messages are refused because of space. */
    boolean isRefusing() {
        return isRefusing;
    }

    /**
     * Refuses or accepts messages according to the disk usage.
     *
     * @param holders of old files; there is a little more room for the sends of their connected consumers
     */
    void judge(DiskUsage logDisk, DiskUsage rootDisk, RetentionConfig config, LogHolders holders) {
        lock.lock();
        try {
            double used = Math.max(logDisk.usedRatio(), rootDisk.usedRatio());
            gate.leaveAjar(!holders.clientIds().isEmpty() && config.hasRoomForReaders(used));
            Optional<String> problem = problem(logDisk, rootDisk, config);
            if (problem.isPresent()) {
                refuse(problem.get() + holders.cause(), !reserve.isThere(config.reserveBytes()));
            } else if (isRefusing) {
                isRefusing = false;
                gate.resume();
                log.info(
                        "messages are accepted again disk={} used={}",
                        logDisk.path(),
                        logDisk.percentText());
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Lets copies use half of the reserve while waiting or unread messages hold the oldest file: without them,
     * and the records of acknowledgements, a full disk stays full. Call after {@link #judge}.
     *
     * @param logEnd read before the disks were measured
     */
    void lendReserve(
            boolean isHeld,
            long logEnd,
            DiskUsage logDisk,
            DiskUsage rootDisk,
            RetentionConfig config)
            throws IOException {
        lock.lock();
        try {
            boolean isStuck = isHeld && isRefusing;
            long spare = logDisk.usableBytes() - config.reserveBytes() / 2;
            gate.lend(isStuck && spare > 0 ? logEnd + spare : 0);
            if (isStuck && rootDisk.usableBytes() < config.reserveBytes() / 2) {
                releaseReserve();
            }
        } finally {
            lock.unlock();
        }
    }

    private Optional<String> problem(
            DiskUsage logDisk, DiskUsage rootDisk, RetentionConfig config) {
        DiskUsage fuller = logDisk.usedRatio() >= rootDisk.usedRatio() ? logDisk : rootDisk;
        // First, since unread messages may keep a disk above the limit, and copies need the
        // reserve.
        boolean hasReserve = hasReserve(rootDisk, config);
        if (fuller.usedRatio() > config.refuseRatio()) {
            return Optional.of(fullText(fuller, config));
        }
        if (!hasReserve) {
            return Optional.of(
                    "the disk of '"
                            + rootDisk.path()
                            + "' has no room: "
                            + rootDisk.usableBytes()
                            + " bytes are left, which are reserved for small files; messages are"
                            + " accepted again when "
                            + (long) ROOM_FOR_RESERVE * config.reserveBytes()
                            + " bytes are free: delete something there");
        }
        for (DiskUsage disk : List.of(logDisk, rootDisk)) {
            if (disk.usedRatio() > SAFE_RATIO && disk.usableBytes() < config.reserveBytes()) {
                return Optional.of(
                        "the disk of '"
                                + disk.path()
                                + "' has "
                                + disk.usableBytes()
                                + " bytes left, less than diskSpaceReserve '"
                                + config.reserveBytes()
                                + "': delete something there, then messages are accepted again");
            }
        }
        return Optional.empty();
    }

    private static String fullText(DiskUsage disk, RetentionConfig config) {
        String next =
                switch (config.early()) {
                    case ALL -> "the oldest log files are deleted until it is below";
                    case NONE -> "free space there, or lower fileReservedTime, until it is below";
                    case READ -> RetentionConfig.REMEDY + " until it is below";
                };
        return "the disk of '"
                + disk.path()
                + "' is "
                + disk.percentText()
                + " full, above diskSpaceWarningLevelRatio '"
                + Math.round(config.refuseRatio() * 100)
                + "': "
                + next
                + ", then messages are accepted again";
    }

    private boolean hasReserve(DiskUsage rootDisk, RetentionConfig config) {
        int bytes = config.reserveBytes();
        if (reserve.isThere(bytes)) {
            return true;
        }
        // On a small disk retention stops before it has freed the usual room.
        boolean isCleaned = rootDisk.usedRatio() <= config.forceRatio();
        if (rootDisk.usableBytes() < (long) ROOM_FOR_RESERVE * bytes / (isCleaned ? 2 : 1)) {
            return false;
        }
        try {
            reserve.make(bytes);
            return true;
        } catch (IOException e) {
            timesGivenUp.incrementAndGet(); // the attempt may have taken space from others
            log.debug("no space yet for the reserve of small files", e);
            return false;
        }
    }

    /** Number of times the reserve has been released. */
    long timesGivenUp() {
        return timesGivenUp.get();
    }

    /**
     * Releases the reserve for a small file that found no space. No message is accepted, and the
     * log does not grow, until there is space again.
     *
     * @param timesBefore {@link #timesGivenUp} before the file was written
     * @return whether the reserve was released since, so that a retry makes sense
     */
    boolean giveUpReserve(long timesBefore, IOException cause) {
        lock.lock();
        try {
            if (timesGivenUp.get() == timesBefore) {
                releaseReserve();
            }
            return timesGivenUp.get() != timesBefore;
        } catch (IOException e) {
            cause.addSuppressed(e);
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void releaseReserve() throws IOException {
        if (files.exists(layout.reserveFile())) {
            gate.lend(0);
            refuse(
                    "the disk of '"
                            + layout.rootDir()
                            + "' is full, small files use their reserve now; messages are accepted"
                            + " again when there is space: delete something there",
                    true);
            gate.awaitGrowth();
            reserve.giveUp();
            timesGivenUp.incrementAndGet();
        }
    }

    private void refuse(String why, boolean refusesCopies) {
        if (!isRefusing) {
            isRefusing = true;
            log.warn("messages are refused for lack of space: {}", why);
        }
        gate.pause(RefusalReason.DISK_SPACE_LOW, why, refusesCopies);
    }
}
