package io.apogeemq.remoting.code;

import java.util.Map;

/**
 * Request codes of the protocol.
 *
 * <p>Each constant names sender, receiver and the page of the wire spec that describes it. The
 * complete table is on page "codes"; its section 1 describes the answer to unsupported codes.
 */
public final class RequestCode {

    // Messages and consumers

    /** Client to broker; page requests-core. */
    public static final int SEND_MESSAGE = 10;

    /** Client to broker; page requests-core. */
    public static final int PULL_MESSAGE = 11;

    /** Client to broker, admin tool to broker; page requests-core. */
    public static final int QUERY_MESSAGE = 12;

    /** Unused by every known peer; page codes. */
    public static final int QUERY_BROKER_OFFSET = 13;

    /** Client to broker; page requests-core. */
    public static final int QUERY_CONSUMER_OFFSET = 14;

    /** Client to broker; page requests-core. */
    public static final int UPDATE_CONSUMER_OFFSET = 15;

    /** Client to broker, admin tool to broker; page requests-core. */
    public static final int SEARCH_OFFSET_BY_TIMESTAMP = 29;

    /** Client to broker, admin tool to broker; page requests-core. */
    public static final int GET_MAX_OFFSET = 30;

    /** Client to broker, admin tool to broker; page requests-core. */
    public static final int GET_MIN_OFFSET = 31;

    /** Client to broker, admin tool to broker; page requests-core. */
    public static final int GET_EARLIEST_MSG_STORETIME = 32;

    /** Client to broker, admin tool to broker; page requests-core. */
    public static final int VIEW_MESSAGE_BY_ID = 33;

    /** Client to broker; page requests-core. */
    public static final int HEART_BEAT = 34;

    /** Client to broker; page requests-core. */
    public static final int UNREGISTER_CLIENT = 35;

    /** Client to broker; page requests-core. */
    public static final int CONSUMER_SEND_MSG_BACK = 36;

    /** Client to broker; page requests-core. */
    public static final int END_TRANSACTION = 37;

    /** Client to broker, admin tool to broker; page requests-core. */
    public static final int GET_CONSUMER_LIST_BY_GROUP = 38;

    /** Broker to client; page requests-core. */
    public static final int CHECK_TRANSACTION_STATE = 39;

    /** Broker to client; page requests-core. */
    public static final int NOTIFY_CONSUMER_IDS_CHANGED = 40;

    /** Client to broker, broker to broker; page requests-core. */
    public static final int LOCK_BATCH_MQ = 41;

    /** Client to broker, broker to broker; page requests-core. */
    public static final int UNLOCK_BATCH_MQ = 42;

    /** Client to broker; page requests-core. */
    public static final int CHECK_CLIENT_CONFIG = 46;

    /** Unused by every known peer; page codes. */
    public static final int GET_CLIENT_CONFIG = 47;

    /** Broker to client; page requests-core. */
    public static final int RESET_CONSUMER_CLIENT_OFFSET = 220;

    /** Broker to client; page requests-core. */
    public static final int GET_CONSUMER_STATUS_FROM_CLIENT = 221;

    /** Admin tool to broker, broker to client; page requests-core. */
    public static final int GET_CONSUMER_RUNNING_INFO = 307;

    /** Admin tool to broker, broker to client; page requests-core. */
    public static final int CONSUME_MESSAGE_DIRECTLY = 309;

    /** Client to broker; page requests-core. */
    public static final int SEND_MESSAGE_V2 = 310;

    /** Client to broker; page requests-core. */
    public static final int SEND_BATCH_MESSAGE = 320;

    /** Client to broker; page requests-core. */
    public static final int SEND_REPLY_MESSAGE = 324;

    /** Client to broker; page requests-core. */
    public static final int SEND_REPLY_MESSAGE_V2 = 325;

    /** Broker to client; page requests-core. */
    public static final int PUSH_REPLY_MESSAGE_TO_CLIENT = 326;

    /** Client to broker; page requests-core. */
    public static final int LITE_PULL_MESSAGE = 361;

    /** Client to broker; page requests-core. */
    public static final int RECALL_MESSAGE = 370;

    /** Client to broker; page requests-core. */
    public static final int QUERY_ASSIGNMENT = 400;

    /** Admin tool to broker; page requests-core. */
    public static final int SET_MESSAGE_REQUEST_MODE = 401;

    /** Broker to broker; page requests-ha-controller. */
    public static final int GET_ALL_MESSAGE_REQUEST_MODE = 402;

    /** Client to broker; page requests-core. */
    public static final int POP_MESSAGE = 200050;

    /** Client to broker; page requests-core. */
    public static final int ACK_MESSAGE = 200051;

    /** Client to broker; page requests-core. */
    public static final int PEEK_MESSAGE = 200052;

    /** Client to broker; page requests-core. */
    public static final int CHANGE_MESSAGE_INVISIBLETIME = 200053;

    /** Client to broker; page requests-core. */
    public static final int NOTIFICATION = 200054;

    /** Client to broker; page requests-core. */
    public static final int POLLING_INFO = 200055;

    /** Admin tool to broker; page requests-admin. */
    public static final int POP_ROLLBACK = 200056;

    /** Client to broker; page lite-topics. */
    public static final int POP_LITE_MESSAGE = 200070;

