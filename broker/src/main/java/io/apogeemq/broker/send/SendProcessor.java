package io.apogeemq.broker.send;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.dedup.Claim;
import io.apogeemq.broker.dedup.Deduplicator;
import io.apogeemq.broker.dedup.FirstCopy;
import io.apogeemq.broker.dedup.NamedCopies;
import io.apogeemq.broker.dedup.SortedBatch;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.stats.BrokerStats;
import io.apogeemq.broker.stats.MessageType;
import io.apogeemq.broker.topic.AutoCreate;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.UniqueKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.SendHints;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestRefused;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageAppends;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchAppendRequest;
import io.apogeemq.store.append.BatchOutcome;
import io.apogeemq.store.append.Crc31;
import io.apogeemq.store.append.HostAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongToIntFunction;

/**
 * Stores messages: SEND_MESSAGE (10), SEND_MESSAGE_V2 (310) and SEND_BATCH_MESSAGE (320).
 *
 * <p>Threads: runs on the io thread. A send that creates its topic starts over on the admin
 * executor, and one that may be a repeat on the thread {@code dedup}: both wait for the disk.
 *
 * <p>Messages are staged here and published once per read of a connection, before their answers are
 * sent (see {@code FeatureHost}): one write and wake-up per message would cost more than storing
 * it.
 *
 * <p>Hot path: no map, no copy of the body, one pass over the properties; allocates the header, the
 * append request, and the two ids of the answer.
 */
public final class SendProcessor implements RequestProcessor {
    static final Permission PERMISSION =
            Permission.using(
                    "Pub on the topic; for a retry topic, Sub on the group and on the topic that the message names as its origin (without one, a super user if the group has `_` in its name); for a dead-letter topic, also Sub on that origin, and a super user for a batch",
                    MessageChecks::requireRights);

    private static final byte[] NO_PROPERTIES = {};
    private static final long NOW = 0;
    private static final int MOST_TIMERS_IN_A_SECOND = 1_000_000;

    /** The thread that handles a request. Only an io thread publishes before it sends the answers. */
    private enum On {
        IO,
        ADMIN,
        DEDUP
    }

    private volatile SendConfig config; // written by: admin
    private final MessageAppends store;
    private final TopicConfigs topics;
    private final AutoCreate autoCreate;
    private final RetryRules retries;
    private final OpenTransactions transactions;
    private final LongToIntFunction timersInSecond;
    private final Deduplicator deduplicator;
    private final NamedCopies namedCopies;
    private final Requesters requesters;
    private final Executor admin;
    private final MessageChecks checks;
    private final BrokerStats stats;
    private final AckPolicy ackPolicy;
    private final SendReply replies;
    private final RepeatReplies repeats;
    private final Clock clock;
    private final HostAddress storeHost;
    private final ThreadLocal<SendScratch> scratch;

