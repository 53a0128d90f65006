package io.apogeemq.broker.storage;

import io.apogeemq.broker.copyjob.CopyJobFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.retention.RetentionTask;
import io.apogeemq.store.retention.TopicRetention;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/** Lets a topic keep its messages for another time than its broker does. */
public final class RetentionFeature implements TopicRetention.Rules, TopicChangeListener {
    private final RetentionTask task;
    private final CopyJobFeature copyJobs;
    private final RetentionChanges changes;
    private final Map<String, Duration> retentions = new ConcurrentHashMap<>();

    public RetentionFeature(Core core, CopyJobFeature copyJobs) {
        this.task = core.host().store().retention();
        this.copyJobs = copyJobs;
        var topics = core.topics().configs();
        topics.addListener(this);
        topics.table().topics().values().forEach(this::note);
        core.holds().forgetsTopic(retentions::remove);
        this.changes = new RetentionChanges(core);
        core.topics().check(changes);
        new QueueRemovals(core);
        core.host().onStart(() -> task.expireTopics(this));
    }

    /** Refuses a {@code fileReservedTime} that would drop unconsumed messages. Reads the disk. */
    public void requireHarmless(Duration fileReservedTime) {
        changes.requireHarmless(fileReservedTime);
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
}
