package io.apogeemq.broker.replication;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.config.BrokerConfigKeys.BrokerRole;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.common.config.ConfigValues;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Settings of a master with replicas.
 *
 * @param isSynchronous whether a message is acknowledged only when replicas have it
 * @param wantedCopies members that must have it, the master included; at least 2 count
 * @param mayDegrade whether the members that are in sync suffice
 * @param maxLag a replica that is behind for longer no longer counts as in sync
 * @param silence a connection between members without any sign of life for so long is closed
 */
public record ReplicationConfig(
        boolean isSynchronous,
        int wantedCopies,
        boolean mayDegrade,
        Duration maxLag,
        Duration silence) {

    /** How often a master and a replica of this release show that they are alive. */
    static final Duration HEARTBEAT = Duration.ofMillis(300);

    /** The shortest limit of silence, and that of the default settings. */
    static final Duration SILENCE = Duration.ofMillis(1500);

    /** The limit between sites, where a few lost packets take that long. */
    static final Duration STANDBY_SILENCE = Duration.ofSeconds(10);

    /** The same for RocketMQ's brokers, which send one every five seconds. */
    static final Duration PEER_SILENCE = Duration.ofSeconds(20);

    public static ReplicationConfig of(ConfigValues values) {
        return new ReplicationConfig(
                ReplicationKeys.role(values) == BrokerRole.SYNC_MASTER,
                values.intOf(ReplicationKeys.IN_SYNC_REPLICAS),
                values.bool(ReplicationKeys.ENABLE_AUTO_IN_SYNC_REPLICAS),
                values.duration(ReplicationKeys.HA_MAX_TIME_SLAVE_NOT_CATCHUP),
                silenceOf(values));
    }

    /**
     * Follows both timeouts, so that it defeats neither. The lag counts only up to {@link #PEER_SILENCE}: it may be an hour,
     * and only silence tells a slave that its master's machine has restarted.
     */
    static Duration silenceOf(ConfigValues values) {
        // With the default lag, this is the shortest limit.
        Duration ofLag =
                values.duration(ReplicationKeys.HA_MAX_TIME_SLAVE_NOT_CATCHUP).minusMillis(500);
        return Collections.max(
                List.of(
                        SILENCE,
                        values.duration(ReplicationKeys.CONTROLLER_HEART_BEAT_TIMEOUT),
                        Collections.min(List.of(ofLag, PEER_SILENCE))));
    }

    /** With the shortest limit of silence. */
    public ReplicationConfig(
            boolean isSynchronous, int wantedCopies, boolean mayDegrade, Duration maxLag) {
        this(isSynchronous, wantedCopies, mayDegrade, maxLag, SILENCE);
    }

    public ReplicationConfig {
        requireNonNull(maxLag, "maxLag");
    }
}
