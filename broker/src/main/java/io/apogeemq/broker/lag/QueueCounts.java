package io.apogeemq.broker.lag;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OpenMessages;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TagMatches;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;

/**
 * Counts what one group has not finished in the queues of one topic.
 *
 * <p>Threads: confined to one that may block on the disk.
 */
final class QueueCounts {

    /**
     * One queue: three counts, then three offsets.
     *
     * @param taken behind the last pull or pop
     */
    record Open(
            QueueStanding at,
            long ready,
            long inFlight,
            long putOff,
            long oldest,
            long firstReady,
            long taken) {

        Open with(Progress.Aside aside) {
            long first = at.within(aside.first());
            return aside.messages() == 0
                    ? this
                    : new Open(
                            at,
                            ready + aside.messages(),
                            inFlight,
                            putOff,
                            Math.min(oldest, first),
                            Math.min(firstReady, first),
                            taken);
        }
    }

    private final MessageStore store;
    private final ConsumerOffsets offsets;
    private final String group;
    private final String topic;
    private final Progress progress;
    private final Reader reader;
    private final WantedMessages.Counter counter;
    private final KnownMessages known;
    private final boolean isOnline;
    private final boolean isBroadcasting;
    private final List<Long> mirroredBelow; // earlier messages count at the source of a move
    private final int queues;

    QueueCounts(
            Core core,
            String group,
            TopicConfig config,
            WantedMessages.Counter counter,
            KnownMessages known) {
        this.known = known;
        TopicConfigs topics = core.topics().configs();
        this.store = core.host().store();
        this.offsets = core.offsets().committed();
        this.group = group;
        this.topic = config.topicName();
        this.progress = core.progress();
        this.reader = progress.of(group, topic);
        this.counter = reader.isSummed() ? WantedMessages.Counter.ALL : counter;
        this.isOnline = core.groups().consumers().find(group).hasMembers();
        this.isBroadcasting = core.groups().broadcasting().contains(group);
        this.mirroredBelow = topics.mirroredBelow(topic);
        // A topic that moves is on two brokers, and so are its POP retries.
        boolean countsElsewhere =
                topics.isMirror(TopicMark.poppedTopic(group, topic)) && mirroredBelow.isEmpty();
        this.queues = countsElsewhere ? 0 : reader.isSummed() ? 1 : config.readQueueNums();
    }

    /** The number of queues that count. */
    int queues() {
        return queues;
    }

    /** If so, nothing is open, wherever its offsets are. */
    boolean isBroadcasting() {
        return isBroadcasting;
    }

    List<Open> opens() {
        List<Open> all = new ArrayList<>(queues);
        for (int id = 0; id < queues; id++) {
            all.add(open(id));
        }
        return all;
    }

    /** @param isBrief whether only the sum counts. Then no queue has a last time, and only the oldest has an age. */
    List<QueueLag> lags(boolean isBrief) {
        List<Open> opens = opens();
        IntPredicate needsAge = isBrief ? mayBeOldest(opens, Open::oldest) : any -> true;
        List<QueueLag> all = new ArrayList<>(queues);
        for (int id = 0; id < queues; id++) {
            all.add(lag(id, opens.get(id), needsAge, isBrief));
        }
        return all;
    }

    /** The age of the oldest among one message of each queue; see {@link #leastAge}. */
    long highestAge(List<Open> opens, ToLongFunction<Open> offset) {
        IntPredicate needsAge = mayBeOldest(opens, offset);
        long highest = 0;
        for (int id = 0; id < opens.size(); id++) {
            long at = offset.applyAsLong(opens.get(id));
            if (at < opens.get(id).at.end() && needsAge.test(id)) {
                highest = Math.max(highest, leastAge(id, at));
            }
        }
        return highest;
    }

    /** The oldest message comes first in the log, so one record is enough unless the log lacks some. */
    private IntPredicate mayBeOldest(List<Open> opens, ToLongFunction<Open> offset) {
        int first = -1;
        long least = Long.MAX_VALUE;
        for (int id = 0; id < opens.size() && !reader.isSummed(); id++) {
            long at = offset.applyAsLong(opens.get(id));
            long place =
                    at < opens.get(id).at.end() ? known.physicalOffset(id, at) : Long.MAX_VALUE;
            if (place < least) {
                least = place;
                first = id;
            }
        }
        int oldest = first;
        boolean isFound =
                oldest >= 0
                        && known.ageMillis(oldest, offset.applyAsLong(opens.get(oldest)))
                                != MessageStore.NONE;
        return id -> !isFound || id == oldest;
    }

