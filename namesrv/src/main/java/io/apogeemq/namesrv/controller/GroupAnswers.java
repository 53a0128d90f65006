package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.remoting.protocol.controller.ElectMasterResponseBody;
import io.apogeemq.remoting.protocol.controller.Electability;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.StoreHistoryHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateSet;
import io.apogeemq.remoting.protocol.namesrv.BrokerMemberGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** A broker group in the forms of the protocol. */
final class GroupAnswers {
    private GroupAnswers() {}

    static MasterHeader master(BrokerGroup group) {
        return group.hasMaster()
                ? new MasterHeader(
                        group.master(),
                        group.address(group.master()),
                        group.epoch(),
                        group.inSyncEpoch(),
                        group.reason(),
                        group.forcedEpoch())
                : MasterHeader.NONE;
    }

    static SyncStateSet inSync(BrokerGroup group) {
        return new SyncStateSet(List.copyOf(group.inSync()), group.inSyncEpoch());
    }

    static ElectMasterResponseBody members(BrokerGroup group) {
        SortedMap<Long, String> addresses = new TreeMap<>();
        group.members().forEach((id, member) -> addresses.put(id, member.address()));
        return new ElectMasterResponseBody(
                new BrokerMemberGroup(group.cluster(), group.name(), addresses),
                List.copyOf(group.inSync()));
    }

    static StoreHistoryHeader history(BrokerGroup group, long id, Heartbeats heartbeats) {
        long generation =
                group.members().containsKey(id) ? group.members().get(id).generation() : 0;
        return heartbeats
                .latest(group.name(), id)
                .filter(it -> it.waitsForSyncStateSet())
                .map(
                        it ->
                                new StoreHistoryHeader(
                                        generation,
                                        it.broker().epoch(),
                                        it.broker().confirmOffset()))
                .orElse(new StoreHistoryHeader(generation, 0, 0));
    }

    /**
     * A running slave is shown as in sync only if it can lead, and is not merely eligible while the master
     * runs. Members of the set that are down stay listed, since an election may wait for them.
     */
    static SyncStateData.Group replicas(
            BrokerGroup group, Heartbeats heartbeats, String returnsTo) {
        Set<Long> eligible =
                heartbeats
                        .latest(group.name(), group.master())
                        .filter(it -> heartbeats.isAlive(group.name(), group.master()))
                        .map(it -> it.eligible())
                        .orElse(Set.of());
        List<SyncStateData.Replica> inSync = new ArrayList<>();
        List<SyncStateData.Replica> others = new ArrayList<>();
        for (long id : group.members().keySet()) {
            Electability electability = heartbeats.electability(group, id);
            boolean isAlive = electability != Electability.DOWN;
            boolean isHeldBack = isAlive && id != group.master() && electability.isRuledOut();
            boolean isInSync = group.inSync().contains(id) && !eligible.contains(id) && !isHeldBack;
            (isInSync ? inSync : others)
                    .add(
                            new SyncStateData.Replica(
                                    group.name(), id, group.address(id), isAlive, electability));
        }
        return new SyncStateData.Group(
                group.master(),
                group.address(group.master()),
                group.epoch(),
                group.reason(),
                group.inSyncEpoch(),
                inSync,
                others,
                returnsTo);
    }
}
