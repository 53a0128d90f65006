package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.remoting.protocol.controller.ElectMasterResponseBody;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateSet;
import io.apogeemq.remoting.protocol.namesrv.BrokerMemberGroup;
import java.util.ArrayList;
import java.util.List;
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

    static SyncStateData.Group replicas(BrokerGroup group, Heartbeats heartbeats) {
        List<SyncStateData.Replica> inSync = new ArrayList<>();
        List<SyncStateData.Replica> others = new ArrayList<>();
        for (long id : group.members().keySet()) {
            (group.inSync().contains(id) ? inSync : others)
                    .add(
                            new SyncStateData.Replica(
                                    group.name(),
                                    id,
                                    group.address(id),
                                    heartbeats.isAlive(group.name(), id)));
        }
        return new SyncStateData.Group(
                group.master(),
                group.address(group.master()),
                group.epoch(),
                group.reason(),
                group.inSyncEpoch(),
                inSync,
                others);
    }
}
