package io.apogeemq.broker.topic;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.counters.BrokerStats;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicFilterType;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.common.topic.TopicPair;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.SettingScope;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import io.apogeemq.remoting.protocol.topic.GetAllTopicConfigResponseHeader;
import io.apogeemq.remoting.protocol.topic.GetTopicConfigRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import io.apogeemq.remoting.protocol.topic.TopicStatsTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.HostAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles topic requests: create and change (17, 18), delete (215, 316), show (351, 21, 305, 202).
 * Source: wire spec, "Administration requests" section 2; broker spec, "Topics".
 *
 * <p>Threads: admin; changes are answered when they are confirmed, statistics read the log.
 */
public final class TopicProcessor {
    private static final Logger log = LoggerFactory.getLogger(TopicProcessor.class);
    private static final int MAX_QUEUES = AppendRequest.MAX_QUEUE_ID + 1;

    private final TopicConfigs topics;
    private final LightTopics light;
    private final HostAddress storeHost;
    private final LiveConfig live;
    private final TopicDeletions deletions;
    private final Confirmations confirmations;
    private final Executor admin;
    private final SystemTopics systemTopics;
    private final MessageStore store;
    private final BrokerStats stats;
    private final String brokerName;
    private final Supplier<CompletableFuture<Void>> routesUpdated;
    private volatile Function<String, Optional<TopicConfig>> deadLettersOf =
            group -> Optional.empty();
    private final List<TopicCheck> checks = new ArrayList<>(); // filled before the broker serves

    /**
     * @param routesUpdated completes when name servers know all changes made up to now, so that
     *     the caller finds the topic's route after the answer
     */
    public TopicProcessor(
            FeatureHost host,
            TopicConfigs topics,
            LightTopics light,
            TopicDeletions deletions,
            Confirmations confirmations,
            SystemTopics systemTopics,
            BrokerStats stats,
            Supplier<CompletableFuture<Void>> routesUpdated) {
        this.topics = topics;
        this.deletions = deletions;
        this.confirmations = confirmations;
        this.admin = host.admin();
        this.systemTopics = systemTopics;
        this.store = host.store();
        this.light = light;
        this.storeHost = host.identity().storeHost();
        this.live = host.live();
        this.stats = stats;
        this.brokerName = host.identity().brokerName();
        this.routesUpdated = routesUpdated;
    }

    void add(TopicCheck check) {
        checks.add(check);
    }

    /** Handles UPDATE_AND_CREATE_TOPIC. */
    public void createOrUpdate(RemotingCommand request, Reply reply) {
        CreateTopicRequestHeader header = request.fields().as(CreateTopicRequestHeader.class);
        TopicConfig wanted =
                new TopicConfig(
                        header.topic(),
                        header.readQueueNums(),
                        header.writeQueueNums(),
                        header.perm(),
                        filterType(header.topicFilterType()),
                        header.topicSysFlag(),
                        header.order(),
                        Map.of());
        confirmations.requireReplicas();
        TopicConfig checked = checked(wanted, AttributeChanges.parse(header.attributes()));
        if (!header.force()) {
            requireHarmless(checked);
        }
        saving(checked, reply);
        topics.createOrUpdate(checked);
        log.info("topic set by an administrator topic={} config={}", wanted.topicName(), wanted);
        answerWhenRegistered(confirmations.confirm(), reply);
    }

    /** Handles UPDATE_AND_CREATE_TOPIC_LIST: all or nothing. */
    public void createOrUpdateAll(RemotingCommand request, Reply reply) {
        List<TopicConfig> wanted = new ArrayList<>();
        for (TopicConfig topic : TopicConfigList.fromJson(request.bodyBytes()).topicConfigList()) {
            wanted.add(checked(topic, topic.attributes()));
        }
        confirmations.requireReplicas();
        if (!request.fields().booleanOr("force", false)) {
            wanted.forEach(this::requireHarmless);
        }
        wanted.forEach(topic -> saving(topic, reply));
        topics.createOrUpdateAll(wanted);
        log.info("topics set by an administrator count={}", wanted.size());
        answerWhenRegistered(confirmations.confirm(), reply);
    }

    private void saving(TopicConfig wanted, Reply reply) {
        String name = wanted.topicName();
        Optional<JsonBody> present = topics.find(name).map(TopicConfigJson::body);
        reply.rights().noteValues(name, present, TopicConfigJson.body(wanted));
        topics.charges().saving(wanted, reply);
    }

    /** Handles PREVIEW_TOPIC_UPDATE. */
    void previewUpdate(RemotingCommand request, Reply reply) {
        for (TopicConfig topic : TopicConfigList.fromJson(request.bodyBytes()).topicConfigList()) {
            if (topics.find(topic.topicName()).isPresent()) {
                requireHarmless(checked(topic, topic.attributes()));
            }
        }
        reply.succeed();
    }

