package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.ServerUnreachableException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.admin.NewCertificate;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.OwnCertificate;
import io.apogeemq.remoting.tls.Pem;
import io.apogeemq.remoting.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The command renewCertificates: gives each node a new key and certificate over its TLS connection. All
 * nodes are asked first, since one that distrusts the issuer would lose its peers.
 */
public final class RenewCertificates {

    private record Renewal(String node, String address, CertifiedKey key) {}

    private final Invocation call;
    private final Context context;
    private final Path trustFile;
    private final List<X509Certificate> trustedBefore;
    private final Authority authority;
    private final SharedNames shared;
    private final List<X509Certificate> trusted;

    private RenewCertificates(Invocation call) {
        this.call = call;
        this.context =
                call.context()
                        .orElseThrow(
                                () ->
                                        new UsageProblem(
                                                "name the administrator's folder with --context"));
        if (call.arguments().has("namesrvAddr")) {
            throw new UsageProblem("it renews all nodes of the context; leave out -n");
        }
        this.trustFile =
                context.trustFile()
                        .orElseThrow(
                                () ->
                                        new UsageProblem(
                                                "the context needs a tlsClientTrustCertPath"));
        this.trustedBefore = Pem.certificates(trustFile);
        this.shared = SharedNames.read(context.folder()).and(SharedNames.of(call.arguments()));
        this.authority = Authority.of(context.folder(), call.arguments());
        this.trusted = OwnCertificate.extended(trustedBefore, authority.trusted());
    }

    public static Command command() {
        return Command.named("renewCertificates", Subject.CLUSTER)
                .changesWhatItNames()
                .purpose("give all nodes new certificates, without a restart")
                .with(Authority.options())
                .with(SharedNames.option("add this name to every certificate, now and later"))
                .flag(null, "filesOnly", "only write the files, for you to copy")
                .examples(
                        "--context cluster/admin", "--context cluster/admin --certificates issued")
                .runs(call -> new RenewCertificates(call).run());
    }

    private void run() {
        List<Renewal> all = new ArrayList<>();
        // Another administrator may have added a node.
        Optional<ClusterPlan> plan =
                NodeInventory.askThoroughly(call.admin(), call.fanout()).recorded().map(Plan::now);
        List<String> addresses =
                ClusterPlan.split(plan.map(ClusterPlan::nameServers).orElse(context.nameServers()));
        for (String node : plan.map(ClusterPlan::nodes).orElse(context.nodes())) {
            all.add(new Renewal(node, addresses.get(all.size()), issue(node)));
        }
        boolean filesOnly = call.arguments().has("filesOnly");
        List<Renewal> willing =
                filesOnly ? List.of() : all.stream().filter(this::wouldTake).toList();
        saveAuthorities();
        saveNames();
        List<Renewal> done = willing.stream().filter(this::install).toList();
        Map<String, String> toCopy = write(all.stream().filter(it -> !done.contains(it)).toList());
        call.answerMembers(
                json ->
                        json.strings("renewed", done.stream().map(Renewal::node).toList())
                                .texts("toCopy", toCopy),
                out ->
                        toCopy.forEach(
                                (node, folder) ->
                                        out.println(
                                                node
                                                        + ": copy the files of "
                                                        + folder
                                                        + " over those in its tls/, and run 'systemctl reload apogeemq' if it runs under systemd")));
        if (!filesOnly && !toCopy.isEmpty()) {
            throw new CommandFailed(
                    "not renewed: "
                            + String.join(", ", toCopy.keySet())
                            + "; copy the files, or repeat this when all nodes answer");
        }
    }

    private CertifiedKey issue(String node) {
        CertifiedKey key = authority.issue(node, shared);
        try {
            key.requireAccepted(node, trustedBefore);
        } catch (TlsException e) {
            throw new CommandFailed(
                    "the certificate for '%s' has a new authority; first append that to '%s', to each node's %s and to the applications' files"
                            .formatted(node, trustFile, NodeFiles.CA));
        }
        return key;
    }

    private boolean wouldTake(Renewal renewal) {
        try {
            send(renewal, true);
            return true;
        } catch (ServerUnreachableException e) {
            call.warn(e.getMessage());
            return false;
        } catch (MqException e) {
            throw new CommandFailed("nothing was changed: " + e.getMessage(), e);
        }
    }

    private void saveAuthorities() {
        if (trusted.equals(trustedBefore)) {
            return;
        }
        try {
            Pem.replace(trustFile, Pem.of(trusted));
        } catch (IOException e) {
            throw new CommandFailed("'" + trustFile + "' can't be written: " + e);
        }
        for (X509Certificate old : trustedBefore) {
            if (!trusted.contains(old)) {
                call.warn(
                        "The CA was extended. Give applications and Prometheus the new '%s'; their copy ends at %s."
                                .formatted(trustFile, old.getNotAfter().toInstant()));
            }
        }
    }

    private void saveNames() {
        if (!shared.equals(SharedNames.read(context.folder()))) {
            shared.write(context.folder());
            call.line(
                    "For the console, add %s to consoleHosts in each node.conf. It counts from the node's next start."
                            .formatted(SharedNames.of(call.arguments()).list()));
        }
    }

    private boolean install(Renewal renewal) {
        try {
            send(renewal, false);
            call.line(renewal.node() + ": renewed until " + renewal.key().expiry());
            return true;
        } catch (MqException e) {
            call.warn(e.getMessage());
            return false;
        }
    }

    private void send(Renewal renewal, boolean checkOnly) {
        String pem = Pem.of(renewal.key().key()) + Pem.of(renewal.key().chain());
        call.admin()
                .nameServers()
                .installCertificate(
                        renewal.address(),
                        new NewCertificate(renewal.node(), pem, Pem.of(trusted), checkOnly));
    }

    /** Returns the folder of each node's files. */
    private Map<String, String> write(List<Renewal> renewals) {
        if (renewals.isEmpty()) {
            return Map.of();
        }
        Path parent = Path.of("renewed");
        for (int i = 2; Files.exists(context.folder().resolve(parent)); i++) {
            parent = Path.of("renewed-" + i);
        }
        NewFiles files = new NewFiles();
        NodeTrust running = NodeTrust.of(call, ClusterPlan.split(context.nameServers()), trusted);
        Map<String, String> folders = new LinkedHashMap<>();
        for (Renewal renewal : renewals) {
            Path folder = parent.resolve(NodeFolder.of(renewal.node()));
            // The copy replaces the node's authorities, and may be what brings it a new one.
            Stream<X509Certificate> added =
                    running.accepts(renewal.node(), renewal.key())
                            ? Stream.empty()
                            : trusted.stream();
            NodeFolder.addCertificates(
                    files,
                    folder,
                    Stream.concat(running.authorities().stream(), added).distinct().toList(),
                    renewal.key());
            folders.put(
                    renewal.node(),
                    context.folder().resolve(folder).resolve(NodeFiles.KEY).getParent().toString());
        }
        files.writeInto(context.folder());
        return folders;
    }
}
