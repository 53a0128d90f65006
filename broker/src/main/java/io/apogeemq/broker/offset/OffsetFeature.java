package io.apogeemq.broker.offset;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.broker.feature.RunsOn.REPLICATION;
import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.PUB;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.remoting.code.RequestCode.CLONE_GROUP_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.FORWARD_COMMITS;
import static io.apogeemq.remoting.code.RequestCode.GET_EARLIEST_MSG_STORETIME;
import static io.apogeemq.remoting.code.RequestCode.GET_GROUP_START;
import static io.apogeemq.remoting.code.RequestCode.GET_MAX_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.GET_MIN_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.INVOKE_BROKER_TO_RESET_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_CLONE_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_RESET_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.QUERY_CONSUMER_OFFSET;
import static io.apogeemq.remoting.code.RequestCode.QUERY_CONSUME_QUEUE;
import static io.apogeemq.remoting.code.RequestCode.QUERY_CONSUME_TIME_SPAN;
import static io.apogeemq.remoting.code.RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER;
import static io.apogeemq.remoting.code.RequestCode.QUERY_TOPICS_BY_CONSUMER;
import static io.apogeemq.remoting.code.RequestCode.QUERY_TOPIC_CONSUME_BY_WHO;
import static io.apogeemq.remoting.code.RequestCode.SEARCH_OFFSET_BY_TIMESTAMP;
import static io.apogeemq.remoting.code.RequestCode.SKIP_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.UPDATE_CONSUMER_OFFSET;

import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.Takeover;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.feature.Roles;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;

/** How far each group has consumed. */
public final class OffsetFeature {
    public static final Permission TO_MOVE =
            Permission.group("group", UPDATE).and(Permission.topic(SUB, GET, UPDATE));

    private static final Lasting<ConsumerOffsets> COMMITTED = new Lasting<>();
    private static final Lasting<OffsetTable> TABLE = new Lasting<>();
    private static final Lasting<ReadersInStep> IN_STEP = Lasting.withPorts();
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(10);

    private final MessageStore store;
    private final ConsumerOffsets committed;
    private final Progress progress;
    private final OffsetReset reset;
    private final OffsetTable table;
    private final LogTruncation truncation;
    private final ClientOffsets clients;
    private final ReaderRules readerRules;
    private final FirstOffsets firstOffsets;
    private final ShownOffsets shown = new ShownOffsets();
    private final ConsumerGroups consumers;
    private BiConsumer<String, String> afterReset; // set before the ports open

