package io.apogeemq.broker.config;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.tls.TlsKeys;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * All settings of a broker. Names and defaults are RocketMQ's where the meaning is the same. {@code
 * peer-keys.txt} lists RocketMQ's keys without effect here, so that its files work unchanged.
 *
 * <p>Source: broker spec, "Configuration keys".
 */
public final class BrokerConfigKeys {
    /** Role in a group of replicas. */
    public enum BrokerRole {
        ASYNC_MASTER,
        SYNC_MASTER,
        SLAVE
    }

    // who the broker is
    public static final ConfigKey BROKER_CLUSTER_NAME =
            ConfigKey.string("brokerClusterName")
                    .defaultsTo("DefaultCluster")
                    .checkedBy(BrokerConfigKeys::problemWithName)
                    .means("name of the cluster")
                    .build();
    public static final ConfigKey BROKER_NAME =
            ConfigKey.string("brokerName")
                    .defaultsTo(hostName())
                    .defaultShownAs("the host's name")
                    .checkedBy(BrokerConfigKeys::problemWithName)
                    .means("name of the master and its slaves together")
                    .build();
    public static final ConfigKey BROKER_ID =
            ConfigKey.longInteger("brokerId")
                    .means("0 for the master, above it for slaves")
                    .build();
    public static final ConfigKey BROKER_ROLE =
            ConfigKey.oneOf("brokerRole", BrokerRole.class)
                    .means(
                            "SYNC_MASTER: messages are acknowledged when slaves have them; SLAVE: copies its master")
                    .build();
    public static final ConfigKey NAMESRV_ADDR =
            ConfigKey.addresses("namesrvAddr")
                    .reloadable()
                    .means("name servers to register with")
                    .build();
    public static final ConfigKey EMBEDDED_NAMESRV_ADDR =
            ConfigKey.addresses("embeddedNamesrvAddr")
                    .means(
                            "set by mqstandalone: its own name server, which stays when namesrvAddr changes")
                    .build();

    // ports and addresses
    public static final ConfigKey LISTEN_PORT =
            ConfigKey.integer("listenPort")
                    .defaultsTo(10911)
                    .range(0, 65_535)
                    .reloadable()
                    .means(
                            "port for clients; the broker also listens on the port two below; 0:"
                                    + " any free port. A change is advertised at once, and bound"
                                    + " after a restart")
                    .build();
    public static final ConfigKey BIND_ADDRESS =
            ConfigKey.string("bindAddress")
                    .defaultsTo("0.0.0.0")
                    .checkedBy(BrokerConfigKeys::problemWithName)
                    .means("local address to listen on")
                    .build();
    public static final ConfigKey BROKER_IP1 =
            ConfigKey.string("brokerIP1")
                    .defaultShownAs("the host's address")
                    .reloadable()
                    .means("address advertised to clients")
                    .build();
    public static final ConfigKey ADVERTISED_PORT =
            ConfigKey.integer("advertisedPort")
                    .range(0, 65_535)
                    .defaultShownAs("listenPort")
                    .reloadable()
                    .means("port advertised to clients, behind a port mapping; 0: listenPort")
                    .build();
    public static final ConfigKey EXTERNAL_ADDRESS =
            ConfigKey.addresses("externalAddress")
                    .checkedBy(BrokerConfigKeys::problemWithOneAddress)
                    .reloadable()
                    .means(
                            "host:port advertised to clients that ask at a name server's externalListenPort")
                    .build();
    public static final ConfigKey BROKER_IP2 =
            ConfigKey.string("brokerIP2")
                    .defaultShownAs("brokerIP1")
                    .means("address advertised to slaves")
                    .build();
    public static final ConfigKey HA_LISTEN_PORT =
            ConfigKey.integer("haListenPort")
                    .range(0, 65_535)
                    .defaultShownAs("listenPort + 1")
                    .means("port for slaves; 0: listenPort + 1")
                    .build();

