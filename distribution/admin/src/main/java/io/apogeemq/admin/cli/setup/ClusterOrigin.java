package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeKeys;
import io.apogeemq.remoting.tls.CertifiedKey;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.apache.commons.cli.Option;

/** Where the secrets, authority and settings of a new cluster come from. Threads: confined to the main thread. */
sealed interface ClusterOrigin extends AutoCloseable
        permits ClusterOrigin.Generated, FollowedSite, SwitchOrigin {
    static ClusterOrigin of(Invocation call, List<String> nodes) {
        boolean switches = call.has(SwitchOrigin.OPTION);
        for (Option option : SwitchOrigin.options().getOptions()) {
            if (!switches && call.has(option.getLongOpt())) {
                throw new UsageProblem(
                        "--" + option.getLongOpt() + " goes with --" + SwitchOrigin.OPTION);
            }
        }
        if (call.arguments().has(FollowedSite.OPTION)) {
            if (switches) {
                throw new UsageProblem(
                        "a standby follows nodes; leave out --" + SwitchOrigin.OPTION);
            }
            if (call.arguments().has(NodeKeys.PREFIX.name())
                    || call.arguments().has("clusterName")) {
                throw new UsageProblem(
                        "a standby has the names of its active site; leave out --clusterName and --replicaSetPrefix");
            }
            return FollowedSite.ask(call, nodes);
        }
        int most = nodes.size() < ClusterPlan.COPIES ? nodes.size() : ClusterPlan.MAX_NODES;
        int sets = call.arguments().intOr("replicaSets", nodes.size(), 1, most);
        String prefix =
                call.arguments()
                        .text(NodeKeys.PREFIX.name())
                        .orElse(switches ? SwitchOrigin.PREFIX : ClusterPlan.USUAL_PREFIX);
        Optional<String> expected = ClusterPlan.expectedOfPrefix(prefix);
        if (expected.isPresent()) {
            throw new UsageProblem(
                    "--replicaSetPrefix '" + prefix + "': expected " + expected.get());
        }
        Optional<String> name =
                call.arguments()
                        .text("clusterName")
                        .or(() -> Optional.of(SwitchOrigin.CLUSTER).filter(any -> switches));
        if (name.filter(it -> !it.matches("\\w[\\w-]{0,63}"))
                .isPresent()) { // topics are named after it
            throw new UsageProblem(
                    "--clusterName '"
                            + name.get()
                            + "': expected up to 64 letters, digits, hyphens and underscores");
        }
        var own =
                new Generated(
                        sets,
                        prefix,
                        name,
                        Authority.ofNewCluster(call.arguments()),
                        Secrets.generate(List.of()));
        return switches ? SwitchOrigin.ask(call, own, nodes) : own;
    }

    int replicaSets();

    String prefix();

    Authority authority();

    /** The text of the administrator's context. */
    String context(ClusterPlan plan);

    void addSecrets(NewFiles files, Path folder);

    default String administrator() {
        return "admin";
    }

    /** What the operator should know of it. */
    default List<String> notes() {
        return List.of();
    }

    default ConfigFile settingsOver(ConfigFile usual) {
        return usual;
    }

    default List<X509Certificate> trusted() {
        return authority().trusted();
    }

    default CertifiedKey issue(String node, SharedNames shared) {
        return authority().issue(node, shared);
    }

    @Override
    default void close() {}

    /** For a cluster that shares nothing with another. */
    record Generated(
            int replicaSets,
            String prefix,
            Optional<String> clusterName,
            Authority authority,
            Secrets secrets)
            implements ClusterOrigin {

        Generated with(Secrets others) {
            return new Generated(replicaSets, prefix, clusterName, authority, others);
        }

        @Override
        public String context(ClusterPlan plan) {
            return AdminFolder.newContext(
                    plan, clusterName.orElse("DefaultCluster"), secrets.admin());
        }

        @Override
        public ConfigFile settingsOver(ConfigFile usual) {
            return clusterName.map(it -> usual.with("brokerClusterName", it)).orElse(usual);
        }

        @Override
        public void addSecrets(NewFiles files, Path folder) {
            NodeFolder.addSecrets(files, folder, secrets);
        }
    }
}
