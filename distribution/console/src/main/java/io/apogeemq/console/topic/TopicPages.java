package io.apogeemq.console.topic;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.frame.Cached;
import io.apogeemq.console.frame.Call;
import io.apogeemq.console.frame.Page;
import io.apogeemq.console.frame.Paging;
import io.apogeemq.console.frame.Site;
import io.apogeemq.console.group.GroupDirectory;
import io.apogeemq.console.roster.Answers;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.http.HttpError;
import io.apogeemq.remoting.protocol.lag.GroupSummary;
import io.apogeemq.remoting.protocol.lag.Lag;
import io.apogeemq.remoting.protocol.lag.Symptom;
import io.apogeemq.remoting.protocol.lag.TopicLag;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One topic: its queues, consumers, producers, settings and route. */
public final class TopicPages {
    private static final Map<String, Comparator<Queue>> QUEUE_COLUMNS =
            Map.of(
                    "queue",
                    Comparator.comparing(Queue::brokerName).thenComparingInt(Queue::queueId),
                    "messages",
                    Comparator.comparingLong(Queue::messages),
                    "written",
                    Comparator.comparingLong(Queue::lastWriteMillis));
    private static final Map<String, Comparator<Consumer>> CONSUMER_COLUMNS =
            Map.of(
                    "group", Comparator.comparing(Consumer::group),
                    "lag", Comparator.comparingLong(Consumer::lag));
    private static final Map<String, Comparator<Producer>> PRODUCER_COLUMNS =
            Map.of(
                    "group", Comparator.comparing(Producer::group),
                    "client", Comparator.comparing(Producer::clientId));

    /** A topic. */
    public record Name(String topic) {}

    /** A topic, and the page of one of its lists. */
    public record Query(String topic, Paging paging) {}

    /** One queue. */
    public record Queue(
            String brokerName,
            int queueId,
            long minOffset,
            long maxOffset,
            long messages,
            @Doc("0 if it is empty") long lastWriteMillis) {}

    /** The queues of a topic, and their sums. */
    public record Queues(
            long messages,
            @Doc("Messages stored a second, over a minute") double inTps,
            long lastWriteMillis,
            @Doc("What the messages take in the log of one replica; an estimate")
                    OptionalLong bytes,
            @Doc("Bytes stored a second, over a minute") OptionalDouble inBytesPerSecond,
            @Doc("The messages of the fullest queue") long largestQueue,
            Page<Queue> queues,
            List<String> problems,
            @PageOnly OptionalLong retentionMillis) {}

    /** A consumer group, with its lag in this topic alone. */
    public record Consumer(
            String group,
            OptionalLong members,
            long lag,
            OptionalLong oldestAgeMillis,
            boolean paused,
            @Doc("Its members keep their own offsets, so the lag means little")
                    boolean broadcasting,
            @Doc("What the brokers see to be wrong with the whole group, the worst first")
                    List<Symptom> symptoms) {}

    /** The groups of a topic. */
    public record Consumers(
            Page<Consumer> consumers,
            @Doc("Further groups, on which the user has no right") long otherGroups,
            List<String> problems) {}

    /** A connected producer. */
    public record Producer(
            String group, String clientId, String address, String language, String version) {}

    /** The producers that are connected to a topic's brokers, whatever they send to. */
    public record Producers(Page<Producer> producers, List<String> problems) {}

    /** The settings of a topic on one broker. */
    public record Setting(
            String brokerName,
            int readQueueNums,
            int writeQueueNums,
            @Doc("Such as RW-") String perm,
            boolean order,
            SortedMap<String, String> attributes) {}

    /** The settings of a topic on each of its brokers. */
    public record Settings(List<Setting> brokers, List<String> problems) {}

    /** One broker name in the route that clients get. */
    public record Hop(
            String cluster,
            String brokerName,
            @Doc("By brokerId; 0 is the master") SortedMap<Long, String> addresses,
            int readQueueNums,
            int writeQueueNums,
            String perm) {}

    /** The route of a topic. */
    public record Route(List<Hop> brokers, @Doc("The queues for ordered sends") String order) {}

    private record Part(Map<MessageQueue, TopicOffset> queues, double inTps) {}

    private final AdminClient admin;
    private final Roster roster;
    private final Cached<TopicDirectory> directory;
    private final Cached<GroupDirectory> groups;
    private final Cached<RetentionDirectory> retentions;

