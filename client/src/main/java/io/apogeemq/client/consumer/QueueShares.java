package io.apogeemq.client.consumer;

import io.apogeemq.client.rebalance.Assignee;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the rebalancer's assignment to the queues of a consumer, and announces changes to brokers and to the application.
 *
 * <p>Threads: the rebalancer's; {@link #revokeAll} when that has ended.
 */
final class QueueShares implements Assignee {
    private static final Logger log = LoggerFactory.getLogger(QueueShares.class);

    /** How long running listeners may delay the news that their queue is revoked. */
    private static final Duration LISTENER_WAIT = Duration.ofSeconds(5);

    private final Subscriptions subscriptions;
    private final HeldQueues queues;
    private final Announcer announcer;
    private final QueueGate gate;
    private final Health health;
    private final Observers observers;
    private final Set<String> balanced = new HashSet<>();

    /** The queues that the application knows as its own. */
    private final Set<MessageQueue> announced = new HashSet<>();

    QueueShares(
            Subscriptions subscriptions,
            HeldQueues queues,
            Announcer announcer,
            QueueGate gate,
            Health health,
            Observers observers) {
        this.subscriptions = subscriptions;
        this.queues = queues;
        this.announcer = announcer;
        this.gate = gate;
        this.health = health;
        this.observers = observers;
    }

    @Override
    public Set<String> topics() {
        return subscriptions.pulled();
    }

    @Override
    public boolean assign(Map<String, Set<MessageQueue>> computed) {
        Map<String, Set<MessageQueue>> shares = withUnsubscribed(computed);
        revokeOthers(shares);
        Set<String> changed = new HashSet<>();
        List<MessageQueue> missing = new ArrayList<>();
        shares.forEach(
                (topic, share) -> {
                    if (queues.giveUpOthers(topic, share)) {
                        changed.add(topic);
                    }
                    missing.addAll(queues.missing(share));
                });
        missing.forEach(queue -> changed.add(queue.topic()));
        if (!changed.isEmpty()) {
            announcer.announce(changed);
        }
        gate.holdUntilAnnounced(missing.stream().filter(this::isNews).toList());
        queues.takeAndStart(missing);
        announceNew(shares);
        computed.keySet().forEach(topic -> health.clear(Health.Part.share(topic)));
        return shares.values().stream().allMatch(queues::holdsAll);
    }

    /** The consumer closes, and its listeners have ended. */
    void revokeAll() {
        Set<MessageQueue> all = Set.copyOf(announced);
        announced.clear();
        if (!all.isEmpty()) {
            observers.revoked(all);
        }
    }

    /** Their share is empty. They are remembered until their last queue is released. */
    private Map<String, Set<MessageQueue>> withUnsubscribed(
            Map<String, Set<MessageQueue>> computed) {
        Map<String, Set<MessageQueue>> shares = new HashMap<>(computed);
        balanced.addAll(computed.keySet());
        for (String topic : List.copyOf(balanced)) {
            if (!subscriptions.reads(topic)) {
                shares.put(topic, Set.of());
                if (queues.all().stream().noneMatch(it -> it.queue().topic().equals(topic))) {
                    balanced.remove(topic);
                }
            }
        }
        return shares;
    }

    private void revokeOthers(Map<String, Set<MessageQueue>> shares) {
        Set<MessageQueue> lost =
                announced.stream()
                        .filter(
                                it ->
                                        shares.containsKey(it.topic())
                                                && !shares.get(it.topic()).contains(it))
                        .collect(Collectors.toUnmodifiableSet());
        if (!lost.isEmpty()) {
            announced.removeAll(lost);
            gate.holdUntilAnnounced(lost);
            queues.applyGate();
            awaitListeners(lost);
            observers.revoked(lost);
        }
    }

    private void awaitListeners(Set<MessageQueue> lost) {
        long end = System.nanoTime() + LISTENER_WAIT.toNanos();
        try {
            for (HeldQueue held : queues.all()) {
                if (lost.contains(held.queue())
                        && !held.messages().awaitIdle(end - System.nanoTime())) {
                    log.info("a queue is revoked with unfinished messages queue={}", held.queue());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void announceNew(Map<String, Set<MessageQueue>> shares) {
        Set<MessageQueue> gained =
                shares.values().stream()
                        .flatMap(Set::stream)
                        .filter(it -> isNews(it) && queues.holdsAll(Set.of(it)))
                        .collect(Collectors.toUnmodifiableSet());
        if (!gained.isEmpty()) {
            announced.addAll(gained);
            observers.assigned(gained);
            gate.announced(gained);
            queues.applyGate();
        }
    }

    private boolean isNews(MessageQueue queue) {
        return observers.watchQueues()
                && !announced.contains(queue)
                && !queue.topic().equals(GroupName.retryTopic(observers.group()));
    }
}