    /** Call before anything is appended: offsets are compared with the ends of the queues. */
    public OffsetFeature(
            FeatureHost host,
            StateFeature state,
            Leadership leadership,
            Takeover takeover,
            TopicFeature topics,
            GroupFeature groups,
            DeliveryNotes notes) {
        store = host.store();
        committed = COMMITTED.in(host, () -> new ConsumerOffsets(store::nextOffset, host.clock()));
        table = TABLE.in(host, () -> openTable(host, state.journal(), topics, groups));
        consumers = groups.consumers();
        progress = new Progress(committed, consumers, store);
        truncation = openTruncation(host, takeover, topics);
        truncation.share(IN_STEP.in(host, ReadersInStep::new));
        if (host.isMaster()) {
            truncation.inStep().lead(leadership.epoch(), !takeover.mayBeShort());
        }

        host.every(EXPIRY_INTERVAL, "truncation-expiry", truncation::expire);
        if (host.isMaster()) {
            topics.configs().addListener(new NewTopics());
        }

        clients =
                new ClientOffsets(
                        committed,
                        truncation,
                        consumers,
                        store,
                        leadership,
                        notes,
                        new FirstPulls(host),
                        host.isMaster());
        clients.onCommit((commit, client) -> groups.committed(commit.consumerGroup(), client));
        readerRules = new ReaderRules(groups.configs(), topics);
        var forwarded = new ForwardedCommits(clients, table, readerRules, topics.light());
        firstOffsets = new FirstOffsets(host, groups, committed);
        host.serve(GET_GROUP_START, firstOffsets::tell, Permission.SERVER, IO, ANY_ROLE);
        host.onDisconnect(shown::forget);
        var offsets = new OffsetProcessor(host, this, topics);
        host.serve(
                QUERY_CONSUMER_OFFSET,
                offsets::query,
                Permission.group("consumerGroup", SUB, GET).and(Permission.topic(SUB, GET)),
                IO,
                ANY_ROLE);
        host.serve(UPDATE_CONSUMER_OFFSET, offsets::update, Permission.consuming(), IO, ANY_ROLE);
        host.serve(FORWARD_COMMITS, forwarded, Permission.SERVER, REPLICATION, Roles.FOLLOWED);
        host.serve(GET_MIN_OFFSET, offsets::min, Permission.topic(PUB, SUB, GET), IO, ANY_ROLE);
        host.serve(
                GET_MAX_OFFSET,
                host.ifConfirmed(offsets::max),
                Permission.topic(PUB, SUB, GET),
                IO,
                ANY_ROLE);
        host.serve(
                SEARCH_OFFSET_BY_TIMESTAMP,
                host.ifConfirmed(offsets::search),
                Permission.topic(PUB, SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                GET_EARLIEST_MSG_STORETIME,
                offsets::earliest,
                Permission.topic(PUB, SUB, GET),
                ADMIN,
                ANY_ROLE);
        state.holdings()
                .in(table.name())
                .deletedWithTopic(topic -> List.of(OffsetRow.removalOfTopic(topic)))
                .deletedWithGroup(
                        (group, withOffsets) ->
                                withOffsets ? List.of(OffsetRow.removalOfGroup(group)) : List.of());
        serveProgress(host, topics);
        reset = new OffsetReset(host, state, groups, this, notes, topics.light()::findStored);
        serveResets(host);
    }

    private void serveProgress(FeatureHost host, TopicFeature topics) {
        var readers = new ProgressAdmin(consumers, progress, host.identity());
        host.serve(
                QUERY_TOPIC_CONSUME_BY_WHO,
                readers::groupsOfTopic,
                Permission.topic(SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                QUERY_TOPICS_BY_CONSUMER,
                readers::topicsOfGroup,
                Permission.group("group", SUB, GET),
                ADMIN,
                ANY_ROLE);
        host.serve(
                QUERY_SUBSCRIPTION_BY_CONSUMER,
                readers::subscription,
                Permission.group("group", SUB, GET),
                ADMIN,
                ANY_ROLE);

        var queues = new QueueAdmin(host, topics.configs(), consumers, committed);
        host.serve(
                QUERY_CONSUME_TIME_SPAN, queues::timeSpans, progressOf("group"), ADMIN, ANY_ROLE);
        host.serve(
                QUERY_CONSUME_QUEUE, queues::entries, Permission.topic(SUB, GET), ADMIN, ANY_ROLE);
    }

    private void serveResets(FeatureHost host) {
        host.serve(INVOKE_BROKER_TO_RESET_OFFSET, reset::reset, TO_MOVE, ADMIN, MASTER);
        host.serve(SKIP_MESSAGE, reset::skip, TO_MOVE, ADMIN, MASTER);
        host.serve(PREVIEW_RESET_OFFSET, reset::previewReset, progressOf("group"), ADMIN, MASTER);
        host.serve(
                CLONE_GROUP_OFFSET,
                reset::cloneGroup,
                Permission.group("destGroup", UPDATE)
                        .and(Permission.group("srcGroup", SUB, GET))
                        .describedAs(
                                "Update on the target group, and Sub or Get on the source group"),
                ADMIN,
                MASTER);
        host.serve(
                PREVIEW_CLONE_OFFSET,
                reset::previewClone,
                Permission.group("srcGroup", SUB, GET),
                ADMIN,
                MASTER);
    }

    /** Sets who ends the waiting pulls of a group in a topic, when its offsets there were reset. */
    public void afterReset(BiConsumer<String, String> wakePulls) {
        afterReset = wakePulls;
    }

    /** Call after a {@link Reader#moveTo} is applied. */
    public void wakePulls(String group, String topic) {
        afterReset.accept(group, topic);
    }

    public ConsumerOffsets committed() {
        return committed;
    }

    /** For a request that shows how far the group in this field is in the topics that the request names. */
    public Permission progressOf(String groupField) {
        return Permission.using(
                "Sub or Get on the group; for a topic that it does not consume, also Pub, Sub or Get on the topic",
                (request, rights) -> {
                    HeaderFields fields = request.fields();
                    requireProgress(
                            rights,
                            fields.stringOr(groupField, ""),
                            List.of(
                                    (fields.stringOr("topic", "")
                                                    + ';'
                                                    + fields.stringOr("topicList", ""))
                                            .split(";")));
                });
    }

    /** The progress in a topic shows its size and times, even if the group has nothing to do with it. */
    public void requireProgress(Rights rights, String group, List<String> topics) {
        rights.requireGroup(group, List.of(SUB, GET));
        Set<String> consumed = progress.topicsOf(group);
        for (String topic : topics) {
            if (!topic.isEmpty()
                    && !consumed.contains(topic)
                    && consumers.find(group).subscriptionOrNull(topic) == null) {
                rights.requireTopic(topic, List.of(PUB, SUB, GET));
            }
        }
    }

    public Progress progress() {
        return progress;
    }

    public OffsetReset resets() {
        return reset;
    }

    public ReaderRules readerRules() {
        return readerRules;
    }

    public FirstOffsets firstOffsets() {
        return firstOffsets;
    }

    public ShownOffsets shown() {
        return shown;
    }

    public OffsetTable table() {
        return table;
    }

    /** Redirects consumers that have read more than this log has. */
    public LogTruncation truncation() {
        return truncation;
    }

    /** A topic is about to continue at these offsets, by queue id, although consumers may have read further. */
    public void reuseOffsets(String topic, List<Long> from) {
        new RecentCut(store).mark(store.offsets().max());
        truncation.onAdopted(topic, from);
    }

    /** The way of clients to the offsets. */
    public ClientOffsets clients() {
        return clients;
    }

    private OffsetTable openTable(
            FeatureHost host, StateJournal journal, TopicFeature topics, GroupFeature groups) {
        Set<String> known = knownGroups(groups, topics);
        var opened =
                journal.open(
                        new OffsetTable(
                                journal, committed, store, host.configDir(), known, host.clock()));
        topics.configs().addDependent(new TopicOffsets(committed, store));
        store.lightQueues().onDeletion(opened::onQueueDeleted);
        groups.configs().saveThoseWith(committed::hasGroup);
        return opened;
    }

    /** Groups with settings or a retry topic. */
    private static Set<String> knownGroups(GroupFeature groups, TopicFeature topics) {
        Set<String> known = new HashSet<>(groups.configs().table().groups().keySet());
        for (String topic : topics.configs().table().topics().keySet()) {
            GroupName.ofRetryOrDeadLetterTopic(topic).ifPresent(known::add);
        }
        return known;
    }

    private LogTruncation openTruncation(FeatureHost host, Takeover takeover, TopicFeature topics) {
        boolean areGroupsAhead =
                host.isMaster()
                        && !host.hasPredecessor()
                        && table.isAheadOfStore(it -> topics.configs().find(it).isPresent());
        boolean mayBeShort = takeover.mayBeShort() || areGroupsAhead;
        var cut = new RecentCut(store);
        OptionalLong earlierCut = cut.find();
        String earlierMark = cut.stamp();
        // A new replica set also begins as if it were short.
        if (areGroupsAhead || (mayBeShort && store.offsets().max() > 0)) {
            cut.mark(store.offsets().max());
        }
        host.every(
                EXPIRY_INTERVAL,
                "cut-expiry",
                () -> cut.expire(host.clock().nanoTime()),
                host.admin());
        var opened =
                LogTruncation.open(
                        store.smallFiles(),
                        host.configDir(),
                        store,
                        committed,
                        consumers,
                        mayBeShort,
                        host.clock());
        LogTruncation watch = watchOf(opened, host, takeover, earlierCut);
        if (takeover.hasOwnLog() && store.offsets().max() > 0 && !store.hasUnconfirmedTail()) {
            Set<String> names = topics.configs().table().topics().keySet();
            watch.spare(LaterTopics.open(store, host.configDir(), names, earlierMark));
        }
        return watch;
    }

    private LogTruncation watchOf(
            LogTruncation opened, FeatureHost host, Takeover takeover, OptionalLong earlierCut) {
        if (host.isMaster() && earlierCut.isPresent()) {
            return opened.afterEarlierCut(store, earlierCut.getAsLong());
        }
        if (takeover.distrustsCrashes() && store.hadCrashed()) {
            return opened.afterCrash(store);
        }
        if (host.isMaster() && !host.hasPredecessor()) {
            return opened.onSuspicion(store);
        }
        earlierCut.ifPresent(it -> opened.learnOfCut(store, it));
        return opened;
    }

    private final class NewTopics implements TopicChangeListener {
        @Override
        public void onCreated(String topic) {
            if (store.nextOffset(topic, 0) == 0) { // else it continues its offsets
                truncation.onCreated(topic);
            }
        }

        @Override
        public void onChanged(List<TopicConfig> topics) {}
    }
}
