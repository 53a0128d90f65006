package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.store.dledger.DLedgerLog;
import io.apogeemq.store.dledger.SourceQueue;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.verify.ReadOnlyFiles;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * The store of a DLedger member, opened for reading only. Its broker can't start until this is
 * closed.
 *
 * <p>Threads: confined to one.
 */
public final class StoppedMember implements AutoCloseable {
    private final StoreFiles files = new ReadOnlyFiles();
    private final MemberSettings settings;
    private final StoreLayout layout;
    private final Path raftDir;
    private final List<Path> directories = new ArrayList<>();
    private final Closeable lock;
    private final DLedgerLog log;

    /** @param configFile with which Apache's broker ran on the store */
    public StoppedMember(Path root, Path configFile) throws IOException {
        this.settings = new MemberSettings(configFile);
        this.raftDir = root.resolve("dledger-" + settings.selfId());
        if (!Files.isDirectory(raftDir)) {
            throw new CommandFailed(
                    "there is no directory '"
                            + raftDir
                            + "': give the storePathRootDir of a DLedger broker, and that broker's own file");
        }
        List<Path> ordinary =
                settings.directories("storePathCommitLog", root, root.resolve("commitlog"));
        List<Path> data =
                settings.directories("storePathDLedgerCommitLog", root, raftDir.resolve("data"));
        directories.add(root);
        directories.addAll(ordinary);
        directories.addAll(data);
        this.layout = new StoreLayout(root, ordinary.get(0));
        this.lock = lock();
        try {
            this.log = DLedgerLog.find(files, ordinary, data);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /** A shared lock needs no write, and excludes the broker's. */
    private Closeable lock() throws IOException {
        if (!files.exists(layout.lockFile())) {
            return () -> {};
        }
        FileChannel channel = FileChannel.open(layout.lockFile(), StandardOpenOption.READ);
        try {
            if (channel.tryLock(0, 1, true) != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // held within this process
        }
        channel.close();
        throw new CommandFailed(
                "a broker is using '"
                        + layout.rootDir()
                        + "': stop it, and wait until its process has ended");
    }

    public Position position() {
        return new Position(settings.selfId(), log.lastTerm(), log.lastIndex());
    }

    /** @throws CommandFailed if the member had confirmed more than its position shows */
    public void requireItsEnd() throws IOException {
        if (lostEnd(List.of()).isPresent()) {
            throw new CommandFailed(
                    "the log can be read only up to "
                            + position()
                            + ", but its checkpoint knows later entries. So this member can't vouch"
                            + " for another: leave it out of --others");
        }
    }

    /** What shows that the log has lost its end; empty if nothing does. */
    Optional<String> lostEnd(List<SourceQueue> queues) throws IOException {
        // After a truncation DLedger can leave the committed index above the end.
        long confirmed = Math.min(checkpoint("committedIndex"), checkpoint("endIndex"));
        boolean isShort =
                confirmed > log.lastIndex()
                        || queues.stream()
                                .anyMatch(queue -> queue.lastPhysicalOffset() >= log.endOffset());
        return Optional.of(
                        "it can be read only up to "
                                + position()
                                + ", but its checkpoint or its queues know later entries."
                                + " Import the store of another member")
                .filter(any -> isShort);
    }

    private long checkpoint(String key) throws IOException {
        String value = raftState("checkpoint").getProperty(key, "");
        return value.matches("\\d{1,18}") ? Long.parseLong(value) : -1;
    }

    /** The other member for which this one has voted last, if there is one. */
    Optional<String> otherLeader() throws IOException {
        return Optional.ofNullable(raftState("currterm").getProperty("voteLeader"))
                .filter(id -> settings.group().contains(id) && !id.equals(settings.selfId()));
    }

    private Properties raftState(String name) throws IOException {
        Properties values = new Properties();
        values.load(
                new ByteArrayInputStream(files.read(raftDir.resolve(name)).orElse(new byte[0])));
        return values;
    }

    /** The root, and the directories of the log. */
    List<Path> directories() {
        return directories;
    }

    MemberSettings settings() {
        return settings;
    }

    StoreFiles files() {
        return files;
    }

    StoreLayout layout() {
        return layout;
    }

    DLedgerLog log() {
        return log;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