    /**
     * @param timersInSecond number of messages that are already due in a second
     * @param admin creates topics
     */
    SendProcessor(
            SendConfig config,
            BrokerIdentity identity,
            MessageAppends store,
            TopicConfigs topics,
            LiveConfig live,
            BrokerStats stats,
            RetryRules retries,
            OpenTransactions transactions,
            LongToIntFunction timersInSecond,
            AckPolicy ackPolicy,
            Deduplicator deduplicator,
            NamedCopies namedCopies,
            Requesters requesters,
            Executor admin,
            Clock clock) {
        InetAddress ip = identity.inetAddress();
        this.config = config;
        this.store = store;
        this.topics = topics;
        this.autoCreate = new AutoCreate(topics, live);
        this.stats = stats;
        this.retries = retries;
        this.transactions = transactions;
        this.timersInSecond = timersInSecond;
        this.deduplicator = deduplicator;
        this.namedCopies = namedCopies;
        this.requesters = requesters;
        this.admin = admin;
        this.clock = clock;
        this.checks = new MessageChecks(identity, live, topics);
        this.ackPolicy = ackPolicy;
        this.replies =
                new SendReply(
                        config, identity.brokerName(), ip.getAddress(), identity.advertisedPort());
        this.repeats = new RepeatReplies(replies, ackPolicy);
        this.storeHost = HostAddress.of(ip.getAddress(), identity.advertisedPort());
        PropertyNames names = new PropertyNames();
        DeliveryTime deliveryTime = new DeliveryTime(clock);
        UniqueKeys uniqueKeys =
                new UniqueKeys(
                        ip,
                        ProcessHandle.current().pid(),
                        clock,
                        ZoneId.systemDefault(),
                        () -> ThreadLocalRandom.current().nextInt());
        byte[] suffix =
                PropertyRewrite.suffix(config.regionId(), config.traceOn(), identity.clusterName());
        this.scratch =
                ThreadLocal.withInitial(
                        () ->
                                new SendScratch(
                                        new PropertyRewrite(
                                                names, uniqueKeys, deliveryTime, suffix),
                                        new BatchRewrite(names, suffix),
                                        deduplicator.newClaim()));
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        process(request, reply, On.IO);
    }

    private void process(RemotingCommand request, Reply reply, On thread) {
        HeaderFields fields = request.fields();
        SendMessageRequestHeader header = SendMessageRequestHeader.read(request.code(), fields);
        String propertiesField = SendMessageRequestHeader.propertiesField(request.code());
        try {
            checks.requireWritableBroker();
            ackPolicy.requireReplicas();
            MessageChecks.requireOpenToClients(header.topic());
            if (TopicName.isRetry(header.topic())) {
                MessageChecks.requireLegalName(header.topic());
                header =
                        retries.redirected(
                                header, MessageChecks.originTopic(fields, propertiesField));
            }
            TopicConfig topic = topics.find(header.topic()).orElse(null);
            if (topic == null) { // existing topics have valid names
                MessageChecks.requireLegalName(header.topic());
            }
            if (topic == null) {
                createTopicFirst(header, request, reply);
                return;
            }
            SendHints hints = SendHints.read(fields);
            if (thread != On.DEDUP
                    && (hints.isRepeat() || deduplicator.mustWait(topic, reply.connection()))
                    && waitsForComparison(topic, request, reply, thread)) {
                return;
            }
            int queueId = checks.queueId(topic, header, reply.connection());
            boolean isBatch = header.batch() || request.code() == RequestCode.SEND_BATCH_MESSAGE;
            PropertyRewrite properties = rewritten(header.topic(), fields, propertiesField);
            scratch.get().setHints(hints);
            if (isBatch) {
                storeBatch(header, topic, queueId, properties, request, reply, thread);
            } else {
                storeOne(header, topic, queueId, properties, request, reply, thread);
            }
        } catch (IllegalMessage e) {
            reply.send(replies.refused(ResponseCode.MESSAGE_ILLEGAL, e.getMessage()));
        } catch (RequestRefused e) {
            reply.send(replies.refused(e.responseCode(), e.getMessage()));
        }
    }

    private PropertyRewrite rewritten(String topic, HeaderFields fields, String propertiesField) {
        PropertyRewrite properties = scratch.get().properties();
        int index = fields.indexOf(propertiesField);
        if (index < 0) {
            properties.rewrite(NO_PROPERTIES, 0, 0);
        } else if (TopicName.isDeadLetter(topic)) {
            properties.rewriteDeadLetter(
                    fields.bytes(), fields.valueOffset(index), fields.valueLength(index));
        } else {
            properties.rewrite(
                    fields.bytes(), fields.valueOffset(index), fields.valueLength(index));
        }
        return properties;
    }

