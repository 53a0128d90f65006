package io.apogeemq.admin.diagnosis.explain;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.diagnosis.explain.StalledQueue.Cause;
import io.apogeemq.admin.diagnosis.explain.StalledQueue.Holder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.ProcessQueueInfo;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tells why queues stand still, from what the members say they hold. The broker's count of messages
 * in flight would not do: it misses a group's first pull, and the pulls before a restart. Immutable.
 */
final class StallCauses {
    private final List<BrokerView> brokers;
    private final Map<String, Asked<ConsumerRunningInfo>> reports;
    private final long patienceMillis;
    private final Set<MessageQueue> movingBacklogs = new HashSet<>();

    StallCauses(
            List<BrokerView> brokers,
            Map<String, Asked<ConsumerRunningInfo>> reports,
            long patienceMillis) {
        this.brokers = brokers;
        this.reports = reports;
        this.patienceMillis = patienceMillis;
        for (BrokerView broker : brokers) {
            for (TopicLag topic : broker.lags()) {
                topic.queues().stream()
                        .filter(it -> it.lag().oldestAgeMillis().orElse(0) >= patienceMillis)
                        .forEach(
                                it ->
                                        movingBacklogs.add(
                                                new MessageQueue(
                                                        topic.topic(),
                                                        topic.brokerName(),
                                                        it.queueId())));
            }
            stalled(broker, patienceMillis)
                    .forEach(
                            (queue, stall) -> {
                                if (!hasMoved(queue, stall)) {
                                    movingBacklogs.remove(queue);
                                }
                            });
        }
    }

    /** The queues of a broker that have stood still for too long. */
    static Map<MessageQueue, GroupInspection.Stall> stalled(
            BrokerView broker, long patienceMillis) {
        Map<MessageQueue, GroupInspection.Stall> found = new TreeMap<>();
        for (var topic :
                broker.inspection().answer().map(GroupInspection::topics).orElse(List.of())) {
            for (GroupInspection.Stall stall : topic.stalls()) {
                if (stall.millis() >= patienceMillis && !broker.forbids(topic.name())) {
                    found.put(
                            new MessageQueue(
                                    topic.name(), broker.node().brokerName(), stall.queueId()),
                            stall);
                }
            }
        }
        return found;
    }

    List<StalledQueue> all() {
        List<StalledQueue> all = new ArrayList<>();
        for (BrokerView broker : brokers) {
            stalled(broker, patienceMillis)
                    .forEach(
                            (queue, stall) -> {
                                if (!hasMoved(queue, stall)) {
                                    all.add(explain(broker, queue, stall));
                                }
                            });
        }
        return all;
    }

    /** Whether a member is further than the broker knows: only its commit is still to come. */
    private boolean hasMoved(MessageQueue queue, GroupInspection.Stall stall) {
        return reports.values().stream()
                .flatMap(asked -> asked.answer().map(it -> it.mqTable().get(queue)).stream())
                .anyMatch(held -> !held.dropped() && held.commitOffset() > stall.queueOffset());
    }

    private StalledQueue explain(
            BrokerView broker, MessageQueue queue, GroupInspection.Stall stall) {
        if (broker.isPopped(queue.topic())) {
            Cause cause = ofPopped(broker, queue, stall);
            return new StalledQueue(
                    broker, queue, stall, cause, Optional.empty(), Optional.empty());
        }
        for (Asked<ConsumerRunningInfo> asked : reports.values()) {
            ProcessQueueInfo held = asked.answer().map(it -> it.mqTable().get(queue)).orElse(null);
            if (held == null || held.dropped()) {
                continue;
            }
            if (held.cachedMsgCount() + held.transactionMsgCount() > 0) {
                ConsumerRunningInfo member = asked.answer().orElseThrow();
                long oldest =
                        held.transactionMsgCount() > 0
                                ? held.transactionMsgMinOffset()
                                : held.cachedMsgMinOffset();
                Cause cause =
                        waitsItsTurn(member, held, broker, queue) ? Cause.WAITING : Cause.BLOCKED;
                var holder = new Holder(asked.server(), isOrderly(member), oldest);
                return new StalledQueue(
                        broker, queue, stall, cause, Optional.of(holder), Optional.empty());
            }
        }
        return new StalledQueue(
                broker,
                queue,
                stall,
                stall.isFilteredOut() ? Cause.FILTERED_OUT : withoutHolder(broker, queue),
                Optional.empty(),
                Optional.empty());
    }

    private Cause ofPopped(BrokerView broker, MessageQueue queue, GroupInspection.Stall stall) {
        long leased =
                broker.lag(queue.topic(), queue.queueId())
                        .map(it -> it.lag().inFlight() + it.lag().waitingRetries().orElse(0))
                        .orElse(0L);
        if (stall.isFilteredOut()) {
            return Cause.FILTERED_OUT;
        }
        boolean isBusy = movingBacklogs.stream().anyMatch(it -> it.topic().equals(queue.topic()));
        if (broker.isOverQuota() || (isBusy && leased == 0)) {
            return Cause.WAITING;
        }
        return leased > 0 ? Cause.LEASED : Cause.NOT_PULLED;
    }

    /** The threads of a slow member come to each of its queues only now and then. */
    private boolean waitsItsTurn(
            ConsumerRunningInfo member,
            ProcessQueueInfo held,
            BrokerView broker,
            MessageQueue queue) {
        long busy = member.mqTable().keySet().stream().filter(movingBacklogs::contains).count();
        if (isOrderly(member)) {
            return held.transactionMsgCount() == 0 && busy >= threads(member);
        }
        boolean isFiltered = broker.lag(queue.topic()).filter(TopicLag::isFiltered).isPresent();
        long pulled =
                broker.lag(queue.topic(), queue.queueId())
                        .map(it -> it.progress().pullOffset())
                        .orElse(0L);
        long span = Math.max(pulled, held.cachedMsgMaxOffset() + 1) - held.cachedMsgMinOffset();
        boolean isOvertaken =
                held.cachedMsgCount() <= threads(member)
                        && (isFiltered || held.cachedMsgCount() * 2L <= span);
        return busy > 0 && !isOvertaken;
    }

    private Cause withoutHolder(BrokerView broker, MessageQueue queue) {
        Optional<String> owner =
                broker.inspection().answer().stream()
                        .flatMap(it -> it.locks().stream())
                        .filter(
                                it ->
                                        it.topic().equals(queue.topic())
                                                && it.queueId() == queue.queueId())
                        .map(GroupInspection.Lock::clientId)
                        .findAny();
        if (owner.isPresent() && !reports.containsKey(owner.get())) {
            return Cause.LOCKED;
        }
        if (reports.values().stream().anyMatch(it -> it.answer().isEmpty())) {
            return Cause.UNKNOWN;
        }
        if (broker.isOverQuota()) {
            return Cause.WAITING;
        }
        return owner.isPresent() ? Cause.LOCKED : Cause.NOT_PULLED;
    }

    private static boolean isOrderly(ConsumerRunningInfo member) {
        return Boolean.parseBoolean(member.properties().get("PROP_CONSUMEORDERLY"));
    }

    private static long threads(ConsumerRunningInfo member) {
        String count = member.properties().getOrDefault("PROP_THREADPOOL_CORE_SIZE", "");
        return count.matches("[1-9]\\d{0,8}") ? Long.parseLong(count) : 1;
    }
}
