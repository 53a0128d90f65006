package io.apogeemq.admin.cli.divert;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cli.growth.PlanFlags;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.admin.operations.growth.Brokers;
import io.apogeemq.admin.operations.growth.Effects;
import io.apogeemq.admin.operations.growth.Plan;
import io.apogeemq.admin.operations.growth.PlanOptions;
import io.apogeemq.admin.operations.growth.Report;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.copyjob.CopyStatus;
import io.apogeemq.remoting.protocol.copyjob.DivertOrder;
import io.apogeemq.remoting.protocol.route.QueueData;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Copies the backlog of a group to a new topic with more queues, and lets the group go on with fresh messages. The job on each
 * broker is all the state there is, so the command can be run again at any point.
 *
 * <p>Threads: confined to the main thread.
 */
public final class TopicDivert {
    private static final int MAX_QUEUES = 1024;

    private final Invocation call;
    private final Arguments arguments;
    private final PlanOptions options;
    private final Report report;
    private final AdminClient admin;
    private final Brokers brokers;
    private final String group;
    private final String topic;
    private final String targetTopic;

    private TopicDivert(Invocation call) {
        this.call = call;
        arguments = call.arguments();
        options = PlanFlags.read(arguments);
        group = arguments.require("groupName");
        topic = arguments.require("topic");
        targetTopic = arguments.require("toTopic");
        report = new Report(call);
        admin = call.admin();
        brokers = new Brokers(admin);
    }

    public static Command command() {
        return Command.named("topicDivert", Subject.SCALING)
                .destructive()
                .purpose(
                        "copy a group's backlog to a new topic with more queues, for a second group")
                .with(
                        PlanFlags.modes(
                                "stop copying, release the log, and show the ranges that are left"))
                .required("g", "groupName", "consumer group that is behind")
                .required("t", "topic", "topic with its backlog")
                .required(null, "toTopic", "new topic for the copies")
                .value("toGroup", "group that will consume them")
                .value("q", "queues", "queues of the new topic on each broker")
                .with(PlanFlags.rateOption())
                .flag(null, "force", "also if the group consumes in order, or disk space is short")
                .examples(
                        "-g billing -t orders --toTopic orders-backlog --toGroup billing-backlog -q 32 --dryRun",
                        "-g billing -t orders --toTopic orders-backlog --toGroup billing-backlog -q 32 --rate 50000",
                        "-g billing -t orders --toTopic orders-backlog --status")
                .runs(call -> new TopicDivert(call).run());
    }

    private void run() {
        switch (options.mode()) {
            case RUN, DRY_RUN -> divert();
            case STATUS -> end(jobs(brokerNames()));
            case STOP -> {
                stop(brokerNames());
                // A set that has left the routes goes on copying when it is back.
                ReplicaSetInventory gone =
                        ReplicaSetInventory.take(admin, call.fanout()).inRoute(Set.of());
                if (!gone.missing().isEmpty()) {
                    throw new CommandFailed(gone.problem());
                }
            }
        }
    }

    private void divert() {
        if (!arguments.has("toGroup") || !arguments.has("queues")) {
            throw new UsageProblem(
                    "name the group for the new topic (--toGroup) and its number of queues (-q)");
        }
        int queues = arguments.intOr("queues", 0, 1, MAX_QUEUES);
        var order =
                new DivertOrder(
                        group,
                        topic,
                        arguments.require("toGroup"),
                        targetTopic,
                        options.rate(),
                        arguments.has("force"),
                        false);
        Targets.requireMastersOf(call, topic); // or a part is left out
        List<String> names = List.copyOf(brokers.placement(topic).keySet());
        brokers.requireAbleToRecord(names);
        DivertJobs started = jobs(names);
        if (!names.stream().allMatch(started::has)) {
            brokers.requireNotHalfMoved(topic, names);
        }
        DivertJobs planned =
                each(
                        names,
                        address -> Optional.of(admin.copyJobs().divert(address, order.asDryRun())));
        if (started.isEmpty()) {
            requireNew(order, planned);
        } else {
            report.say(
                    "This divert was started before, and keeps its backlog and its queues. For a newer backlog, name a new topic.");
        }
        var effects = new Effects(brokers);
        Stream<String> warnings =
                names.stream().flatMap(it -> effects.inCopies(it, topic, targetTopic).stream());
        report.show(plan(order, queues, planned).warningOf(warnings.distinct().toList()));
        if (options.mode() == PlanOptions.Mode.DRY_RUN) {
            report.endDryRun();
            return;
        }
        report.step(0);
        for (String name : names) {
            if (!started.has(name)) {
                report.retrying(() -> brokers.tell(name, address -> createTopic(address, queues)));
            }
            report.retrying(() -> brokers.tell(name, address -> createGroup(address, order)));
        }
        report.step(1);
        for (String name : names) {
            report.retrying(
                    () -> brokers.tell(name, address -> admin.copyJobs().divert(address, order)));
        }
        report.step(2);
        DivertJobs ended = awaitEnd(names);
        end(ended);
        if (!ended.isComplete()) {
            throw new CommandFailed(
                    "the backlog is not copied completely; run the command again to continue");
        }
    }

