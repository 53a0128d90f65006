package io.apogeemq.admin;

import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The target servers of a change, and its result on each. A failure on one server does not stop the
 * others.
 *
 * <p>Threads: confined to the main thread.
 */
public final class Targets {
    private final String kind; // plural, as a member of JSON
    private final List<String> addresses;
    private final Map<String, MqException> failures = new LinkedHashMap<>(); // by address

    private Targets(List<String> addresses) {
        this("brokers", addresses);
    }

    private Targets(String kind, List<String> addresses) {
        this.kind = kind;
        this.addresses = addresses;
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
        return new Targets(
                call.admin().cluster().brokers(call.arguments().require("clusterName")).stream()
                        .map(BrokerNode::address)
                        .toList());
    }

    /** The masters of a cluster. */
    public static Targets ofCluster(Invocation call, String clusterName) {
        return new Targets(
                call.admin().cluster().masters(clusterName).stream()
                        .map(BrokerNode::address)
                        .toList());
    }

    /** The masters of every cluster. */
    public static Targets ofEveryCluster(Invocation call) {
        return new Targets(
                call.admin().cluster().masters().stream().map(BrokerNode::address).toList());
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

    public List<String> addresses() {
        return addresses;
    }

    /** What the servers are called in the output: brokers, nameServers or controllers. */
    public String kind() {
        return kind;
    }

    /** Applies the change to each broker. */
    public void each(Consumer<String> change) {
        for (String address : addresses) {
            try {
                change.accept(address);
            } catch (MqException e) {
                failures.put(address, e);
            }
        }
    }

    /** Like {@link #each}, for a question. Returns the answers by address. */
    public <T> SortedMap<String, T> ask(Function<String, T> question) {
        SortedMap<String, T> answers = new TreeMap<>();
        each(address -> answers.put(address, question.apply(address)));
        return answers;
    }

    /** Writes successes and failures as JSON members. */
    public JsonOut writeDone(JsonOut out) {
        List<String> done = new ArrayList<>(addresses);
        done.removeAll(failures.keySet());
        Map<String, String> reasons = new LinkedHashMap<>();
        failures.forEach((address, failure) -> reasons.put(address, failure.getMessage()));
        return out.strings(kind, done).texts("failed", reasons);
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

    /**
     * Fails the command unless all brokers succeeded.
     *
     * @throws CommandFailed with all reasons
     */
    public void requireAll() {
        if (failures.isEmpty()) {
            return;
        }
        String reasons =
                failures.values().stream()
                        .map(MqException::getMessage)
                        .collect(Collectors.joining("; "));
        if (failures.size() == addresses.size()) {
            throw new CommandFailed(reasons, failures.values().iterator().next());
        }
        throw new CommandFailed(
                failures.size() + " of " + addresses.size() + " " + kind + " failed: " + reasons);
    }
}
