package io.apogeemq.broker.lag.inspect;

import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.FilterTrial;
import io.apogeemq.remoting.protocol.inspect.GroupInspection.Stall;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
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
    private static final int BYTES_FOR_TAGS = 256 << 10;

    private final MessageReads store;
    private final FilterTable filters;

    FilterProbe(MessageReads store, FilterTable filters) {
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
        if (begin >= store.minOffset(topic, queueId)
                && begin < store.logMinOffset(topic, queueId)) {
            return true; // a probe does not wait for the archive, so it can't blame the filter
        }
        for (long offset = begin; offset < end; ) {
            ReadResult result = store.read(new ReadRequest(topic, queueId, offset, 1, 1, filter));
            if (result instanceof ReadResult.Found found) {
                found.close();
                return true;
            }
            offset =
                    result instanceof ReadResult.NoMatchUntil none
                            ? Math.max(offset + 1, none.nextOffset())
                            : end;
        }
        return false;
    }

    private List<String> tags(String topic, int[] queueIds) {
        SortedSet<String> tags = new TreeSet<>();
        for (int i = 0; i < Math.min(queueIds.length, MAX_TAGS); i++) {
            long begin = newest(topic, queueIds[i], MESSAGES_FOR_TAGS);
            var read =
                    new ReadRequest(
                            topic,
                            queueIds[i],
                            begin,
                            MESSAGES_FOR_TAGS,
                            BYTES_FOR_TAGS,
                            EntryFilter.ALL);
            if (store.read(read) instanceof ReadResult.Found found) {
                try (found) {
                    found.slices().stream()
                            .flatMap(slice -> RecordDecoder.decodeAll(slice.buffer()).stream())
                            .forEach(message -> message.tags().ifPresent(tags::add));
                }
            }
        }
        return tags.stream().limit(MAX_TAGS).toList();
    }
}
