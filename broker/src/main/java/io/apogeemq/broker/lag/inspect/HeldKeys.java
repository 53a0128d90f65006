package io.apogeemq.broker.lag.inspect;

import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.broker.pop.KeyHold;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.HeldKey;
import io.apogeemq.store.read.EntryFilter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Names the keys that the messages of a group have waited for longest. Threads: the admin executor; reads the log. */
final class HeldKeys {
    private static final int PER_QUEUE = 3;
    private static final int PER_GROUP = 20;
    private static final int MAX_KEY_CHARS = 128;

    private record Found(String topic, int queueId, KeyHold hold) {}

    private final FeatureHost host;
    private final PopFeature pops;

    HeldKeys(FeatureHost host, PopFeature pops) {
        this.host = host;
        this.pops = pops;
    }

    List<HeldKey> of(String name, ConsumerGroup group, List<TopicConfig> topics, Rights rights) {
        List<Found> found = new ArrayList<>();
        for (TopicConfig topic : topics) {
            for (int id = 0; id < topic.readQueueNums(); id++) {
                for (KeyHold hold : pops.oldestKeyHolds(name, topic.topicName(), id, PER_QUEUE)) {
                    found.add(new Found(topic.topicName(), id, hold));
                }
            }
        }
        return found.stream()
                .sorted(Comparator.comparingLong(it -> it.hold.sinceMillis()))
                .limit(PER_GROUP)
                .map(it -> named(it, group, rights))
                .toList();
    }

    private HeldKey named(Found found, ConsumerGroup group, Rights rights) {
        KeyHold hold = found.hold;
        String holder =
                group.members().stream()
                        .filter(it -> it.connection().remoteText().equals(hold.holder()))
                        .map(ConsumerMember::clientId)
                        .findAny()
                        .orElse(hold.holder());
        return new HeldKey(
                found.topic,
                found.queueId,
                hold.queueOffset(),
                rights.mayRead(found.topic) ? key(found) : "",
                holder,
                hold.sinceMillis(),
                Math.max(0, host.clock().millis() - hold.sinceMillis()),
                hold.attempts(),
                hold.waiting(),
                hold.isLookAheadFull());
    }

    /** Empty if the message can't be read now. */
    private String key(Found at) {
        var key = new StringBuilder();
        host.store()
                .queues()
                .cursor(at.topic, at.queueId, at.hold.queueOffset())
                .peek(
                        1,
                        EntryFilter.ALL,
                        found ->
                                key.append(
                                        SourceRecord.of(found.slices().get(0))
                                                .property(PropertyKeys.SHARDING_KEY)));
        return key.substring(0, Math.min(key.length(), MAX_KEY_CHARS));
    }
}
