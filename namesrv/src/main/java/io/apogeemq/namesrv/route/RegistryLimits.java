package io.apogeemq.namesrv.route;

/**
 * Limits of the registry, so that nobody can fill the memory with bogus brokers or topics.
 *
 * @param topics different names
 * @param placements topics, counted once per broker
 */
public record RegistryLimits(int brokers, int topics, int placements) {

    private static final int MAX_BROKERS = 5_000;

    /** A topic keeps about 200 bytes. The rest is for reading a registration that has all of them. */
    private static final int HEAP_BYTES_PER_TOPIC = 1_400;

    /** A topic takes about 50 bytes on each broker; 230 if no other there has the same queues. */
    private static final int HEAP_BYTES_PER_PLACEMENT = 450;

    public RegistryLimits {
        if (brokers <= 0 || topics <= 0 || placements <= 0) {
            throw new IllegalArgumentException(
                    "registry limits are "
                            + brokers
                            + ", "
                            + topics
                            + " and "
                            + placements
                            + "; all must be above 0");
        }
    }

    /** The limits for this heap size: 48,000 topics and 149,000 placements for 64 MiB. */
    public static RegistryLimits forHeap(long heapBytes) {
        return new RegistryLimits(
                MAX_BROKERS,
                (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_TOPIC),
                (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_PLACEMENT));
    }
}
