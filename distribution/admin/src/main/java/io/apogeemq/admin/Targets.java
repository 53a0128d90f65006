package io.apogeemq.admin;

import io.apogeemq.admin.census.Census;
import io.apogeemq.admin.finding.GoneSets;
import io.apogeemq.admin.operation.Change;
import io.apogeemq.admin.operation.IfMissing;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The servers that the options of a command name. A cluster means all its replica sets, so a command
 * fails if one is missing. Unless it says otherwise by {@link IfMissing}, it has then changed nothing.
 *
 * <p>Threads: confined to the main thread.
 */
public final class Targets extends Change {

    /** A new replica set waits longer than this before it copies another, so it gets what a quick command changes. */
    private static final Duration QUICK = Duration.ofSeconds(4);

    private Targets(String kind, List<String> addresses) {
        super(kind, addresses);
    }

    private Targets(List<BrokerNode> brokers, Map<String, String> missed, IfMissing rule) {
        super(brokers, missed, rule);
    }

    /** The broker of {@code --brokerAddr}, or the masters of {@code --clusterName}. */
    public static Targets of(Invocation call) {
        return of(call, IfMissing.REFUSE);
    }

    public static Targets of(Invocation call, IfMissing rule) {
        if (call.arguments().has("brokerAddr")) {
            return ofBroker(call.arguments().require("brokerAddr"));
        }
        return ofMasters(call, Optional.of(call.arguments().require("clusterName")), rule);
    }

    /** These brokers. */
    public static Targets ofBrokers(List<BrokerNode> brokers) {
        return new Targets(brokers, Map.of(), IfMissing.REFUSE);
    }

    /** The brokers at these addresses. */
    public static Targets ofAddresses(List<String> addresses) {
        return new Targets("brokers", addresses);
    }

    /** One broker. */
    public static Targets ofBroker(String address) {
        return ofAddresses(List.of(address));
    }

    /** The masters of a topic, optionally only those of one cluster. */
    public static Targets ofTopic(
            Invocation call, String topic, Optional<String> clusterName, IfMissing rule) {
        var topics = call.admin().topics();
        Supplier<Set<String>> inRoute =
                () ->
                        topics.findRoute(topic).stream()
                                .flatMap(it -> it.brokerDatas().stream())
                                .map(BrokerData::brokerName)
                                .collect(Collectors.toSet());
        Census census = census(call, clusterName, rule, all -> all.inRoute(inRoute.get()));
        if (census.brokers().isEmpty()) {
            return ofAddresses(topics.addresses(topic, clusterName)); // says why there is none
        }
        return following(call, census, rule);
    }

    /** Fails if a set of the topic is missing. It is for commands whose steps must stay with one master. */
    public static void requireMastersOf(Invocation call, String topic) {
        ofTopic(call, topic, Optional.empty(), IfMissing.REFUSE);
        call.admin().followMasters(List.of());
    }

    private static Targets following(Invocation call, Census census, IfMissing rule) {
        if (rule != IfMissing.SHOW) {
            call.admin().followMasters(census.present());
        }
        return of(census.masters(), census, rule);
    }

    /**
     * The broker of {@code --brokerAddr}, or all of {@code --clusterName} with its slaves. A command that goes on without a master is
     * content with any member of a set.
     */
    public static Targets withSlaves(Invocation call, IfMissing rule) {
        if (call.arguments().has("brokerAddr")) {
            return of(call);
        }
        Census census =
                census(
                        call,
                        Optional.of(call.arguments().require("clusterName")),
                        rule,
                        all -> rule == IfMissing.REFUSE ? all : all.withSlavesStandingIn());
        return of(census.brokers(), census, rule);
    }

    /** The masters of a cluster. */
    public static Targets ofCluster(Invocation call, String clusterName) {
        return ofMasters(call, Optional.of(clusterName), IfMissing.REFUSE);
    }

    /** The masters of one cluster, or of all. */
    public static Targets ofMasters(Invocation call, Optional<String> clusterName, IfMissing rule) {
        return following(call, census(call, clusterName, rule, all -> all), rule);
    }

