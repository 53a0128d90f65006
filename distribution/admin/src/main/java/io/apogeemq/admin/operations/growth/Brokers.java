package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.user.AccessGap;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The brokers of a cluster by name, so that a command follows a failover: after a request has failed,
 * the address of the master is looked up again.
 *
 * <p>Threads: confined to the main thread.
 *
 * <p>Errors: a {@link ClientException} if trying again may help, else {@link CommandFailed}.
 */
public final class Brokers {
    private final AdminClient admin;
    private final Map<String, String> masters = new HashMap<>(); // addresses by broker name

    private Set<String> withStandIns = Set.of();

    public Brokers(AdminClient admin) {
        this.admin = admin;
    }

    public AdminClient admin() {
        return admin;
    }

    /** From now on, a slave answers for each of these brokers while it has no master. */
    public void readFromSlaves(Collection<String> brokers) {
        withStandIns = Set.copyOf(brokers);
    }

    /** The address of the slave that answers for this broker now, if one does. */
    public Optional<String> standIn(String broker) {
        if (!withStandIns.contains(broker) || masters.containsKey(broker)) {
            return Optional.empty();
        }
        return admin.cluster().brokers().stream()
                .filter(it -> it.brokerName().equals(broker))
                .findFirst()
                .filter(it -> !it.isMaster())
                .map(BrokerNode::address);
    }

    /** @param request takes the address of the master */
    public <T> T ask(String broker, Function<String, T> request) {
        Optional<String> slave = standIn(broker);
        if (slave.isPresent()) {
            return askAt(broker, slave.get(), request);
        }
        String address =
                masters.computeIfAbsent(broker, it -> admin.cluster().master(it).address());
        try {
            return askAt(broker, address, request);
        } catch (ClientException e) {
            masters.remove(broker);
            throw e;
        }
    }

    public void tell(String broker, Consumer<String> request) {
        var unused =
                ask(
                        broker,
                        address -> {
                            request.accept(address);
                            return address;
                        });
    }

    private static <T> T askAt(String broker, String address, Function<String, T> request) {
        try {
            return request.apply(address);
        } catch (BrokerRefusedException e) {
            if (e.isUnsupported()) {
                throw new CommandFailed(
                        "broker '"
                                + broker
                                + "' at "
                                + address
                                + " is Apache's, and can't take part: migrate it first");
            }
            if (e.code() == ResponseCode.ILLEGAL_OPERATION
                    || e.code() == ResponseCode.INVALID_PARAMETER) {
                throw new CommandFailed("broker '" + broker + "': " + e.remark());
            }
            throw e;
        }
    }

    /** The warnings about clients of one broker that will use the others. */
    List<String> accessGaps(String source, Collection<String> targets) {
        try {
            String from = admin.cluster().master(source).address();
            return targets.stream()
                    .filter(target -> !target.equals(source))
                    .map(target -> admin.cluster().master(target).address())
                    .flatMap(to -> AccessGap.between(admin, from, to).stream())
                    .toList();
        } catch (ClientException e) {
            return List.of(); // the steps wait for a master
        }
    }

    public List<GrowthPlan> plans(String broker) {
        return ask(broker, admin.growth()::plans);
    }

    public Optional<GrowthPlan> plan(String broker, String topic) {
        return ask(broker, address -> admin.growth().plan(address, topic));
    }

    public Optional<TopicWork> findTopic(String broker, String topic) {
        return ask(broker, address -> admin.growth().topic(address, topic));
    }

    public TopicWork topic(String broker, String topic) {
        return findTopic(broker, topic)
                .orElseThrow(
                        () ->
                                new CommandFailed(
                                        "topic '%s' is not, or no longer, on broker '%s'"
                                                .formatted(topic, broker)));
    }

    /** Names of the brokers in the route of a topic; empty if it has none. */
    public List<String> namesInRoute(String topic) {
        return admin.topics().findRoute(topic).stream()
                .flatMap(route -> route.queueDatas().stream())
                .map(QueueData::brokerName)
                .sorted()
                .toList();
    }

