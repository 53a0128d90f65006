package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.List;
import java.util.Optional;

/**
 * Body of the reply to QUERY_CONSUME_QUEUE (321): consecutive entries from the requested index on.
 *
 * <p>Source: wire spec, requests-admin, "QUERY_CONSUME_QUEUE".
 *
 * @param subscription of the requested group, if it is online
 * @param filterNote why there is no subscription; may be empty
 */
@Wire.Default
public record ConsumeQueueEntries(
        @Wire.Name("minQueueIndex") long minOffset,
        @Wire.Name("maxQueueIndex") long maxOffset,
        @Wire.Name("queueData") List<Entry> entries,
        @Wire.Name("subscriptionData") Optional<SubscriptionData> subscription,
        @Wire.Name("filterData") @Wire.Sparse String filterNote)
        implements BoundBody {

    /** Maximum number of entries that a request may ask for. */
    public static final int MAX_ENTRIES = 10_000;

    public ConsumeQueueEntries {
        entries = List.copyOf(entries);
    }

    /**
     * One entry of a ConsumeQueue.
     *
     * @param matches whether the group's tag filter accepts it
     * @param note what is special about it; usually empty
     */
    public record Entry(
            @Wire.Name("physicOffset") long physicalOffset,
            @Wire.Name("physicSize") int recordBytes,
            @Wire.Default long tagsCode,
            @Wire.Name("eval") boolean matches,
            @Wire.Name("msg") @Wire.Sparse String note)
            implements BoundBody {}
}
