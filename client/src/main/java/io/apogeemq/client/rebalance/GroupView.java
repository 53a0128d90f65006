package io.apogeemq.client.rebalance;

import io.apogeemq.common.topic.MessageQueue;
import java.util.List;
import java.util.Set;

/**
 * The queues and members of a group, as known to one member.
 *
 * <p>Threads: called on the rebalancer's thread; may block for a request.
 */
public interface GroupView {

    /** The readable queues of the topic, in any order; empty if the route is unknown. */
    List<MessageQueue> queuesOf(String topic);

    /**
     * The client ids of all members, merged from all brokers of these topics, since a restarted
     * broker only knows some. Empty if no broker responds or knows a member; the assignment then
     * stays unchanged.
     */
    Set<String> members(Set<String> topics);
}
