package io.apogeemq.admin.cli;

import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.KnownSets;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.NotFoundException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Completes a command that finds its brokers in the routes. A replica set that is down has left those, so the command
 * would take the set's topics, groups and messages for absent.
 */
public final class MissingSets {
    private MissingSets() {}

    /** The command fails after it has shown what the other sets have. */
    public static Consumer<Invocation> failing(Consumer<Invocation> action) {
        return call -> {
            if (!isComplete(call, action, MissingSets::find)) {
                call.exitWith(1);
            }
        };
    }

    /** For a list of Apache's tool, whose scripts expect the exit code 0. It asks only the NameServers. */
    public static Consumer<Invocation> warning(Consumer<Invocation> action) {
        return call -> isComplete(call, action, MissingSets::findQuickly);
    }

    private static boolean isComplete(
            Invocation call,
            Consumer<Invocation> action,
            Function<Invocation, Map<String, String>> finder) {
        if (!call.hasNameServers() || call.has("brokerAddr")) {
            action.accept(call);
            return true;
        }
        try {
            action.accept(call);
        } catch (CommandFailed | NotFoundException e) {
            Map<String, String> missing = finder.apply(call);
            // It may have counted the sets itself.
            missing.keySet().removeIf(it -> e.getMessage().contains("replica set '" + it + "'"));
            throw missing.isEmpty()
                    ? e
                    : new CommandFailed(
                            "the answer is not known, because "
                                    + words(missing)
                                    + ". Without it: "
                                    + e.getMessage());
        }
        Map<String, String> missing = finder.apply(call);
        if (!missing.isEmpty()) {
            call.warn("the answer may be incomplete: " + words(missing));
        }
        return missing.isEmpty();
    }

    /** What is wrong with each missing set of the command's cluster, by its name. */
    public static Map<String, String> find(Invocation call) {
        Map<String, String> missing = new TreeMap<>();
        ReplicaSetInventory.take(call.admin(), call.fanout()).missing().stream()
                .filter(
                        it ->
                                it.cluster().equals(KnownSets.ANY_CLUSTER)
                                        || isMeant(call, it.cluster()))
                .forEach(it -> missing.put(it.name(), it.problem()));
        return missing;
    }

    private static Map<String, String> findQuickly(Invocation call) {
        Map<String, String> missing = new TreeMap<>();
        KnownSets sets = new ClusterWatch(call.admin(), call.fanout()).quickSnapshot().sets();
        sets.down(it -> isMeant(call, it)).forEach(it -> missing.put(it, "is down"));
        sets.withoutMaster(it -> isMeant(call, it)).forEach(it -> missing.put(it, "has no master"));
        return missing;
    }

    private static boolean isMeant(Invocation call, String cluster) {
        return call.arguments()
                .text("clusterName")
                .or(() -> call.arguments().text("cluster"))
                .map(cluster::equals)
                .or(
                        () ->
                                call.context()
                                        .filter(it -> it.nameServers().equals(call.nameServers()))
                                        .map(it -> it.mayMean(cluster)))
                .orElse(true);
    }

    private static String words(Map<String, String> missing) {
        return missing.entrySet().stream()
                .map(it -> "replica set '" + it.getKey() + "' " + it.getValue())
                .collect(Collectors.joining(", and "));
    }
}