    /** Client to broker; page lite-topics. */
    public static final int LITE_SUBSCRIPTION_CTL = 200071;

    /** Broker to client; page lite-topics. */
    public static final int NOTIFY_UNSUBSCRIBE_LITE = 200073;

    /** Tool to Apache's broker; page lite-topics. */
    public static final int GET_BROKER_LITE_INFO = 200074;

    /** Client to broker; page requests-core. */
    public static final int BATCH_ACK_MESSAGE = 200151;

    // Name server

    /** Admin tool to name server; page requests-namesrv. */
    public static final int PUT_KV_CONFIG = 100;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_KV_CONFIG = 101;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int DELETE_KV_CONFIG = 102;

    /** Broker to name server; page requests-namesrv. */
    public static final int REGISTER_BROKER = 103;

    /** Broker to name server; page requests-namesrv. */
    public static final int UNREGISTER_BROKER = 104;

    /** Client to name server, broker to name server, admin tool to name server; page requests-namesrv. */
    public static final int GET_ROUTEINFO_BY_TOPIC = 105;

    /** Client to name server, admin tool to name server; page requests-namesrv. */
    public static final int GET_BROKER_CLUSTER_INFO = 106;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int WIPE_WRITE_PERM_OF_BROKER = 205;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_ALL_TOPIC_LIST_FROM_NAMESERVER = 206;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int DELETE_TOPIC_IN_NAMESRV = 216;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int REGISTER_TOPIC_IN_NAMESRV = 217;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_KVLIST_BY_NAMESPACE = 219;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_TOPICS_BY_CLUSTER = 224;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_SYSTEM_TOPIC_LIST_FROM_NS = 304;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_UNIT_TOPIC_LIST = 311;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_HAS_UNIT_SUB_TOPIC_LIST = 312;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST = 313;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int UPDATE_NAMESRV_CONFIG = 318;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int GET_NAMESRV_CONFIG = 319;

    /** Broker to name server; page requests-namesrv. */
    public static final int QUERY_DATA_VERSION = 322;

    /** Admin tool to name server; page requests-namesrv. */
    public static final int ADD_WRITE_PERM_OF_BROKER = 327;

    /** Broker to name server; page requests-namesrv. */
    public static final int GET_BROKER_MEMBER_GROUP = 901;

    /** Broker to name server, broker to controller; page requests-namesrv. */
    public static final int BROKER_HEARTBEAT = 904;

    // Broker administration

    /** Admin tool to broker, client to broker; page requests-admin. */
    public static final int UPDATE_AND_CREATE_TOPIC = 17;

    /** Admin tool to broker; page requests-admin. */
    public static final int UPDATE_AND_CREATE_TOPIC_LIST = 18;

    /** Admin tool to broker, broker to broker; page requests-admin. */
    public static final int GET_ALL_TOPIC_CONFIG = 21;

    /** Unused by every known peer; page codes. */
    public static final int GET_TOPIC_CONFIG_LIST = 22;

    /** Unused by every known peer; page codes. */
    public static final int GET_TOPIC_NAME_LIST = 23;

    /** Admin tool to broker; page requests-admin. */
    public static final int UPDATE_BROKER_CONFIG = 25;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_BROKER_CONFIG = 26;

    /** Unused by every known peer; page codes. */
    public static final int TRIGGER_DELETE_FILES = 27;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_BROKER_RUNTIME_INFO = 28;

    /** Broker to broker; page requests-ha-controller. */
    public static final int GET_ALL_CONSUMER_OFFSET = 43;

    /** Broker to broker; page requests-ha-controller. */
    public static final int GET_ALL_DELAY_OFFSET = 45;

    /** Broker to broker; page requests-ha-controller. */
    public static final int GET_TIMER_CHECK_POINT = 60;

    /** Broker to broker; page requests-ha-controller. */
    public static final int GET_TIMER_METRICS = 61;

    /** Admin tool to broker; page requests-admin. */
    public static final int UPDATE_AND_CREATE_SUBSCRIPTIONGROUP = 200;

    /** Admin tool to broker, broker to broker; page requests-admin. */
    public static final int GET_ALL_SUBSCRIPTIONGROUP_CONFIG = 201;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_TOPIC_STATS_INFO = 202;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_CONSUMER_CONNECTION_LIST = 203;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_PRODUCER_CONNECTION_LIST = 204;

    /** Admin tool to broker; page requests-admin. */
    public static final int DELETE_SUBSCRIPTIONGROUP = 207;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_CONSUME_STATS = 208;

    /** Unused by every known peer; page codes. */
    public static final int SUSPEND_CONSUMER = 209;

    /** Unused by every known peer; page codes. */
    public static final int RESUME_CONSUMER = 210;

    /** Unused by every known peer; page codes. */
    public static final int ADJUST_CONSUMER_THREAD_POOL = 213;

    /** Unused by every known peer; page codes. */
    public static final int RESET_CONSUMER_OFFSET_IN_CONSUMER = 211;

    /** Unused by every known peer; page codes. */
    public static final int RESET_CONSUMER_OFFSET_IN_BROKER = 212;

    /** Unused by every known peer; page codes. */
    public static final int WHO_CONSUME_THE_MESSAGE = 214;

