package io.apogeemq.broker.access;

import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.backup.BackupTables;
import java.util.List;

/** Reads the users of a backup. Threads: any. */
public final class SavedUsers {
    private SavedUsers() {}

    /** Whether the backup has passwords, and these keys open none of them. */
    public static boolean areLocked(BackupTables tables, KeyRing keys) {
        String file = tables.files().getOrDefault(UserTable.FILE_NAME, "{}");
        List<StoredUser> users =
                WireJson.object(file).arrayOrEmpty("users").toObjects(StoredUser::read);
        return users.stream().anyMatch(it -> !it.sealed().isEmpty())
                && users.stream().allMatch(it -> keys.open(it.name(), it.sealed()).isEmpty());
    }
}
