package io.apogeemq.broker.lag;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.WaitingRetries;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.lite.LiteFeature;
import io.apogeemq.broker.lite.LiteGroup;
import io.apogeemq.broker.metrics.counters.BrokerStats;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.pop.PopStanding;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.ArchivedQueues;
import io.apogeemq.store.read.TagMatches;
import io.apogeemq.store.retention.RetentionTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The one calculation of lag. It needs no member of a group, and its cost does not depend on the
 * size of a backlog: for each queue it reads the store times of two messages. Messages that a group's
 * filter does not want are no lag: see {@link WantedMessages}.
 *
 * <p>Threads: any that may block on the disk.
 */
final class LagCalculator {
    private static final OptionalLong UNKNOWN = OptionalLong.empty();

    private record Row(String group, String topic) {}

    /**
     * What a group has not finished in a queue: three counts, then three offsets.
     *
     * @param taken behind the last pull or pop
     */
    private record Open(
            long ready, long inFlight, long putOff, long oldest, long firstReady, long taken) {}

    private final FeatureHost host;
    private final MessageStore store;
    private final TopicConfigs topics;
    private final GroupConfigs groups;
    private final ConsumerGroups consumers;
    private final ConsumerOffsets offsets;
    private final PopFeature pops;
    private final LiteFeature lite;
    private final Optional<WaitingRetries> retries;
    private final WantedMessages wanted;
    private final BrokerStats stats;
    private final Map<Row, Pace> paces = new ConcurrentHashMap<>();

    /** @param retries of a master */
    LagCalculator(Core core, PopFeature pops, LiteFeature lite, Optional<WaitingRetries> retries) {
        this.lite = lite;
        this.wanted = new WantedMessages(core);
        this.pops = pops;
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
        SortedSet<String> found = offsets.topicsOf(group);
        Set<String> subscribed = consumers.find(group).subscriptions().keySet();
        if (!subscribed.isEmpty()) {
            found.removeIf(topic -> !subscribed.contains(TopicMark.poppedTopic(group, topic)));
        }
        lite.reading(group).ifPresent(it -> found.add(it.topic()));
        return found;
    }

    /** The groups with offsets in a topic or its channels; in any topic if the name is empty. */
    SortedSet<String> groupsOf(String topic) {
        SortedSet<String> found = topic.isEmpty() ? offsets.groups() : offsets.groupsOf(topic);
        found.addAll(lite.readersOf(topic));
        return found;
    }

    boolean readsChannels(String group, String topic) {
        return lite.reading(group, topic).isPresent();
    }

    /** All channels of a lite group count as queue 0 of their parent. Empty for other groups. */
    private Optional<QueueLag> channels(String group, String topic) {
        return lite.reading(group, topic)
                .map(LiteGroup::sums)
                .map(
                        sums -> {
                            long age =
                                    sums.oldest().entrySet().stream()
                                            .mapToLong(
                                                    it ->
                                                            age(it.getKey(), 0, it.getValue())
                                                                    .orElse(0))
                                            .max()
                                            .orElse(0);
                            long taken = sums.committed() + sums.inFlight();
                            return new QueueLag(
                                    0,
                                    new QueueProgress(sums.end(), sums.committed(), 0, taken),
                                    new Lag(
                                            sums.end() - taken,
                                            sums.inFlight(),
                                            0,
                                            0,
                                            UNKNOWN,
                                            OptionalLong.of(age),
                                            UNKNOWN,
                                            UNKNOWN));
                        });
    }

    /** The lag in each readable queue by the offsets alone, whatever the group's filter wants. */
    List<QueueLag> queues(String group, TopicConfig topic) {
        return queues(group, topic, WantedMessages.Counter.ALL);
    }

    private List<QueueLag> queues(String group, TopicConfig topic, WantedMessages.Counter counter) {
        boolean isOnline = consumers.find(group).hasMembers();
        Optional<QueueLag> ofChannels = channels(group, topic.topicName());
        if (ofChannels.isPresent()) {
            return List.of(ofChannels.get());
        }
        List<QueueLag> queues = new ArrayList<>();
        int readable = queuesThatCount(group, topic);
        List<Long> mirroredBelow = topics.mirroredBelow(topic.topicName());
        for (int queueId = 0; queueId < readable; queueId++) {
            var at = standing(group, topic.topicName(), queueId, mirroredBelow);
            queues.add(queue(at, group, topic.topicName(), queueId, isOnline, counter));
        }
        return queues;
    }