    private QueueLag lag(int queueId, Open open, IntPredicate needsAge, boolean isBrief) {
        OptionalLong none = OptionalLong.empty();
        OptionalLong age =
                open.oldest == open.at.end() || !needsAge.test(queueId)
                        ? OptionalLong.of(0)
                        : age(queueId, open.oldest);
        return new QueueLag(
                queueId,
                isBrief
                        ? new QueueProgress(open.at.end(), open.at.next(), 0, open.taken)
                        : progress(open.at, queueId, open.at.next(), open.taken),
                new Lag(
                        open.ready,
                        open.inFlight,
                        lost(open.at, queueId),
                        0,
                        none,
                        age,
                        none,
                        none));
    }

    /**
     * For RocketMQ's tools, which take the lag from the offsets. These leave out what a group that pops has acknowledged or put off,
     * so they are no place to continue from. A broadcasting group is shown at the end.
     */
    QueueProgress statistics(int queueId) {
        Open open = open(queueId);
        QueueStanding at = open.at;
        long taken = at.within(at.end() - open.ready);
        return !isBroadcasting && at.open().isEmpty() && open.oldest >= at.next()
                ? progress(at, queueId, at.next(), open.taken)
                : progress(at, queueId, at.within(taken - open.inFlight), taken);
    }

    /** The place to continue from, which {@link #statistics} may not show. */
    long firstOpen(int queueId) {
        Open open = open(queueId);
        return isBroadcasting || reader.isSummed()
                ? open.at.end()
                : open.at.within(Math.min(open.at.firstOpen(), open.oldest));
    }

    private QueueProgress progress(QueueStanding at, int queueId, long next, long taken) {
        long last = reader.isSummed() ? 0 : store.storeTimestamp(topic, queueId, next - 1);
        return new QueueProgress(at.end(), next, Math.max(0, last), taken);
    }

    long putOff() {
        long sum = 0;
        for (int id = 0; id < queues; id++) {
            sum += reader.standing(id).open().map(OpenMessages::putOff).orElse(0);
        }
        return sum;
    }

    private Open open(int queueId) {
        QueueStanding at =
                queueId < mirroredBelow.size()
                        ? QueueStanding.of(mirroredBelow.get(queueId), store, topic, queueId)
                        : reader.standing(queueId);
        if (isBroadcasting) {
            return new Open(at, 0, 0, 0, at.end(), at.end(), at.next());
        }
        Open open =
                at.open()
                        .map(leases -> popped(at, queueId, leases))
                        .orElseGet(() -> pulled(at, queueId));
        return open.with(progress.aside(group, topic, queueId));
    }

    private Open pulled(QueueStanding at, int queueId) {
        long pulled = Math.max(at.next(), at.within(offsets.pulled(group, topic, queueId)));
        long begin = at.within(firstWanted(at, queueId));
        // What a group without members has pulled comes again.
        long next = isOnline ? Math.max(begin, pulled) : begin;
        TagMatches inFlight = counter.inFlight(queueId, begin, next);
        TagMatches ready = counter.ready(queueId, next, at.end());
        long oldest = inFlight.messages() > 0 ? inFlight.first() : ready.first();
        return new Open(
                at, ready.messages(), inFlight.messages(), 0, oldest, ready.first(), pulled);
    }

    private Open popped(QueueStanding at, int queueId, OpenMessages leases) {
        long next = at.within(leases.next());
        TagMatches ready = counter.ready(queueId, next, at.end());
        long oldest = at.within(at.firstOpen());
        return new Open(
                at,
                ready.messages() + leases.returned(),
                leases.inFlight(),
                leases.putOff(),
                oldest,
                leases.returned() > 0 ? oldest : ready.first(),
                next);
    }

    /** Pull consumers commit no further than the last message that they got. */
    private long firstWanted(QueueStanding at, int queueId) {
        return counter.isFiltered()
                ? Math.max(at.committed(), offsets.firstWanted(group, topic, queueId))
                : at.committed();
    }

    private OptionalLong age(int queueId, long queueOffset) {
        long age = reader.isSummed() ? MessageStore.NONE : known.ageMillis(queueId, queueOffset);
        if (age == MessageStore.NONE) {
            age = reader.ageMillis(queueId, queueOffset);
        }
        return age == MessageStore.NONE ? OptionalLong.empty() : OptionalLong.of(age);
    }

    /** A message that has left the log is at least as old as the log. An age of 0 would end the alerts. */
    long leastAge(int queueId, long queueOffset) {
        return age(queueId, queueOffset)
                .orElseGet(
                        () ->
                                queueOffset < store.logMinOffset(topic, queueId)
                                        ? store.logAgeMillis()
                                        : 0);
    }

    /** Offsets below the first message of a topic that was created again never had one for this group. */
    long lost(QueueStanding at, int queueId) {
        long from = firstWanted(at, queueId);
        if (isBroadcasting || !at.hasOffset() || from >= at.begin()) {
            return 0;
        }
        return Math.max(0, at.begin() - Math.max(from, store.firstOffset(topic, queueId)));
    }
}
