package io.apogeemq.node;

import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.config.Lockdown;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns a node to its strict defaults after a switch from Apache's cluster, without a restart. It can only close a node.
 *
 * <p>Threads: any; it writes a file.
 */
public final class NodeClosing {
    private static final Logger log = LoggerFactory.getLogger(NodeClosing.class);

    public static final String TLS_MODE = "tlsServerMode";

    public static final String TRUSTED = AccessKeys.TRUSTED_SERVER_ADDRESSES.name();

    /** These open a node to clients without a user. The running servers end the first by a change of their settings. */
    public static final List<String> OPENING =
            List.of(
                    AccessKeys.LOG_ONLY.name(),
                    AccessKeys.ADMIN_ADDRESSES.name(),
                    AccessKeys.CLIENT_ADDRESSES.name(),
                    AccessKeys.SERVE_PRIVATE_NETWORKS.name());

    private final PlanWatch watch;
    private final Lockdown lockdown;
    private final CompletableFuture<Void> tlsRequired = new CompletableFuture<>();

    public NodeClosing(PlanWatch watch, Lockdown lockdown) {
        this.watch = watch;
        this.lockdown = lockdown;
    }

    /** Runs the action once the node takes only TLS. */
    @SuppressWarnings("FutureReturnValueIgnored")
    public void onTlsRequired(Runnable action) {
        tlsRequired.thenRun(action);
    }

    /** CLOSE_NODE (30437). */
    public synchronized void serve(RemotingCommand request, Reply reply) {
        List<String> names = ClusterPlan.split(request.fields().requireString("keys"));
        if (!names.stream()
                .allMatch(
                        it -> it.equals(TLS_MODE) || it.equals(TRUSTED) || OPENING.contains(it))) {
            throw RequestRefused.invalid(
                    "a node gives up only %s, %s and %s".formatted(TLS_MODE, TRUSTED, OPENING));
        }
        names.forEach(it -> reply.rights().note("settings", it));
        NodeSettings node = watch.settings();
        List<ConfigSetting> set =
                node.given().settings().stream()
                        .filter(it -> !it.isDefault() && names.contains(it.key().name()))
                        .toList();
        if (!set.isEmpty()) {
            requireTlsAmongNodes(node, names);
            removeFromFile(node, set);
            List<ConfigKey> keys = set.stream().map(ConfigSetting::key).toList();
            ConfigValues strict = watch.unset(keys).shared();
            keys.stream()
                    .filter(it -> !it.isReloadable())
                    .forEach(it -> lockdown.add(it, strict.text(it)));
            if (names.contains(TLS_MODE)) {
                tlsRequired.complete(null);
            }
            log.info("this node has returned to its strict defaults keys={}", keys);
        }
        reply.succeed();
    }

    private static void requireTlsAmongNodes(NodeSettings node, List<String> names) {
        if (names.contains(TLS_MODE)
                && !TlsSettings.ofServer(node.shared(), System.getProperties())
                        .client()
                        .isEnabled()) {
            throw RequestRefused.illegalOperation(
                    "the nodes don't use TLS among themselves yet; set tlsServerMode=permissive without tlsEnable=false, and restart them");
        }
    }

    private static void removeFromFile(NodeSettings node, List<ConfigSetting> settings) {
        Path file = node.folder().resolve(NodeFiles.SETTINGS);
        List<String> names = settings.stream().map(it -> it.key().name()).toList();
        String advice =
                "; remove %s from the settings of node '%s' by hand, and restart it"
                        .formatted(String.join(", ", names), node.name());
        if (settings.stream()
                .anyMatch(it -> it.beatsFile() || it.source().contains(NodeFiles.SECRETS))) {
            throw RequestRefused.illegalOperation(
                    "a value does not come from " + NodeFiles.SETTINGS + advice);
        }
        try {
            ConfigFile.read(file).without(names::contains).write(file);
        } catch (IOException e) {
            throw RequestRefused.illegalOperation("'" + file + "' can't be written: " + e + advice);
        }
    }
}