    // topics and groups
    public static final ConfigKey AUTO_CREATE_TOPIC_ENABLE =
            ConfigKey.bool("autoCreateTopicEnable")
                    .defaultsTo("true")
                    .reloadable()
                    .means("sending to an unknown topic creates it")
                    .build();
    public static final ConfigKey DEFAULT_TOPIC_QUEUE_NUMS =
            ConfigKey.integer("defaultTopicQueueNums")
                    .defaultsTo(8)
                    .range(1, 1024)
                    .means("maximum number of queues of an auto-created topic")
                    .build();
    public static final ConfigKey CLUSTER_TOPIC_ENABLE =
            ConfigKey.bool("clusterTopicEnable")
                    .defaultsTo("true")
                    .means("clients can send to the topic named like the cluster")
                    .build();
    public static final ConfigKey BROKER_TOPIC_ENABLE =
            ConfigKey.bool("brokerTopicEnable")
                    .defaultsTo("true")
                    .means("clients can send to the topic named like the broker")
                    .build();
    public static final ConfigKey TRACE_TOPIC_ENABLE =
            ConfigKey.bool("traceTopicEnable").means("create the topic for traces").build();
    public static final ConfigKey MSG_TRACE_TOPIC_NAME =
            ConfigKey.string("msgTraceTopicName")
                    .defaultsTo("RMQ_SYS_TRACE_TOPIC")
                    .checkedBy(BrokerConfigKeys::problemWithName)
                    .means("topic for traces")
                    .build();
    public static final ConfigKey AUTO_CREATE_SUBSCRIPTION_GROUP =
            ConfigKey.bool("autoCreateSubscriptionGroup")
                    .defaultsTo("true")
                    .reloadable()
                    .means("unknown consumer groups are created on first use")
                    .build();
    public static final ConfigKey NOTIFY_CONSUMER_IDS_CHANGED_ENABLE =
            ConfigKey.bool("notifyConsumerIdsChangedEnable")
                    .defaultsTo("true")
                    .reloadable()
                    .means("members of a group are notified when others join or leave")
                    .build();
    public static final ConfigKey CHANNEL_EXPIRED_TIMEOUT =
            ConfigKey.duration("channelExpiredTimeout", TimeUnit.MILLISECONDS)
                    .defaultsTo(120_000)
                    .range(1, Long.MAX_VALUE)
                    .means("a client without heartbeat for this long is removed")
                    .build();
    public static final ConfigKey SUBSCRIPTION_WAIT_TIME =
            ConfigKey.duration("subscriptionWaitTime", TimeUnit.MILLISECONDS)
                    .defaultsTo(600_000)
                    .range(0, 86_400_000)
                    .reloadable()
                    .means(
                            "if the members of a group have different subscriptions: how long a retry waits for a member with its topic. If it is set, an ordered or lite pull queue waits only that long for the member that wants its next message, and not until retention is near")
                    .build();
    public static final ConfigKey FLUSH_CONSUMER_OFFSET_INTERVAL =
            ConfigKey.duration("flushConsumerOffsetInterval", TimeUnit.MILLISECONDS)
                    .defaultsTo(5_000)
                    .range(1, Long.MAX_VALUE)
                    .means(
                            "how often consumer offsets are written to their file; one above 64 KiB may wait 12 times as long for changes that are in the log")
                    .build();