    /** Admin tool to broker; page requests-admin. */
    public static final int DELETE_TOPIC_IN_BROKER = 215;

    /** Admin tool to broker; page requests-admin. */
    public static final int INVOKE_BROKER_TO_RESET_OFFSET = 222;

    /** Admin tool to broker; page requests-admin. */
    public static final int INVOKE_BROKER_TO_GET_CONSUMER_STATUS = 223;

    /** Admin tool to broker; page requests-admin. */
    public static final int UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST = 225;

    /** Admin tool to broker; page requests-admin. */
    public static final int QUERY_TOPIC_CONSUME_BY_WHO = 300;

    /** Unused by every known peer; page codes. */
    public static final int REGISTER_FILTER_SERVER = 301;

    /** Unused by every known peer; page codes. */
    public static final int REGISTER_MESSAGE_FILTER_CLASS = 302;

    /** Admin tool to broker; page requests-admin. */
    public static final int QUERY_CONSUME_TIME_SPAN = 303;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_SYSTEM_TOPIC_LIST_FROM_BROKER = 305;

    /** Admin tool to broker; page requests-admin. */
    public static final int CLEAN_EXPIRED_CONSUMEQUEUE = 306;

    /** Admin tool to broker; page requests-admin. */
    public static final int QUERY_CORRECTION_OFFSET = 308;

    /** Admin tool to broker; page requests-admin. */
    public static final int CLONE_GROUP_OFFSET = 314;

    /** Admin tool to broker; page requests-admin. */
    public static final int VIEW_BROKER_STATS_DATA = 315;

    /** Admin tool to broker; page requests-admin. */
    public static final int CLEAN_UNUSED_TOPIC = 316;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_BROKER_CONSUME_STATS = 317;

    /** Admin tool to broker; page requests-admin. */
    public static final int QUERY_CONSUME_QUEUE = 321;

    /** Admin tool to broker; page requests-admin. */
    public static final int RESUME_CHECK_HALF_MESSAGE = 323;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_ALL_PRODUCER_INFO = 328;

    /** Admin tool to broker; page requests-admin. */
    public static final int DELETE_EXPIRED_COMMITLOG = 329;

    /** Admin tool to broker; page requests-admin. */
    public static final int QUERY_TOPICS_BY_CONSUMER = 343;

    /** Admin tool to broker; page requests-admin. */
    public static final int QUERY_SUBSCRIPTION_BY_CONSUMER = 345;

    /** Admin tool to broker, broker to broker; page requests-admin. */
    public static final int GET_TOPIC_CONFIG = 351;

    /** Admin tool to broker, client to broker; page requests-admin. */
    public static final int GET_SUBSCRIPTIONGROUP_CONFIG = 352;

    /** Admin tool to broker; page requests-admin. */
    public static final int UPDATE_AND_GET_GROUP_FORBIDDEN = 353;

    /** Admin tool to broker; page requests-admin. */
    public static final int CHECK_ROCKSDB_CQ_WRITE_PROGRESS = 354;

    /** Admin tool to broker; page requests-admin. */
    public static final int EXPORT_ROCKSDB_CONFIG_TO_JSON = 355;

    /** Admin tool to broker; page requests-admin. */
    public static final int UPDATE_AND_CREATE_STATIC_TOPIC = 513;

    /** Admin tool to broker; page requests-admin. */
    public static final int UPDATE_COLD_DATA_FLOW_CTR_CONFIG = 2001;

    /** Admin tool to broker; page requests-admin. */
    public static final int REMOVE_COLD_DATA_FLOW_CTR_CONFIG = 2002;

    /** Admin tool to broker; page requests-admin. */
    public static final int GET_COLD_DATA_FLOW_CTR_INFO = 2003;

    /** Admin tool to broker; page requests-admin. */
    public static final int SET_COMMITLOG_READ_MODE = 2004;

    /** Admin tool to broker; page requests-admin. */
    public static final int SWITCH_TIMER_ENGINE = 5001;

    /** Admin tool of 4.x to broker, ACL files; page requests-admin. */
    public static final int UPDATE_AND_CREATE_ACL_CONFIG = 50;

    /** Admin tool of 4.x to broker, ACL files; page requests-admin. */
    public static final int DELETE_ACL_CONFIG = 51;

    /** Admin tool of 4.x to broker, ACL files; page requests-admin. */
    public static final int GET_BROKER_CLUSTER_ACL_INFO = 52;

    /** Admin tool of 4.x to broker, ACL files; page requests-admin. */
    public static final int UPDATE_GLOBAL_WHITE_ADDRS_CONFIG = 53;

    /** Admin tool of 4.x to broker, ACL files; page requests-admin. */
    public static final int GET_BROKER_CLUSTER_ACL_CONFIG = 54;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_CREATE_USER = 3001;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_UPDATE_USER = 3002;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_DELETE_USER = 3003;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_GET_USER = 3004;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_LIST_USER = 3005;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_CREATE_ACL = 3006;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_UPDATE_ACL = 3007;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_DELETE_ACL = 3008;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_GET_ACL = 3009;

    /** Admin tool to broker; page requests-admin. */
    public static final int AUTH_LIST_ACL = 3010;

    // High availability and controller

