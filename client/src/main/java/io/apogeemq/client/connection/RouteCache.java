package io.apogeemq.client.connection;

import static io.apogeemq.remoting.transport.RemotingException.causeOf;
import static java.util.Objects.requireNonNull;

import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.NameServersUnreachableException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJsonException;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the routes of topics and refreshes them.
 *
 * <pre>{@code
 * TopicRoute route = connections.routes().route("orders").get(3, SECONDS);
 * for (MessageQueue queue : route.subscribeQueues()) { ... }
 * }</pre>
 *
 * <p>A known route is kept while no NameServer responds. It is dropped if the NameServers have not
 * known the topic for some time (a restarted one learns topics as brokers register) and no broker
 * of the route is connected. Concurrent lookups of a topic share one request.
 *
 * <p>Threads: safe for any thread; reading a known route takes no lock. Futures complete on io
 * threads.
 *
 * <p>Errors: futures fail with {@link NoRouteException}.
 */
public final class RouteCache {
    private static final Logger log = LoggerFactory.getLogger(RouteCache.class);

    /** Queues per broker of an automatically created topic, as in Apache's clients. */
    private static final int MAX_TEMPLATE_QUEUES = 4;

    /** How long a broker that left a route is expected back. */
    private static final Duration RESTART_TIME = Duration.ofMinutes(1);

    private final NameServers nameServers;
    private final Clock clock;
    private final LogThrottle refusals;
    private final Duration forgetAfter;
    private final Predicate<String> isConnected;
    private final ConcurrentMap<String, TopicRoute> routes = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, TopicRoute> templates = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, CompletableFuture<TopicRoute>> lookUps =
            new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Long> askedNanos = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Long> missingSinceNanos = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, Long> brokerLostNanos =
            new ConcurrentHashMap<>(); // by topic, of the last minute
    private final List<RouteListener> listeners = new CopyOnWriteArrayList<>();

    /**
     * @param forgetAfter how long a topic must be unknown to the NameServers before its route is
     *     dropped; longer than the registration interval of brokers
     * @param isConnected whether a broker address is connected
     */
    RouteCache(
            NameServers nameServers,
            Clock clock,
            Duration forgetAfter,
            Predicate<String> isConnected) {
        this.isConnected = requireNonNull(isConnected, "isConnected");
        this.forgetAfter = requireNonNull(forgetAfter, "forgetAfter");
        this.clock = requireNonNull(clock, "clock");
        this.refusals = new LogThrottle(Duration.ofMinutes(1), clock);
        this.nameServers = requireNonNull(nameServers, "nameServers");
    }

    /** The cached route, if any. */
    public Optional<TopicRoute> cached(String topic) {
        return Optional.ofNullable(routes.get(topic));
    }

    /** The cached route, or else the one from a NameServer. */
    public CompletableFuture<TopicRoute> route(String topic) {
        TopicRoute known = routes.get(topic);
        return known != null ? CompletableFuture.completedFuture(known) : refresh(topic);
    }

    /**
     * Asks the NameServers now, for callers that found the cached route to be wrong. Falls back to
     * the cached route.
     */
    public CompletableFuture<TopicRoute> refresh(String topic) {
        CompletableFuture<TopicRoute> mine = new CompletableFuture<>();
        CompletableFuture<TopicRoute> running = lookUps.putIfAbsent(topic, mine);
        if (running != null) {
            return running.copy();
        }
        askedNanos.put(topic, clock.nanoTime());
        ask(topic)
                .handle((found, failure) -> settle(topic, found, failure))
                .whenComplete(
                        (route, failure) -> {
                            lookUps.remove(topic, mine);
                            if (failure != null) {
                                mine.completeExceptionally(causeOf(failure));
                            } else {
                                mine.complete(route);
                            }
                        });
        return mine.copy();
    }

    /** The cached route for sending, if any; possibly a template. */
    public Optional<TopicRoute> cachedForSending(String topic) {
        TopicRoute route = routes.get(topic);
        return Optional.ofNullable(route != null ? route : templates.get(topic));
    }

    /**
     * The route for sending. If the topic doesn't exist but brokers create topics automatically, a
     * template route to these brokers; see {@link TopicRoute#isTemplate}.
     */
    public CompletableFuture<TopicRoute> routeForSending(String topic) {
        Optional<TopicRoute> known = cachedForSending(topic);
        return known.isPresent()
                ? CompletableFuture.completedFuture(known.get())
                : refreshForSending(topic);
    }

    /** Like {@link #refresh}, for sending. */
    public CompletableFuture<TopicRoute> refreshForSending(String topic) {
        return refresh(topic)
                .handle(
                        (route, failure) ->
                                failure == null
                                        ? CompletableFuture.completedFuture(route)
                                        : fromTemplate(topic, causeOf(failure)))
                .thenCompose(route -> route);
    }

