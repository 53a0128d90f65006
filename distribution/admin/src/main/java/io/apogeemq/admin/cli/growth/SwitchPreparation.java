package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.PlanOptions;
import io.apogeemq.admin.operations.growth.Remaining;
import io.apogeemq.admin.operations.growth.Report;
import io.apogeemq.admin.operations.growth.UnmovedClients;
import io.apogeemq.admin.operations.metadata.MetadataFile;
import io.apogeemq.admin.operations.metadata.UsersFile;
import io.apogeemq.admin.operations.migrate.Member;
import io.apogeemq.common.concurrent.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** {@code topicSwitch --prepare}: after it, applications can use the nodes' NameServers. It can be repeated. */
final class SwitchPreparation {
    /** Apache's brokers read their list of NameServers every two minutes, and register every 30 s. */
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private SwitchPreparation() {}

    static Path usersIn(Context context) {
        return context.folder().resolve(UsersFile.NAME);
    }

    static void run(Invocation call, PlanOptions options) {
        Context context =
                call.context()
                        .filter(it -> !it.oldBrokers().isEmpty())
                        .orElseThrow(
                                () ->
                                        new UsageProblem(
                                                "add --context with the administrator's folder from 'initCluster --switchFrom'"));
        if (options.mode() != PlanOptions.Mode.RUN || call.has("back")) {
            throw new UsageProblem(
                    "--prepare takes none of --dryRun, --status, --stop and --back; 'mqadmin switchCheck --registered' only looks");
        }
        MixedCluster cluster = MixedCluster.of(call);
        if (Files.exists(usersIn(context))) {
            importUsers(call, usersIn(context), cluster);
        }
        var nameServers = new OldNameServers(call, cluster);
        if (call.has("onlyNodes")) {
            requireMovedConsumers(call, cluster, nameServers);
        }
        List<String> restarts = new ArrayList<>();
        context.oldBrokers()
                .forEach(
                        it ->
                                giveNameServers(
                                        call,
                                        new Member(call.admin().cluster(), it),
                                        nameServers,
                                        restarts));
        restarts.removeIf(
                it ->
                        !call.has("onlyNodes")
                                && cluster.oldBrokers().stream()
                                        .anyMatch(broker -> broker.address().equals(it)));
        if (!restarts.isEmpty()) {
            throw new CommandFailed(
                    "the brokers %s learn of new NameServers only at their start. Restart them one at a time, and go on with 'mqadmin switchCheck'"
                            .formatted(restarts));
        }
        awaitRegistration(call);
        String summary =
                "The old brokers have registered with the nodes. "
                        + (call.has("onlyNodes")
                                ? "They leave Apache's NameServers within minutes."
                                : "Now restart the applications with the NameServers "
                                        + call.nameServers());
        new Report(call).end("done", summary);
    }

    /** The file goes, since it has the passwords, and a later run must not bring an old one back. */
    private static void importUsers(Invocation call, Path file, MixedCluster cluster) {
        UsersFile users =
                new MetadataFile(file.toString(), call::warn)
                        .users()
                        .orElseThrow(
                                () ->
                                        new CommandFailed(
                                                "'"
                                                        + file
                                                        + "' is not the file of users that initCluster wrote"));
        var unused =
                call.fanout()
                        .each(
                                cluster.nodeMasters(call.admin()),
                                master -> {
                                    users.put(
                                            call.admin().users(), master, call::warn, any -> true);
                                    return master;
                                });
        try {
            Files.delete(file);
        } catch (IOException e) {
            throw new CommandFailed(
                    "the nodes have the users; delete '"
                            + file
                            + "', and repeat the command: "
                            + e);
        }
        call.say("Users that the nodes have got: " + users.users().size() + ".");
    }

    private static void requireMovedConsumers(
            Invocation call, MixedCluster cluster, OldNameServers nameServers) {
        if (!cluster.obstacles().isEmpty()) {
            throw new CommandFailed(String.join(". ", cluster.obstacles()));
        }
        UnmovedClients clients = cluster.clients(call, nameServers);
        List<UnmovedClients.Client> found =
                Stream.concat(
                                clients.consumers(clients.groups()).stream(),
                                clients.producers().stream())
                        .toList();
        found.stream()
                .filter(UnmovedClients.Client::isCertain)
                .findFirst()
                .ifPresent(
                        it -> {
                            throw new CommandFailed(
                                    "nothing was changed: "
                                            + it.text()
                                            + ", which would lose their routes; 'mqadmin switchCheck' lists all such clients");
                        });
        found.forEach(
                it ->
                        call.say(
                                "warning: "
                                        + it.text()
                                        + ", and gets no further route if it uses Apache's NameServers"));
    }

    private static void giveNameServers(
            Invocation call, Member broker, OldNameServers nameServers, List<String> restarts) {
        Asked<Map<String, String>> asked =
                Asked.of(
                        broker.address(),
                        () -> call.admin().cluster().brokerConfig(broker.address()));
        if (asked.isSilent() && call.has("onlyNodes")) {
            call.warn(
                    "warning: the old broker "
                            + broker
                            + " is down; repeat this command when it is back");
            return;
        }
        Map<String, String> settings =
                asked.answer()
                        .orElseThrow(
                                () ->
                                        new CommandFailed(
                                                "the old broker %s can't be asked (%s); start it, and repeat the command"
                                                        .formatted(broker, asked.problem())));
        List<String> kept =
                call.has("onlyNodes")
                        ? List.of()
                        : OldNameServers.of(settings).isEmpty()
                                ? nameServers.addresses()
                                : OldNameServers.of(settings);
        List<String> wanted =
                Stream.concat(
                                kept.stream().filter(it -> !nameServers.isOurs(it)),
                                call.admin().nameServers().addresses().stream())
                        .toList();
        if (!wanted.equals(OldNameServers.of(settings))) {
            call.admin()
                    .cluster()
                    .updateBrokerConfig(
                            broker.address(), Map.of("namesrvAddr", String.join(";", wanted)));
            call.say(
                    "The old broker "
                            + broker
                            + " has got namesrvAddr="
                            + String.join(";", wanted));
            if (broker.needsRestartForNameServers(settings)) {
                restarts.add(broker.address());
            }
        }
    }

    private static void awaitRegistration(Invocation call) {
        Deadline end = Deadline.after(PATIENCE, call.clock());
        new Report(call)
                .await(
                        () -> {
                            List<String> obstacles = MixedCluster.of(call).obstacles();
                            if (!obstacles.isEmpty() && end.hasPassed()) {
                                throw new CommandFailed(String.join(". ", obstacles));
                            }
                            return new Remaining(
                                    obstacles.size(),
                                    "waiting up to three minutes for "
                                            + obstacles.size()
                                            + " old brokers to register");
                        });
    }
}
