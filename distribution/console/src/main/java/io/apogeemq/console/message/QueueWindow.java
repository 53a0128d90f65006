package io.apogeemq.console.message;

import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.console.frame.Ui;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One queue of a topic, up to and including an offset. */
record QueueWindow(String brokerName, int queueId, long lastOffset)
        implements Predicate<LocatedMessage> {
    private static final Pattern QUEUE = Pattern.compile("(\\S+?)\\s*/\\s*(\\d{1,9})");

    /** Empty if both texts are. */
    static Optional<QueueWindow> parse(Ui ui, String queue, String offset) {
        if (queue.isBlank() && offset.isBlank()) {
            return Optional.empty();
        }
        Matcher parts = QUEUE.matcher(queue.strip());
        String digits = offset.strip().replace(",", ""); // as the pages show it
        if (!parts.matches() || !digits.matches("\\d{0,18}")) {
            throw new HttpError(400, ui.t("message.queue.invalid"));
        }
        return Optional.of(
                new QueueWindow(
                        parts.group(1),
                        Integer.parseInt(parts.group(2)),
                        digits.isEmpty() ? Long.MAX_VALUE - 1 : Long.parseLong(digits)));
    }

    @Override
    public boolean test(LocatedMessage located) {
        return located.brokerName().equals(brokerName)
                && located.message().queueId() == queueId
                && located.message().queueOffset() <= lastOffset;
    }

    /** So that a scan reads nothing else. */
    QueueRanges clip(String topic, QueueRanges all) {
        var queue = new MessageQueue(topic, brokerName, queueId);
        TopicOffset range = all.byQueue().get(queue);
        if (range == null && all.problems().isEmpty()) {
            throw new HttpError(
                    400,
                    "topic '%s' has no readable queue %s/%d".formatted(topic, brokerName, queueId));
        }
        SortedMap<MessageQueue, TopicOffset> one = new TreeMap<>();
        if (range != null) {
            one.put(
                    queue,
                    new TopicOffset(
                            range.minOffset(),
                            Math.min(range.maxOffset(), lastOffset + 1),
                            range.lastUpdateTimestamp()));
        }
        return new QueueRanges(one, all.problems());
    }
}
