package io.apogeemq.admin.cluster;

import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.Undecided;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The controllers of one Raft group. Immutable.
 *
 * @param members what each of them knows about its leader
 * @param elections the replica sets, as the leader knows them
 */
public record Quorum(
        List<Asked<ControllerMetadataResponseHeader>> members, Asked<SyncStateData> elections) {

    /** The addresses of the members; none unless their leader answers. */
    List<String> peersOfLeader() {
        return ControllerSurvey.peers(
                members.stream()
                        .filter(
                                it ->
                                        it.answer()
                                                .filter(ControllerMetadataResponseHeader::isLeader)
                                                .isPresent())
                        .toList());
    }

    /** By name; none unless the leader has told them. */
    public SortedMap<String, SyncStateData.Group> sets() {
        return new TreeMap<>(
                elections.answer().map(SyncStateData::replicasInfoTable).orElse(Map.of()));
    }

    /** The replica sets on nodes that wait for more than a moment, by name. */
    public SortedMap<String, Undecided> undecided() {
        SortedMap<String, Undecided> sets =
                new TreeMap<>(elections.answer().map(SyncStateData::undecided).orElse(Map.of()));
        sets.values()
                .removeIf(
                        it -> it.obstacle() == Undecided.Obstacle.COMPARING || it.logs().isEmpty());
        return sets;
    }
}
