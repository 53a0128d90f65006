package io.apogeemq.e2e.failover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/** Limits processes to the operations of a cloud's usual disk, each for itself, and counts the writes to the real one. */
final class SlowDisks implements AutoCloseable {

    private static final int OPERATIONS = 3000;
    private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/blkio");

    private final Path disk;
    private final Set<Path> groups = new HashSet<>();

    /** What the disk has written since the machine's start. That includes the journal of the file system. */
    record Written(long writes, long bytes) {}

    /** @param folder on the disk */
    SlowDisks(Path folder) throws IOException {
        long number = (Long) Files.getAttribute(folder, "unix:dev");
        Path device =
                Path.of(
                                "/sys/dev/block",
                                ((number >> 8) & 0xfff)
                                        + ":"
                                        + ((number & 0xff) | ((number >> 12) & 0xfff00)))
                        .toRealPath();
        disk = Files.exists(device.resolve("partition")) ? device.getParent() : device;
    }

    /** Needs root. */
    void limit(String name, long pid) throws IOException {
        String number = Files.readString(disk.resolve("dev")).strip();
        boolean isVersion1 = Files.exists(VERSION_1);
        Path group = (isVersion1 ? VERSION_1 : VERSION_1.getParent()).resolve("apogee-" + name);
        groups.add(Files.createDirectories(group));
        if (isVersion1) {
            Files.writeString(
                    group.resolve("blkio.throttle.read_iops_device"), number + " " + OPERATIONS);
            Files.writeString(
                    group.resolve("blkio.throttle.write_iops_device"), number + " " + OPERATIONS);
        } else {
            Files.writeString(
                    group.resolve("io.max"),
                    number + " riops=" + OPERATIONS + " wiops=" + OPERATIONS);
        }
        Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
    }

    Written written() throws IOException {
        String[] columns = Files.readString(disk.resolve("stat")).strip().split(" +", -1);
        return new Written(Long.parseLong(columns[4]), Long.parseLong(columns[6]) * 512);
    }

    /** Call when the processes have ended. */
    @Override
    public void close() throws IOException {
        for (Path group : groups) {
            Files.delete(group);
        }
    }
}
