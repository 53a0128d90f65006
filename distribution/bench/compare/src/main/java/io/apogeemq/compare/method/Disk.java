package io.apogeemq.compare.method;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A whole disk, as Linux shows it in {@code /sys}. */
public record Disk(Path folder) {

    /** Since the machine's start, by all processes, and with the journal of the file system. */
    public record Written(long writes, long bytes) {
        public Written since(Written before) {
            return new Written(writes - before.writes, bytes - before.bytes);
        }
    }

    /** The one that holds a path. */
    public static Disk of(Path path) throws IOException {
        long number = (Long) Files.getAttribute(path, "unix:dev");
        long major = (number >> 8) & 0xfff;
        long minor = (number & 0xff) | ((number >> 12) & 0xfff00);
        Path device = Path.of("/sys/dev/block", major + ":" + minor).toRealPath();
        return new Disk(Files.exists(device.resolve("partition")) ? device.getParent() : device);
    }

    /** Its major and minor number. */
    public String number() throws IOException {
        return Files.readString(folder.resolve("dev")).strip();
    }

    public Written written() throws IOException {
        String[] columns = Files.readString(folder.resolve("stat")).strip().split(" +", -1);
        return new Written(Long.parseLong(columns[4]), Long.parseLong(columns[6]) * 512);
    }
}
