package io.apogeemq.broker.repair;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the addresses of the other members at one site, one a line, the most recently seen first.
 * The name servers don't know a member that is down or still starting.
 *
 * <p>Threads: any that may wait for the disk; guarded by this.
 */
final class MembersFile {

    private static final Logger log = LoggerFactory.getLogger(MembersFile.class);

    static final int MAX_MEMBERS = 16;

    /** Only the time in which this broker runs counts. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofDays(1);

    private final AtomicFile file;
    private final Clock clock;
    private final Map<String, Long> seenNanos = new TreeMap<>();
    private Set<String> saved; // null until the file is read
    private volatile List<String> last = List.of(); // written under this
    private volatile List<String> kept = List.of();
    private boolean hasWarned; // since the last write

    MembersFile(AtomicFile file, Clock clock) {
        this.file = file;
        this.clock = clock;
    }

    /** Notes the members that were just seen, and returns all. */
    synchronized List<String> with(Collection<String> seen) {
        if (saved == null) {
            read();
        }
        long now = clock.nanoTime();
        seen.forEach(it -> seenNanos.put(it, now));
        seenNanos
                .entrySet()
                .removeIf(
                        it ->
                                now - it.getValue() > FORGOTTEN_AFTER.toNanos()
                                        && !kept.contains(it.getKey()));
        List<String> all =
                seenNanos.keySet().stream()
                        .sorted(Comparator.comparingLong(it -> now - seenNanos.get(it)))
                        .limit(MAX_MEMBERS)
                        .toList();
        seenNanos.keySet().retainAll(all);
        last = all;
        try {
            if (!saved.equals(seenNanos.keySet())) {
                file.replace((String.join("\n", all) + "\n").getBytes(StandardCharsets.UTF_8));
                saved = Set.copyOf(all);
                hasWarned = false;
            }
        } catch (IOException e) {
            if (!hasWarned) {
                log.warn(
                        "a file can't be written, check the disk file={} why={}",
                        file.path(),
                        e.toString());
            }
            hasWarned = true;
        }
        return all;
    }

    /** Forgets none of these for its age. */
    void keep(List<String> members) {
        kept = members;
    }

    /** All members, each with the time since it was seen. */
    synchronized Map<String, Duration> unseenFor() {
        Map<String, Duration> times = new TreeMap<>();
        with(List.of())
                .forEach(
                        it ->
                                times.put(
                                        it,
                                        Duration.ofNanos(clock.nanoTime() - seenNanos.get(it))));
        return times;
    }

    /** The last result of {@link #with}. Does not wait. */
    List<String> last() {
        return last;
    }

    static boolean isAddress(String text) {
        return text.matches("\\S+:\\d{1,5}");
    }

    private void read() {
        try {
            long now = clock.nanoTime();
            byte[] content = file.read(it -> it[it.length - 1] == '\n').orElse(new byte[0]);
            new String(content, StandardCharsets.UTF_8)
                    .lines()
                    .filter(MembersFile::isAddress)
                    .forEach(it -> seenNanos.putIfAbsent(it, now - seenNanos.size()));
        } catch (IOException e) {
            log.warn("a file can't be read, check the disk file={}", file.path(), e);
        }
        saved = Set.copyOf(seenNanos.keySet());
    }
}
