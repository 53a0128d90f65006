package io.apogeemq.admin.cli.migrate;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.growth.MixedCluster;
import io.apogeemq.admin.cli.growth.PlanFlags;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.DeadLetterMove;
import io.apogeemq.admin.operations.growth.Report;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.admin.operations.migrate.SendFence;
import io.apogeemq.admin.operations.migrate.TopicStates;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.NameServerAdmin;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeClosing;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The command {@code switchFinish}: drains and retires Apache's brokers, and then turns on the nodes' access control and TLS.
 * Each part can be repeated. The context records the drain, because the old brokers can't be checked once they are retired.
 */
public final class SwitchFinish {
    private final Invocation call;
    private final AdminClient admin;
    private final Context context;

    private SwitchFinish(Invocation call) {
        this.call = call;
        this.admin = call.admin();
        this.context =
                call.context()
                        .orElseThrow(
                                () ->
                                        new UsageProblem(
                                                "add --context with the administrator's folder from initCluster"));
    }

    public static Command command() {
        return Command.named("switchFinish", Subject.CLUSTER)
                .changesWhatItNames()
                .destructive()
                .purpose(
                        "retire Apache's brokers once nothing needs them, and turn on the nodes' access control and TLS")
                .with(Remains.options())
                .flag(null, "keepPlaintext", "go on serving clients without TLS")
                .with(CloseCheck.options())
                .with(
                        Waiting.option(
                                "the old brokers are drained, and again until all clients have a user and TLS"))
                .examples("--wait 600", "--wait 600 --ignoreGroup retired --keepPlaintext")
                .runs(call -> new SwitchFinish(call).run());
    }

    private void run() {
        long quietMillis = CloseCheck.quietMillis(call);
        if (!Files.isWritable(context.folder())) {
            throw new CommandFailed(
                    "nothing was changed: '"
                            + context.folder()
                            + "' must record the progress, so make it writable");
        }
        if (!context.oldBrokers().isEmpty()) {
            Remains remains = drain();
            if (!remains.canStop()) {
                call.exitWith(1);
                call.answerMembers(
                        json ->
                                json.member("state", "draining")
                                        .strings("problems", remains.problems())
                                        .objects("leftovers", remains.leftovers()),
                        out -> {
                            remains.print(out);
                            out.println("Nothing is retired yet. Repeat this command.");
                        });
                return;
            }
            edit(
                    context.file(),
                    it ->
                            it.without(Context.OLD_BROKERS::equals)
                                    .with(
                                            Context.RETIRED_BROKERS,
                                            String.join(";", context.oldBrokers())));
        }
        retire(
                Stream.concat(
                                context.oldBrokers().stream(),
                                context.oldServers(Context.RETIRED_BROKERS).stream())
                        .toList());
        close(quietMillis);
    }

    /** Changes nothing while a topic has yet to move. */
    private Remains drain() {
        MixedCluster cluster = MixedCluster.of(call);
        Remains first = Remains.find(call, cluster);
        List<String> unmoved = new ArrayList<>();
        cluster.topics(admin)
                .forEach(
                        (topic, state) -> {
                            if (state == TopicStates.State.MOVING
                                    || (!state.isFinal()
                                            && !call.names("ignoreTopic").contains(topic))) {
                                unmoved.add(topic);
                            }
                        });
        if (!unmoved.isEmpty()) {
            throw new CommandFailed(
                    "nothing was changed, since these topics have yet to move with 'mqadmin topicSwitch': "
                            + String.join(", ", unmoved));
        }
        if (!first.problems().isEmpty()) {
            return first;
        }
        for (BrokerNode broker : cluster.oldBrokers()) {
            if (!SendFence.refusesSends(
                    admin.cluster().brokerConfig(broker.address()), call.clock().millis())) {
                admin.cluster()
                        .updateBrokerConfig(
                                broker.address(),
                                Map.of(SendFence.SENDS_FROM, SendFence.YEAR_3000));
            }
        }
        call.say(
                "The old brokers refuse all sends now. Their groups, timers and transactions go on.");
        Session session = Session.of(call, PlanFlags.read(call.arguments()));
        cluster.copyGroups(session);
        var letters = new DeadLetterMove(session, cluster.nodeSets(), true);
        return Waiting.until(
                call,
                () -> {
                    MixedCluster now = MixedCluster.of(call);
                    letters.from(now.oldBrokers(), any -> true);
                    return Remains.find(call, now);
                },
                Remains::canStop);
    }

