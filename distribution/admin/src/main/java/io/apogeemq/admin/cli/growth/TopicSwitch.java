package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.diagnosis.doctor.OpenAccess;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.growth.Brokers;
import io.apogeemq.admin.operations.growth.Operation;
import io.apogeemq.admin.operations.growth.PlanOptions;
import io.apogeemq.admin.operations.growth.RecordedPlan;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.admin.operations.growth.Side;
import io.apogeemq.admin.operations.growth.Switch;
import io.apogeemq.admin.operations.growth.SwitchingGroups;
import io.apogeemq.admin.operations.migrate.SendFence;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The command line of a {@link Switch}, and the checks before it begins. */
public final class TopicSwitch {
    private static final String NAME = "topicSwitch";
    private static final String BACK = "--back";
    private static final List<String> EQUAL_KEYS =
            List.of("messageDelayLevel", "defaultMessageRequestMode", "defaultPopShareQueueNum");
    private static final List<String> LIMITS = List.of("maxMessageSize", "timerMaxDelaySec");
    private static final int MAX_QUEUES = 1024;

    private final Invocation call;
    private final Session session;
    private final Brokers brokers;
    private final MixedCluster cluster;
    private final String topic;
    private final boolean isBack;

    private TopicSwitch(Invocation call) {
        this.call = call;
        this.topic = call.arguments().require("topic");
        this.isBack = call.arguments().has("back");
        this.session = Session.of(call, PlanFlags.read(call.arguments()));
        this.brokers = session.brokers();
        this.cluster = MixedCluster.of(call);
    }

    public static Command command() {
        return Command.named(NAME, Subject.CLUSTER)
                .changesWhatItNames()
                .destructiveWith("ignoreGroup", MixedCluster.IGNORE_MASTER, "force")
                .purpose(
                        "send a topic's new messages to the nodes, while its groups finish Apache's brokers")
                .required("t", "topic", "name of the topic")
                .flag(null, "back", "send them to Apache's brokers again")
                .flag(
                        null,
                        "keepOrder",
                        "pause the sends to keep the order of each key (default: if the topic or a group asks for order)")
                .repeatable(
                        "ignoreGroup",
                        "neither check nor wait for these groups, separated by commas")
                .with(MixedCluster.ignoreMasterOption())
                .with(PlanFlags.routeWaitOption())
                .with(PlanFlags.modes("leave the topic at the source, unless the target is open"))
                .flag(
                        null,
                        "force",
                        "with --stop: open the topic on the nodes, and ask no old broker")
                .examples("-t orders --dryRun", "-t orders --keepOrder", "-t orders --back")
                .runs(call -> new TopicSwitch(call).run());
    }

    private void run() {
        String goal =
                (isBack ? BACK : "") + (call.arguments().has("keepOrder") ? " --keepOrder" : "");
        List<String> candidates =
                brokers.namesInRoute(topic).stream().filter(cluster.nodeSets()::contains).toList();
        new PlanCommand(session, NAME, topic, goal.strip())
                .run(candidates, this::plan, this::operation);
    }

    private Operation operation(RecordedPlan recorded) {
        if (!isBack
                && session.options().mode() == PlanOptions.Mode.RUN
                && Boolean.parseBoolean(recorded.plan().note(Switch.IS_BACK))) {
            throw new CommandFailed(
                    "the topic is on its way back; add " + BACK + " to complete that, or --stop");
        }
        return new Switch(session, recorded, cluster.nodeSets());
    }

    private GrowthPlan plan() {
        if (!cluster.problems().isEmpty()) {
            throw new CommandFailed(String.join(". ", cluster.problems()));
        }
        requireSwitchable();
        Side old =
                holding(
                        cluster.oldBrokers().stream()
                                .filter(BrokerNode::isMaster)
                                .map(BrokerNode::brokerName)
                                .toList());
        Side nodes = holding(cluster.nodeSets());
        Side source = isBack ? nodes : old;
        Side target = isBack ? old : nodes;
        List<TopicConfig> writable =
                source.configs().stream().filter(TopicConfig::isWritable).toList();
        if (writable.isEmpty() && target.configs().stream().anyMatch(TopicConfig::isWritable)) {
            return plan(nodes.names(), old).withNote(Switch.IS_THERE, "true");
        }
        if (old.names().isEmpty()) {
            throw new CommandFailed(
                    "no old broker has topic '%s'; create it there with 'mqadmin updateTopic -b', read-only"
                            .formatted(topic));
        }
        if (writable.isEmpty() || !writable.stream().allMatch(TopicConfig::isReadable)) {
            throw new CommandFailed(
                    "topic '%s' is not open on %s; open it with 'mqadmin updateTopicPerm', or delete it"
                            .formatted(topic, source.names()));
        }
        boolean keepsOrder =
                call.arguments().has("keepOrder")
                        || writable.stream()
                                .anyMatch(it -> it.order() || it.type() == TopicType.FIFO)
                        || new SwitchingGroups(session, source, target).hasOrderly();
        if (isBack) {
            old.names().forEach(this::requireTakingSends);
        } else {
            requireGuardedNodes();
            requireSameLimits(old);
        }
        List<String> sets =
                nodes.names().isEmpty()
                        ? newPlace(keepsOrder || Placement.needsOneSet(writable.get(0)))
                        : nodes.names();
        brokers.requireAbleToRecord(sets);
        int all = writable.stream().mapToInt(TopicConfig::writeQueueNums).sum();
        return plan(sets, old)
                .withNote(Switch.KEEPS_ORDER, Boolean.toString(keepsOrder))
                .withNote(Switch.CREATED_ON, nodes.names().isEmpty() ? String.join(",", sets) : "")
                .withNote(
                        Switch.QUEUES,
                        Integer.toString(Math.min(MAX_QUEUES, (all - 1) / sets.size() + 1)));
    }

