package io.apogeemq.grpc.cluster;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes that clients use, and the brokers that have just failed. One question about a topic is on
 * its way at a time. While the name servers are silent, the last route stays.
 *
 * <p>Threads: safe for any thread; futures complete on any io thread.
 */
public final class Routes {
    private static final Logger log = LoggerFactory.getLogger(Routes.class);

    /** No topic has this name. Its route lists the brokers that may answer a call without a topic. */
    public static final String OF_CLUSTER = "";

    /** A route is not asked for more often while its brokers fail. */
    private static final long FRESH_NANOS = Duration.ofMillis(200).toNanos();

    /** An older route is still used, and asked for again meanwhile. */
    private static final long STALE_NANOS = Duration.ofSeconds(5).toNanos();

    /** An older route is not used before it has been asked for. */
    private static final long OUTDATED_NANOS = Duration.ofMinutes(1).toNanos();

    private static final long UNUSED_NANOS = Duration.ofMinutes(10).toNanos();

    /** Longer than a master renews a lease. */
    public static final Duration UNLISTED = Duration.ofHours(4);

    private static final long SUSPECT_NANOS = Duration.ofSeconds(5).toNanos();

    private record Known(Route route, long askedNanos) {}

    private final NameServers nameServers;
    private final String cluster;
    private final Clock clock;
    private final LogThrottle unknownSets;
    private final ConcurrentMap<String, Known> known = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, CompletableFuture<Route>> asked = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Long> failedNanos = new ConcurrentHashMap<>(); // by address

    /** The replica set of each address that a route has named as its master. */
    private final ConcurrentMap<String, String> setOfMaster = new ConcurrentHashMap<>();

    /** Each replica set as a route has last listed it with a master, by name. */
    private final ConcurrentMap<String, Route.Holder> lastLed = new ConcurrentHashMap<>();

    public Routes(NameServers nameServers, String cluster, Clock clock) {
        this.cluster = cluster;
        this.nameServers = nameServers;
        this.clock = clock;
        this.unknownSets = new LogThrottle(Duration.ofMinutes(1), clock);
    }

    /** The route of a topic, at once if it is in use. */
    public CompletableFuture<Route> get(String topic) {
        Known last = known.get(topic);
        long age = last == null ? Long.MAX_VALUE : clock.nanoTime() - last.askedNanos();
        if (age > OUTDATED_NANOS) {
            return ask(topic);
        }
        if (age > STALE_NANOS) {
            ask(topic);
        }
        return CompletableFuture.completedFuture(last.route());
    }

    /** The route as the name servers have it now. */
    public CompletableFuture<Route> fresh(String topic) {
        Known last = known.get(topic);
        return last != null && clock.nanoTime() - last.askedNanos() < FRESH_NANOS
                ? CompletableFuture.completedFuture(last.route())
                : ask(topic);
    }

    /**
     * Notes that a broker says it does not have a topic, and returns whether the broker has left the route. If the name
     * servers had listed it, they are asked again.
     */
    public boolean lacks(String brokerName, String topic) {
        Known now =
                known.computeIfPresent(
                        topic,
                        (any, last) ->
                                kept(
                                        last.route().withoutUnlisted(brokerName),
                                        Math.min(
                                                last.askedNanos(),
                                                clock.nanoTime() - FRESH_NANOS)));
        return now == null || now.route().holderNamed(brokerName).isEmpty();
    }

    /** Adds a replica set that the route lacks, with its last master: that may only have lost its name servers. */
    public Route including(Route route, String brokerName) {
        Route.Holder last = lastLed.get(brokerName);
        return last == null || route.holderNamed(brokerName).isPresent()
                ? route
                : route.withUnlisted(last);
    }

    /** Looks for a replica set that no route has listed so far. A topic may have left one that still runs. */
    public void seek(String brokerName) {
        fresh(OF_CLUSTER)
                .thenRun(
                        () -> {
                            if (!lastLed.containsKey(brokerName)) {
                                unknownSets.warn(
                                        log,
                                        "consumers can't settle their messages, because no name server lists the broker name={}",
                                        Refusal.quoted(brokerName));
                            }
                        });
    }

    /** Notes that a broker took no request, so that those that have a choice go elsewhere. */
    public void suspect(String address) {
        failedNanos.put(address, clock.nanoTime());
    }

    public boolean isSuspect(String address) {
        Long failed = failedNanos.get(address);
        return failed != null && clock.nanoTime() - failed < SUSPECT_NANOS;
    }

    /**
     * The new master for each address that routes have named, and that no longer leads.
     *
     * @param masters the present ones, by the name of their replica set
     */
    Map<String, String> successors(Map<String, String> masters) {
        Map<String, String> successors = new HashMap<>();
        setOfMaster.forEach(
                (address, set) -> {
                    if (masters.containsKey(set) && !masters.containsValue(address)) {
                        successors.put(address, masters.get(set));
                    }
                });
        return successors;
    }

    /** Corrects all routes at once, so that no request is repeated at the former master. */
    void replace(String former, String successor) {
        String set = setOfMaster.remove(former);
        setOfMaster.put(successor, set);
        lastLed.replaceAll((name, it) -> name.equals(set) ? it.ledBy(successor) : it);
        known.replaceAll(
                (topic, it) ->
                        new Known(it.route().withSuccessor(former, successor), it.askedNanos()));
    }

    /** Drops what has not been used for a while. */
    public void sweep() {
        long now = clock.nanoTime();
        known.values().removeIf(it -> now - it.askedNanos() > UNUSED_NANOS);
        lastLed.values().removeIf(it -> now - it.listedNanos() > UNLISTED.toNanos());
        failedNanos.values().removeIf(failed -> now - failed > SUSPECT_NANOS);
    }

    private CompletableFuture<Route> ask(String topic) {
        CompletableFuture<Route> answer = new CompletableFuture<>();
        CompletableFuture<Route> running = asked.putIfAbsent(topic, answer);
        if (running != null) {
            return running;
        }
        CompletableFuture<TopicRouteData> question =
                topic.equals(OF_CLUSTER) ? nameServers.brokers(cluster) : nameServers.route(topic);
        question.whenComplete(
                (listed, failure) -> {
                    Known now = known.compute(topic, (any, last) -> next(topic, last, listed));
                    asked.remove(topic);
                    if (now != null) {
                        answer.complete(now.route());
                    } else if (failure == null) {
                        answer.complete(Route.absent(topic));
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
        return answer;
    }

    /** @param listed null if no name server has answered */
    private Known next(String topic, Known last, TopicRouteData listed) {
        long now = clock.nanoTime();
        Route before = last == null ? Route.absent(topic) : last.route();
        if (listed == null) {
            return kept(before, now);
        }
        listed.brokerDatas()
                .forEach(
                        set ->
                                set.masterAddress()
                                        .ifPresent(it -> setOfMaster.put(it, set.brokerName())));
        Route updated = before.updated(listed, now);
        updated.holders().stream()
                .filter(Route.Holder::isUp)
                .forEach(it -> lastLed.put(it.name(), it));
        return kept(updated, now);
    }

    /** Unknown topics take no memory: clients can invent any number of them. */
    private static Known kept(Route route, long askedNanos) {
        return route.isAbsent() ? null : new Known(route, askedNanos);
    }
}