    /** Admin tool to broker container; page requests-ha-controller. */
    public static final int ADD_BROKER = 902;

    /** Admin tool to broker container; page requests-ha-controller. */
    public static final int REMOVE_BROKER = 903;

    /** Name server to broker; page requests-ha-controller. */
    public static final int NOTIFY_MIN_BROKER_ID_CHANGE = 905;

    /** Broker to broker; page requests-ha-controller. */
    public static final int EXCHANGE_BROKER_HA_INFO = 906;

    /** Admin tool to broker; page requests-ha-controller. */
    public static final int GET_BROKER_HA_STATUS = 907;

    /** Admin tool to broker; page requests-ha-controller. */
    public static final int RESET_MASTER_FLUSH_OFFSET = 908;

    /** Broker to controller; page requests-ha-controller. */
    public static final int CONTROLLER_ALTER_SYNC_STATE_SET = 1001;

    /** Broker to controller, admin tool to controller; page requests-ha-controller. */
    public static final int CONTROLLER_ELECT_MASTER = 1002;

    /** Broker to controller; page requests-ha-controller. */
    public static final int CONTROLLER_REGISTER_BROKER = 1003;

    /** Broker to controller; page requests-ha-controller. */
    public static final int CONTROLLER_GET_REPLICA_INFO = 1004;

    /** Broker to controller, admin tool to controller; page requests-ha-controller. */
    public static final int CONTROLLER_GET_METADATA_INFO = 1005;

    /** Admin tool to controller; page requests-ha-controller. */
    public static final int CONTROLLER_GET_SYNC_STATE_DATA = 1006;

    /** Admin tool to broker; page requests-ha-controller. */
    public static final int GET_BROKER_EPOCH_CACHE = 1007;

    /** Controller to broker; page requests-ha-controller. */
    public static final int NOTIFY_BROKER_ROLE_CHANGED = 1008;

    /** Admin tool to controller; page requests-ha-controller. */
    public static final int UPDATE_CONTROLLER_CONFIG = 1009;

    /** Admin tool to controller; page requests-ha-controller. */
    public static final int GET_CONTROLLER_CONFIG = 1010;

    /** Admin tool to controller; page requests-ha-controller. */
    public static final int CLEAN_BROKER_DATA = 1011;

    /** Broker to controller; page requests-ha-controller. */
    public static final int CONTROLLER_GET_NEXT_BROKER_ID = 1012;

    /** Broker to controller; page requests-ha-controller. */
    public static final int CONTROLLER_APPLY_BROKER_ID = 1013;

    /** Controller to controller; page requests-ha-controller. */
    public static final int BROKER_CLOSE_CHANNEL = 1014;

    /** Controller to controller; page requests-ha-controller. */
    public static final int CHECK_NOT_ACTIVE_BROKER = 1015;

    /** Controller to controller; page requests-ha-controller. */
    public static final int GET_BROKER_LIVE_INFO = 1016;

    /** Controller to controller; page requests-ha-controller. */
    public static final int GET_SYNC_STATE_DATA = 1017;

    /** Controller to controller; page requests-ha-controller. */
    public static final int RAFT_BROKER_HEART_BEAT_EVENT = 1018;

    // ApogeeMQ only, far from RocketMQ's codes

    /**
     * Admin tool to broker: verify the store, or report the progress.
     *
     * <p>Fields: {@code action} ({@code start}, {@code status}, {@code stop}), {@code bytesPerSecond}. Answer: the
     * latest verification of the store.
     */
    public static final int VERIFY_STORE = 30_001;

    /**
     * Admin tool to broker: send dead letters of a group again, or report the progress.
     *
     * <p>Fields: {@code action} ({@code start}, {@code start-open}, {@code fetch}, {@code status}, {@code stop}),
     * {@code group}; the body of the first three says which messages go where. Answer: the latest redrives of the
     * group.
     */
    public static final int REDRIVE_DEAD_LETTERS = 30_002;

    /**
     * Admin tool to broker: list the open transactions.
     *
     * <p>Fields: {@code queueOffset}, {@code most}. Answer: the open transactions.
     */
    public static final int LIST_TRANSACTIONS = 30_003;

    /**
     * Admin tool to broker: list the messages that wait for their delivery time.
     *
     * <p>Fields: {@code topic}, {@code fromSecond}, {@code most}, {@code withDelayLevels}. Answer: the messages that
     * wait for their delivery time.
     */
    public static final int LIST_TIMERS = 30_004;

    /**
     * Replica to master: compare the logs before the master sends its own.
     *
     * <p>Fields: cluster, name and id of a slave, the epoch of the master that it expects, and the end of its log; the
     * body has checksums of its newest records. Answer: the newest record that both logs have, and a ticket for the
     * replication port if that is the last one; the body has the epochs.
     */
    public static final int ATTACH_REPLICA = 30_005;

    /**
     * Replica to master: the tables of topics, groups and progress that have changed.
     *
     * <p>Fields: the body has the versions of a slave's tables. Answer: the tables that have changed.
     */
    public static final int COPY_TABLES = 30_006;

    /**
     * Admin tool to broker: which dead letters of a group are open, redriven or dismissed.
     *
     * <p>Fields: {@code consumerGroup}. Answer: the bounds of its dead letters and their states.
     */
    public static final int GET_DEAD_LETTER_STATES = 30_007;

