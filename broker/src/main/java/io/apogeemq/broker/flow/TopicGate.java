package io.apogeemq.broker.flow;

import io.apogeemq.common.topic.Quota;
import io.apogeemq.remoting.transport.Connection;
import java.util.Collection;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the sends to one topic share: its quota, and the lanes in which they wait.
 *
 * <p>Threads: safe for any thread. A lane is added and removed by its connection's io thread.
 */
final class TopicGate {
    /** What a topic may send past the others while the log is short of room. */
    private static final Quota QUIET = new Quota(Quota.UNLIMITED, 256 << 10);

    private final String topic;
    private final RateLimit quiet;
    private final ConcurrentMap<Connection, SendLane> lanes = new ConcurrentHashMap<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private volatile RateLimit limit; // null without a quota; written under the lock of the journal

    TopicGate(String topic, long nowNanos) {
        this.topic = topic;
        this.quiet = new RateLimit(QUIET, nowNanos);
    }

    String topic() {
        return topic;
    }

    RateLimit limitOrNull() {
        return limit;
    }

    Quota quota() {
        RateLimit now = limit;
        return now == null ? Quota.NONE : now.quota();
    }

    /** A new quota also applies to the sends that wait. */
    void change(Quota quota, long nowNanos) {
        if (!quota.equals(quota())) {
            limit = quota.isUnlimited() ? null : new RateLimit(quota, nowNanos);
            lanes().forEach(SendLane::wake);
        }
    }

    /** Whether the topic sends so little that this send may use the log's reserve; counts it if so. */
    boolean passesAsQuiet(int bytes, long nowNanos) {
        return waitingBytes.get() == 0 && quiet.book(1, bytes, nowNanos, 0) == 0;
    }

    SendLane laneOrNull(Connection connection) {
        return lanes.get(connection);
    }

    Collection<SendLane> lanes() {
        return lanes.values();
    }

    void add(Connection connection, SendLane lane) {
        lanes.put(connection, lane);
    }

    void remove(Connection connection, SendLane lane) {
        lanes.remove(connection, lane);
    }

    long waitingBytes() {
        return waitingBytes.get();
    }

    void addWaitingBytes(int bytes) {
        waitingBytes.addAndGet(bytes);
    }
}
