package io.apogeemq.broker.send;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.TransactionKeys;
import io.apogeemq.broker.topic.Namespaces;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicFilterType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.RequestRefused;
import io.apogeemq.remoting.transport.Connection;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Validates sends and chooses the queue. The order of the checks determines the error that a
 * producer sees: broker spec, "Sending" section 2, except that write permissions are checked for
 * every message.
 *
 * <p>Threads: safe for any thread. Errors: {@link RequestRefused}.
 */
final class MessageChecks {
    /** The sysFlag bits that a producer may set. */
    private static final int PRODUCER_BITS = SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK;

    private static final String BATCH_QUEUES = "BatchCQ";

    private static final byte[] RETRY_TOPIC =
            PropertyKeys.RETRY_TOPIC.getBytes(StandardCharsets.US_ASCII);

    private final BrokerIdentity identity;
    private final LiveConfig live;
    private final TopicConfigs topics;

    MessageChecks(BrokerIdentity identity, LiveConfig live, TopicConfigs topics) {
        this.topics = topics;
        this.identity = identity;
        this.live = live;
    }

    /** Rejects everything if the broker is not writable. */
    void requireWritableBroker() {
        if (!QueuePermission.isWritable(live.brokerPermission())) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "the broker["
                            + identity.address()
                            + "] sending message is forbidden: "
                            + live.whyNotWritable());
        }
    }

    /** Rejects half messages if the settings say so. */
    void requireTransactions() {
        if (live.values().bool(TransactionKeys.REJECT_TRANSACTION_MESSAGE)) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "the broker["
                            + identity.address()
                            + "] sending transaction message is forbidden:"
                            + " rejectTransactionMessage=true");
        }
    }

    /** Consumers take a retry for a message of the topic that it names, and a redrive sends a dead letter there. Hot. */
    static void requireRights(RemotingCommand request, Rights rights) {
        HeaderFields fields = request.fields();
        String topic = fields.requireString(SendMessageRequestHeader.topicField(request.code()));
        rights.requireTopic(topic, Rights.PUB);
        boolean isDeadLetter = TopicName.isDeadLetter(topic);
        if (isDeadLetter
                && (request.code() == RequestCode.SEND_BATCH_MESSAGE
                        || SendMessageRequestHeader.read(request.code(), fields).batch())) {
            rights.requireSuperUser(); // each of its messages may name an origin
        } else if (isDeadLetter || TopicName.isRetry(topic)) {
            String origin =
                    originTopic(fields, SendMessageRequestHeader.propertiesField(request.code()));
            if (!origin.isEmpty()) {
                // A client in a namespace writes the name without it.
                String group = topic.substring(topic.indexOf('%', 1) + 1);
                rights.requireEitherTopic(Namespaces.inThatOf(group, origin), origin, Rights.SUB);
            } else if (!isDeadLetter && topic.indexOf('_') >= 0) {
                rights.requireSuperUser(); // it may also be where another group pops its retries
            }
        }
    }

    /** Rejects invalid topic names. */
    static void requireLegalName(String topic) {
        TopicName.problem(topic)
                .ifPresent(
                        problem -> {
                            throw new RequestRefused(ResponseCode.INVALID_PARAMETER, problem);
                        });
    }

    /** Rejects topics whose content the broker itself interprets. */
    static void requireOpenToClients(String topic) {
        if (!TopicName.isSendable(topic)) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "Sending message to topic["
                            + topic
                            + "] is forbidden: the name is reserved for the broker");
        }
    }

    /** The topic of a message that a consumer sends back, empty for other messages. */
    static String originTopic(HeaderFields fields, String propertiesField) {
        int index = fields.indexOf(propertiesField);
        long found =
                index < 0
                        ? PropertyScanner.NOT_FOUND
                        : PropertyScanner.find(
                                fields.bytes(),
                                fields.valueOffset(index),
                                fields.valueLength(index),
                                RETRY_TOPIC);
        return found == PropertyScanner.NOT_FOUND
                ? ""
                : new String(
                        fields.bytes(),
                        PropertyScanner.position(found),
                        PropertyScanner.length(found),
                        StandardCharsets.UTF_8);
    }

    /** The error for a topic that does not exist and can't be created. */
    RequestRefused topicMissing(String topic) {
        return new RequestRefused(
                ResponseCode.TOPIC_NOT_EXIST,
                "topic["
                        + topic
                        + "] not exist, apply first please! Create it (mqadmin updateTopic)"
                        + (live.autoCreateTopics() ? "" : ", or set autoCreateTopicEnable=true"));
    }

    /** Rejects topics with inner batches, where RocketMQ would not find our messages. */
    private static void requireOrdinaryQueues(TopicConfig topic) {
        if (!topic.attributes().isEmpty()
                && BATCH_QUEUES.equals(topic.attributes().get(TopicConfig.ATTRIBUTE_QUEUE_TYPE))) {
            throw new RequestRefused(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the topic["
                            + topic.topicName()
                            + "] has queue.type=BatchCQ: this release serves its messages and takes"
                            + " no new ones, send to another topic");
        }
    }

    /** The requested queue, or a random one. */
    int queueId(TopicConfig topic, SendMessageRequestHeader header, Connection connection) {
        requireOrdinaryQueues(topic);
        if (!topic.isWritable()) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "the topic["
                            + topic.topicName()
                            + "] sending message is forbidden: "
                            + topics.explainPermission(topic));
        }
        int queueId = header.queueId();
        int queues = Math.max(topic.writeQueueNums(), topic.readQueueNums());
        if (queueId >= queues || topic.writeQueueNums() <= 0) {
            throw new RequestRefused(
                    ResponseCode.INVALID_PARAMETER,
                    "request queueId["
                            + queueId
                            + "] is illegal, "
                            + text(topic)
                            + " Producer: "
                            + peer(connection));
        }
        return queueId >= 0 ? queueId : ThreadLocalRandom.current().nextInt(topic.writeQueueNums());
    }

    /**
     * The sysFlag to store. It has no transaction bits: half messages are in a queue, too.
     *
     * @throws IllegalMessage for a message that RocketMQ would accept and never deliver
     */
    static int sysFlag(TopicConfig topic, int sent, boolean isTransactional) {
        TransactionType type = SysFlag.transactionType(sent);
        boolean isHeldBack = type == TransactionType.PREPARED || type == TransactionType.ROLLBACK;
        if (isHeldBack && !isTransactional) {
            throw IllegalMessage.transactionWithoutProperty();
        }
        int kept = sent & PRODUCER_BITS;
        return topic.topicFilterType() == TopicFilterType.MULTI_TAG
                ? kept | SysFlag.MULTI_TAGS
                : kept;
    }

    /** In RocketMQ's format; tools match on the beginning. */
    private static String text(TopicConfig topic) {
        return "TopicConfig [topicName="
                + topic.topicName()
                + ", readQueueNums="
                + topic.readQueueNums()
                + ", writeQueueNums="
                + topic.writeQueueNums()
                + ", perm="
                + QueuePermission.text(topic.perm())
                + ", topicFilterType="
                + topic.topicFilterType()
                + ", topicSysFlag="
                + topic.topicSysFlag()
                + ", order="
                + topic.order()
                + ", attributes="
                + topic.attributes()
                + "]";
    }

    private static String peer(Connection connection) {
        return connection.remoteAddress().getAddress().getHostAddress()
                + ":"
                + connection.remoteAddress().getPort();
    }
}
