package io.apogeemq.node;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigType;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.remoting.access.AccessConfig;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.client.HostAndPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The settings of a node, and those of each of its servers. A server gets every key that it knows.
 *
 * <p>Precedence, highest first: what the plan fixes, arguments and environment, the server's own file
 * with the changes of tools, the node's files, the node's defaults.
 *
 * <p>Threads: immutable. Errors: {@link ConfigException}.
 */
public final class NodeSettings {
    private static final String SOURCE = "mqnode";
    private static final ConfigSchema SCHEMA = schema();
    private static final ConfigKey TLS_MODE = SCHEMA.key("tlsServerMode").orElseThrow();

    /** These follow from the plan, so neither the operator nor a tool sets them. */
    private static final List<String> PLANNED =
            List.of(
                    "brokerName",
                    "brokerId",
                    "brokerRole",
                    "brokerIP1",
                    "listenPort",
                    "haListenPort",
                    "advertisedPort",
                    "namesrvAddr",
                    "fetchNameSrvAddrByDnsLookup",
                    "fetchNamesrvAddrByAddressServer",
                    "enableControllerMode",
                    "controllerAddr",
                    "enableControllerInNamesrv",
                    "controllerDLegerPeers",
                    "controllerDLegerSelfId");

    private static final List<String> PLACES =
            List.of(
                    "storePathRootDir",
                    "storePathCommitLog",
                    "controllerStorePath",
                    "kvConfigPath",
                    "configStorePath");

    /** The process has these once, so a change on one server would have no effect. */
    private static final List<String> OF_PROCESS =
            List.of(
                    "bindAddress",
                    "brokerClusterName",
                    "grpcServerPort",
                    "ioThreads",
                    "ioTransport",
                    "metricsExporterType",
                    "metricsPromExporterHost",
                    "metricsPromExporterPort");

    private final Path folder;
    private final ConfigValues given;
    private final Plan recorded;
    private final ClusterPlan plan;

    private NodeSettings(Path folder, ConfigValues given) {
        this(folder, given, Plan.unrecorded(NodeKeys.plan(given), Replacements.NONE));
    }

    private NodeSettings(Path folder, ConfigValues given, Plan recorded) {
        this.folder = folder;
        this.given = given;
        this.recorded = recorded;
        this.plan = recorded.now();
        refuse(given, PLANNED, "a node derives it from nodeName and nodes, so remove it");
        refuse(
                given,
                List.of("preferredMaster"),
                "remove it, and change it for one broker with updateBrokerConfig");
        refuse(given, PLACES, "remove it, and set stateDir to move all data of the node");
    }

    /**
     * With the plan that the node has kept, if any.
     *
     * @param words {@code key=value} arguments
     */
    public static NodeSettings read(
            Path folder, Map<String, String> environment, List<String> words) {
        if (!Files.exists(folder.resolve(NodeFiles.SETTINGS))) {
            throw new ConfigException(
                    "'%s' has no %s that user '%s' can read; name this machine's folder from 'mqadmin initCluster'"
                            .formatted(
                                    folder, NodeFiles.SETTINGS, System.getProperty("user.name")));
        }
        Path home = folder.toAbsolutePath().normalize();
        Function<Map<String, String>, ConfigValues> settings =
                variables ->
                        SCHEMA.resolver()
                                .file(ConfigFile.read(folder.resolve(NodeFiles.SETTINGS)))
                                .file(ConfigFile.read(folder.resolve(NodeFiles.SECRETS)))
                                .environment(variables)
                                .words(words)
                                .resolve();
        var written = new NodeSettings(home, ImageVolume.resolve(home, environment, settings));
        return new PlanFiles(DurableFiles.onDisk(), DurableFiles.onDisk(), written).applied();
    }

    /** Of a folder that is not written yet. */
    public static NodeSettings of(Path folder, ConfigFile settings, ConfigFile secrets) {
        return new NodeSettings(folder, SCHEMA.resolver().file(settings).file(secrets).resolve());
    }

    NodeSettings withNodes(String nodes) {
        return new NodeSettings(folder, SCHEMA.update(given, Map.of(NodeKeys.NODES.name(), nodes)));
    }

    /** As if the files lacked these keys. */
    NodeSettings without(List<ConfigKey> keys) {
        ConfigValues defaults = SCHEMA.resolver().resolve();
        ConfigValues left = given;
        for (ConfigKey key : keys) {
            left = left.with(key, defaults);
        }
        return new NodeSettings(folder, left, recorded);
    }

    /** The same files under another plan. */
    public NodeSettings with(Plan other) {
        return new NodeSettings(folder, given, other);
    }

