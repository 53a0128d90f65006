package io.apogeemq.common.io;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Closes a folder to other accounts. Its group keeps its rights only if somebody has shared the folder
 * with it: by the setgid bit, as Kubernetes does for {@code fsGroup}, or by letting only that group write, as the image does.
 */
final class FolderMode {
    /** Unlike the POSIX permissions, it has the setgid bit, which a change must keep. */
    private static final String MODE = "unix:mode";

    private static final int SETGID = 02000;
    private static final int STICKY = 01000;
    private static final int GROUP = 0070;
    private static final int GROUP_WRITE = 0020;
    private static final int OTHERS = 0007;
    private static final int OTHERS_WRITE = 0002;

    private FolderMode() {}

    /**
     * Returns whether it is closed. It stays open if another account owns it, if it is shared with all as {@code /tmp} is, or if its file system has no modes.
     *
     * @param isNew otherwise a folder that is closed to others keeps what its owner has given the group
     */
    static boolean close(Path folder, boolean isNew) throws IOException {
        if (!folder.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return true; // on Windows, it has the access list of its parent
        }
        int mode = modeOf(folder);
        if (!isNew && (mode & OTHERS) == 0) {
            return true;
        }
        if ((mode & STICKY) != 0) {
            return false;
        }
        // The mode of a new folder tells only the umask.
        boolean isShared =
                (mode & SETGID) != 0
                        || (isGroupWritable(mode)
                                && (!isNew
                                        || isGroupWritable(
                                                modeOf(folder.toAbsolutePath().getParent()))));
        try {
            Files.setAttribute(folder, MODE, mode & ~(isShared ? OTHERS : OTHERS | GROUP));
            return true;
        } catch (FileSystemException notPermitted) {
            return false;
        }
    }

    private static int modeOf(Path folder) throws IOException {
        return (Integer) Files.getAttribute(folder, MODE) & 07777;
    }

    private static boolean isGroupWritable(int mode) {
        return (mode & (GROUP_WRITE | OTHERS_WRITE)) == GROUP_WRITE;
    }
}
