package io.apogeemq.broker.pop;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.PopKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.Namespaces;
import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.broker.redelivery.Returns;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.topic.AutoCreate;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupKind;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Priority;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.QueueRead.Later;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a message whose lease is over to a retry topic or to the dead letters. Each message is decided alone, and
 * one that can't be copied is popped again from where it is: nothing here can hold up other messages.
 *
 * <p>Threads: the thread {@code pop}; may wait for the disk.
 */
final class Redelivery {
    private static final Logger log = LoggerFactory.getLogger(Redelivery.class);

    /** Apache's push consumer acknowledges a message with more retries without calling its listener. */
    static final int PUSH_CONSUMER_RETRIES = 16;

    /** As long as that consumer lets a listener work on a pulled message before it counts as failed. */
    private static final long LAPSE_PERIOD_MILLIS = Duration.ofMinutes(15).toMillis();

    private final MessageStore store;
    private final Clock clock;
    private final LiveConfig live;
    private final MessageCopier copier;
    private final RetryRules rules;
    private final TopicConfigs topics;
    private final LightTopics light;
    private final GroupConfigs groups;
    private final ConsumerGroups consumers;
    private final PopTopics all;
    private final BroadcastFeature broadcasts;
    private final BrokerStats stats;
    private final LogThrottle failures;
    private final LongAdder expired = new LongAdder();

    Redelivery(Core core, MessageCopier copier, PopTopics all, BroadcastFeature broadcasts) {
        this.broadcasts = broadcasts;
        this.store = core.host().store();
        this.clock = core.host().clock();
        this.live = core.host().live();
        this.copier = copier;
        this.rules = core.groups().retries();
        this.topics = core.topics().configs();
        this.light = core.topics().light();
        this.groups = core.groups().configs();
        this.consumers = core.groups().consumers();
        this.all = all;
        this.stats = core.stats().counters();
        this.failures = new LogThrottle(Duration.ofMinutes(1), core.host().clock());
    }

    /** Leases that have ended without an acknowledgement. */
    long expired() {
        return expired.sum();
    }

    /** The message of a lease, for {@link #sendOn}. */
    QueueRead read(PopQueue queue, Leased lease) {
        try {
            return store.queues()
                    .read(ReadRequest.one(queue.topic(), queue.queueId(), lease.offset()), true);
        } catch (RuntimeException e) { // the boundary of one message
            warn(queue.owner(), e.toString());
            return Later.after(CompletableFuture.failedFuture(e));
        }
    }

    /**
     * Whether the message has left its queue: it is copied, no longer stored, or another group's.
     *
     * @param isLeft see {@link Switchover#isLeft}
     */
    boolean sendOn(PopQueue queue, Leased lease, boolean isLeft, QueueRead read) {
        boolean hasLeft = copy(queue, lease, isLeft, read);
        expired.add(lease.hasExpired() ? 1 : 0);
        return hasLeft;
    }

    private boolean copy(PopQueue queue, Leased lease, boolean isLeft, QueueRead read) {
        if (!(read instanceof ReadResult.Found found)) {
            return read.isGone(lease.offset()); // else it comes again from its queue
        }
        try (found) {
            SourceRecord message = SourceRecord.of(found.slices().get(0));
            byte[] properties = message.encodedProperties();
            return queue.isForeign(properties, properties.length)
                    || sendOn(queue, message, lease, isLeft);
        } catch (RuntimeException e) { // the boundary of one message
            warn(queue.owner(), e.toString());
            return false;
        }
    }

