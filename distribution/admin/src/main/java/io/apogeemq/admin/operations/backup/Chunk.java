package io.apogeemq.admin.operations.backup;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of the log in a file that never changes. It lies within one log file and ends between two records. Its name has all fields, so the chunks of an interrupted backup can be used by the next.
 *
 * @param to physical offset, exclusive
 * @param mark checksum of the last record before {@code to}: a log that has that record has this chunk
 * @param crc32 of the whole chunk
 */
public record Chunk(long from, long to, int mark, int crc32) {

    private static final Pattern NAME =
            Pattern.compile("00(\\d{18})-([1-9]\\d{0,9})-([0-9a-f]{8})-([0-9a-f]{8})");

    /** Empty if it is not the name of a chunk. */
    static Optional<Chunk> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        long from = Long.parseLong(parts.group(1));
        return Optional.of(
                new Chunk(
                        from,
                        from + Long.parseLong(parts.group(2)),
                        Integer.parseUnsignedInt(parts.group(3), 16),
                        Integer.parseUnsignedInt(parts.group(4), 16)));
    }

    String name() {
        return String.format(Locale.ROOT, "%020d-%d-%08x-%08x", from, bytes(), mark, crc32);
    }

    long bytes() {
        return to - from;
    }
}
