package io.apogeemq.broker.pop;

import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.PropertyFilter;

/**
 * Narrows a filter to the retries of a popped topic. Under the older name, their topic may also hold the retries of
 * another group: see {@link PopRetryTopics}.
 */
record OwnRetries(PopQueue queue, EntryFilter wanted) implements EntryFilter {
    static EntryFilter narrow(PopQueue queue, EntryFilter wanted) {
        return queue.mark() == TopicMark.RETRY_V1 ? new OwnRetries(queue, wanted) : wanted;
    }

    static boolean isForeign(PopQueue queue, byte[] properties, int length) {
        return queue.mark() == TopicMark.RETRY_V1
                && PopRetries.isForeign(queue.topic(), queue.owner().topic(), properties, length);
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
