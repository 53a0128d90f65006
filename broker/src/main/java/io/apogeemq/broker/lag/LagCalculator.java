package io.apogeemq.broker.lag;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.delay.WaitingRetries;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.retention.RetentionTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * The one calculation of lag. It needs no member of a group, and its cost does not depend on the
 * size of a backlog: it reads at most two messages of a queue, and for a sum only the oldest of the topic.
 * Messages that a group's
 * filter does not want are no lag: see {@link WantedMessages}.
 *
 * <p>Threads: any that may block on the disk.
 */
final class LagCalculator {
    private static final OptionalLong UNKNOWN = OptionalLong.empty();
    private static final Lag NO_LAG =
            new Lag(0, 0, 0, 0, OptionalLong.of(0), UNKNOWN, UNKNOWN, UNKNOWN);

    /** In place of a group, for the messages at the ends of a queue. */
    private static final String NO_GROUP = "";

    /** Even from a slow disk, a page then comes within the time for which tools wait. */
    private static final int READS_PER_PAGE = 2_000;

    private final FeatureHost host;
    private final MessageStore store;
    private final TopicConfigs topics;
    private final GroupConfigs groups;
    private final ConsumerGroups consumers;
    private final ConsumerOffsets offsets;
    private final Core core;
    private final Progress progress;
    private final Optional<WaitingRetries> retries;
    private final WantedMessages wanted;
    private final BrokerStats stats;
    private final Paces paces;
    private final Map<Row, KnownMessages> known = new ConcurrentHashMap<>();
    private final LongAdder reads = new LongAdder();

    /** @param retries of a master */
    LagCalculator(Core core, Optional<WaitingRetries> retries) {
        this.core = core;
        this.wanted = new WantedMessages(core);
        this.paces = new Paces(core, wanted);
        this.progress = core.progress();
        this.stats = core.stats().counters();
        this.host = core.host();
        this.store = host.store();
        this.topics = core.topics().configs();
        this.groups = core.groups().configs();
        this.consumers = core.groups().consumers();
        this.offsets = core.offsets().committed();
        this.retries = retries;
    }

    /** The topics in which a group has offsets, without those that its members no longer subscribe to. */
    SortedSet<String> topicsOf(String group) {
        SortedSet<String> found = progress.topicsOf(group);
        Set<String> subscribed = consumers.find(group).subscriptions().keySet();
        if (!subscribed.isEmpty()) {
            found.removeIf(
                    topic ->
                            !subscribed.contains(TopicMark.poppedTopic(group, topic))
                                    && !progress.of(group, topic).isSummed());
        }
        return found;
    }

    /**
     * The backlogs of all groups that exist and keep their offsets here. Reads no file for a queue
     * that is consumed.
     */
    List<Backlog> backlogs(boolean byQueue, BooleanSupplier isWanted) {
        retries.ifPresent(WaitingRetries::refresh);
        List<Backlog> all = new ArrayList<>();
        WantedMessages.Budget budget = new WantedMessages.Budget();
        UncheckedIOException failure = null;
        for (String group : groups.names()) {
            if (core.groups().broadcasting().contains(group)) {
                continue;
            }
            SortedSet<String> consumed = topicsOf(group);
            String retryTopic = GroupName.retryTopic(group);
            boolean hasRetried =
                    !consumed.add(retryTopic); // retries wait before there is an offset
            for (String topic : consumed) {
                if (!isWanted.getAsBoolean()) {
                    return List.of();
                }
                boolean isRetry = topic.equals(retryTopic);
                long waiting = isRetry ? waitingIn(topic) : 0;
                try {
                    topics.find(topic)
                            .map(it -> backlog(group, it, budget, waiting, byQueue))
                            .filter(it -> !isRetry || hasRetried || it.messages() > 0)
                            .ifPresent(all::add);
                } catch (UncheckedIOException e) { // one bad file must not hide the other topics
                    failure = e;
                }
            }
        }
        store.failingTasks().completed("backlogs", failure);
        return isWanted.getAsBoolean() ? all : List.of();
    }

    private long waitingIn(String retryTopic) {
        return retries.isPresent() ? retries.get().count(retryTopic).orElse(0) : 0;
    }

    private Backlog backlog(
            String group,
            TopicConfig config,
            WantedMessages.Budget budget,
            long waiting,
            boolean byQueue) {
        String topic = config.topicName();
        var counts = counts(group, config, wanted.counter(group, topic, budget));
        List<QueueCounts.Open> opens = counts.opens();
        long ready = 0;
        long inFlight = 0;
        long putOff = 0;
        long lost = 0;
        List<Long> behind = byQueue ? new ArrayList<>() : List.of();
        List<Backlog.Level> levels = config.hasPriorities() ? new ArrayList<>() : List.of();
        for (int queueId = 0; queueId < counts.queues(); queueId++) {
            QueueCounts.Open open = opens.get(queueId);
            QueueStanding at = open.at();
            ready += open.ready();
            inFlight += open.inFlight();
            putOff += open.putOff();
            lost += counts.lost(at, queueId);
            if (config.hasPriorities()) {
                long age = open.oldest() < at.end() ? counts.leastAge(queueId, open.oldest()) : 0;
                levels.add(new Backlog.Level(open.ready() + open.inFlight() + open.putOff(), age));
            }
            if (byQueue) {
                behind.add(open.ready() + open.inFlight() + open.putOff());
            }
        }
        long unreadable = unreadable(group, config);
        return new Backlog(
                group,
                topic,
                ready,
                inFlight,
                waiting + putOff,
                lost,
                unreadable,
                counts.highestAge(opens, QueueCounts.Open::oldest),
                counts.highestAge(opens, QueueCounts.Open::firstReady),
                behind,
                levels);
    }

