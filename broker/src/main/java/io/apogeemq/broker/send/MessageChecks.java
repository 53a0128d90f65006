package io.apogeemq.broker.send;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.flow.SendRequests;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.redelivery.Namespaces;
import io.apogeemq.broker.topic.AutoCreate;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.message.TransactionType;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicFilterType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.RequestProcessor;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The first step of a send: finds its topic and validates it. The order of the checks determines the error that a
 * producer sees: broker spec, "Sending" section 2, except that write permissions are checked for
 * every message once their {@link LiveConfig#SEND_GRACE} is over.
 *
 * <p>Threads: safe for any thread. Errors: {@link RequestRefused}.
 */
final class MessageChecks {
    static final Permission PERMISSION =
            Permission.using(
                    "Pub on the topic; for a retry topic, Sub on the group and on the topic that the message names as its origin (without one, a super user if the group has `_` in its name); for a dead-letter topic, also Sub on that origin, and a super user for a batch",
                    MessageChecks::requireRights);

    /** The sysFlag bits that a producer may set. */
    private static final int PRODUCER_BITS = SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK;

    private static final byte[] RETRY_TOPIC =
            PropertyKeys.RETRY_TOPIC.getBytes(StandardCharsets.US_ASCII);

    private static final byte[] NO_PROPERTIES = {};

    private final BrokerIdentity identity;
    private final LiveConfig live;
    private final Supplier<SendConfig> config;
    private final AckPolicy acks;
    private final RetryRules retries;
    private final TopicConfigs topics;
    private final AutoCreate autoCreate;
    private final Executor admin;

    MessageChecks(Core core, Supplier<SendConfig> config) {
        this.identity = core.host().identity();
        this.live = core.host().live();
        this.config = config;
        this.acks = core.acks();
        this.retries = core.groups().retries();
        this.topics = core.topics().configs();
        this.autoCreate = new AutoCreate(topics, live);
        this.admin = core.host().admin();
    }

    /**
     * Returns false if the send was handed over, because its topic has to be created first.
     *
     * @param onAdminThread takes the send once that topic is durable
     */
    boolean check(Send send, RequestProcessor onAdminThread) {
        boolean mayBeDeadLetter =
                live.isClosedBySetting() && TopicName.isRetry(send.header.topic());
        if (!mayBeDeadLetter) {
            requireWritableBroker(send.header.topic());
        }
        acks.requireReplicas();
        requireOpenToClients(send.header.topic());
        if (TopicName.isRetry(send.header.topic())) {
            requireLegalName(send.header.topic());
            requireReader(send);
            send.header = retries.redirected(send.header, originTopic(send.request), send.reply);
            requireWritableBroker(send.header.topic());
        }
        send.topic = topics.find(send.header.topic()).orElse(null);
        if (send.topic == null) {
            createTopicFirst(send, onAdminThread);
            return false;
        }
        send.hints = SendHints.read(send.request.fields());
        requireWritable(send.topic);
        send.namedQueueId = requireQueue(send);
        rewriteProperties(send);
        if (send.isBatch() && TopicName.isRetry(send.header.topic())) {
            throw IllegalMessage.batchToRetryTopic(send.header.topic());
        }
        requireBody(send.request, config.get());
        return true;
    }

    private void createTopicFirst(Send send, RequestProcessor next) {
        requireLegalName(send.header.topic()); // existing topics have valid names
        TopicConfig planned = planned(send.header);
        topics.charges().creating(planned, send.reply);
        RequestProcessor creating =
                (kept, same) -> {
                    autoCreate.create(planned);
                    next.process(kept, same);
                };
        if (!send.reply.handOver(send.request, admin, creating)) {
            throw RequestRefused.busy(
                    "[OVERLOAD]system busy: too many topics are being created, try again later");
        }
    }

    private TopicConfig planned(SendMessageRequestHeader header) {
        String topic = header.topic();
        boolean isOfGroup =
                TopicName.isRetry(topic)
                        || (TopicName.isDeadLetter(topic)
                                && (live.autoCreateTopics() || retries.hasGroup(topic)));
        if (!isOfGroup) {
            return autoCreate
                    .plan(topic, header.defaultTopic(), header.defaultTopicQueueNums())
                    .orElseThrow(() -> topicMissing(topic));
        }
        autoCreate.requireRoom(topic);
        return TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE);
    }

    /** Groups that pop take a delayed message in their retry topic for the retry of a group that pulls. */
    private void requireReader(Send send) {
        String topic = send.header.topic();
        if (topic.indexOf('_') < 0 || retries.hasGroup(topic) || topics.find(topic).isEmpty()) {
            return;
        }
        rewriteProperties(send);
        String origin = send.properties.originTopic();
        boolean isDelayed =
                send.properties.delayLevel() > 0 || send.properties.dueMillis() != Send.NOW;
        if (isDelayed && (origin.isEmpty() || topic.endsWith('_' + origin))) {
            throw IllegalMessage.delayedPopRetry(topic);
        }
    }

    private static void rewriteProperties(Send send) {
        HeaderFields fields = send.request.fields();
        int index = fields.indexOf(SendMessageRequestHeader.propertiesField(send.request.code()));
        if (index < 0) {
            send.properties.rewrite(NO_PROPERTIES, 0, 0);
        } else if (TopicName.isDeadLetter(send.header.topic())) {
            send.properties.rewriteDeadLetter(
                    fields.bytes(), fields.valueOffset(index), fields.valueLength(index));
        } else {
            send.properties.rewrite(
                    fields.bytes(), fields.valueOffset(index), fields.valueLength(index));
        }
    }

    static void requireBody(RemotingCommand request, SendConfig config) {
        int bytes = request.body().readableBytes();
        if (bytes == 0) {
            throw IllegalMessage.emptyBody();
        }
        if (bytes > config.maxMessageBytes()) {
            throw IllegalMessage.bodyTooLong(bytes, config.maxMessageBytes());
        }
    }

    /** A topic that a send created in the grace could stay without a writable queue. */
    private void requireWritableBroker(String topic) {
        if (QueuePermission.isWritable(live.brokerPermission())
                || live.keepsOpen(topic)
                || (live.isClosedBySetting()
                        && TopicName.isDeadLetter(topic)
                        && retries.hasGroup(topic))) {
            return;
        }
        if (!live.isInSendGrace() || topics.find(topic).filter(it -> !it.order()).isEmpty()) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "the broker["
                            + identity.address()
                            + "] sending message is forbidden: "
                            + live.whyNotWritable());
        }
    }

    /** Hot. */
    private static void requireRights(RemotingCommand request, Rights rights) {
        String topic =
                request.fields().requireString(SendMessageRequestHeader.topicField(request.code()));
        rights.requireTopic(topic, Rights.PUB);
        if (TopicName.isRetry(topic) || TopicName.isDeadLetter(topic)) {
            requireOrigin(request, topic, rights);
        }
    }

    /**
     * Consumers take a retry for a message of the topic that it names as its origin, and a redrive sends a dead
     * letter there. So the sender needs Sub on that topic, and must be a super user if it could be any.
     */
    private static void requireOrigin(RemotingCommand request, String topic, Rights rights) {
        String origin = originTopic(request);
        // Each message of a batch may name an origin. A retry topic takes no batch, but with `_` in
        // its name it may also be where another group pops its retries.
        boolean couldBeAny =
                TopicName.isDeadLetter(topic)
                        ? request.code() == RequestCode.SEND_BATCH_MESSAGE
                                || SendMessageRequestHeader.read(request.code(), request.fields())
                                        .batch()
                        : origin.isEmpty() && topic.indexOf('_') >= 0;
        if (couldBeAny) {
            rights.requireSuperUser();
        } else if (!origin.isEmpty()) {
            // A client in a namespace writes the name without it.
            String group = topic.substring(topic.indexOf('%', 1) + 1);
            rights.requireEitherTopic(Namespaces.inThatOf(group, origin), origin, Rights.SUB);
        }
    }

    /** Rejects invalid topic names. */
    private static void requireLegalName(String topic) {
        TopicName.problem(topic)
                .ifPresent(
                        problem -> {
                            throw RequestRefused.invalid(problem);
                        });
    }

    /** Rejects topics whose content the broker itself interprets. */
    private static void requireOpenToClients(String topic) {
        if (!TopicName.isSendable(topic)) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "Sending message to topic["
                            + topic
                            + "] is forbidden: the name is reserved for the broker");
        }
    }

    /** The topic of a message that a consumer sends back, empty for other messages. */
    private static String originTopic(RemotingCommand request) {
        return SendRequests.property(request, RETRY_TOPIC);
    }

    /** The error for a topic that does not exist and can't be created. */
    private RequestRefused topicMissing(String topic) {
        return new RequestRefused(
                ResponseCode.TOPIC_NOT_EXIST,
                "topic["
                        + topic
                        + "] not exist, apply first please! Create it (mqadmin updateTopic)"
                        + (live.autoCreateTopics() ? "" : ", or set autoCreateTopicEnable=true"));
    }

    /** As with a send-back, a group can give a message up although its retry topic is read-only. */
    private boolean takesRetries(TopicConfig topic) {
        String name = topic.topicName();
        return topic.isReadable() && TopicName.isRetry(name) && retries.hasGroup(name);
    }

    private void requireWritable(TopicConfig topic) {
        if (!topic.isWritable() && !topics.graces().isStillOpen(topic) && !takesRetries(topic)) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "the topic["
                            + topic.topicName()
                            + "] sending message is forbidden: "
                            + topics.explainPermission(topic));
        }
    }

    /** The queue that the send names, or another in place of one that was just removed. */
    private int requireQueue(Send send) {
        TopicConfig topic = send.topic;
        int queueId = send.header.queueId();
        int queues = topic.maxQueueNums();
        // The gateway answers a refusal with a fresh route, which keeps a message group in one
        // queue.
        if (queueId >= queues
                && topics.graces().replacesQueue(topic, queueId)
                && !Forwarded.isOfGateway(send.request.fields())) {
            queueId %= Math.max(1, Math.min(topic.writeQueueNums(), topic.readQueueNums()));
        }
        if (queueId >= queues || topic.writeQueueNums() <= 0) {
            throw RequestRefused.invalid(
                    "request queueId["
                            + queueId
                            + "] is illegal, "
                            + text(topic)
                            + " Producer: "
                            + send.reply.connection().remoteText());
        }
        return queueId;
    }

    /**
     * The sysFlag to store. It has no transaction bits: half messages are in a queue, too.
     *
     * @throws RequestRefused for a message that RocketMQ would accept and never deliver
     */
    static int sysFlag(TopicConfig topic, int sent, boolean isTransactional) {
        TransactionType type = SysFlag.transactionType(sent);
        boolean isHeldBack = type == TransactionType.PREPARED || type == TransactionType.ROLLBACK;
        if (isHeldBack && !isTransactional) {
            throw IllegalMessage.transactionWithoutProperty();
        }
        int kept = SysFlag.ofSingleMessage(sent & PRODUCER_BITS, topic.layout());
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
}
