package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.diagnosis.doctor.OpenAccess;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.JobContext;
import io.apogeemq.admin.operations.growth.Brokers;
import io.apogeemq.admin.operations.growth.Operation;
import io.apogeemq.admin.operations.growth.PlanOptions;
import io.apogeemq.admin.operations.growth.RecordedPlan;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.admin.operations.growth.Side;
import io.apogeemq.admin.operations.growth.Switch;
import io.apogeemq.admin.operations.growth.SwitchingGroups;
import io.apogeemq.admin.operations.growth.UnmovedClients;
import io.apogeemq.admin.operations.migrate.CarriedSettings;
import io.apogeemq.admin.operations.migrate.OldCluster;
import io.apogeemq.admin.operations.migrate.SendFence;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.AccessState;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the {@link Switch} of one topic, with the checks before it begins. Threads: confined to one. */
final class SwitchPlanner {
    private static final String BACK = "--back";
    private static final int MAX_QUEUES = 1024;

    private final Invocation call;
    private final Session session;
    private final Brokers brokers;
    private final MixedCluster cluster;
    private final OldNameServers nameServers;
    private final String topic;
    private final boolean isBack;
    private final boolean mayPause;

    /** The topic needs order, and the operator has not named it. */
    static final class NeedsOrder extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /**
     * @param output tells the operator about this topic
     * @param mayPause whether the operator has chosen the topic, so that its sends may fail for a while
     */
    SwitchPlanner(
            Invocation call,
            JobContext output,
            OldNameServers nameServers,
            String topic,
            boolean mayPause) {
        this.call = call;
        this.topic = topic;
        this.nameServers = nameServers;
        this.mayPause = mayPause;
        this.isBack = call.has("back");
        this.session = Session.of(output, PlanFlags.read(call.arguments()));
        this.brokers = session.brokers();
        this.cluster = MixedCluster.of(call);
    }

    Operation.Outcome run() {
        String goal = (isBack ? BACK : "") + (call.has("keepOrder") ? " --keepOrder" : "");
        List<String> candidates =
                brokers.namesInRoute(topic).stream().filter(cluster.nodeSets()::contains).toList();
        return new PlanCommand(session, Switch.COMMAND, topic, goal.strip())
                .run(
                        candidates,
                        () ->
                                session.options().mode() == PlanOptions.Mode.RUN
                                        ? session.report().persistently(this::plan)
                                        : plan(),
                        this::operation);
    }

    private Operation operation(RecordedPlan recorded) {
        GrowthPlan plan = recorded.plan();
        if (session.options().mode() == PlanOptions.Mode.RUN) {
            if (!isBack && Boolean.parseBoolean(plan.note(Switch.IS_BACK))) {
                throw new CommandFailed(
                        "the topic is on its way back; add "
                                + BACK
                                + " to complete that, or --stop");
            }
            if (Boolean.parseBoolean(plan.note(Switch.KEEPS_ORDER))) {
                requireMasters(ClusterPlan.split(plan.note(Switch.OLD)));
            }
        }
        return new Switch(
                session, recorded, cluster.nodeSets(), cluster.withoutMaster(), cluster.lostSets());
    }

    /** What only a dead master has would arrive after the newer messages of its keys. */
    private void requireMasters(List<String> holders) {
        if (cluster.withoutMaster().isEmpty()
                && !cluster.outages()
                        .isEmpty()) { // it may be a master that the NameServers have forgotten
            throw new CommandFailed(
                    "topic '%s' needs order, and %s".formatted(topic, cluster.outages().get(0)));
        }
        for (String set : cluster.withoutMaster()) {
            if ((holders.contains(set) || cluster.lostSets().contains(set))
                    && !call.names(Switch.IGNORE_MASTER).contains(set)) {
                throw new CommandFailed(
                        "topic '%s' needs order, and broker '%s' has no master. Start that master, or add --%s %2$s, which gives up the order of the messages there. If that master returns later, it must start with brokerPermission=4"
                                .formatted(topic, set, Switch.IGNORE_MASTER));
            }
        }
    }

