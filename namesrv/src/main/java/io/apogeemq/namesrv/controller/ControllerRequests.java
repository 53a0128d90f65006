package io.apogeemq.namesrv.controller;

import static io.apogeemq.remoting.access.Permission.ANYBODY;
import static io.apogeemq.remoting.access.Permission.SERVER;
import static io.apogeemq.remoting.access.Permission.SUPER_USER;
import static io.apogeemq.remoting.code.RequestCode.BROKER_HEARTBEAT;
import static io.apogeemq.remoting.code.RequestCode.CHOOSE_LOG;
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
import static io.apogeemq.remoting.code.RequestCode.GET_ACCESS_STATE;
import static io.apogeemq.remoting.code.RequestCode.GET_ADMINISTRATORS;
import static io.apogeemq.remoting.code.RequestCode.GET_CONTROLLER_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_PLAN;
import static io.apogeemq.remoting.code.RequestCode.GET_RECENT_LOG;
import static io.apogeemq.remoting.code.RequestCode.GET_STORE_HISTORY;
import static io.apogeemq.remoting.code.RequestCode.GET_VITALS;
import static io.apogeemq.remoting.code.RequestCode.PUT_PLAN;
import static io.apogeemq.remoting.code.RequestCode.RAFT_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SET_CONTROLLERS;
import static io.apogeemq.remoting.code.RequestCode.SHARE_ADMINISTRATORS;
import static io.apogeemq.remoting.code.RequestCode.SHOW_LOG;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_CONTROLLER_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.WHO_AM_I;

import io.apogeemq.namesrv.access.AdministratorCache;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.remoting.access.Guard;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.server.AccessRequests;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RecentLog;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.RequestTimes;
import io.apogeemq.remoting.server.VitalsRequests;
import java.util.concurrent.Executor;

/**
 * Maps request codes to processors, permissions and threads. Who is master is as public as a route.
 *
 * @param getConfig answers GET_CONTROLLER_CONFIG (1010)
 * @param updateConfig answers UPDATE_CONTROLLER_CONFIG (1009)
 */
record ControllerRequests(
        GroupProcessor groups,
        MemberProcessor members,
        Consensus raft,
        AdministratorCache administrators,
        RequestProcessor getConfig,
        RequestProcessor updateConfig) {

    ProcessorTable table(
            Guard guard,
            AccessRequests access,
            VitalsRequests vitals,
            Executor commands,
            Executor admin,
            Executor raftCalls,
            RequestTimes times) {
        var plans = new PlanProcessor(raft, commands);
        return ProcessorTable.guardedBy(guard)
                .timedIn(times)
                .on(BROKER_HEARTBEAT, groups::heartbeat, SERVER)
                .on(CONTROLLER_GET_METADATA_INFO, members::metadata, ANYBODY)
                .on(CONTROLLER_ADD_MEMBER, members::add, SUPER_USER, admin)
                .on(CONTROLLER_REMOVE_MEMBER, members::remove, SUPER_USER, admin)
                .on(SET_CONTROLLERS, members::set, SUPER_USER, admin)
                .on(GET_PLAN, plans::get, ANYBODY)
                .on(PUT_PLAN, plans::put, SERVER.changing(), commands)
                .on(CONTROLLER_GET_REPLICA_INFO, groups::replicaInfo, ANYBODY)
                .on(CONTROLLER_GET_SYNC_STATE_DATA, groups::syncStateData, ANYBODY)
                .on(CONTROLLER_GET_NEXT_BROKER_ID, groups::nextBrokerId, SERVER)
                .on(GET_STORE_HISTORY, groups::storeHistory, SERVER)
                .on(CONTROLLER_APPLY_BROKER_ID, groups::applyBrokerId, SERVER, commands)
                .on(CONTROLLER_REGISTER_BROKER, groups::register, SERVER, commands)
                .on(CONTROLLER_ELECT_MASTER, groups::electMaster, SERVER.changing(), commands)
                .on(CONTROLLER_ALTER_SYNC_STATE_SET, groups::changeInSyncSet, SERVER, commands)
                .on(SHOW_LOG, groups::showLog, SERVER, commands)
                .on(CHOOSE_LOG, groups::chooseLog, SUPER_USER, commands)
                .on(CLEAN_BROKER_DATA, groups::removeBrokers, SUPER_USER, commands)
                .on(GET_CONTROLLER_CONFIG, getConfig, Permission.ANY_USER)
                .on(UPDATE_CONTROLLER_CONFIG, updateConfig, SUPER_USER, admin)
                .on(CONTROLLER_STATUS, raft::serve, SERVER, raftCalls)
                .on(RAFT_MESSAGE, raft::serve, SERVER, raftCalls)
                .on(SHARE_ADMINISTRATORS, administrators::share, SERVER, commands)
                .on(GET_ADMINISTRATORS, administrators::versions, SUPER_USER.reading(), admin)
                .on(GET_ACCESS_STATE, access::state, AccessRequests.STATE, admin)
                .on(GET_VITALS, vitals::show, VitalsRequests.PERMISSION, admin)
                .on(GET_RECENT_LOG, RecentLog::serve, RecentLog.PERMISSION, admin)
                .on(WHO_AM_I, access::whoAmI, AccessRequests.WHO_AM_I)
                .build();
    }
}