    private static ConfigSchema schema() {
        ConfigSchema.Builder all =
                BrokerConfigKeys.SCHEMA.toBuilder().add(NodeKeys.all()).critical(NodeKeys.all());
        NamesrvConfig.SCHEMA.keys().stream()
                .filter(key -> BrokerConfigKeys.SCHEMA.key(key.name()).isEmpty())
                .forEach(all::add);
        return all.build();
    }

    private static void refuse(ConfigValues values, List<String> keys, String advice) {
        for (ConfigSetting setting : values.settings()) {
            if (!setting.isDefault() && keys.contains(setting.key().name())) {
                throw values.refusal(setting.key(), advice);
            }
        }
    }

    /** What the operator has set, without the node's defaults. */
    public ConfigValues given() {
        return given;
    }

    /** What runs now. */
    public ClusterPlan plan() {
        return plan;
    }

    /** Its version is 0 until one is recorded. */
    public Plan recorded() {
        return recorded;
    }

    public String name() {
        return given.text(NodeKeys.NODE_NAME);
    }

    /** Empty if it has none. */
    public String zone() {
        return given.text(NodeKeys.ZONE);
    }

    int generation() {
        return given.intOf(NodeKeys.GENERATION);
    }

    /** With which the node signs its requests. */
    Credentials credentials() {
        return AccessConfig.of(shared()).innerCredentials().orElse(Credentials.NONE);
    }

    /** The sets of which this node has a broker. */
    public List<ReplicaSet> sets() {
        return plan.setsOn(name());
    }

    public Path folder() {
        return folder;
    }

    Path dataDir() {
        return stateDir().resolve(NodeFiles.DATA);
    }

    private Path stateDir() {
        return NodeKeys.stateDir(folder, given);
    }

    /** Nodes on loopback addresses share a machine, so each listens only on its own. */
    public String bindAddress() {
        return ClusterPlan.isLoopback(name()) && !given.isSet(BrokerConfigKeys.BIND_ADDRESS)
                ? name()
                : given.text(BrokerConfigKeys.BIND_ADDRESS);
    }

    /** What the servers have in common, such as TLS, under the keys of a broker. */
    public ConfigValues shared() {
        return resolver(BrokerConfigKeys.SCHEMA, Map.of()).resolve();
    }

    public NamesrvConfig nameServer() {
        return namesrvConfig("namesrv", Map.of());
    }

    /** Empty if this node has none. */
    public Optional<NamesrvConfig> controller() {
        return plan.controllerId(name())
                .map(
                        id ->
                                namesrvConfig(
                                        "controller",
                                        Map.of(
                                                AccessKeys.TRUSTED_SERVER_ADDRESSES.name(),
                                                "",
                                                "controllerDLegerPeers",
                                                plan.controllerPeers(),
                                                "controllerDLegerSelfId",
                                                id)));
    }

    /** Users come only from the masters, so that an empty disk brings no first password back. */
    private NamesrvConfig namesrvConfig(String server, Map<String, String> own) {
        Map<String, String> withoutUser = new HashMap<>(own);
        withoutUser.put(AccessKeys.INITIAL_USER.name(), "");
        return NamesrvConfig.of(
                values(server, NamesrvConfig.SCHEMA, withoutUser), stateDir(), fileOf(server));
    }

    public List<BrokerConfig> brokers() {
        return sets().stream().map(this::broker).toList();
    }

    /** Also for a set of which this node is no member any more. */
    public BrokerConfig broker(ReplicaSet set) {
        return broker(set, Math.max(1, sets().size()));
    }

    /** @param brokers how many share the machine, with those that have yet to leave */
    public BrokerConfig broker(ReplicaSet set, int brokers) {
        Map<String, String> own = new HashMap<>();
        own.put("brokerName", set.brokerName());
        own.put("listenPort", Integer.toString(set.port()));
        own.put("storePathRootDir", dataDir().resolve(set.brokerName()).toString());
        own.put("preferredMaster", Boolean.toString(set.preferredNode().equals(name())));
        own.put(
                "diskSpaceReserve",
                Long.toString(RetentionKeys.read(given).reserveBytes() / brokers));
        for (String ofFirstSet : given.addresses(BrokerConfigKeys.EXTERNAL_ADDRESS)) {
            own.put(
                    "externalAddress",
                    HostAndPort.shifted(ofFirstSet, set.port() - plan.sets().get(0).port()));
        }
        ConfigValues values = values(set.brokerName(), BrokerConfigKeys.SCHEMA, own);
        return BrokerConfig.of(values, Optional.of(fileOf(set.brokerName())), stateDir());
    }

    /** It is beside the server's folder, so that it stays when a store is replaced. */
    private Path fileOf(String server) {
        return dataDir().resolve(server + ".conf");
    }

