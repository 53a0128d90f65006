package io.apogeemq.broker.pull;

import io.apogeemq.broker.redelivery.PopRetries;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.PropertyFilter;
import io.apogeemq.store.read.ReadRequest;

/** Narrows the filter of a pull to the retries that its user may see: see {@link PopRetries}. */
record VisibleRetries(String topic, Rights rights, EntryFilter wanted) implements EntryFilter {
    /** Hot: the read of any other topic stays as it is. */
    static ReadRequest narrow(Pull pull) {
        ReadRequest read = pull.read();
        Rights rights = pull.reply().rights();
        return PopRetries.mayBeShared(read.topic(), rights)
                ? pull.with(
                                read.queueOffset(),
                                new VisibleRetries(read.topic(), rights, read.filter()))
                        .read()
                : read;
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
                PopRetries.poppedTopic(topic, properties, length)
                                .map(popped -> rights.mayUse(popped, Rights.SUB))
                                .orElse(true)
                        && others.accepts(properties, length);
    }
}
