package io.apogeemq.broker.access;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.io.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code config/otherSets}, with the names of the cluster's other replica sets, one a line. A name server that has restarted does not know a set that is down.
 *
 * <p>Threads: any that may wait for the disk; guarded by this.
 */
final class OtherSets {
    private static final Logger log = LoggerFactory.getLogger(OtherSets.class);

    /** A set that was removed then delays no further start. Only the time in which this broker runs counts. */
    private static final Duration FORGOTTEN_AFTER = Duration.ofDays(1);

    private final AtomicFile file;
    private final Clock clock;
    private final Map<String, Long> seenNanos = new TreeMap<>();

    OtherSets(FeatureHost host) {
        this.file =
                new AtomicFile(host.store().smallFiles(), host.configDir().resolve("otherSets"));
        this.clock = host.clock();
        try {
            new String(file.read(any -> true).orElse(new byte[0]), StandardCharsets.UTF_8)
                    .lines()
                    .filter(it -> !it.isEmpty())
                    .forEach(it -> seenNanos.put(it, clock.nanoTime()));
        } catch (IOException e) {
            log.warn("a file can't be read, check the disk file={}", file.path(), e);
        }
    }

    /** Notes the sets that were just seen, and returns all. */
    synchronized Set<String> with(Set<String> seen) {
        Set<String> before = Set.copyOf(seenNanos.keySet());
        long now = clock.nanoTime();
        seen.forEach(it -> seenNanos.put(it, now));
        seenNanos.values().removeIf(it -> now - it > FORGOTTEN_AFTER.toNanos());
        try {
            if (!before.equals(seenNanos.keySet())) {
                file.replace(
                        (String.join("\n", seenNanos.keySet()) + "\n")
                                .getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            log.warn(
                    "a file can't be written, check the disk file={} why={}",
                    file.path(),
                    e.toString());
        }
        return Set.copyOf(seenNanos.keySet());
    }
}
