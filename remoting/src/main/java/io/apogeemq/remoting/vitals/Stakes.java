package io.apogeemq.remoting.vitals;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.Remarks;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.inspect.Refused.Stake;
import java.util.Optional;
import java.util.Set;

/** Tells refusals from the ordinary answers of the protocol. An answer that is not listed here is a refusal. Threads: pure functions. */
public final class Stakes {

    private static final Set<String> GROUPS_OF_TOOLS =
            Set.of(GroupName.TOOLS_CONSUMER, "mqadmin", "mqconsole", "ReSendMsgById");

    private Stakes() {}

    /** Whether the code is a result, whatever was asked. Hot. */
    public static boolean isResult(int responseCode) {
        return switch (responseCode) {
            case ResponseCode.SUCCESS,
                    ResponseCode.PULL_NOT_FOUND,
                    ResponseCode.PULL_RETRY_IMMEDIATELY,
                    ResponseCode.PULL_OFFSET_MOVED,
                    ResponseCode.QUERY_NOT_FOUND,
                    ResponseCode.POLLING_TIMEOUT,
                    ResponseCode.CONSUMER_NOT_ONLINE,
                    ResponseCode.GO_AWAY,
                    ResponseCode.CONTROLLER_NOT_LEADER,
                    ResponseCode.CONTROLLER_MASTER_STILL_EXIST ->
                    true;
            default -> false;
        };
    }

    /** What is at stake with an answer that is no result; empty if it is ordinary for this request. */
    public static Optional<Stake> of(
            int requestCode, int responseCode, String remark, String topic, String group) {
        if (Remarks.isPaused(remark) || isProbe(requestCode)) {
            return Optional.empty();
        }
        if (Remarks.isMoving(remark)) {
            return Optional.of(Stake.NOTHING);
        }
        if (requestCode == RequestCode.ATTACH_REPLICA && Remarks.isNotYetMaster(remark)) {
            return Optional.of(Stake.NOTHING); // slaves ask early in each failover, on purpose
        }
        if (RequestCode.carriesMessages(requestCode) && !isTool(group)) {
            return Optional.of(
                    passesByItself(responseCode, remark) ? Stake.PROGRESS : Stake.MESSAGES);
        }
        if (responseCode == ResponseCode.TOPIC_NOT_EXIST && isMadeOnDemand(topic)) {
            return Optional.empty();
        }
        boolean isOurFault =
                responseCode == ResponseCode.SYSTEM_BUSY || Remarks.isInternalError(remark);
        if (isOurFault || (movesMessages(requestCode) && !isTool(group))) {
            return Optional.of(Stake.PROGRESS);
        }
        return isNotFound(responseCode) && requestCode != RequestCode.GET_ROUTEINFO_BY_TOPIC
                ? Optional.empty()
                : Optional.of(Stake.NOTHING);
    }

    /** A failover, a restart or a drain causes these. The message is stored, or its client tries another broker. */
    private static boolean passesByItself(int responseCode, String remark) {
        return switch (responseCode) {
            case ResponseCode.SERVICE_NOT_AVAILABLE,
                    ResponseCode.SLAVE_NOT_AVAILABLE,
                    ResponseCode.FLUSH_SLAVE_TIMEOUT ->
                    true;
            case ResponseCode.NO_PERMISSION -> Remarks.isClosedForSends(remark);
            case ResponseCode.SYSTEM_ERROR -> Reason.TOO_FEW_REPLICAS.begins(remark);
            default -> false;
        };
    }

    /** Whether a person sends or reads in the name of this group, who sees the error. */
    private static boolean isTool(String group) {
        return GROUPS_OF_TOOLS.contains(group);
    }

    /** Tools ask these of every server, to find out whether they may. With code 0, a client finds out whether it is alive. */
    private static boolean isProbe(int requestCode) {
        return requestCode == 0
                || requestCode == RequestCode.WHO_AM_I
                || requestCode == RequestCode.GET_ACCESS_STATE
                || requestCode == RequestCode.GET_NODE_STATE
                || requestCode == RequestCode.GET_VITALS;
    }

    /** Clients ask for retry topics, light queues and the topics of the system before these exist. */
    private static boolean isMadeOnDemand(String topic) {
        return topic.startsWith("%") || TopicName.isSystem(topic);
    }

    /** The protocol says SYSTEM_ERROR for a missing producer, statistic or message. */
    private static boolean isNotFound(int responseCode) {
        return switch (responseCode) {
            case ResponseCode.SYSTEM_ERROR,
                    ResponseCode.TOPIC_NOT_EXIST,
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST ->
                    true;
            default -> false;
        };
    }

    private static boolean movesMessages(int requestCode) {
        return switch (requestCode) {
            case RequestCode.HEART_BEAT,
                    RequestCode.CHECK_CLIENT_CONFIG,
                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                    RequestCode.QUERY_ASSIGNMENT,
                    RequestCode.LOCK_BATCH_MQ,
                    RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    RequestCode.END_TRANSACTION,
                    RequestCode.POP_MESSAGE,
                    RequestCode.POP_LITE_MESSAGE,
                    RequestCode.LITE_SUBSCRIPTION_CTL,
                    RequestCode.NOTIFICATION,
                    RequestCode.ACK_MESSAGE,
                    RequestCode.BATCH_ACK_MESSAGE,
                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                    RequestCode.REGISTER_BROKER,
                    RequestCode.REGISTER_CHANGES,
                    RequestCode.BROKER_HEARTBEAT,
                    RequestCode.ATTACH_REPLICA,
                    RequestCode.CONTROLLER_GET_NEXT_BROKER_ID,
                    RequestCode.CONTROLLER_APPLY_BROKER_ID,
                    RequestCode.CONTROLLER_REGISTER_BROKER,
                    RequestCode.RAFT_MESSAGE ->
                    true;
            default -> false;
        };
    }
}
