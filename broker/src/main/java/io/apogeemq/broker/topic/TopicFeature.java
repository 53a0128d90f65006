package io.apogeemq.broker.topic;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.CREATE;
import static io.apogeemq.common.access.Action.DELETE;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.common.access.ResourceType.TOPIC;
import static io.apogeemq.remoting.code.RequestCode.CLEAN_UNUSED_TOPIC;
import static io.apogeemq.remoting.code.RequestCode.DELETE_TOPIC_IN_BROKER;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_TOPIC_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER;
import static io.apogeemq.remoting.code.RequestCode.GET_TOPIC_CONFIG;
import static io.apogeemq.remoting.code.RequestCode.GET_TOPIC_STATS_INFO;
import static io.apogeemq.remoting.code.RequestCode.LIST_TOPIC_SUMMARIES;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_TOPIC_UPDATE;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_TOPIC;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_AND_CREATE_TOPIC_LIST;

import io.apogeemq.broker.counters.StatsFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The topics of a broker. */
public final class TopicFeature {
    private static final Lasting<TopicConfigs> CONFIGS = new Lasting<>();
    private static final Lasting<TopicDeletions> DELETIONS = new Lasting<>();
    private static final Permission CREATE_ALL =
            Permission.changing(
                    "Create on each topic",
                    (request, rights) -> {
                        for (var topic :
                                TopicConfigList.fromJson(request.bodyBytes()).topicConfigList()) {
                            rights.requireTopic(topic.topicName(), List.of(CREATE));
                        }
                    });

    private final TopicConfigs configs;
    private final LightTopics light;
    private final TopicDeletions deletions;
    private final SystemTopics system;
    private final TopicProcessor topics;

    /**
     * @param isPromoted a master without the journal sends messages before their topic, so some may be missing
     * @param registered completes when the name servers know the changes made so far
     */
    public TopicFeature(
            FeatureHost host,
            StateFeature state,
            TopicRules rules,
            boolean isPromoted,
            StatsFeature stats,
            Supplier<CompletableFuture<Void>> registered) {
        MessageStore store = host.store();
        system = new SystemTopics(host.identity(), rules);
        configs = CONFIGS.in(host, () -> TopicConfigs.open(state.journal(), host.clock()));
        deletions = DELETIONS.in(host, () -> TopicDeletions.open(state.journal(), configs, store));
        if (!host.hasPredecessor()) {
            configs.addDependent(new FolderNames(configs, store.topicFolders()));
            host.onStart(configs.graces()::endAll);
        }
        configs.beginRole(state.holdings());
        light = new LightTopics(configs, store.lightQueues());
        host.guard().useParents(light::parentOf);
        stats.counters().useParents(light::parentOf);
        if (!host.hasPredecessor()
                && (!configs.wasComplete() || !store.damage().skippedRanges().isEmpty())) {
            configs.addMissing(
                    LostTopics.of(store, configs, (topic, queues) -> deletions.isPending(topic)));
        } else if (isPromoted) {
            configs.addMissing(
                    LostTopics.of(
                            store,
                            configs,
                            (topic, queues) ->
                                    deletions.isPending(topic)
                                            || store.wasDeletedAfter(topic, 0)
                                            || LostTopics.isEmpty(store, topic, queues)));
        }
        if (isPromoted || !host.hasPredecessor()) {
            configs.addMissing(system.initial(host.live().autoCreateTopics()));
        }
        var template = new TemplateTopic(host, configs, system.template());
        template.follow();
        host.live().onChange(template::follow);

        topics =
                new TopicProcessor(
                        host,
                        configs,
                        light,
                        deletions,
                        state.confirmations(),
                        system,
                        stats.counters(),
                        registered);
        state.holdings()
                .in(configs.name(), deletions.name())
                .settings(
                        Setting.TOPIC, topics::attributes, (it, reply) -> topics.setAttributes(it));
        host.serve(
                UPDATE_AND_CREATE_TOPIC,
                topics::createOrUpdate,
                Permission.topic(CREATE),
                ADMIN,
                MASTER);
        host.serve(
                UPDATE_AND_CREATE_TOPIC_LIST, topics::createOrUpdateAll, CREATE_ALL, ADMIN, MASTER);
        host.serve(
                PREVIEW_TOPIC_UPDATE, topics::previewUpdate, CREATE_ALL.reading(), ADMIN, MASTER);
        host.serve(DELETE_TOPIC_IN_BROKER, topics::delete, Permission.topic(DELETE), ADMIN, MASTER);
        host.serve(
                GET_TOPIC_CONFIG,
                topics::config,
                Permission.topic(PUB, SUB, GET, CREATE),
                IO, // gRPC clients ask every few seconds for each topic
                ANY_ROLE);
        host.serve(
                GET_ALL_TOPIC_CONFIG,
                topics::all,
                Permission.listing(TOPIC).orVisiblePart().orServer(),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_SYSTEM_TOPIC_LIST_FROM_BROKER,
                topics::systemTopics,
                Permission.listing(TOPIC).orVisiblePart(),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_TOPIC_STATS_INFO,
                topics::stats,
                Permission.topic(PUB, SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                CLEAN_UNUSED_TOPIC,
                topics::cleanUnused,
                Permission.cluster(UPDATE),
                ADMIN,
                ANY_ROLE);
        var summaries = new TopicSummaryRequests(configs, store, stats.counters());
        host.serve(LIST_TOPIC_SUMMARIES, summaries::list, Permission.WITHIN_SIGHT, ADMIN, ANY_ROLE);
    }

    /** The settings of any name under which consumers read: a topic or a light queue. */
    public Optional<TopicConfig> findReadable(String name) {
        return light().find(name);
    }

    public TopicConfigs configs() {
        return configs;
    }

    /** Declares a check of each topic that is created or changed on request. */
    public void check(TopicCheck check) {
        topics.add(check);
    }

    public LightTopics light() {
        return light;
    }

    public SystemTopics system() {
        return system;
    }

    /**
     * Entries for another feature's change, which create a topic or set its queues and permission. Call
     * under the lock of the journal.
     */
    public List<StateEntry> entriesForQueues(TopicConfig wanted) {
        return topics.entriesForQueues(wanted);
    }

    /** The same for a topic that does not exist, with all its settings. */
    public List<StateEntry> entriesForCreating(TopicConfig wanted) {
        return configs.entriesFor(List.of(wanted));
    }

    /** Entries for another feature's change, which delete topics with their messages. */
    public List<StateEntry> entriesForDeleting(List<String> unwanted) {
        return deletions.entriesForDeleting(unwanted);
    }

    /** Records the deletion of a name that is no topic. Completes when that is confirmed and in force. */
    public CompletableFuture<?> deleteMessagesOf(String name) {
        return topics.deleteQueuesOf(List.of(name));
    }

    /** @param ofGroup the topic that a group's first dead letter would create; empty if the group is unknown */
    public void planDeadLettersBy(Function<String, Optional<TopicConfig>> ofGroup) {
        topics.planDeadLettersBy(ofGroup);
    }

    /** Answers when all changes so far are confirmed, and known to the name servers. */
    public void answerWhenRegistered(Reply reply) {
        topics.answerWhenRegistered(reply);
    }
}
