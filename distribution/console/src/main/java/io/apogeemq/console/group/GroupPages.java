package io.apogeemq.console.group;

import io.apogeemq.admin.diagnosis.explain.ConsumerExplainer;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.operations.group.GroupEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Page;
import io.apogeemq.console.frame.Paging;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.LevelLag;
import io.apogeemq.remoting.protocol.lag.QueueLag;
import io.apogeemq.remoting.protocol.lag.Throughput;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Stream;

/** One group: its lag, the explanation of that, its members and its settings. */
public final class GroupPages {
    private static final Map<String, Comparator<Queue>> COLUMNS =
            Map.of(
                    "queue",
                            Comparator.comparing((Queue it) -> TopicName.isRetry(it.topic()))
                                    .thenComparing(Queue::topic),
                    "lag", Comparator.comparingLong(Queue::lag),
                    "age", Comparator.comparingLong(it -> it.oldestAgeMillis().orElse(-1)));

    /** Names a group. */
    public record Name(String group) {}

    /** A group, and a part of its queues. */
    public record Query(String group, Paging paging) {}

    /** Where a group stands in a queue. */
    public record Queue(
            String topic,
            String brokerName,
            int queueId,
            long brokerOffset,
            long consumerOffset,
            long lag,
            @Doc("The part of the lag that members have pulled, or leased") long inFlight,
            OptionalLong oldestAgeMillis,
            boolean paused,
            @Doc("Members pop it: consumerOffset is the first unacknowledged message")
                    boolean popping,
            @Doc("The client id of the member that reads it; absent if none says so")
                    Optional<String> member) {

        private static Queue of(TopicLag topic, QueueLag queue, Map<MessageQueue, String> owners) {
            return new Queue(
                    topic.topic(),
                    topic.brokerName(),
                    queue.queueId(),
                    queue.progress().brokerOffset(),
                    queue.progress().consumerOffset(),
                    queue.lag().behind(),
                    queue.lag().inFlight(),
                    queue.lag().oldestAgeMillis(),
                    topic.isPaused(),
                    topic.isPopping(),
                    Optional.ofNullable(
                            owners.get(
                                    new MessageQueue(
                                            topic.topic(), topic.brokerName(), queue.queueId()))));
        }
    }

    /** A group with its queues. */
    public record Progress(
            GroupRow group,
            @Doc("Until no lag is left, at the recent pace; absent if unknown or never")
                    OptionalLong catchUpMillis,
            @Doc("Whether the lag does not shrink") boolean fallingBehind,
            @Doc(
                            "Messages that members have popped and not acknowledged; absent unless the group pops")
                    OptionalLong leases,
            Page<Queue> queues,
            @Doc("The lag in each level of the priority topics, with retries that are due")
                    List<LevelLag> priorities,
            List<String> problems) {}

    /** A connected client. */
    public record Member(
            String clientId,
            String address,
            String language,
            String version,
            @Doc("The queues that it says it reads; absent if it was not asked or did not tell")
                    Optional<List<Assignment>> queues,
            @Doc("In those queues") OptionalLong lag,
            @Doc("It pops, and so shares queues with the other members") boolean popping,
            @Doc("Why it did not tell its queues") Optional<String> problem) {}

    /** The queues of one topic on one broker that a member reads. */
    public record Assignment(String topic, String brokerName, List<Integer> queueIds) {}

    /** What the members want of a topic. */
    public record Subscription(String topic, @Doc("TAG or SQL92") String type, String expression) {}

    /** Members that have the same subscriptions. */
    public record Variant(List<String> clientIds, List<Subscription> subscriptions) {
        /** The subscription to a topic. */
        public Optional<Subscription> of(String topic) {
            return subscriptions.stream().filter(it -> it.topic().equals(topic)).findAny();
        }
    }

    /** The members; without any, the rest is unknown. */
    public record Members(
            List<Member> members,
            List<Subscription> subscriptions,
            @Doc("Empty unless the subscriptions of members differ; the most common first")
                    List<Variant> variants,
            Optional<ConsumeType> consumeType,
            Optional<MessageModel> messageModel,
            List<String> problems) {}

    /** The settings of a group on one broker, named as mqadmin updateSubGroup has them. */
    public record BrokerSettings(
            String brokerName,
            Map<String, String> settings,
            @PageOnly SubscriptionGroupConfig config) {}

    /** The settings on each broker that knows the group. */
    public record Settings(
            List<BrokerSettings> brokers, List<String> problems, @PageOnly GroupRow group) {}

    private final AdminClient admin;
    private final Roster roster;
    private final QueueOwners owners;
    private final Cached<GroupDirectory> directory;

    public GroupPages(
            Site site, AdminClient admin, Roster roster, Cached<GroupDirectory> directory) {
        this.admin = admin;
        this.roster = roster;
        this.owners = new QueueOwners(admin, roster);
        this.directory = directory;
        site.view("/groups/{group}", Query.class, Progress.class, this::progress)
                .page("group/lag.jte")
                .api("Show the lag of a group; sort its queues by queue, lag or age");
        site.view("/groups/{group}/explanation", Name.class, Diagnosis.class, this::explain)
                .page("group/explanation.jte");
        site.view(
                        "/groups/{group}/explanation",
                        Name.class,
                        JsonBody.class,
                        (call, name) -> explain(call, name).json(call.ui().locale()))
                .api("Explain why a group does not progress, like mqadmin explainConsumer");
        site.view("/groups/{group}/members", Name.class, Members.class, this::members)
                .page("group/members.jte")
                .api("List the members of a group with their queues and subscriptions");
        site.view("/groups/{group}/settings", Name.class, Settings.class, this::settings)
                .page("group/settings.jte")
                .api("Show the settings of a group");
    }

