package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.AttributeChanges;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.admin.operations.topic.TopicSpread;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * What a command line or a list says about a topic. Each broker keeps the values that it leaves out.
 * A broker that lacks the topic gets it with the values of the others, unless that would break an order.
 *
 * @param fresh the defaults of a new topic
 * @param edit sets the values that are named
 * @param attributes changes, by name with its sign
 * @param maySpread false if only settings are named, which says nothing of where the topic should be
 */
public record TopicUpdate(
        TopicConfig fresh,
        UnaryOperator<TopicConfig> edit,
        Map<String, String> attributes,
        boolean maySpread) {
    /**
     * What to send to each master, with changes for attributes.
     *
     * @param isNew whether none of them has the topic
     */
    public record Requests(Map<String, TopicConfig> byAddress, boolean isNew) {}

    /** It changes nothing itself. */
    public Requests plan(Invocation call, List<String> addresses, TopicSpread spread) {
        Map<String, TopicConfig> present = present(call.admin(), addresses);
        Optional<String> problem = Placement.problemOfSpread(present.values(), this::whole);
        if (problem.isPresent()) {
            throw new CommandFailed("nothing was changed, because " + problem.get());
        }
        Map<String, TopicConfig> plan = configs(call, addresses, present);
        plan.keySet().stream()
                .filter(it -> !present.containsKey(it))
                .forEach(it -> spread.add(it, fresh.topicName()));
        return new Requests(plan, present.isEmpty());
    }

    private Map<String, TopicConfig> configs(
            Invocation call, List<String> addresses, Map<String, TopicConfig> present) {
        boolean isOneBroker = call.arguments().has("brokerAddr");
        Map<String, TopicConfig> models =
                present.isEmpty() && isOneBroker ? elsewhere(call, addresses.get(0)) : present;
        Map<String, TopicConfig> plan = new LinkedHashMap<>();
        if (models.isEmpty()) {
            places(call, addresses).forEach(it -> plan.put(it, edited(call, fresh, true)));
            return plan;
        }
        present.forEach((address, old) -> plan.put(address, edited(call, old, false)));
        List<String> lacking = addresses.stream().filter(it -> !present.containsKey(it)).toList();
        if (lacking.isEmpty()) {
            return plan;
        }
        TopicConfig model =
                models.values().stream()
                        .max(Comparator.comparing(TopicConfig::isWritable))
                        .orElseThrow();
        boolean keepsOrder = Placement.needsOneSet(model) || Placement.needsOneSet(whole(model));
        if (isOneBroker
                && keepsOrder
                && !isBeingCreated(call.admin(), lacking.get(0), models.keySet())) {
            throw new CommandFailed("nothing was changed, because " + advice(call, lacking, true));
        } else if (isOneBroker || (maySpread && !keepsOrder)) {
            var sent =
                    edited(call, isOneBroker ? model.withPerm(fresh.perm()) : model, false)
                            .withAttributes(
                                    AttributeChanges.forCopy(model.attributes(), attributes));
            lacking.forEach(it -> plan.put(it, sent));
        } else {
            call.warn(advice(call, lacking, keepsOrder));
        }
        return plan;
    }

    private Map<String, TopicConfig> present(AdminClient admin, List<String> addresses) {
        Map<String, TopicConfig> present = new LinkedHashMap<>();
        for (String address : addresses) {
            admin.cluster()
                    .contents(address)
                    .topic(fresh.topicName())
                    .ifPresent(it -> present.put(address, it));
        }
        return present;
    }

    /** The topic on the other masters of this broker's cluster. */
    private Map<String, TopicConfig> elsewhere(Invocation call, String address) {
        if (!call.hasNameServers()) {
            return Map.of();
        }
        AdminClient admin = call.admin();
        // A broker can be changed by its address while the NameServers are down.
        List<String> others =
                Asked.of(
                                address,
                                () -> {
                                    Optional<String> cluster =
                                            admin.cluster()
                                                    .brokerAt(address)
                                                    .map(BrokerNode::cluster);
                                    return admin.topics().findRoute(fresh.topicName()).stream()
                                            .flatMap(it -> it.brokerDatas().stream())
                                            .filter(it -> cluster.equals(Optional.of(it.cluster())))
                                            .map(BrokerData::masterAddress)
                                            .flatMap(Optional::stream)
                                            .toList();
                                })
                        .answer()
                        .orElse(List.of());
        return present(admin, others);
    }

    /** A new topic that keeps an order goes to one set, as with apply. An order topic spans a cluster that was typed. */
    private List<String> places(Invocation call, List<String> addresses) {
        TopicConfig topic = whole(fresh);
        boolean needsOneSet =
                call.isTyped("clusterName")
                        ? Placement.promisesOneSet(topic)
                        : Placement.needsOneSet(topic);
        if (addresses.size() == 1 || !needsOneSet) {
            return addresses;
        }
        Optional<BrokerNode> chosen =
                Placement.chooseOne(call.admin(), fresh.topicName(), masters(call, addresses));
        if (chosen.isEmpty()) {
            throw new CommandFailed(
                    "no replica set takes new topics: all are drained, or closed by brokerPermission");
        }
        return List.of(chosen.get().address());
    }

    private TopicConfig edited(Invocation call, TopicConfig old, boolean isNew) {
        TopicConfig wanted = edit.apply(old);
        int read = wanted.readQueueNums();
        int write = wanted.writeQueueNums();
        boolean isWorse = isNew || read < old.readQueueNums() || write > old.writeQueueNums();
        if (write > read && isWorse && !call.arguments().has("dropUnconsumed")) {
            throw new CommandFailed(
                    "topic '%s' would have %d queues to send to, but only %d to consume from, so nobody would read the others; nothing was changed. Give it as many read queues as write queues, or add --dropUnconsumed"
                            .formatted(old.topicName(), write, read));
        }
        return wanted.withAttributes(attributes);
    }

    private TopicConfig whole(TopicConfig old) {
        return edit.apply(old)
                .withAttributes(AttributeChanges.applied(old.attributes(), attributes));
    }

    /** Scripts create an ordered topic broker by broker. For RocketMQ's brokers there is no other way. */
    private boolean isBeingCreated(AdminClient admin, String address, Collection<String> holders) {
        return !GroupEdit.isOurs(admin, address)
                || (Placement.needsOneSet(whole(fresh))
                        && holders.stream()
                                .flatMap(
                                        it ->
                                                admin
                                                        .cluster()
                                                        .contents(it)
                                                        .queues(fresh.topicName())
                                                        .values()
                                                        .stream())
                                .allMatch(it -> it.maxOffset() == 0));
    }

    private String advice(Invocation call, List<String> lacking, boolean keepsOrder) {
        String names =
                masters(call, lacking).stream()
                        .map(BrokerNode::brokerName)
                        .collect(Collectors.joining(","));
        String way =
                keepsOrder
                        ? ", where its keys would lose their order; to add queues, use 'mqadmin topicExpand -t %3$s --keepOrder' with -q or -b"
                        : "; to add queues there, use 'mqadmin topicExpand -t %3$s -b %4$s'";
        return ("topic '%1$s' is not put on %2$s" + way)
                .formatted(
                        fresh.topicName(),
                        names,
                        ShellQuoting.nested(fresh.topicName()),
                        ShellQuoting.nested(names));
    }

    private static List<BrokerNode> masters(Invocation call, List<String> addresses) {
        return call.admin().cluster().brokers().stream()
                .filter(it -> addresses.contains(it.address()))
                .toList();
    }
}