    /** A topic that moves is on two brokers, and so are its POP retries. */
    private int queuesThatCount(String group, TopicConfig topic) {
        return topics.isMirror(TopicMark.poppedTopic(group, topic.topicName()))
                        && topics.mirroredBelow(topic.topicName()).isEmpty()
                ? 0
                : topic.readQueueNums();
    }

    /** @param mirroredBelow by queue id; earlier messages count at the source of a move */
    private QueueStanding standing(
            String group, String topic, int queueId, List<Long> mirroredBelow) {
        var at = QueueStanding.of(offsets, store, group, topic, queueId);
        return queueId < mirroredBelow.size()
                ? new QueueStanding(mirroredBelow.get(queueId), at.begin(), at.end())
                : at;
    }

    private QueueLag queue(
            QueueStanding at,
            String group,
            String topic,
            int queueId,
            boolean isOnline,
            WantedMessages.Counter counter) {
        Open open = open(at, group, topic, queueId, isOnline, counter);
        var progress =
                new QueueProgress(
                        at.end(),
                        at.next(),
                        Math.max(0, store.storeTimestamp(topic, queueId, at.next() - 1)),
                        open.taken);
        OptionalLong age =
                open.oldest == at.end() ? OptionalLong.of(0) : age(topic, queueId, open.oldest);
        return new QueueLag(
                queueId,
                progress,
                new Lag(
                        open.ready,
                        open.inFlight,
                        lost(at, group, topic, queueId, counter),
                        0,
                        UNKNOWN,
                        age,
                        UNKNOWN,
                        UNKNOWN));
    }

    private Open open(
            QueueStanding at,
            String group,
            String topic,
            int queueId,
            boolean isOnline,
            WantedMessages.Counter counter) {
        PopStanding leases = pops.standing(group, topic, queueId).orElse(null);
        if (leases == null) {
            long pulled = Math.max(at.next(), at.within(offsets.pulled(group, topic, queueId)));
            long begin = at.within(firstWanted(at, group, topic, queueId, counter));
            // What a group without members has pulled comes again.
            long next = isOnline ? Math.max(begin, pulled) : begin;
            TagMatches inFlight = counter.inFlight(queueId, begin, next);
            TagMatches ready = counter.ready(queueId, next, at.end());
            long oldest = inFlight.messages() > 0 ? inFlight.first() : ready.first();
            return new Open(
                    ready.messages(), inFlight.messages(), 0, oldest, ready.first(), pulled);
        }
        long next = at.within(leases.next());
        TagMatches ready = counter.ready(queueId, next, at.end());
        boolean hasLeases = leases.inFlight() + leases.putOff() + leases.returned() > 0;
        long oldest =
                hasLeases || !counter.isFiltered()
                        ? Math.min(at.next(), at.within(leases.oldest()))
                        : ready.first();
        return new Open(
                ready.messages() + leases.returned(),
                leases.inFlight(),
                leases.putOff(),
                oldest,
                leases.returned() > 0 ? oldest : ready.first(),
                next);
    }

    /** Pull consumers commit no further than the last message that they got. */
    private long firstWanted(
            QueueStanding at,
            String group,
            String topic,
            int queueId,
            WantedMessages.Counter counter) {
        return counter.isFiltered()
                ? Math.max(at.committed(), offsets.firstWanted(group, topic, queueId))
                : at.committed();
    }

