package io.apogeemq.console.overview;

import io.apogeemq.admin.cluster.contents.GroupSummaries;
import io.apogeemq.common.concurrent.Daemons;
import io.apogeemq.console.broker.Broker;
import io.apogeemq.console.broker.BrokerDirectory;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.topic.Topic;
import io.apogeemq.console.topic.TopicDirectory;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills the history and the trends, once for all visitors. The lag of all groups costs brokers more than their
 * status, so with many groups it is read less often while nobody looks at the charts. After a while
 * without a visitor, long lists are not read at all.
 *
 * <p>Threads: its own; {@link #watched} from any.
 */
final class Sampler {
    private static final Logger log = LoggerFactory.getLogger(Sampler.class);
    private static final Duration UNWATCHED_INTERVAL = Duration.ofSeconds(30);
    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(15);
    private static final int MANY = 500;

    private final History history;
    private final Cached<BrokerDirectory> brokers;
    private final Cached<GroupDirectory> groups;
    private final Cached<TopicDirectory> topics;
    private final TrendPages trends;
    private final Runnable onChange;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("console-sampler"));

    private volatile boolean isWatched;
    private volatile long watchedNanos = System.nanoTime();
    private volatile boolean isLarge;
    private Optional<GroupDirectory> lastGroups = Optional.empty();
    private long lastGroupsNanos;
    private boolean wasDenied;
    private Optional<TopicDirectory> lastTopics = Optional.empty();
    private long lastTopicsNanos;
    private List<String> lastUp = List.of();

    /**
     * Starts sampling.
     *
     * @param onChange runs when a broker has come, gone or changed its role
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the task catches its failures
    Sampler(
            History history,
            Cached<BrokerDirectory> brokers,
            Cached<GroupDirectory> groups,
            Cached<TopicDirectory> topics,
            TrendPages trends,
            Runnable onChange) {
        this.history = history;
        this.brokers = brokers;
        this.groups = groups;
        this.topics = topics;
        this.trends = trends;
        this.onChange = onChange;
        thread.scheduleWithFixedDelay(
                this::trySample, 0, History.INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Whether the brokers tell this user nothing about the whole cluster. */
    static boolean isDenied(BrokerDirectory brokers, GroupDirectory groups) {
        return groups.isDenied() && groups.groups().isEmpty() && !brokers.tellsLoad();
    }

    /** Never less than the topics show. In its first minute, the rate of a topic or a group covers only the time since its start. */
    static double inTps(BrokerDirectory brokers, List<Topic> topics) {
        return Math.max(
                brokers.inTps(), topics.stream().mapToDouble(it -> it.inTps().orElse(0)).sum());
    }

    /** A user who sees no broker's load gets that of its own groups. */
    static double outTps(BrokerDirectory brokers, GroupDirectory groups) {
        return brokers.tellsLoad()
                ? brokers.outTps()
                : groups.groups().stream().mapToDouble(GroupSummary::consumeTps).sum();
    }

    /** Somebody has looked at the charts. */
    void watched() {
        watchedNanos = System.nanoTime();
        isWatched = true;
    }

    /** Whether the cluster had many groups or topics when they were last read. */
    boolean isLarge() {
        return isLarge;
    }

    void close() {
        thread.shutdownNow();
    }

    private void trySample() {
        try {
            sample();
        } catch (RuntimeException e) { // the chart gets a gap, and the pages say why
            log.debug("no sample for the charts", e);
            lastGroups = Optional.empty();
            lastTopics = Optional.empty();
        }
    }

    private void sample() {
        if (wasDenied && !isWatched) { // each try would be a refusal in the audit log
            return;
        }
        if (isLarge && System.nanoTime() - watchedNanos > FORGOTTEN_AFTER.toNanos()) {
            sampleRates();
            return;
        }
        boolean readsTopics =
                lastTopics
                                .filter(it -> it.topics().size() > MANY || !it.problems().isEmpty())
                                .isEmpty()
                        || System.nanoTime() - lastTopicsNanos >= UNWATCHED_INTERVAL.toNanos();
        if (readsTopics) {
            topics.prepare(); // also so that no visitor waits for a long list
            lastTopicsNanos = System.nanoTime();
        }
        boolean readsGroups =
                isWatched
                        || lastGroups.filter(it -> it.groups().size() > MANY).isEmpty()
                        || System.nanoTime() - lastGroupsNanos > UNWATCHED_INTERVAL.toNanos();
        if (readsGroups) {
            groups.prepare();
        }
        BrokerDirectory all = brokers.current();
        List<String> up =
                all.brokers().stream()
                        .filter(broker -> broker.state() == Broker.State.UP)
                        .map(broker -> broker.address() + "#" + broker.brokerId())
                        .toList();
        if (!up.equals(lastUp)) {
            lastUp = up;
            onChange.run();
            if (isLarge) { // or they would lack a broker long after its return
                groups.amend(same -> same);
                topics.amend(same -> same);
            }
        }
        if (readsGroups) {
            isWatched = false;
            lastGroups = Optional.of(groups.recent());
            lastGroupsNanos = System.nanoTime();
        }
        wasDenied = isDenied(all, lastGroups.orElseThrow());
        if (wasDenied) {
            return;
        }
        if (readsTopics) {
            lastTopics = Optional.of(topics.recent());
        }
        isLarge =
                lastGroups.orElseThrow().groups().size() > MANY
                        || lastTopics.orElseThrow().topics().size() > MANY;
        history.add(
                new Sample(
                        System.currentTimeMillis(),
                        inTps(all, lastTopics.orElseThrow().topics()),
                        outTps(all, lastGroups.orElseThrow()),
                        lastGroups.orElseThrow().consumedTps(),
                        sum(GroupSummaries::lag),
                        sum(group -> group.deadLetters().count()),
                        sum(group -> group.deadLetters().open())));

        trends.sample(
                lastTopics.orElseThrow(), lastGroups.orElseThrow(), System.currentTimeMillis());
    }

    /** These cost the same at any size. */
    private void sampleRates() {
        BrokerDirectory all = brokers.current();
        if (!all.tellsLoad()) {
            return;
        }
        OptionalLong none = OptionalLong.empty();
        history.add(
                new Sample(
                        System.currentTimeMillis(),
                        all.inTps(),
                        all.outTps(),
                        OptionalDouble.empty(),
                        none,
                        none,
                        none));
    }

    private OptionalLong sum(ToLongFunction<GroupSummary> figure) {
        GroupDirectory all = lastGroups.orElseThrow();
        return all.problems().isEmpty()
                ? OptionalLong.of(all.groups().stream().mapToLong(figure).sum())
                : OptionalLong.empty();
    }
}
