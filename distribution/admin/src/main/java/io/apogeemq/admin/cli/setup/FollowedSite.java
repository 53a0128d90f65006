package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.OwnCertificate;
import io.apogeemq.remoting.tls.Pem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The running cluster for which initCluster writes a standby. Its nodes are asked, since the
 * administrator's folder may be outdated. The standby shares its authority, so nothing changes there.
 *
 * <p>Threads: confined to the main thread. Errors: {@link CommandFailed} or {@link UsageProblem}.
 */
final class FollowedSite implements ClusterOrigin {
    static final String OPTION = "standbyOf";

    private final Invocation call;
    private final Context context;
    private final ClusterPlan goal;
    private final String name;
    private final Survivors brokers;
    private final Authority authority;
    private final List<X509Certificate> trustedByNodes;
    private final Map<String, NodeTrust> trust = new LinkedHashMap<>(); // by the file that has it

    private FollowedSite(Invocation call, List<String> standbyNodes) {
        this.call = call;
        this.context = call.context().orElseThrow();
        this.authority = Authority.of(context.folder(), call.arguments());
        var nodes = NodeInventory.askThoroughly(call.admin(), call.fanout());
        if (nodes.plan().isEmpty()) {
            throw new CommandFailed(
                    "the active site must run, and accept the user and password of '%s': %s"
                            .formatted(context.file(), nodes.problem()));
        }
        Plan plan = nodes.plan().get();
        requireFit(plan, standbyNodes);
        this.goal = plan.goal();
        Map<String, Group> sets = nodes.elections(call.admin()).replicasInfoTable();
        this.name =
                Survivors.mastersOf(sets).stream().map(this::requireActive).toList().get(0).site();
        this.brokers = new Survivors(call, sets);
        this.trustedByNodes = askForAuthorities();
        warnOfFormerSite(new ClusterPlan(standbyNodes).nameServers());
    }

    static FollowedSite ask(Invocation call, List<String> standbyNodes) {
        Path folder = Path.of(call.arguments().require(OPTION));
        for (String file : List.of(Context.FILE_NAME, NodeFiles.SECRETS, NodeFiles.PASSWORD_KEY)) {
            if (!Files.isReadable(folder.resolve(file))) {
                throw new UsageProblem(
                        "--%s '%s' has no %s that you can read; name the administrator's folder of the active site, such as cluster/admin"
                                .formatted(OPTION, folder, file));
            }
        }
        Invocation there = call.at(Context.read(folder));
        try {
            return new FollowedSite(there, standbyNodes);
        } catch (RuntimeException e) {
            there.close();
            throw e;
        }
    }

    private static void requireFit(Plan plan, List<String> standbyNodes) {
        for (String node : standbyNodes) {
            if (plan.now().nodes().contains(node)) {
                throw new UsageProblem(
                        "--nodes: '"
                                + node
                                + "' is a node of the active site; name other machines");
            }
        }
        int sets = plan.goal().replicaSets();
        if (sets > 1 && standbyNodes.size() < ClusterPlan.COPIES) {
            throw new UsageProblem(
                    "--nodes: the active site has %s replica sets, so name at least three machines"
                            .formatted(sets));
        }
    }

    private SiteStatus requireActive(String master) {
        SiteStatus status = call.admin().sites().status(master);
        if (status.isStandby()) {
            throw new CommandFailed(
                    "'%s' is a standby itself; give --%s the folder of the active site"
                            .formatted(master, OPTION));
        }
        if (!status.standbys().isEmpty()) {
            throw new CommandFailed(
                    "'%s' has the standby '%s', and can have only one; stop that site for good first"
                            .formatted(master, status.standbys().get(0).address()));
        }
        return status;
    }

    /** Returns those of the nodes, which may have dropped one that the administrator still has. */
    private List<X509Certificate> askForAuthorities() {
        Path file =
                context.trustFile().orElse(context.folder().resolve(Authority.CERTIFICATE_FILE));
        List<X509Certificate> known = Pem.certificates(file);
        trust.put("'" + file + "'", new NodeTrust(known));
        List<X509Certificate> told = new ArrayList<>();
        for (String node : goal.nodes()) {
            NodeTrust own = NodeTrust.of(call, List.of(ClusterPlan.nameServerOf(node)), List.of());
            if (!own.authorities().isEmpty()) { // else it is down
                trust.put(NodeFiles.CA + " on " + node, own);
                told.addAll(own.authorities());
            }
        }
        return told.isEmpty() ? known : told;
    }

    /** A site that began as a standby looks for the other one only where its own line says. */
    private void warnOfFormerSite(String nameServers) {
        Set<String> addresses = Set.copyOf(ClusterPlan.split(nameServers));
        for (String former : brokers.valuesOf(OPTION)) {
            if (!addresses.containsAll(ClusterPlan.split(former))) {
                call.warn(
                        "The active site has standbyOf=%s. Before the next switch, change that to %s in each node.conf there, and restart those nodes."
                                .formatted(former, nameServers));
            }
        }
    }

    @Override
    public int replicaSets() {
        return goal.replicaSets();
    }

    @Override
    public String prefix() {
        return goal.prefix();
    }

    @Override
    public Authority authority() {
        return authority;
    }

    @Override
    public String context(ClusterPlan plan) {
        ConfigFile file = ConfigFile.read(context.file());
        for (ConfigFile.Entry entry : file.typedEntries()) {
            if (entry.key().matches("tlsClient(Cert|Key)Path") && !entry.value().isBlank()) {
                file =
                        file.with(
                                entry.key(),
                                context.folder().resolve(entry.value().strip()).toString());
            }
        }
        if (context.trustFile().isPresent()) {
            file = file.with("tlsClientTrustCertPath", Authority.CERTIFICATE_FILE);
        }
        return file.with("namesrvAddr", plan.nameServers())
                .with("controllerAddr", plan.controllers())
                .text();
    }

    @Override
    public void addSecrets(NewFiles files, Path folder) {
        NodeFolder.copySecrets(files, folder, context.folder());
    }

    @Override
    public ConfigFile settingsOver(ConfigFile usual) {
        ConfigFile own =
                usual.with(OPTION, goal.nameServers())
                        .with("siteName", name.equals("standby") ? "primary" : "standby");
        ConfigFile secrets = ConfigFile.read(context.folder().resolve(NodeFiles.SECRETS));
        ConfigValues meant = NodeSettings.of(context.folder(), own, secrets).shared();
        brokers.requireSecretsOf(context.folder(), meant);
        return brokers.settingsOverStandby(own, meant);
    }

    @Override
    public List<X509Certificate> trusted() {
        return OwnCertificate.extended(trustedByNodes, authority.trusted()).stream()
                .distinct()
                .toList();
    }

    @Override
    public CertifiedKey issue(String node, SharedNames shared) {
        CertifiedKey key = authority.issue(node, shared);
        List<String> lacking =
                trust.keySet().stream().filter(it -> !trust.get(it).accepts(node, key)).toList();
        if (!lacking.isEmpty()) {
            throw new CommandFailed(
                    "the active site does not trust the authority of the certificate for '%s'; bring others with --certificates, or first append that authority to %s, and to the applications' files"
                            .formatted(node, String.join(", ", lacking)));
        }
        return key;
    }

    @Override
    public void close() {
        call.close();
    }
}