    // sending and pulling
    public static final ConfigKey BROKER_PERMISSION =
            ConfigKey.integer("brokerPermission")
                    .defaultsTo(6)
                    .range(0, 7)
                    .reloadable()
                    .means("2: write, 4: read, 6: both")
                    .build();
    public static final ConfigKey ZONE_NAME =
            ConfigKey.string("zoneName")
                    .means(
                            "zone for clients in zone mode; if unset, -Drocketmq.zone or ROCKETMQ_ZONE")
                    .build();
    public static final ConfigKey REGION_ID =
            ConfigKey.string("regionId")
                    .defaultsTo("DefaultRegion")
                    .means("name of the region, sent to producers")
                    .build();
    public static final ConfigKey TRACE_ON =
            ConfigKey.bool("traceOn").defaultsTo("true").means("clients may send traces").build();
    public static final ConfigKey STORE_REPLY_MESSAGE_ENABLE =
            ConfigKey.bool("storeReplyMessageEnable")
                    .defaultsTo("true")
                    .means("replies to requests are also stored, in <cluster>_REPLY_TOPIC")
                    .build();
    public static final ConfigKey WAIT_TIME_IN_SEND_QUEUE =
            ConfigKey.duration("waitTimeMillsInSendQueue", TimeUnit.MILLISECONDS)
                    .defaultsTo(2_000)
                    .range(0, 3_600_000)
                    .reloadable()
                    .means(
                            "how long a send may wait for the disk, the slaves or its quota; keep it"
                                    + " a second below the producers' timeout")
                    .build();
    public static final ConfigKey MAX_UNFLUSHED_BYTES =
            ConfigKey.bytes("maxUnflushedBytes")
                    .defaultsTo(256 << 20)
                    .range(1 << 16, 1L << 40)
                    .reloadable()
                    .means(
                            "sends wait while this much of the log is not on disk; keep it below 5 %"
                                    + " of the memory")
                    .build();
    public static final ConfigKey MAX_MESSAGE_SIZE =
            ConfigKey.bytes("maxMessageSize")
                    .defaultsTo(4 << 20)
                    .range(1024, 12 << 20)
                    .reloadable()
                    .means("maximum size of a message body")
                    .build();
    public static final ConfigKey MAX_LIGHT_QUEUES =
            ConfigKey.integer("maxLmqConsumeQueueNum")
                    .defaultsTo(1_000_000)
                    .range(0, Integer.MAX_VALUE)
                    .reloadable()
                    .means(
                            "maximum number of light queues and lite topics; at most one for each 1,000 bytes of the heap")
                    .build();
    public static final ConfigKey LONG_POLLING_ENABLE =
            ConfigKey.bool("longPollingEnable")
                    .defaultsTo("true")
                    .reloadable()
                    .means("a pull may wait as long as it requests; false: shortPollingTimeMills")
                    .build();
    public static final ConfigKey SHORT_POLLING_TIME_MILLS =
            ConfigKey.duration("shortPollingTimeMills", TimeUnit.MILLISECONDS)
                    .defaultsTo(1_000)
                    .reloadable()
                    .means("how long a pull waits without long polling")
                    .build();
    public static final ConfigKey LITE_PULL_MESSAGE_ENABLE =
            ConfigKey.bool("litePullMessageEnable")
                    .defaultsTo("true")
                    .reloadable()
                    .means("lite pull consumers may pull")
                    .build();
    public static final ConfigKey MAX_TRANSFER_BYTES =
            ConfigKey.bytes("maxTransferBytesOnMessageInMemory")
                    .defaultsTo(1 << 20)
                    .range(1024, 16 << 20)
                    .reloadable()
                    .means(
                            "maximum size of a pull; the first message is returned whatever its"
                                    + " size")
                    .build();
    public static final ConfigKey MAX_TRANSFER_COUNT =
            ConfigKey.integer("maxTransferCountOnMessageInMemory")
                    .defaultsTo(4096)
                    .range(1, 4096)
                    .reloadable()
                    .means("maximum number of messages per pull")
                    .build();

    // registration
    public static final ConfigKey REGISTER_NAME_SERVER_PERIOD =
            ConfigKey.duration("registerNameServerPeriod", TimeUnit.MILLISECONDS)
                    .defaultsTo(30_000)
                    .reloadable()
                    .means("how often the broker registers; limited to 10 to 60 seconds")
                    .build();
    public static final ConfigKey REGISTER_BROKER_TIMEOUT_MILLS =
            ConfigKey.duration("registerBrokerTimeoutMills", TimeUnit.MILLISECONDS)
                    .defaultsTo(24_000)
                    .range(1, Long.MAX_VALUE)
                    .reloadable()
                    .means("timeout for responses of name servers")
                    .build();

