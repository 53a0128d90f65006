package io.apogeemq.compare.servers;

import io.apogeemq.compare.method.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Gives each process of a site a disk like a cloud's, and a page cache of its own. The groups lie below that of this
 * JVM, in version 1 or 2 of cgroups.
 */
public final class Cgroups {
    public static final int READS_PER_SECOND = 3_000;
    public static final int BYTES_PER_SECOND = 250_000_000;

    /** In version 2, a group that limits its children can't have processes itself. This JVM moves here. */
    private static final String LEAF = "compare";

    private final Path io;
    private final Path memory; // the same in version 2
    private final String disk;
    private final OptionalLong memoryBytes;
    private final Set<Path> made = ConcurrentHashMap.newKeySet();

    /**
     * @param own the lines of {@code /proc/self/cgroup}
     * @param disk its major and minor number
     */
    Cgroups(Path mount, List<String> own, String disk, OptionalLong memoryBytes)
            throws IOException {
        this.disk = disk;
        this.memoryBytes = memoryBytes;
        io = groupOf(mount, own, "blkio");
        memory = groupOf(mount, own, "memory");
        if (isVersion2()) {
            set(
                    Files.createDirectories(io.resolve(LEAF)),
                    "cgroup.procs",
                    ProcessHandle.current().pid());
            set(io, "cgroup.subtree_control", "+io +memory");
        }
    }

    /**
     * @param data a folder on the disk that is throttled
     * @param memoryBytes of each process, with its page cache
     */
    public static Cgroups of(Path data, OptionalLong memoryBytes) throws IOException {
        List<String> own = Files.readAllLines(Path.of("/proc/self/cgroup"));
        try {
            return new Cgroups(Path.of("/sys/fs/cgroup"), own, Disk.of(data).number(), memoryBytes);
        } catch (IOException e) {
            throw new IOException(
                    "can't throttle the disk of "
                            + data
                            + "; use ext4 or XFS, and put"
                            + " 'sudo systemd-run --scope -p Delegate=yes' before the command",
                    e);
        }
    }

    private static Path groupOf(Path mount, List<String> own, String controller) {
        Map<String, String> paths = new HashMap<>();
        own.stream().map(line -> line.split(":", 3)).forEach(it -> paths.put(it[1], it[2]));
        if (paths.containsKey(controller)) {
            return Path.of(mount.toString(), controller, paths.get(controller));
        }
        Path group = Path.of(mount.toString(), paths.get(""));
        return group.endsWith(LEAF) ? group.getParent() : group;
    }

    /** Makes a group, and returns a command that enters it first. So the program sizes its heap by the group. */
    List<String> confine(String name, List<String> command) throws IOException {
        Path ofIo = Files.createDirectories(io.resolve(name));
        made.add(ofIo);
        Path ofMemory = Files.createDirectories(memory.resolve(name));
        made.add(ofMemory);
        if (isVersion2()) {
            set(ofIo, "io.max", disk + " riops=" + READS_PER_SECOND + " rbps=" + BYTES_PER_SECOND);
        } else {
            set(ofIo, "blkio.throttle.read_iops_device", disk + " " + READS_PER_SECOND);
            set(ofIo, "blkio.throttle.read_bps_device", disk + " " + BYTES_PER_SECOND);
        }
        String swap = isVersion2() ? "memory.swap.max" : "memory.swappiness";
        if (Files.exists(ofMemory.resolve(swap))) {
            set(ofMemory, swap, 0);
        }
        if (memoryBytes.isPresent()) {
            set(
                    ofMemory,
                    isVersion2() ? "memory.max" : "memory.limit_in_bytes",
                    memoryBytes.getAsLong());
        }
        String enter =
                "echo $$ >\"$0/cgroup.procs\" && echo $$ >\"$1/cgroup.procs\" && shift && exec \"$@\"";
        return Stream.concat(
                        Stream.of("sh", "-c", enter, ofIo.toString(), ofMemory.toString()),
                        command.stream())
                .toList();
    }

    /** Empties the page cache of one group. Unlike {@code fadvise}, that also takes the pages that a broker has mapped. */
    void evict(String name) throws IOException {
        Path group = memory.resolve(name);
        if (!isVersion2()) {
            set(group, "memory.force_empty", 0);
            return;
        }
        try {
            set(group, "memory.reclaim", "1T");
        } catch (IOException e) {
            // The write fails when nothing more can be taken, which is the aim.
            if (!Files.exists(group.resolve("memory.reclaim"))) {
                throw new IOException("version 2 of cgroups evicts only from Linux 5.19 on", e);
            }
        }
    }

    /** Call when the processes have ended. */
    void remove() {
        for (Path group : made) {
            if (!group.toFile().delete()) {
                System.err.println("compare: " + group + " is still in use; remove it with rmdir");
            }
        }
    }

    private boolean isVersion2() {
        return io.equals(memory);
    }

    private static void set(Path group, String file, Object value) throws IOException {
        Files.writeString(group.resolve(file), value.toString());
    }
}
