package io.apogeemq.broker.copyjob;

import static io.apogeemq.remoting.code.RequestRefused.invalid;

import io.apogeemq.broker.copyjob.redrive.Redrives;
import io.apogeemq.broker.topic.SystemTopics;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.copyjob.CopyHold;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.store.append.AppendRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks the requests of copy jobs; each check throws {@link RequestRefused}. Threads: safe for any thread. */
final class CopyRules {
    private static final int MAX_RATE = 10_000_000;
    private static final int MAX_NAME_LENGTH = 600;
    private static final Pattern NAME = Pattern.compile("[ -~]{1," + MAX_NAME_LENGTH + "}");

    private final String brokerName;
    private final SystemTopics systemTopics;

    CopyRules(String brokerName, SystemTopics systemTopics) {
        this.brokerName = brokerName;
        this.systemTopics = systemTopics;
    }

    void check(CopyOrder order) {
        checkName(order.name());
        checkName(order.sourceBroker());
        checkTopic(order.sourceTopic());
        checkTopic(order.targetTopic());
        checkRanges(order.ranges());
        if (order.ranges().isEmpty()) {
            throw invalid("a copy job needs the range of at least one queue");
        }
        if (!order.spread()
                && order.ranges().stream().map(CopyRange::queueId).distinct().count()
                        < order.ranges().size()) {
            throw invalid("a job that keeps the order needs one range for each queue");
        }
        if (order.name().startsWith(Redrives.JOB_PREFIX)) {
            throw invalid(
                    "names that begin with '"
                            + Redrives.JOB_PREFIX
                            + "' are reserved: choose another one");
        }
        if (order.sourceBroker().equals(brokerName)
                && order.sourceTopic().equals(order.targetTopic())) {
            throw invalid(
                    "topic '"
                            + order.sourceTopic()
                            + "' can't be copied into itself: name another target");
        }
        if (order.messagesPerSecond() < 0 || order.messagesPerSecond() > MAX_RATE) {
            throw invalid(
                    "messagesPerSecond '"
                            + order.messagesPerSecond()
                            + "' must be from 0 (no limit) to "
                            + MAX_RATE);
        }
    }

    void check(CopyHold hold) {
        checkSource(hold.sourceBroker(), hold.topic());
        checkName(hold.job());
        checkName(hold.targetBroker());
        checkRanges(hold.ranges());
    }

    /** The job will look for its source again if it has reached another broker. */
    void checkSource(String wantedBroker, String topic) {
        if (!wantedBroker.equals(brokerName)) {
            throw RequestRefused.unavailable(
                    "its address now belongs to broker '" + brokerName + "'");
        }
        checkTopic(topic);
    }

    void checkTopic(String topic) {
        Optional<String> problem = TopicName.problem(topic);
        if (problem.isPresent()) {
            throw invalid(problem.get());
        }
        if (systemTopics.contains(topic)) {
            throw invalid("topic '" + topic + "' is internal: name one that applications use");
        }
    }

    private static void checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw invalid(
                    "the names of a job and its brokers must have 1 to "
                            + MAX_NAME_LENGTH
                            + " printable ASCII characters");
        }
    }

    static void checkRanges(List<CopyRange> ranges) {
        if (ranges.size() > CopyRange.MAX_IN_A_JOB) {
            throw invalid(
                    "a copy job can read at most "
                            + CopyRange.MAX_IN_A_JOB
                            + " queues, not "
                            + ranges.size());
        }
        Map<Integer, Long> ends = new HashMap<>();
        for (CopyRange range : ranges) {
            checkPosition(range.queueId(), range.fromOffset());
            Long before = ends.put(range.queueId(), range.endOffset());
            if (range.endOffset() < range.fromOffset()
                    || (before != null && before > range.fromOffset())) {
                throw invalid(
                        "queue "
                                + range.queueId()
                                + " needs one range after the other, and none may end before it begins");
            }
        }
    }

    static void checkPosition(int queueId, long queueOffset) {
        if (queueId < 0 || queueId > AppendRequest.MAX_QUEUE_ID || queueOffset < 0) {
            throw invalid(
                    "queue '"
                            + queueId
                            + "' must be from 0 to "
                            + AppendRequest.MAX_QUEUE_ID
                            + ", and offset '"
                            + queueOffset
                            + "' at least 0");
        }
    }
}
