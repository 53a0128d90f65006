package io.apogeemq.broker.lag;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.remoting.code.RequestCode.GET_BROKER_CONSUME_STATS;
import static io.apogeemq.remoting.code.RequestCode.GET_CONSUME_STATS;
import static io.apogeemq.remoting.code.RequestCode.GET_LAG;
import static io.apogeemq.remoting.code.RequestCode.LIST_GROUP_SUMMARIES;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.delay.WaitingRetries;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.offset.OffsetFeature;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.lag.Symptom;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Tells how far groups are behind. */
public final class LagFeature {
    private static final Duration COUNT_INTERVAL = Duration.ofSeconds(1);

    private final LagCalculator calculator;

    public LagFeature(Core core, DelayFeature delays) {
        FeatureHost host = core.host();
        OffsetFeature offsets = core.offsets();
        Optional<WaitingRetries> retries =
                host.onMaster(
                        () ->
                                new WaitingRetries(
                                        host.store(),
                                        delays.deliveries(),
                                        core.topics().configs(),
                                        host.clock()));
        retries.ifPresent(it -> countWhileWatched(host, it));

        calculator = new LagCalculator(core, retries);
        host.every(Pace.SAMPLE_INTERVAL, "pace", calculator::samplePaces, host.admin());

        var requests = new LagRequests(core, calculator);
        host.serve(GET_LAG, requests::lag, lagPermission(offsets), ADMIN, ANY_ROLE);
        host.serve(
                GET_CONSUME_STATS,
                requests::consumeStats,
                offsets.progressOf("consumerGroup"),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_BROKER_CONSUME_STATS,
                requests::consumeStatsOfAll,
                Permission.cluster(GET),
                ADMIN,
                ANY_ROLE);
    }

    /** Serves the list of groups, with the symptoms that a later feature finds from a group's name and lag. */
    public void serveSummaries(
            Core core,
            LetterTable letters,
            BiFunction<String, List<TopicLag>, List<Symptom>> symptoms) {
        var summaries = new GroupSummaryRequests(core, calculator, letters, symptoms);
        core.host()
                .serve(
                        LIST_GROUP_SUMMARIES,
                        summaries::list,
                        Permission.WITHIN_SIGHT,
                        ADMIN,
                        ANY_ROLE);
    }

    /**
     * The backlogs of all groups; may wait for the disk.
     *
     * @param isWanted asked before each topic. Once it says no, which must be for good, the result is empty
     */
    public List<Backlog> backlogs(boolean byQueue, BooleanSupplier isWanted) {
        return calculator.backlogs(byQueue, isWanted);
    }

    /** Begins a brief reading of the lag by group and topic, for one thread that may block on the disk. */
    public BiFunction<String, TopicConfig, TopicLag> reading() {
        return calculator.read(true)::of;
    }

    /** The age of the oldest message that a group has not finished, whatever its filter wants. Cheaper than a reading. */
    public long oldestMillis(String group, TopicConfig topic) {
        QueueCounts counts = calculator.counts(group, topic, WantedMessages.Counter.ALL);
        return counts.highestAge(counts.opens(), QueueCounts.Open::oldest);
    }

    /** Whether the disk is so full that messages of any age may go. */
    public boolean isDeletionForced() {
        return calculator.forecast().filter(RetentionForecast::isForced).isPresent();
    }

    /** The same for all topics of a group. */
    public Function<String, List<TopicLag>> readingOfGroups() {
        return calculator.read(true)::ofGroup;
    }

    /** The store time of the first or last message of a queue. It is read only once. */
    public long timeAtEnd(String topic, int queueId, long queueOffset) {
        return calculator.timeAtEnd(topic, queueId, queueOffset);
    }

    private static Permission lagPermission(OffsetFeature offsets) {
        return Permission.using(
                "with a group, as GET_CONSUME_STATS; else Sub or Get on the topic; without both, as LIST_GROUP_SUMMARIES",
                (request, rights) -> {
                    var asked = request.fields().as(GetLagRequestHeader.class);
                    if (!asked.group().isEmpty()) {
                        offsets.requireProgress(rights, asked.group(), List.of(asked.topic()));
                    } else if (!asked.topic().isEmpty()) {
                        rights.requireTopic(asked.topic(), List.of(SUB, GET));
                    }
                });
    }

    private static void countWhileWatched(FeatureHost host, WaitingRetries retries) {
        Executor ifWatched =
                work -> {
                    if (retries.isWatched()) {
                        host.admin().execute(work);
                    }
                };
        host.every(COUNT_INTERVAL, "retry-count", retries::keepUp, ifWatched);
    }
}
