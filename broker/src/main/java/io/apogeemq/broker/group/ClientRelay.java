package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.query.RealQueue;
import io.apogeemq.broker.query.ViewMessageProcessor;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.ConsumeMessageDirectlyRequestHeader;
import io.apogeemq.remoting.protocol.admin.ConsumerStatus;
import io.apogeemq.remoting.protocol.admin.GetConsumerRunningInfoRequestHeader;
import io.apogeemq.remoting.protocol.admin.GetConsumerStatusRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.RemotingException;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Relays administrative requests to the client that can answer them, over its open connection:
 * GET_CONSUMER_RUNNING_INFO (307), CONSUME_MESSAGE_DIRECTLY (309) and
 * INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223).
 *
 * <p>Threads: the admin executor; the client's io thread forwards the response, nobody blocks.
 */
final class ClientRelay {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Below the 5 s that tools wait, so that one silent member does not hide the others. */
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(4);

    private final ConsumerGroups consumers;
    private final GroupConfigs groups;
    private final TopicConfigs topics;
    private final MessageStore store;
    private final BrokerIdentity identity;

    ClientRelay(
            FeatureHost host, ConsumerGroups consumers, GroupConfigs groups, TopicConfigs topics) {
        this.consumers = requireNonNull(consumers, "consumers");
        this.groups = requireNonNull(groups, "groups");
        this.topics = requireNonNull(topics, "topics");
        this.store = host.store();
        this.identity = host.identity();
    }

    /** Handles GET_CONSUMER_RUNNING_INFO (307). */
    void runningInfo(RemotingCommand request, Reply reply) {
        var header = request.fields().as(GetConsumerRunningInfoRequestHeader.class);
        relay(
                member(header.consumerGroup(), header.clientId()),
                RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO, header),
                reply);
    }

    /**
     * Handles CONSUME_MESSAGE_DIRECTLY (309): sends the stored message to the client to consume.
     */
    void consumeDirectly(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(ConsumeMessageDirectlyRequestHeader.class);
        ConsumerMember member = member(asked.consumerGroup(), asked.clientId());
        SubscriptionGroupConfig group = groups.findOrNull(asked.consumerGroup());
        var header =
                new ConsumeMessageDirectlyRequestHeader(
                        asked.consumerGroup(),
                        asked.clientId(),
                        asked.msgId(),
                        identity.brokerName(),
                        asked.topic(),
                        topics.find(asked.topic()).map(TopicConfig::topicSysFlag).orElse(0),
                        group == null ? 0 : group.groupSysFlag());
        relay(
                member,
                RemotingCommand.request(
                        RequestCode.CONSUME_MESSAGE_DIRECTLY,
                        header,
                        record(asked.msgId(), reply.rights())),
                reply);
    }

    /**
     * Handles INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223): asks one member, or all at once, for its
     * offsets. Members that don't answer are named in the remark; it fails if none does.
     */
    void offsetsOfMembers(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(GetConsumerStatusRequestHeader.class);
        List<ConsumerMember> members =
                asked.clientId().isEmpty()
                        ? List.copyOf(consumers.find(asked.group()).members())
                        : List.of(member(asked.group(), asked.clientId()));
        if (members.isEmpty()) {
            reply.fail(
                    ResponseCode.SYSTEM_ERROR,
                    "No Any Consumer online in the consumer group: [" + asked.group() + "]");
            return;
        }
        Map<String, SortedMap<MessageQueue, Long>> offsets = new ConcurrentHashMap<>();
        Futures.allOf(members.stream().map(it -> askForOffsets(it, asked, offsets)))
                .whenComplete((all, failure) -> answerOffsets(members, offsets, reply));
    }

    private static CompletableFuture<Void> askForOffsets(
            ConsumerMember member,
            GetConsumerStatusRequestHeader asked,
            Map<String, SortedMap<MessageQueue, Long>> offsets) {
        return member.connection()
                .call(
                        RemotingCommand.request(RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT, asked),
                        STATUS_TIMEOUT)
                .thenApply(Response::take)
                .thenApply(it -> it.requireSuccess().bodyAs(ConsumerStatus.class))
                .thenAccept(it -> offsets.put(member.clientId(), it.messageQueueTable()));
    }

    private static void answerOffsets(
            List<ConsumerMember> members,
            Map<String, SortedMap<MessageQueue, Long>> offsets,
            Reply reply) {
        List<String> silent =
                members.stream()
                        .map(ConsumerMember::clientId)
                        .filter(id -> !offsets.containsKey(id))
                        .toList();
        String remark =
                silent.isEmpty() ? null : "consumers " + silent + " did not report their offsets";
        if (offsets.isEmpty()) {
            reply.fail(ResponseCode.SYSTEM_ERROR, remark);
        } else {
            byte[] body = new ConsumerStatus(new TreeMap<>(), offsets).toJson();
            reply.send(RemotingCommand.response(ResponseCode.SUCCESS, remark, null, body));
        }
    }

    private ConsumerMember member(String group, String clientId) {
        for (ConsumerMember member : consumers.find(group).members()) {
            if (member.clientId().equals(clientId)) {
                return member;
            }
        }
        throw new RequestRefused(
                ResponseCode.SYSTEM_ERROR,
                "The Consumer <" + group + "> <" + clientId + "> not online");
    }

    private byte[] record(String msgId, Rights rights) {
        Optional<byte[]> found =
                ViewMessageProcessor.forClients(
                        store, MessageId.parse(msgId).physicalOffset(), rights);
        if (found.isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "look message by offset failed, there is no message with the id '"
                            + msgId
                            + "' here");
        }
        return RealQueue.of(found.get(), "", store, any -> Optional.empty());
    }

    private static void relay(ConsumerMember member, RemotingCommand request, Reply reply) {
        int code = request.code();
        member.connection()
                .call(request, TIMEOUT)
                .whenComplete(
                        (answer, failure) -> {
                            if (failure == null) {
                                reply.send(
                                        RemotingCommand.response(
                                                answer.code(),
                                                answer.remark().isEmpty() ? null : answer.remark(),
                                                answer.fields(),
                                                answer.body()));
                            } else {
                                fail(member, code, failure, reply);
                            }
                        });
    }

    private static void fail(ConsumerMember member, int code, Throwable failure, Reply reply) {
        boolean isTimeOut = failure instanceof RemotingException.TimedOut;
        reply.fail(
                isTimeOut ? ResponseCode.CONSUME_MSG_TIMEOUT : ResponseCode.SYSTEM_ERROR,
                "consumer '"
                        + member.clientId()
                        + "' did not answer request "
                        + code
                        + ": "
                        + failure.getMessage());
    }
}
