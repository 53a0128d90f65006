package io.apogeemq.namesrv.controller;

import static io.apogeemq.remoting.code.RequestCode.BROKER_HEARTBEAT;
import static io.apogeemq.remoting.code.RequestCode.CLEAN_BROKER_DATA;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_ADD_MEMBER;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_ALTER_SYNC_STATE_SET;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_APPLY_BROKER_ID;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_ELECT_MASTER;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_GET_METADATA_INFO;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_GET_NEXT_BROKER_ID;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_GET_REPLICA_INFO;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_GET_SYNC_STATE_DATA;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_REGISTER_BROKER;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_REMOVE_MEMBER;
import static io.apogeemq.remoting.code.RequestCode.CONTROLLER_STATUS;
import static io.apogeemq.remoting.code.RequestCode.GET_CONTROLLER_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_STORE_HISTORY;
import static io.apogeemq.remoting.code.RequestCode.RAFT_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_CONTROLLER_CONFIG;

import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestTimes;
import java.util.concurrent.Executor;

/**
 * Maps request codes to processors and threads; null means the io thread.
 *
 * @param getConfig answers GET_CONTROLLER_CONFIG (1010)
 * @param updateConfig answers UPDATE_CONTROLLER_CONFIG (1009)
 */
record ControllerRequests(
        GroupProcessor groups,
        MemberProcessor members,
        Consensus raft,
        RequestProcessor getConfig,
        RequestProcessor updateConfig) {

    ProcessorTable table(Executor commands, Executor raftCalls, RequestTimes times) {
        return ProcessorTable.builder()
                .timedIn(times)
                .on(BROKER_HEARTBEAT, groups::heartbeat)
                .on(CONTROLLER_GET_METADATA_INFO, members::metadata)
                .on(CONTROLLER_ADD_MEMBER, members::add, commands)
                .on(CONTROLLER_REMOVE_MEMBER, members::remove, commands)
                .on(CONTROLLER_GET_REPLICA_INFO, groups::replicaInfo)
                .on(CONTROLLER_GET_SYNC_STATE_DATA, groups::syncStateData)
                .on(CONTROLLER_GET_NEXT_BROKER_ID, groups::nextBrokerId)
                .on(GET_STORE_HISTORY, groups::storeHistory)
                .on(CONTROLLER_APPLY_BROKER_ID, groups::applyBrokerId, commands)
                .on(CONTROLLER_REGISTER_BROKER, groups::register, commands)
                .on(CONTROLLER_ELECT_MASTER, groups::electMaster, commands)
                .on(CONTROLLER_ALTER_SYNC_STATE_SET, groups::changeInSyncSet, commands)
                .on(CLEAN_BROKER_DATA, groups::removeBrokers, commands)
                .on(GET_CONTROLLER_CONFIG, getConfig)
                .on(UPDATE_CONTROLLER_CONFIG, updateConfig, commands)
                .on(CONTROLLER_STATUS, raft::serve, raftCalls)
                .on(RAFT_MESSAGE, raft::serve, raftCalls)
                .build();
    }
}
