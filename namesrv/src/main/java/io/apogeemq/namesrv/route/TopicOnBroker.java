package io.apogeemq.namesrv.route;

import static java.util.Objects.requireNonNull;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.register.TopicChanges;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicQueueMapping;
import java.util.Optional;

/**
 * The registered queues of a topic on one broker name, and whether this name server has removed
 * their write permission. Topics with equal queues share one.
 *
 * <p>The registered permission is kept, so that it can be restored.
 *
 * <p>Threads: immutable except for the encoded form, which any thread may fill in.
 */
final class TopicOnBroker {
    private final QueueData registered;
    private final boolean isClosedForWriting;
    private final Optional<TopicQueueMapping> mapping; // static topics only
    private volatile byte[] json; // null until a route needs it

    private TopicOnBroker(
            QueueData registered, boolean isClosedForWriting, Optional<TopicQueueMapping> mapping) {
        this.registered = requireNonNull(registered, "registered");
        this.isClosedForWriting = isClosedForWriting;
        this.mapping = requireNonNull(mapping, "mapping");
    }

    static TopicOnBroker open(QueueData registered, Optional<TopicQueueMapping> mapping) {
        return new TopicOnBroker(registered, false, mapping);
    }

    String brokerName() {
        return registered.brokerName();
    }

    QueueData registered() {
        return registered;
    }

    Optional<TopicQueueMapping> mapping() {
        return mapping;
    }

    /** Brokers that send digests have no static topics, so one that is left here must not match. */
    long digest(String topic) {
        return TopicChanges.digestOf(topic, registered) + (mapping.isPresent() ? 1 : 0);
    }

    /** The queues as clients see them. */
    QueueData queues() {
        return isClosedForWriting
                ? registered.withPerm(registered.perm() & ~QueuePermission.WRITE)
                : registered;
    }

    /** {@link #queues}, encoded. */
    byte[] json() {
        byte[] known = json;
        if (known == null) {
            known = queues().toJson();
            json = known;
        }
        return known;
    }

    TopicOnBroker closedForWriting(boolean closed) {
        return closed == isClosedForWriting ? this : new TopicOnBroker(registered, closed, mapping);
    }

    /** For one answer, not for the registry. */
    TopicOnBroker writableIfReadable() {
        return QueuePermission.isReadable(registered.perm())
                ? open(registered.withPerm(registered.perm() | QueuePermission.WRITE), mapping)
                : this;
    }

    /** The same. */
    TopicOnBroker readOnly() {
        return open(registered.withPerm(registered.perm() & QueuePermission.READ), mapping);
    }

    boolean isSameRegistration(TopicOnBroker other) {
        return registered.equals(other.registered) && mapping.equals(other.mapping);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TopicOnBroker that
                && isClosedForWriting == that.isClosedForWriting
                && isSameRegistration(that);
    }

    @Override
    public int hashCode() {
        return 31 * registered.hashCode() + mapping.hashCode() + (isClosedForWriting ? 1 : 0);
    }
}
