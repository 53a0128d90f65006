package io.apogeemq.namesrv.controller.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this member began without data and has not caught up yet.
 *
 * <p>Such a member may have lost its disk, and with it entries that it had acknowledged. If it voted it
 * could help a member to lead that never had them. So votes between newcomers and others do not
 * count, unless newcomers are the majority: see {@link Voters}. This does not
 * help against a second fault at the same time, such as an old leader that wakes up just then.
 *
 * <p>The file {@code newcomer} in the directory keeps this over restarts.
 *
 * <p>Threads: safe for any thread.
 */
final class Newcomer {
    private static final Logger log = LoggerFactory.getLogger(Newcomer.class);

    private final Path marker;
    private final Supplier<TermIndex> applied;
    private volatile boolean isNew;
    private long term = -1; // guarded by this; of the leader that it follows
    private long committedBefore; // guarded by this; by that leader, when it was first heard

    /**
     * @param data Ratis' directory of the group, which it has not created yet if this member is new
     * @param applied the last entry that this member has applied
     */
    Newcomer(Path directory, Path data, Supplier<TermIndex> applied) throws IOException {
        this.marker = marker(directory);
        this.applied = applied;
        if (!Files.exists(data) && !Files.exists(marker)) {
            Files.createDirectories(directory);
            Files.createFile(marker);
        }
        this.isNew = Files.exists(marker);
    }

    static Path marker(Path directory) {
        return directory.resolve("newcomer");
    }

    boolean isNew() {
        if (isNew) {
            checkProgress(); // entries are applied after the call that brought them
        }
        return isNew;
    }

    /** The result of the last check, for io threads: a check may wait for the disk. */
    boolean wasNew() {
        return isNew;
    }

    /**
     * A leader has sent entries or a heartbeat. This member has caught up when it has applied an entry
     * of that leader's own term, and all that the leader had committed before.
     */
    void onAppend(AppendEntriesRequestProto request) {
        if (!isNew) {
            return;
        }
        synchronized (this) {
            // A leader that was rolled back may win the same term again, with a shorter log.
            if (request.getLeaderTerm() != term || request.getLeaderCommit() < committedBefore) {
                term = request.getLeaderTerm();
                committedBefore = request.getLeaderCommit();
            }
            checkProgress();
        }
    }

    private synchronized void checkProgress() {
        TermIndex last = applied.get();
        if (isNew && last.getTerm() == term && last.getIndex() >= committedBefore) {
            hasCaughtUp();
        }
    }

    /** It leads, so it was elected by newcomers: the group is new. */
    void onLeading() {
        if (isNew) {
            hasCaughtUp();
        }
    }

    private void hasCaughtUp() {
        try {
            Files.deleteIfExists(marker);
            isNew = false;
            log.info("this controller has caught up and may vote");
        } catch (IOException e) {
            log.warn("cannot delete '{}', so this controller does not vote", marker, e);
        }
    }
}