    private void requireNew(DivertOrder order, DivertJobs planned) {
        if (!admin.topics().groups(topic).contains(group)) {
            throw new CommandFailed(
                    "group '"
                            + group
                            + "' does not consume topic '"
                            + topic
                            + "'; 'mqadmin consumerProgress' shows the groups");
        }
        if (planned.remaining() == 0) {
            throw new CommandFailed(
                    "group '" + group + "' has no backlog in topic '" + topic + "'");
        }
        if (admin.topics().findRoute(targetTopic).isPresent()) {
            requireUnused(order);
        }
    }

    /** An interrupted command may have created the topic. One of another application must keep its queues, and get no copies. */
    private void requireUnused(DivertOrder order) {
        if (admin.topics().stats(targetTopic).offsetTable().values().stream()
                .anyMatch(queue -> queue.maxOffset() > 0)) {
            throw new CommandFailed(
                    "topic '" + targetTopic + "' has had messages: name a new topic");
        }
        for (String consumers : admin.topics().groups(targetTopic)) {
            if (!consumers.equals(order.targetGroup())) {
                throw new CommandFailed(
                        "group '%s' consumes topic '%s': name a new topic"
                                .formatted(consumers, targetTopic));
            }
        }
    }

    private Plan plan(DivertOrder order, int queues, DivertJobs planned) {
        String rate =
                options.rate() == PlanOptions.NO_LIMIT
                        ? "as fast as possible"
                        : options.rate() + " a second on each broker";
        return new Plan(
                "divert the backlog of group '%s' from topic '%s' to '%s'"
                        .formatted(group, topic, targetTopic),
                List.of(
                        "create topic '%s' with %d queues and group '%s' on %s"
                                .formatted(
                                        targetTopic,
                                        queues,
                                        order.targetGroup(),
                                        planned.brokerNames()),
                        "move group '%s' past its backlog, and start the copy jobs"
                                .formatted(group),
                        "copy %d messages, %s".formatted(planned.remaining(), rate)),
                List.of(
                        "producers: nothing",
                        "group '%s' reaches fresh messages within about 30 s; what it has fetched already may be processed twice"
                                .formatted(group),
                        "group '%s' gets the backlog from topic '%s', out of order; give it the same filter"
                                .formatted(order.targetGroup(), targetTopic),
                        "brokers keep the backlog until it is copied, even if their disks fill"));
    }

    /** One that exists keeps its attributes. */
    private void createTopic(String address, int queues) {
        admin.topics()
                .update(
                        address,
                        TopicConfig.of(targetTopic, queues, queues, QueuePermission.READ_WRITE));
    }

    /** One that exists keeps its settings. */
    private void createGroup(String address, DivertOrder order) {
        if (!GroupEdit.exists(admin, address, order.targetGroup())) {
            SubscriptionGroupConfig first =
                    GroupEdit.present(admin, address, group)
                            .orElse(SubscriptionGroupConfig.named(group));
            admin.groups()
                    .update(
                            address,
                            SubscriptionGroupConfig.builder(order.targetGroup())
                                    .retryMaxTimes(first.retryMaxTimes())
                                    .groupRetryPolicy(first.groupRetryPolicy())
                                    .build());
        }
    }

    private void stop(List<String> names) {
        for (String name : names) {
            report.retrying(
                    () -> brokers.tell(name, address -> admin.copyJobs().stop(address, jobName())));
        }
        report.await(() -> jobs(names).unended());
        end(jobs(names));
    }

    private DivertJobs awaitEnd(List<String> names) {
        var latest = new AtomicReference<DivertJobs>();
        report.await(
                () -> {
                    latest.set(jobs(names));
                    return latest.get().uncopied();
                });
        return latest.get();
    }

    private void end(DivertJobs jobs) {
        jobs.lines().forEach(report::say);
        report.end(jobs.state(), jobs.summary(targetTopic), jobs::write);
    }

    /** The target has the jobs even if the source was deleted. */
    private List<String> brokerNames() {
        return Stream.of(topic, targetTopic)
                .flatMap(name -> admin.topics().findRoute(name).stream())
                .flatMap(route -> route.queueDatas().stream())
                .map(QueueData::brokerName)
                .distinct()
                .toList();
    }

    private String jobName() {
        return DivertOrder.jobName(group, topic, targetTopic);
    }

    private DivertJobs jobs(List<String> names) {
        return each(names, address -> admin.copyJobs().status(address, jobName()));
    }

    private DivertJobs each(List<String> names, Function<String, Optional<CopyStatus>> request) {
        SortedMap<String, Optional<CopyStatus>> jobs = new TreeMap<>();
        names.forEach(name -> jobs.put(name, brokers.ask(name, request)));
        return new DivertJobs(jobs);
    }
}
