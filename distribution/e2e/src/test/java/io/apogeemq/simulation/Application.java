package io.apogeemq.simulation;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.KeyOrder;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.RequestModes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * A topic with its settings, its producer and its groups, and the checks of what they are promised. Each check returns
 * its findings. One group pulls and is offline at times, one pops, and one is paused. The popping group of an ordered topic is ordered by key.
 */
final class Application {
    static final int MAX_RETRIES = 1;
    static final String PAUSED = "paused";

    private final Timeline time;
    private final Fleet fleet;
    private final String topic;
    private final boolean isOrdered;
    private final Sender sender;
    private final List<Receiver> groups = new ArrayList<>(); // the first one pulls
    private final List<Receiver> helpers = new ArrayList<>(); // of diverts
    private final Map<String, Set<String>> processed = new HashMap<>(); // by group
    private final Map<String, String> lastByKey = new HashMap<>(); // of each group
    private boolean keepsOrder;
    private boolean isMended;
    private int quota = 100;

    Application(Timeline time, Fleet fleet, String topic, boolean isOrdered, IntSupplier numbers) {
        this.time = time;
        this.fleet = fleet;
        this.topic = topic;
        this.isOrdered = isOrdered;
        this.keepsOrder = isOrdered;
        this.sender = new Sender(time, fleet, topic, isOrdered, numbers);
    }

    String topic() {
        return topic;
    }

    boolean isOrdered() {
        return isOrdered;
    }

    Sender sender() {
        return sender;
    }

    Receiver pulling() {
        return groups.get(0);
    }

    List<String> groupNames() {
        return List.of(topic + "-pulling", topic + "-popping");
    }

    private boolean isByKey(String group) {
        return isOrdered && group.equals(groupNames().get(1));
    }

    // ---- its life

    /** Only these brokers get its settings. */
    void start(List<String> brokers) {
        brokers.forEach(
                broker -> fleet.insist("create " + topic, () -> createOn(fleet.master(broker))));
        for (String group : groupNames()) {
            processed.put(group, new HashSet<>());
            groups.add(
                    new Receiver(
                            time,
                            fleet,
                            group,
                            topic,
                            !groups.isEmpty(),
                            message -> process(group, message)));
        }
        sender.start();
    }

    private boolean createOn(String master) {
        AdminClient admin = fleet.admin();
        admin.topics()
                .update(
                        master,
                        TopicConfig.of(topic, 2, 2, QueuePermission.READ_WRITE),
                        "+reserve.time="
                                + 99
                                + (topic.equals("Events") ? ",+message.type=PRIORITY" : ""));
        admin.flowControl().updateTopicQuota(master, topic, any -> quota());
        for (String group : groupNames()) {
            admin.groups()
                    .update(
                            master,
                            SubscriptionGroupConfig.builder(group)
                                    .retryMaxTimes(MAX_RETRIES)
                                    .attributes(
                                            isByKey(group)
                                                    ? Map.of(KeyOrder.ATTRIBUTE, KeyOrder.VALUE)
                                                    : Map.of())
                                    .build());
            admin.flowControl().updateGroupQuota(master, group, any -> quota());
        }
        admin.groups().setConsumeMode(master, popMode());
        admin.groups().update(master, SubscriptionGroupConfig.named(PAUSED));
        admin.flowControl().pause(master, PAUSED, topic);
        // Unlike a commit, a reset outlives any kill.
        for (String group : Stream.concat(groupNames().stream(), Stream.of(PAUSED)).toList()) {
            for (int queueId = 0; queueId < 2; queueId++) {
                long end = admin.cluster().contents(master).maxOffset(topic, queueId);
                admin.groups()
                        .resetOffsets(
                                master,
                                new ResetOffsetRequestHeader(topic, group, queueId, end, -1, true));
            }
        }
        return true;
    }

    private Quota quota() {
        return new Quota(quota, Quota.UNLIMITED);
    }

    private RequestMode popMode() {
        return new RequestMode(topic, groupNames().get(1), RequestMode.Mode.POP, 3);
    }

    void raiseQuotas() {
        quota++;
        fleet.insist("updateQuota -t %s --messages %d".formatted(topic, quota));
        groupNames()
                .forEach(
                        group ->
                                fleet.insist(
                                        "updateQuota -g %s --messages %d".formatted(group, quota)));
    }

    /** Starts the group that gets the backlog of the pulling one. Its topic has the same name. */
    String addHelper() {
        String name = topic + "-backlog" + helpers.size();
        Set<String> ofPulling = processed.get(pulling().group());
        helpers.add(
                new Receiver(
                        time,
                        fleet,
                        name,
                        name,
                        false,
                        message -> {
                            ofPulling.add(Reader.nameOf(message));
                            return true;
                        }));
        return name;
    }

    /** Stops its clients, and deletes its topics and groups. */
    void delete() {
        sender.stop();
        List<Receiver> all = Stream.concat(groups.stream(), helpers.stream()).toList();
        all.forEach(Receiver::stop);
        time.sleep(2 * RoutedClient.ROUTE_AGE);
        topics().forEach(
                        it ->
                                fleet.insist(
                                        "deleteTopic --dropUnconsumed -c %s -t %s"
                                                .formatted(BrokerHost.CLUSTER, it)));
        all.forEach(
                it ->
                        fleet.insist(
                                "deleteSubGroup -c %s -g %s --dropUnconsumed"
                                        .formatted(BrokerHost.CLUSTER, it.group())));
    }

