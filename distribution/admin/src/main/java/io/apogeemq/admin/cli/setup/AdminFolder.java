package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.io.OperatorFile;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.tls.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.stream.Collectors;

/** The administrator's folder: what it gets at first, and how it follows the machines. Threads: confined to the main thread. */
final class AdminFolder {
    static final Path NAME = Path.of("admin");

    private static final String PROMETHEUS_FILE = "prometheus.yml";

    private static final String CONTEXT =
            """
            # For mqadmin and mqconsole: --context THIS_FOLDER, or APOGEE_CONTEXT=THIS_FOLDER
            namesrvAddr=%s
            controllerAddr=%s
            clusterName=%s
            tlsClientTrustCertPath=ca.pem

            # This super user can also sign in to the console.
            accessKey=%s
            secretKey=%s
            """;
    private static final String PROMETHEUS =
            """
            # Give Prometheus this file, ca.pem and the distribution's conf/monitoring/alerts.yml in one folder.
            global:
              # With longer intervals, some faults take more than a minute to raise their alert.
              scrape_interval: 10s
              evaluation_interval: 5s

            rule_files:
              - alerts*.yml

            scrape_configs:
              - job_name: apogeemq
                scheme: https
                tls_config:
                  ca_file: ca.pem
                static_configs:
                  - targets: [%s]
            """;

    private AdminFolder() {}

    static String newContext(ClusterPlan plan, String clusterName, Credentials admin) {
        return CONTEXT.formatted(
                plan.nameServers(),
                plan.controllers(),
                clusterName,
                admin.accessKey(),
                admin.secretKey());
    }

    static void add(NewFiles files, ClusterPlan plan, ClusterOrigin origin, SharedNames shared) {
        files.addSecret(NAME.resolve(Context.FILE_NAME), origin.context(plan));
        files.add(NAME.resolve(PROMETHEUS_FILE), prometheus(plan));
        files.add(NAME.resolve(Authority.CERTIFICATE_FILE), Pem.of(origin.trusted()));
        files.add(NAME.resolve(SharedNames.FILE_NAME), shared.text());
        origin.addSecrets(files, NAME); // for a machine that replaces a node
        if (origin.authority() instanceof Authority.Own own) {
            files.addSecret(NAME.resolve(Authority.KEY_FILE), Pem.of(own.signer().key()));
        }
    }

    static Context contextOf(Invocation call) {
        return call.context()
                .filter(it -> it.controllers().isPresent() && it.clusterName().isPresent())
                .orElseThrow(
                        () ->
                                new UsageProblem(
                                        "add --context with the administrator's folder from initCluster"));
    }

    static void requireWritable(Context context) {
        if (!Files.isWritable(context.folder())) {
            throw new CommandFailed(
                    "nothing was changed: '%s' must get the new list of nodes, so make it writable"
                            .formatted(context.folder()));
        }
    }

    /** Names the machines of the goal. Earlier versions stay as {@code .bak}. */
    static void follow(Invocation call, Context context, Plan plan) {
        if (plan.isRecorded()) {
            plan.now()
                    .nodes()
                    .forEach(
                            it ->
                                    givePlan(
                                            call,
                                            context.folder().resolveSibling(NodeFolder.of(it)),
                                            plan));
        }
        ClusterPlan goal = plan.goal();
        // Any one member names the leader, but commands that ask each fail on one that has left.
        String controllers =
                Collections.disjoint(goal.controllerNodes(), plan.now().controllerNodes())
                        ? goal.controllers() + ';' + plan.now().controllers()
                        : goal.controllers();
        if (context.nameServers().equals(goal.nameServers())
                && context.controllers().equals(Optional.of(controllers))) {
            return;
        }
        try {
            new OperatorFile(context.folder().resolve(PROMETHEUS_FILE))
                    .replace(prometheus(goal).getBytes(StandardCharsets.UTF_8));
            ConfigFile.read(context.file())
                    .with("namesrvAddr", goal.nameServers())
                    .with("controllerAddr", controllers)
                    .write(context.file());
        } catch (IOException e) {
            call.warn(
                    "The change is recorded, but '%s' names the former nodes. Make that writable, and repeat the command: %s"
                            .formatted(context.folder(), e));
        }
    }

    /**
     * Without the plan, a copy of a node's first folder would found a second cluster on a new machine. A folder from which a
     * node runs gets the plan from that node.
     */
    private static void givePlan(Invocation call, Path folder, Plan plan) {
        Path file = folder.resolve(NodeFiles.PLAN);
        byte[] text = plan.text().getBytes(StandardCharsets.UTF_8);
        try {
            if (Files.exists(folder.resolve(NodeFiles.SETTINGS))
                    && !Files.exists(folder.resolve(NodeFiles.JOINED))
                    && !(Files.exists(file) && Arrays.equals(Files.readAllBytes(file), text))) {
                new OperatorFile(file).replace(text);
            }
        } catch (IOException e) {
            call.warn(
                    "'%s' can't be written, so start no new machine from that folder: %s"
                            .formatted(file, e));
        }
    }

    private static String prometheus(ClusterPlan plan) {
        return PROMETHEUS.formatted(
                plan.nodes().stream()
                        .map(
                                node ->
                                        "'"
                                                + ClusterPlan.inUrl(node)
                                                + ":"
                                                + ClusterPlan.METRICS_PORT
                                                + "'")
                        .collect(Collectors.joining(", ")));
    }
}