    private boolean sendOn(PopQueue queue, SourceRecord message, Leased lease, boolean isLeft) {
        PopTopic popped = queue.owner();
        SubscriptionGroupConfig group = groups.findOrNull(ClientGroup.parentOf(popped.group()));
        // A topic that is closed may be on its way to another broker, with the offset but not with
        // later copies.
        if (group == null || light.find(popped.topic()).filter(TopicConfig::isReadable).isEmpty()) {
            return false;
        }
        long before = (long) message.reconsumeTimes() + (countsLapse(message, lease) ? 1 : 0);
        int attempts = (int) Math.min(Integer.MAX_VALUE, before + lease.attempts());
        int failures = (int) Math.min(Integer.MAX_VALUE, before + lease.failures());
        boolean isDead = lease.hasExpired() && isDead(group, lease, failures);
        if (ClientGroup.is(popped.group())) { // topics for each client would outlive it
            isDead &= failures > 1; // the first attempt may have ended at a dead gateway
            if (isDead) {
                broadcasts.noteDrop(popped.group(), message);
                broadcasts.drop(
                        popped.group(), popped.topic(), message.property(PropertyKeys.UNIQUE_KEY));
            }
            return isDead;
        }
        if (isDead) {
            return giveUp(popped, light.parentOf(popped.topic()), group, message, lease, attempts);
        }
        if (isLeft && popped.isOfPulledRetries()) {
            return passToPops(popped, group, message, lease, attempts);
        }
        if (lease.isInOrder() && !isLeft) {
            return false;
        }
        if (light.isLight(popped.topic())) {
            return false; // a retry topic for each light queue would cost what they save
        }
        return retry(popped, isLeft, queue.queueId(), message, lease, attempts);
    }

    /** Copies a retry from {@code %RETRY%group}. If no pop can get it here, it becomes a dead letter, or it would hold up the others. */
    private boolean passToPops(
            PopTopic from,
            SubscriptionGroupConfig group,
            SourceRecord message,
            Leased lease,
            int attempts) {
        String named = Returns.originTopic(message);
        String origin =
                consumes(from.group(), named) ? named : Namespaces.inThatOf(from.group(), named);
        if (!consumes(from.group(), origin) && PopRetries.poppedTopic(message).isPresent()) {
            return true; // of another group, whose retry topic has the same name
        }
        boolean canBePopped =
                consumes(from.group(), origin)
                        && !TopicName.isRetry(origin)
                        && GroupKind.of(group, origin) != GroupKind.LITE
                        && topics.find(origin)
                                .filter(it -> it.isReadable() || it.isWritable())
                                .isPresent()
                        && PoppedRecords.hasRoomForReceipt(
                                Returns.copy(message, origin, origin, 0).trimmed());
        if (!canBePopped) {
            return giveUp(from, origin, group, message, lease, attempts);
        }
        int level = Priority.parse(message.property(PropertyKeys.PRIORITY));
        return retry(all.findOrAdd(from.group(), origin), false, level, message, lease, attempts);
    }

    /** Both took the right to read the topic. The sender of a retry can name any other. */
    private boolean consumes(String group, String topic) {
        return all.offsets().queueIdBound(group, topic) > 0
                || consumers.find(group).subscriptionOrNull(topic) != null;
    }

    /** @param isPulled whether it goes to the retry topic that the group pulls */
    private boolean retry(
            PopTopic popped,
            boolean isPulled,
            int level,
            SourceRecord message,
            Leased lease,
            int attempts) {
        Optional<String> target =
                isPulled
                        ? Optional.ofNullable(groups.findOrNull(popped.group()))
                                .flatMap(it -> created(Returns.retryTopic(it)))
                        : retryTopic(popped);
        if (target.isEmpty()) {
            warn(popped, "the broker has too many topics, or the name would be too long");
            return false;
        }
        int queueId = isPulled ? 0 : Ranking.retryQueue(topics, popped, level, target.get());
        Copy copy =
                withPopTime(
                        Returns.copy(message, popped.topic(), target.get(), queueId)
                                .withReconsumeTimes(attempts)
                                .trimmed(),
                        lease);
        return (isPulled ? copy.fits() : PoppedRecords.hasRoomForReceipt(copy))
                && append(popped, copy, lease.hasExpired());
    }