    /** The trust ends first, so that no broker registers again. */
    private void retire(List<String> drained) {
        MixedCluster cluster = MixedCluster.of(call);
        List<BrokerNode> old =
                cluster.brokers().stream()
                        .filter(it -> !cluster.nodeSets().contains(it.brokerName()))
                        .toList();
        for (BrokerNode broker : old) {
            if (!drained.contains(broker.address())) {
                throw new CommandFailed(
                        "broker '%s' at %s is not known to be drained; add it to %s in the context"
                                .formatted(
                                        broker.brokerName(),
                                        broker.address(),
                                        Context.OLD_BROKERS));
            }
        }
        closeNodes(List.of(NodeClosing.TRUSTED));
        if (drained.isEmpty()) {
            return;
        }
        Set<String> names = new TreeSet<>(cluster.lostSets());
        old.forEach(it -> names.add(it.brokerName()));
        NameServerAdmin nameServers = admin.nameServers();
        for (String address : nameServers.addresses()) {
            // Nodes that only log still take their registrations, which must not end the
            // retirement.
            names.forEach(it -> nameServers.wipeWritePermission(address, it));
            old.forEach(it -> nameServers.unregister(address, it));
            names.forEach(it -> nameServers.retire(address, it));
        }
        List<String> theirs = context.oldServers(Context.OLD_NAME_SERVERS);
        if (!theirs
                .isEmpty()) { // otherwise the nodes would log their attempts until they are stopped
            var unused =
                    Asked.each(
                            call.fanout(),
                            drained,
                            it ->
                                    admin.cluster()
                                            .updateBrokerConfig(
                                                    it,
                                                    Map.of(
                                                            "namesrvAddr",
                                                            String.join(";", theirs))));
        }
        edit(context.file(), it -> it.without(key -> key.startsWith("old")));
        try {
            Files.deleteIfExists(
                    Path.of(context.file() + ".bak")); // it has the old administrator's password
        } catch (IOException e) {
            call.warn("warning: delete '" + context.file() + ".bak', which has a password: " + e);
        }
        call.say(
                "The old brokers are retired, and the nodes no longer trust their addresses. Stop Apache's brokers and NameServers.");
    }

    private void close(long quietMillis) {
        boolean needsTls = !call.has("keepPlaintext");
        CloseCheck.Look look =
                Waiting.until(
                        call,
                        () -> CloseCheck.look(call, quietMillis, needsTls),
                        CloseCheck.Look::canClose);
        if (!look.canClose()) {
            call.answerMembers(
                    json -> json.member("state", "retired").member("clients", look),
                    out -> {
                        CloseCheck.printClients(look, out);
                        out.println("Then repeat this command.");
                    });
            return;
        }
        boolean wasOpen = endLogOnly();
        List<String> keys = new ArrayList<>(NodeClosing.OPENING);
        if (needsTls) {
            keys.add(NodeClosing.TLS_MODE);
        }
        closeNodes(keys);
        if (wasOpen) {
            call.say(
                    "The nodes have stood open. 'mqadmin closeCheck' lists their users, so delete those that you don't know.");
        }
        new Report(call)
                .end(
                        "done",
                        "The switch is finished. The nodes require a user"
                                + (needsTls ? " and TLS." : ", but no TLS."));
    }

    /** Returns whether a server only logged. */
    private boolean endLogOnly() {
        Map<String, String> enforcing = Map.of(AccessKeys.LOG_ONLY.name(), "false");
        Map<String, UnaryOperator<String>> changes = new LinkedHashMap<>();
        MixedCluster.of(call)
                .nodeBrokers()
                .forEach(
                        it ->
                                changes.put(
                                        it.address(),
                                        address ->
                                                admin.cluster()
                                                        .updateBrokerConfig(address, enforcing)));
        admin.nameServers()
                .addresses()
                .forEach(
                        it ->
                                changes.put(
                                        it,
                                        address ->
                                                admin.nameServers()
                                                        .updateConfig(address, enforcing)));
        ClusterPlan.split(context.controllers().orElse(""))
                .forEach(
                        it ->
                                changes.put(
                                        it,
                                        address ->
                                                admin.controllers()
                                                        .updateConfig(address, enforcing)));
        var inspections = Asked.inspections(admin);
        changes.keySet().removeIf(it -> inspections.access(it).mode() != AccessMode.LOG_ONLY);
        changes.forEach(
                (address, change) -> {
                    var unused = change.apply(address);
                });
        return !changes.isEmpty();
    }

    /** Also in the copies of their folders, from which an operator may set a machine up again. */
    private void closeNodes(List<String> keys) {
        admin.nameServers().addresses().forEach(it -> admin.nameServers().closeNode(it, keys));
        for (String node : context.nodes()) {
            Path copy =
                    context.folder()
                            .resolveSibling(node.replace(':', '_'))
                            .resolve(NodeFiles.SETTINGS);
            if (Files.exists(copy)) {
                edit(copy, it -> it.without(keys::contains));
            }
        }
    }

    private static void edit(Path file, UnaryOperator<ConfigFile> change) {
        ConfigFile before = ConfigFile.read(file);
        ConfigFile after = change.apply(before);
        try {
            if (!after.text().equals(before.text())) {
                after.write(file);
            }
        } catch (IOException e) {
            throw new CommandFailed(
                    "'"
                            + file
                            + "' can't be written; make it writable, and repeat the command: "
                            + e);
        }
    }
}