    // store
    public static final ConfigKey STORE_PATH_ROOT_DIR =
            ConfigKey.path("storePathRootDir")
                    .defaultShownAs("data/store in the state directory")
                    .means("directory of the store")
                    .build();
    public static final ConfigKey STORE_PATH_COMMIT_LOG =
            ConfigKey.path("storePathCommitLog")
                    .defaultShownAs("commitlog in storePathRootDir")
                    .means("directory of the log")
                    .build();
    public static final ConfigKey MAPPED_FILE_SIZE_COMMIT_LOG =
            ConfigKey.bytes("mappedFileSizeCommitLog")
                    .defaultsTo(1 << 30)
                    .range(1 << 16, StoreConfig.MAX_LOG_FILE_BYTES)
                    .means("size of a log file; fixed once the store exists")
                    .build();
    public static final ConfigKey MAPPED_FILE_SIZE_CONSUME_QUEUE =
            ConfigKey.bytes("mappedFileSizeConsumeQueue")
                    .defaultsTo(6_000_000)
                    .range(1000, 1 << 30)
                    .means("size of a queue file; fixed once the store exists")
                    .build();
    public static final ConfigKey IO_TRANSPORT =
            ConfigKey.oneOf("ioTransport", EventLoops.Transport.class)
                    .means("socket API; AUTO uses epoll if available, else NIO")
                    .build();
    public static final ConfigKey IO_THREADS =
            ConfigKey.integer("ioThreads")
                    .range(0, 64)
                    .means(
                            "threads for connections; 0: one for each core, but a broker leaves one core free")
                    .build();
    public static final ConfigKey FLUSH_DISK_TYPE =
            ConfigKey.oneOf("flushDiskType", List.of(FlushMode.ASYNC_FLUSH, FlushMode.SYNC_FLUSH))
                    .defaultsTo("")
                    .defaultShownAs("not set")
                    .means(
                            "who flushes a message before it is acknowledged. Not set: the master. SYNC_FLUSH: its slaves too. ASYNC_FLUSH: nobody")
                    .build();
    public static final ConfigKey FLUSH_INTERVAL_COMMIT_LOG =
            ConfigKey.duration("flushIntervalCommitLog", TimeUnit.MILLISECONDS)
                    .defaultsTo(500)
                    .range(1, Long.MAX_VALUE)
                    .means(
                            "how often the log is flushed if no answer waits for that; under ASYNC_FLUSH a power cut can lose this much")
                    .build();
    public static final ConfigKey ENABLED_APPEND_PROP_CRC =
            ConfigKey.bool("enabledAppendPropCRC")
                    .defaultsTo("true")
                    .means("each record ends with a checksum that includes its properties")
                    .build();
    public static final ConfigKey SYNC_FLUSH_TIMEOUT =
            ConfigKey.duration("syncFlushTimeout", TimeUnit.MILLISECONDS)
                    .defaultsTo(5_000)
                    .range(1, Long.MAX_VALUE)
                    .reloadable()
                    .means(
                            "how long a producer waits for the flush of a master that waits for no slave")
                    .build();

    public static final ConfigKey CONFIG_BLACK_LIST =
            ConfigKey.string("configBlackList")
                    .means("keys that tools may not change, separated by ';'")
                    .build();

    private static final ConfigKey USE_TLS =
            ConfigKey.bool("useTLS").means("true: the same as tlsEnable=true").build();

