package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Body of the reply to CONTROLLER_GET_SYNC_STATE_DATA (1006): broker groups by name.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param undecided the replica sets on nodes whose logs have not decided who leads
 */
public record SyncStateData(
        Map<String, Group> replicasInfoTable,
        @Wire.Sparse Map<String, Undecided> undecided,
        @Wire.Sparse List<SickNode> sickNodes)
        implements BoundBody {

    /** Among the names of a request, it asks for all. RocketMQ's controller ignores it. */
    public static final String ALL_NAMES = "*";

    public SyncStateData {
        replicasInfoTable = Map.copyOf(replicasInfoTable);
        undecided = Map.copyOf(undecided);
        sickNodes = List.copyOf(sickNodes);
    }

    public SyncStateData(Map<String, Group> replicasInfoTable, Map<String, Undecided> undecided) {
        this(replicasInfoTable, undecided, List.of());
    }

    public SyncStateData(Map<String, Group> replicasInfoTable) {
        this(replicasInfoTable, Map.of());
    }

    public static SyncStateData fromJson(byte[] body) {
        return WireJson.read(body, SyncStateData.class);
    }

    /**
     * The master and the members of a broker group.
     *
     * @param inSyncReplicas the master, the slaves that follow it and can lead, and the members of the
     *     in-sync set that are down
     */
    @Wire.Default
    public record Group(
            @Wire.Default(MasterHeader.NO_VALUE) long masterBrokerId,
            @Wire.Sparse String masterAddress, // empty: no master
            int masterEpoch,
            @Wire.Name("electionReason") @Wire.Sparse ElectionReason reason,
            int syncStateSetEpoch,
            List<Replica> inSyncReplicas,
            List<Replica> notInSyncReplicas,
            @Wire.Sparse
                    String returnsTo) // address of the preferred member, if it is about to lead
            implements BoundBody {

        public Group {
            inSyncReplicas = List.copyOf(inSyncReplicas);
            notInSyncReplicas = List.copyOf(notInSyncReplicas);
        }

        /** The members that a master waits for: those in sync, and those of the set that can't lead now. */
        public List<Replica> recordedSet() {
            return members()
                    .filter(
                            it ->
                                    inSyncReplicas.contains(it)
                                            || it.electability() == Electability.CATCHING_UP
                                            || it.electability() == Electability.LEAVING)
                    .toList();
        }

        /** Whether there is a master, and the controllers hear from it. */
        public boolean hasMaster() {
            return inSyncReplicas.stream()
                    .anyMatch(it -> it.brokerId() == masterBrokerId && it.alive());
        }

        /** All members, in sync or not. */
        public Stream<Replica> members() {
            return Stream.concat(inSyncReplicas.stream(), notInSyncReplicas.stream());
        }
    }

    /** A member of a broker group. */
    public record Replica(
            String brokerName,
            long brokerId,
            @Wire.Default String brokerAddress,
            boolean alive,
            @Wire.Sparse Electability electability)
            implements BoundBody {}
}
