package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;

/**
 * What a live member said last about its log.
 *
 * @param epoch latest epoch in its log; below 1 if it has none
 * @param priority the lower one is elected if the logs are equal
 * @param waitsForInSyncSet as master it acknowledges only what the whole in-sync set has. RocketMQ's
 *     brokers don't by default
 */
public record LiveMember(
        long id,
        int epoch,
        long maxOffset,
        int priority,
        Condition condition,
        boolean waitsForInSyncSet)
        implements JsonBody {

    /** Whether a member can lead. */
    public enum Condition {
        READY,
        /** It lost the end of its log in a power cut and fetches it from the others. */
        RECOVERING,
        /** It will stop, or its disk has failed. */
        LEAVING
    }

    public LiveMember {
        requireNonNull(condition, "condition");
    }

    public LiveMember with(Condition other) {
        return new LiveMember(id, epoch, maxOffset, priority, other, waitsForInSyncSet);
    }

    static LiveMember read(JsonObject in) {
        return new LiveMember(
                in.requireLong("id"),
                in.requireInt("epoch"),
                in.requireLong("maxOffset"),
                in.requireInt("priority"),
                Condition.valueOf(in.requireString("condition")),
                in.booleanOr("waitsForInSyncSet", false));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("condition", condition.name())
                .member("epoch", epoch)
                .member("id", id)
                .member("maxOffset", maxOffset)
                .member("priority", priority)
                .member("waitsForInSyncSet", waitsForInSyncSet)
                .endObject();
    }
}