    private long putOff(String group, TopicConfig topic) {
        long sum = 0;
        for (int queueId = queuesThatCount(group, topic) - 1; queueId >= 0; queueId--) {
            sum +=
                    pops.standing(group, topic.topicName(), queueId)
                            .map(PopStanding::putOff)
                            .orElse(0);
        }
        return sum;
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
            ConsumerGroup members = consumers.find(group);
            if (members.isBroadcasting()) {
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
                            .map(
                                    it ->
                                            backlog(
                                                    group,
                                                    it,
                                                    members.hasMembers(),
                                                    wanted.counter(group, topic, budget),
                                                    waiting,
                                                    byQueue,
                                                    isWanted))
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
            boolean isOnline,
            WantedMessages.Counter counter,
            long waiting,
            boolean byQueue,
            BooleanSupplier isWanted) {
        String topic = config.topicName();
        Optional<Lag> ofChannels = channels(group, topic).map(QueueLag::lag);
        if (ofChannels.isPresent()) {
            Lag lag = ofChannels.get();
            long age = lag.oldestAgeMillis().orElse(0);
            return new Backlog(
                    group,
                    topic,
                    lag.ready(),
                    lag.inFlight(),
                    0,
                    0,
                    0,
                    age,
                    lag.ready() > 0 ? age : 0,
                    byQueue ? List.of(lag.behind()) : List.of(),
                    List.of());
        }
        long ready = 0;
        long inFlight = 0;
        long putOff = 0;
        long lost = 0;
        long oldest = 0;
        long oldestReady = 0;
        List<Long> behind = byQueue ? new ArrayList<>() : List.of();
        List<Backlog.Level> levels = config.hasPriorities() ? new ArrayList<>() : List.of();
        int readable = queuesThatCount(group, config);
        List<Long> mirroredBelow = topics.mirroredBelow(topic);
        for (int queueId = 0; queueId < readable && isWanted.getAsBoolean(); queueId++) {
            var at = standing(group, topic, queueId, mirroredBelow);
            Open open = open(at, group, topic, queueId, isOnline, counter);
            long age = open.oldest < at.end() ? leastAge(topic, queueId, open.oldest) : 0;
            if (open.firstReady < at.end()) {
                long readyAge =
                        open.firstReady == open.oldest
                                ? age
                                : leastAge(topic, queueId, open.firstReady);
                oldestReady = Math.max(oldestReady, readyAge);
            }
            oldest = Math.max(oldest, age);
            ready += open.ready;
            inFlight += open.inFlight;
            putOff += open.putOff;
            lost += lost(at, group, topic, queueId, counter);
            if (config.hasPriorities()) {
                levels.add(new Backlog.Level(open.ready + open.inFlight + open.putOff, age));
            }
            if (byQueue) {
                behind.add(open.ready + open.inFlight + open.putOff);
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
                oldest,
                oldestReady,
                behind,
                levels);
    }

    private OptionalLong age(String topic, int queueId, long queueOffset) {
        long age = store.ageMillis(topic, queueId, queueOffset);
        return age == MessageStore.NONE ? UNKNOWN : OptionalLong.of(age);
    }

    /** If the archive does not tell the age, that of the log stands in: an age of 0 would end the alerts. */
    private long leastAge(String topic, int queueId, long queueOffset) {
        OptionalLong known = age(topic, queueId, queueOffset);
        if (known.isPresent() || queueOffset >= store.logMinOffset(topic, queueId)) {
            return known.orElse(0);
        }
        return store.logAgeMillis();
    }

    /** Offsets below the first message of a topic that was created again never had one for this group. */
    private long lost(
            QueueStanding at,
            String group,
            String topic,
            int queueId,
            WantedMessages.Counter counter) {
        long from = firstWanted(at, group, topic, queueId, counter);
        if (!at.hasOffset() || from >= at.begin()) {
            return 0;
        }
        return Math.max(0, at.begin() - Math.max(from, store.firstOffset(topic, queueId)));
    }

    /** Begins a reading of all figures. */
    Reading read() {
        return new Reading();
    }

    /** Samples how far all groups are, and forgets those that are gone. Reads no file. */
    void samplePaces() {
        Set<Row> present = new HashSet<>();
        for (String group : groupsOf("")) {
            SortedSet<String> consumed = offsets.topicsOf(group);
            lite.reading(group).ifPresent(it -> consumed.add(it.topic()));
            for (String topic : consumed) {
                present.add(new Row(group, topic));
                wanted.remember(group, topic);
                topics.find(topic).ifPresent(it -> paceOf(group, it).add(sample(group, it)));
            }
        }
        paces.keySet().retainAll(present);
        wanted.retain((group, topic) -> present.contains(new Row(group, topic)));
    }

    private Pace paceOf(String group, TopicConfig topic) {
        return paces.computeIfAbsent(new Row(group, topic.topicName()), row -> new Pace());
    }

    private Pace.Sample sample(String group, TopicConfig topic) {
        Optional<LiteGroup.Sums> sums = lite.reading(group, topic.topicName()).map(LiteGroup::sums);
        if (sums.isPresent()) {
            return new Pace.Sample(
                    host.clock().millis(),
                    sums.get().committed(),
                    sums.get().end(),
                    sums.get().epoch(),
                    stats.deliveredTotal(group, topic.topicName()),
                    stats.passedOnTotal(group, topic.topicName()));
        }
        long committed = 0;
        long end = 0;
        long epoch = (long) topic.readQueueNums() << Integer.SIZE;
        for (int queueId = 0; queueId < topic.readQueueNums(); queueId++) {
            var at = QueueStanding.of(offsets, store, group, topic.topicName(), queueId);
            // Not next(): what retention deletes is no progress. Nor is a group's first offset.
            Optional<PopStanding> leases = pops.standing(group, topic.topicName(), queueId);
            committed +=
                    leases.map(it -> it.next() - it.inFlight() - it.putOff() - it.returned())
                            .orElse(at.committed());
            end += at.end();
            epoch += offsets.resets(group, topic.topicName(), queueId) + (at.hasOffset() ? 1 : 0);
        }
        return new Pace.Sample(
                host.clock().millis(),
                committed,
                end,
                epoch,
                stats.deliveredTotal(group, topic.topicName()),
                stats.passedOnTotal(group, topic.topicName()));
    }

    /** The figures of many groups at about one time. Confined to one thread. */
    final class Reading {
        private final Optional<RetentionForecast> forecast = forecast();
        private final long logFileBytes =
                host.live().values().bytes(BrokerConfigKeys.MAPPED_FILE_SIZE_COMMIT_LOG);
        private final WantedMessages.Budget budget = new WantedMessages.Budget();
        private boolean areRetriesFresh;

        private Reading() {}

        /** In the topics in which the group has offsets, and in its retry topic. */
        List<TopicLag> ofGroup(String group) {
            SortedSet<String> names = topicsOf(group);
            names.add(GroupName.retryTopic(group)); // retries wait before there is an offset
            return names.stream()
                    .flatMap(it -> topics.find(it).stream())
                    .map(it -> of(group, it))
                    .toList();
        }

        TopicLag of(String group, TopicConfig topic) {
            String name = topic.topicName();
            ConsumerGroup members = consumers.find(group);
            boolean isPaused = groups.isReadForbidden(group, name);
            boolean hasTimes = !members.isBroadcasting();
            // Retries first: one that is delivered meanwhile counts twice, rather than not at all.
            OptionalLong waiting = waitingRetries(group, topic);
            WantedMessages.Counter counter = wanted.counter(group, name, budget);
            List<QueueLag> queues = queues(group, topic, counter);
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
            Pace pace = paceOf(group, topic);
            Pace.Sample now = sample(group, topic);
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
                            hasTimes ? sum.oldestAgeMillis() : UNKNOWN,
                            hasTimes ? catchUp : UNKNOWN,
                            hasTimes && (sum.behind() == 0 || !readsChannels(group, name))
                                    ? retention(name, queues, sum)
                                    : UNKNOWN),
                    queues,
                    isPaused,
                    members.isBroadcasting(),
                    counter.isFiltered(),
                    pops.isPopping(group, name),
                    Optional.of(
                            throughput(pace.speeds(now), name, counter.isFiltered(), isFailing)),
                    topic.hasPriorities());
        }

        private OptionalLong waitingRetries(String group, TopicConfig config) {
            String topic = config.topicName();
            if (!topic.equals(GroupName.retryTopic(group))) {
                return OptionalLong.of(putOff(group, config));
            }
            if (retries.isEmpty()) {
                return UNKNOWN;
            }
            if (!areRetriesFresh) {
                retries.get().refresh();
                areRetriesFresh = true;
            }
            return retries.get().count(topic);
        }

        private OptionalLong retention(String topic, List<QueueLag> queues, Lag sum) {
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
            return OptionalLong.of(retention(topic, oldest, forecast.get()));
        }

        private long retention(String topic, QueueLag queue, RetentionForecast now) {
            long offset = queue.progress().consumerOffset();
            long shown = store.storeTimestamp(topic, queue.queueId(), offset); // just deleted: -1
            long at = store.physicalOffset(topic, queue.queueId(), offset);
            long stored = store.timeline().orderedTime(at, shown);
            boolean isInNewestFile = at / logFileBytes == store.offsets().max() / logFileBytes;
            long ofFile = isInNewestFile ? now.ofNewestFile() : now.ofMessage(stored);
            Optional<Duration> own = topics.find(topic).flatMap(Retention::of);
            if (own.isPresent()) {
                return now.ofRetention(
                        own.get(),
                        stored,
                        ofFile,
                        store.archive().filter(ArchivedQueues::isConfigured).isPresent());
            }
            return TopicName.isDeadLetter(topic)
                    ? Math.min(ofFile, now.ofDeadLetter(stored))
                    : ofFile;
        }
    }

    private Optional<RetentionForecast> forecast() {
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
            var at = QueueStanding.of(offsets, store, group, name, queueId);
            if (at.hasOffset() || queueId < topic.writeQueueNums()) {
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
