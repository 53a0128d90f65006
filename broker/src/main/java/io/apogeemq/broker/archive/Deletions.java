package io.apogeemq.broker.archive;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import java.util.ArrayList;
import java.util.List;

/**
 * How long the unwanted objects of a chain have waited for their deletion. Masters add up the time that they have run,
 * so no setting of a clock shortens the wait.
 *
 * @param newestStoreTimestamp no expired object has a newer message
 * @param waits by ascending number. Objects behind the last one have not waited yet
 */
record Deletions(long newestStoreTimestamp, List<Wait> waits) implements JsonBody {

    static final Deletions NONE = new Deletions(0, List.of());

    /** The delay is counted in about this many steps, which bounds the list. */
    static final int STEPS = 24;

    /** The objects below a number have waited at least this long. */
    record Wait(long below, long millis) implements BoundBody {}

    Deletions {
        waits = List.copyOf(waits);
    }

    /** After some more time. The objects below {@code unwantedBelow} begin to wait, if they don't yet. */
    Deletions after(long millis, long unwantedBelow, long delayMillis) {
        List<Wait> later = new ArrayList<>();
        for (Wait wait : waits) {
            long waited = Math.min(delayMillis, wait.millis + millis);
            if (waited == delayMillis) {
                later.clear(); // this one includes those before it
            }
            later.add(new Wait(wait.below, waited));
        }
        Wait last = later.isEmpty() ? new Wait(0, delayMillis) : later.get(later.size() - 1);
        if (last.below < unwantedBelow && last.millis >= delayMillis / STEPS) {
            later.add(new Wait(unwantedBelow, 0));
        }
        return new Deletions(newestStoreTimestamp, later);
    }

    /** The objects below this number have waited long enough. */
    long dueBelow(long delayMillis) {
        return waits.stream()
                .filter(it -> it.millis >= delayMillis)
                .mapToLong(Wait::below)
                .max()
                .orElse(0);
    }

    /** How long the oldest object has waited. */
    long longestMillis() {
        return waits.isEmpty() ? 0 : waits.get(0).millis;
    }

    /** The most objects of a range that began to wait together. */
    long largestStep(long from, long end) {
        long largest = 0;
        long at = from;
        for (Wait wait : waits) {
            largest = Math.max(largest, wait.below - at);
            at = wait.below;
        }
        return Math.max(largest, end - at);
    }

    /** Only for a range of objects. Those behind it wait anew if they expire again. */
    Deletions within(long from, long end) {
        List<Wait> kept = new ArrayList<>();
        long at = from;
        for (Wait wait : waits) {
            if (Math.min(wait.below, end) > at) {
                at = Math.min(wait.below, end);
                kept.add(new Wait(at, wait.millis));
            }
        }
        return from >= end ? NONE : new Deletions(newestStoreTimestamp, kept);
    }

    Deletions withNewest(long storeTimestamp) {
        return new Deletions(storeTimestamp, waits);
    }

    Deletions restarted() {
        return new Deletions(newestStoreTimestamp, List.of());
    }

    /** An older broker writes none of this, so any of its expired objects may have the chain's last message. */
    static Deletions read(JsonObject in, long lastStoreTimestamp) {
        return new Deletions(
                in.longOr("newestStoreTimestamp", lastStoreTimestamp),
                in.arrayOrEmpty("waits").toObjects(Wait.class));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("newestStoreTimestamp", newestStoreTimestamp)
                .objects("waits", waits)
                .endObject();
    }
}
