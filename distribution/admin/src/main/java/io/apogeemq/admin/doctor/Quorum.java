package io.apogeemq.admin.doctor;

import io.apogeemq.admin.finding.Asked;
import io.apogeemq.remoting.protocol.controller.ControllerMetadataResponseHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import java.util.List;

/**
 * The controllers of one Raft group. Immutable.
 *
 * @param members what each of them knows about its leader
 * @param elections the replica sets, as the leader knows them
 */
public record Quorum(
        List<Asked<ControllerMetadataResponseHeader>> members, Asked<SyncStateData> elections) {}
