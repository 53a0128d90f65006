package io.apogeemq.store.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Tells one mount of a volume from the next, on Linux. Device numbers and the ids in mountinfo are
 * reused, and the latter differ between containers. But ext4 and XFS create a directory in
 * {@code /sys/fs} that lives as long as the volume's page cache, with a new inode number each time.
 */
final class Mounts {
    private static final List<String> TYPES = List.of("ext4", "xfs");

    /** Kernels before 4.14 reuse the inode numbers of sysfs at once. */
    private static final Pattern OLD_KERNEL = Pattern.compile("([23]|4\\.(\\d|1[0-3]))\\..*");

    private Mounts() {}

    /** See {@link StoreFiles#mountId}. */
    static String idOf(Path directory) {
        if (OLD_KERNEL.matcher(System.getProperty("os.version")).matches()) {
            return "";
        }
        try {
            Path device =
                    Path.of(
                            "/sys/dev/block",
                            majorAndMinor((Long) Files.getAttribute(directory, "unix:dev")));
            if (!Files.exists(device)) { // tmpfs keeps all of a store or nothing
                return Files.getFileStore(directory).type().equals("tmpfs") ? "tmpfs" : "";
            }
            String name = device.toRealPath().getFileName().toString();
            for (String type : TYPES) {
                Path mounted = Path.of("/sys/fs", type, name);
                if (Files.exists(mounted)) {
                    return name + ':' + Files.getAttribute(mounted, "unix:ino");
                }
            }
            return "";
        } catch (IOException | UnsupportedOperationException notLinux) {
            return ""; // then unflushed data is not trusted
        }
    }

    /** From the lowest bit, a device number has 8 bits of the minor, 12 of the major, and 12 more of the minor. */
    private static String majorAndMinor(long device) {
        return (device >> 8 & 0xfff) + ":" + (device & 0xff | device >> 12 & 0xfff00);
    }
}