    /**
     * Admin tool to broker: close open dead letters of a group without sending them.
     *
     * <p>Fields: {@code consumerGroup}; the body says which letters, and from which offset. Answer: the body for the
     * next request, with the number dismissed so far.
     */
    public static final int DISMISS_DEAD_LETTERS = 30_008;

    /**
     * Replica to master: a part of a snapshot of its tables, or only its progress.
     *
     * <p>Fields: {@code withTables}; for later parts {@code id} and {@code from}. Answer: up to 1 MiB of a snapshot of
     * all tables, or of the progress of deliveries. With {@code forNewSet}, a new replica set asks for the rows that it
     * begins with.
     */
    public static final int FETCH_STATE = 30_010;

    /**
     * Replica to master: offsets that consumers have committed at the replica.
     *
     * <p>Fields: the body has offsets that were committed at a slave. Answer: nothing.
     */
    public static final int FORWARD_COMMITS = 30_011;

    /**
     * Master to member: a reply for a requester that is connected there.
     *
     * <p>Fields: those of {@link #PUSH_REPLY_MESSAGE_TO_CLIENT}, {@code requester}, {@code replier}, and {@code
     * askedBy} if the user is known. Answer: the requester's, or {@code absent}.
     *
     * <p>The master of another set gets {@code sender} and {@code correlationId} instead of these three. It passes
     * the reply only to the connection on which it had that request.
     */
    public static final int PASS_REPLY = 30_450;

    /**
     * Master to member: a check of a transaction, for a producer that is connected there.
     *
     * <p>Fields: those of {@link #CHECK_TRANSACTION_STATE}, {@code producerGroup}, {@code addressedTopic}, {@code bornAddress},
     * {@code bornPort}, and {@code sendersOnly} if only a producer that has sent to the topic may be asked. Answer: nothing, or {@code absent}.
     */
    public static final int PASS_CHECK = 30_451;

    /**
     * Member to member: bytes of its log, to repair a damaged one.
     *
     * <p>Fields: {@code clusterName}, {@code brokerName}, {@code from}, {@code maxBytes}. Answer: up to 1 MiB of the
     * log, unverified; {@code epoch}, {@code epochStart}, {@code confirmedEnd}, {@code members}.
     */
    public static final int READ_LOG = 30_034;

    /**
     * Admin tool to broker: stop reporting the lost messages that an operator has seen.
     *
     * <p>Fields: {@code upTo}. Answer: nothing; the broker no longer reports its losses up to that number.
     */
    public static final int ACKNOWLEDGE_LOSS = 30_035;

    /** Controller to controller: a call of the Raft protocol. */
    public static final int RAFT_MESSAGE = 30_012;

    /** Admin tool to the leading controller: adds a controller to the group. */
    public static final int CONTROLLER_ADD_MEMBER = 30_020;

    /** Admin tool to the leading controller: removes a controller from the group. */
    public static final int CONTROLLER_REMOVE_MEMBER = 30_021;

    /** Controller to controller: who it is, and in which group. */
    public static final int CONTROLLER_STATUS = 30_022;

    /**
     * Admin tool to master: fix the tables and the end of the log for a backup.
     *
     * <p>Fields: none. Answer: a {@code session}, its time, the start and the confirmed end of the log, the length of
     * the tables.
     */
    public static final int BEGIN_BACKUP = 30_030;

    /** Admin tool to master: a part of the tables of a backup. */
    public static final int READ_BACKUP_TABLES = 30_031;

    /** Admin tool to master: a part of the log of a backup. */
    public static final int READ_BACKUP_LOG = 30_032;

    /**
     * Admin tool to master: end and checksum of the last record before an offset.
     *
     * <p>Fields: {@code session}, {@code from}, {@code to}. Answer: end and checksum of the last record up to {@code to}.
     */
    public static final int MARK_BACKUP_LOG = 30_033;

    /** Broker to controller, before it registers: how far the store with its id had come. */
    public static final int GET_STORE_HISTORY = 30_040;

    /**
     * Admin tool to broker: how far groups are behind.
     *
     * <p>Fields: see {@code remoting.protocol.lag}. Answer: the lag of groups.
     */
    public static final int GET_LAG = 30_050;

    /** Admin tool to master: what INVOKE_BROKER_TO_RESET_OFFSET would do. */
    public static final int PREVIEW_RESET_OFFSET = 30_051;

    /** Admin tool to master: what CLONE_GROUP_OFFSET would do. */
    public static final int PREVIEW_CLONE_OFFSET = 30_052;

    /**
     * Broker to a broker of another replica set: what it knows of a group's first start, and since when the group has
     * read a topic there. It has the header of QUERY_CONSUMER_OFFSET.
     */
    public static final int GET_GROUP_START = 30_057;

    /**
     * Admin tool to master: moves a group past one message, if it still stands there.
     *
     * <p>Fields: those of 222, and {@code ifAt}: refuses unless that is the group's next offset, and sends 220 to its
     * push consumers. Answer: that of 222.
     */
    public static final int SKIP_MESSAGE = 30_053;

