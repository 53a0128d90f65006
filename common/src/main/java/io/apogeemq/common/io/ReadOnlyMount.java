package io.apogeemq.common.io;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells a read-only file system from missing permissions. systemd's {@code ProtectSystem} makes one
 * that the operator can't see from outside the service.
 */
public final class ReadOnlyMount {

    /** The C library's text. Java has no exception for it, so it only adds advice, and decides nothing. */
    private static final String ERROR = "Read-only file system";

    private static final String REMEDY =
            "; under systemd, add the folder to the unit's ReadWritePaths"
                    + " (docs/operating/production.md#how-do-i-use-another-disk), otherwise check how its disk is mounted";

    private ReadOnlyMount() {}

    /** Why a path can't be written: a read-only file system and its remedy, or else the given text. */
    public static String explain(Path path, String otherwise) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            existing.getFileSystem().provider().checkAccess(existing, AccessMode.WRITE);
            return otherwise;
        } catch (IOException e) {
            return isCause(e) ? "'" + path + "' is on a read-only file system" + REMEDY : otherwise;
        }
    }

    /** The text of a failure, with the remedy if a read-only file system has caused it. */
    public static String withRemedy(String text, Throwable failure) {
        if (!isCause(failure)) {
            return text;
        }
        return text.contains(ERROR) ? text + REMEDY : text + ": " + ERROR + REMEDY;
    }

    private static boolean isCause(Throwable failure) {
        return failure != null
                && (String.valueOf(failure.getMessage()).contains(ERROR)
                        || isCause(failure.getCause()));
    }
}