    public TopicPages(
            Site site,
            AdminClient admin,
            Roster roster,
            Cached<TopicDirectory> directory,
            Cached<GroupDirectory> groups,
            Cached<RetentionDirectory> retentions) {
        this.directory = directory;
        this.retentions = retentions;
        this.admin = admin;
        this.roster = roster;
        this.groups = groups;
        String one = "/topics/{topic}";
        site.guard(one, this::requireVisible);
        site.view(one, Query.class, Queues.class, (call, in) -> queues(in))
                .page("topic/queues.jte")
                .api("Show the queues of a topic");
        site.view(one + "/consumers", Query.class, Consumers.class, (call, in) -> consumers(in))
                .page("topic/consumers.jte")
                .api("List the consumer groups of a topic");
        site.view(one + "/producers", Query.class, Producers.class, (call, in) -> producers(in))
                .page("topic/producers.jte")
                .api("List the producers that are connected to the brokers of a topic");
        site.view(one + "/settings", Name.class, Settings.class, (call, in) -> settings(in.topic()))
                .page("topic/settings.jte")
                .api("Show the settings of a topic");
        site.view(one + "/route", Name.class, Route.class, (call, in) -> route(in.topic()))
                .page("topic/route.jte")
                .api("Show the route of a topic");
    }

    /** Anybody may read a route, so the pages would open, and each of their buttons would fail. */
    private void requireVisible(Call call) {
        String topic = call.request().pathParameter("topic");
        Predicate<TopicDirectory> mayHaveIt =
                all ->
                        !all.problems().isEmpty()
                                || all.topics().stream().anyMatch(it -> it.name().equals(topic));
        if (call.visitor().isLimited()
                && !mayHaveIt.test(directory.having(mayHaveIt))
                && admin.topics().findRoute(topic).isPresent()) {
            throw new HttpError(403, call.ui().t("topic.notYours", topic));
        }
    }

    private Queues queues(Query query) {
        retentions.prepare();
        directory.prepare();
        var brokers = roster.of(query.topic()).ask(it -> part(it.address(), query.topic()));
        List<Queue> all =
                brokers.values().stream()
                        .flatMap(part -> part.queues().entrySet().stream())
                        .map(row -> queue(row.getKey(), row.getValue()))
                        .toList();
        Optional<Topic> listed =
                directory.get().topics().stream()
                        .filter(it -> it.name().equals(query.topic()))
                        .findAny();
        return new Queues(
                all.stream().mapToLong(Queue::messages).sum(),
                brokers.values().stream().mapToDouble(Part::inTps).sum(),
                all.stream().mapToLong(Queue::lastWriteMillis).max().orElse(0),
                listed.map(Topic::bytes).orElse(OptionalLong.empty()),
                listed.map(Topic::inBytesPerSecond).orElse(OptionalDouble.empty()),
                all.stream().mapToLong(Queue::messages).max().orElse(0),
                query.paging().of(all, QUEUE_COLUMNS, "queue"),
                brokers.problems(),
                retentions.get().of(query.topic()));
    }

    private Part part(String address, String topic) {
        return new Part(
                admin.cluster().contents(address).queues(topic),
                admin.cluster()
                        .stats(address, "TOPIC_PUT_NUMS", topic)
                        .map(stats -> stats.statsMinute().tps())
                        .orElse(0.0));
    }

    private static Queue queue(MessageQueue queue, TopicOffset offsets) {
        return new Queue(
                queue.brokerName(),
                queue.queueId(),
                offsets.minOffset(),
                offsets.maxOffset(),
                offsets.maxOffset() - offsets.minOffset(),
                Math.max(0, offsets.lastUpdateTimestamp()));
    }

