package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeKeys;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.Pem;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a new node gets in its folder. Threads: pure functions. */
final class NodeFolder {
    private static final String SETTINGS =
            """
            # Start this node with: bin/mqnode THIS_FOLDER
            nodeName=%s

            # These two lines are the same on all nodes. The file 'plan' overrides them, if there is one.
            nodes=%s
            replicaSets=%s

            # Messages and logs are kept in this folder, unless you name another.
            # Under systemd, see docs/operating/production.md#how-do-i-use-another-disk before you do.
            #stateDir=/data/apogeemq

            # Any setting of a broker can follow, and holds for all brokers of this node.
            #fileReservedTime=72
            """;
    private static final String SECRETS =
            """
            # The first user. Change its password with 'mqadmin updateUser', and not here.
            initAuthenticationUser={"username":"%s","password":"%s"}
            # With this the servers prove themselves to each other. It is the same on all nodes.
            innerClientAuthenticationCredentials={"accessKey":"%s","secretKey":"%s"}
            """;

    private NodeFolder() {}

    /** Its name. The colons of an IPv6 address would mean something else to scp, systemd and Windows. */
    static Path of(String node) {
        return Path.of(node.replace(':', '_'));
    }

    static ConfigFile settings(ClusterPlan plan, String node) {
        return named(
                ConfigFile.parse(
                        NodeFiles.SETTINGS,
                        SETTINGS.formatted(
                                node,
                                String.join(",", plan.nodes()),
                                Math.min(plan.nodes().size(), plan.replicaSets()))),
                plan);
    }

    private static ConfigFile named(ConfigFile settings, ClusterPlan plan) {
        return plan.prefix().equals(ClusterPlan.USUAL_PREFIX)
                ? settings
                : settings.with(NodeKeys.PREFIX.name(), plan.prefix());
    }

    /** Returns the settings with the node's place in the plan. The list must be valid even if a recorded plan overrides it. */
    static ConfigFile placed(ConfigFile settings, Plan plan, String node) {
        List<String> nodes = (plan.leaving().contains(node) ? plan.now() : plan.goal()).nodes();
        int sets = Math.min(nodes.size(), plan.goal().replicaSets());
        return named(settings, plan.goal())
                .with(NodeKeys.NODE_NAME.name(), node)
                .with(NodeKeys.NODES.name(), String.join(",", nodes))
                .with(NodeKeys.REPLICA_SETS.name(), Integer.toString(sets))
                .with(NodeKeys.GENERATION.name(), Integer.toString(plan.generation(node)));
    }

    static ConfigFile inZone(ConfigFile settings, Optional<String> zone) {
        return zone.map(it -> settings.with(NodeKeys.ZONE.name(), it)).orElse(settings);
    }

    static void addSettings(NewFiles files, Plan plan, String node, ConfigFile settings) {
        files.add(of(node).resolve(NodeFiles.SETTINGS), settings.text());
        files.add(of(node).resolve("apogeemq.service"), NodeUnit.text(plan.goal(), node, settings));
        if (plan.isRecorded()) {
            files.add(of(node).resolve(NodeFiles.PLAN), plan.text());
        }
    }

    /** @param folders by the name of their node */
    static void printStart(PrintStream out, Map<String, String> folders) {
        folders.forEach(
                (node, folder) -> {
                    out.println("Copy " + folder + " to " + node + ", and start it there:");
                    out.println("  bin/mqnode " + ShellQuoting.word(folder.toString()));
                });
        if (!folders.isEmpty()) {
            out.println(
                    "A new folder lacks the files that you have added on the other machines, and the settings of their NameServers.");
        }
    }

    static void addSecrets(NewFiles files, Path folder, Secrets secrets) {
        files.addSecret(
                folder.resolve(NodeFiles.SECRETS),
                SECRETS.formatted(
                        secrets.admin().accessKey(),
                        secrets.admin().secretKey(),
                        secrets.servers().accessKey(),
                        secrets.servers().secretKey()));
        files.addSecret(folder.resolve(NodeFiles.PASSWORD_KEY), secrets.passwordKey() + "\n");
    }

    static void copySecrets(NewFiles files, Path folder, Path from) {
        files.addSecret(
                folder.resolve(NodeFiles.SECRETS),
                ConfigFile.read(from.resolve(NodeFiles.SECRETS)).text());
        String name = NodeFiles.PASSWORD_KEY; // unchanged, since nodes compare its fingerprint
        try {
            files.addSecret(folder.resolve(name), Files.readString(from.resolve(name)));
        } catch (IOException e) {
            throw new CommandFailed(
                    "nothing was changed: '" + from.resolve(name) + "' can't be read: " + e);
        }
    }

    static void addCertificates(
            NewFiles files, Path folder, List<X509Certificate> trusted, CertifiedKey own) {
        files.add(folder.resolve(NodeFiles.CA), Pem.of(trusted));
        files.add(folder.resolve(NodeFiles.CERTIFICATE), Pem.of(own.chain()));
        files.addSecret(folder.resolve(NodeFiles.KEY), Pem.of(own.key()));
    }
}