    /**
     * Switches of RocketMQ for features that this release lacks: if one is on, the broker refuses
     * to start.
     */
    public static final List<ConfigKey> UNSUPPORTED_SWITCHES =
            List.of(
                    ConfigKey.bool("enableSlaveActingMaster")
                            .means(
                                    "a slave that acts as master is not supported: leave it false, and for failover set enableControllerMode=true and controllerAddr")
                            .build(),
                    ConfigKey.bool("enableDLegerCommitLog")
                            .means(
                                    "the DLedger log is not supported: convert such a store with 'mqstore import' (docs/reference/switching.md#stores-with-dledger), and remove this setting; for failover set enableControllerMode=true and controllerAddr")
                            .build());

    public static final ConfigSchema SCHEMA = schema();

    private BrokerConfigKeys() {}

    private static ConfigSchema schema() {
        ConfigSchema.Builder schema =
                ConfigSchema.builder()
                        .section("Identity")
                        .add(BROKER_CLUSTER_NAME, BROKER_NAME, BROKER_ID, BROKER_ROLE, ZONE_NAME)
                        .add(NAMESRV_ADDR, EMBEDDED_NAMESRV_ADDR)
                        .add(LISTEN_PORT, BIND_ADDRESS, BROKER_IP1, BROKER_IP2)
                        .add(
                                ADVERTISED_PORT,
                                EXTERNAL_ADDRESS,
                                GrpcKeys.PORT,
                                IO_TRANSPORT,
                                IO_THREADS)
                        .section("Replication")
                        .add(HA_LISTEN_PORT)
                        .add(ReplicationKeys.all())
                        .section("Topics and groups")
                        .add(AUTO_CREATE_TOPIC_ENABLE, DEFAULT_TOPIC_QUEUE_NUMS)
                        .add(CLUSTER_TOPIC_ENABLE, BROKER_TOPIC_ENABLE)
                        .add(TRACE_TOPIC_ENABLE, MSG_TRACE_TOPIC_NAME)
                        .add(AUTO_CREATE_SUBSCRIPTION_GROUP, NOTIFY_CONSUMER_IDS_CHANGED_ENABLE)
                        .add(CHANNEL_EXPIRED_TIMEOUT, FLUSH_CONSUMER_OFFSET_INTERVAL)
                        .add(SUBSCRIPTION_WAIT_TIME)
                        .section("Sending and pulling")
                        .add(BROKER_PERMISSION, REGION_ID, TRACE_ON, MAX_MESSAGE_SIZE)
                        .add(STORE_REPLY_MESSAGE_ENABLE, MAX_LIGHT_QUEUES)
                        .add(WAIT_TIME_IN_SEND_QUEUE, MAX_UNFLUSHED_BYTES)
                        .add(LONG_POLLING_ENABLE, SHORT_POLLING_TIME_MILLS)
                        .add(LITE_PULL_MESSAGE_ENABLE, MAX_TRANSFER_BYTES, MAX_TRANSFER_COUNT)
                        .section("Registration")
                        .add(REGISTER_NAME_SERVER_PERIOD, REGISTER_BROKER_TIMEOUT_MILLS)
                        .add(LookupKeys.all())
                        .section("Store")
                        .add(STORE_PATH_ROOT_DIR, STORE_PATH_COMMIT_LOG)
                        .add(MAPPED_FILE_SIZE_COMMIT_LOG, MAPPED_FILE_SIZE_CONSUME_QUEUE)
                        .renamed("mapedFileSizeCommitLog", MAPPED_FILE_SIZE_COMMIT_LOG)
                        .add(FLUSH_DISK_TYPE, FLUSH_INTERVAL_COMMIT_LOG)
                        .add(ENABLED_APPEND_PROP_CRC)
                        .add(SYNC_FLUSH_TIMEOUT)
                        .section("Keeping messages")
                        .add(RetentionKeys.all())
                        .add(ArchiveKeys.all())
                        .add(ScrubKeys.all())
                        .section("Delayed messages")
                        .add(DelayKeys.MESSAGE_DELAY_LEVEL)
                        .add(DelayKeys.TIMER_MAX_DELAY)
                        .add(DelayKeys.START_DELIVER_TIME)
                        .add(DelayKeys.TIMER_LOG_FILE_BYTES)
                        .section("Transactional messages")
                        .add(TransactionKeys.all())
                        .section("POP consumption")
                        .add(PopKeys.all())
                        .add(LiteKeys.all())
                        .section("Index of keys")
                        .add(IndexKeys.all())
                        .section("Access control")
                        .add(AccessKeys.shared())
                        .add(AccessKeys.ACL_ENABLE, AccessKeys.MIN_PASSWORD_LENGTH)
                        .add(UserKeys.all())
                        .section("Metrics")
                        .add(MetricsKeys.all())
                        .section("Settings")
                        .add(CONFIG_BLACK_LIST, ConfigSchema.STRICT);
        TlsKeys.addTo(schema).add(USE_TLS);
        schema.section("Not in this release").add(UNSUPPORTED_SWITCHES.toArray(ConfigKey[]::new));
        addCritical(schema);
        addPeerKeys(schema);
        return schema.build();
    }