    QueueCounts counts(String group, TopicConfig topic, WantedMessages.Counter counter) {
        return new QueueCounts(core, group, topic, counter, known(group, topic.topicName()));
    }

    /** A name without offsets costs no memory, because anybody can make one up. */
    private KnownMessages known(String group, String topic) {
        var row = new Row(group, topic);
        KnownMessages found = known.get(row);
        if (found == null) {
            found = new KnownMessages(store, host.clock(), topic, reads);
            if (isKept(row)) {
                known.put(row, found);
            }
        }
        return found;
    }

    private boolean isKept(Row row) {
        return topics.find(row.topic()).isPresent()
                && (row.group().equals(NO_GROUP)
                        || offsets.queueIdBound(row.group(), row.topic()) > 0);
    }

    long timeAtEnd(String topic, int queueId, long queueOffset) {
        return known(NO_GROUP, topic).storeTimestamp(queueId, queueOffset);
    }

    /**
     * Begins a reading of all figures.
     *
     * @param isBrief whether the times of single queues may be left out
     */
    Reading read(boolean isBrief) {
        return new Reading(isBrief);
    }

    /** Samples how far all groups are, and forgets those that are gone. Reads no file. */
    void samplePaces() {
        if (paces.takeRound()) {
            known.keySet().removeIf(row -> !isKept(row));
        }
    }

    /** The figures of many groups at about one time. Confined to one thread. */
    final class Reading {
        private final Optional<RetentionForecast> forecast = forecast();
        private final long logFileBytes =
                host.live().values().bytes(BrokerConfigKeys.MAPPED_FILE_SIZE_COMMIT_LOG);
        private final WantedMessages.Budget budget = new WantedMessages.Budget();
        private final long readsBefore = reads.sum();
        private final boolean isBrief;
        private boolean areRetriesFresh;

        private Reading(boolean isBrief) {
            this.isBrief = isBrief;
        }

        /** Whether a page should end. The reads of other readings count too, since they share the disk. */
        boolean hasReadMuch() {
            return reads.sum() - readsBefore >= READS_PER_PAGE;
        }

        /** In the topics in which the group has offsets, and in its retry topic if that is used. */
        List<TopicLag> ofGroup(String group) {
            SortedSet<String> names = topicsOf(group);
            String retryTopic = GroupName.retryTopic(group);
            names.add(retryTopic); // retries wait before there is an offset
            List<TopicLag> lags = new ArrayList<>(names.size());
            for (String name : names) {
                topics.find(name)
                        .filter(it -> !name.equals(retryTopic) || !isUnused(group, it))
                        .ifPresent(it -> lags.add(of(group, it)));
            }
            return lags;
        }

        /** Most retry topics have never had a message, and add nothing to a sum. */
        private boolean isUnused(String group, TopicConfig retryTopic) {
            String name = retryTopic.topicName();
            return retryTopic.readQueueNums() == 1
                    && retryTopic.writeQueueNums() == 1
                    && store.maxOffset(name, 0) == 0
                    && waitingRetries(name).orElse(1) == 0
                    && !groups.isReadForbidden(group, name)
                    && unreadable(group, retryTopic) == 0;
        }

