package io.apogeemq.broker.retry;

import static io.apogeemq.common.access.Action.SUB;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.config.DelayKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pull.Reads;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.broker.redelivery.Returns;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.LanguageCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.file.MappedSlice;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Handles CONSUMER_SEND_MSG_BACK (36): a consumer could not process a message. Appends a copy for
 * the group's retry topic, delivered after a delay, or for its dead letters.
 *
 * <p>Threads: the io thread; another one if the message must be read from the disk, or a topic
 * must be created first.
 *
 * <p>Errors: after an error the consumer still has the message: it sends it to the retry topic
 * itself, or tries again. So a copy that will be delivered is never answered with an error.
 * {@link ClientQuirk} has the clients that do neither.
 */
public final class SendBackProcessor implements RequestProcessor {
    static final Permission PERMISSION =
            Permission.group("group", SUB).and(Permission.ofMessage("Sub"));

    /** Clients wait five seconds for the answer. */
    private static final Duration FETCH_PATIENCE = Duration.ofSeconds(3);

    private static final int MAX_REASON_CHARS = 256;

    private final MessageStore store;
    private final MessageCopier copier;
    private final RetryRules rules;
    private final BroadcastFeature broadcasts;
    private final TopicConfigs topics;
    private final ConsumerGroups consumers;
    private final ConsumerOffsets offsets;
    private final LiveConfig live;
    private final AckPolicy ackPolicy;
    private final BrokerStats stats;
    private final Executor slow;
    private final Clock clock;
    private final boolean isStandby;

    public SendBackProcessor(Core core, MessageCopier copier, BroadcastFeature broadcasts) {
        this.broadcasts = broadcasts;
        this.store = core.host().store();
        this.copier = copier;
        this.rules = core.groups().retries();
        this.topics = core.topics().configs();
        this.consumers = core.groups().consumers();
        this.offsets = core.offsets().committed();
        this.live = core.host().live();
        this.ackPolicy = core.acks().withinClientPatience();
        this.stats = core.stats().counters();
        this.slow = core.host().coldRead();
        this.isStandby = core.host().isStandby();
        this.clock = core.host().clock();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        var asked = ConsumerSendMsgBackRequestHeader.read(request.fields());
        if (store.mayWaitForDisk(asked.offset())) {
            continueSlowly(request, reply);
        } else {
            process(asked, request, reply, false);
        }
    }

    private void continueSlowly(RemotingCommand request, Reply reply) {
        boolean isQueued =
                reply.handOver(
                        request,
                        slow,
                        (kept, same) ->
                                process(
                                        ConsumerSendMsgBackRequestHeader.read(kept.fields()),
                                        kept,
                                        same,
                                        true));
        if (!isQueued) {
            throw RequestRefused.busy(
                    "[OVERLOAD]system busy: too many old messages are sent back, try again later");
        }
    }

    /**
     * @param mayBlock false on an io thread, which also publishes before it sends the answers
     */
    private void process(
            ConsumerSendMsgBackRequestHeader asked,
            RemotingCommand request,
            Reply reply,
            boolean mayBlock) {
        String reader = broadcasts.groupOf(request.fields(), "group", reply);
        if (ClientGroup.is(reader)) { // the gateway acknowledges it next
            drop(reader, asked);
            reply.succeed();
            return;
        }
        LanguageCode client = Forwarded.language(request);
        if (!live.isClosedBySetting()) { // else it depends on what becomes of the message
            requireWritableBroker(client);
        }
        ackPolicy.requireReplicas();
        SubscriptionGroupConfig group = rules.group(asked.group(), reply);
        String why = request.fields().stringOr(ConsumerSendMsgBackRequestHeader.REASON, "");
        Optional<MappedSlice> found = store.message(asked.offset());
        if (found.isEmpty() && asked.offset() < store.offsets().max()) {
            var fetched =
                    store.queues().fetchMessage(topicsOf(asked, reply.rights()), asked.offset());
            Reads.afterFetch(
                    fetched,
                    FETCH_PATIENCE,
                    slow,
                    reply,
                    () -> sendBack(fetched.join(), asked, why, group, client, reply, null),
                    () -> Reads.failAsLate(reply));
        } else {
            sendBack(found, asked, why, group, client, reply, mayBlock ? null : request);
        }
    }

    private void drop(String clientGroup, ConsumerSendMsgBackRequestHeader asked) {
        broadcasts.drop(clientGroup, asked.originTopic(), asked.originMsgId());
        try (MappedSlice slice = store.message(asked.offset()).orElse(null)) {
            if (slice != null) {
                broadcasts.noteDrop(clientGroup, SourceRecord.of(slice));
            }
        }
    }