    private void storeOne(
            SendMessageRequestHeader header,
            TopicConfig topic,
            int queueId,
            PropertyRewrite properties,
            RemotingCommand request,
            Reply reply,
            On thread) {
        ByteBuffer body = body(request);
        if (properties.namesRequester() && isRequest(request.code(), topic.topicName())) {
            requesters.asked(
                    properties.requester(), properties.correlationId(), topic.topicName(), reply);
        }
        int level =
                properties.delayLevel() > 0 && !TopicName.isDeadLetter(header.topic())
                        ? properties.limitDelayLevel(config.delayLevels())
                        : 0;
        long dueMillis = level > 0 ? NOW : dueMillis(header.topic(), properties);
        boolean isHalf =
                properties.opensTransaction(header.producerGroup())
                        && !TopicName.isRetry(header.topic());
        String waitsIn = null;
        if (isHalf) {
            requireRoomForTransaction(level > 0 || dueMillis != NOW);
            properties.addTransaction(header.topic(), queueId);
            waitsIn = TopicName.TRANSACTION_HALF;
        } else if (level > 0) {
            properties.addRealQueue(header.topic(), queueId);
            waitsIn = TopicName.SCHEDULE;
        } else if (dueMillis != NOW) {
            properties.addDelivery(dueMillis, header.topic(), queueId);
            waitsIn = TopicName.TIMER_WHEEL;
        }
        AppendRequest message =
                new AppendRequest(
                        waitsIn == null ? topic.topicName() : waitsIn,
                        waitsIn == null ? queueId : Math.max(0, level - 1),
                        header.flag(),
                        MessageChecks.sysFlag(
                                topic, header.sysFlag(), properties.isTransactional()),
                        header.bornTimestamp(),
                        scratch.get().hostOf(reply.connection().remoteAddress()),
                        storeHost,
                        header.reconsumeTimes(),
                        0,
                        body,
                        Crc31.of(body),
                        properties.bytes(),
                        0,
                        properties.length());
        SendHints hints = scratch.get().hints();
        if (hints.isRepeat() && thread == On.DEDUP) {
            Optional<FirstCopy> first = namedCopies.of(topic, message, hints.firstCopies());
            if (first.isPresent()) {
                repeats.acknowledge(header.topic(), first.get(), properties, hints, reply);
                return;
            }
        }
        Claim claim = scratch.get().claim();
        boolean deduplicates = claim.begin(topic);
        if (deduplicates && !claim.tryTake(message)) {
            if (thread == On.DEDUP) {
                Optional<FirstCopy> first = claim.takeUnlessRepeat(message);
                if (first.isPresent()) {
                    repeats.acknowledge(header.topic(), first.get(), properties, hints, reply);
                    return;
                }
            } else if (waitsForComparison(topic, request, reply, thread)) {
                return;
            }
        }
        AppendReceipt receipt = append(message, isHalf, claim, thread);
        if (!receipt.isStored()) {
            reply.send(replies.refused(receipt.reason(), receipt.detail()));
            return;
        }
        if (isHalf) {
            stats.sent(waitsIn, MessageType.TRANSACTION, receipt.recordBytes());
        } else {
            count(topic.topicName(), waitsIn != null, properties, receipt.recordBytes());
        }
        String uniqueKey = properties.uniqueKey();
        ackPolicy.acknowledge(
                receipt.endOffset(),
                properties.waits(),
                hints.patienceMillis(),
                reply,
                replies.stored(
                        receipt.physicalOffset(),
                        queueId,
                        receipt.queueOffset(),
                        uniqueKey,
                        replies.recallHandle(header.topic(), dueMillis, uniqueKey),
                        deduplicates ? DedupFields.ALL_NEW : DedupFields.OFF));
    }

    /** Replies, retries and dead letters name the requester, too, but come from somebody else. */
    private static boolean isRequest(int code, String topic) {
        return code != RequestCode.SEND_REPLY_MESSAGE
                && code != RequestCode.SEND_REPLY_MESSAGE_V2
                && !TopicName.isRetry(topic)
                && !TopicName.isDeadLetter(topic);
    }

