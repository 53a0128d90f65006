package io.apogeemq.broker.pop;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerMember;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pull.Reads;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.offset.OffsetResponseHeader;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Notices that a group has changed between pulls and pops, which its clients do without telling. Pulls get their
 * retries from {@code %RETRY%group}, and pops from a retry topic for each topic. This class says which of these queues
 * have lost their readers, and the {@link LeaseKeeper} moves their messages to the others.
 *
 * <p>It keeps no state, so a new master comes to the same result.
 *
 * <p>Threads: {@link #answers} runs on an io thread, and continues on a cold-read thread. {@link #leftBehind} may wait
 * for the disk. The rest is safe for any thread.
 */
final class Switchover {
    /** A topic without a waiting pop counts as popped for so long after the last one. */
    private static final long POPPED_MILLIS = Duration.ofSeconds(5).toMillis();

    /** While both kinds of members run, those that pull have so long to fetch a retry. */
    private static final long UNCLAIMED_MILLIS = Duration.ofSeconds(20).toMillis();

    private static final Duration QUESTION_TIMEOUT = Duration.ofSeconds(1);

    private final Core core;
    private final MessageStore store;
    private final ConsumerOffsets offsets;
    private final PopTopics popped;
    private final LeaseTable table;

    Switchover(Core core, PopTopics popped, LeaseTable table) {
        this.core = core;
        this.store = core.host().store();
        this.offsets = core.offsets().committed();
        this.popped = popped;
        this.table = table;
    }

    /** Call when a term begins. Retries that wait in a POP retry topic have no lease that would lead to them. */
    void findWaitingRetries() {
        for (String group : offsets.groups()) {
            for (String topic : offsets.topicsOf(group)) {
                if (TopicMark.isPopRetryTopic(group, topic) && !unread(group, topic).isEmpty()) {
                    popped.findOrAdd(group, TopicMark.poppedTopic(group, topic));
                }
            }
        }
    }

    /** Whether the open messages of these queues must go to the other kind of consumer when their time is over. */
    boolean isLeft(PopTopic topic) {
        return topic.isOfPulledRetries() ? popsItsRetries(topic.group()) : isPulled(topic);
    }

    /** The retry queues whose messages must move, because the group pulls this topic or because it pops it. */
    List<PopQueue> leftBehind(PopTopic topic) {
        if (isPulled(topic)) {
            return topic.retryQueues();
        }
        if (!topic.isOfPulledRetries() && !isPopped(topic)) {
            return List.of();
        }
        String group = topic.group();
        String retries = GroupName.retryTopic(group);
        List<Integer> unread = unread(group, retries);
        if (unread.isEmpty() || !popsItsRetries(group)) {
            return List.of();
        }
        boolean isShared = members(group).subscriptionOrNull(retries) != null;
        return unread.stream()
                .filter(id -> !isShared || isUnclaimed(group, retries, id))
                .map(id -> popped.findOrAdd(group, retries).queue(TopicMark.ORIGINAL, id))
                .toList();
    }

    private List<Integer> unread(String group, String topic) {
        return IntStream.range(0, popped.retries().queuesToRead(topic))
                .filter(id -> firstUnread(group, topic, id) < store.nextOffset(topic, id))
                .boxed()
                .toList();
    }

    private long firstUnread(String group, String topic, int queueId) {
        return Math.max(offsets.committed(group, topic, queueId), store.minOffset(topic, queueId));
    }

    /** Members that pull leave some retry queues to the members that pop, which never read them. */
    private boolean isUnclaimed(String group, String topic, int queueId) {
        long first = firstUnread(group, topic, queueId);
        return offsets.pulled(group, topic, queueId) <= first
                && store.ageMillis(topic, queueId, first) > UNCLAIMED_MILLIS;
    }

    // ---- to pops

    /** With members of both kinds, every topic must be popped. The retries of another one would come straight back. */
    private boolean popsItsRetries(String group) {
        String retries = GroupName.retryTopic(group);
        PopTopic own = popped.findOrNull(group, retries);
        if ((own != null && hasPops(own))
                || core.groups().configs().isReadForbidden(group, retries)
                || core.groups().absent().anyReads(group, retries)) {
            return false;
        }
        ConsumerGroup members = members(group);
        if (members.subscriptionOrNull(retries) == null) {
            return popped.topicsOf(group).anyMatch(this::isPopped);
        }
        return members.members().stream()
                        .anyMatch(
                                it -> pops(members, it) && !it.subscriptions().containsKey(retries))
                && members.subscriptions().keySet().stream()
                        .filter(it -> !it.equals(retries))
                        .map(it -> popped.findOrNull(group, it))
                        .allMatch(it -> it != null && isPopped(it));
    }

    /** The pops of light queues and lite topics read no retry topic. */
    private boolean isPopped(PopTopic topic) {
        SubscriptionGroupConfig group = core.groups().configs().findOrNull(topic.group());
        return hasPops(topic)
                && group != null
                && !TopicName.isRetry(topic.topic())
                && !core.topics().light().isLight(topic.topic())
                && GroupKind.of(group, topic.topic()) != GroupKind.LITE;
    }

    private boolean hasPops(PopTopic topic) {
        return Math.abs(core.host().clock().millis() - topic.lastPopMillis()) < POPPED_MILLIS
                || topic.waiting().count(any -> true) > 0;
    }

    // ---- to pulls

    /** Apache's push consumer announces the same in both modes, so only its offsets tell that it pulls. */
    boolean isPulled(PopTopic topic) {
        if (popped.isSetToPull(topic.group(), topic.topic())) {
            return true;
        }
        ConsumerGroup members = members(topic.group());
        return members.hasMembers()
                && !hasPops(topic)
                && members.members().stream()
                        .anyMatch(
                                it ->
                                        takesOver(members, it, topic)
                                                && offsets.isReadBy(
                                                        topic.group(),
                                                        topic.topic(),
                                                        it.connection().remoteAddress()));
    }

    private boolean takesOver(ConsumerGroup group, ConsumerMember member, PopTopic topic) {
        return !member.isBroadcasting()
                && !pops(group, member)
                && takesOver(member.subscriptions().keySet(), topic);
    }

    /** Open messages reach it as retries. Without retries, as in a light queue, it must get them from their queue. */
    private boolean takesOver(Set<String> subscribed, PopTopic topic) {
        return !topic.isOfPulledRetries()
                && !core.topics().light().isLight(topic.topic())
                && subscribed.contains(topic.topic())
                && subscribed.contains(GroupName.retryTopic(topic.group()));
    }

    private static boolean pops(ConsumerGroup group, ConsumerMember member) {
        return group.hasMember(member.connection(), ConsumeType.CONSUME_POP);
    }

    private ConsumerGroup members(String group) {
        return core.groups().consumers().find(group);
    }

    /** Lets a member that takes a queue begin behind all that was popped. False if the committed offset tells all. */
    boolean answers(QueryConsumerOffsetRequestHeader asked, long committed, Reply reply) {
        String group = asked.consumerGroup();
        PopTopic topic =
                popped.retries().hasAny(group, asked.topic())
                        ? popped.findOrAdd(group, asked.topic())
                        : popped.findOrNull(group, asked.topic());
        PopQueue queue =
                topic == null ? null : topic.queueOrNull(TopicMark.ORIGINAL, asked.queueId());
        if (queue == null || !queue.endings().hasLeasesToHandOver()) {
            return false;
        }
        ConsumerGroup members = members(group);
        ConsumerMember member = members.memberOrNull(reply.connection());
        CompletableFuture<Boolean> takesOver =
                member == null
                        ? subscriptionsOf(reply.connection(), group)
                                .thenApply(it -> takesOver(it, topic))
                        : CompletableFuture.completedFuture(takesOver(members, member, topic));
        takesOver.whenComplete(
                (doesSo, failure) -> {
                    if (failure == null && doesSo) {
                        Reads.continueOn(
                                core.host().coldRead(),
                                reply,
                                "of leases",
                                () -> handOver(queue, reply));
                    } else {
                        reply.send(Start.at(committed));
                    }
                });
        return true;
    }

    /** A consumer takes the queues of all brokers as soon as one has its heartbeat, so the others must ask it. */
    private static CompletableFuture<Set<String>> subscriptionsOf(Connection client, String group) {
        var header = new GetConsumerRunningInfoRequestHeader(group, "unknown", false);
        return client.call(
                        RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO, header),
                        QUESTION_TIMEOUT)
                .thenApply(Response::take)
                .thenApply(
                        answer ->
                                answer.isSuccess()
                                        ? answer
                                                .bodyAs(ConsumerRunningInfo.class)
                                                .subscriptionSet()
                                                .stream()
                                                .map(SubscriptionData::topic)
                                                .collect(Collectors.toSet())
                                        : Set.of());
    }

    /**
     * A master that lacks the record would end the open leases when the member commits behind them. So the member
     * begins at the old offset unless the record is as safe as a message.
     */
    private void handOver(PopQueue queue, Reply reply) {
        List<PopQueue> queues = List.of(queue);
        boolean isRecorded =
                popped.shelver().withEmptyShelves(queues, () -> table.handOver(queues));
        long behind =
                core.offsets()
                        .clients()
                        .query(
                                queue.owner().group(),
                                queue.topic(),
                                queue.queueId(),
                                reply.connection());
        var start = new Start(queue.ledger(), behind, queue.ledger().beforeHandOver(behind));
        if (isRecorded && reply.isWanted()) { // nothing is awaited for a one-way request
            core.acks()
                    .withinClientPatience()
                    .acknowledge(store.offsets().max(), true, reply, start);
        } else {
            reply.send(Start.at(start.otherwise));
        }
    }

    private record Start(Ledger ledger, long ifSafe, long otherwise) implements AckPolicy.Answers {
        @Override
        public RemotingCommand safe() {
            ledger.noteHandOverSafe(ifSafe);
            return at(ifSafe);
        }

        @Override
        public RemotingCommand unsure(int responseCode, String reason) {
            return at(otherwise);
        }

        @Override
        public RemotingCommand inDoubt(int responseCode, String reason) {
            return at(otherwise);
        }

        static RemotingCommand at(long offset) {
            return RemotingCommand.response(
                    ResponseCode.SUCCESS, null, new OffsetResponseHeader(offset));
        }
    }
}
