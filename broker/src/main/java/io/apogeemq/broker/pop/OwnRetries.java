package io.apogeemq.broker.pop;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.PropertyFilter;
import java.nio.charset.StandardCharsets;

/**
 * Narrows a filter to the retries of a popped topic. Under the older name, their topic may also hold the retries of
 * another group: see {@link PopRetryTopics}.
 */
record OwnRetries(PopQueue queue, EntryFilter wanted) implements EntryFilter {
    private static final byte[] ORIGIN =
            PropertyKeys.RETRY_TOPIC.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DELAYED_FOR =
            PropertyKeys.REAL_TOPIC.getBytes(StandardCharsets.US_ASCII);

    static EntryFilter narrow(PopQueue queue, EntryFilter wanted) {
        return queue.mark() == TopicMark.RETRY_V1 ? new OwnRetries(queue, wanted) : wanted;
    }

    /** Whether a message comes from another topic, or was sent back by a group that pulls, which delays it. */
    static boolean isForeign(PopQueue queue, byte[] properties, int length) {
        if (queue.mark() != TopicMark.RETRY_V1) {
            return false;
        }
        String origin =
                PropertyScanner.text(properties, 0, length, ORIGIN); // RocketMQ's copies name none
        return (!origin.isEmpty() && !origin.equals(queue.owner().topic()))
                || PropertyScanner.text(properties, 0, length, DELAYED_FOR).equals(queue.topic());
    }

    @Override
    public boolean accepts(long tagsCode) {
        return wanted.accepts(tagsCode);
    }

    @Override
    public boolean readsProperties() {
        return true;
    }

    @Override
    public PropertyFilter propertyFilter() {
        PropertyFilter others = wanted.propertyFilter();
        return (properties, length) ->
                !isForeign(queue, properties, length) && others.accepts(properties, length);
    }
}
