package io.apogeemq.broker.subscription;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.Returns;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.topic.AutoCreate;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.append.AppendReceipt;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a message that was set aside to its group's retries or dead letters. No attempt is counted, since no
 * listener has seen it.
 *
 * <p>Threads: that of the {@link Settler}; may wait for the disk.
 */
final class AsideCopies {

    private static final Logger log = LoggerFactory.getLogger(AsideCopies.class);

    /** A pop adds its receipt to the properties of a retry. */
    private static final int MAX_PROPERTY_BYTES = MessageProperties.MAX_BYTES - 256;

    private final Core core;
    private final TopicConfigs topics;
    private final MessageCopier copier;
    private final SubscriptionFeature.PopRetryTopic popRetries;
    private final LogThrottle warnings;
    private final LogThrottle skips;

    AsideCopies(Core core, MessageCopier copier, SubscriptionFeature.PopRetryTopic popRetries) {
        this.core = core;
        this.topics = core.topics().configs();
        this.copier = copier;
        this.popRetries = popRetries;
        this.skips = new LogThrottle(Duration.ofMinutes(1), core.host().clock());
        this.warnings = new LogThrottle(Duration.ofMinutes(1), core.host().clock());
    }

    /** A message that the group can't get as a retry becomes a dead letter. False if nothing was stored. */
    boolean retry(Pile pile, SourceRecord message) {
        return retryTopic(pile)
                .map(
                        topic ->
                                Returns.copy(message, pile.originOf(message), topic, pile.queueId())
                                        .trimmed())
                .filter(copy -> copy.properties().length <= MAX_PROPERTY_BYTES)
                .map(this::append)
                .orElseGet(() -> giveUp(pile, message));
    }

    private Optional<String> retryTopic(Pile pile) {
        String pulled = GroupName.retryTopic(pile.group());
        Optional<String> popped =
                pile.isOfRetries()
                        ? Optional.empty()
                        : popRetries.of(
                                pile.group(), pile.topic(), pile.kind() == Pile.Kind.POPPED);
        if (popped.isPresent()) {
            return popped.filter(TopicName::isRetry);
        }
        boolean isRead =
                pile.isOfRetries()
                        || core.groups().consumers().find(pile.group()).subscriptionOrNull(pulled)
                                != null;
        return isRead && exists(pulled) ? Optional.of(pulled) : Optional.empty();
    }

    /** False if nothing was stored. */
    boolean giveUp(Pile pile, SourceRecord message) {
        String letters = GroupName.deadLetterTopic(pile.group());
        String origin = core.topics().light().parentOf(pile.originOf(message));
        Copy letter = Returns.deadLetter(message, origin, letters);
        Copy explained = letter.with(PropertyKeys.DLQ_MEMBERS_DIFFER, "true");
        if (!exists(letters) || !append(explained.fits() ? explained : letter)) {
            return false;
        }
        core.stats().counters().gaveUp(pile.group(), origin);
        warnings.warn(
                log,
                "a message has become a dead letter because the members of its group have different subscriptions;"
                        + " give all the same, then redrive it group={} topic={}",
                pile.group(),
                origin);
        return true;
    }

    /** Reports a message that the group no longer subscribes to. */
    void skip(Pile pile) {
        long suppressed = skips.pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.info(
                    "skipping a message that only former members subscribed to group={} topic={} suppressed={}",
                    pile.group(),
                    pile.topic(),
                    suppressed);
        }
    }

    /** Creates it if the broker has room. */
    private boolean exists(String topic) {
        if (topics.find(topic).isEmpty() && topics.size() < AutoCreate.MAX_TOPICS) {
            topics.createIfAbsent(TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE));
        }
        return topics.find(topic).isPresent();
    }

    private boolean append(Copy copy) {
        var receipt = new AppendReceipt();
        copier.append(copy.withReconsumeTimes(copy.source().reconsumeTimes()), receipt);
        return receipt.isStored();
    }
}
