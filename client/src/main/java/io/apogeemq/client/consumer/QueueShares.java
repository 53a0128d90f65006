package io.apogeemq.client.consumer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.rebalance.Assignee;
import io.apogeemq.common.topic.MessageQueue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Applies the rebalancer's assignment to the queues of a consumer, and announces changes to brokers.
 *
 * <p>Threads: the rebalancer's.
 */
final class QueueShares implements Assignee {
    private final Subscriptions subscriptions;
    private final HeldQueues queues;
    private final Announcer announcer;

    QueueShares(Subscriptions subscriptions, HeldQueues queues, Announcer announcer) {
        this.subscriptions = requireNonNull(subscriptions, "subscriptions");
        this.queues = requireNonNull(queues, "queues");
        this.announcer = requireNonNull(announcer, "announcer");
    }

    @Override
    public Set<String> topics() {
        return subscriptions.pulled();
    }

    @Override
    public boolean assign(Map<String, Set<MessageQueue>> shares) {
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
        queues.takeAndStart(missing);
        return shares.values().stream().allMatch(queues::holdsAll);
    }
}