    /** The archive is kept by topic. Clients name the topic without its namespace, or not at all. */
    private List<String> topicsOf(ConsumerSendMsgBackRequestHeader asked, Rights rights) {
        return Stream.of(
                        Stream.of(asked.originTopic()),
                        offsets.topicsOf(asked.group()).stream(),
                        consumers.find(asked.group()).subscriptions().keySet().stream())
                .flatMap(it -> it)
                .distinct()
                .filter(it -> rights.mayUse(it, Rights.SUB))
                .toList();
    }

    /** @param onIoThread the request, to hand it over; null on a thread that may block */
    private void sendBack(
            Optional<MappedSlice> found,
            ConsumerSendMsgBackRequestHeader asked,
            String reason,
            SubscriptionGroupConfig group,
            LanguageCode client,
            Reply reply,
            RemotingCommand onIoThread) {
        boolean mayBlock = onIoThread == null;
        if (found.isEmpty()) {
            throw refused(
                    "look message by offset failed, " + asked.offset() + ": no message there");
        }
        try (MappedSlice slice = found.get()) {
            SourceRecord message = SourceRecord.of(slice);
            reply.rights().requireStored(consumedTopic(asked.group(), message), Rights.SUB);
            PopRetries.poppedTopic(message)
                    .ifPresent(topic -> reply.rights().requireStored(topic, Rights.SUB));
            requireRightMessage(message, asked);
            if (asked.delayLevel() >= 0) { // a dead letter is asked for without a limit
                rules.noteLimit(group.groupName(), asked.maxReconsumeTimes(), false);
            }
            boolean isDead =
                    rules.isDead(
                            group,
                            message.reconsumeTimes(),
                            asked.delayLevel(),
                            asked.maxReconsumeTimes());
            Optional<Copy> retry = isDead ? Optional.empty() : retry(message, group, asked);
            TopicConfig target =
                    retry.isEmpty() ? Returns.deadLetterTopic(group) : Returns.retryTopic(group);
            if (retry.isPresent() && !live.keepsOpen(target.topicName())) {
                requireWritableBroker(client);
            }
            if (topics.find(target.topicName()).isEmpty()) {
                if (!mayBlock) {
                    continueSlowly(onIoThread, reply);
                    return;
                }
                topics.charges().creating(target, reply);
                topics.createIfAbsent(target);
            }
            AppendReceipt receipt =
                    append(
                            retry.orElseGet(
                                    () ->
                                            explained(
                                                    Returns.deadLetter(
                                                            message,
                                                            originTopic(asked.group(), message),
                                                            target.topicName()),
                                                    reason)),
                            mayBlock);
            count(asked.group(), message, receipt.recordBytes(), retry.isEmpty());
            ackPolicy.acknowledge(receipt.endOffset(), true, reply, AckPolicy.Answers.PLAIN);
        }
    }

    private static Copy explained(Copy letter, String why) {
        if (why.isEmpty()) {
            return letter;
        }
        String text =
                why.substring(0, Math.min(why.length(), MAX_REASON_CHARS))
                        .replaceAll("\\p{Cntrl}", " ");
        Copy explained = letter.with(PropertyKeys.DLQ_REASON, text);
        return explained.fits() ? explained : letter;
    }

    /** The topic of the message, or the one that the group has popped it from as a retry. */
    private String consumedTopic(String group, SourceRecord message) {
        boolean hasOffset =
                offsets.committed(group, message.topic(), message.queueId())
                        != ConsumerOffsets.NO_OFFSET;
        String popped = TopicMark.poppedTopic(group, message.topic());
        byte[] properties = message.encodedProperties();
        boolean isForeign =
                message.topic().equals(GroupName.popRetryTopic(group, popped))
                        && PopRetries.isForeign(
                                message.topic(), popped, properties, properties.length);
        return hasOffset && !isForeign ? popped : message.topic();
    }

    /** RocketMQ's retries of popped messages don't name their origin. */
    private String originTopic(String group, SourceRecord message) {
        String consumed = consumedTopic(group, message);
        return consumed.equals(message.topic()) ? Returns.originTopic(message) : consumed;
    }

    private void count(String group, SourceRecord message, int recordBytes, boolean isDead) {
        String origin = originTopic(group, message);
        String topic = topics.find(origin).isPresent() ? origin : message.topic();
        stats.sentBack(group, topic, recordBytes);
        stats.passedOn(group, message.topic());
        if (isDead) {
            stats.gaveUp(group, topic);
        }
    }