    /** The replica sets of one cluster or of all, for a command that chooses its brokers itself. */
    public static Census census(
            Invocation call,
            Optional<String> clusterName,
            IfMissing rule,
            UnaryOperator<Census> part) {
        UnaryOperator<Census> named =
                all -> clusterName.map(it -> inCluster(call, all, it)).orElse(all);
        Duration patience = rule == IfMissing.SHOW ? Duration.ZERO : Census.PATIENCE;
        Census census = await(call, patience, all -> part.apply(named.apply(all)));
        if (rule == IfMissing.SHOW) {
            call.findNewSetsBy(List::of);
        }
        if (!census.missing().isEmpty()
                && (rule == IfMissing.REFUSE || census.brokers().isEmpty())) {
            throw new MqException(
                    ErrorCategory.BUSY,
                    (rule == IfMissing.SHOW ? "" : "nothing was changed, because ")
                            + census.problem());
        }
        return census;
    }

    /** The masters and slaves that are registered, of the cluster that this option names or else of all. */
    public static List<BrokerNode> registered(Invocation call, String clusterOption) {
        var cluster = call.admin().cluster();
        return call.arguments()
                .text(clusterOption)
                .map(cluster::brokers)
                .orElseGet(cluster::brokers);
    }

    /** For a command whose output and exit code must stay as in Apache's tool. */
    public static void warnOfGoneSets(Invocation call, Optional<String> clusterName) {
        var admin = call.admin();
        List<BrokerNode> registered;
        try {
            registered = admin.cluster().brokers();
        } catch (MqException e) {
            return; // the user may have only the rights for its own group
        }
        List<String> gone =
                GoneSets.ask(admin, call.fanout())
                        .down(registered, it -> clusterName.map(it::equals).orElse(true));
        for (String set : gone) {
            call.warn("the figures may be incomplete: replica set '" + set + "' is down");
        }
    }

    /** As {@link Census#await}. A slow command counts again when it {@linkplain #finish finishes}. */
    public static Census await(Invocation call, Duration patience, UnaryOperator<Census> part) {
        call.followNodes();
        long beganNanos = call.clock().nanoTime();
        Census census = Census.await(call.admin(), call.fanout(), patience, part);
        call.findNewSetsBy(
                () ->
                        census.isOfNodes() && call.clock().nanoTime() - beganNanos > QUICK.toNanos()
                                ? addedSince(census, call, part)
                                : List.of());
        return census;
    }

    private static List<String> addedSince(
            Census before, Invocation call, UnaryOperator<Census> part) {
        List<String> known = before.names();
        try {
            return part.apply(Census.take(call.admin(), call.fanout())).names().stream()
                    .filter(it -> !known.contains(it))
                    .toList();
        } catch (MqException e) {
            return List.of(); // the command may have changed its own password, and was done
        }
    }

    private static Census inCluster(Invocation call, Census all, String clusterName) {
        Census census = all.inCluster(clusterName);
        boolean mayBeDown =
                census.missing().stream()
                        .anyMatch(
                                it -> all.brokers().isEmpty() || it.cluster().equals(clusterName));
        if (census.brokers().isEmpty() && !mayBeDown) {
            call.admin().cluster().brokers(clusterName); // names the clusters that exist
            return Census.take(call.admin(), call.fanout())
                    .inCluster(clusterName); // it has just come
        }
        return census;
    }

    private static Targets of(List<BrokerNode> brokers, Census census, IfMissing rule) {
        Map<String, String> missed = new LinkedHashMap<>();
        for (Census.Missing set : census.missing()) {
            if (brokers.stream().noneMatch(it -> it.brokerName().equals(set.name()))) {
                missed.put(set.name(), Census.problem(List.of(set)));
            }
        }
        return new Targets(brokers, missed, rule);
    }

    /** All NameServers of the command line. */
    public static Targets ofNameServers(Invocation call) {
        call.nameServers();
        call.followNodes();
        return new Targets("nameServers", call.admin().nameServers().addresses());
    }

    /** The controllers of {@code --controllerAddress}, a list like that of the NameServers. */
    public static Targets ofControllers(Invocation call) {
        List<String> addresses = List.of(call.controllers().split("[;,\\s]+"));
        return new Targets("controllers", addresses);
    }

    /**
     * Ends a command that has printed a line for each server: prints the JSON result, with further
     * members, and fails unless all succeeded.
     */
    public void finish(Invocation call, Consumer<JsonOut> members) {
        finish(call, members, out -> {});
    }

    /** The same for a command that also has a text to print. */
    public void finish(Invocation call, Consumer<JsonOut> members, Consumer<PrintStream> text) {
        call.newSets().forEach(this::missNew);
        call.answerMembers(json -> members.accept(writeDone(json)), text);
        requireAll();
    }
}
