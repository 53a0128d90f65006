package io.apogeemq.broker.config;

import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import java.util.concurrent.TimeUnit;

/** Settings of replication, with RocketMQ's names. */
public final class ReplicationKeys {
    public static final ConfigKey SLAVE_READ_ENABLE =
            ConfigKey.bool("slaveReadEnable")
                    .reloadable()
                    .means(
                            "a master sends consumers of old messages, which are no longer in memory, to"
                                    + " a slave")
                    .build();
    public static final ConfigKey IN_SYNC_REPLICAS =
            ConfigKey.integer("inSyncReplicas")
                    .defaultsTo(1)
                    .range(1, 16)
                    .reloadable()
                    .means(
                            "SYNC_MASTER: copies, the master's included, that a SEND_OK needs; at least 2"
                                    + " whatever the value")
                    .build();
    public static final ConfigKey MIN_IN_SYNC_REPLICAS =
            ConfigKey.integer("minInSyncReplicas")
                    .defaultsTo(1)
                    .range(1, 16)
                    .reloadable()
                    .means(
                            "SYNC_MASTER: with fewer members in sync, the master included, messages are"
                                    + " refused; unless set, 2 in a controller's set of three or more")
                    .build();
    public static final ConfigKey ENABLE_AUTO_IN_SYNC_REPLICAS =
            ConfigKey.bool("enableAutoInSyncReplicas")
                    .reloadable()
                    .means(
                            "SYNC_MASTER: if there are fewer slaves than inSyncReplicas asks for, those"
                                    + " in sync suffice for a SEND_OK")
                    .build();
    public static final ConfigKey HA_MAX_TIME_SLAVE_NOT_CATCHUP =
            ConfigKey.duration("haMaxTimeSlaveNotCatchup", TimeUnit.MILLISECONDS)
                    .defaultsTo(2_000)
                    .range(100, 3_600_000)
                    .reloadable()
                    .means("a slave that is behind for longer is no longer waited for")
                    .build();
    public static final ConfigKey SLAVE_TIMEOUT =
            ConfigKey.duration("slaveTimeout", TimeUnit.MILLISECONDS)
                    .defaultsTo(2_500)
                    .range(1, 3_600_000)
                    .reloadable()
                    .means(
                            "SYNC_MASTER: how long a producer waits for slaves; clients give up after"
                                    + " 3 seconds")
                    .build();

    public static final ConfigKey LOG_REPAIR_TIMEOUT =
            ConfigKey.duration("logRepairTimeout", TimeUnit.MILLISECONDS)
                    .defaultsTo(60_000)
                    .range(0, 86_400_000)
                    .reloadable()
                    .means(
                            "how long the start, timers, transactions and tables wait at a damaged record for a member that does not answer; consumers wait until it is back, unless you set this key")
                    .build();
    public static final ConfigKey ENABLE_CONTROLLER_MODE =
            ConfigKey.bool("enableControllerMode")
                    .means(
                            "a controller elects the master and gives this broker its id; brokerRole and"
                                    + " brokerId are ignored")
                    .build();
    public static final ConfigKey CONTROLLER_ADDR =
            ConfigKey.addresses("controllerAddr").means("controllers: host:port;host:port").build();
    public static final ConfigKey CONTROLLER_HEART_BEAT_TIMEOUT =
            ConfigKey.duration("controllerHeartBeatTimeoutMills", TimeUnit.MILLISECONDS)
                    .defaultsTo(1_500)
                    .range(500, 60_000)
                    .means(
                            "a master that was silent for so long is replaced; raise it to ride out longer pauses")
                    .build();
    public static final ConfigKey BROKER_ELECTION_PRIORITY =
            ConfigKey.integer("brokerElectionPriority")
                    .defaultsTo(Integer.MAX_VALUE)
                    .range(0, Integer.MAX_VALUE)
                    .means("of brokers with equal logs, the one with the lowest number leads")
                    .build();
    public static final ConfigKey PREFERRED_MASTER =
            ConfigKey.bool("preferredMaster")
                    .means("the lead returns to this broker when it has been in sync for a while")
                    .build();

    public static final ConfigKey CLIENT_ROUTE_INTERVAL =
            ConfigKey.duration("clientRouteInterval", TimeUnit.MILLISECONDS)
                    .defaultsTo(30_000)
                    .range(0, 40_000) // mqshutdown waits for a minute
                    .means(
                            "how often the clients fetch routes and send heartbeats; a stopping master stays a little longer than this, and the lead returns after twice as long")
                    .build();

    public static final ConfigKey STANDBY_OF =
            ConfigKey.addresses("standbyOf")
                    .means(
                            "NameServers of the primary site, host:port;host:port: the master of this site copies the master there until it is promoted")
                    .build();
    public static final ConfigKey SITE_NAME =
            ConfigKey.string("siteName")
                    .means(
                            "the same on all brokers of a site; if empty, 'standby' with standbyOf and 'primary' without")
                    .build();

    private ReplicationKeys() {}

    /** All keys, in the order of the reference. */
    static ConfigKey[] all() {
        return new ConfigKey[] {
            SLAVE_READ_ENABLE,
            IN_SYNC_REPLICAS,
            MIN_IN_SYNC_REPLICAS,
            ENABLE_AUTO_IN_SYNC_REPLICAS,
            HA_MAX_TIME_SLAVE_NOT_CATCHUP,
            SLAVE_TIMEOUT,
            LOG_REPAIR_TIMEOUT,
            ENABLE_CONTROLLER_MODE,
            CONTROLLER_ADDR,
            CONTROLLER_HEART_BEAT_TIMEOUT,
            BROKER_ELECTION_PRIORITY,
            PREFERRED_MASTER,
            CLIENT_ROUTE_INTERVAL,
            STANDBY_OF,
            SITE_NAME
        };
    }

    public static String siteName(ConfigValues values) {
        String given = values.text(SITE_NAME);
        if (!given.isEmpty()) {
            return given;
        }
        return values.addresses(STANDBY_OF).isEmpty() ? "primary" : "standby";
    }

    public static BrokerRole role(ConfigValues values) {
        return values.enumOf(BrokerConfigKeys.BROKER_ROLE, BrokerRole.class);
    }

    /** The value of {@code minInSyncReplicas}; 0 if it is not set, and follows the size of the set. */
    public static int writtenMinCopies(ConfigValues values) {
        return values.isSet(MIN_IN_SYNC_REPLICAS) ? values.intOf(MIN_IN_SYNC_REPLICAS) : 0;
    }
}