        TopicLag of(String group, TopicConfig topic) {
            String name = topic.topicName();

            boolean isPaused = groups.isReadForbidden(group, name);

            Reader reader = progress.of(group, name);
            WantedMessages.Counter counter = wanted.counter(group, name, budget);
            var counts = counts(group, topic, counter);
            if (counts.isBroadcasting()) {
                return new TopicLag(
                        group,
                        name,
                        host.identity().brokerName(),
                        NO_LAG,
                        counts.lags(isBrief),
                        isPaused,
                        true,
                        false,
                        reader.isPopping(),
                        Optional.of(
                                throughput(
                                        paces.of(group, topic).speeds(paces.sample(group, topic)),
                                        name,
                                        false,
                                        false)),
                        topic.hasPriorities());
            }
            // Retries first: one that is delivered meanwhile counts twice, rather than not at all.
            OptionalLong waiting =
                    name.equals(GroupName.retryTopic(group))
                            ? waitingRetries(name)
                            : OptionalLong.of(counts.putOff());
            List<QueueLag> queues = counts.lags(isBrief);
            // The pace is measured in offsets, so the way to go must be too.
            long distance =
                    queues.stream()
                            .filter(it -> it.lag().behind() > 0)
                            .mapToLong(
                                    it ->
                                            counter.isFiltered()
                                                    ? it.progress().behind()
                                                    : it.lag().behind())
                            .sum();
            Lag sum = Lag.sum(queues.stream().map(QueueLag::lag));
            // A failed message moves the offset too, so the pace would call that progress.
            boolean isFailing =
                    sum.behind() + waiting.orElse(0) > 0 && stats.failures(group).areNearlyAll();
            Pace pace = paces.of(group, topic);
            Pace.Sample now = paces.sample(group, topic);
            OptionalLong catchUp =
                    isFailing || (isPaused && sum.ready() > 0)
                            ? OptionalLong.of(Lag.NEVER)
                            : pace.catchUpMillis(now, distance);
            return new TopicLag(
                    group,
                    name,
                    host.identity().brokerName(),
                    new Lag(
                            sum.ready(),
                            sum.inFlight(),
                            sum.lost(),
                            unreadable(group, topic),
                            waiting,
                            sum.oldestAgeMillis(),
                            catchUp,
                            sum.behind() == 0 || !reader.isSummed()
                                    ? retention(group, name, queues, sum)
                                    : UNKNOWN),
                    queues,
                    isPaused,
                    false,
                    counter.isFiltered(),
                    reader.isPopping(),
                    Optional.of(
                            throughput(pace.speeds(now), name, counter.isFiltered(), isFailing)),
                    topic.hasPriorities());
        }

        private OptionalLong waitingRetries(String topic) {
            if (retries.isEmpty()) {
                return UNKNOWN;
            }
            if (!areRetriesFresh) {
                retries.get().refresh();
                areRetriesFresh = true;
            }
            return retries.get().count(topic);
        }

        private OptionalLong retention(String group, String topic, List<QueueLag> queues, Lag sum) {
            if (sum.behind() == 0) {
                return OptionalLong.of(Lag.NEVER);
            }
            if (forecast.isEmpty() || sum.oldestAgeMillis().isEmpty()) {
                return UNKNOWN;
            }
            QueueLag oldest =
                    queues.stream()
                            .filter(it -> it.lag().behind() > 0)
                            .max(
                                    Comparator.comparingLong(
                                            it -> it.lag().oldestAgeMillis().orElseThrow()))
                            .orElseThrow();
            return OptionalLong.of(retention(group, topic, oldest, forecast.get()));
        }

        private long retention(String group, String topic, QueueLag queue, RetentionForecast now) {
            long aside = progress.aside(group, topic, queue.queueId()).first();
            long offset = Math.min(aside, queue.progress().consumerOffset());
            KnownMessages messages = known(group, topic);
            long shown = messages.storeTimestamp(queue.queueId(), offset); // just deleted: -1
            long at = messages.physicalOffset(queue.queueId(), offset);
            if (at == MessageStore.NONE) {
                at = store.physicalOffset(topic, queue.queueId(), offset);
            }
            long stored = store.timeline().orderedTime(at, shown);
            boolean isInNewestFile = at / logFileBytes == store.offsets().max() / logFileBytes;
            long ofFile = isInNewestFile ? now.ofNewestFile() : now.ofMessage(stored);
            Optional<Duration> own = topics.find(topic).flatMap(Retention::of);
            if (own.isPresent()) {
                return now.ofRetention(own.get(), stored, ofFile, store.queues().canOutliveLog());
            }
            return TopicName.isDeadLetter(topic)
                    ? Math.min(ofFile, now.ofDeadLetter(stored))
                    : ofFile;
        }
    }

    Optional<RetentionForecast> forecast() {
        RetentionTask retention = store.retention();
        try {
            return Optional.of(
                    new RetentionForecast(
                            RetentionKeys.read(host.live().values()),
                            Math.max(
                                    retention.logDisk().usedRatio(),
                                    retention.rootDisk().usedRatio()),
                            host.clock().millis(),
                            ZoneId.systemDefault()));
        } catch (IOException e) {
            return Optional
                    .empty(); // brokerStatus reports the disk; the other figures are still needed
        }
    }

    /** Messages in queues that are only written, or that a shrunk topic no longer has. */
    private long unreadable(String group, TopicConfig topic) {
        String name = topic.topicName();
        int bound = Math.max(topic.writeQueueNums(), offsets.queueIdBound(group, name));
        long messages = 0;
        for (int queueId = topic.readQueueNums(); queueId < bound; queueId++) {
            if (queueId < topic.writeQueueNums()
                    || offsets.committed(group, name, queueId) != ConsumerOffsets.NO_OFFSET) {
                var at = progress.of(group, name).standing(queueId);
                messages += at.end() - at.next();
            }
        }
        return messages;
    }

    private static Throughput throughput(
            Pace.Speeds speeds, String topic, boolean isFiltered, boolean isFailing) {
        boolean isRetry = TopicName.isRetry(topic);
        double finished = speeds.committed();
        // The offset also passes what a filter skips, and failures from before this minute.
        if (isFailing || (isFiltered && !isRetry)) {
            finished = Math.min(finished, speeds.delivered());
        }
        return new Throughput(
                isRetry ? 0 : speeds.end(), Math.max(0, finished - speeds.passedOn()));
    }
}
