package io.apogeemq.broker.group;

import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The members that one group had before this role began, and whether those that are not back may still run.
 *
 * <p>Silence alone proves nothing: a member may have no queue here, or an old route. So they are given up only if none
 * pulls or commits, and the members that have come show that the application has restarted.
 *
 * <p>Threads: safe for any thread; does not block.
 */
final class FormerGroup {
    private static final Duration QUESTION_TIMEOUT = Duration.ofSeconds(2);

    private final Map<String, ConsumerData> former; // by client id, as are the next two
    private final Map<String, ConsumerData> absent;
    private final Map<String, Boolean> needsQueues = new ConcurrentHashMap<>();
    private final Set<Connection> strangers = ConcurrentHashMap.newKeySet();
    private volatile boolean isGivenUp;

    FormerGroup(Map<String, ConsumerData> members) {
        former = Map.copyOf(members);
        absent = new ConcurrentHashMap<>(members);
    }

    /** What those that are not back have announced last, by client id. */
    Map<String, ConsumerData> absentFrom(ConsumerGroup now) {
        if (!absent.isEmpty()) {
            now.members().forEach(it -> absent.remove(it.clientId()));
        }
        return absent;
    }

    void left(String clientId) {
        absent.remove(clientId);
    }

    /** Null for a new client id. */
    ConsumerData formerOrNull(ConsumerMember member) {
        return former.get(member.clientId());
    }

    /** Notes a connection that consumes without being a member. */
    void heard(Connection stranger) {
        if (strangers.size() < former.size()) {
            strangers.add(stranger);
        }
    }

    boolean isGivenUp() {
        return isGivenUp;
    }

    /** Call once the running members have had the time to show themselves. */
    void giveUpIfReplaced(ConsumerGroup now) {
        strangers.removeIf(it -> !it.isOpen() || now.memberOrNull(it) != null);
        if (!isGivenUp && strangers.isEmpty() && isReplacedBy(now)) {
            isGivenUp = true;
        }
    }

    private boolean isReplacedBy(ConsumerGroup now) {
        List<ConsumerMember> members = now.members().stream().filter(it -> !it.pops()).toList();
        List<ConsumerMember> back =
                members.stream().filter(it -> formerOrNull(it) != null).toList();
        if (members.size() - back.size() >= absentFrom(now).size()) {
            return true;
        }
        needsQueues.keySet().retainAll(Set.copyOf(now.clientIds()));
        return back.stream().allMatch(this::mayBeNew)
                && back.stream().filter(this::needsQueues).count()
                        == back.size() // asks all at once
                && members.stream().anyMatch(this::needsQueues);
    }

    /** A process that starts gives new versions to its subscriptions. Some clients also do so when they rebalance. */
    boolean mayBeNew(ConsumerMember member) {
        ConsumerData before = formerOrNull(member);
        if (before == null) {
            return true;
        }
        for (SubscriptionData old : before.subscriptionDataSet()) {
            SubscriptionData now = member.subscriptions().get(old.topic());
            if (now != null && now.subVersion() == old.subVersion()) {
                return false;
            }
        }
        return !member.subscriptions().isEmpty();
    }

    /** Asks a push consumer once, and is false until it answers. It may have run on other brokers while this one was down. */
    private boolean needsQueues(ConsumerMember member) {
        if (member.data().consumeType() != ConsumeType.CONSUME_PASSIVELY) {
            return true;
        }
        String id = member.clientId();
        if (needsQueues.putIfAbsent(id, false) == null) {
            var header =
                    new GetConsumerRunningInfoRequestHeader(member.data().groupName(), id, false);
            member.connection()
                    .call(
                            RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO, header),
                            QUESTION_TIMEOUT)
                    .thenApply(Response::take)
                    .thenApply(
                            it ->
                                    !it.isSuccess()
                                            || lacksQueues(
                                                    member, it.bodyAs(ConsumerRunningInfo.class)))
                    .exceptionally(
                            unusable -> true) // without queues, the C++ client writes no valid JSON
                    .thenAccept(lacks -> needsQueues.replace(id, lacks));
        }
        return needsQueues.getOrDefault(id, false);
    }

    /** Clients ask any broker for the list of each topic, so a new member may have got some of its topics. */
    private boolean lacksQueues(ConsumerMember member, ConsumerRunningInfo info) {
        Set<String> held =
                info.mqTable().keySet().stream().map(it -> it.topic()).collect(Collectors.toSet());
        return formerOrNull(member) != null
                ? held.isEmpty()
                : member.subscriptions().keySet().stream()
                        .anyMatch(it -> !TopicName.isRetry(it) && !held.contains(it));
    }
}