    private ConfigFile changesOf(String server) {
        return Files.exists(fileOf(server))
                ? ConfigFile.read(fileOf(server))
                : ConfigFile.parse("", "");
    }

    private ConfigValues values(String server, ConfigSchema schema, Map<String, String> own) {
        ConfigFile changes = changesOf(server);
        refuse(
                schema.resolver().file(changes).resolve(),
                closedKeys(),
                "one server of a node can't set it, so remove it");
        Map<String, String> guarded = new HashMap<>(own);
        guarded.put(
                "configBlackList",
                String.join(";", closedKeys())
                        + ';'
                        + given.text(BrokerConfigKeys.CONFIG_BLACK_LIST));
        return resolver(schema, guarded).file(changes).resolve();
    }

    private static List<String> closedKeys() {
        return Stream.of(PLANNED, PLACES, OF_PROCESS).flatMap(List::stream).toList();
    }

    /** The node's settings that the schema has, with those of one server in place of them. */
    public ConfigResolver resolver(ConfigSchema schema, Map<String, String> own) {
        Predicate<String> isKnown = key -> schema.key(key).filter(ConfigKey::hasEffect).isPresent();
        Map<String, String> defaults = defaults();
        defaults.keySet().removeIf(isKnown.negate());
        ConfigResolver resolver = schema.resolver().file(SOURCE, defaults).file(SOURCE, own);
        for (ConfigSetting setting : given.settings()) {
            String key = setting.key().name();
            if (setting.isDefault() || !isKnown.test(key) || own.containsKey(key)) {
                continue;
            }
            if (setting.beatsFile()) {
                resolver.words(List.of(key + '=' + textOf(setting)));
            } else {
                resolver.file(setting.source(), Map.of(key, textOf(setting)));
            }
        }
        return resolver;
    }

    private String textOf(ConfigSetting setting) {
        boolean isPath =
                setting.key().type() == ConfigType.PATH
                        || setting.key().name().matches("tls.*(Path|File)");
        return isPath && !setting.text().isEmpty() ? inFolder(setting.text()) : setting.text();
    }

    private String inFolder(String file) {
        return folder.resolve(file).toString();
    }

    private Map<String, String> defaults() {
        Map<String, String> all = new HashMap<>();
        all.put("bindAddress", bindAddress());
        all.put("metricsPromExporterHost", bindAddress());
        all.put("grpcServerPort", Integer.toString(ClusterPlan.GRPC_PORT));
        all.put("brokerIP1", name());
        all.put("namesrvAddr", plan.nameServers());
        all.put("enableControllerMode", "true");
        all.put("controllerAddr", plan.controllers());
        all.put("minInSyncReplicas", Integer.toString(plan.minInSyncReplicas()));
        all.put("autoCreateTopicEnable", "false");
        all.put("traceTopicEnable", "true"); // no client can create it
        all.put("authorizationEnabled", "true");
        all.put("minPasswordLength", "12");
        all.put("passwordKeyFile", inFolder(NodeFiles.PASSWORD_KEY));
        all.put("tlsServerMode", "enforcing");
        if (!given.text(TLS_MODE).equalsIgnoreCase("disabled")) {
            all.put("tlsEnable", "true"); // plaintext is permitted for applications, not for nodes
        }
        all.put("tlsServerCertPath", inFolder(NodeFiles.CERTIFICATE));
        all.put("tlsServerKeyPath", inFolder(NodeFiles.KEY));
        all.put("tlsServerTrustCertPath", inFolder(NodeFiles.CA));
        return all;
    }

    private String overriding(String server, ConfigKey key) {
        String remedy =
                SetKeys.contains(key.name())
                        ? "run 'mqadmin updateBrokerConfig -k %s --unset'".formatted(key)
                        : "remove that line";
        return "%s has its own %s in '%s'; %s to use the node's"
                .formatted(server, key, fileOf(server), remedy);
    }

    /** A sentence for each line of the node's files that a change on one server overrides. */
    public List<String> overridden() {
        List<String> sentences = new ArrayList<>();
        List<String> servers = new ArrayList<>(List.of("namesrv", "controller"));
        sets().forEach(set -> servers.add(set.brokerName()));
        for (String server : servers) {
            for (ConfigFile.Entry change : changesOf(server).typedEntries()) {
                SCHEMA.key(change.key())
                        .filter(
                                key ->
                                        key.hasEffect()
                                                && given.isSet(key)
                                                && !given.text(key).equals(change.value()))
                        .ifPresent(key -> sentences.add(overriding(server, key)));
            }
        }
        return sentences;
    }
}