    private void requireWritableBroker(LanguageCode client) {
        boolean isExempt =
                (!isStandby && ClientQuirk.GIVES_UP_SEND_BACK.appliesTo(client))
                        || (live.isClosedBySetting()
                                && ClientQuirk.RETRIES_AT_ONE_MASTER.appliesTo(client));
        if (!isExempt && !QueuePermission.isWritable(live.brokerPermission())) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "the broker does not accept messages: " + live.whyNotWritable());
        }
    }

    /** After a power cut another message can lie at the offset that the consumer remembers. */
    private void requireRightMessage(SourceRecord message, ConsumerSendMsgBackRequestHeader asked) {
        String id = asked.originMsgId();
        boolean isSame =
                id.isEmpty()
                        || id.equals(message.property(PropertyKeys.UNIQUE_KEY))
                        || isOffsetId(id, asked.offset());
        if (!isSame) {
            throw refused(
                    "the message at offset "
                            + asked.offset()
                            + " is not '"
                            + id
                            + "', but another");
        }
        if (!isConsumedBy(asked.group(), message)) {
            throw refused(
                    "the message belongs to topic '"
                            + message.topic()
                            + "', which group '"
                            + asked.group()
                            + "' does not consume");
        }
    }

    private static boolean isOffsetId(String id, long offset) {
        return id.toUpperCase(Locale.ROOT).endsWith(String.format("%016X", offset));
    }

    /** From its topic, or from one of its light queues. */
    private boolean isConsumedBy(String group, SourceRecord message) {
        String lightQueues = message.property(PropertyKeys.INNER_MULTI_DISPATCH);
        return TopicName.isSendable(message.topic())
                && (readsAny(group, List.of(message.topic()))
                        || readsAny(
                                group,
                                Stream.of(lightQueues.split(",", -1))
                                        .filter(LightQueueName::isLight)
                                        .toList()));
    }

    private boolean readsAny(String group, List<String> names) {
        ConsumerGroup members = consumers.find(group);
        return members.subscriptions().isEmpty()
                || names.stream().anyMatch(it -> members.subscriptionOrNull(it) != null)
                || names.contains(GroupName.retryTopic(group))
                || !Collections.disjoint(offsets.topicsOf(group), names);
    }

    /**
     * The next attempt. It comes at once if the properties have no room for a delay. There is none if
     * they can't name the message's topic: the listener would take it for another kind of message.
     */
    private Optional<Copy> retry(
            SourceRecord message,
            SubscriptionGroupConfig group,
            ConsumerSendMsgBackRequestHeader asked) {
        String topic = GroupName.retryTopic(group.groupName());
        int queueId = ThreadLocalRandom.current().nextInt(group.retryQueueNums());
        Copy later =
                delayed(message, group, asked)
                        .with(PropertyKeys.REAL_TOPIC, topic)
                        .with(PropertyKeys.REAL_QUEUE_ID, Integer.toString(queueId))
                        .trimmed();
        return Optional.of(later.fits() ? later : returned(message, topic, queueId).trimmed())
                .filter(Copy::fits);
    }

    private Copy delayed(
            SourceRecord message,
            SubscriptionGroupConfig group,
            ConsumerSendMsgBackRequestHeader asked) {
        OptionalLong delay =
                asked.delayMillis() >= 0
                        ? OptionalLong.of(
                                Math.min(
                                        asked.delayMillis(),
                                        live.values()
                                                .duration(DelayKeys.TIMER_MAX_DELAY)
                                                .toMillis()))
                        : rules.delayMillis(group, message.reconsumeTimes(), asked.delayLevel());
        if (delay.isPresent()) {
            long due = clock.millis() + delay.getAsLong();
            return returned(message, TopicName.TIMER_WHEEL, 0)
                    .with(PropertyKeys.TIMER_OUT_MS, Long.toString(due));
        }
        int level = rules.level(message.reconsumeTimes(), asked.delayLevel());
        return returned(message, TopicName.SCHEDULE, level - 1)
                .with(PropertyKeys.DELAY, Integer.toString(level));
    }

    private static Copy returned(SourceRecord message, String topic, int queueId) {
        return Returns.copy(message, Returns.originTopic(message), topic, queueId);
    }

    private AppendReceipt append(Copy copy, boolean publishNow) {
        AppendReceipt receipt = new AppendReceipt();
        if (publishNow) {
            copier.append(copy, receipt);
        } else {
            copier.stage(copy, receipt);
        }
        if (!receipt.isStored()) {
            throw refused("the message can't be sent back now: " + receipt.detail());
        }
        return receipt;
    }

    private static RequestRefused refused(String remark) {
        return new RequestRefused(ResponseCode.SYSTEM_ERROR, remark);
    }
}
