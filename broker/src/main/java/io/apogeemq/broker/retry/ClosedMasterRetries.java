package io.apogeemq.broker.retry;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.TopicRoutes;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the retry topics that a master can leave to others while {@code brokerPermission} closes it. It keeps the rest
 * open, also in doubt, because a consumer can't pass a failed message that nobody takes.
 *
 * <p>Threads: the scheduler or a change of the settings begins a round of lookups, and an admin thread ends it.
 */
final class ClosedMasterRetries {
    private static final Duration TICK = Duration.ofSeconds(1);

    /** So many lookups are under way at once, and each such batch puts the next round off by a tick. */
    private static final int BATCH = 100;

    private final FeatureHost host;
    private final LiveConfig live;
    private final TopicConfigs topics;
    private final TopicRoutes routes;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private volatile Set<String> leftToOthers = Set.of(); // written by the one round
    private volatile Deadline pause; // the same; null before the first
    private volatile boolean isStopped; // written by: role
    private boolean wasClosed; // guarded by the lock of the settings

    ClosedMasterRetries(FeatureHost host, TopicConfigs topics) {
        this.host = host;
        this.live = host.live();
        this.topics = topics;
        this.routes = TopicRoutes.ofNameServers(host::nameServers, host.client());
        this.wasClosed = live.isClosedBySetting();
    }

    void watch() {
        live.setOwnRetryTopics(topic -> !isStopped && !leftToOthers.contains(topic));
        live.onChange(this::onChange);
        host.every(TICK, "retries of a closed master", this::tick);
        host.onStop("retries of a closed master", () -> isStopped = true);
    }

    /** Waits briefly, so that the first routes after the closing are right. */
    private void onChange() {
        if (live.isClosedBySetting() && !wasClosed) {
            host.clock().awaitEnd(round(), TICK);
        }
        wasClosed = live.isClosedBySetting();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the next round repeats one that has failed
    private void tick() {
        if (live.isClosedBySetting() && (pause == null || pause.hasPassed())) {
            round();
        }
    }

    private CompletableFuture<Void> round() {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        if (!isLooking.compareAndSet(false, true)) {
            return done;
        }
        List<String> names = topics.names().filter(TopicName::isRetry).toList();
        pause = Deadline.after(TICK.multipliedBy(names.size() / BATCH), host.clock());
        var round = new Round();
        for (int from = 0; from < names.size(); from += BATCH) {
            List<String> batch = names.subList(from, Math.min(names.size(), from + BATCH));
            done = done.thenCompose(any -> Futures.allOf(batch.stream().map(round::judge)));
        }
        return done.thenRunAsync(() -> publish(round.takenElsewhere), host.admin())
                .whenComplete((any, failure) -> isLooking.set(false));
    }

    private void publish(Set<String> found) {
        if (!isStopped && !found.equals(leftToOthers)) {
            leftToOthers = found;
            topics.renewRoutes();
        }
    }

    private Stream<BrokerData> otherWritableMasters(Optional<TopicRouteData> route) {
        Set<String> writable =
                route.stream()
                        .flatMap(it -> it.queueDatas().stream())
                        .filter(
                                it ->
                                        QueuePermission.isWritable(it.perm())
                                                && it.writeQueueNums() > 0)
                        .map(QueueData::brokerName)
                        .filter(it -> !it.equals(host.identity().brokerName()))
                        .collect(Collectors.toSet());
        return route.stream()
                .flatMap(it -> it.brokerDatas().stream())
                .filter(it -> writable.contains(it.brokerName()) && it.masterAddress().isPresent());
    }

    private final class Round {
        final Set<String> takenElsewhere = ConcurrentHashMap.newKeySet();
        final Map<String, CompletableFuture<Optional<TopicRouteData>>> byCluster =
                new ConcurrentHashMap<>();

        CompletableFuture<Void> judge(String topic) {
            return routes.find(topic)
                    .thenCompose(
                            route ->
                                    Futures.allOf(
                                            otherWritableMasters(route)
                                                    .map(it -> noteIfOpen(it, topic))));
        }

        /** Two closed masters must not rely on each other's retry topics. The reply topic is writable only on open ones. */
        CompletableFuture<Void> noteIfOpen(BrokerData master, String topic) {
            return byCluster
                    .computeIfAbsent(master.cluster(), it -> routes.find(TopicName.replyTopic(it)))
                    .thenAccept(
                            route -> {
                                if (otherWritableMasters(route)
                                        .anyMatch(
                                                it ->
                                                        it.brokerName()
                                                                .equals(master.brokerName()))) {
                                    takenElsewhere.add(topic);
                                }
                            });
        }
    }
}
