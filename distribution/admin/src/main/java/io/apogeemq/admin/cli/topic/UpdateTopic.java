package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.AttributeChanges;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.LossChecks;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.topic.TopicSpread;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates a topic or changes its settings. Threads: confined to the main thread. */
public final class UpdateTopic {
    private static final int DEFAULT_QUEUES = 8;
    private static final int MAX_QUEUES = 65_536;

    private UpdateTopic() {}

    public static Command command() {
        return Command.named("updateTopic", Subject.TOPICS)
                .destructiveWith("attributes", "dropUnconsumed")
                .purpose("create a topic or change its settings")
                .with(OptionTexts.brokerOrCluster())
                .required("t", "topic", "name of the topic")
                .value(
                        "r",
                        "readQueueNums",
                        "queues to consume from (new topic: 8, or more with -w)")
                .value("w", "writeQueueNums", "queues to send to (new topic: 8, or fewer with -r)")
                .value("p", "perm", "2 write, 4 read, 6 both (new topic: 6)")
                .value("o", "order", "true: fix the queues for ordered sends")
                .value("u", "unit", "true: a unit topic")
                .value("s", "hasUnitSub", "true: has unit subscriptions")
                .value("a", "attributes", "attribute changes: +name=value,-name")
                .flag(
                        null,
                        "dropUnconsumed",
                        "go on although unconsumed messages are hidden or expire")
                .examples(
                        "-c DefaultCluster -t orders -r 16 -w 16",
                        "-c DefaultCluster -t orders -a +retention=48h",
                        "-b 192.0.2.1:10911 -t orders -p 4")
                .runs(UpdateTopic::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        TopicUpdate update = update(arguments);
        String topic = update.fresh().topicName();
        boolean fixesOrder = arguments.booleanOr("order", false);
        if (fixesOrder) {
            call.nameServers(); // fails before the topic is changed
        }
        boolean drops = arguments.has("dropUnconsumed");
        if (update.attributes().containsKey("+" + TopicConfig.ATTRIBUTE_RESERVE_TIME)) {
            call.warn(Retention.RESERVE_TIME_WARNING);
        }
        Targets targets = Targets.of(call);
        var spread = new TopicSpread(call.admin(), call.hasNameServers(), call::warn);
        TopicUpdate.Requests requests = update.plan(call, targets.addresses(), spread);
        Map<String, TopicConfig> plan = requests.byAddress();
        TopicConfig first = plan.values().iterator().next();
        // Producers take the queues from the order configuration, so it follows their number.
        boolean hasOrder =
                fixesOrder
                        || (first.order()
                                && arguments.has("writeQueueNums")
                                && !call.admin().topics().orderOf(topic).isEmpty());
        if (!drops && !requests.isNew()) {
            plan.forEach(
                    (address, sent) -> LossChecks.ofUpdate(call.admin(), address, List.of(sent)));
        }
        targets.retain(plan.keySet());
        targets.each(
                address -> {
                    spread.bringTo(address, call::warn);
                    TopicConfig wanted = plan.get(address);
                    call.admin()
                            .topics()
                            .update(
                                    address,
                                    wanted,
                                    AttributeChanges.text(wanted.attributes()),
                                    drops);
                    call.line("create topic to " + address + " success.");
                });
        if (requests.isNew() && !targets.done().isEmpty()) {
            Existence.noteCreated(call, "topic", topic);
        }
        String order =
                hasOrder && !targets.done().isEmpty() ? fixOrder(call, topic, plan, targets) : "";
        TopicConfig shown = first.withAttributes(Map.of());
        targets.finish(
                call,
                json ->
                        json.memberUnlessEmpty("orderConf", order)
                                .member("topic", TopicConfigJson.body(shown)),
                out -> out.println(text(shown, arguments.text("attributes").orElse(""))));
    }

    private static TopicUpdate update(Arguments arguments) {
        String topic = arguments.require("topic");
        TopicName.problem(topic)
                .ifPresent(
                        problem -> {
                            throw new UsageProblem(problem);
                        });
        // This also reports an invalid value before a server is asked.
        TopicConfig named =
                edit(
                        arguments,
                        TopicConfig.of(
                                topic, DEFAULT_QUEUES, DEFAULT_QUEUES, QueuePermission.READ_WRITE));
        // A default gives producers no queue that consumers lack.
        TopicConfig fresh =
                TopicConfig.of(
                        topic,
                        Math.max(DEFAULT_QUEUES, named.writeQueueNums()),
                        Math.min(DEFAULT_QUEUES, named.readQueueNums()),
                        QueuePermission.READ_WRITE);
        boolean maySpread =
                Stream.of("readQueueNums", "writeQueueNums").anyMatch(arguments::has)
                        || Stream.of("perm", "order", "unit", "hasUnitSub", "attributes")
                                .noneMatch(arguments::has);
        return new TopicUpdate(
                fresh, it -> edit(arguments, it), arguments.attributeChanges(), maySpread);
    }

    private static TopicConfig edit(Arguments arguments, TopicConfig old) {
        int sysFlag = flag(arguments, "unit", TopicConfig.UNIT, old.topicSysFlag());
        return old.withQueueNums(
                        arguments.intOr("readQueueNums", old.readQueueNums(), 1, MAX_QUEUES),
                        arguments.intOr("writeQueueNums", old.writeQueueNums(), 1, MAX_QUEUES))
                .withPerm(arguments.intOr("perm", old.perm(), 0, QueuePermission.PRIORITY - 1))
                .withTopicSysFlag(
                        flag(arguments, "hasUnitSub", TopicConfig.UNIT_SUBSCRIPTION, sysFlag))
                .withOrder(arguments.booleanOr("order", old.order()));
    }

    private static int flag(Arguments arguments, String option, int bit, int flags) {
        return arguments.booleanOr(option, (flags & bit) != 0) ? flags | bit : flags & ~bit;
    }

    private static String fixOrder(
            Invocation call, String topic, Map<String, TopicConfig> plan, Targets targets) {
        Cluster cluster = call.admin().cluster();
        Map<String, Integer> queues = new TreeMap<>();
        for (String address : targets.done()) {
            String brokerName =
                    cluster.brokerAt(address)
                            .map(BrokerNode::brokerName)
                            .orElseThrow(
                                    () ->
                                            new CommandFailed(
                                                    "the queues for ordered sends were not fixed: no broker is registered as '"
                                                            + address
                                                            + "'; use the address shown by clusterList"));
            queues.put(brokerName, plan.get(address).writeQueueNums());
        }
        String merged = call.admin().topics().mergeOrder(topic, queues);
        String what = call.arguments().has("brokerAddr") ? "broker" : "cluster";
        call.line("set " + what + " orderConf. isOrder=true, orderConf=[" + joined(queues) + "]");
        return merged;
    }

    private static String joined(Map<String, Integer> queues) {
        return queues.entrySet().stream()
                .map(entry -> entry.getKey() + ":" + entry.getValue())
                .collect(Collectors.joining(";"));
    }

    private static String text(TopicConfig config, String attributes) {
        return "TopicConfig [topicName="
                + config.topicName()
                + ", readQueueNums="
                + config.readQueueNums()
                + ", writeQueueNums="
                + config.writeQueueNums()
                + ", perm="
                + QueuePermission.text(config.perm())
                + ", topicFilterType="
                + config.topicFilterType()
                + ", topicSysFlag="
                + config.topicSysFlag()
                + ", order="
                + config.order()
                + ", attributes={"
                + attributes
                + "}]";
    }
}
