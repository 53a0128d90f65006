package io.apogeemq.admin;

import io.apogeemq.admin.operation.Change;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The servers that the options of a command name. Threads: confined to the main thread. */
public final class Targets extends Change {
    private Targets(List<String> addresses) {
        this("brokers", addresses);
    }

    private Targets(String kind, List<String> addresses) {
        super(kind, addresses);
    }

    /** The broker of {@code --brokerAddr}, or the masters of {@code --clusterName}. */
    public static Targets of(Invocation call) {
        if (call.arguments().has("brokerAddr")) {
            return ofBroker(call.arguments().require("brokerAddr"));
        }
        return ofCluster(call, call.arguments().require("clusterName"));
    }

    /** These brokers. */
    public static Targets ofBrokers(List<BrokerNode> brokers) {
        return new Targets(brokers.stream().map(BrokerNode::address).toList());
    }

    /** The brokers at these addresses. */
    public static Targets ofAddresses(List<String> addresses) {
        return new Targets(addresses);
    }

    /** One broker. */
    public static Targets ofBroker(String address) {
        return new Targets(List.of(address));
    }

    /** The brokers of a topic, optionally only those of one cluster. */
    public static Targets ofTopic(Invocation call, String topic, Optional<String> clusterName) {
        return new Targets(call.admin().topics().addresses(topic, clusterName));
    }

    /** The broker of {@code --brokerAddr}, or all of {@code --clusterName} with its slaves. */
    public static Targets withSlaves(Invocation call) {
        if (call.arguments().has("brokerAddr")) {
            return of(call);
        }
        return ofBrokers(call.admin().cluster().brokers(call.arguments().require("clusterName")));
    }

    /** The masters of a cluster. */
    public static Targets ofCluster(Invocation call, String clusterName) {
        return ofBrokers(call.admin().cluster().masters(clusterName));
    }

    /** The masters of every cluster. */
    public static Targets ofEveryCluster(Invocation call) {
        return ofBrokers(call.admin().cluster().masters());
    }

    /** All NameServers of the command line. */
    public static Targets ofNameServers(Invocation call) {
        call.nameServers();
        return new Targets("nameServers", call.admin().nameServers().addresses());
    }

    /** The controllers of {@code --controllerAddress}, a list like that of the NameServers. */
    public static Targets ofControllers(Invocation call) {
        List<String> addresses =
                List.of(call.arguments().require("controllerAddress").split("[;,\\s]+"));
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
        call.answerMembers(json -> members.accept(writeDone(json)), text);
        requireAll();
    }
}
