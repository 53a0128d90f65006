package io.apogeemq.broker.storage;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.copyjob.CopyJobFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.retention.RetentionTask;
import io.apogeemq.store.retention.TopicRetention;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Lets a topic keep its messages for another time than its broker does. */
public final class RetentionFeature implements TopicRetention.Rules, TopicChangeListener {
    private final RetentionTask task;
    private final CopyJobFeature copyJobs;
    private final Map<String, Duration> retentions = new ConcurrentHashMap<>();

    public RetentionFeature(Core core, CopyJobFeature copyJobs, BooleanSupplier hasArchive) {
        this.task = core.host().store().retention();
        this.copyJobs = copyJobs;
        var topics = core.topics().configs();
        topics.addListener(this);
        topics.table().topics().values().forEach(this::note);
        var changes = new RetentionChanges(core, hasArchive);
        core.holds().forgetsTopic(this::forget).work(scope -> history(core, scope));
        core.topics().check(changes);
        core.host().onStart(() -> task.expireTopics(this));
        core.host()
                .store()
                .failingTasks()
                .watch("topic-retention", () -> changes.unkept(retentions));
    }

    @Override
    public Map<String, Duration> retentions() {
        return retentions;
    }

    @Override
    public long heldFrom(String topic, int queueId) {
        return copyJobs.heldFrom(topic, queueId);
    }

    @Override
    public void onChanged(List<TopicConfig> topics) {
        for (TopicConfig topic : topics) {
            if (note(topic)) {
                task.requestExpiry();
            }
        }
    }

    /** Returns whether the retention has changed. */
    private boolean note(TopicConfig topic) {
        Duration now = Retention.of(topic).orElse(null);
        String name = topic.topicName();
        return !Objects.equals(
                now, now == null ? retentions.remove(name) : retentions.put(name, now));
    }

    /** A move copies all of a topic. A drain copies nothing that was consumed, so it has to be told. */
    private Stream<Work> history(Core core, Holdings.Scope scope) {
        Duration ofLog = RetentionKeys.read(core.host().live().values()).fileReservedTime();
        return retentions.keySet().stream()
                .filter(topic -> scope.isAll())
                .sorted()
                .flatMap(topic -> core.topics().configs().find(topic).stream())
                .filter(topic -> Retention.isLongerThan(topic, ofLog))
                .map(topic -> historyOf(topic, core.host().store()));
    }

    private static Work historyOf(TopicConfig config, MessageReads store) {
        String topic = config.topicName();
        long messages = 0;
        for (int id = 0; id < Math.max(config.readQueueNums(), config.writeQueueNums()); id++) {
            messages += store.maxOffset(topic, id) - store.minOffset(topic, id);
        }
        return Work.history(topic, messages, config.attributes().get(Retention.ATTRIBUTE));
    }

    private void forget(String topic) {
        retentions.remove(topic);
    }
}