    Stream<Setting> attributes(SettingScope scope) {
        return (scope.isAll()
                        ? topics.table().topics().values().stream()
                        : topics.find(scope.topic()).stream())
                .filter(it -> !systemTopics.contains(it.topicName()))
                .map(it -> new Setting(Setting.TOPIC, it.topicName(), "", text(it.attributes())));
    }

    private static String text(Map<String, String> attributes) {
        return attributes.isEmpty()
                ? ""
                : WireJson.text(
                        out -> out.beginObject().texts("attributes", attributes).endObject());
    }

    /** A topic that does not exist yet is created with them. */
    void setAttributes(Setting setting) {
        if (!setting.isDefault()) {
            Map<String, String> added =
                    adding(WireJson.object(setting.value()).requireObject("attributes").toTexts());
            topics.update(setting.topic(), present -> checked(present, added));
        }
    }

    private static Map<String, String> adding(Map<String, String> attributes) {
        return attributes.keySet().stream()
                .collect(Collectors.toMap(it -> "+" + it, attributes::get));
    }

    /** See {@link TopicFeature#entriesForQueues}. */
    List<StateEntry> entriesForQueues(TopicConfig wanted) {
        Optional<TopicConfig> present = topics.find(wanted.topicName());
        TopicConfig changed =
                present.orElse(wanted)
                        .withQueueNums(wanted.readQueueNums(), wanted.writeQueueNums())
                        .withPerm(
                                wanted.perm() == QueuePermission.PAUSED
                                        ? QueuePermission.READ
                                        : wanted.perm());
        Map<String, String> attributes = present.isEmpty() ? adding(wanted.attributes()) : Map.of();
        return topics.entriesFor(List.of(checked(changed, attributes).withPerm(wanted.perm())));
    }

    void answerWhenRegistered(Reply reply) {
        answerWhenRegistered(confirmations.confirm(), reply);
    }

    private void answerWhenRegistered(CompletableFuture<Optional<String>> outcome, Reply reply) {
        Confirmations.answer(routesUpdated.get().thenCompose(done -> outcome), reply, new byte[0]);
    }

    /** Validates the topic and applies the changes of its attributes. */
    private TopicConfig checked(TopicConfig wanted, Map<String, String> attributeChanges) {
        requireNotReserved(wanted.topicName());
        requireQueues("readQueueNums", wanted.readQueueNums());
        requireQueues("writeQueueNums", wanted.writeQueueNums());
        if (!QueuePermission.isSettable(wanted.perm())) {
            throw RequestRefused.invalid(
                    "perm '"
                            + wanted.perm()
                            + "' of topic '"
                            + wanted.topicName()
                            + "' is illegal: 2 is write, 4 read, 6 both");
        }
        Optional<TopicConfig> present = topics.find(wanted.topicName());
        TopicConfig after =
                wanted.withAttributes(
                        AttributeChanges.apply(
                                present.map(TopicConfig::attributes).orElse(Map.of()),
                                attributeChanges,
                                present.isEmpty()));
        Duration logKept = RetentionKeys.read(live.values()).fileReservedTime();
        Optional<String> conflict = TopicPair.problem(present, after, logKept);
        if (conflict.isPresent()) {
            throw RequestRefused.invalid(conflict.get());
        }
        checks.forEach(it -> it.requirePossible(present, after));
        return after;
    }

    private void requireHarmless(TopicConfig wanted) {
        topics.find(wanted.topicName())
                .ifPresent(present -> checks.forEach(it -> it.requireHarmless(present, wanted)));
    }

    private void requireNotReserved(String topic) {
        TopicName.problem(topic)
                .ifPresent(
                        problem -> {
                            throw RequestRefused.invalid(problem);
                        });
        if (systemTopics.contains(topic)) {
            throw RequestRefused.invalid("The topic[" + topic + "] is conflict with system topic.");
        }
    }

    private static void requireQueues(String name, int number) {
        if (number < 1 || number > MAX_QUEUES) {
            throw RequestRefused.invalid(name + " '" + number + "' is illegal: 1 to " + MAX_QUEUES);
        }
    }

    private static TopicFilterType filterType(String name) {
        for (TopicFilterType type : TopicFilterType.values()) {
            if (type.name().equals(name)) {
                return type;
            }
        }
        throw RequestRefused.invalid(
                "topicFilterType '" + name + "' is not known: SINGLE_TAG or MULTI_TAG");
    }

    /**
     * Handles DELETE_TOPIC_IN_BROKER. */
    public void delete(RemotingCommand request, Reply reply) {
        String topic = request.fields().as(TopicHeader.class).topic();
        if (store.lightQueues().find(topic).isPresent()) {
            deleteLightQueue(topic, reply);
            return;
        }
        requireNotReserved(topic);
        confirmations.requireReplicas();
        answerWhenRegistered(
                deletions.delete(topic, request.fields(), confirmations, admin), reply);
    }

