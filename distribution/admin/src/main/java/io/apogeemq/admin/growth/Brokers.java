package io.apogeemq.admin.growth;

import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.user.AccessGap;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Growth.Undelivered;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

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

    public Brokers(AdminClient admin) {
        this.admin = admin;
    }

    AdminClient admin() {
        return admin;
    }

    /** @param request takes the address of the master */
    public <T> T ask(String broker, Function<String, T> request) {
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
                                + " is Apache's or of an earlier release, and can't take part:"
                                + " migrate or upgrade it first");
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

    List<GrowthPlan> plans(String broker) {
        return ask(broker, admin.growth()::plans);
    }

    Optional<GrowthPlan> plan(String broker, String topic) {
        return plans(broker).stream().filter(plan -> plan.topic().equals(topic)).findAny();
    }

    Optional<TopicWork> findTopic(String broker, String topic) {
        return ask(broker, address -> admin.growth().topic(address, topic));
    }

    TopicWork topic(String broker, String topic) {
        return findTopic(broker, topic)
                .orElseThrow(
                        () ->
                                new CommandFailed(
                                        "topic '%s' is not, or no longer, on broker '%s'"
                                                .formatted(topic, broker)));
    }

    /** Names of the brokers in the route of a topic; empty if it has none. */
    List<String> namesInRoute(String topic) {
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
        if (placement.isEmpty() || TopicName.isRetry(topic) || TopicName.isDeadLetter(topic)) {
            throw new CommandFailed("topic '" + topic + "' is managed by the brokers themselves");
        }
        return placement;
    }

    /** Also the slaves must know plans, since any of them may become the master. */
    public void requireAbleToRecord(Collection<String> brokers) {
        brokers.forEach(this::plans);
        for (BrokerNode node : admin.cluster().brokers()) {
            if (!node.isMaster() && brokers.contains(node.brokerName())) {
                var unused = askAt(node.brokerName(), node.address(), admin.growth()::plans);
            }
        }
    }

    /** Why a broker should get no more queues, if so. */
    Optional<String> unfitness(String broker) {
        if (plan(broker, GrowthPlan.WHOLE_BROKER).isPresent()) {
            return Optional.of("is being drained");
        }
        String permission = ask(broker, admin.cluster()::brokerConfig).get("brokerPermission");
        int perm = Integer.parseInt(permission);
        return QueuePermission.isReadable(perm) && QueuePermission.isWritable(perm)
                ? Optional.empty()
                : Optional.of("has brokerPermission=" + permission);
    }

    void requireFit(String broker) {
        Optional<String> why = unfitness(broker);
        if (why.isPresent()) {
            throw new CommandFailed(
                    "broker '" + broker + "' " + why.get() + ", and takes no new queues");
        }
    }

    /**
     * What a broker has accepted, and has yet to put into its topic.
     *
     * @param topic empty: any
     */
    Remaining undelivered(String broker, String topic) {
        Undelivered count = ask(broker, address -> admin.growth().undelivered(address, topic));
        return Remaining.of(
                List.of(
                        new Remaining(
                                count.delayed(),
                                count.delayed() + " delayed messages or retries are not due yet"),
                        new Remaining(
                                count.transactions(),
                                count.transactions() + " transactions are open")));
    }

    /**
     * The copy jobs of a broker that have not ended. A group may have been moved past what they read.
     *
     * @param topic that they read or write; empty: any
     */
    Remaining unendedJobs(String broker, String topic) {
        List<Remaining> jobs = new ArrayList<>();
        for (CopyStatus job : ask(broker, admin.copyJobs()::list)) {
            CopyOrder order = job.order();
            if (!job.state().hasEnded()
                    && List.of("", order.sourceTopic(), order.targetTopic()).contains(topic)) {
                String words = "copy job '" + order.name() + "' has not ended (see copyJobs)";
                jobs.add(new Remaining(Math.max(1, job.remaining()), words));
            }
        }
        return Remaining.of(jobs);
    }

    /** Prepares a broker for the groups that read a topic on another one. */
    void copyGroups(TopicWork topic, String from, String to) {
        List<String> groups = new ArrayList<>(topic.broadcasting());
        topic.groups().forEach(it -> groups.add(it.group()));
        copyGroups(groups, from, to);
    }

    /** Keeps paused groups from reading a topic on a broker that has just got it. */
    void copyPauses(TopicWork topic, String to) {
        for (String group : topic.paused()) {
            tell(to, address -> admin.flowControl().pause(address, group, topic.topic()));
        }
    }

    /** Gives a broker the settings of those groups that it does not know yet. */
    void copyGroups(Collection<String> groups, String from, String to) {
        if (groups.isEmpty() || from.equals(to)) {
            return;
        }
        Map<String, SubscriptionGroupConfig> wanted = groupsOf(from);
        Map<String, SubscriptionGroupConfig> present = groupsOf(to);
        for (String group : groups) {
            if (wanted.containsKey(group) && !present.containsKey(group)) {
                tell(to, address -> admin.groups().update(address, wanted.get(group)));
            }
        }
    }

    private Map<String, SubscriptionGroupConfig> groupsOf(String broker) {
        return ask(broker, address -> admin.cluster().contents(address).groups());
    }
}