    private GrowthPlan plan(List<String> sets, Side old) {
        return GrowthPlan.of(NAME, topic, session.clock().millis(), sets)
                .withNote(Switch.OLD, String.join(",", old.names()))
                .withNote(
                        Switch.OLD_WRITABLE,
                        String.join(
                                ",",
                                old.names().stream()
                                        .filter(it -> old.config(it).isWritable())
                                        .toList()))
                .withNote(Switch.IS_BACK, Boolean.toString(isBack));
    }

    /** Each broker is asked, since one that is down has left the route. */
    private Side holding(List<String> names) {
        var all = new Side(brokers, topic, names);
        return all.on(names.stream().filter(it -> all.find(it).isPresent()));
    }

    private void requireSwitchable() {
        if (new SystemTopics(cluster.brokers()).contains(topic)
                || GroupName.ofRetryOrDeadLetterTopic(topic).isPresent()) {
            throw new CommandFailed("topic '" + topic + "' is managed by the brokers themselves");
        }
        TopicRouteData route = brokers.admin().topics().route(topic);
        if (!route.orderTopicConf().isEmpty() || !route.topicQueueMappingByBroker().isEmpty()) {
            throw new CommandFailed(
                    "topic '"
                            + topic
                            + "' has an orderTopicConf or is static, so its producers would not follow");
        }
    }

    /** {@code switchCheck} asks the operator to turn them off. */
    private void requireTakingSends(String broker) {
        Map<String, String> settings = brokers.ask(broker, brokers.admin().cluster()::brokerConfig);
        if (SendFence.refusesSends(settings, session.clock().millis())) {
            throw new CommandFailed(
                    "broker '%s' refuses all sends; first run for each of its members: mqadmin updateBrokerConfig -b ADDRESS -k %s -v 0"
                            .formatted(broker, SendFence.SENDS_FROM));
        }
    }

    /** Otherwise any stranger could create a user, or register a broker and get the topic's messages. */
    private void requireGuardedNodes() {
        var inspections = Asked.inspections(brokers.admin());
        List<String> servers = cluster.nodeServers(brokers.admin());
        for (Asked<AccessState> server : Asked.each(call.fanout(), servers, inspections::access)) {
            if (server.answer()
                    .filter(
                            it ->
                                    it.mode() != AccessMode.ENFORCING
                                            && OpenAccess.takesChangesFromAll(it))
                    .isPresent()) {
                throw new CommandFailed(
                        "%s takes changes from anybody; set adminAddresses to the old brokers' IP addresses in each node.conf, and restart the nodes"
                                .formatted(server.server()));
            }
        }
    }

    /** A delay level would mean another time, a group would pop here and pull there, or the nodes would refuse what the old brokers take. */
    private void requireSameLimits(Side old) {
        Map<String, String> ours =
                brokers.ask(cluster.nodeSets().get(0), brokers.admin().cluster()::brokerConfig);
        for (String broker : old.names()) {
            Map<String, String> theirs =
                    brokers.ask(broker, brokers.admin().cluster()::brokerConfig);
            for (String key : Stream.concat(EQUAL_KEYS.stream(), LIMITS.stream()).toList()) {
                String wanted = theirs.getOrDefault(key, ours.get(key)).strip();
                if (EQUAL_KEYS.contains(key)
                        ? !wanted.equals(ours.get(key))
                        : Long.parseLong(wanted) > Long.parseLong(ours.get(key))) {
                    throw new CommandFailed(
                            "broker '%s' has another %s than the nodes; first run: mqadmin updateBrokerConfig -k %s -v %s"
                                    .formatted(broker, key, key, ShellQuoting.word(wanted)));
                }
            }
        }
    }

    private List<String> newPlace(boolean needsOneSet) {
        List<String> fit =
                cluster.nodeSets().stream().filter(it -> brokers.unfitness(it).isEmpty()).toList();
        if (fit.isEmpty()) {
            throw new CommandFailed(
                    "no replica set of the nodes takes new topics; 'mqadmin doctor' says why");
        }
        return needsOneSet ? Placement.choose(topic, fit, 1) : fit;
    }
}
