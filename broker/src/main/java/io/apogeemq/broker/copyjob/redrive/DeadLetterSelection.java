package io.apogeemq.broker.copyjob.redrive;

import io.apogeemq.broker.copier.Selection;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.RecordScanner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;

/** What a redrive copies: the dead letters that its filter selects, as if they had never failed. */
public final class DeadLetterSelection implements Selection {
    private static final byte[] FROM =
            PropertyKeys.REDRIVEN_FROM.getBytes(StandardCharsets.US_ASCII);

    private static final byte[] MESSAGE_ID =
            PropertyKeys.REDRIVEN_MESSAGE_ID.getBytes(StandardCharsets.US_ASCII);

    private static final List<String> REMOVED = PropertyKeys.Trait.NOT_REDRIVEN.names();

    private final RedriveOrder order;
    private final String deadLetters;
    private final MessageStore store;
    private final RedriveTargets targets;

    public DeadLetterSelection(RedriveOrder order, MessageStore store, RedriveTargets targets) {
        this.order = order;
        this.deadLetters = GroupName.deadLetterTopic(order.group());
        this.store = store;
        this.targets = targets;
    }

    @Override
    public Choice choose(SourceRecord letter, long queueOffset) {
        if (!isSelected(letter)) {
            return NoCopy.NOT_SELECTED;
        }
        String target = target(letter);
        if (order.fetches() && target.equals(GroupName.retryTopic(order.group()))) {
            return NoCopy.NOT_SELECTED; // its own broker has sent it
        }
        String problem = targets.problem(target);
        if (problem.isEmpty() && order.target().isEmpty()) {
            problem =
                    targets.doubt(order.group(), DeadLetterFilter.originTopic(letter.properties()));
        }
        if (problem.isEmpty()
                && target.equals(GroupName.retryTopic(order.group()))
                && wasPopped(letter)) {
            problem = targets.problemOfPopped(order.group(), origin(letter));
        }
        if (!problem.isEmpty()) {
            return new Impossible(problem);
        }
        return order.dryRun() ? NoCopy.ONLY_COUNTED : new Copied(copy(letter, target));
    }

    /** The copies of earlier releases name the physical offset of their dead letter. */
    @Override
    public OptionalLong sourceOfUnmarked(RecordScanner copy) {
        return !order.fetches() && isRedriven(copy)
                ? SourceRecord.read(store, copy.sourceOffset(), SourceRecord::queueOffset)
                        .map(OptionalLong::of)
                        .orElseGet(OptionalLong::empty)
                : OptionalLong.empty();
    }

    private boolean isRedriven(RecordScanner copy) {
        if (copy.propertiesBytes()
                > MessageProperties.MAX_BYTES / 2) { // it may have had no room to say so
            return SourceRecord.read(store, copy.sourceOffset(), SourceRecord::topic)
                            .orElse("")
                            .equals(deadLetters)
                    && SourceRecord.read(store, copy.physicalOffset(), SourceRecord::reconsumeTimes)
                                    .orElse(-1)
                            == 0;
        }
        return copy.property(FROM).equals(deadLetters)
                && copy.property(MESSAGE_ID)
                        .endsWith(String.format("%016X", copy.sourceOffset())); // else its retry
    }

    private boolean isSelected(SourceRecord letter) {
        return order.filter()
                .matches(letter.properties(), letter.offsetId(), letter.storeTimestamp());
    }

    private String target(SourceRecord letter) {
        if (!order.dryRun() && order.target().equals(GroupName.retryTopic(order.group()))) {
            return targets.retryTopic(order.group(), origin(letter), wasPopped(letter));
        }
        return order.target().isEmpty() ? origin(letter) : order.target();
    }

    private static boolean wasPopped(SourceRecord letter) {
        return !letter.property(PropertyKeys.FIRST_POP_TIME).isEmpty();
    }

    /** A dead letter that had no room for the name of its topic is a copy of a message there. */
    private String origin(SourceRecord letter) {
        String named = DeadLetterFilter.originTopic(letter.properties());
        return named.isEmpty() && letter.isCopy()
                ? SourceRecord.read(store, letter.sourceOffset(), SourceRecord::topic).orElse("")
                : targets.originalTopic(order.group(), named);
    }

    /** A copy that can go through all retries again. */
    private Copy copy(SourceRecord letter, String target) {

        Copy copy = Copy.of(letter, target, targets.queue(target, letter));
        for (String name : REMOVED) {
            copy = copy.without(name);
        }
        String origin = TopicName.isRetry(target) ? origin(letter) : "";
        if (!origin.isEmpty()) {
            copy = copy.with(PropertyKeys.RETRY_TOPIC, origin); // the topic that consumers see
        }
        return copy.with(PropertyKeys.REDRIVEN_FROM, deadLetters)
                .with(PropertyKeys.REDRIVEN_MESSAGE_ID, letter.offsetId())
                .trimmedFully()
                .withReconsumeTimes(0);
    }
}
