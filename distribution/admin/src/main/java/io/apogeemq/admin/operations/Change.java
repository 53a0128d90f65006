package io.apogeemq.admin.operations;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.json.JsonOut;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A change on several servers, and its result on each. A failure on one server does not stop the
 * others.
 *
 * <p>Threads: confined to the calling thread.
 */
public class Change {
    private final String kind; // plural, as a member of JSON
    private List<String> addresses;
    private final Map<String, MqException> failures = new LinkedHashMap<>(); // by address
    private final List<String> missed = new ArrayList<>();
    private final Map<String, String> setNames = new HashMap<>(); // by address

    protected Change(String kind, List<String> addresses) {
        this.kind = kind;
        this.addresses = addresses;
    }

    /** @param missed why replica sets can't be asked, by name */
    public Change(List<BrokerNode> brokers, Map<String, String> missed, IfMissing rule) {
        this("brokers", brokers.stream().map(BrokerNode::address).toList());
        brokers.forEach(it -> setNames.put(it.address(), it.brokerName()));
        this.missed.addAll(missed.values());
        if (rule != IfMissing.LEAVE_OUT) {
            missed.forEach(
                    (name, why) -> failures.put(name, new MqException(ErrorCategory.BUSY, why)));
        }
    }

    /** Why replica sets are not asked. */
    public List<String> missed() {
        return missed;
    }

    /** The name of the replica set at an address. */
    public String nameOf(String address) {
        return setNames.get(address);
    }

    /** Counts a replica set as a failure that began while the change was made. */
    protected void missNew(String name) {
        failures.put(
                name,
                new MqException(
                        ErrorCategory.BUSY,
                        "replica set '" + name + "' was added meanwhile; repeat the command"));
    }

    /** Leaves out the other servers. */
    public void retain(Collection<String> wanted) {
        addresses = addresses.stream().filter(wanted::contains).toList();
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
        addresses.forEach(address -> note(Asked.of(address, () -> made(change, address))));
    }

    /** Like {@link #each}, but at once, and only where nothing has failed yet. */
    public void together(Fanout fanout, Consumer<String> change) {
        Asked.each(fanout, done(), it -> made(change, it)).forEach(this::note);
    }

    private static String made(Consumer<String> change, String address) {
        change.accept(address);
        return address;
    }

    private void note(Asked<?> asked) {
        asked.failure().ifPresent(it -> failures.put(asked.server(), it));
    }

    /** Like {@link #each}, for a question. Returns the answers by address. */
    public <T> SortedMap<String, T> ask(Function<String, T> question) {
        SortedMap<String, T> answers = new TreeMap<>();
        each(address -> answers.put(address, question.apply(address)));
        return answers;
    }

    /** The addresses that have not failed. */
    public List<String> done() {
        return addresses.stream().filter(it -> !failures.containsKey(it)).toList();
    }

    /** By address, or by the name of a replica set that could not be asked. */
    public Map<String, MqException> failures() {
        return Collections.unmodifiableMap(failures);
    }

    /** Writes successes and failures as JSON members. */
    public JsonOut writeDone(JsonOut out) {
        Map<String, String> reasons = new LinkedHashMap<>();
        failures.forEach((address, failure) -> reasons.put(address, failure.getMessage()));
        return out.strings(kind, done()).texts("failed", reasons);
    }

    /**
     * Fails unless all servers succeeded.
     *
     * @throws MqException with all reasons
     */
    public void requireAll() {
        if (failures.isEmpty()) {
            return;
        }
        String reasons =
                failures.keySet().stream().map(this::reason).collect(Collectors.joining("; "));
        if (done().isEmpty()) {
            throw new MqException(
                    ErrorCategory.FAULT, reasons, failures.values().iterator().next());
        }
        throw new MqException(
                ErrorCategory.FAULT,
                failures.size()
                        + " of "
                        + (failures.size() + done().size())
                        + " "
                        + kind
                        + " failed: "
                        + reasons
                        + "; it succeeded on "
                        + String.join(", ", done()));
    }

    private String reason(String server) {
        String text = failures.get(server).getMessage();
        return setNames.containsKey(server) ? setNames.get(server) + ": " + text : text;
    }
}