    /**
     * Admin tool to master: drops the retries that a group has of one topic, whether they wait or are due.
     *
     * <p>Fields: {@code group} and {@code topic}.
     */
    public static final int DROP_RETRIES = 30_054;

    /** Admin tool to broker: lag, members and dead letters of all groups, a row for each. */
    public static final int LIST_GROUP_SUMMARIES = 30_095;

    /** Admin tool to broker: queues, messages and rates of all topics, a row for each. */
    public static final int LIST_TOPIC_SUMMARIES = 30_105;

    /**
     * Admin tool to master: a page of the channels of a topic, with their lag.
     *
     * <p>Fields: a parent topic, a prefix, and the name after which the page begins. Answer: its lite topics with the
     * lag of each group.
     */
    public static final int LIST_LITE_TOPICS = 30_150;

    /**
     * Gateway to master: a client of a broadcasting group has begun, is alive, or has ended.
     *
     * <p>Fields: {@code consumerGroup}, and those of {@code BroadcastStarts}. Body and answer: how long ago the client
     * began in each topic, as far as the gateway and the master know.
     */
    public static final int JOIN_BROADCAST = 30_460;

    /**
     * Admin tool to broker: what the rules say about a user's request, and which one decides.
     *
     * <p>Fields: {@code username}, {@code action}, {@code resource}, {@code sourceIp}. Answer: the decision and its
     * rule.
     */
    public static final int EXPLAIN_ACCESS = 30_110;

    /** Admin tool to broker: sets a password and keeps the present one; without one, ends the previous one. */
    public static final int ROTATE_PASSWORD = 30_111;

    /** Admin tool to broker: a user with its encrypted password, for {@link #IMPORT_USER}. */
    public static final int EXPORT_USER = 30_112;

    /** Admin tool to broker: creates or replaces a user that another broker has exported. */
    public static final int IMPORT_USER = 30_113;

    /** Admin tool to broker: a step of the test whether another broker has the same passwords. */
    public static final int COMPARE_PASSWORDS = 30_114;

    /** Who still signs with the previous password of a user. */
    public static final int GET_OLD_PASSWORD_CLIENTS = 30_115;

    /** Broker to broker: the users, rules and deletions of which the asker has an older version. */
    public static final int GET_NEWER_USERS = 30_116;

    /**
     * Admin tool to master: start or stop a copy job, or report the progress.
     *
     * <p>Fields: {@code action} ({@code size}, {@code check}, {@code start}, {@code status}, {@code finish},
     * {@code stop}, {@code forget}, {@code release}), {@code name}, for a check {@code bytes}, for forget
     * {@code keepsName}; the body of the first three is the order. Answer: jobs and holds; {@code bytes} for a size.
     */
    public static final int COPY_JOB = 30_060;

    /**
     * Master to master: records of a queue, for a copy job.
     *
     * <p>Fields: {@code brokerName}, {@code topic}, {@code queueId}, {@code queueOffset}, {@code maxMessages}. Answer:
     * stored records; {@code minOffset}, {@code maxOffset}, {@code damaged}.
     */
    public static final int READ_FOR_COPY = 30_061;

    /**
     * Master to master: keep the log of a copy job, or release it.
     *
     * <p>Fields: the body has job, brokers, topic and ranges. Answer: the bounds of the queues.
     */
    public static final int HOLD_FOR_COPY = 30_062;

    /**
     * Admin tool to master: hand the backlog of a group to a copy job.
     *
     * <p>Fields: the body has both groups, both topics, the rate, {@code force} and {@code dryRun}. Answer: the job.
     */
    public static final int DIVERT_BACKLOG = 30_063;

    /** Admin tool to broker: the recorded plans of growth, with their steps. */
    public static final int GET_GROWTH_PLANS = 30_070;

    /** Admin tool to master: record a step of a plan of growth. */
    public static final int RECORD_GROWTH_STEP = 30_071;

    /** Admin tool to master: what still arrives or waits, for a topic or for all. */
    public static final int GET_PENDING_WORK = 30_072;

    /** Admin tool to broker: the settings of all its topics and groups, of every feature. */
    public static final int GET_SETTINGS = 30_073;

    /** Admin tool to master: take settings that another broker has listed. */
    public static final int PUT_SETTINGS = 30_074;

    /** Admin tool to master: what its features have yet to finish, for a topic or for all. */
    public static final int GET_UNFINISHED_WORK = 30_075;

    /** Admin tool to broker: members and locks of a group, and what holds its reads back. */
    public static final int INSPECT_GROUP = 30_085;

    /** Admin tool to broker: its clock, its disk, and the groups that are in trouble. */
    public static final int INSPECT_BROKER = 30_086;

    /** Admin tool to master: give up the unread messages of some topics or groups, and delete the files that only they held. */
    public static final int FREE_DISK = 30_090;

    /** Admin tool to master: what that would free, and who else holds those files. */
    public static final int PREVIEW_FREE_DISK = 30_091;

    /**
     * Admin tool to name server: the broker names that have lost their last member.
     *
     * <p>Fields: none; a NameServer takes it. Answer: the replica sets that have lost their last broker.
     */
    public static final int GET_GONE_BROKERS = 30_087;

