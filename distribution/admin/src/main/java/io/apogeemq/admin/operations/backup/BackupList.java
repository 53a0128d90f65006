package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Lists the backups of a folder, each with its first damaged file. */
public final class BackupList {

    private final BackupFolder folder;
    private final boolean readsLog;
    private final Map<Chunk, Optional<String>> checked = new HashMap<>();

    /** @param readsLog otherwise only the lengths of the log's files are checked */
    public BackupList(BackupFolder folder, boolean readsLog) {
        this.folder = folder;
        this.readsLog = readsLog;
    }

    /** Adds a row for each backup: its number, time, the start and the end of its log, and its state. Returns whether no damage was found. */
    public boolean fill(TextTable table) throws IOException {
        boolean isSound = true;
        for (int number : folder.numbers()) {
            try {
                Manifest backup = folder.manifest(number);
                folder.packedTables(backup);
                Optional<String> damage = damage(backup);
                isSound &= damage.isEmpty();
                table.row(
                        number,
                        TimeText.seconds(backup.millis()),
                        backup.logStart(),
                        backup.logEnd(),
                        damage.orElse(readsLog ? "verified" : "complete"));
            } catch (DamagedBackup e) {
                isSound = false;
                table.row(number, "-", "-", "-", e.getMessage());
            }
        }

        return isSound;
    }

    /** The number of the newest backup without damage. */
    public OptionalInt newestSound() throws IOException {
        for (int number : folder.numbers().descendingSet()) {
            try {
                Manifest backup = folder.manifest(number);
                folder.packedTables(backup);
                if (damage(backup).isEmpty()) {
                    return OptionalInt.of(number);
                }
            } catch (DamagedBackup e) {
                // An older one may be sound.
            }
        }
        return OptionalInt.empty();
    }

    private Optional<String> damage(Manifest backup) throws IOException {
        for (Chunk chunk : backup.chunks()) {
            if (!checked.containsKey(chunk)) {
                checked.put(chunk, folder.damage(chunk, readsLog));
            }
            if (checked.get(chunk).isPresent()) {
                return checked.get(chunk);
            }
        }
        return Optional.empty();
    }
}
