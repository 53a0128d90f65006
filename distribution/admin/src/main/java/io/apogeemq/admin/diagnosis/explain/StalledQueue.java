package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import java.util.Optional;

/**
 * A queue whose offset stands still while messages wait and the group may read. Immutable.
 *
 * @param holder the member that has messages of the queue, if one says so
 * @param message the one at which the holder stands, if it is {@link Cause#BLOCKED} and was looked up
 */
record StalledQueue(
        BrokerView broker,
        MessageQueue queue,
        GroupInspection.Stall stall,
        Cause cause,
        Optional<Holder> holder,
        Optional<MessageExt> message) {

    enum Cause {
        /** A member has the next message, and does not finish it. */
        BLOCKED,
        /** A popped message is not acknowledged, and order or the limit of leases holds back the rest. */
        LEASED,
        /** Its member is busy with the backlog of other queues. */
        WAITING,
        /** A client has its lock, and does not consume it. */
        LOCKED,
        /** No member has asked for the messages. */
        NOT_PULLED,
        /** None of the messages is for the group. Pull consumers commit only what they got. */
        FILTERED_OUT,
        /** Not all members told what they do. */
        UNKNOWN
    }

    /** @param queueOffset of its oldest unfinished message */
    record Holder(String clientId, boolean isOrderly, long queueOffset) {}

    long behind() {
        return broker.lag(queue.topic(), queue.queueId()).map(it -> it.lag().behind()).orElse(0L);
    }

    StalledQueue at(Optional<MessageExt> found) {
        return new StalledQueue(broker, queue, stall, cause, holder, found);
    }
}