    /**
     * Refreshes the route in the background, unless it is newer than this. For callers that lost a
     * broker and keep using the cached route.
     */
    public void refreshIfOlderThan(String topic, Duration age) {
        Long asked = askedNanos.get(topic);
        if (asked != null && clock.nanoTime() - asked < age.toNanos()) {
            return;
        }
        refreshForSending(topic)
                .whenComplete(
                        (route, failure) -> {
                            if (failure != null) {
                                log.debug(
                                        "route is not known topic={} reason={}",
                                        topic,
                                        failure.getMessage());
                            }
                        });
    }

    /**
     * Asks for the names of the brokers that create topics on first use. The answer is not cached, so
     * these brokers get no heartbeats for it.
     */
    public CompletableFuture<Set<String>> brokersThatCreateTopics() {
        return ask(TopicName.AUTO_CREATE_TEMPLATE)
                .handle(
                        (template, failure) -> {
                            if (failure != null && !isTopicMissing(causeOf(failure))) {
                                throw new CompletionException(causeOf(failure));
                            }
                            return failure == null ? template.brokers().keySet() : Set.of();
                        });
    }

    /** All broker groups of known routes, by name. */
    public Map<String, BrokerData> brokers() {
        Map<String, BrokerData> all = new TreeMap<>();
        for (TopicRoute route : templates.values()) {
            all.putAll(route.brokers());
        }
        for (TopicRoute route : routes.values()) {
            all.putAll(route.brokers());
        }
        return all;
    }

    /** A broker group of any known route. */
    public Optional<BrokerData> broker(String brokerName) {
        return Optional.ofNullable(brokers().get(brokerName));
    }

    /**
     * The topic whose route leads to a queue. A light queue has no route, so another topic of its broker serves: the parent in
     * its name, one that is known already, or the one that is named after the broker.
     */
    public String topicLeadingTo(MessageQueue queue) {
        if (!LightQueueName.isLight(queue.topic())) {
            return queue.topic();
        }
        String parent = LightQueueName.parentIn(queue.topic());
        if (!parent.isEmpty()) {
            return parent;
        }
        for (TopicRoute route : routes.values()) {
            if (route.brokers().containsKey(queue.brokerName())) {
                return route.topic();
            }
        }
        return queue.brokerName();
    }

    /** Topics whose routes are refreshed. */
    public Set<String> topics() {
        Set<String> all = new TreeSet<>(routes.keySet());
        all.addAll(templates.keySet());
        return all;
    }

