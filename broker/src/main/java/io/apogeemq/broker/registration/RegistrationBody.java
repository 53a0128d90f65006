package io.apogeemq.broker.registration;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The topics to register: all of them or some, without permissions that the broker itself lacks.
 *
 * <p>Threads: confined to the scheduler thread.
 */
class RegistrationBody {
    private static final int MAX_JSON_BYTES =
            FrameDecoder.MAX_FRAME_BYTES - (64 << 10); // for the header

    private final String brokerName;
    private final TopicConfigs topics;
    private final LiveConfig live;
    private final long startMillis;

    /** The topics as the links were told of them. The table may be ahead, and its digest would not fit their changes. */
    private final Map<String, TopicConfig> noted = new HashMap<>();

    private long digest; // of those

    RegistrationBody(String brokerName, TopicConfigs topics, LiveConfig live, long startMillis) {
        this.brokerName = brokerName;
        this.topics = topics;
        this.live = live;
        this.startMillis = startMillis;
    }

    /** When the broker started. */
    long startMillis() {
        return startMillis;
    }

    /** The current version of the topic table. */
    DataVersion version() {
        return topics.version();
    }

    int topicCount() {
        return topics.size();
    }

    /**
     * All topics, as JSON, or compressed if that exceeds a frame. The compressed form omits a
     * topic's order and unit flags.
     */
    byte[] full() {
        TopicConfigTable table = topics.table();
        List<TopicConfig> permitted = new ArrayList<>(table.topics().size());
        for (TopicConfig topic : table.topics().values()) {
            permitted.add(permitted(topic));
        }
        RegisterBrokerBody body =
                RegisterBrokerBody.of(TopicConfigTable.of(table.dataVersion(), permitted));
        byte[] json = body.toJson();
        return json.length <= MAX_JSON_BYTES ? json : body.toCompressed(RemotingCommand.VERSION);
    }

    /** Reads all topics again. */
    void noteAll() {
        noted.clear();
        digest = 0;
        topics.names().forEach(this::note);
    }

    /** Reads a topic that was created, changed or deleted. */
    void note(String name) {
        TopicConfig now = topics.find(name).map(this::permitted).orElse(null);
        TopicConfig before = now == null ? noted.remove(name) : noted.put(name, now);
        digest += digestOf(now) - digestOf(before);
    }

    private long digestOf(TopicConfig topicOrNull) {
        return topicOrNull == null
                ? 0
                : TopicChanges.digestOf(
                        topicOrNull.topicName(), QueueData.of(brokerName, topicOrNull));
    }

    /** What was last noted of these topics, with the digest of all. */
    byte[] changes(Collection<String> names, DataVersion version) {
        List<TopicConfig> changed = new ArrayList<>();
        List<String> deleted = new ArrayList<>();
        for (String name : names) {
            TopicConfig topic = noted.get(name);
            if (topic == null) {
                deleted.add(name);
            } else {
                changed.add(topic.withAttributes(Map.of())); // no route has them
            }
        }
        return new TopicChanges(TopicConfigTable.of(version, changed), deleted, digest).toJson();
    }

    /** These topics, as far as they exist. */
    byte[] some(Collection<String> names, DataVersion version) {
        List<TopicConfig> found = new ArrayList<>();
        names.forEach(name -> topics.find(name).map(this::permitted).ifPresent(found::add));
        return RegisterBrokerBody.of(TopicConfigTable.of(version, found)).toJson();
    }

    /** One topic, without queues if it was deleted. */
    byte[] topic(String name) {
        List<QueueData> queues =
                topics.find(name).map(this::permitted).stream()
                        .map(topic -> QueueData.of(brokerName, topic))
                        .toList();
        return TopicRouteData.of(queues, List.of()).toJson();
    }

    private TopicConfig permitted(TopicConfig topic) {
        int brokerPermission =
                live.keepsOpen(topic.topicName())
                        ? QueuePermission.READ_WRITE
                        : live.brokerPermission();
        if (topics.isReadOnlyInRoutes()) {
            brokerPermission &= ~QueuePermission.WRITE;
        }
        boolean isOpen =
                QueuePermission.isReadable(brokerPermission)
                        && QueuePermission.isWritable(brokerPermission);
        return isOpen ? topic : topic.withPerm(topic.perm() & brokerPermission);
    }
}
