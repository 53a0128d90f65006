package io.apogeemq.broker.failover;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.common.io.AtomicFile;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.protocol.replica.BrokerEpochs;
import io.apogeemq.store.replica.EpochFile;
import io.apogeemq.store.replica.EpochFile.Epoch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Which master has written which part of the log. Elections prefer the log with the latest epoch.
 *
 * <p>Threads: one at a time changes them; any reads, without waiting for the disk.
 */
public final class LogEpochs {
    /** The name of a file, and of a field in the answer to ATTACH_REPLICA. See {@link #coldStart}. */
    public static final String COLD_START = "coldStart";

    public static final long NO_COLD_START = -1;

    private final EpochFile file;
    private final AtomicFile coldStartFile;
    private volatile long coldStart;
    private volatile List<Epoch> epochs;
    private volatile long sharedEnd = Long.MAX_VALUE;
    private volatile boolean hasFollowed; // since it last led
    private volatile long followedEnd;

    /** Reads the file in the directory of the store. */
    public LogEpochs(DurableFiles files, Path storeDir) {
        this.coldStartFile = new AtomicFile(files, storeDir.resolve(COLD_START));
        try {
            this.coldStart =
                    coldStartFile
                            .read(it -> it.length == Long.BYTES)
                            .map(it -> ByteBuffer.wrap(it).getLong())
                            .orElse(NO_COLD_START);
            this.file = new EpochFile(files, storeDir.resolve("epochFileCheckpoint"));
        } catch (IOException e) {
            throw new UncheckedIOException("the epochs of the log can't be read", e);
        }
        this.epochs = file.epochs();
    }

    /** This broker leads from an offset on; everything below must be on disk. */
    public void begin(int epoch, long logEnd) throws IOException {
        file.add(new Epoch(epoch, logEnd));
        epochs = file.epochs();
        resume(logEnd);
    }

    /** This broker leads again in the epoch that its log has reached. */
    public void resume(long logEnd) {
        sharedEnd = Math.min(sharedEnd, logEnd);
        followedEnd = hasFollowed ? logEnd : 0;
        hasFollowed = false;
    }

    /** This master has got its log up to there from another one, just before its term; else 0. */
    public long followedEnd() {
        return followedEnd;
    }

    /** A term of this broker as master is over, and has confirmed no send behind an offset. */
    public void end(long copiedEnd) {
        sharedEnd = Math.max(sharedEnd, copiedEnd);
    }

    /**
     * This broker has written the log behind this offset as master, and has confirmed no send there for lack of a second
     * copy. That is known until it restarts or follows another master.
     */
    public long sharedEnd() {
        return sharedEnd;
    }

    /** Takes over the epochs of a master whose log begins with all of this one. */
    public void copy(BrokerEpochs ofMaster) throws IOException {
        sharedEnd = Long.MAX_VALUE;
        hasFollowed = true;
        List<Epoch> copied =
                ofMaster.epochs().stream()
                        .map(it -> new Epoch(it.number(), it.startOffset()))
                        .toList();
        if (!copied.equals(epochs)) {
            file.replace(copied);
            epochs = copied;
        }
    }

    /**
     * The end of the log when a node last took the lead after comparing logs. Disks may have been rolled back before, so
     * another log that parts from this one there or earlier may have confirmed messages.
     */
    public long coldStart() {
        return coldStart;
    }

    public void setColdStart(long logEnd) throws IOException {
        if (logEnd != coldStart) {
            coldStartFile.replace(ByteBuffer.allocate(Long.BYTES).putLong(logEnd).array());
            coldStart = logEnd;
        }
    }

    /** All epochs, oldest first. */
    public List<Epoch> all() {
        return epochs;
    }

    /** The epoch that a log with this end has reached; 0 if there is none. */
    public int at(long logEnd) {
        int reached = 0;
        for (Epoch epoch : epochs) {
            if (epoch.startOffset() <= logEnd) {
                reached = epoch.number();
            }
        }
        return reached;
    }

    /** The epochs in the form of the protocol. */
    public BrokerEpochs describe(BrokerIdentity broker, long logEnd) {
        List<Epoch> all = epochs;
        List<BrokerEpochs.Epoch> listed = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            long end = i == all.size() - 1 ? BrokerEpochs.OPEN : all.get(i + 1).startOffset();
            listed.add(new BrokerEpochs.Epoch(all.get(i).number(), all.get(i).startOffset(), end));
        }
        return new BrokerEpochs(
                broker.clusterName(), broker.brokerName(), broker.brokerId(), logEnd, listed);
    }
}
