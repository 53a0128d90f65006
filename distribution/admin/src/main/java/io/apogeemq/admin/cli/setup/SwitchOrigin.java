package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.metadata.UsersFile;
import io.apogeemq.admin.operations.migrate.OldCluster;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeClosing;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.tls.ClientTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.commons.cli.Options;

/**
 * For nodes that will take over from Apache's running cluster. They get its settings and its users, and are no more open.
 *
 * @param settings for each node
 * @param ofContext how the tools reach the old cluster
 */
record SwitchOrigin(
        ClusterOrigin.Generated own,
        Map<String, String> settings,
        Map<String, String> ofContext,
        UsersFile users,
        List<String> notes)
        implements ClusterOrigin {
    static final String OPTION = "switchFrom";
    static final String PREFIX = "mq";
    static final String CLUSTER = "Nodes";

    private static final String NOBODY = "none";

    static Options options() {
        return new Options()
                .addOption(
                        OptionTexts.value(
                                "aclFile",
                                "with --switchFrom: a copy of the old brokers' plain_acl.yml"))
                .addOption(
                        OptionTexts.value(
                                "openTo",
                                "with --switchFrom, if the old brokers ask for no password: the networks whose clients need none yet, or 'none'"))
                .addOption(
                        OptionTexts.value(
                                "oldTls",
                                "with --switchFrom: 'unverified', or a file with the certificates to trust (default: off)"))
                .addOption(
                        OptionTexts.value(
                                "accept",
                                "with --switchFrom: keep the nodes' defaults of these settings, separated by commas"));
    }

    static SwitchOrigin ask(Invocation call, ClusterOrigin.Generated own, List<String> nodes) {
        String nameServers = call.arguments().require(OPTION);
        String tls = call.arguments().text("oldTls").orElse("off");
        if (!tls.matches("off|unverified")) {
            if (!Files.isRegularFile(Path.of(tls))) {
                throw new UsageProblem(
                        "--oldTls must be off, unverified, or a file with the certificates to trust");
            }
            tls = Path.of(tls).toAbsolutePath().toString();
        }
        ClientTls reach = Context.oldTls(tls, Path.of(""));
        try (AdminClient admin =
                AdminClient.connect(
                        nameServers, it -> it.credentials(call.credentials()).tls(reach))) {
            OldCluster old = OldCluster.read(admin, call.fanout());
            requireOwnNames(old, own);
            Set<String> ordered = new TreeSet<>();
            admin.nameServers()
                    .addresses()
                    .forEach(it -> ordered.addAll(OldCluster.withOrderConf(admin, it)));
            if (!ordered.isEmpty()) {
                throw OldCluster.refusalOfOrderConf(ordered);
            }

            List<String> notes = new ArrayList<>();
            Map<String, String> settings = new LinkedHashMap<>(carried(call, old, nodes));
            settings.forEach(
                    (key, value) ->
                            notes.add("Took " + key + "=" + value + " from the old brokers."));
            settings.put(NodeClosing.TRUSTED, String.join(",", old.ipAddresses()));
            if (!reach.isEnabled() || takesPlaintext(nameServers)) {
                settings.put(NodeClosing.TLS_MODE, "permissive");
            }
            settings.putAll(opening(call, old));
            UsersFile users = users(call, old, own.clusterName().orElseThrow());
            notes.add(
                    settings.containsKey(AccessKeys.LOG_ONLY.name())
                            ? "Clients at "
                                    + call.arguments().require("openTo")
                                    + " need no user until switchFinish."
                            : "Access control is on. Users from the old brokers: "
                                    + users.users().size()
                                    + ".");
            notes.add(
                    "When the nodes run, go on with 'mqadmin topicSwitch --prepare'. The applications keep their settings until then.");
            return new SwitchOrigin(
                    own.with(Secrets.generate(users.names())),
                    settings,
                    context(call, old, tls),
                    users,
                    notes);
        }
    }

    private static void requireOwnNames(OldCluster old, ClusterOrigin.Generated own) {
        if (old.all(BrokerNode::cluster).contains(own.clusterName().orElseThrow())) {
            throw new UsageProblem(
                    "the old cluster is named '"
                            + own.clusterName().orElseThrow()
                            + "'; give the nodes another --clusterName");
        }
        if (old.all(BrokerNode::brokerName).stream()
                .anyMatch(it -> it.matches(own.prefix() + "-[a-z]"))) {
            throw new UsageProblem(
                    "old brokers are named like '"
                            + own.prefix()
                            + "-a'; give the nodes another --replicaSetPrefix");
        }
    }

    private static Map<String, String> carried(
            Invocation call, OldCluster old, List<String> nodes) {
        String copies = "minInSyncReplicas";
        Map<String, String> defaults =
                BrokerConfigKeys.SCHEMA.keys().stream()
                        .filter(ConfigKey::hasEffect)
                        .collect(Collectors.toMap(ConfigKey::name, ConfigKey::defaultText));
        defaults.put(copies, Integer.toString(new ClusterPlan(nodes).minInSyncReplicas()));
        Map<String, String> carried = old.settingsOver(defaults, call.names("accept"));
        carried.forEach(
                (key, value) ->
                        BrokerConfigKeys.SCHEMA
                                .key(key)
                                .orElseThrow()
                                .problemWith(value)
                                .or(
                                        () ->
                                                Optional.of("these nodes keep fewer copies")
                                                        .filter(
                                                                any ->
                                                                        key.equals(copies)
                                                                                && Integer.parseInt(
                                                                                                value)
                                                                                        > Math.min(
                                                                                                ClusterPlan
                                                                                                        .COPIES,
                                                                                                nodes
                                                                                                        .size())))
                                .ifPresent(
                                        problem -> {
                                            throw new CommandFailed(
                                                    "the old brokers have %s=%s, which nodes can't take over: %s. --accept %1$s keeps the nodes' default"
                                                            .formatted(key, value, problem));
                                        }));
        return carried;
    }

    /** The old brokers then register without TLS. */
    private static boolean takesPlaintext(String nameServers) {
        try (AdminClient plain = AdminClient.connect(nameServers, it -> it.tls(ClientTls.OFF))) {
            return Asked.of(nameServers, plain.cluster()::info).answer().isPresent();
        }
    }

    private static Map<String, String> opening(Invocation call, OldCluster old) {
        String networks = call.arguments().text("openTo").orElse("");
        if (old.isGuarded() ? !networks.matches(NOBODY + "|") : networks.isEmpty()) {
            throw new UsageProblem(
                    old.isGuarded()
                            ? "the old brokers have access control, so the nodes get it too; leave out --openTo"
                            : "the old brokers ask for no password. Name the networks of your applications, as in --openTo 10.1.0.0/16, and the nodes serve those without one for now. With --openTo none, every application needs a user first");
        }
        if (networks.matches(NOBODY + "|")) {
            return Map.of();
        }
        AccessKeys.CLIENT_ADDRESSES
                .problemWith(networks)
                .ifPresent(
                        problem -> {
                            throw new UsageProblem("--openTo: " + problem);
                        });
        Map<String, String> open = new LinkedHashMap<>();
        open.put(AccessKeys.LOG_ONLY.name(), "true");
        open.put(AccessKeys.CLIENT_ADDRESSES.name(), networks);
        open.put(AccessKeys.SERVE_PRIVATE_NETWORKS.name(), "false");
        open.put(AccessKeys.ADMIN_ADDRESSES.name(), "127.0.0.1,::1");
        return open;
    }

    private static UsersFile users(Invocation call, OldCluster old, String cluster) {
        Optional<String> file = call.arguments().text("aclFile");
        if (old.hasAclFile() && file.isEmpty()) {
            throw new UsageProblem(
                    "the old brokers keep their accounts in files. Copy conf/plain_acl.yml and the folder conf/acl from one of them, and add --aclFile plain_acl.yml");
        }
        return old.users(
                        file.stream()
                                .map(it -> UsersFile.ofAccounts(Path.of(it), cluster, call::warn))
                                .toList())
                .movedTo(cluster, old.all(BrokerNode::cluster));
    }

    private static Map<String, String> context(Invocation call, OldCluster old, String tls) {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put(Context.OLD_BROKERS, String.join(";", old.all(BrokerNode::address)));
        lines.put(
                Context.OLD_NAME_SERVERS, String.join(";", old.admin().nameServers().addresses()));
        lines.put("oldTls", tls);
        if (call.credentials().isPresent()) {
            lines.put("oldAccessKey", call.credentials().accessKey());
            lines.put("oldSecretKey", call.credentials().secretKey());
        }
        return lines;
    }

    private static ConfigFile with(ConfigFile file, Map<String, String> lines) {
        ConfigFile changed = file;
        for (var line : lines.entrySet()) {
            changed = changed.with(line.getKey(), line.getValue());
        }
        return changed;
    }

    @Override
    public int replicaSets() {
        return own.replicaSets();
    }

    @Override
    public String prefix() {
        return own.prefix();
    }

    @Override
    public Authority authority() {
        return own.authority();
    }

    @Override
    public String administrator() {
        return own.secrets().admin().accessKey();
    }

    @Override
    public String context(ClusterPlan plan) {
        return with(ConfigFile.parse(Context.FILE_NAME, own.context(plan)), ofContext).text();
    }

    @Override
    public ConfigFile settingsOver(ConfigFile usual) {
        return with(own.settingsOver(usual), settings);
    }

    @Override
    public void addSecrets(NewFiles files, Path folder) {
        own.addSecrets(files, folder);
        if (folder.equals(AdminFolder.NAME) && !users.users().isEmpty()) {
            files.addSecret(folder.resolve(UsersFile.NAME), WireJson.text(users));
        }
    }

    @Override
    public String toString() {
        return "the origin of nodes beside Apache's cluster";
    }
}
