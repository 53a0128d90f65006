package io.apogeemq.broker.pop;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.pull.WaitList;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One group's POP consumption of one topic: its queues there and in its two retry topics, and its waiting pops.
 *
 * <p>Threads: safe for any thread; lookups take no lock.
 */
final class PopTopic implements PopQueue.Home {
    private static final PopQueue[] NO_QUEUES = {};
    private static final int MARKS = TopicMark.values().length;

    private final PopTopics all;
    private final String group;
    private final List<String> storedTopics; // by mark
    private final AtomicInteger leasesOfGroup;
    private final AtomicLong leasesAside = new AtomicLong();
    private final AtomicInteger slowAnswers = new AtomicInteger();
    private final WaitList waiting;
    private final AtomicReferenceArray<PopQueue[]> queues =
            new AtomicReferenceArray<>(MARKS); // grow under this monitor
    private boolean isClosed; // guarded by this
    private volatile boolean isV1Foreign;
    private volatile long lastPopMillis;
    private volatile long sinceMillis = BroadcastFeature.NO_START;
    private volatile Order lastOrder = Order.NONE;
    private volatile Account payer = Account.UNLIMITED; // until the first pop

    private final Turns turns = new Turns();

    PopTopic(PopTopics all, String group, String topic, AtomicInteger leasesOfGroup) {
        this.all = all;
        this.group = group;
        this.storedTopics =
                Stream.of(TopicMark.values()).map(mark -> mark.storedTopic(group, topic)).toList();
        this.leasesOfGroup = leasesOfGroup;
        this.waiting = all.longPolls().share(storedTopics);
        for (int mark = 0; mark < MARKS; mark++) {
            queues.set(mark, NO_QUEUES);
        }
    }

    /** How many ordered answers in a row have waited long for their confirmation. */
    AtomicInteger slowAnswers() {
        return slowAnswers;
    }

    String group() {
        return group;
    }

    /** The one that consumers name. */
    String topic() {
        return storedTopic(TopicMark.ORIGINAL);
    }

    /** Whether the topic is {@code %RETRY%group}. */
    boolean isOfPulledRetries() {
        return TopicName.isRetry(topic());
    }

    String storedTopic(TopicMark mark) {
        return storedTopics.get(mark.code());
    }

    WaitList waiting() {
        return waiting;
    }

    /** Null if nothing was popped there. */
    PopQueue queueOrNull(TopicMark mark, int queueId) {
        PopQueue[] known = queues.get(mark.code());
        return queueId >= 0 && queueId < known.length ? known[queueId] : null;
    }

    PopQueue queue(TopicMark mark, int queueId) {
        PopQueue found = queueOrNull(mark, queueId);
        return found != null ? found : add(mark, queueId);
    }

    private synchronized PopQueue add(TopicMark mark, int queueId) {
        PopQueue[] known = queues.get(mark.code());
        PopQueue[] more = Arrays.copyOf(known, Math.max(known.length, queueId + 1));
        for (int id = known.length; id < more.length; id++) {
            more[id] = new PopQueue(this, mark, id, all.offsets());
            if (isClosed) {
                more[id].ledger().close();
            }
        }
        queues.set(mark.code(), more);
        return more[queueId];
    }

    List<PopQueue> knownQueues() {
        return IntStream.range(0, MARKS).mapToObj(queues::get).flatMap(Stream::of).toList();
    }

    /** The queues of its retry topics. Hot: usually there are none. */
    List<PopQueue> retryQueues() {
        int v1 = all.retries().queuesToRead(storedTopic(TopicMark.RETRY_V1));
        int v2 = all.retries().queuesToRead(storedTopic(TopicMark.RETRY_V2));
        if (v1 + v2 == 0) {
            return List.of();
        }
        List<PopQueue> found = new ArrayList<>(v1 + v2);
        for (int queueId = 0; queueId < v1 && readsV1(); queueId++) {
            found.add(queue(TopicMark.RETRY_V1, queueId));
        }
        for (int queueId = 0; queueId < v2; queueId++) {
            found.add(queue(TopicMark.RETRY_V2, queueId));
        }
        return found;
    }

    private boolean readsV1() {
        return all.retries().hasOffset(storedTopic(TopicMark.RETRY_V1), group) || ownsV1();
    }

    /** See {@link PopRetryTopics#isFree}. */
    boolean ownsV1() {
        if (!isV1Foreign && !all.retries().isFree(storedTopic(TopicMark.RETRY_V1), group)) {
            isV1Foreign = true; // finding that out looks at all groups
        }
        return !isV1Foreign;
    }

    void notePop(long nowMillis, Order order) {
        if (order != lastOrder) {
            lastOrder = order;
        }
        if (nowMillis != lastPopMillis) {
            lastPopMillis = nowMillis;
        }
    }

    /** The store time at which a broadcasting client begins in a queue without an offset. Hot. */
    void beginAt(long millis) {
        if (millis != sinceMillis) {
            sinceMillis = millis;
        }
    }

    long sinceMillis() {
        return sinceMillis;
    }

    Turns turns() {
        return turns;
    }

    Order lastOrder() {
        return lastOrder;
    }

    long lastPopMillis() {
        return lastPopMillis;
    }

    @Override
    public void offer(PopQueue queue) {
        all.longPolls().wake(waiting, queue.topic(), queue.queueId());
    }

    /** The user who pops pays for the leases. Hot. */
    void chargeTo(Account user) {
        if (payer != user) {
            payer = user;
        }
    }

    void chargeRestored(Account server) {
        chargeTo(server);
        knownQueues().forEach(it -> it.ledger().chargeAnew());
    }

    Account payer() {
        return payer;
    }

    void stopCharging() {
        knownQueues().forEach(it -> it.ledger().stopCharging());
    }

    int leasesOfGroup() {
        return leasesOfGroup.get();
    }

    /** Those of this topic that are put off or shelved. */
    long leasesAside() {
        return leasesAside.get();
    }

    void countLeases(int more, int moreAside) {
        if (moreAside != 0) {
            leasesAside.addAndGet(moreAside);
        }
        leasesOfGroup.addAndGet(more);
        all.countLeases(more, moreAside);
    }

    Shelver shelver() {
        return all.shelver();
    }

    @Override
    public void watch(PopQueue queue) {
        all.watch(queue);
    }

    void unwatch(PopQueue queue) {
        all.unwatch(queue);
    }

    synchronized void close() {
        isClosed = true;
        knownQueues().forEach(it -> it.ledger().close());
        all.longPolls().unshare(storedTopics, waiting);
    }
}
