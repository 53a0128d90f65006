package io.apogeemq.broker.lag.inspect;

import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.FilterTrial;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.Stall;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.QueueCursor.Step;
import io.apogeemq.store.read.EntryFilter;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Tries a group's filter on the newest messages of a topic, so that pulls need not count what they
 * skip. Threads: any that may block on the disk.
 */
final class FilterProbe {
    private static final int MAX_TAGS = 8;
    private static final int MESSAGES_FOR_TAGS = 32;

    private final MessageStore store;
    private final FilterTable filters;

    FilterProbe(MessageStore store, FilterTable filters) {
        this.store = store;
        this.filters = filters;
    }

    /** @param messages about so many are tried, and at least one of each queue */
    FilterTrial trial(TopicConfig topic, SubscriptionData subscription, int messages) {
        EntryFilter filter = filterOf(subscription);
        if (filter == EntryFilter.ALL) {
            return FilterTrial.NONE;
        }
        String name = topic.topicName();
        int[] queueIds =
                IntStream.range(0, topic.readQueueNums())
                        .filter(id -> store.logMinOffset(name, id) < store.maxOffset(name, id))
                        .toArray();
        long skipped = 0;
        for (int queueId : queueIds) {
            long end = store.maxOffset(name, queueId);
            long begin = newest(name, queueId, Math.max(1, messages / queueIds.length));
            if (hasMatch(name, queueId, begin, end, filter)) {
                return new FilterTrial(true, skipped, List.of());
            }
            skipped += Math.max(0, end - begin);
        }
        return new FilterTrial(false, skipped, tags(name, queueIds));
    }

    /** Tries so many of the oldest waiting messages, and as many of the newest. */
    Stall trial(Stall stall, SubscriptionData subscription, int messages) {
        EntryFilter filter = filterOf(subscription);
        if (filter == EntryFilter.ALL) {
            return stall;
        }
        String topic = subscription.topic();
        int queueId = stall.queueId();
        long end = store.maxOffset(topic, queueId);
        long oldest = Math.min(end, stall.queueOffset() + messages);
        boolean hasMatch =
                hasMatch(topic, queueId, stall.queueOffset(), oldest, filter)
                        || hasMatch(topic, queueId, Math.max(oldest, end - messages), end, filter);
        return new Stall(queueId, stall.queueOffset(), stall.millis(), !hasMatch);
    }

    private EntryFilter filterOf(SubscriptionData subscription) {
        try {
            return filters.filter(subscription);
        } catch (RequestRefused e) {
            return tagsCode -> false; // its pulls are refused, so it gets nothing
        }
    }

    private long newest(String topic, int queueId, int messages) {
        return Math.max(
                store.logMinOffset(topic, queueId), store.maxOffset(topic, queueId) - messages);
    }

    private boolean hasMatch(String topic, int queueId, long begin, long end, EntryFilter filter) {
        QueueCursor cursor = store.queues().cursor(topic, queueId, begin);
        while (cursor.offset() < end) {
            Step step = cursor.peek(1, filter, found -> {});
            if (step != Step.FILTERED && step != Step.LOST) {
                return step != Step.END; // what can't be read now may be wanted
            }
        }
        return false;
    }

    private List<String> tags(String topic, int[] queueIds) {
        SortedSet<String> tags = new TreeSet<>();
        for (int i = 0; i < Math.min(queueIds.length, MAX_TAGS); i++) {
            long begin = newest(topic, queueIds[i], MESSAGES_FOR_TAGS);
            store.queues()
                    .cursor(topic, queueIds[i], begin)
                    .peek(
                            MESSAGES_FOR_TAGS,
                            EntryFilter.ALL,
                            found ->
                                    SourceRecord.allOf(found)
                                            .forEach(
                                                    it ->
                                                            tags.add(
                                                                    it.property(
                                                                            PropertyKeys.TAGS))));
        }
        tags.remove("");
        return tags.stream().limit(MAX_TAGS).toList();
    }
}
