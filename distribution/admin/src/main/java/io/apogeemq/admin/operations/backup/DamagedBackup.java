package io.apogeemq.admin.operations.backup;

import java.io.IOException;
import java.nio.file.Path;

/** A file of a backup is missing or has changed. */
public final class DamagedBackup extends IOException {

    private static final long serialVersionUID = 1L;

    DamagedBackup(Path file, String how) {
        super("'" + file + "' is damaged (" + how + ")");
    }
}
