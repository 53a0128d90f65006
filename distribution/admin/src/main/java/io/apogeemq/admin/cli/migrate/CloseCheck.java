package io.apogeemq.admin.cli.migrate;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.growth.MixedCluster;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.BrokerUsers;
import io.apogeemq.client.admin.Users;
import io.apogeemq.common.access.Rule;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import io.apogeemq.remoting.protocol.guard.ToleratedClients;
import io.apogeemq.remoting.protocol.guard.ToleratedClients.Refusable;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.commons.cli.Options;

/**
 * The command {@code closeCheck}: whom nodes that stand open would lock out, and the users that they have got meanwhile. It
 * only reads.
 */
public final class CloseCheck {
    /** A server notes each client once a minute, and a connected one sends a heartbeat every 30 s. */
    private static final int QUIET_SECONDS = 120;

    /** In less time, a client that is still refused could go unnoticed. */
    private static final int MIN_QUIET_SECONDS = 90;

    private static final int MAX_QUIET_SECONDS = 30 * 24 * 3600;

    /** @param sets the replica sets that have it with these rules */
    private record User(String name, String type, List<String> rules, List<String> sets)
            implements BoundBody {}

    /**
     * What all servers know.
     *
     * @param open the servers that only log, or take plaintext
     * @param formerPlaintext by address, the milliseconds since it was last served without TLS
     */
    record Look(
            List<String> open,
            List<String> problems,
            List<Refusable> refusable,
            List<String> plaintext,
            Map<String, Long> formerPlaintext,
            boolean canClose)
            implements BoundBody {}

    private record Server(AccessState state, ToleratedClients clients) {}

    private CloseCheck() {}

    public static Command command() {
        return Command.named("closeCheck", Subject.USERS)
                .readsOnly()
                .purpose(
                        "list the users of nodes that stand open, and the clients that closing would lock out")
                .with(options())
                .with(Waiting.option("no client would be locked out"))
                .examples("--wait 600", "--quiet 86400")
                .runs(CloseCheck::run);
    }

    /** Those that say which clients count. */
    static Options options() {
        return new Options()
                .addOption(
                        OptionTexts.value(
                                "quiet",
                                "a client counts if it would have been refused within so many seconds (default: "
                                        + QUIET_SECONDS
                                        + ")"))
                .addOption(
                        OptionTexts.value(
                                "ignoreClient",
                                "lock out the clients at these IP addresses, separated by commas"));
    }

    static long quietMillis(Invocation call) {
        return 1000L
                * call.arguments()
                        .intOr("quiet", QUIET_SECONDS, MIN_QUIET_SECONDS, MAX_QUIET_SECONDS);
    }

    private static void run(Invocation call) {
        long quietMillis = quietMillis(call);
        Look look = Waiting.until(call, () -> look(call, quietMillis, true), Look::canClose);
        List<User> users = users(call);
        call.answerMembers(
                json -> json.objects("users", users).member("clients", look),
                out -> {
                    printUsers(users, out);
                    printClients(look, out);
                });
    }

    /** @param needsTls whether clients without TLS count */
    static Look look(Invocation call, long quietMillis, boolean needsTls) {
        MixedCluster cluster = MixedCluster.of(call);
        var inspections = Asked.inspections(call.admin());
        List<String> open = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        Map<String, Refusable> latest = new TreeMap<>();
        Set<String> plaintext = new TreeSet<>();
        Map<String, Long> former = new TreeMap<>();
        Function<String, Server> question =
                it -> new Server(inspections.access(it), inspections.tolerated(it));
        List<String> servers = cluster.nodeServers(call.admin());
        for (Asked<Server> asked : Asked.each(call.fanout(), servers, question)) {
            Server server = asked.answer().orElse(null);
            if (server == null) {
                problems.add(asked.server() + " can't be asked: " + asked.problem());
                continue;
            }
            if (server.state.mode() != AccessMode.ENFORCING || !server.state.enforcesTls()) {
                open.add(asked.server());
            }
            blindness(server, quietMillis, needsTls)
                    .ifPresent(it -> problems.add(asked.server() + it));
            if (needsTls && !server.state.enforcesTls()) {
                server.clients
                        .formerPlaintext()
                        .forEach((peer, age) -> former.merge(peer, age, Math::min));
                plaintext.addAll(server.clients.plaintext());
            }
            for (Refusable it : server.clients.refusable()) {
                latest.merge(
                        it.address() + ' ' + it.user(),
                        it,
                        (one, other) -> one.ageMillis() < other.ageMillis() ? one : other);
            }
        }
        former.keySet().removeAll(plaintext);
        List<String> ignored = call.names("ignoreClient");
        ignored.forEach(former::remove);
        ignored.forEach(plaintext::remove);
        latest.values().removeIf(it -> ignored.contains(it.address()));
        boolean isQuiet =
                latest.values().stream().allMatch(it -> it.ageMillis() > quietMillis)
                        && former.values().stream().allMatch(it -> it > quietMillis);
        return new Look(
                open,
                problems,
                List.copyOf(latest.values()),
                List.copyOf(plaintext),
                former,
                problems.isEmpty() && plaintext.isEmpty() && isQuiet);
    }

