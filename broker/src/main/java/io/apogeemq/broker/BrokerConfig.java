package io.apogeemq.broker;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.config.ConfigConflicts;
import io.apogeemq.broker.config.DelayKeys;
import io.apogeemq.broker.config.HostAddresses;
import io.apogeemq.broker.config.IndexKeys;
import io.apogeemq.broker.config.LookupKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.config.ScrubKeys;
import io.apogeemq.broker.failover.FailoverConfig;
import io.apogeemq.broker.pull.PullConfig;
import io.apogeemq.broker.registration.RegistrationConfig;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.replication.ReplicationConfig;
import io.apogeemq.broker.send.SendConfig;
import io.apogeemq.broker.topic.TopicRules;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.flush.FlushConfig;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import io.apogeemq.store.timer.TimerConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * The configuration of a broker at start: one record per concern, derived from the text form.
 *
 * @param bindAddress local address to listen on
 * @param configDir directory of topics, groups and offsets
 * @param values the text form; settings that can change at run time are read from it
 * @param file the file of the values
 */
public record BrokerConfig(
        BrokerIdentity identity,
        String bindAddress,
        TopicRules topics,
        SendConfig send,
        PullConfig pull,
        RegistrationConfig registration,
        StoreConfig store,
        TimerConfig timers,
        Path configDir,
        ConfigValues values,
        Optional<Path> file) {

    public BrokerConfig {
        requireNonNull(identity, "identity");
        requireNonNull(bindAddress, "bindAddress");
        requireNonNull(topics, "topics");
        requireNonNull(send, "send");
        requireNonNull(pull, "pull");
        requireNonNull(registration, "registration");
        requireNonNull(store, "store");
        requireNonNull(timers, "timers");
        requireNonNull(configDir, "configDir");
        requireNonNull(values, "values");
        requireNonNull(file, "file");
    }

    /**
     * Derives the configuration from the text form.
     *
     * @param home the installation, for the default location of the store
     * @throws ConfigException with all problems
     */
    public static BrokerConfig of(ConfigValues values, Optional<Path> file, Path home) {
        List<ConfigProblem> conflicts = ConfigConflicts.of(values);
        if (!conflicts.isEmpty()) {
            throw new ConfigException(conflicts);
        }
        StoreConfig store = store(values, home);
        BrokerIdentity identity = identity(values).advertising(values);
        return new BrokerConfig(
                identity,
                values.text(BrokerConfigKeys.BIND_ADDRESS),
                topics(values),
                send(values),
                pull(values),
                registration(values),
                store,
                DelayKeys.timers(values),
                store.rootDir().resolve("config"),
                withDerivedDefaults(values, identity, store),
                file);
    }

    /** Fills in derived defaults, so that tools can display them. */
    private static ConfigValues withDerivedDefaults(
            ConfigValues values, BrokerIdentity identity, StoreConfig store) {
        return BrokerConfigKeys.SCHEMA.update(
                values,
                Map.of(
                        BrokerConfigKeys.BROKER_IP1.name(), identity.ip(),
                        BrokerConfigKeys.BROKER_IP2.name(), identity.haIp(),
                        BrokerConfigKeys.HA_LISTEN_PORT.name(), Integer.toString(identity.haPort()),
                        BrokerConfigKeys.STORE_PATH_ROOT_DIR.name(), store.rootDir().toString(),
                        BrokerConfigKeys.STORE_PATH_COMMIT_LOG.name(),
                                store.commitLogDir().toString()));
    }

    private static BrokerIdentity identity(ConfigValues values) {
        int port = values.intOf(BrokerConfigKeys.LISTEN_PORT);
        int haPort = values.intOf(BrokerConfigKeys.HA_LISTEN_PORT);
        String configuredIp = values.text(BrokerConfigKeys.BROKER_IP1);
        String ip = configuredIp.isEmpty() ? HostAddresses.advertised() : configuredIp;
        String haIp = values.text(BrokerConfigKeys.BROKER_IP2);
        return new BrokerIdentity(
                values.text(BrokerConfigKeys.BROKER_CLUSTER_NAME),
                values.text(BrokerConfigKeys.BROKER_NAME),
                values.longOf(BrokerConfigKeys.BROKER_ID),
                ip,
                port,
                haIp.isEmpty() ? ip : haIp,
                haPort == 0 ? port + 1 : haPort);
    }

    private static RegistrationConfig registration(ConfigValues values) {
        return RegistrationConfig.of(
                        LookupKeys.nameServers(values),
                        values.duration(BrokerConfigKeys.REGISTER_NAME_SERVER_PERIOD),
                        values.duration(BrokerConfigKeys.REGISTER_BROKER_TIMEOUT_MILLS))
                .withExternalAddress(values.text(BrokerConfigKeys.EXTERNAL_ADDRESS))
                .withZone(values.text(BrokerConfigKeys.ZONE_NAME));
    }

    private static TopicRules topics(ConfigValues values) {
        return new TopicRules(
                values.intOf(BrokerConfigKeys.DEFAULT_TOPIC_QUEUE_NUMS),
                values.bool(BrokerConfigKeys.CLUSTER_TOPIC_ENABLE),
                values.bool(BrokerConfigKeys.BROKER_TOPIC_ENABLE),
                values.bool(BrokerConfigKeys.TRACE_TOPIC_ENABLE),
                values.text(BrokerConfigKeys.MSG_TRACE_TOPIC_NAME));
    }

    private static SendConfig send(ConfigValues values) {
        return new SendConfig(
                values.text(BrokerConfigKeys.REGION_ID),
                values.bool(BrokerConfigKeys.TRACE_ON),
                (int) values.bytes(BrokerConfigKeys.MAX_MESSAGE_SIZE),
                flushMode(values).flushesFirst(true),
                ackTimeout(values),
                DelayKeys.levels(values).size(),
                values.duration(DelayKeys.TIMER_MAX_DELAY));
    }

    private static Duration ackTimeout(ConfigValues values) {
        return values.duration(
                ReplicationKeys.role(values) == BrokerRole.SYNC_MASTER
                                || values.bool(ReplicationKeys.ENABLE_CONTROLLER_MODE)
                        ? ReplicationKeys.SLAVE_TIMEOUT
                        : BrokerConfigKeys.SYNC_FLUSH_TIMEOUT);
    }

    private static PullConfig pull(ConfigValues values) {
        return new PullConfig(
                values.intOf(BrokerConfigKeys.MAX_TRANSFER_COUNT),
                (int) values.bytes(BrokerConfigKeys.MAX_TRANSFER_BYTES),
                values.bool(BrokerConfigKeys.LONG_POLLING_ENABLE),
                values.duration(BrokerConfigKeys.SHORT_POLLING_TIME_MILLS),
                PullConfig.MAX_WAIT,
                Integer.MAX_VALUE, // the memory budget limits them
                values.bool(BrokerConfigKeys.LITE_PULL_MESSAGE_ENABLE));
    }

    private static StoreConfig store(ConfigValues values, Path home) {
        Path root =
                values.path(BrokerConfigKeys.STORE_PATH_ROOT_DIR)
                        .orElseGet(() -> home.resolve("data").resolve("store"));
        StoreConfig defaults = StoreConfig.defaults(root);
        FlushConfig flush =
                new FlushConfig(
                        flushMode(values),
                        values.duration(BrokerConfigKeys.FLUSH_INTERVAL_COMMIT_LOG));
        int logFileBytes = (int) values.bytes(BrokerConfigKeys.MAPPED_FILE_SIZE_COMMIT_LOG);
        try {
            StoreConfig.Builder store =
                    StoreConfig.at(root)
                            .sizes(
                                    logFileBytes,
                                    (int)
                                            values.bytes(
                                                    BrokerConfigKeys
                                                            .MAPPED_FILE_SIZE_CONSUME_QUEUE),
                                    (int) values.bytes(BrokerConfigKeys.MAX_MESSAGE_SIZE))
                            .flush(flush)
                            .retention(RetentionKeys.read(values))
                            .scrub(ScrubKeys.read(values))
                            .index(IndexKeys.read(values))
                            .delayLevels(DelayKeys.levels(values))
                            .preallocateBytes(Math.min(defaults.preallocateBytes(), logFileBytes))
                            .appendPropertyCrc(
                                    values.bool(BrokerConfigKeys.ENABLED_APPEND_PROP_CRC));
            values.path(BrokerConfigKeys.STORE_PATH_COMMIT_LOG).ifPresent(store::commitLogDir);
            return store.build();
        } catch (IllegalArgumentException e) { // inconsistent sizes
            throw new ConfigException(
                    List.of(
                            values.problem(
                                    BrokerConfigKeys.MAPPED_FILE_SIZE_COMMIT_LOG, e.getMessage())));
        }
    }

    private static FlushMode flushMode(ConfigValues values) {
        return values.isSet(BrokerConfigKeys.FLUSH_DISK_TYPE)
                ? values.enumOf(BrokerConfigKeys.FLUSH_DISK_TYPE, FlushMode.class)
                : FlushMode.MASTER_FLUSH;
    }

    /** The settings of an elected master; empty if the configuration decides who that is. */
    Optional<FailoverConfig> failover() {
        return values.bool(ReplicationKeys.ENABLE_CONTROLLER_MODE)
                ? Optional.of(FailoverConfig.of(values, store.rootDir()))
                : Optional.empty();
    }

    /** Whether this broker accepts messages; a slave copies them. */
    boolean isMaster() {
        return ReplicationKeys.role(values) != BrokerRole.SLAVE;
    }

    MemberStore.Config member() {
        return new MemberStore.Config(
                identity,
                registration.nameServers(),
                store,
                configDir,
                replication(),
                failover().isPresent());
    }

    ReplicationConfig replication() {
        return ReplicationConfig.of(values);
    }

    /**
     * A copy in another role.
     *
     * @param current the settings with the changes that were made at run time
     */
    BrokerConfig as(BrokerRole role, long brokerId, ConfigValues current) {
        ConfigValues inRole =
                BrokerConfigKeys.SCHEMA.update(
                        current,
                        Map.of(
                                BrokerConfigKeys.BROKER_ROLE.name(), role.name(),
                                BrokerConfigKeys.BROKER_ID.name(), Long.toString(brokerId)));
        return with(inRole);
    }

    /** A copy with the settings that have changed at run time. */
    BrokerConfig with(ConfigValues current) {
        int maxBytes = renewed(store.maxMessageBytes(), it -> send(it).maxMessageBytes(), current);
        return new BrokerConfig(
                renewed(identity, identity::advertising, current)
                        .withId(current.longOf(BrokerConfigKeys.BROKER_ID)),
                bindAddress,
                topics,
                renewed(send, BrokerConfig::send, current),
                renewed(pull, BrokerConfig::pull, current),
                renewed(registration, BrokerConfig::registration, current),
                store.toBuilder()
                        .sizes(store.commitLogFileBytes(), store.consumeQueueFileBytes(), maxBytes)
                        .build(),
                timers,
                configDir,
                current,
                file);
    }

    /** Keeps a part whose keys are unchanged: it may have values that no key sets. */
    private <T> T renewed(T part, Function<ConfigValues, T> read, ConfigValues current) {
        T next = read.apply(current);
        return next.equals(read.apply(values)) ? part : next;
    }

    /** A copy with other limits for pulls. */
    BrokerConfig withPull(PullConfig other) {
        return copy(identity, other, registration, store);
    }

    /** A copy with registration intervals that operators can't set. */
    BrokerConfig withRegistration(UnaryOperator<RegistrationConfig> change) {
        return copy(identity, pull, change.apply(registration), store);
    }

    /** A copy with store settings that have no key. */
    BrokerConfig withStore(UnaryOperator<StoreConfig> change) {
        return copy(identity, pull, registration, change.apply(store));
    }

    /** A copy with another port. */
    BrokerConfig onPort(int port) {
        return copy(identity.withPort(port), pull, registration, store);
    }

    private BrokerConfig copy(
            BrokerIdentity identity,
            PullConfig pull,
            RegistrationConfig registration,
            StoreConfig store) {
        return new BrokerConfig(
                identity,
                bindAddress,
                topics,
                send,
                pull,
                registration,
                store,
                timers,
                configDir,
                values,
                file);
    }
}
