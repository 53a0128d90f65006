package io.apogeemq.client.producer;

import io.apogeemq.common.topic.MessageQueue;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Selects the queues of each topic round-robin from a random start, skipping avoided brokers and
 * the one that just failed.
 *
 * <p>Threads: safe for any thread. Hot path: one lookup and one atomic increment.
 */
final class QueueRotation {
    private final BrokerLatency latency;
    private final boolean avoidSlowBrokers;
    private final Map<String, AtomicInteger> turns = new ConcurrentHashMap<>(); // by topic

    QueueRotation(BrokerLatency latency, boolean avoidSlowBrokers) {
        this.latency = latency;
        this.avoidSlowBrokers = avoidSlowBrokers;
    }

    /**
     * The index of the next queue, of an idle broker if possible.
     *
     * @param queues the candidates, not empty
     */
    int takeIdle(List<MessageQueue> queues, Predicate<String> isBusy) {
        int start = turn(queues);
        int busy = -1; // of a healthy broker
        String skipped = ""; // the queues of a broker are side by side
        for (int i = 0; i < queues.size(); i++) {
            int index = (start + i) % queues.size();
            String broker = queues.get(index).brokerName();
            if (broker.equals(skipped) || (avoidSlowBrokers && latency.isAvoided(broker))) {
                continue;
            }
            if (!isBusy.test(broker)) {
                return inPlaceOf(start, index, queues);
            }
            skipped = broker;
            if (busy < 0) {
                busy = index;
            }
        }
        return busy < 0 ? start : inPlaceOf(start, busy, queues);
    }

    /**
     * The next queue after a failure.
     *
     * @param queues the candidates, not empty
     * @param notThisBroker the broker of the last attempt, or empty; only used if there is no other
     */
    MessageQueue take(List<MessageQueue> queues, String notThisBroker) {
        int count = queues.size();
        int start = turn(queues);
        int second = -1; // of another, avoided broker
        for (int i = 0; i < count; i++) {
            int index = (start + i) % count;
            String broker = queues.get(index).brokerName();
            if (broker.equals(notThisBroker)) {
                continue;
            }
            if (!avoidSlowBrokers || !latency.isAvoided(broker)) {
                return queues.get(inPlaceOf(start, index, queues));
            }
            if (second < 0) {
                second = index;
            }
        }
        return queues.get(second < 0 ? start : inPlaceOf(start, second, queues));
    }

    private int turn(List<MessageQueue> queues) {
        AtomicInteger next =
                turns.computeIfAbsent(
                        queues.get(0).topic(),
                        topic -> new AtomicInteger(ThreadLocalRandom.current().nextInt()));
        return Math.floorMod(next.getAndIncrement(), queues.size());
    }

    /** Spreads the turns of a skipped broker over the queues of the one that was found behind it. */
    private static int inPlaceOf(int turn, int found, List<MessageQueue> queues) {
        if (found == turn) {
            return found;
        }
        String broker = queues.get(found).brokerName();
        int end = found + 1;
        while (end < queues.size() && queues.get(end).brokerName().equals(broker)) {
            end++;
        }
        return found + turn % (end - found);
    }
}
