package io.apogeemq.admin.cli.setup;

import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeKeys;
import java.util.Optional;

/**
 * A node's unit for systemd. Its paths are fixed when it is written: the node may change its own
 * settings, so they must not decide what root hands over at a start.
 */
final class NodeUnit {
    private static final String TEXT =
            """
            # Expects the distribution in /opt/apogeemq, and this folder in /var/lib/apogeemq. As root:
            #   useradd --system --home-dir /var/lib/apogeemq --shell /usr/sbin/nologin apogeemq
            #   cp apogeemq.service /etc/systemd/system && systemctl enable --now apogeemq
            # If you set stateDir or archiveLocation later, or link a store to another disk, see
            # /opt/apogeemq/docs/operating/production.md#how-do-i-use-another-disk.
            [Unit]
            Description=ApogeeMQ node %1$s
            Documentation=file:/opt/apogeemq/docs/operating/production.md
            Wants=network-online.target
            After=network-online.target remote-fs.target
            # Each folder on these paths may be a disk of its own in /etc/fstab.
            %2$s
            [Service]
            Type=exec
            User=apogeemq
            Environment=APOGEE_LOG_TO=stdout
            EnvironmentFile=-/etc/default/apogeemq
            ExecStart=/opt/apogeemq/bin/mqnode /var/lib/apogeemq/%1$s
            SyslogIdentifier=apogeemq
            Restart=on-failure
            RestartSec=2
            # A wrong option or setting stays wrong.
            RestartPreventExitStatus=2 6
            # Java's code for a stop that comes before the program runs.
            SuccessExitStatus=143
            TimeoutStartSec=600
            TimeoutStopSec=120
            LimitNOFILE=65536

            StateDirectory=apogeemq/%1$s
            StateDirectoryMode=0700
            %3$s# The node must own what root has put here, such as a restored store or a renewed key.
            ExecStartPre=-+/bin/chown -hR apogeemq /var/lib/apogeemq/%1$s/%4$s
            ExecReload=+/bin/chown -hR apogeemq /var/lib/apogeemq/%1$s/tls
            ProtectSystem=strict
            ProtectHome=yes
            PrivateTmp=yes
            NoNewPrivileges=yes
            CapabilityBoundingSet=

            [Install]
            WantedBy=multi-user.target
            """;

    private NodeUnit() {}

    /** Whether a unit can name the folder without quoting, and does not hide it from the node. */
    static boolean canUse(String folder) {
        return folder.matches("(/\\w[\\w.@+-]*)+/?")
                && !folder.matches("/(home|root|run/user|tmp|var/tmp)(/.*)?");
    }

    static String text(ClusterPlan plan, String node, ConfigFile settings) {
        Optional<String> stateDir = folder(settings, NodeKeys.STATE_DIR);
        String parent = stateDir.orElse("/var/lib/apogeemq/" + NodeFolder.of(node));
        StringBuilder mounts = new StringBuilder();
        // Any set may move here, and a higher replicaSets adds more.
        for (int set = 0; set < Math.max(plan.replicaSets(), plan.nodes().size()); set++) {
            mounts.append(
                    "RequiresMountsFor="
                            + parent
                            + "/data/"
                            + ClusterPlan.setName(plan.prefix(), set)
                            + "/commitlog\n");
        }
        // Others may have files in stateDir too, so only these two folders are handed over.
        String own = stateDir.map(it -> " " + it + "/data " + it + "/logs").orElse("");
        String writable =
                stateDir.map(
                                        it ->
                                                "ReadWritePaths="
                                                        + it
                                                        + "\nExecStartPre=+/bin/mkdir -p"
                                                        + own
                                                        + "\n")
                                .orElse("")
                        + folder(settings, ArchiveKeys.LOCATION)
                                .map(it -> "ReadWritePaths=-" + it + "\n")
                                .orElse("");
        return TEXT.formatted(NodeFolder.of(node), mounts, writable, own);
    }

    private static Optional<String> folder(ConfigFile settings, ConfigKey key) {
        return settings.typedEntries().stream()
                .filter(it -> it.key().equals(key.name()))
                .map(ConfigFile.Entry::value)
                .reduce((earlier, later) -> later)
                .filter(NodeUnit::canUse)
                .map(it -> it.replaceFirst("/$", ""));
    }
}
