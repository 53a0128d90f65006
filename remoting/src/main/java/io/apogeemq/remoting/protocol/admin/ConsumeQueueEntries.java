package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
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
public record ConsumeQueueEntries(
        long minOffset,
        long maxOffset,
        List<Entry> entries,
        Optional<SubscriptionData> subscription,
        String filterNote)
        implements JsonBody {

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
            long physicalOffset, int recordBytes, long tagsCode, boolean matches, String note)
            implements JsonBody {

        public static Entry read(JsonObject in) {
            return new Entry(
                    in.requireLong("physicOffset"),
                    in.requireInt("physicSize"),
                    in.longOr("tagsCode", 0),
                    in.booleanOr("eval", false),
                    in.stringOr("msg", ""));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("eval", matches)
                    .memberUnlessEmpty("msg", note)
                    .member("physicOffset", physicalOffset)
                    .member("physicSize", recordBytes)
                    .member("tagsCode", tagsCode)
                    .endObject();
        }
    }

    public static ConsumeQueueEntries fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new ConsumeQueueEntries(
                in.longOr("minQueueIndex", 0),
                in.longOr("maxQueueIndex", 0),
                in.arrayOrEmpty("queueData").toObjects(Entry::read),
                in.optional("subscriptionData", SubscriptionData::read),
                in.stringOr("filterData", ""));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .memberUnlessEmpty("filterData", filterNote)
                .member("maxQueueIndex", maxOffset)
                .member("minQueueIndex", minOffset)
                .objects("queueData", entries);
        subscription.ifPresent(data -> out.member("subscriptionData", data));
        out.endObject();
    }
}
