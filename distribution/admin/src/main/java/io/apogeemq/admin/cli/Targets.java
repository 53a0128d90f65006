package io.apogeemq.admin.cli;

import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.IfMissing;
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
        ReplicaSetInventory inventory =
                inventory(call, clusterName, rule, all -> all.inRoute(inRoute.get()));
        if (inventory.brokers().isEmpty()) {
            return ofAddresses(topics.addresses(topic, clusterName)); // says why there is none
        }
        return following(call, inventory, rule);
    }

    /** Fails if a set of the topic is missing. It is for commands whose steps must stay with one master. */
    public static void requireMastersOf(Invocation call, String topic) {
        ofTopic(call, topic, Optional.empty(), IfMissing.REFUSE);
        call.admin().followMasters(List.of());
    }

    private static Targets following(
            Invocation call, ReplicaSetInventory inventory, IfMissing rule) {
        if (rule != IfMissing.SHOW) {
            call.admin().followMasters(inventory.present());
        }
        return of(inventory.masters(), inventory, rule);
    }

    /**
     * The broker of {@code --brokerAddr}, or all of {@code --clusterName} with its slaves. A command that goes on without a master is
     * content with any member of a set.
     */
    public static Targets withSlaves(Invocation call, IfMissing rule) {
        if (call.arguments().has("brokerAddr")) {
            return of(call);
        }
        ReplicaSetInventory inventory =
                inventory(
                        call,
                        Optional.of(call.arguments().require("clusterName")),
                        rule,
                        all -> rule == IfMissing.REFUSE ? all : all.withSlavesStandingIn());
        return of(inventory.brokers(), inventory, rule);
    }

    /** The masters of a cluster. */
    public static Targets ofCluster(Invocation call, String clusterName) {
        return ofMasters(call, Optional.of(clusterName), IfMissing.REFUSE);
    }

    /** The masters of one cluster, or of all. */
    public static Targets ofMasters(Invocation call, Optional<String> clusterName, IfMissing rule) {
        return following(call, inventory(call, clusterName, rule, all -> all), rule);
    }

    /** The replica sets of one cluster or of all, for a command that chooses its brokers itself. */
    public static ReplicaSetInventory inventory(
            Invocation call,
            Optional<String> clusterName,
            IfMissing rule,
            UnaryOperator<ReplicaSetInventory> part) {
        UnaryOperator<ReplicaSetInventory> named =
                all -> clusterName.map(it -> inCluster(call, all, it)).orElse(all);
        Duration patience = rule == IfMissing.SHOW ? Duration.ZERO : ReplicaSetInventory.PATIENCE;
        ReplicaSetInventory inventory = await(call, patience, all -> part.apply(named.apply(all)));
        if (rule == IfMissing.SHOW) {
            call.findNewSetsBy(List::of);
        }
        if (!inventory.missing().isEmpty()
                && (rule == IfMissing.REFUSE || inventory.brokers().isEmpty())) {
            throw new MqException(
                    ErrorCategory.BUSY,
                    (rule == IfMissing.SHOW ? "" : "nothing was changed, because ")
                            + inventory.problem());
        }
        return inventory;
    }

    /** The masters and slaves that are registered, of the cluster that this option names or else of all. */
    public static List<BrokerNode> registered(Invocation call, String clusterOption) {
        var cluster = call.admin().cluster();
        return call.arguments()
                .text(clusterOption)
                .map(cluster::brokers)
                .orElseGet(cluster::brokers);
    }

    /** As {@link ReplicaSetInventory#await}. A slow command counts again when it {@linkplain #finish finishes}. */
    public static ReplicaSetInventory await(
            Invocation call, Duration patience, UnaryOperator<ReplicaSetInventory> part) {
        call.followNodes();
        long beganNanos = call.clock().nanoTime();
        ReplicaSetInventory inventory =
                ReplicaSetInventory.await(call.admin(), call.fanout(), patience, part);
        call.findNewSetsBy(
                () ->
                        inventory.isOfNodes()
                                        && call.clock().nanoTime() - beganNanos > QUICK.toNanos()
                                ? addedSince(inventory, call, part)
                                : List.of());
        return inventory;
    }

    private static List<String> addedSince(
            ReplicaSetInventory before, Invocation call, UnaryOperator<ReplicaSetInventory> part) {
        List<String> known = before.names();
        try {
            return part
                    .apply(ReplicaSetInventory.take(call.admin(), call.fanout()))
                    .names()
                    .stream()
                    .filter(it -> !known.contains(it))
                    .toList();
        } catch (MqException e) {
            return List.of(); // the command may have changed its own password, and was done
        }
    }

    private static ReplicaSetInventory inCluster(
            Invocation call, ReplicaSetInventory all, String clusterName) {
        ReplicaSetInventory inventory = all.inCluster(clusterName);
        boolean mayBeDown =
                inventory.missing().stream()
                        .anyMatch(
                                it -> all.brokers().isEmpty() || it.cluster().equals(clusterName));
        if (inventory.brokers().isEmpty() && !mayBeDown) {
            call.admin().cluster().brokers(clusterName); // names the clusters that exist
            return ReplicaSetInventory.take(call.admin(), call.fanout())
                    .inCluster(clusterName); // it has just come
        }
        return inventory;
    }

    private static Targets of(
            List<BrokerNode> brokers, ReplicaSetInventory inventory, IfMissing rule) {
        Map<String, String> missed = new LinkedHashMap<>();
        for (ReplicaSetInventory.Missing set : inventory.missing()) {
            if (brokers.stream().noneMatch(it -> it.brokerName().equals(set.name()))) {
                missed.put(set.name(), ReplicaSetInventory.problem(List.of(set)));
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