    /**
     * The first lapse counts, so that the consumer can tell a repeat. Of the others one in each period does: a backlog
     * uses up no attempts, and a message that hangs every listener still ends as a dead letter.
     */
    private boolean countsLapse(SourceRecord message, Leased lease) {
        return lease.outcome() == Leased.Outcome.LAPSED
                && countsLapse(message.reconsumeTimes(), message.storeTimestamp(), clock.millis());
    }

    static boolean countsLapse(int attempts, long fromMillis, long toMillis) {
        return attempts == 0 || fromMillis / LAPSE_PERIOD_MILLIS < toMillis / LAPSE_PERIOD_MILLIS;
    }

    private boolean isDead(SubscriptionGroupConfig group, Leased lease, int failures) {
        return lease.grant().dropsExpired()
                ? failures > Math.max(PUSH_CONSUMER_RETRIES, group.retryMaxTimes())
                : rules.isDead(group, failures - 1, 0, -1);
    }

    private boolean giveUp(
            PopTopic popped,
            String origin,
            SubscriptionGroupConfig group,
            SourceRecord message,
            Leased lease,
            int attempts) {
        created(Returns.retryTopic(group)); // a redrive names it
        boolean isStored =
                created(Returns.deadLetterTopic(group))
                        .map(
                                topic ->
                                        Returns.deadLetter(message, origin, topic)
                                                .withReconsumeTimes(attempts))
                        .filter(letter -> append(popped, withPopTime(letter, lease), true))
                        .isPresent();
        if (isStored) {
            stats.gaveUp(popped.group(), popped.topic());
        }
        return isStored;
    }

    private static Copy withPopTime(Copy copy, Leased lease) {
        if (!lease.hasExpired() || !copy.source().property(PropertyKeys.FIRST_POP_TIME).isEmpty()) {
            return copy;
        }
        Copy marked =
                copy.with(PropertyKeys.FIRST_POP_TIME, Long.toString(lease.grant().popTime()));
        return marked.fits() ? marked : copy;
    }

    /**
     * The topic for the group's retries, which is created and marked as its own by an offset; empty if the broker can't
     * have it. Any thread that may block.
     */
    synchronized Optional<String> retryTopic(PopTopic popped) {
        boolean isV2 =
                Boolean.parseBoolean(live.values().text(PopKeys.ENABLE_RETRY_TOPIC_V2))
                        || !popped.ownsV1();
        PopQueue queue = popped.queue(isV2 ? TopicMark.RETRY_V2 : TopicMark.RETRY_V1, 0);
        Optional<String> created =
                created(TopicConfig.of(queue.topic(), 1, 1, QueuePermission.READ_WRITE));
        created.ifPresent(topic -> queue.ledger().startAt(store.minOffset(topic, 0)));
        created.flatMap(topics::find).ifPresent(topic -> Ranking.addLevels(topics, topic, popped));
        return created;
    }

    private Optional<String> created(TopicConfig topic) {
        String name = topic.topicName();
        if (topics.find(name).isEmpty()
                && topics.size() < AutoCreate.MAX_TOPICS
                && name.length() <= TopicName.MAX_RETRY_LENGTH) {
            topics.createIfAbsent(topic);
        }
        return topics.find(name).map(TopicConfig::topicName);
    }

    private boolean append(PopTopic popped, Copy copy, boolean isCounted) {
        AppendReceipt receipt = new AppendReceipt();
        copier.append(copy, receipt);
        if (!receipt.isStored()) {
            warn(popped, receipt.detail());
            return false;
        }
        stats.passedOn(popped.group(), copy.source().topic());
        if (isCounted) {
            stats.leaseExpired(popped.group(), popped.topic(), receipt.recordBytes());
        }
        return true;
    }

    private void warn(PopTopic popped, String why) {
        failures.warn(
                log,
                "a popped message can't be copied for its retry, and comes again from its queue group={} topic={} why={}",
                popped.group(),
                popped.topic(),
                why);
    }
}
