package io.apogeemq.admin.growth;

import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Takes the retries that groups have yet to pop along with a topic that moves: they are popped where their topic is.
 * Call while the topic is closed at the source, when no more are added. A repeated call may copy them again.
 *
 * @param jobPrefix for the names of its copy jobs
 */
record PopRetries(
        Session session, RecordedPlan recorded, String source, String target, String jobPrefix) {

    void copy(TopicWork moved) {
        for (GroupOffsets group : moved.groups()) {
            for (TopicMark mark : List.of(TopicMark.RETRY_V1, TopicMark.RETRY_V2)) {
                session.brokers()
                        .findTopic(source, mark.storedTopic(group.group(), moved.topic()))
                        .filter(
                                retries ->
                                        retries.groups().isEmpty()
                                                || retries.offsetsOf(group.group()).hasAny())
                        .ifPresent(retries -> copy(retries, retries.offsetsOf(group.group())));
            }
        }
    }

    private void copy(TopicWork retries, GroupOffsets offsets) {
        if (retries.unread(offsets, retries.ends()) == 0) {
            return;
        }
        Brokers brokers = session.brokers();
        String topic = retries.topic();
        if (brokers.findTopic(target, topic).isEmpty()) {
            brokers.tell(
                    target, address -> brokers.admin().topics().update(address, retries.config()));
        }
        claim(brokers.topic(target, topic), offsets.group());
        List<CopyRange> ranges =
                IntStream.range(0, retries.ends().size())
                        .mapToObj(
                                id ->
                                        new CopyRange(
                                                id,
                                                Math.max(
                                                        retries.begins().get(id),
                                                        offsets.offset(id)),
                                                retries.ends().get(id)))
                        .toList();
        var copying =
                new Copying(session, target, jobPrefix + Integer.toHexString(topic.hashCode()));
        CopyOrder order =
                copying.find()
                        .map(CopyStatus::order)
                        .orElse(
                                new CopyOrder(
                                        copying.name(),
                                        source,
                                        topic,
                                        topic,
                                        true,
                                        ranges,
                                        CopyOrder.UNLIMITED));
        copying.start(order);
        recorded.await(copying::incomplete);
        copying.discard();
    }

    /** An offset makes the retries the group's, whoever else has a right to the name of their topic. */
    private void claim(TopicWork atTarget, String group) {
        if (atTarget.offsetsOf(group).hasAny()) {
            return;
        }
        Brokers brokers = session.brokers();
        brokers.tell(
                target,
                address ->
                        brokers.admin()
                                .cluster()
                                .contents(address)
                                .commit(group, atTarget.topic(), 0, atTarget.begins().get(0)));
    }
}
