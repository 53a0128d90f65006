package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.protocol.register.BrokerHeartbeatRequestHeader;
import java.math.BigInteger;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Header of BROKER_HEARTBEAT (904) to a controller. RocketMQ's brokers send it one-way and without the
 * additional fields. The reply to others has a {@link MasterHeader}, which renews the lease of the
 * master that it names.
 *
 * @param condition whether the broker can lead
 * @param waitsForSyncStateSet as master, the broker acknowledges only what every in-sync member has
 * @param room on its disks
 * @param eligible of a master: ids of members that do not follow it, but stay electable
 * @param isPreferred the setting {@code preferredMaster}
 * @param yields as master of its log's epoch, it has stopped taking messages so that the preferred
 *     member can lead
 * @param origin of a node's broker: where the first epoch of its log begins
 * @param slow of a master: ids of members that are out of sync because they keep being late
 * @param suspected of a master: ids of members that were often late just now, which alone proves nothing
 * @param stallMillis for so long, a write that a send waits for has made no progress
 * @param minCopies the setting {@code minInSyncReplicas}; 0 if this broker takes no part in disputes
 * @param disputedEpoch the master of this epoch lacks what this broker knows to be confirmed; 0: no dispute
 */
public record ControllerHeartbeatRequestHeader(
        BrokerHeartbeatRequestHeader broker,
        Condition condition,
        boolean waitsForSyncStateSet,
        Room room,
        Set<Long> eligible,
        boolean isPreferred,
        boolean yields,
        Standing standing,
        long origin,
        Set<Long> slow,
        Set<Long> suspected,
        long stallMillis,
        FlushTimes flushes,
        int minCopies,
        int disputedEpoch)
        implements CommandHeader {

    private static final Pattern ID = Pattern.compile("-?[0-9]{1,19}");
    private static final int MAX_IDS = 16; // members of a group

    /** Whether a broker can lead its group. */
    public enum Condition {
        READY,
        /** The end of its log was lost in a power cut and is fetched from the others. */
        RECOVERING,
        /** It stops, or its disk has failed: another broker should lead. */
        LEAVING,
        /** Its store is an older copy of the one that had its id, and has not caught up. */
        OUTDATED
    }

    /** Whether a broker has the disk space to lead. */
    public enum Room {
        AMPLE,
        /** Near the limit, or not known. */
        TIGHT,
        /** As master it would delete unexpired files or refuse messages. */
        SHORT,
        /** Short for a while, on a shared disk whose oldest file may be up to a master elsewhere. Also a broker without the key of passwords. */
        STUCK
    }

    /** How far the broker of a node has come since it was started. */
    public enum Standing {
        /** It runs on no node. */
        ELSEWHERE,
        STARTING,
        /** It starts with a store from a backup. */
        RESTORED,
        /** It has led, or has caught up with a master. */
        SERVED
    }

    public ControllerHeartbeatRequestHeader {
        Objects.requireNonNull(broker, "broker");
        Objects.requireNonNull(condition, "condition");
        Objects.requireNonNull(room, "room");
        eligible = Set.copyOf(eligible);
        slow = Set.copyOf(slow);
        suspected = Set.copyOf(suspected);
        origin = standing == Standing.ELSEWHERE ? 0 : origin; // only a node's broker sends one
    }

    public static ControllerHeartbeatRequestHeader read(HeaderFields in) {
        return new ControllerHeartbeatRequestHeader(
                in.as(BrokerHeartbeatRequestHeader.class),
                condition(in.stringOr("condition", "")),
                in.booleanOr("waitsForSyncStateSet", false),
                room(in.stringOr("room", "")),
                ids(in.stringOr("eligible", "")),
                in.booleanOr("preferred", false),
                in.booleanOr("yields", false),
                WireEnum.constantOr(in.stringOr("standing", ""), Standing.ELSEWHERE),
                in.longOr("origin", 0),
                ids(in.stringOr("slow", "")),
                ids(in.stringOr("suspected", "")),
                in.longOr("stallMillis", 0),
                new FlushTimes(in.longOr("fastestFlush", 0), in.longOr("lastFlush", 0)),
                in.intOr("minCopies", 0),
                in.intOr("disputedEpoch", 0));
    }

    private static Room room(String name) {
        return WireEnum.constantOr(name, Room.TIGHT);
    }

    static Set<Long> ids(String separated) {
        if (separated.isEmpty()) {
            return Set.of();
        }
        return ID.matcher(separated)
                .results()
                .limit(MAX_IDS)
                .map(it -> new BigInteger(it.group()).longValue())
                .collect(Collectors.toSet());
    }

    /** A condition that only newer brokers know is no reason to let them lead. */
    private static Condition condition(String name) {
        if (name.isEmpty()) {
            return Condition.READY;
        }
        return WireEnum.constantOr(name, Condition.RECOVERING);
    }

    @Override
    public void write(HeaderWriter out) {
        broker.write(out);
        out.put("condition", condition == Condition.READY ? null : condition.name());
        out.put("waitsForSyncStateSet", waitsForSyncStateSet);
        out.put("room", room == Room.TIGHT ? null : room.name());
        putIds(out, "eligible", eligible);
        out.put("preferred", isPreferred ? "true" : null);
        out.put("yields", yields ? "true" : null);
        putIds(out, "slow", slow);
        putIds(out, "suspected", suspected);
        if (stallMillis != 0) {
            out.put("stallMillis", stallMillis);
        }
        if (flushes.lastMillis() != 0) {
            out.put("fastestFlush", flushes.fastestMillis());
            out.put("lastFlush", flushes.lastMillis());
        }
        if (minCopies != 0) {
            out.put("minCopies", minCopies);
        }
        if (disputedEpoch != 0) {
            out.put("disputedEpoch", disputedEpoch);
        }
        if (standing != Standing.ELSEWHERE) {
            out.put("standing", standing.name());
            out.put("origin", origin);
        }
    }

    static void putIds(HeaderWriter out, String name, Set<Long> ids) {
        if (!ids.isEmpty()) {
            out.put(
                    name,
                    ids.stream().sorted().map(String::valueOf).collect(Collectors.joining(";")));
        }
    }
}
