package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.connection.QueueCalls;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.topic.MessageQueue;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The masters of the topics that a consumer pops, and which of them to ask next: those that may have
 * messages take turns.
 *
 * <p>Threads: safe for any thread; guarded by {@code lock}.
 */
final class PopSources implements AutoCloseable {
    private final Subscriptions subscriptions;
    private final ClientConnections connections;
    private final PopSource.Shared shared;
    private final Optional<LiteSubscriptions> lite;
    private final Lock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<PopSource.Place, PopSource> all = new HashMap<>();
    private final Set<PopSource> ready = new LinkedHashSet<>();
    private final GroupMember member;
    private boolean isClosed;

    PopSources(GroupMember member, PopStyle style, Optional<LiteSubscriptions> lite) {
        this.lite = lite;
        this.subscriptions = member.subscriptions();
        ConsumerTimings timings = member.settings().timings();
        this.connections = member.connections();
        var holder =
                new Lease.Holder(
                        member.settings().group(),
                        style.isOrderly(),
                        new QueueCalls(connections),
                        connections);
        this.shared =
                new PopSource.Shared(
                        holder,
                        style,
                        connections,
                        timings,
                        member.health(),
                        subscriptions,
                        this::onReady);
        this.member = member;
    }

    /** The source whose turn it is; empty if there is none in time, or this is closed. */
    Optional<PopSource> next(long timeoutNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            for (long left = timeoutNanos;
                    ready.isEmpty() || member.isPaused();
                    left = changed.awaitNanos(left)) {
                if (left <= 0 || isClosed) {
                    return Optional.empty();
                }
            }
            PopSource first = ready.iterator().next();
            ready.remove(first);
            return Optional.of(first);
        } finally {
            lock.unlock();
        }
    }

    void onPauseChanged() {
        lock.lock();
        try {
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {

        lock.lock();
        try {
            isClosed = true;
            all.values().forEach(PopSource::retire);
            ready.clear();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void onReady(PopSource source) {
        lock.lock();
        try {
            if (!isClosed && !source.isRetired() && ready.add(source)) {
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Adds and retires sources as the route of a topic and its subscription say. */
    void follow(String topic) {
        lock.lock();
        try {
            if (isClosed) {
                return;
            }
            Set<PopSource.Place> places =
                    connections
                            .routes()
                            .cached(topic)
                            .filter(route -> subscriptions.popped().contains(topic))
                            .map(PopSources::masters)
                            .orElse(Set.of());
            for (PopSource.Place place : List.copyOf(all.keySet())) {
                if (place.topic().equals(topic)
                        && !(places.contains(place) && all.get(place).hasCurrentFilter())) {
                    PopSource gone = all.remove(place);
                    gone.retire();
                    ready.remove(gone);
                }
            }
            for (PopSource.Place place : places) {
                if (!all.containsKey(place)) {
                    all.put(
                            place,
                            lite.isPresent()
                                    ? new LitePopSource(shared, place, lite.get())
                                    : new PopSource(shared, place, subscriptions.filter(topic)));
                    all.get(place).start(member.settings().hasListener());
                }
            }
        } finally {
            lock.unlock();
        }
    }

    static Set<PopSource.Place> masters(TopicRoute route) {
        Set<PopSource.Place> places = new HashSet<>();
        for (MessageQueue queue : route.subscribeQueues()) {
            String broker = queue.brokerName();
            places.add(
                    new PopSource.Place(
                            route.topic(), broker, route.masterAddress(broker).orElse("")));
        }
        return places;
    }
}
