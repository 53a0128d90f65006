package io.apogeemq.broker.member;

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
 * A file with the other members at one site, or the other replica sets of a cluster: one a line, the most recently seen first.
 * The name servers don't know one that is down or still starting.
 *
 * <p>Threads: any that may wait for the disk; guarded by this.
 */
public final class MembersFile {

    private static final Logger log = LoggerFactory.getLogger(MembersFile.class);

    public static final int MAX_MEMBERS = 16;

    /** Only the time in which this broker runs counts. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofDays(1);

    private final AtomicFile file;
    private final Clock clock;
    private final boolean hasAddresses;
    private final Map<String, Long> seenNanos = new TreeMap<>();
    private Set<String> saved; // null until the file is read
    private volatile List<String> last = List.of(); // written under this
    private volatile List<String> kept = List.of();
    private boolean hasWarned; // since the last write

    /** @param hasAddresses otherwise it has any number of names */
    public MembersFile(AtomicFile file, Clock clock, boolean hasAddresses) {
        this.hasAddresses = hasAddresses;
        this.file = file;
        this.clock = clock;
    }

    /** Notes the members that were just seen, and returns all. */
    public synchronized List<String> with(Collection<String> seen) {
        if (saved == null) {
            read();
        }
        long now = clock.nanoTime();
        seen.forEach(it -> seenNanos.put(it, now));
        long oldest = now - FORGOTTEN_AFTER.toNanos();
        List<String> all =
                seenNanos.keySet().stream()
                        .filter(it -> seenNanos.get(it) - oldest >= 0 || kept.contains(it))
                        .sorted(Comparator.comparingLong(it -> now - seenNanos.get(it)))
                        .limit(hasAddresses ? MAX_MEMBERS : Long.MAX_VALUE)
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
    public void keep(List<String> members) {
        kept = members;
    }

    /** All members, each with the time since it was seen. */
    public synchronized Map<String, Duration> unseenFor() {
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
    public List<String> last() {
        return last;
    }

    public static boolean isAddress(String text) {
        return text.matches("\\S+:\\d{1,5}");
    }

    private void read() {
        try {
            long now = clock.nanoTime();
            byte[] content = file.read(it -> it[it.length - 1] == '\n').orElse(new byte[0]);
            new String(content, StandardCharsets.UTF_8)
                    .lines()
                    .filter(it -> hasAddresses ? isAddress(it) : !it.isEmpty())
                    .forEach(it -> seenNanos.putIfAbsent(it, now - seenNanos.size()));
        } catch (IOException e) {
            log.warn("a file can't be read, check the disk file={}", file.path(), e);
        }
        saved = Set.copyOf(seenNanos.keySet());
    }
}