    private void count(String topic, boolean isDelayed, PropertyRewrite properties, int bytes) {
        MessageType undelayed = properties.hasShardingKey() ? MessageType.FIFO : MessageType.NORMAL;
        stats.sent(topic, isDelayed ? MessageType.DELAY : undelayed, bytes);
        if (TopicName.isDeadLetter(topic)) { // from a consumer, which may name any origin
            String origin = properties.originTopic();
            stats.gaveUp(
                    topic.substring(TopicName.DEAD_LETTER_PREFIX.length()),
                    topics.find(origin).isPresent() ? origin : topic);
        }
    }

    private AppendReceipt append(AppendRequest message, boolean isHalf, Claim claim, On thread) {
        AppendReceipt receipt = scratch.get().receipt();
        try (claim) {
            if (thread == On.IO) {
                store.stage(message, receipt);
            } else {
                store.append(message, receipt);
            }
            if (receipt.isStored()) {
                if (isHalf) {
                    transactions.add(receipt.queueOffset());
                }
                claim.stored(receipt);
            }
        }
        return receipt;
    }

    /**
     * Rare: a message may have been sent before, and only the disk can tell. False for a one-way send
     * that finds no room to wait.
     */
    private boolean waitsForComparison(
            TopicConfig topic, RemotingCommand request, Reply reply, On thread) {
        return deduplicator.handOver(
                topic,
                request,
                reply,
                thread == On.IO,
                (kept, same) -> process(kept, same, On.DEDUP));
    }