    /**
     * Admin tool to name server: commands need not reach this replica set once it has stopped.
     *
     * <p>Fields: {@code brokerName}. Answer: none.
     */
    public static final int RETIRE_BROKER_NAME = 30_088;

    /**
     * Broker to name server: registers without the topics that are known there.
     *
     * <p>Fields: those of {@link #REGISTER_BROKER}. Body: {@code TopicChanges}. Answer: that of a
     * registration, or the field {@code topicsDiffer} if the broker must send all topics.
     */
    public static final int REGISTER_CHANGES = 30_089;

    /** Admin tool to any server: what it is open to. */
    public static final int GET_ACCESS_STATE = 30_120;

    /** Anybody to any server: whether it has access control, and who signed this request. */
    public static final int WHO_AM_I = 30_121;

    /**
     * Admin tool to any server: the end of the log of its process.
     *
     * <p>Fields: none; every kind of server takes it. Answer: up to 1 MiB from the end of its log file, as text.
     */
    public static final int GET_RECENT_LOG = 30_122;

    /**
     * Ours: what a server refuses, whether its tasks are well, and whether it would start again.
     *
     * <p>Fields: none; every kind of server takes it. Answer: its probes, failing tasks, refusals and unusable files.
     */
    public static final int GET_VITALS = 30_123;

    /** Ours: a gateway in a process of its own tells a broker its vitals. */
    public static final int REPORT_GATEWAY = 30_124;

    /** Ours: a broker without a role tells a name server what it waits for. */
    public static final int REPORT_WAITING = 30_125;

    /** Master to name server or controller: its super users. The answer has the newest of its cluster. */
    public static final int SHARE_ADMINISTRATORS = 30_128;

    /** Admin tool to any server: which versions of the super users it takes. */
    public static final int GET_ADMINISTRATORS = 30_129;

    /**
     * Admin tool to name server: a new certificate for its process.
     *
     * <p>Fields: none; a NameServer takes it; the body is {@code NewCertificate}, at most 1 MiB. Answer: nothing.
     */
    public static final int INSTALL_CERTIFICATE = 30_135;

    /**
     * Admin tool to NameServer: the certificate authorities that its process trusts.
     *
     * <p>Fields: none; a NameServer takes it. Answer: JSON with their PEM text in {@code authorities}.
     */
    public static final int GET_AUTHORITIES = 30_136;

    /** Admin tool to a broker or NameServer: the clients that it would refuse if it were closed. */
    public static final int GET_TOLERATED_CLIENTS = 30_137;

    /**
     * Admin tool to broker: messages by key, also those that wait, and in all topics.
     *
     * <p>Fields: those of {@code QUERY_MESSAGE}; an empty {@code topic} means all. Answer: stored records, also those
     * that wait for the topic.
     */
    public static final int FIND_MESSAGES = 30_140;

    /**
     * Admin tool to broker: what has become of the message at an offset.
     *
     * <p>Fields: {@code offset}. Answer: the state of that message.
     */
    public static final int GET_MESSAGE_STATES = 30_141;

    /**
     * Admin tool to broker: all that has happened to the message at an offset.
     *
     * <p>Fields: {@code offset}. Answer: its events.
     */
    public static final int GET_MESSAGE_HISTORY = 30_142;

    /**
     * Master to slave: which groups may have pulled the message at an offset there.
     *
     * <p>Fields: {@code offset} and {@code ageMillis}. Answer: the groups, or 22 if the slave can't tell.
     */
    public static final int GET_SLAVE_READERS = 30_143;

    /**
     * Standby to the master of the active site: as ATTACH_REPLICA.
     *
     * <p>Fields: those of 30005, {@code site} and {@code nameServers}. Answer: that of 30005.
     */
    public static final int ATTACH_STANDBY = 30_300;

    /** Standby to the master of the active site: stop appending, and become my standby. */
    public static final int HAND_OVER_SITE = 30_301;

    /** Admin tool or standby to the master of a site: which site is active, and how far the other one is. */
    public static final int GET_SITE_STATUS = 30_302;

    /** Admin tool to standby: take the next step towards being the active master. */
    public static final int PROMOTE_STANDBY = 30_303;

    /** Admin tool to the master of a site: follow the active site, and give up what that lacks. */
    public static final int REJOIN_AS_STANDBY = 30_304;

    /**
     * Admin tool to the active master: the other site is gone for good.
     *
     * <p>Fields: none. Answer: nothing.
     */
    public static final int FORGET_STANDBY = 30_313;

    /**
     * What a master has archived, and what keeps it from archiving.
     *
     * <p>Fields: none. Answer: what a master has archived, its problems and the foreign objects.
     */
    public static final int GET_ARCHIVE_STATUS = 30_390;

    /**
     * Adopts, removes or forgets objects of the archive, or releases a restored store.
     *
     * <p>Fields: {@code action}: {@code adopt}, {@code remove}, {@code forget} or {@code release}; {@code folder}.
     * Answer: nothing.
     */
    public static final int CHANGE_ARCHIVE = 30_391;

    /**
     * What a member has of the messages that its master lacks.
     *
     * <p>Fields: none. Answer: its role, and for each loss the range of its log or of a folder in {@code truncated/}.
     */
    public static final int LIST_SALVAGE = 30_400;