    /** Calls the listener after each change of a route, until the registration is closed. */
    public Registration onChange(RouteListener listener) {
        requireNonNull(listener, "listener");
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Refreshes all known topics. */
    void refreshAll() {
        refresh(topics());
    }

    /**
     * Refreshes the topics that lost a broker lately. It may just be restarting, and its messages wait
     * until consumers know that it is back.
     */
    void refreshIncomplete() {
        long now = clock.nanoTime();
        brokerLostNanos.values().removeIf(lost -> now - lost > RESTART_TIME.toNanos());
        refresh(brokerLostNanos.keySet());
    }

    private void refresh(Set<String> topics) {
        for (String topic : topics) {
            refresh(topic)
                    .whenComplete(
                            (route, failure) -> {
                                if (failure != null) {
                                    log.debug(
                                            "route is still not known topic={} reason={}",
                                            topic,
                                            failure.getMessage());
                                }
                            });
        }
    }

    /** The new route, else the cached one, else the error. */
    private TopicRoute settle(String topic, TopicRoute found, Throwable failure) {
        if (failure == null) {
            missingSinceNanos.remove(topic);
            learn(found);
            return found;
        }
        TopicRoute known = routes.get(topic);
        Throwable reason = causeOf(failure);
        if (known == null || isGone(known, reason)) {
            missingSinceNanos.remove(topic);
            routes.remove(topic);
            throw new CompletionException(reason);
        }
        log.debug("keeping the known route topic={} reason={}", topic, reason.getMessage());
        return known;
    }

    private boolean isGone(TopicRoute known, Throwable reason) {
        String topic = known.topic();
        if (!isTopicMissing(reason)) {
            missingSinceNanos.remove(topic); // an unreachable NameServer may be restarting
            return false;
        }
        long now = clock.nanoTime();
        Long since = missingSinceNanos.putIfAbsent(topic, now);
        boolean isConnectedToAny =
                known.brokers().values().stream()
                        .flatMap(broker -> broker.brokerAddrs().values().stream())
                        .anyMatch(isConnected);
        if (since == null || now - since < forgetAfter.toNanos() || isConnectedToAny) {
            return false;
        }
        log.warn(
                "route given up, NameServers no longer know the topic topic={} nameServers={}",
                topic,
                nameServers.addresses());
        return true;
    }

    private void learn(TopicRoute found) {
        TopicRoute before = routes.put(found.topic(), found);
        templates.remove(found.topic());
        if (before != null && !found.brokers().keySet().containsAll(before.brokers().keySet())) {
            brokerLostNanos.put(found.topic(), clock.nanoTime());
        }
        if (before == null || !before.isSameAs(found)) {
            announce(found);
        }
    }

    private void announce(TopicRoute changed) {
        log.info(
                "route changed topic={} brokers={} publishQueues={} subscribeQueues={}",
                changed.topic(),
                changed.brokers().keySet(),
                changed.publishQueues().size(),
                changed.subscribeQueues().size());
        for (RouteListener listener : listeners) {
            try {
                listener.onRouteChanged(changed);
            } catch (RuntimeException e) { // a failing listener must not affect others
                log.error("route listener failed topic={}", changed.topic(), e);
            }
        }
    }

    private CompletableFuture<TopicRoute> ask(String topic) {
        return nameServers
                .call(() -> routeRequest(topic))
                .handle(
                        (response, failure) -> {
                            if (failure != null) {
                                throw unreachable(topic, causeOf(failure));
                            }
                            return TopicRoute.of(topic, read(topic, response));
                        });
    }

    private static RemotingCommand routeRequest(String topic) {
        return RemotingCommand.request(
                RequestCode.GET_ROUTEINFO_BY_TOPIC,
                new GetRouteInfoRequestHeader(topic, true, "", false));
    }

    private TopicRouteData read(String topic, RemotingCommand response) {
        try {
            if (response.code() == ResponseCode.SUCCESS) {
                return TopicRouteData.fromJson(response.bodyBytes());
            }
            if (response.code() == ResponseCode.TOPIC_NOT_EXIST) {
                throw NoRouteException.topicMissing(topic, nameServers.addresses());
            }
            var refused =
                    new BrokerRefusedException(
                            "route of topic '" + topic + "'",
                            nameServers.addresses(),
                            response.code(),
                            response.remark());
            if (refusals.pass() != LogThrottle.SUPPRESSED) { // consumers have no caller to tell
                log.warn("{}", refused.getMessage());
            }
            throw refused;
        } catch (WireJsonException e) {
            throw NoRouteException.noUsableBroker(
                    topic,
                    "the NameServers '"
                            + nameServers.addresses()
                            + "' returned an invalid route: "
                            + e.getMessage());
        } finally {
            response.release();
        }
    }

    private static RuntimeException unreachable(String topic, Throwable reason) {
        if (reason instanceof NameServersUnreachableException unreachable) {
            return NoRouteException.unreachable(topic, unreachable);
        }
        return new CompletionException(reason);
    }

    private CompletableFuture<TopicRoute> fromTemplate(String topic, Throwable reason) {
        TopicRoute known = templates.get(topic);
        if (!isTopicMissing(reason)) {
            return known != null
                    ? CompletableFuture.completedFuture(known)
                    : CompletableFuture.failedFuture(reason);
        }
        return ask(TopicName.AUTO_CREATE_TEMPLATE)
                .handle(
                        (template, failure) -> {
                            if (failure == null) {
                                return CompletableFuture.completedFuture(
                                        learnTemplate(topic, template));
                            }
                            if (known != null) {
                                return CompletableFuture.completedFuture(known);
                            }
                            return isTopicMissing(causeOf(failure))
                                    ? this.<TopicRoute>tellWhyMissing(topic, reason)
                                    : CompletableFuture.<TopicRoute>failedFuture(causeOf(failure));
                        })
                .thenCompose(route -> route);
    }

    private TopicRoute learnTemplate(String topic, TopicRoute template) {
        TopicRoute route = TopicRoute.fromTemplate(topic, template.data(), MAX_TEMPLATE_QUEUES);
        if (route.publishQueues().isEmpty()) {
            throw NoRouteException.noUsableBroker(
                    topic,
                    "it does not exist yet, and no broker that creates topics has a master now");
        }
        TopicRoute before = templates.put(topic, route);
        if (before == null || !before.isSameAs(route)) {
            announce(route);
        }
        return route;
    }

    /** Without any broker, users must start one instead of creating the topic. */
    private <T> CompletableFuture<T> tellWhyMissing(String topic, Throwable missing) {
        return nameServers
                .call(() -> RemotingCommand.request(RequestCode.GET_BROKER_CLUSTER_INFO, out -> {}))
                .handle(
                        (response, failure) -> {
                            boolean noBroker = failure == null && isEmptyCluster(response);
                            throw noBroker
                                    ? NoRouteException.noBroker(topic, nameServers.addresses())
                                    : new CompletionException(missing);
                        });
    }

    private static boolean isEmptyCluster(RemotingCommand response) {
        try {
            return response.code() == ResponseCode.SUCCESS
                    && ClusterInfo.fromJson(response.bodyBytes()).brokerAddrTable().isEmpty();
        } catch (WireJsonException e) {
            return false; // report the topic's own error instead
        } finally {
            response.release();
        }
    }

    private static boolean isTopicMissing(Throwable failure) {
        return failure instanceof NoRouteException noRoute
                && noRoute.kind() == NoRouteException.Kind.TOPIC_MISSING;
    }
}