    private Progress progress(Call call, Query query) {
        String group = query.group();
        GroupDirectory all = GroupDirectory.having(directory, group);
        GroupSummary listed = all.require(group);
        Answers<List<TopicLag>> answers = all.lagOf(admin, roster, group);
        List<TopicLag> topics = answers.values().stream().flatMap(List::stream).toList();
        Lag lag = Lag.sum(topics.stream().map(TopicLag::lag));
        var current =
                new GroupSummary(
                        group,
                        listed.topics(),
                        lag,
                        listed.members().isPresent()
                                ? listed.members()
                                : OptionalLong.of(new MemberSurvey(admin, roster, group).count()),
                        listed.consumeTps(),
                        listed.isPaused(),
                        listed.isBroadcasting(),
                        listed.deadLetters(),
                        listed.symptoms(),
                        listed.throughput().or(() -> Throughput.of(topics)),
                        listed.shares());
        Map<MessageQueue, String> members = owners.of(group, current.members().orElse(0));
        List<Queue> queues =
                topics.stream()
                        .flatMap(
                                topic ->
                                        topic.queues().stream()
                                                .map(it -> Queue.of(topic, it, members)))
                        .toList();
        boolean isFallingBehind = lag.catchUpMillis().orElse(0) == Lag.NEVER;
        return new Progress(
                GroupRow.of(current),
                isFallingBehind ? OptionalLong.empty() : lag.catchUpMillis(),
                isFallingBehind,
                leases(topics),
                query.paging().of(queues, COLUMNS, "queue"),
                LevelLag.allOf(topics),
                all.isDenied()
                        ? Stream.concat(answers.problems().stream(), all.problems().stream())
                                .distinct()
                                .toList()
                        : answers.problems());
    }

    private void require(Name name) {
        GroupDirectory.having(directory, name.group()).require(name.group());
    }

    private static OptionalLong leases(List<TopicLag> topics) {
        return topics.stream()
                .filter(TopicLag::isPopping)
                .mapToLong(it -> it.lag().inFlight())
                .reduce(Long::sum);
    }

    private Diagnosis explain(Call call, Name name) {
        require(name);
        return new ConsumerExplainer(admin, roster.fanout(), ConsumerExplainer.DEFAULT_PATIENCE)
                .explain(name.group());
    }

    private Members members(Call call, Name name) {
        require(name);
        return new MemberSurvey(admin, roster, name.group()).members();
    }

    private Settings settings(Call call, Name name) {
        GroupSummary listed = GroupDirectory.having(directory, name.group()).require(name.group());
        Answers<Optional<BrokerSettings>> answers =
                roster.all()
                        .ask(
                                broker ->
                                        GroupEdit.present(admin, broker.address(), name.group())
                                                .map(
                                                        it ->
                                                                new BrokerSettings(
                                                                        broker.brokerName(),
                                                                        texts(it),
                                                                        it)))
                        .requireAny();
        return new Settings(
                answers.values().stream().flatMap(Optional::stream).toList(),
                answers.problems(),
                GroupRow.of(listed));
    }

    private static Map<String, String> texts(SubscriptionGroupConfig config) {
        Map<String, String> texts = new LinkedHashMap<>();
        texts.put("consumeEnable", String.valueOf(config.consumeEnable()));
        texts.put("consumeFromMinEnable", String.valueOf(config.consumeFromMinEnable()));
        texts.put("consumeBroadcastEnable", String.valueOf(config.consumeBroadcastEnable()));
        texts.put("consumeMessageOrderly", String.valueOf(config.consumeMessageOrderly()));
        texts.put("retryQueueNums", String.valueOf(config.retryQueueNums()));
        texts.put("retryMaxTimes", String.valueOf(config.retryMaxTimes()));
        texts.put("groupRetryPolicy", text(config.groupRetryPolicy()));
        texts.put("brokerId", String.valueOf(config.brokerId()));
        texts.put(
                "whichBrokerWhenConsumeSlowly",
                String.valueOf(config.whichBrokerWhenConsumeSlowly()));
        texts.put(
                "notifyConsumerIdsChanged",
                String.valueOf(config.notifyConsumerIdsChangedEnable()));
        new TreeMap<>(config.attributes()).forEach(texts::putIfAbsent);
        return texts;
    }

    private static String text(GroupRetryPolicy policy) {
        if (policy instanceof GroupRetryPolicy.Exponential it) {
            return "%s %d ms × %d, up to %d ms"
                    .formatted(it.type(), it.initialMillis(), it.multiplier(), it.maxMillis());
        }
        return policy instanceof GroupRetryPolicy.Customized it && !it.nextMillis().isEmpty()
                ? it.type() + " " + it.nextMillis() + " ms"
                : policy.type();
    }
}
