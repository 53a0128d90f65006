package io.apogeemq.console.message;

import io.apogeemq.admin.output.message.RelatedRecords.Followed;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.frame.Link;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import java.util.List;
import java.util.Optional;

/**
 * A message in a list. It does not hold the body, so a list of large messages stays small. Keys and
 * preview are absent where the console shows no content.
 */
public record MessageRow(
        String topic,
        @Doc("Assigned by the producer; retries and dead letters keep it") String msgId,
        @Doc("Names this stored copy") String offsetMsgId,
        String brokerName,
        int queueId,
        long queueOffset,
        long storeTimestamp,
        String tag,
        @Doc("Separated by blanks") Optional<String> keys,
        int reconsumeTimes,
        @Doc("As stored") int bodyBytes,
        @Doc("The beginning of the body") Optional<String> preview,
        @Doc("The topic that it was sent to, while it waits in an internal one")
                String addressedTopic,
        @Doc(
                        "Its own state, or one for each group in which it has failed; only where it was found by id or key")
                List<MessageState> states,
        @PageOnly MessageProperties properties) {

    public static MessageRow of(LocatedMessage located, boolean withContent) {
        MessageExt message = located.message();
        return new MessageRow(
                message.topic(),
                message.msgId(),
                message.offsetMsgId(),
                located.brokerName(),
                message.queueId(),
                message.queueOffset(),
                message.storeTimestamp(),
                message.tags().orElse(""),
                message.property(PropertyKeys.KEYS).filter(keys -> withContent),
                message.reconsumeTimes(),
                message.body().length,
                withContent ? Optional.of(BodyView.preview(message)) : Optional.empty(),
                message.addressedTopic(),
                List.of(),
                message.properties());
    }

    MessageRow with(List<MessageState> known) {
        return new MessageRow(
                topic,
                msgId,
                offsetMsgId,
                brokerName,
                queueId,
                queueOffset,
                storeTimestamp,
                tag,
                keys,
                reconsumeTimes,
                bodyBytes,
                preview,
                addressedTopic,
                known,
                properties);
    }

    Followed followed() {
        return new Followed(msgId, topic, addressedTopic, properties);
    }

    /** Whether it lies in a topic for delayed messages or transactions. */
    public boolean isParked() {
        return !topic.equals(addressedTopic);
    }

    /** The group of a retry or a dead letter; empty for any other message. */
    public String group() {
        String named = GroupName.ofRetryOrDeadLetterTopic(addressedTopic).orElse("");
        String suffix = '_' + properties.getOr(PropertyKeys.RETRY_TOPIC, "");
        boolean isPopRetry =
                topic.equals(GroupName.retryTopic(named))
                        && named.endsWith(suffix)
                        && properties.has(PropertyKeys.FIRST_POP_TIME);
        return isPopRetry ? named.substring(0, named.length() - suffix.length()) : named;
    }

    /** What recalls this message, if it waits for a timer. */
    public Optional<String> recallHandle() {
        return states.stream()
                .filter(it -> it.kind() == MessageState.Kind.WAITING)
                .filter(it -> topic.equals(TopicName.TIMER_WHEEL))
                .map(
                        it ->
                                RecallHandle.ofTimer(
                                                addressedTopic, brokerName, it.dueMillis(), msgId)
                                        .text())
                .findAny();
    }

    /** The page of this copy. */
    public String url() {
        return Link.to("messages", offsetMsgId).url();
    }
}
