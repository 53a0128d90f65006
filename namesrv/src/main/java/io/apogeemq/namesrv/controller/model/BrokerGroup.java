package io.apogeemq.namesrv.controller.model;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The brokers with one name, and which of them is the master.
 *
 * @param nextId id of the next new member; ids are never used twice
 * @param master {@link #NO_BROKER} while there is none; else a member of the in-sync set
 * @param epoch number of the master's term; 0 if there was never a master
 * @param reason of the last election
 * @param forcedEpoch the latest epoch whose election accepted a loss of confirmed messages; 0: none
 * @param inSync ids of the members that have every confirmed message
 * @param inSyncEpoch number of changes of the in-sync set
 */
public record BrokerGroup(
        String cluster,
        String name,
        SortedMap<Long, Member> members,
        long nextId,
        long master,
        int epoch,
        ElectionReason reason,
        int forcedEpoch,
        SortedSet<Long> inSync,
        int inSyncEpoch)
        implements JsonBody {

    /** Stands for an absent broker id. */
    public static final long NO_BROKER = -1;

    /** The first id that RocketMQ assigns. */
    public static final long FIRST_ID = 1;

    public BrokerGroup {
        requireNonNull(cluster, "cluster");
        requireNonNull(name, "name");
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        inSync = Collections.unmodifiableSortedSet(new TreeSet<>(inSync));
        if (master != NO_BROKER && !inSync.contains(master)) {
            throw new IllegalStateException(
                    "master " + master + " of group '" + name + "' is not in its in-sync set");
        }
    }

    static BrokerGroup empty(String cluster, String name) {
        return new BrokerGroup(
                cluster,
                name,
                Collections.emptySortedMap(),
                FIRST_ID,
                NO_BROKER,
                0,
                ElectionReason.UNKNOWN,
                0,
                Collections.emptySortedSet(),
                0);
    }

    public boolean hasMaster() {
        return master != NO_BROKER;
    }

    /** A broker whose store was replaced has two ids, and counts once. */
    public int brokerCount() {
        return (int) members.values().stream().map(Member::knownAddress).distinct().count();
    }

    /** The address of a member; empty if it is not one. */
    public String address(long id) {
        Member member = members.get(id);
        return member == null ? "" : member.address();
    }

    BrokerGroup withMember(long id, Member member) {
        SortedMap<Long, Member> changed = new TreeMap<>(members);
        changed.put(id, member);
        return new BrokerGroup(
                cluster,
                name,
                changed,
                Math.max(nextId, id + 1),
                master,
                epoch,
                reason,
                forcedEpoch,
                inSync,
                inSyncEpoch);
    }

    BrokerGroup withoutMembers(Collection<Long> ids) {
        SortedMap<Long, Member> left = new TreeMap<>(members);
        left.keySet().removeAll(ids);
        SortedSet<Long> leftInSync = new TreeSet<>(inSync);
        boolean isSetChanged = leftInSync.removeAll(ids);
        return new BrokerGroup(
                cluster,
                name,
                left,
                nextId,
                ids.contains(master) ? NO_BROKER : master,
                epoch,
                reason,
                forcedEpoch,
                leftInSync,
                isSetChanged ? inSyncEpoch + 1 : inSyncEpoch);
    }

    BrokerGroup withoutMaster() {
        return new BrokerGroup(
                cluster,
                name,
                members,
                nextId,
                NO_BROKER,
                epoch,
                reason,
                forcedEpoch,
                inSync,
                inSyncEpoch);
    }

    BrokerGroup withMaster(long id, int newEpoch, ElectionReason why, SortedSet<Long> newInSync) {
        return new BrokerGroup(
                cluster,
                name,
                members,
                nextId,
                id,
                newEpoch,
                why,
                why.acceptsLoss() ? newEpoch : forcedEpoch,
                newInSync,
                inSyncEpoch + 1);
    }

    BrokerGroup withInSync(SortedSet<Long> newInSync) {
        return new BrokerGroup(
                cluster,
                name,
                members,
                nextId,
                master,
                epoch,
                reason,
                forcedEpoch,
                newInSync,
                inSyncEpoch + 1);
    }

    public static BrokerGroup read(JsonObject in) {
        int epoch = in.requireInt("epoch");
        ElectionReason reason = ElectionReason.named(in.stringOr("electionReason", ""));
        return new BrokerGroup(
                in.requireString("cluster"),
                in.requireString("name"),
                new TreeMap<>(
                        in.requireObject("members")
                                .toMap(JsonValue::asLong, it -> it.asObject().as(Member.class))),
                in.requireLong("nextId"),
                in.requireLong("master"),
                epoch,
                reason,
                in.intOr("forcedEpoch", reason.latestForcedEpoch(epoch)),
                new TreeSet<>(in.arrayOrEmpty("inSync").toList(JsonValue::asLong)),
                in.requireInt("inSyncEpoch"));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("cluster", cluster)
                .memberUnlessEmpty("electionReason", reason.wireName())
                .member("epoch", epoch)
                .member("forcedEpoch", forcedEpoch)
                .integers("inSync", inSync)
                .member("inSyncEpoch", inSyncEpoch)
                .member("master", master)
                .name("members")
                .beginObject();
        for (Map.Entry<Long, Member> entry : members.entrySet()) {
            out.integerKey(entry.getKey()).value(entry.getValue());
        }
        out.endObject().member("name", name).member("nextId", nextId).endObject();
    }
}