    /** A topic on each of its brokers, by broker name. Refuses one that no plan can change. */
    public SortedMap<String, TopicWork> placement(String topic) {
        TopicRouteData route = admin.topics().route(topic);
        if (!route.orderTopicConf().isEmpty()) {
            throw new CommandFailed(
                    "topic '%s' has an orderTopicConf, which makes producers ignore its routes"
                            .formatted(topic));
        }
        SortedMap<String, TopicWork> placement = new TreeMap<>();
        for (QueueData queues : route.queueDatas()) {
            findTopic(queues.brokerName(), topic)
                    .ifPresent(work -> placement.put(queues.brokerName(), work));
        }
        if (placement.isEmpty()
                || placement.values().stream().anyMatch(it -> it.owner().isPresent())) {
            throw new CommandFailed("topic '" + topic + "' is managed by the brokers themselves");
        }
        return placement;
    }

    /** Also the slaves must know plans, since any of them may become the master. */
    public void requireAbleToRecord(Collection<String> brokers) {
        var little = new SettingScope("none", Set.of()); // Apache's brokers refuse any
        brokers.forEach(it -> settings(it, little));
        for (BrokerNode node : admin.cluster().brokers()) {
            if (!node.isMaster() && brokers.contains(node.brokerName())) {
                var unused =
                        askAt(
                                node.brokerName(),
                                node.address(),
                                it -> admin.growth().plan(it, GrowthPlan.WHOLE_BROKER));
            }
        }
    }

    /** Fails if only one broker of a move has recorded that the groups' offsets have passed to the target. */
    public void requireNotHalfMoved(String topic, Collection<String> brokers) {
        long sides =
                brokers.stream()
                        .flatMap(it -> plan(it, topic).stream())
                        .filter(it -> it.command().equals(GrowthPlan.MOVE))
                        .map(it -> it.step() < GrowthPlan.MOVED)
                        .distinct()
                        .count();
        if (sides > 1) {
            throw new CommandFailed(
                    "only one broker has recorded step %d of the move of topic '%s', so its backlog can't be told: complete the step with 'mqadmin %s -t %s', then try again"
                            .formatted(
                                    GrowthPlan.MOVED,
                                    topic,
                                    GrowthPlan.MOVE,
                                    ShellQuoting.nested(topic)));
        }
    }

    /** Why a broker should get no more queues, if so. */
    public Optional<String> unfitness(String broker) {
        if (plan(broker, GrowthPlan.WHOLE_BROKER).isPresent()) {
            return Optional.of("is being drained");
        }
        String permission = ask(broker, admin.cluster()::brokerConfig).get("brokerPermission");
        int perm = Integer.parseInt(permission);
        return QueuePermission.isReadable(perm) && QueuePermission.isWritable(perm)
                ? Optional.empty()
                : Optional.of("has brokerPermission=" + permission);
    }

    public void requireFit(String broker) {
        Optional<String> why = unfitness(broker);
        if (why.isPresent()) {
            throw new CommandFailed(
                    "broker '" + broker + "' " + why.get() + ", and takes no new queues");
        }
    }

    List<Setting> settings(String broker, SettingScope scope) {
        return ask(broker, address -> admin.growth().settings(address, scope));
    }

    /** @param topic empty: all that the broker holds */
    List<Work> work(String broker, String topic, Work.Fate fate) {
        return ask(broker, address -> admin.growth().unfinished(address, topic)).stream()
                .filter(it -> it.fate() == fate)
                .toList();
    }

    /** What must end on a broker before the topic can go. */
    Remaining awaited(String broker, String topic) {
        return Remaining.ofWork(work(broker, topic, Work.Fate.AWAITED).stream());
    }

    /** Sentences on what stays behind, each after a space. */
    public String leftOn(String broker, String topic) {
        return work(broker, topic, Work.Fate.LEFT).stream()
                .map(it -> " Broker '" + broker + "' keeps " + it.words() + ".")
                .collect(Collectors.joining());
    }
}
