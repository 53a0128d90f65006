package io.apogeemq.namesrv.route;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.QueuePermission;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A topic and its brokers, at least one. A broker takes one element of an array, since a topic may be
 * on a thousand of them, and each of their registrations copies it.
 *
 * <p>Threads: immutable.
 */
final class TopicPlacement {
    private final String topic;
    private final TopicOnBroker[] brokers; // sorted by name

    private TopicPlacement(String topic, TopicOnBroker... brokers) {
        this.topic = requireNonNull(topic, "topic");
        this.brokers = brokers;
    }

    /** A topic on its first broker. */
    static TopicPlacement of(String topic, TopicOnBroker queues) {
        return new TopicPlacement(topic, queues);
    }

    String topic() {
        return topic;
    }

    int brokerCount() {
        return brokers.length;
    }

    /** In the order of their names. */
    TopicOnBroker broker(int index) {
        return brokers[index];
    }

    List<String> brokerNames() {
        return Arrays.stream(brokers).map(TopicOnBroker::brokerName).toList();
    }

    Optional<TopicOnBroker> on(String brokerName) {
        int index = indexOf(brokerName);
        return index < 0 ? Optional.empty() : Optional.of(brokers[index]);
    }

    /** The sysFlag, which is the same on all brokers. */
    int topicSysFlag() {
        return brokers[0].registered().topicSysFlag();
    }

    /** For one answer. A pause closes all brokers at once, since keys would change their queues if they closed one by one. */
    TopicPlacement asClientsSeeIt() {
        for (TopicOnBroker broker : brokers) {
            if (broker.registered().perm() == QueuePermission.PAUSED) {
                return new TopicPlacement(
                        topic,
                        Arrays.stream(brokers)
                                .map(TopicOnBroker::readOnly)
                                .toArray(TopicOnBroker[]::new));
            }
        }
        return this;
    }

    /** Adds a broker, or replaces its queues. */
    TopicPlacement with(TopicOnBroker queues) {
        int found = indexOf(queues.brokerName());
        int index = found < 0 ? ~found : found;
        TopicOnBroker[] changed = Arrays.copyOf(brokers, brokers.length + (found < 0 ? 1 : 0));
        if (found < 0) {
            System.arraycopy(brokers, index, changed, index + 1, brokers.length - index);
        }
        changed[index] = queues;
        return new TopicPlacement(topic, changed);
    }

    /** Empty if it was on no other broker. */
    Optional<TopicPlacement> without(String brokerName) {
        int index = indexOf(brokerName);
        if (index < 0) {
            return Optional.of(this);
        }
        TopicOnBroker[] left = Arrays.copyOf(brokers, brokers.length - 1);
        System.arraycopy(brokers, index + 1, left, index, left.length - index);
        return left.length == 0 ? Optional.empty() : Optional.of(new TopicPlacement(topic, left));
    }

    /** The index of a broker, or the complement of the index that it would get. */
    private int indexOf(String brokerName) {
        int low = 0;
        int high = brokers.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = brokers[middle].brokerName().compareTo(brokerName);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return ~low;
    }
}