    private void requireRoomForTransaction(boolean isDelayed) {
        if (isDelayed) {
            throw IllegalMessage.delayedTransaction();
        }
        checks.requireTransactions();
        if (!transactions.hasRoom()) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD]system busy: too many transactions are open ('mqadmin"
                            + " transactionList' shows them), try again later");
        }
    }

    /** When a message is to be delivered, or {@link #NOW}. */
    private long dueMillis(String topic, PropertyRewrite properties) {
        long due = properties.dueMillis();
        if (due == NOW || TopicName.isDeadLetter(topic)) {
            return NOW;
        }
        long delay = due - clock.millis();
        if (delay > config.longestDelay().toMillis()) {
            throw IllegalMessage.dueTooLate(delay, config.longestDelay());
        }
        if (timersInSecond.applyAsInt(due / 1000) >= MOST_TIMERS_IN_A_SECOND) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "timer flow control: "
                            + MOST_TIMERS_IN_A_SECOND
                            + " messages are already due in that second, choose another");
        }
        return due;
    }

    private void storeBatch(
            SendMessageRequestHeader header,
            TopicConfig topic,
            int queueId,
            PropertyRewrite properties,
            RemotingCommand request,
            Reply reply,
            On thread) {
        if (TopicName.isRetry(header.topic())) {
            throw IllegalMessage.batchToRetryTopic(header.topic());
        }
        ByteBuffer body = body(request);
        BatchAppendRequest batch =
                new BatchAppendRequest(
                        topic.topicName(),
                        queueId,
                        MessageChecks.sysFlag(topic, header.sysFlag(), false),
                        header.bornTimestamp(),
                        scratch.get().hostOf(reply.connection().remoteAddress()),
                        storeHost,
                        header.reconsumeTimes(),
                        body,
                        scratch.get().batches());
        SendHints hints = scratch.get().hints();
        if (hints.isRepeat() && thread == On.DEDUP) {
            Optional<SortedBatch> first = namedCopies.of(topic, batch, hints.firstCopies());
            if (first.isPresent()) {
                repeats.acknowledge(
                        first.get(), queueId, Optional.empty(), properties, hints, reply);
                return;
            }
        }
        Claim claim = scratch.get().claim();
        boolean deduplicates = claim.begin(topic);
        if (deduplicates && !claim.tryTake(batch)) {
            if (thread == On.DEDUP) {
                storeWithoutRepeats(batch, claim, properties, reply);
                return;
            }
            if (waitsForComparison(topic, request, reply, thread)) {
                return;
            }
        }
        if (append(batch, claim, reply, thread) instanceof BatchOutcome.Appended appended) {
            ackPolicy.acknowledge(
                    appended.endOffset(),
                    properties.waits(),
                    hints.patienceMillis(),
                    reply,
                    replies.stored(
                            appended.physicalOffsets(),
                            queueId,
                            appended.firstQueueOffset(),
                            properties.sentUniqueKey(),
                            deduplicates ? DedupFields.ALL_NEW : DedupFields.OFF));
        }
    }

    private void storeWithoutRepeats(
            BatchAppendRequest batch, Claim claim, PropertyRewrite properties, Reply reply) {
        SendHints hints = scratch.get().hints();
        SortedBatch sorted = claim.takeUnlessRepeats(batch);
        if (!sorted.newMessages().hasRemaining()) {
            repeats.acknowledge(
                    sorted, batch.queueId(), Optional.empty(), properties, hints, reply);
        } else if (append(batch.withEncoded(sorted.newMessages()), claim, reply, On.DEDUP)
                instanceof BatchOutcome.Appended appended) {
            repeats.acknowledge(
                    sorted, batch.queueId(), Optional.of(appended), properties, hints, reply);
        }
    }

    /** Answers the request if the batch is refused. */
    private BatchOutcome append(BatchAppendRequest batch, Claim claim, Reply reply, On thread) {
        BatchOutcome outcome;
        try (claim) {
            outcome = thread == On.IO ? store.stageBatch(batch) : store.appendBatch(batch);
            if (outcome instanceof BatchOutcome.Appended appended) {
                claim.stored(appended);
                stats.sent(batch.topic(), appended.physicalOffsets(), appended.endOffset());
            }
        }
        if (outcome instanceof BatchOutcome.Refused refused) {
            reply.send(replies.refused(refused.reason(), refused.detail()));
        }
        return outcome;
    }

    /**
     * @throws IllegalMessage if it is empty or too long
     */
    ByteBuffer body(RemotingCommand request) {
        int bytes = request.body().readableBytes();
        if (bytes == 0) {
            throw IllegalMessage.emptyBody();
        }
        if (bytes > config.maxMessageBytes()) {
            throw IllegalMessage.bodyTooLong(bytes, config.maxMessageBytes());
        }
        return request.body().nioBuffer();
    }

    /** Rare: the request waits on the admin executor until its topic is durable. */
    private void createTopicFirst(
            SendMessageRequestHeader header, RemotingCommand request, Reply reply) {
        TopicConfig planned = planned(header);
        boolean isQueued =
                reply.handOver(
                        request,
                        admin,
                        (kept, same) -> {
                            autoCreate.create(planned);
                            process(kept, same, On.ADMIN);
                        });
        if (!isQueued) {
            throw new RequestRefused(
                    ResponseCode.SYSTEM_BUSY,
                    "[OVERLOAD]system busy: too many topics are being created, try again later");
        }
    }

    private TopicConfig planned(SendMessageRequestHeader header) {
        String topic = header.topic();
        if (!TopicName.isRetry(topic) && !TopicName.isDeadLetter(topic)) {
            return autoCreate
                    .plan(topic, header.defaultTopic(), header.defaultTopicQueueNums())
                    .orElseThrow(() -> checks.topicMissing(topic));
        }
        autoCreate.requireRoom(topic);
        return TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE);
    }

    /** Whether a connection's sends pile up before the thread {@code dedup}. */
    boolean isBehind(Connection connection) {
        return deduplicator.hasPaused(connection);
    }

    boolean lacksReplicas() {
        return ackPolicy.lacksReplicas();
    }

    /** Takes settings that have changed at run time. */
    public void change(SendConfig changed) {
        config = changed;
    }
}