    private Consumers consumers(Query query) {
        String topic = query.topic();
        var brokers = roster.of(topic).ask(it -> admin.backlog().onBroker(it.address(), "", topic));
        List<TopicLag> told = brokers.values().stream().flatMap(List::stream).toList();
        SortedMap<String, List<TopicLag>> lags =
                groups.get().withGaps(topic, told).stream()
                        .collect(
                                Collectors.groupingBy(
                                        TopicLag::group, TreeMap::new, Collectors.toList()));
        Map<String, GroupSummary> listed = new HashMap<>();
        for (GroupSummary group : groups.get().groups()) {
            if (lags.containsKey(group.group()) || group.topics().contains(topic)) {
                listed.put(group.group(), group);
                lags.putIfAbsent(group.group(), List.of()); // subscribed, but without an offset
            }
        }
        List<Consumer> all = new ArrayList<>();
        lags.forEach(
                (group, parts) -> {
                    Lag lag = Lag.sum(parts.stream().map(TopicLag::lag));
                    Optional<GroupSummary> summary = Optional.ofNullable(listed.get(group));
                    all.add(
                            new Consumer(
                                    group,
                                    summary.map(GroupSummary::members).orElse(OptionalLong.empty()),
                                    lag.behind(),
                                    lag.oldestAgeMillis(),
                                    parts.stream().anyMatch(TopicLag::isPaused),
                                    parts.stream().anyMatch(TopicLag::isBroadcasting),
                                    summary.map(GroupSummary::symptoms).orElse(List.of())));
                });
        return new Consumers(
                query.paging().of(all, CONSUMER_COLUMNS, "-lag"),
                otherGroups(topic),
                brokers.problems());
    }

    /** A team must not take its topic for unused, and delete what another has not read. */
    private long otherGroups(String topic) {
        GroupDirectory own = groups.get();
        if (!own.isLimited()) {
            return 0;
        }
        return roster
                .of(topic)
                .ask(it -> admin.topics().groupsOn(it.address(), topic))
                .values()
                .stream()
                .flatMap(Set::stream)
                .distinct()
                .filter(it -> !GroupName.isSystem(it) && own.find(it).isEmpty())
                .count();
    }

    private Producers producers(Query query) {
        var brokers = roster.of(query.topic()).ask(it -> admin.cluster().producers(it.address()));
        Map<List<String>, Producer> byGroupAndId = new HashMap<>();
        for (var table : brokers.values()) {
            for (var group : table.entrySet()) {
                if (group.getKey().equals("CLIENT_INNER_PRODUCER")) {
                    continue; // a part of every client of RocketMQ, also of consumers
                }
                for (var client : group.getValue()) {
                    byGroupAndId.putIfAbsent(
                            List.of(group.getKey(), client.clientId()),
                            new Producer(
                                    group.getKey(),
                                    client.clientId(),
                                    client.remoteAddress().replaceFirst("^/", ""),
                                    client.language(),
                                    client.releaseName()));
                }
            }
        }
        List<Producer> all =
                byGroupAndId.values().stream().sorted(PRODUCER_COLUMNS.get("client")).toList();
        return new Producers(query.paging().of(all, PRODUCER_COLUMNS, "group"), brokers.problems());
    }

    private Settings settings(String topic) {
        Answers<Optional<Setting>> brokers =
                roster.of(topic)
                        .ask(
                                broker ->
                                        admin.cluster()
                                                .contents(broker.address())
                                                .topic(topic)
                                                .map(it -> setting(broker.brokerName(), it)));
        return new Settings(
                brokers.values().stream()
                        .flatMap(Optional::stream)
                        .sorted(Comparator.comparing(Setting::brokerName))
                        .toList(),
                brokers.problems());
    }

    private static Setting setting(String brokerName, TopicConfig config) {
        return new Setting(
                brokerName,
                config.readQueueNums(),
                config.writeQueueNums(),
                QueuePermission.text(config.perm()),
                config.order(),
                new TreeMap<>(config.attributes()));
    }

    private Route route(String topic) {
        TopicRouteData route = admin.topics().route(topic);
        Map<String, BrokerData> brokers = new HashMap<>();
        route.brokerDatas().forEach(broker -> brokers.put(broker.brokerName(), broker));
        return new Route(
                route.queueDatas().stream()
                        .filter(queues -> brokers.containsKey(queues.brokerName()))
                        .map(queues -> hop(brokers.get(queues.brokerName()), queues))
                        .sorted(Comparator.comparing(Hop::brokerName))
                        .toList(),
                route.orderTopicConf());
    }

    private static Hop hop(BrokerData broker, QueueData queues) {
        return new Hop(
                broker.cluster(),
                broker.brokerName(),
                broker.brokerAddrs(),
                queues.readQueueNums(),
                queues.writeQueueNums(),
                QueuePermission.text(queues.perm()));
    }
}