    /** Why a server that is still open may have served a client within the quiet time without knowing it. */
    private static Optional<String> blindness(Server server, long quietMillis, boolean needsTls) {
        if (server.state.mode() == AccessMode.OFF) {
            return Optional.of(
                    " has no access control, so it notes no client; switch that on with accessLogOnly=true");
        }
        long seenMillis =
                server.state.mode() == AccessMode.LOG_ONLY
                        ? server.clients.notedMillis()
                        : Long.MAX_VALUE;
        if (needsTls && !server.state.enforcesTls()) {
            if (server.clients.plaintextMillis() == 0) {
                return Optional.of(
                        " has a release that forgets plaintext clients when they leave; upgrade it");
            }
            seenMillis = Math.min(seenMillis, server.clients.plaintextMillis());
        }
        String tooShort = " knows only the clients of the last %d s; wait, or lower --quiet";
        return seenMillis < quietMillis
                ? Optional.of(tooShort.formatted(seenMillis / 1000))
                : Optional.empty();
    }

    /** A stranger may have changed only one replica set, so each is asked. */
    private static List<User> users(Invocation call) {
        Users users = call.admin().users();
        Map<User, List<String>> sets = new LinkedHashMap<>();
        for (String set : MixedCluster.of(call).nodeSets()) {
            String master = call.admin().cluster().master(set).address();
            var rulesOf = BrokerUsers.rulesAt(users, master);
            for (UserInfo it : users.list(master, "")) {
                List<String> rules =
                        rulesOf.apply(it.username()).stream().map(Rule::toString).sorted().toList();
                var user =
                        new User(
                                it.username(), it.isSuper() ? "Super" : "Normal", rules, List.of());
                sets.computeIfAbsent(user, any -> new ArrayList<>()).add(set);
            }
        }
        return sets.entrySet().stream()
                .map(
                        it ->
                                new User(
                                        it.getKey().name,
                                        it.getKey().type,
                                        it.getKey().rules,
                                        it.getValue()))
                .sorted(Comparator.comparing(User::name))
                .toList();
    }

    private static void printUsers(List<User> users, PrintStream out) {
        out.println(
                "While the nodes stood open, anybody at adminAddresses could create users and rules. Check that these are yours:");
        for (User user : users) {
            out.println(
                    "  " + user.name + ", " + user.type + ", on " + String.join(", ", user.sets));
            user.rules.forEach(it -> out.println("    " + it));
        }
    }

    static void printClients(Look look, PrintStream out) {
        look.problems.forEach(it -> out.println("Not checked: " + it + "."));
        if (!look.refusable.isEmpty()
                || !look.plaintext.isEmpty()
                || !look.formerPlaintext.isEmpty()) {
            out.println("With access control and TLS, the nodes would have refused these clients:");
        }
        look.refusable.forEach(
                it ->
                        out.println(
                                "  %s%s, %d s ago: %s"
                                        .formatted(
                                                it.address(),
                                                it.user().isEmpty()
                                                        ? ""
                                                        : " as '" + it.user() + "'",
                                                it.ageMillis() / 1000,
                                                it.reason())));
        look.plaintext.forEach(it -> out.println("  " + it + " is connected without TLS"));
        look.formerPlaintext.forEach(
                (peer, age) ->
                        out.println("  " + peer + ", " + age / 1000 + " s ago: without TLS"));
        if (look.open.isEmpty() && look.problems.isEmpty()) {
            out.println("The nodes are closed.");
        } else if (look.canClose) {
            out.println(
                    "The nodes can be closed: 'mqadmin switchFinish' turns on access control and TLS.");
        } else if (look.refusable.isEmpty()
                && look.plaintext.isEmpty()
                && look.formerPlaintext.isEmpty()) {
            out.println("Access control and TLS must wait until everything is checked.");
        } else {
            out.println(
                    "Give these clients their users and TLS first, or lock them out with --ignoreClient.");
        }
    }
}
