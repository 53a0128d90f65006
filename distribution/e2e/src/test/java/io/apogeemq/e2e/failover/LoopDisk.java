package io.apogeemq.e2e.failover;

import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A file system in an image of its own, whose writes can hang or be lost. It is mounted in a private namespace,
 * and only the process that has mounted it freezes it. That holder ends with its standard input, even
 * if the test is killed. It then thaws the disk, copies {@code logs} beside it, and unmounts it.
 *
 * <p>Threads: one at a time.
 */
final class LoopDisk implements AutoCloseable {
    private static final String HOLD =
            """
            trap '' HUP INT PIPE TERM
            mkdir -p "$0"
            truncate -s 64G "$0.img"
            trap 'rm "$0.img"' EXIT
            mkfs.ext4 -q -N 65536 -J size=16 "$0.img" >&2
            mount -o loop,noinit_itable "$0.img" "$0"
            rm "$0.img"
            trap 'set +e; fsfreeze --unfreeze "$0"; cp -r "$0/logs" "$1"; umount --lazy "$0"' EXIT
            mountpoint -q "$0"
            fsfreeze --freeze "$0"
            fsfreeze --unfreeze "$0"
            device=$(findmnt --noheadings --output SOURCE "$0")
            exec 9<"$device" # keeps it while it is not mounted
            echo $$
            while read -r order; do
                case $order in
                    # EXT4_IOC_SHUTDOWN, without a flush of the journal or of any data
                    shutdown) perl -e 'open(my $f, "<", shift); ioctl($f, 0x8004587d, my $how = pack("L", 2)) or die $!' "$0" ;;
                    mount) umount "$0"; mount -o noinit_itable "$device" "$0" ;;
                    *) fsfreeze "--$order" "$0" ;;
                esac
                echo "$order"
            done
            """;

    private final OsProcess holder;

    /** @param folder where the commands of {@link #mountedOn} run */
    LoopDisk(Path folder, Path mountPoint) {
        // The fork keeps the holder out of reach of the kill that ends every OsProcess.
        holder =
                OsProcess.start(
                        "disk",
                        folder,
                        Map.of(),
                        List.of(
                                "setsid",
                                "--fork",
                                "--wait",
                                "unshare",
                                "--mount",
                                "sh",
                                "-ec",
                                HOLD,
                                mountPoint.toString(),
                                mountPoint.getParent().toString()));
        Deadline.awaitServers(() -> !holder.out().isEmpty() || !holder.isAlive(), holder::toString);
    }

    /** Why this machine can't have such a disk. */
    Optional<String> obstacle() {
        return holder.out().isEmpty() ? Optional.of(holder.toString()) : Optional.empty();
    }

    /** With an obstacle, the host finds a plain folder in place of the disk. */
    Host mountedOn(Host host) {
        return obstacle().isPresent()
                ? host
                : new Host(
                        host.ip(),
                        host.command(
                                "nsenter", "--mount", "--wd", "--target", holder.out().get(0)));
    }

    void freeze() {
        order("freeze");
    }

    void thaw() {
        order("unfreeze");
    }

    /** As a power cut does, it loses all that is not flushed. */
    void shutDown() {
        order("shutdown");
    }

    /** Call when no process uses it any more. */
    void mountAgain() {
        order("mount");
    }

    private void order(String order) {
        int before = holder.out().size();
        holder.writeLine(order);
        holder.awaitLine(before, order::equals, order);
    }

    @Override
    public void close() {
        try (holder) {
            holder.closeInput();
            holder.awaitExit(Deadline.LONG);
        }
    }
}
