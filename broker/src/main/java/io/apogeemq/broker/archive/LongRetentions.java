package io.apogeemq.broker.archive;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.topic.TopicCheck;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.store.MessageReads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The topics that keep their messages for longer than the log does, which takes an archive. */
public final class LongRetentions implements TopicCheck {
    private static final int NAMES_SHOWN = 5;

    private final Core core;
    private final ArchiveFeature archive;
    private final Map<String, Duration> retentions;

    /** @param retentions by topic; follows their changes */
    public LongRetentions(Core core, ArchiveFeature archive, Map<String, Duration> retentions) {
        this.core = core;
        this.archive = archive;
        this.retentions = retentions;
        core.topics().check(this);
        core.holds().work(this::history);
        core.host().store().failingTasks().watch("topic-retention", this::unkept);
    }

    @Override
    public void requirePossible(Optional<TopicConfig> present, TopicConfig wanted) {
        if (Retention.isLongerThan(wanted, ofLog())
                && !present.flatMap(Retention::of).equals(Retention.of(wanted))
                && !archive.isConfigured()) {
            throw RequestRefused.invalid(
                    "topic attribute 'retention' is '%s', but this broker keeps its log for %d hours and has no archive: set archiveLocation, or raise fileReservedTime"
                            .formatted(
                                    wanted.attributes().get(Retention.ATTRIBUTE),
                                    ofLog().toHours()));
        }
    }

    @Override
    public void requireHarmless(TopicConfig present, TopicConfig wanted) {
        String topic = wanted.topicName();
        if (Retention.isLongerThan(wanted, ofLog())
                && !Retention.of(present).equals(Retention.of(wanted))
                && core.host().store().lightQueues().count(topic) > 0) {
            throw RequestRefused.invalid(
                    "topic '%s' would be kept for longer, but its light queues are not archived, so their readers still lose what is older than fileReservedTime; nothing was changed. To go on, use mqadmin updateTopic --dropUnconsumed, or dropUnconsumed=true in the console"
                            .formatted(topic));
        }
    }

    /** Names the topics that lose messages early, since fileReservedTime was lowered or the archive taken away. */
    private String unkept() {
        List<String> topics =
                archive.isConfigured()
                        ? List.of()
                        : topics().map(TopicConfig::topicName).limit(NAMES_SHOWN).toList();
        return topics.isEmpty()
                ? ""
                : "the retention of the topics %s is longer than fileReservedTime, and there is no archive: set archiveLocation, raise fileReservedTime, or shorten their retention"
                        .formatted(topics);
    }

    /** A move copies all of a topic. A drain copies nothing that was consumed, so it has to be told. */
    private Stream<Work> history(Holdings.Scope scope) {
        return scope.isAll() ? topics().map(this::historyOf) : Stream.empty();
    }

    private Work historyOf(TopicConfig config) {
        MessageReads store = core.host().store();
        String topic = config.topicName();
        long messages = 0;
        for (int id = 0; id < config.maxQueueNums(); id++) {
            messages += store.maxOffset(topic, id) - store.minOffset(topic, id);
        }
        return Work.history(topic, messages, config.attributes().get(Retention.ATTRIBUTE));
    }

    private Stream<TopicConfig> topics() {
        Duration ofLog = ofLog();
        return retentions.keySet().stream()
                .sorted()
                .flatMap(topic -> core.topics().configs().find(topic).stream())
                .filter(topic -> Retention.isLongerThan(topic, ofLog));
    }

    private Duration ofLog() {
        return RetentionKeys.read(core.host().live().values()).fileReservedTime();
    }
}
