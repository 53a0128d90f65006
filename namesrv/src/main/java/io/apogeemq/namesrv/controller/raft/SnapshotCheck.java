package io.apogeemq.namesrv.controller.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies snapshots before Ratis looks at them: it would load one without a checksum, and begin
 * empty if a checksum is unreadable.
 */
final class SnapshotCheck {
    private static final Logger log = LoggerFactory.getLogger(SnapshotCheck.class);
    private static final Pattern SEGMENT =
            Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");

    private SnapshotCheck() {}

    /**
     * Renames damaged snapshots, provided that an older one and the log give the same state.
     *
     * @throws IOException if they don't; nothing is renamed then
     */
    static void setDamagedAside(Path snapshots, Path segments) throws IOException {
        List<Path> damaged = new ArrayList<>();
        long soundIndex = -1;
        long newestIndex = -1;
        for (Matcher name : names(snapshots, SimpleStateMachineStorage.SNAPSHOT_REGEX)) {
            Path file = snapshots.resolve(name.group());
            long index = Long.parseLong(name.group(2));
            newestIndex = Math.max(newestIndex, index);
            if (isSound(file)) {
                soundIndex = Math.max(soundIndex, index);
            } else {
                damaged.add(file);
            }
        }
        if (!logContinues(segments, soundIndex, newestIndex)) {
            throw new IOException(
                    (damaged.isEmpty() ? "a snapshot is missing" : "wrong checksum of " + damaged)
                            + ", and the log can't replace it; start with an empty controllerStorePath"
                            + " to get the data from the other controllers");
        }
        for (Path file : damaged) {
            log.warn("a snapshot is damaged, the log replaces it file={}", file);
            Files.move(
                    file,
                    file.resolveSibling(file.getFileName() + ".corrupt"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Whether the content has the checksum that was saved beside it. */
    static boolean isSound(Path file) {
        try {
            return MD5FileUtil.computeMd5ForFile(file.toFile())
                    .equals(MD5FileUtil.readStoredMd5ForFile(file.toFile()));
        } catch (IOException e) {
            log.warn("cannot verify a snapshot file={}", file, e);
            return false;
        }
    }

    private static boolean logContinues(Path segments, long afterIndex, long toIndex)
            throws IOException {
        List<Matcher> names = names(segments, SEGMENT);
        boolean begins = names.isEmpty();
        boolean reaches = afterIndex == toIndex;
        for (Matcher name : names) {
            begins |= Long.parseLong(name.group(1)) <= afterIndex + 1;
            reaches |= name.group(2) == null || Long.parseLong(name.group(2)) >= toIndex;
        }
        return begins && reaches;
    }

    private static List<Matcher> names(Path directory, Pattern pattern) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> pattern.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .toList();
        }
    }
}
