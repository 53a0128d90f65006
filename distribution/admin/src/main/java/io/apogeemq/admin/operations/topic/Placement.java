package io.apogeemq.admin.operations.topic;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.topic.Deduplication;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Chooses the replica sets and the queues of a new topic. Threads: stateless. */
public final class Placement {
    private static final int QUEUES_OF_TOPIC = 24;
    private static final int MIN_QUEUES = 2;
    private static final int MAX_QUEUES = 8;

    private Placement() {}

    /** The queues on each of a topic's sets, if the user names no number. Each queue costs every consuming group a waiting pull. */
    public static int queuesOnEach(int sets) {
        int share = (QUEUES_OF_TOPIC - 1) / Math.max(1, sets) + 1;
        return Math.max(MIN_QUEUES, Math.min(MAX_QUEUES, share));
    }

    /** Order, channels and de-duplication hold within one replica set only. */
    public static boolean needsOneSet(TopicConfig topic) {
        return topic.order() || promisesOneSet(topic);
    }

    /** The same without order topics, whose fixed list of queues can span replica sets. */
    public static boolean promisesOneSet(TopicConfig topic) {
        return topic.type() == TopicType.FIFO
                || topic.type() == TopicType.LITE
                || Deduplication.of(topic).isPresent();
    }

    /** Why a topic with these copies, one for each replica set, can't get such a promise at once. */
    public static Optional<String> problemOfSpread(
            Collection<TopicConfig> copies, UnaryOperator<TopicConfig> change) {
        if (copies.size() < 2 || copies.stream().anyMatch(Placement::promisesOneSet)) {
            return Optional.empty();
        }
        return copies.stream()
                .map(change)
                .filter(Placement::promisesOneSet)
                .findAny()
                .map(
                        it ->
                                "topic '%s' is on %d replica sets, but order, lite topics and de-duplication hold only within one; use a new topic, or change each set with 'mqadmin updateTopic -b'"
                                        .formatted(it.topicName(), copies.size()));
    }

    /**
     * At most {@code count} of the sets. The topic's name alone decides, and not the load, so that two tools that create it at once choose alike.
     */
    public static List<String> choose(String topic, Collection<String> sets, int count) {
        return sets.stream()
                .sorted(Comparator.comparing(set -> rank(topic, set)))
                .limit(count)
                .toList();
    }

    /** The master for a new topic that needs one replica set; empty if none takes topics. */
    public static Optional<BrokerNode> chooseOne(
            AdminClient admin, String topic, List<BrokerNode> masters) {
        return masters.stream()
                .filter(it -> takesTopics(admin, it.address()))
                .min(Comparator.comparing(it -> rank(topic, it.brokerName())));
    }

    private static UUID rank(String topic, String set) {
        return UUID.nameUUIDFromBytes((topic + '@' + set).getBytes(StandardCharsets.UTF_8));
    }

    /** Whether a master is neither drained nor closed. One that does not tell this user counts as open. */
    public static boolean takesTopics(AdminClient admin, String address) {
        try {
            int perm =
                    Integer.parseInt(
                            admin.cluster()
                                    .visibleConfig(address)
                                    .getOrDefault("brokerPermission", "6"));
            return QueuePermission.isReadable(perm)
                    && QueuePermission.isWritable(perm)
                    && admin.growth().plan(address, GrowthPlan.WHOLE_BROKER).isEmpty();
        } catch (BrokerRefusedException e) {
            if (e.isUnsupported() || e.code() == ResponseCode.NO_PERMISSION) {
                return true;
            }
            throw e;
        }
    }
}
