package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.RouteCache;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.TopicName;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Refreshes a consumer's routes every second while brokers may be about to create its topics.
 *
 * <p>Each master creates a topic when it gets the first message, and a retry topic when it gets the
 * first heartbeat. Producers send to all masters that create topics until their next refresh, 30
 * seconds at most. So for a minute after the start or a change of route, a topic is watched if it is
 * missing or lacks such a master. A missing topic may never come, and every NameServer is asked for it:
 * after that minute only every five seconds.
 *
 * <p>Threads: {@link #refresh} on the client's timer; {@link #onRouteChanged} on any.
 */
final class GrowingRoutes {
    static final Duration PERIOD = Duration.ofSeconds(1);

    private static final Duration WATCH_TIME = Duration.ofMinutes(1);
    private static final int PERIODS_UNWATCHED = 5;

    private final RouteCache routes;
    private final Supplier<Set<String>> topics;
    private final Consumer<String> lookUp;
    private final Clock clock;
    private volatile long changedNanos;
    private long periods; // confined to the timer

    /** Of this watch, or null; confined to the timer. */
    private CompletableFuture<Set<String>> creators;

    GrowingRoutes(
            RouteCache routes, Supplier<Set<String>> topics, Consumer<String> lookUp, Clock clock) {
        this.lookUp = lookUp;
        this.routes = routes;
        this.topics = topics;
        this.clock = clock;
        this.changedNanos = clock.nanoTime();
    }

    void onRouteChanged() {
        changedNanos = clock.nanoTime();
    }

    void refresh() {
        Set<String> subscribed = topics.get();
        boolean isWatching =
                !subscribed.isEmpty() && clock.nanoTime() - changedNanos < WATCH_TIME.toNanos();
        if (!isWatching) {
            creators = null;
        } else if (creators == null || creators.isCompletedExceptionally()) {
            creators = routes.brokersThatCreateTopics();
        }
        boolean looksForMissing = isWatching || ++periods % PERIODS_UNWATCHED == 0;
        for (String topic : subscribed) {
            Optional<TopicRoute> route = routes.cached(topic);
            if (route.isEmpty()
                    ? looksForMissing && mayAppear(topic, subscribed)
                    : isWatching && mayGrow(route.get(), subscribed)) {
                lookUp.accept(topic); // a change starts a rebalance
            }
        }
    }

    /** Without any route, no broker gets the heartbeat that creates a retry topic. */
    private boolean mayAppear(String topic, Set<String> subscribed) {
        return !TopicName.isRetry(topic) || !brokersOf(subscribed).isEmpty();
    }

    private boolean mayGrow(TopicRoute route, Set<String> subscribed) {
        Set<String> expected =
                TopicName.isRetry(route.topic()) ? brokersOf(subscribed) : creators();
        return !route.brokers().keySet().containsAll(expected);
    }

    private Set<String> brokersOf(Set<String> subscribed) {
        Set<String> brokers = new HashSet<>();
        for (String topic : subscribed) {
            routes.cached(topic).ifPresent(route -> brokers.addAll(route.brokers().keySet()));
        }
        return brokers;
    }

    /** Empty until a NameServer has answered. */
    private Set<String> creators() {
        return creators.exceptionally(failure -> Set.of()).getNow(Set.of());
    }
}
