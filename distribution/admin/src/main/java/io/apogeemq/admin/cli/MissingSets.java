package io.apogeemq.admin.cli;

import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.KnownSets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.NotFoundException;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
            if (!isComplete(call, action)) {
                call.exitWith(1);
            }
        };
    }

    /** For a list of Apache's tool, whose scripts expect the exit code 0. */
    public static Consumer<Invocation> warning(Consumer<Invocation> action) {
        return call -> isComplete(call, action);
    }

    private static boolean isComplete(Invocation call, Consumer<Invocation> action) {
        try {
            action.accept(call);
        } catch (CommandFailed | NotFoundException e) {
            Map<String, String> missing = find(call);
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
        Map<String, String> missing = find(call);
        if (!missing.isEmpty()) {
            call.warn("the answer may be incomplete: " + words(missing));
        }
        return missing.isEmpty();
    }

    /** What is wrong with each set of the command's cluster, by its name. A command for one broker misses none. */
    public static SortedMap<String, String> find(Invocation call) {
        SortedMap<String, String> missing = new TreeMap<>();
        if (call.hasNameServers() && !call.has("brokerAddr")) {
            Optional<String> named =
                    call.arguments().text("clusterName").or(() -> call.arguments().text("cluster"));
            Predicate<String> isMeant = it -> named.map(it::equals).orElse(true);
            KnownSets sets =
                    new ClusterWatch(call.admin(), call.fanout()).hurried().snapshot().sets();
            sets.down(isMeant).forEach(it -> missing.put(it, "is down"));
            sets.withoutMaster(isMeant).forEach(it -> missing.put(it, "has no master"));
        }
        return missing;
    }

    private static String words(Map<String, String> missing) {
        return missing.entrySet().stream()
                .map(it -> "replica set '" + it.getKey() + "' " + it.getValue())
                .collect(Collectors.joining(", and "));
    }
}