    /**
     * Handles CLEAN_UNUSED_TOPIC: deletes the queues of topics that no longer exist. A deletion leaves none,
     * but a store from RocketMQ may have them. RocketMQ's tool sends this to slaves, too.
     */
    public void cleanUnused(RemotingCommand request, Reply reply) {
        if (!topics.isChangeable()) {
            reply.succeedWithRemark("a slave deletes the queues that its master deletes");
            return;
        }
        List<String> unused =
                store.queueCounts().keySet().stream()
                        .filter(
                                topic ->
                                        LostTopics.isOrdinary(topic)
                                                && !systemTopics.contains(topic))
                        .filter(topic -> topics.find(topic).isEmpty())
                        .toList();
        if (unused.isEmpty()) {
            reply.succeed();
            return;
        }
        confirmations.requireReplicas();
        log.info(
                "deleting queues without a topic on request topics={} peer={}",
                unused,
                reply.connection().remoteAddress());
        Confirmations.answer(deleteQueuesOf(unused), reply, new byte[0]);
    }

    CompletableFuture<Optional<String>> deleteQueuesOf(List<String> unused) {
        return deletions.deleteQueuesOf(unused, confirmations, admin);
    }

    /** Handles GET_TOPIC_CONFIG. */
    public void config(RemotingCommand request, Reply reply) {
        String name = request.fields().as(GetTopicConfigRequestHeader.class).topic();
        int queues = request.fields().intOr(GetTopicConfigRequestHeader.PLANNED_QUEUES, 0);
        Optional<TopicConfig> planned = queues > 0 ? planned(name, queues) : Optional.empty();
        if (planned.isEmpty()) {
            reply.succeed(CommandHeader.EMPTY, TopicConfigJson.toJson(requireTopic(name)));
        } else {
            reply.send(
                    RemotingCommand.response(
                            ResponseCode.TOPIC_NOT_EXIST,
                            "the first send creates the topic",
                            CommandHeader.EMPTY,
                            TopicConfigJson.toJson(planned.get())));
        }
    }

    void planDeadLettersBy(Function<String, Optional<TopicConfig>> ofGroup) {
        deadLettersOf = ofGroup;
    }

    /** The topics of a group come with the group's first retry or dead letter. Applications subscribe only to the latter. */
    private Optional<TopicConfig> planned(String name, int queues) {
        if (TopicName.isDeadLetter(name) && topics.find(name).isEmpty()) {
            return GroupName.ofRetryOrDeadLetterTopic(name).flatMap(deadLettersOf);
        }
        boolean isNew =
                topics.find(name).isEmpty()
                        && TopicName.problem(name).isEmpty()
                        && GroupName.ofRetryOrDeadLetterTopic(name).isEmpty();
        return isNew
                ? new AutoCreate(topics, live).plan(name, TopicName.AUTO_CREATE_TEMPLATE, queues)
                : Optional.empty();
    }

    /** Handles GET_ALL_TOPIC_CONFIG; always returns all topics, ignoring paging. */
    public void all(RemotingCommand request, Reply reply) {
        TopicConfigTable whole = topics.table();
        Sight sight = reply.rights().sightIn(request);
        TopicConfigTable table =
                sight.isWhole()
                        ? whole
                        : new TopicConfigTable(
                                whole.dataVersion(),
                                Sight.part(whole.topics(), sight.topics()),
                                whole.mappingDataVersion(),
                                Map.of());
        reply.succeed(new GetAllTopicConfigResponseHeader(table.topics().size()), table.toJson());
    }

    /** Handles GET_SYSTEM_TOPIC_LIST_FROM_BROKER. */
    public void systemTopics(RemotingCommand request, Reply reply) {
        reply.succeed(CommandHeader.EMPTY, TopicList.of(systemTopics.names()).toJson());
    }

    /** Handles GET_TOPIC_STATS_INFO. */
    public void stats(RemotingCommand request, Reply reply) {
        String name = request.fields().as(TopicHeader.class).topic();
        TopicConfig topic = light.find(name).orElseGet(() -> requireTopic(name));
        SortedMap<MessageQueue, TopicOffset> offsets = new TreeMap<>();
        int queues = topic.maxQueueNums();
        for (int queueId = 0; queueId < queues; queueId++) {
            long max = store.maxOffset(name, queueId);
            long lastStored = max == 0 ? 0 : store.storeTimestamp(name, queueId, max - 1);
            offsets.put(
                    new MessageQueue(name, brokerName, queueId),
                    new TopicOffset(store.minOffset(name, queueId), max, Math.max(0, lastStored)));
        }
        reply.succeed(
                CommandHeader.EMPTY, new TopicStatsTable(offsets, stats.sendRate(name)).toJson());
    }

    private void deleteLightQueue(String name, Reply reply) {
        confirmations.requireReplicas();
        store.lightQueues().delete(List.of(name), Long.MAX_VALUE, storeHost);
        confirmations.answer(reply);
    }

    private TopicConfig requireTopic(String name) {
        return topics.require(name, "No topic in this broker. topic: %s");
    }
}