    /** Durability, retention, access and the place of the log depend on these. */
    private static void addCritical(ConfigSchema.Builder schema) {
        schema.critical(FLUSH_DISK_TYPE, FLUSH_INTERVAL_COMMIT_LOG, BROKER_ROLE)
                .critical(ReplicationKeys.IN_SYNC_REPLICAS, ReplicationKeys.MIN_IN_SYNC_REPLICAS)
                .critical(ReplicationKeys.ENABLE_CONTROLLER_MODE)
                .critical(RetentionKeys.FILE_RESERVED_TIME, RetentionKeys.DELETE_WHEN)
                .critical(
                        RetentionKeys.DISK_MAX_USED_SPACE_RATIO,
                        RetentionKeys.DISK_SPACE_CLEAN_FORCIBLY_RATIO,
                        RetentionKeys.CLEAN_FILE_FORCIBLY_ENABLE)
                .critical(BIND_ADDRESS, BROKER_PERMISSION, CONFIG_BLACK_LIST)
                .critical(STORE_PATH_ROOT_DIR, STORE_PATH_COMMIT_LOG)
                .critical(USE_TLS)
                .critical(
                        AccessKeys.ACL_ENABLE,
                        AccessKeys.AUTHENTICATION_ENABLED,
                        AccessKeys.AUTHORIZATION_ENABLED)
                .critical(UNSUPPORTED_SWITCHES.toArray(ConfigKey[]::new));
    }

    /** Parses {@code peer-keys.txt}: {@code # reason}, followed by lines of names. */
    private static void addPeerKeys(ConfigSchema.Builder schema) {
        schema.section("Without effect");
        String why = "";
        for (String line : peerKeyLines()) {
            if (line.startsWith("#")) {
                why = line.substring(1).trim();
            } else if (!line.isBlank()) {
                schema.withoutEffect(why, line.trim().split(" "));
            }
        }
    }

    private static List<String> peerKeyLines() {
        List<String> lines = new ArrayList<>();
        try (InputStream in = BrokerConfigKeys.class.getResourceAsStream("peer-keys.txt");
                BufferedReader reader =
                        new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))) {
            String line;
            while ((line = reader.readLine()) != null) {
                lines.add(line);
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the list of RocketMQ's keys", e);
        }
    }

    private static Optional<String> problemWithName(String text) {
        return text.isBlank()
                ? Optional.of("a name; leave it out for the default")
                : Optional.empty();
    }

    private static Optional<String> problemWithOneAddress(String text) {
        return text.contains(";")
                        || text.contains(",")
                        || text.contains("/")
                        || text.startsWith("0.0.0.0:")
                ? Optional.of("one host:port that clients can connect to")
                : Optional.empty();
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "DEFAULT_BROKER"; // RocketMQ's name for a broker on a host without a name
        }
    }
}
