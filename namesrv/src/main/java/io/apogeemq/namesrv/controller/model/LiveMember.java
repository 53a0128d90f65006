package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.BoundBody;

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
        implements BoundBody {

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
}