    /**
     * Reads about 1 MiB of such a range.
     *
     * <p>Fields: {@code loss}, {@code folder}, {@code from}, {@code to}. Answer: the range that was read, and its intact records.
     */
    public static final int READ_SALVAGE = 30_401;

    /**
     * Reads about 16 MiB of a master's log, from a position on. If that is of another log, it reads from the start.
     *
     * <p>Fields: {@code offset}, {@code crc}, {@code partedAt}, {@code isDryRun}. Answer: the range that was read, and 16
     * bytes for each message.
     */
    public static final int SCAN_MESSAGE_KEYS = 30_402;

    /**
     * Appends copies of the records in the body, unless the log has their messages behind a position.
     *
     * <p>Fields: those of SCAN_MESSAGE_KEYS. Answer: a byte for each record, when the log is confirmed.
     */
    public static final int APPEND_SALVAGED = 30_403;

    /**
     * Lets a slave move the tail of a loss to {@code truncated/}, and follow its master.
     *
     * <p>Fields: those of READ_SALVAGE. Answer: nothing.
     */
    public static final int TRUNCATE_SALVAGED = 30_404;

    /**
     * Ends a loss whose messages are salvaged. With {@code loss} 0, it ends what the member has reported of that range.
     *
     * <p>Fields: those of READ_SALVAGE. Answer: nothing.
     */
    public static final int END_SALVAGE = 30_405;

    /** Ours: asks the name server of a node what the node has of its cluster. The reply has a {@code NodeState}. */
    public static final int GET_NODE_STATE = 30_430;

    /** Ours: the same, and a node that waits for the data of its cluster goes on without it. */
    public static final int FOUND_CLUSTER = 30_431;

    /**
     * Ours: a broker without a master shows the controller its {@code MemberLog}. The header is that of
     * CONTROLLER_ELECT_MASTER, and the body is empty until a reply was {@code Undecided}.
     */
    public static final int SHOW_LOG = 30_432;

    /** Ours: an operator chooses among the logs of a replica set on nodes. The reply names the master. */
    public static final int CHOOSE_LOG = 30_433;

    /** Ours: asks a controller for the {@code StoredPlan} of its nodes. */
    public static final int GET_PLAN = 30_434;

    /** Ours: a {@code PlanChange}. The leading controller records it, and a node takes it if its own plan is older. */
    public static final int PUT_PLAN = 30_435;

    /** Ours: makes exactly those of a {@code ControllerList} the controllers. */
    public static final int SET_CONTROLLERS = 30_436;

    /** Ours: a node gives up the settings that open it, at once and for good. Field: {@code keys}, separated by commas. */
    public static final int CLOSE_NODE = 30_437;

    /** Ours: a slave on a node passes changed settings of its replica set to the master. The body is that of UPDATE_BROKER_CONFIG. */
    public static final int STORE_SETTINGS = 30_440;

    /** Ours: removes a setting that a replica set on nodes has stored. Fields: {@code key}, {@code dropUnconsumed}. */
    public static final int REMOVE_SETTING = 30_441;

    /** Ours: refuses what UPDATE_AND_CREATE_TOPIC_LIST would refuse for existing topics, and changes nothing. It has the same body. */
    public static final int PREVIEW_TOPIC_UPDATE = 30_445;

    /** Ours: refuses while a topic has unconsumed, delayed or undecided messages, and changes nothing. Field: {@code topic}. */
    public static final int PREVIEW_TOPIC_DELETION = 30_446;

    /** Ours: refuses a {@code fileReservedTime} that needs consent, and changes nothing. Field: {@code value}; empty for that of the node. */
    public static final int PREVIEW_RETENTION = 30_447;

    private static final Map<Integer, String> NAMES = CodeNames.of(RequestCode.class);

    private RequestCode() {}

    /** The name of the code, or the number if it is unknown. */
    public static String nameOf(int code) {
        String name = NAMES.get(code);
        return name == null ? Integer.toString(code) : name;
    }

    /** All known codes with their names. */
    public static Map<Integer, String> names() {
        return NAMES;
    }

    /** Whether the body of a client's request consists of messages. */
    public static boolean carriesMessages(int code) {
        return switch (code) {
            case SEND_MESSAGE,
                    SEND_MESSAGE_V2,
                    SEND_BATCH_MESSAGE,
                    SEND_REPLY_MESSAGE,
                    SEND_REPLY_MESSAGE_V2 ->
                    true;
            default -> false;
        };
    }

    /**
     * Restores the request code from the 16-bit field of a binary header.
     *
     * <p>The POP codes (200050 and up) do not fit into 16 bits, so peers send the low half. These
     * halves collide with no other code. Source: wire spec, "frame", section 4.
     *
     * @param int16Code the field, sign-extended
     */
    public static int fromInt16(int int16Code) {
        if (int16Code < (short) POP_MESSAGE || int16Code > (short) BATCH_ACK_MESSAGE) {
            return int16Code;
        }
        int full = (POP_MESSAGE & ~0xFFFF) | int16Code;
        boolean isPop =
                full <= POP_ROLLBACK
                        || (full >= POP_LITE_MESSAGE && full <= GET_BROKER_LITE_INFO)
                        || full == BATCH_ACK_MESSAGE;
        return isPop ? full : int16Code;
    }
}
