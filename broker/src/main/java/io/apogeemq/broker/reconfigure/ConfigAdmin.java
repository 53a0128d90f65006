package io.apogeemq.broker.reconfigure;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.broker.config.UserKeys;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.Lockdown;
import io.apogeemq.remoting.access.SettingsChange;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.GetBrokerConfigResponseHeader;
import io.apogeemq.remoting.protocol.admin.PropertiesText;
import io.apogeemq.remoting.protocol.admin.RemoveSettingRequestHeader;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import io.apogeemq.remoting.protocol.guard.OnlyVisible;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.tls.TlsKeys;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows (26) and changes (25) the settings of the broker.
 *
 * <p>Threads: the admin executor.
 */
final class ConfigAdmin {
    /** What any user may see, because it decides how its own topics and groups behave. */
    private static final Set<String> OF_TOPICS_AND_GROUPS =
            Set.of(
                    "archiveLocation",
                    "autoCreateSubscriptionGroup",
                    "brokerPermission",
                    "fileReservedTime",
                    "useServerSideResetOffset");

    private static final Logger log = LoggerFactory.getLogger(ConfigAdmin.class);

    /** Settings that would let a remote caller choose the files that the broker writes. */
    private static final Set<String> NOT_REMOTELY_CHANGEABLE =
            Set.of(
                    "brokerConfigPath",
                    "rocketmqHome",
                    "configBlackList",
                    UserKeys.MIGRATE_AUTH_FROM_V1_ENABLED.name());

    private static final Duration MIN_RESERVED_TIME = Duration.ofHours(1);

    private final LiveConfig config;
    private final RoleChange role;
    private final SetChanges ofSet;
    private final Lockdown lockdown;
    private final Consumer<Duration> retentionCheck;

    ConfigAdmin(
            LiveConfig config,
            RoleChange role,
            SetChanges ofSet,
            Lockdown lockdown,
            Consumer<Duration> retentionCheck) {
        this.lockdown = requireNonNull(lockdown, "lockdown");
        this.retentionCheck = requireNonNull(retentionCheck, "retentionCheck");
        this.config = requireNonNull(config, "config");
        this.role = requireNonNull(role, "role");
        this.ofSet = requireNonNull(ofSet, "ofSet");
    }

    /** Handles GET_BROKER_CONFIG (26). */
    void show(RemotingCommand request, Reply reply) {
        SortedMap<String, String> settings = new TreeMap<>();
        SortedMap<String, String> exact = new TreeMap<>();
        for (ConfigSetting setting : config.values().settings()) {
            settings.put(setting.key().name(), setting.plainText());
            if (setting.isRounded()) {
                exact.put(setting.key().name(), setting.text());
            }
        }
        settings.putAll(lockdown.settings());
        settings.put(
                ReplicationKeys.MIN_IN_SYNC_REPLICAS.name(), Integer.toString(config.minCopies()));
        if (!reply.rights().sightIn(request).isWhole()) {
            settings.computeIfPresent(
                    "archiveLocation", (key, it) -> it.isEmpty() ? "" : Secret.MASK);
            settings = OnlyVisible.part(settings, OF_TOPICS_AND_GROUPS);
            exact.keySet().retainAll(OF_TOPICS_AND_GROUPS);
        }
        reply.succeed(
                new GetBrokerConfigResponseHeader(
                        WireJson.text(config.version()),
                        new String(PropertiesText.write(exact), UTF_8)),
                PropertiesText.write(settings));
    }

    /**
     * Handles UPDATE_BROKER_CONFIG (25). The remark says what is not saved, or needs a restart.
     */
    void update(RemotingCommand request, Reply reply) {
        Map<String, String> changes = PropertiesText.read(request.bodyBytes());
        changes.keySet().forEach(this::requireAllowed);
        SettingsChange.check(changes, BrokerConfigKeys.SCHEMA, config.values(), reply.rights());
        boolean drops = request.fields().booleanOr(SetChanges.CONSENT, false);
        if (changes.containsKey(RetentionKeys.FILE_RESERVED_TIME.name())) {
            Duration wanted = reservedTime(changes);
            if (!drops && !ofSet.isPassedOn(changes)) {
                retentionCheck.accept(wanted);
            }
        }
        if (role.isAskedBy(changes)) {
            role.begin(changes, warnings -> confirm(changes, warnings, reply));
        } else if (ofSet.isAskedBy(changes)) {
            ofSet.make(changes, drops, reply, warnings -> confirm(changes, warnings, reply));
        } else {
            confirm(changes, config.update(changes), reply);
        }
    }

    /** Handles STORE_SETTINGS. The slave has checked the rights of its sender. */
    void updateForSlave(RemotingCommand request, Reply reply) {
        Set<String> keys = PropertiesText.read(request.bodyBytes()).keySet();
        if (!keys.stream().allMatch(SetKeys::contains)) {
            throw RequestRefused.invalid("a slave passes on only the settings of its replica set");
        }
        update(request, reply);
    }

    /** Handles PREVIEW_RETENTION. */
    void previewRetention(RemotingCommand request, Reply reply) {
        String value = request.fields().stringOr("value", "");
        if (value.isEmpty()) {
            ofSet.previewRemoval(RetentionKeys.FILE_RESERVED_TIME);
        } else {
            retentionCheck.accept(
                    reservedTime(Map.of(RetentionKeys.FILE_RESERVED_TIME.name(), value)));
        }
        reply.succeed();
    }

    /** Handles REMOVE_SETTING. */
    void remove(RemotingCommand request, Reply reply) {
        var header = request.fields().as(RemoveSettingRequestHeader.class);
        requireAllowed(header.key());
        ofSet.remove(header.key(), header.dropUnconsumed(), reply);
    }

    Map<String, String> statusRows() {
        try {
            List<String> keys = config.awaitingRestart();
            return keys.isEmpty()
                    ? Map.of()
                    : Map.of(SettingRows.AWAIT_RESTART, String.join(",", keys));
        } catch (ConfigException e) { // the file is gone or unreadable
            return Map.of();
        }
    }

    private void requireAllowed(String key) {
        List<String> blackList =
                List.of(config.values().text(BrokerConfigKeys.CONFIG_BLACK_LIST).split("[;\\s]+"));
        if (NOT_REMOTELY_CHANGEABLE.contains(key)
                || TlsKeys.isOne(key)
                || blackList.contains(key)) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION, "Can not update config in black list.");
        }
    }

    private static void confirm(Map<String, String> changes, List<String> warnings, Reply reply) {
        String remark = String.join("; ", warnings);
        log.info(
                "settings changed by an administrator keys={} peer={}",
                changes.keySet(),
                reply.connection().remoteAddress());
        if (!remark.isEmpty()) { // RocketMQ's tools don't show the remark
            log.warn("changed settings: {}", remark);
        }
        reply.succeedWithRemark(remark);
    }

    private Duration reservedTime(Map<String, String> changes) {
        Duration wanted =
                RetentionKeys.read(BrokerConfigKeys.SCHEMA.update(config.values(), changes))
                        .fileReservedTime();
        if (wanted.compareTo(MIN_RESERVED_TIME) < 0) {
            throw RequestRefused.invalid(
                    "fileReservedTime is below 1 hour, which would delete nearly all messages at the"
                            + " next cleaning; if that is meant, set it in the configuration file");
        }
        return wanted;
    }
}
