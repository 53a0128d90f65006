package io.apogeemq.admin.output.message;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.Messages;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.query.MessageState.Kind;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Follows a message to other brokers. Apache's orderly listener sends its dead letter like a new message, and so does any
 * consumer whose send-back has failed. Such a record lands on any broker, and the one with the original knows nothing of it.
 */
public final class RelatedRecords {
    private static final int MAX_OF_A_TOPIC = 64;

    /** A state that is not among these is still open, and says more than any of them. */
    private static final List<Kind> WEAKEST_FIRST =
            List.of(
                    Kind.DEAD_LETTER_MOVED,
                    Kind.DEAD_LETTER_REDRIVEN,
                    Kind.CONSUMED,
                    Kind.DEAD_LETTER_DISMISSED);

    private RelatedRecords() {}

    /** What it takes to follow a message. A list keeps no more of it. */
    public record Followed(
            String msgId, String topic, String addressedTopic, MessageProperties properties) {
        public static Followed of(MessageExt message) {
            return new Followed(
                    message.msgId(),
                    message.topic(),
                    message.addressedTopic(),
                    message.properties());
        }
    }

    /** Finds the related records on a broker, and asks for their states. */
    public static List<MessageState> statesOn(
            Messages messages, BrokerNode broker, Followed message) {
        return states(messages, broker, message, on(messages, broker, message));
    }

    /** The retries and dead letters of a message on one broker. If it is one itself: its original too. */
    public static List<LocatedMessage> on(Messages messages, BrokerNode broker, Followed message) {
        var everywhere = new KeySearch("", Optional.empty(), MAX_OF_A_TOPIC, 0, Long.MAX_VALUE);
        try {
            return messages
                    .findOn(broker, everywhere, message.msgId(), true)
                    .map(KeyMatches::messages)
                    .orElse(List.of())
                    .stream()
                    .filter(it -> groupOf(message).isPresent() || isOfGroup(it.message()))
                    .filter(it -> shareOrigin(message, Followed.of(it.message())))
                    .toList();
        } catch (NotFoundException e) {
            return List.of();
        }
    }

    /** Whether both were first sent to the same topic. */
    public static boolean shareOrigin(Followed one, Followed other) {
        return !Collections.disjoint(originsOf(one), originsOf(other));
    }

    /** Whether it is a retry or a dead letter. */
    public static boolean isOfGroup(MessageExt record) {
        return groupOf(Followed.of(record)).isPresent();
    }

    /** The states that a broker tells of those of its related records that decide about a message. */
    public static List<MessageState> states(
            Messages messages, BrokerNode broker, Followed message, List<LocatedMessage> related) {
        if (TopicName.isDeadLetter(message.topic())) {
            return List.of(); // each dead letter has a state of its own
        }
        Map<String, Long> newest = new TreeMap<>();
        for (LocatedMessage located : related) {
            groupOf(Followed.of(located.message()))
                    .filter(group -> groupOf(message).orElse(group).equals(group))
                    .ifPresent(
                            group ->
                                    newest.merge(
                                            group, located.message().physicalOffset(), Math::max));
        }
        return newest.values().stream()
                .flatMap(it -> messages.states(broker.address(), it).stream())
                .filter(it -> !it.group().isEmpty())
                .toList();
    }

    /** One state for each group. It compares no times, since the clocks of brokers differ. */
    public static List<MessageState> merge(List<MessageState> own, List<MessageState> elsewhere) {
        if (elsewhere.isEmpty()) {
            return own;
        }
        var stronger = BinaryOperator.maxBy(Comparator.comparingInt(RelatedRecords::weight));
        Map<String, MessageState> byGroup = new TreeMap<>();
        Stream.concat(own.stream(), elsewhere.stream())
                .filter(it -> it.kind() != Kind.IN_TOPIC)
                .forEach(it -> byGroup.merge(it.group(), it, stronger));
        return List.copyOf(byGroup.values());
    }

    private static int weight(MessageState state) {
        int place = WEAKEST_FIRST.indexOf(state.kind());
        return place >= 0
                ? place
                : WEAKEST_FIRST.size() + (state.kind() == Kind.DEAD_LETTER ? 1 : 0);
    }

    private static Optional<String> groupOf(Followed record) {
        return GroupName.ofRetryOrDeadLetterTopic(record.addressedTopic());
    }

    /** A consumer names the topic without the namespace of its group. */
    private static List<String> originsOf(Followed record) {
        String named = DeadLetterFilter.originTopic(record.properties());
        return groupOf(record)
                .map(group -> List.of(named, group.substring(0, group.indexOf('%') + 1) + named))
                .orElse(List.of(record.addressedTopic()));
    }
}
