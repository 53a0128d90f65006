package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pull.LongPollTable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * All that groups pop from this master, and the queues among that which have leases or unrecorded changes. Idle
 * queues cost no periodic work.
 *
 * <p>Threads: safe for any thread; lookups take no lock.
 */
final class PopTopics {
    private static final class OfGroup {
        final Map<String, PopTopic> byTopic = new ConcurrentHashMap<>();
        final AtomicInteger leases = new AtomicInteger();
    }

    /** A fixed order keeps simulations repeatable. */
    private static final Comparator<PopQueue> BY_NAME =
            Comparator.comparing((PopQueue it) -> it.owner().group())
                    .thenComparing(PopQueue::topic)
                    .thenComparingInt(PopQueue::queueId);

    private final ConsumerOffsets offsets;
    private final LongPollTable longPolls;
    private final PopRetryTopics retries;
    private final Shelver shelver;
    private final BiPredicate<String, String> isSetToPull;
    private final ConcurrentMap<String, OfGroup> byGroup = new ConcurrentHashMap<>();
    private final Set<PopQueue> watched = ConcurrentHashMap.newKeySet();
    private final AtomicInteger leases = new AtomicInteger();
    private final LongAdder aside = new LongAdder(); // put off or shelved
    private volatile Runnable onWork = () -> {};

    PopTopics(
            ConsumerOffsets offsets,
            LongPollTable longPolls,
            PopRetryTopics retries,
            Shelver shelver,
            BiPredicate<String, String> isSetToPull) {
        this.offsets = offsets;
        this.longPolls = longPolls;
        this.retries = retries;
        this.shelver = shelver;
        this.isSetToPull = isSetToPull;
    }

    /** Sets who is told when there is a first thing to watch. */
    void onWork(Runnable listener) {
        onWork = listener;
    }

    ConsumerOffsets offsets() {
        return offsets;
    }

    LongPollTable longPolls() {
        return longPolls;
    }

    PopRetryTopics retries() {
        return retries;
    }

    /** Null if the group has not popped the topic. Hot. */
    PopTopic findOrNull(String group, String topic) {
        OfGroup ofGroup = byGroup.get(group);
        return ofGroup == null ? null : ofGroup.byTopic.get(topic);
    }

    PopTopic findOrAdd(String group, String topic) {
        PopTopic found = findOrNull(group, topic);
        return found != null ? found : add(group, topic);
    }

    private synchronized PopTopic add(String group, String topic) {
        OfGroup ofGroup = byGroup.computeIfAbsent(group, any -> new OfGroup());
        PopTopic added =
                ofGroup.byTopic.computeIfAbsent(
                        topic, any -> new PopTopic(this, group, topic, ofGroup.leases));
        onWork.run();
        return added;
    }

    synchronized void remove(PopTopic popped) {
        OfGroup ofGroup = byGroup.get(popped.group());
        if (ofGroup != null && ofGroup.byTopic.remove(popped.topic(), popped)) {
            popped.close();
            if (ofGroup.byTopic.isEmpty()) {
                byGroup.remove(popped.group());
            }
        }
    }

    /** The queues that a group has popped. */
    Stream<PopQueue> queuesOf(String group) {
        return topicsOf(group).flatMap(topic -> topic.knownQueues().stream());
    }

    Stream<PopTopic> topicsOf(String group) {
        return Stream.ofNullable(byGroup.get(group)).flatMap(it -> it.byTopic.values().stream());
    }

    List<PopTopic> all() {
        return byGroup.values().stream().flatMap(it -> it.byTopic.values().stream()).toList();
    }

    /**
     * Whether the group was switched to pull, and has members that pull its own retry topic. They get what is
     * left of the leases, and pops get nothing.
     */
    boolean isSetToPull(String group, String topic) {
        return isSetToPull.test(group, topic);
    }

    Shelver shelver() {
        return shelver;
    }

    long allLeases() {
        return leases.get() + aside.sum();
    }

    /** Those that count towards the limits. */
    int leases() {
        return leases.get();
    }

    void countLeases(int more, int moreAside) {
        if (moreAside != 0) {
            aside.add(moreAside);
        }
        leases.addAndGet(more);
    }

    List<PopQueue> watched() {
        return watched.stream().sorted(BY_NAME).toList();
    }

    /** Under light traffic these are few of the watched ones, since an acknowledgement soon follows its pop. */
    List<PopQueue> withLeases() {
        return watched.stream().filter(it -> it.ledger().size() > 0).sorted(BY_NAME).toList();
    }

    void watch(PopQueue queue) {
        watched.add(queue);
        onWork.run();
    }

    void unwatch(PopQueue queue) {
        watched.remove(queue);
    }
}