    private GrowthPlan plan() {
        List<String> problems = isBack ? cluster.problems() : cluster.obstacles();
        if (!problems.isEmpty()) {
            throw new CommandFailed(String.join(". ", problems));
        }
        requireSwitchable();
        List<String> oldSets =
                cluster.oldSets().stream()
                        .filter(it -> !isBack || it.isMaster())
                        .map(BrokerNode::brokerName)
                        .toList();
        brokers.readFromSlaves(oldSets);
        Side old = holding(oldSets);
        Side nodes = holding(cluster.nodeSets());
        Side source = isBack ? nodes : old;
        Side target = isBack ? old : nodes;
        List<TopicConfig> writable =
                source.configs().stream().filter(TopicConfig::isWritable).toList();
        Side reachable =
                source.on(
                        source.names().stream()
                                .filter(it -> !cluster.withoutMaster().contains(it)));
        if (reachable.configs().stream().noneMatch(TopicConfig::isWritable)
                && target.configs().stream().anyMatch(TopicConfig::isWritable)) {
            return plan(nodes.names(), old).withNote(Switch.IS_THERE, "true");
        }
        if (old.names().isEmpty() && !isBack && !cluster.outages().isEmpty()) {
            throw new CommandFailed(
                    "no old broker that runs has topic '%s', and %s. To take its sends meanwhile, create it on the nodes with 'mqadmin updateTopic'"
                            .formatted(topic, cluster.outages().get(0)));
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
        var groups = new SwitchingGroups(session, source, target);
        boolean keepsOrder =
                call.has("keepOrder")
                        || writable.stream()
                                .anyMatch(it -> it.order() || it.type() == TopicType.FIFO)
                        || groups.hasOrderly();
        if (keepsOrder && !mayPause) {
            throw new NeedsOrder();
        }
        if (keepsOrder) {
            requireMasters(old.names());
        } else if (!groups.stopped().isEmpty()) {
            session.report()
                    .say(
                            "warning: it is not known whether the stopped groups %s need order; --keepOrder would keep it"
                                    .formatted(groups.stopped()));
        }
        if (isBack) {
            old.names().forEach(this::requireTakingSends);
        } else {
            List<Map<String, String>> settings =
                    old.names().stream()
                            .map(
                                    it ->
                                            brokers.<Map<String, String>>ask(
                                                    it, brokers.admin().cluster()::brokerConfig))
                            .toList();
            requireGuardedNodes(settings.stream().anyMatch(OldCluster::isGuarded));
            requireSettings(settings);
            requireMovedConsumers(groups);
            if (settings.stream()
                            .flatMap(it -> OldNameServers.of(it).stream())
                            .anyMatch(nameServers::isOld)
                    && groups.hasPopper()) {
                throw new CommandFailed(
                        "a POP group of topic '%s' gets its queues from the old brokers, so those must use only the nodes' NameServers. When all applications use them, run: mqadmin topicSwitch --prepare --onlyNodes"
                                .formatted(topic));
            }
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
        return GrowthPlan.of(Switch.COMMAND, topic, session.clock().millis(), sets)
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
        if (!isBack && nameServers.haveOrderConf(topic)) {
            throw OldCluster.refusalOfOrderConf(List.of(topic));
        }
        if (brokers.admin()
                .topics()
                .findRoute(topic)
                .filter(
                        it ->
                                !it.orderTopicConf().isEmpty()
                                        || !it.topicQueueMappingByBroker().isEmpty())
                .isPresent()) {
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

    /** Otherwise a stranger could read what the old brokers have kept from it, or create a user, or register a broker. */
    private void requireGuardedNodes(boolean wasGuarded) {
        var inspections = Asked.inspections(brokers.admin());
        List<String> servers = cluster.nodeServers(brokers.admin());
        for (Asked<AccessState> server : Asked.each(call.fanout(), servers, inspections::access)) {
            Optional<AccessState> open =
                    server.answer().filter(it -> it.mode() != AccessMode.ENFORCING);
            if (open.filter(OpenAccess::takesChangesFromAll).isPresent()) {
                throw new CommandFailed(
                        "%s takes changes from anybody; set adminAddresses to the old brokers' IP addresses in each node.conf, and restart the nodes"
                                .formatted(server.server()));
            }
            if (open.isPresent()
                    && wasGuarded
                    && !call.names("accept").contains(AccessKeys.LOG_ONLY.name())) {
                throw new CommandFailed(
                        "the old brokers refuse clients without credentials, and %s would serve them. Give the nodes the users with 'mqadmin importMetadata'. Then put the old brokers' IP addresses into trustedServerAddresses in each node.conf, remove accessLogOnly there, and restart the nodes. --accept accessLogOnly opens the topic to strangers"
                                .formatted(server.server()));
            }
        }
    }

    private void requireSettings(List<Map<String, String>> old) {
        for (String set : cluster.nodeSets()) {
            Map<String, String> ours = brokers.ask(set, brokers.admin().cluster()::brokerConfig);
            for (Map<String, String> theirs : old) {
                CarriedSettings.required(theirs, ours)
                        .forEach(
                                (key, value) -> {
                                    if (!call.names("accept").contains(key)) {
                                        throw new CommandFailed(
                                                "broker '%s' has %s=%s, and the nodes have %s. To keep the nodes' value, add --accept %2$s. Otherwise first run: mqadmin updateBrokerConfig -k %2$s -v %s"
                                                        .formatted(
                                                                theirs.get("brokerName"),
                                                                key,
                                                                value,
                                                                ours.get(key),
                                                                ShellQuoting.word(value)));
                                    }
                                });
            }
        }
    }

    /** The first step would find them too, but only after minutes. A dry run lists them. */
    private void requireMovedConsumers(SwitchingGroups groups) {
        if (session.options().mode() == PlanOptions.Mode.RUN) {
            UnmovedClients clients = cluster.clients(call, nameServers);
            if (!call.names("accept").contains("unseenProducers")
                    && !clients.withoutListOfProducers().isEmpty()) {
                throw new CommandFailed(
                        "an old broker is too old to list its producers, so it is not known whether they see the nodes. If all of them have the nodes' NameServers, add --accept unseenProducers");
            }
            List<String> unmoved =
                    clients.consumers(groups.source().groups()).stream()
                            .filter(UnmovedClients.Client::isCertain)
                            .map(UnmovedClients.Client::text)
                            .toList();
            if (!unmoved.isEmpty()) {
                throw new CommandFailed(
                        "the topic stays where it is: %s. Restart these clients with the nodes' NameServers, and repeat the command"
                                .formatted(String.join("; ", unmoved)));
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
