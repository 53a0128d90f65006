package io.apogeemq.broker.lag;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.TopicConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link Pace} of every group in each of its topics. Among many, those that stand still are
 * sampled rarely: the samples between would all be the same. Reads no file.
 *
 * <p>Threads: any; the rounds follow one another.
 */
final class Paces {
    private static final int MANY = 500;
    private static final int ROUNDS_ON_MASTER = 6;

    /** A slave is asked only while its replica set has no master. */
    private static final int ROUNDS_ON_SLAVE = 30;

    private final FeatureHost host;
    private final TopicConfigs topics;
    private final Progress progress;
    private final BrokerStats stats;
    private final WantedMessages wanted;
    private final Map<Row, Pace> paces = new ConcurrentHashMap<>();

    // confined to the rounds
    private final List<Row> moving = new ArrayList<>();
    private int shortRounds;

    Paces(Core core, WantedMessages wanted) {
        this.host = core.host();
        this.topics = core.topics().configs();
        this.progress = core.progress();
        this.stats = core.stats().counters();
        this.wanted = wanted;
    }

    /** Returns whether it has sampled all groups, and forgotten those that are gone. */
    boolean takeRound() {
        if (paces.size() > MANY
                && ++shortRounds < (host.isMaster() ? ROUNDS_ON_MASTER : ROUNDS_ON_SLAVE)) {
            moving.removeIf(row -> !addSample(row));
            return false;
        }
        shortRounds = 0;
        moving.clear();
        Set<Row> present = new HashSet<>();
        for (String group : progress.groups()) {
            for (String topic : progress.topicsOf(group)) {
                var row = new Row(group, topic);
                present.add(row);
                if (addSample(row)) {
                    moving.add(row);
                }
            }
        }
        paces.keySet().retainAll(present);
        wanted.retain((group, topic) -> present.contains(new Row(group, topic)));
        return true;
    }

    /** Returns whether the group or its topic has moved lately. */
    private boolean addSample(Row row) {
        wanted.remember(row.group(), row.topic());
        Optional<TopicConfig> topic = topics.find(row.topic());
        if (topic.isEmpty()) {
            return false;
        }
        Pace pace = of(row.group(), topic.get());
        pace.add(sample(row.group(), topic.get()));
        return pace.hasMoved();
    }

    Pace of(String group, TopicConfig topic) {
        return paces.computeIfAbsent(new Row(group, topic.topicName()), row -> new Pace());
    }

    Pace.Sample sample(String group, TopicConfig topic) {
        Reader reader = progress.of(group, topic.topicName());
        long committed = 0;
        long end = 0;
        long epoch = (long) topic.readQueueNums() << Integer.SIZE;
        for (int queueId = 0; queueId < topic.readQueueNums(); queueId++) {
            var at = reader.standing(queueId);
            // Not next(): what retention deletes is no progress. Nor is a group's first offset.
            committed += at.open().map(it -> it.next() - it.count()).orElse(at.committed());
            end += at.end();
            epoch += reader.resets(queueId) + (at.hasOffset() ? 1 : 0);
        }
        return new Pace.Sample(
                host.clock().millis(),
                committed,
                end,
                epoch,
                stats.deliveredTotal(group, topic.topicName()),
                stats.passedOnTotal(group, topic.topicName()));
    }
}
