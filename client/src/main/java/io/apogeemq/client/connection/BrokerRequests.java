package io.apogeemq.client.connection;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.UnsubscribeLiteHeader;
import io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches broker requests to the member of the named group, and pushed replies (326) to the
 * requests that wait for them.
 *
 * <pre>
 * code  field          request
 *   39  PGROUP         what became of a transaction, one-way; the field is a property of the message
 *   40  consumerGroup  members of the group changed, one-way
 *  220  group          reset offsets, one-way
 *  221  group          offsets consumed so far
 *  307  consumerGroup  running info
 *  309  consumerGroup  consume one message now
 * 200073 consumerGroup  another member has taken a lite topic, one-way
 * </pre>
 *
 * Source: wire spec, requests-core, section 6.
 *
 * <p>Threads: io threads.
 */
final class BrokerRequests {
    private static final Logger log = LoggerFactory.getLogger(BrokerRequests.class);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private BrokerRequests() {}

    static ProcessorTable table(ClientMembers members, PendingReplies replies, Clock clock) {
        LogThrottle unanswered = new LogThrottle(LOG_INTERVAL, clock);
        return ProcessorTable.builder()
                .on(
                        RequestCode.CHECK_TRANSACTION_STATE,
                        (request, reply) -> checkTransaction(members, unanswered, request, reply))
                .on(
                        RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
                        to(members, "consumerGroup", (to, in, out) -> to.onConsumerIdsChanged()))
                .on(
                        RequestCode.RESET_CONSUMER_CLIENT_OFFSET,
                        to(members, "group", (to, in, out) -> to.onResetOffset(in)))
                .on(
                        RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT,
                        to(members, "group", ConsumerMember::onConsumerStatus))
                .on(
                        RequestCode.GET_CONSUMER_RUNNING_INFO,
                        to(members, "consumerGroup", ConsumerMember::onRunningInfo))
                .on(
                        RequestCode.CONSUME_MESSAGE_DIRECTLY,
                        to(members, "consumerGroup", ConsumerMember::onConsumeDirectly))
                .on(
                        RequestCode.NOTIFY_UNSUBSCRIBE_LITE,
                        to(
                                members,
                                "consumerGroup",
                                (to, in, out) ->
                                        to.onEvicted(
                                                in.fields()
                                                        .as(UnsubscribeLiteHeader.class)
                                                        .liteTopic())))
                .on(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, replies::onReply)
                .build();
    }

    @FunctionalInterface
    private interface Action {
        void run(ConsumerMember to, RemotingCommand request, Reply reply);
    }

    private static RequestProcessor to(ClientMembers members, String groupField, Action action) {
        return (request, reply) -> {
            String group = request.fields().requireString(groupField);
            members.consumer(group)
                    .ifPresentOrElse(
                            member -> action.run(member, request, reply),
                            () -> reply.fail(ResponseCode.SYSTEM_ERROR, notHere(group)));
        };
    }

    private static void checkTransaction(
            ClientMembers members, LogThrottle unanswered, RemotingCommand request, Reply reply) {
        MessageExt half = RecordDecoder.decode(ByteBuffer.wrap(request.bodyBytes()));
        String group = half.properties().getOr(PropertyKeys.PRODUCER_GROUP, "");
        Optional<TransactionMember> member = members.transactions(group);
        if (member.isPresent()) {
            member.get()
                    .onCheck(
                            request.fields().as(CheckTransactionStateRequestHeader.class),
                            half,
                            reply.connection());
            return;
        }
        unanswered.warn(
                log,
                "a broker asks about a transaction, but this producer can't answer; use the group"
                        + " for transactional producers only group={} topic={} messageId={}",
                group,
                half.topic(),
                half.msgId());
    }

    private static String notHere(String group) {
        return "this client has no consumer of group '" + group + "'";
    }
}