    private List<String> topics() {
        return Stream.concat(Stream.of(topic), helpers.stream().map(Receiver::group)).toList();
    }

    /** Call before a plan that does not promise to keep it. */
    void giveUpOrder() {
        keepsOrder = false;
    }

    /** From now on no listener fails. */
    void mend() {
        isMended = true;
    }

    /** Some messages fail once, and some until they are dead letters. */
    private boolean process(String group, MessageExt message) {
        String name = Reader.nameOf(message);
        time.check(
                !Producers.isRolledBack(name),
                () -> group + " has got " + name + ", which was rolled back");
        int fate = Math.floorMod((group + name).hashCode(), 11);
        if (!isMended
                && !isOrdered
                && (fate == 0 || (fate == 1 && message.reconsumeTimes() == 0))) {
            return false;
        }
        if (processed.get(group).add(name) && keepsOrder) {
            String before = lastByKey.put(group + Sender.keyOf(name), name);
            time.check(
                    before == null || before.compareTo(name) < 0,
                    () -> before + " has overtaken " + name);
        }
        return true;
    }

    // ---- the checks

    /** Every setting holds on every broker where clients can use the topic. */
    List<String> missingSettings() {
        List<String> missing = new ArrayList<>();
        AdminClient admin = fleet.admin();
        for (String broker : fleet.names()) {
            String master = fleet.master(broker);
            BrokerContents contents = admin.cluster().contents(master);
            TopicConfig config = contents.topics().get(topic);
            BiConsumer<Boolean, String> require =
                    (holds, what) -> {
                        if (!holds) {
                            missing.add(
                                    "broker %s has %s without %s".formatted(broker, topic, what));
                        }
                    };
            if (config != null && config.perm() != 0) {
                require.accept(Quota.of(config.attributes()).equals(quota()), "its quota");
                require.accept(config.attributes().containsKey("reserve.time"), "its attribute");
            }
            if (config != null && config.isReadable()) {
                Map<String, SubscriptionGroupConfig> known = contents.groups();
                for (String name : groupNames()) {
                    SubscriptionGroupConfig group =
                            known.getOrDefault(name, SubscriptionGroupConfig.named(name));
                    require.accept(
                            group.retryMaxTimes() == MAX_RETRIES, "retryMaxTimes of " + name);
                    require.accept(
                            Quota.of(group.attributes()).equals(quota()), "the quota of " + name);
                    require.accept(KeyOrder.isSet(group) == isByKey(name), "the order of " + name);
                }
                require.accept(modes(master).contains(popMode()), "the POP mode");
                require.accept(
                        admin.flowControl().pausedTopics(master, PAUSED).contains(topic),
                        "the pause");
            }
        }
        return missing;
    }

    private List<RequestMode> modes(String master) {
        var request =
                RemotingCommand.request(
                        RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, CommandHeader.EMPTY);
        return fleet.admin()
                .connections()
                .call(master, request, AdminClient.DEFAULT_TIMEOUT)
                .thenApply(answer -> WireJson.read(answer.bodyBytes(), RequestModes.class).all())
                .exceptionally(failure -> List.of())
                .join();
    }

    /** Every acknowledged message has reached each group. Until the listeners are mended, it may be a dead letter instead. */
    List<String> missingMessages() {
        List<String> findings = new ArrayList<>();
        for (String group : groupNames()) {
            Set<String> missing = new TreeSet<>(sender.acknowledged());
            missing.removeAll(processed.get(group));
            if (!isMended && !missing.isEmpty()) {
                deadLetters(group).forEach(missing::remove);
            }
            if (!missing.isEmpty()) {
                findings.add(
                        group
                                + (isMended
                                        ? " has not got these dead letters: "
                                        : " has neither got nor given up ")
                                + missing);
            }
        }
        return findings;
    }

    List<String> deadLetters(String group) {
        return stored(GroupName.deadLetterTopic(group));
    }

    /** The names of all readable messages. */
    private List<String> stored(String inTopic) {
        List<String> names = new ArrayList<>();
        if (fleet.admin().topics().findRoute(inTopic).isPresent()) {
            TopicReader reader = fleet.admin().reader(inTopic);
            for (MessageQueue queue : reader.queues()) {
                reader.read(
                        queue,
                        reader.minOffset(queue),
                        reader.maxOffset(queue),
                        message -> names.add(Reader.nameOf(message)));
            }
        }
        return names;
    }

    /** A group that has consumed all shows no lag. */
    List<String> falseLag() {
        return groupNames().stream()
                .filter(group -> fleet.admin().backlog().ofGroup(group, topic).total().ready() > 0)
                .map(group -> group + " shows a lag of what it has consumed")
                .toList();
    }

    /** No move or divert has copied a message twice. An ordered producer may have sent one twice. */
    List<String> doubledMessages() {
        return isOrdered ? List.of() : doubled(topic, name -> 1);
    }

    /** No drain has copied a dead letter twice. */
    List<String> doubledDeadLetters() {
        return doubled(GroupName.deadLetterTopic(pulling().group()), pulling()::timesGivenUp);
    }

    private List<String> doubled(String inTopic, ToIntFunction<String> allowed) {
        Map<String, Integer> counts = new TreeMap<>();
        stored(inTopic).forEach(name -> counts.merge(name, 1, Integer::sum));
        counts.entrySet()
                .removeIf(it -> it.getValue() <= Math.max(1, allowed.applyAsInt(it.getKey())));
        return counts.isEmpty() ? List.of() : List.of(inTopic + " has too many copies: " + counts);
    }
}
