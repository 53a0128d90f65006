package io.apogeemq.broker.lag;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.TagMatches;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Counts the messages of a backlog that a group's tags want, by the hashes in the queue. The filter of
 * a stopped group is the last one that was seen since the broker's start. An SQL92 condition needs the
 * records, so it is not tried here. Keeps one filter for each group and topic that has offsets, and two
 * {@link TagCount}s for each of their queues.
 *
 * <p>Threads: any that may block on the disk.
 */
final class WantedMessages {
    /** Limits the entries that one scrape or request reads. Confined to its thread. */
    static final class Budget {
        private static final long PER_QUEUE = 20_000; // as RocketMQ's maxConsumeQueueScan
        private static final long PER_QUEUE_WHEN_SPENT = 200; // 4 KB

        private long left = 2_000_000; // 40 MB

        /** How many of the wanted entries may be read. */
        long take(long entries) {
            long granted = Math.min(entries, left > 0 ? PER_QUEUE : PER_QUEUE_WHEN_SPENT);
            left -= granted;
            return granted;
        }
    }

    /** Counts from one offset to another for one group and topic. */
    interface Counter {
        Counter ALL = new Everything(false);

        boolean isFiltered();

        TagMatches inFlight(int queueId, long from, long to);

        TagMatches ready(int queueId, long from, long to);
    }

    private record Everything(boolean isFiltered) implements Counter {
        @Override
        public TagMatches inFlight(int queueId, long from, long to) {
            return ready(queueId, from, to);
        }

        @Override
        public TagMatches ready(int queueId, long from, long to) {
            return new TagMatches(to - from, from);
        }
    }

    /** A filter, and its counts by queue id. */
    private record Known(
            String type,
            String expression,
            Map<Integer, TagCount> inFlight,
            Map<Integer, TagCount> ready) {}

    private final MessageStore store;
    private final ConsumerGroups consumers;
    private final FilterTable filters;
    private final Map<Row, Known> known = new ConcurrentHashMap<>();

    WantedMessages(Core core) {
        this.store = core.host().store();
        this.consumers = core.groups().consumers();
        this.filters = core.groups().filters();
    }

    /** Notes the filter that the members have now, if there are any. */
    void remember(String group, String topic) {
        SubscriptionData now = consumers.find(group).widestOrNull(topic);
        if (now == null) {
            return;
        }
        String type = now.expressionType();
        String expression = now.subString();
        Row row = new Row(group, topic);
        Known before = known.get(row);
        if (now.classFilterMode()
                || expression.isBlank()
                || expression.equals(SubscriptionData.ALL)) {
            known.remove(row);
        } else if (before == null
                || !before.type.equals(type)
                || !before.expression.equals(expression)) {
            known.put(
                    row,
                    new Known(
                            type,
                            expression,
                            new ConcurrentHashMap<>(),
                            new ConcurrentHashMap<>()));
        }
    }

    /** Forgets all but these groups and topics. */
    void retain(BiPredicate<String, String> isPresent) {
        known.keySet().removeIf(row -> !isPresent.test(row.group(), row.topic()));
    }

    Counter counter(String group, String topic, Budget budget) {
        remember(group, topic);
        Known filter = known.get(new Row(group, topic));
        if (filter == null) {
            return Counter.ALL;
        }
        if (filter.type.equals(SubscriptionData.SQL92)) {
            return new Everything(true);
        }
        try {
            return new ByTags(
                    topic, filter, filters.filter(filter.type, filter.expression), budget);
        } catch (RequestRefused e) {
            return new Everything(true); // its pulls are refused, so all messages wait
        }
    }

    private final class ByTags implements Counter {
        private final String topic;
        private final Known counts;
        private final EntryFilter tags;
        private final Budget budget;

        ByTags(String topic, Known counts, EntryFilter tags, Budget budget) {
            this.topic = topic;
            this.counts = counts;
            this.tags = tags;
            this.budget = budget;
        }

        @Override
        public boolean isFiltered() {
            return true;
        }

        @Override
        public TagMatches inFlight(int queueId, long from, long to) {
            return count(counts.inFlight, queueId, from, to);
        }

        @Override
        public TagMatches ready(int queueId, long from, long to) {
            return count(counts.ready, queueId, from, to);
        }

        private TagMatches count(Map<Integer, TagCount> kept, int queueId, long from, long to) {
            if (from >= to) {
                kept.remove(queueId);
                return new TagMatches(0, to);
            }
            TagCount count = kept.getOrDefault(queueId, TagCount.NONE).within(from, to);
            long end = count.to() + budget.take(to - count.to());
            if (end > count.to()) {
                count = count.plus(store.countByTag(topic, queueId, count.to(), end, tags), end);
            }
            kept.put(queueId, count);
            return count.estimateUpTo(to);
        }
    }
}
