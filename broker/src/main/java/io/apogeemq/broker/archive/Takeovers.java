package io.apogeemq.broker.archive;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import io.apogeemq.store.archive.ObjectStore;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Keeps a site that was replaced by force from changing the archive. It may still run, and the archive may be all that
 * both sites reach. So the new master leaves a marker there, named after the log offset of its promotion. A master
 * whose log lacks that promotion neither writes nor deletes.
 *
 * <p>Threads: safe for any but the io threads. Its monitor ensures that a site's marker is written once.
 */
final class Takeovers {

    private static final long TRUSTED_NANOS = Duration.ofMinutes(1).toNanos();

    private final ObjectStore objects;
    private final String folder;
    private final Supplier<SiteSwitch> lastSwitch;
    private final Clock clock;
    private volatile long trustedUntilNanos;

    /** @param prefix of the broker's objects. No topic has a dot in its name */
    Takeovers(ObjectStore objects, String prefix, Supplier<SiteSwitch> lastSwitch, Clock clock) {
        this.objects = objects;
        this.folder = prefix + ".takeovers/";
        this.lastSwitch = lastSwitch;
        this.clock = clock;
        this.trustedUntilNanos = clock.nanoTime();
    }

    boolean isMarker(String name) {
        return name.startsWith(folder);
    }

    /** Also for other objects without messages: no release takes one in it for a foreign object. */
    String folder() {
        return folder;
    }

    /** Enough before an upload: nothing is overwritten, and a term that began before the switch is the older one. */
    void requireNoneLately() throws IOException {
        if (clock.nanoTime() - trustedUntilNanos >= 0) {
            requireNone();
        }
    }

    /**
     * Fails if another site has taken over. Otherwise it sees to the marker of this one. In a folder, one of two
     * simultaneous writes of that name would fail.
     */
    synchronized void requireNone() throws IOException {
        SiteSwitch last = lastSwitch.get();
        List<String> markers = markersFrom(last);
        boolean isMarked = markers.remove(markerOf(last));
        if (!markers.isEmpty()) {
            trustedUntilNanos = clock.nanoTime();
            throw new IOException(
                    "another site has taken over by force, so this broker only reads the archive: run"
                            + " 'mqadmin standbyRejoin'. If that site is gone for good, run 'mqadmin archiveRelease'."
                            + " Its marker is '"
                            + markers.get(0)
                            + "'");
        }
        if (last.step() == SiteSwitch.Step.FORCED && !isMarked) {
            objects.put(markerOf(last), List.of(new byte[] {'\n'}));
        }
        trustedUntilNanos = clock.nanoTime() + TRUSTED_NANOS;
    }

    /** Deletes the markers that stop this broker. */
    void overrule() throws IOException {
        SiteSwitch last = lastSwitch.get();
        for (String marker : markersFrom(last)) {
            if (!marker.equals(markerOf(last))) {
                objects.delete(marker);
            }
        }
    }

    /** Those of earlier switches are part of this log's history. */
    private List<String> markersFrom(SiteSwitch last) throws IOException {
        String from = offsetOf(last);
        List<String> names = new ArrayList<>();
        objects.list(folder, it -> names.add(it.name()));
        names.removeIf(it -> it.compareTo(from) < 0 || !it.endsWith(".site"));
        return names;
    }

    private String offsetOf(SiteSwitch step) {
        return folder + String.format(Locale.ROOT, "%020d-", step.logEnd());
    }

    private String markerOf(SiteSwitch step) {
        return offsetOf(step) + URLEncoder.encode(step.site(), StandardCharsets.UTF_8) + ".site";
    }
}
