package io.apogeemq.broker;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.filter.FilterTable;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.group.ProducerGroups;
import io.apogeemq.broker.group.QueueLocks;
import io.apogeemq.broker.group.RebalanceNotice;
import io.apogeemq.broker.offset.AddedQueues;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.LogTruncation;
import io.apogeemq.broker.offset.OffsetFile;
import io.apogeemq.broker.replication.MasterTables;
import io.apogeemq.broker.replication.MemberStore;
import io.apogeemq.broker.stats.BrokerStats;
import io.apogeemq.broker.topic.SystemTopics;
import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The tables of a broker: settings, topics, groups, connected clients, offsets, queue locks,
 * statistics.
 */
record BrokerTables(
        LiveConfig live,
        TopicConfigs topics,
        SystemTopics systemTopics,
        GroupConfigs groups,
        ConsumerGroups consumers,
        ProducerGroups producers,
        QueueLocks locks,
        ConsumerOffsets offsets,
        OffsetFile offsetFile,
        FilterTable filters,
        BrokerStats stats,
        long startMillis) { // of the broker: the tables outlast changes of its role

    /**
     * Loads the tables after the store is open, because offsets are compared with the ends of the
     * queues.
     */
    static BrokerTables open(BrokerConfig config, MessageStore store, Clock clock) {
        DurableFiles files = store.smallFiles();
        Duration clientTimeout = config.values().duration(BrokerConfigKeys.CHANNEL_EXPIRED_TIMEOUT);
        LiveConfig live = new LiveConfig(config.values(), config.file(), clock);
        TopicConfigs topics = TopicConfigs.open(files, config.configDir(), clock);
        if (!topics.wasComplete()) {
            createMissing(topics, LostTopics.of(store, topics));
        }
        SystemTopics systemTopics = new SystemTopics(config.identity(), config.topics());
        createMissing(topics, systemTopics.initial(live.autoCreateTopics()));
        GroupConfigs groups =
                GroupConfigs.open(files, config.configDir(), live::autoCreateGroups, clock);
        ConsumerOffsets offsets = new ConsumerOffsets(store::nextOffset);
        OffsetFile offsetFile = new OffsetFile(files, config.configDir(), offsets, clock);
        offsetFile.load(store.offsets().max() > 0, knownGroups(groups, topics));
        ConsumerGroups consumers =
                new ConsumerGroups(
                        clientTimeout,
                        clock,
                        new RebalanceNotice(groups, live::notifiesGroupChanges));
        BrokerTables tables =
                new BrokerTables(
                        live,
                        topics,
                        systemTopics,
                        groups,
                        consumers,
                        new ProducerGroups(clientTimeout, clock),
                        new QueueLocks(clock),
                        offsets,
                        offsetFile,
                        new FilterTable(),
                        new BrokerStats(config.identity().clusterName(), clock),
                        clock.millis());

        topics.addListener(tables.new ForgetDeleted());
        topics.addListener(
                new AddedQueues(
                        offsets, offsetFile, store, () -> files.exists(slaveMarker(config))));
        return tables;
    }

    /**
     * Makes the tables fit a role; call before anything is appended in it.
     *
     * @return what redirects consumers that have read more than this log has
     */
    LogTruncation takeRole(
            BrokerConfig config, Leadership leadership, MessageStore store, Clock clock) {
        DurableFiles files = store.smallFiles();
        live.replace(config.values());
        boolean isPromoted = config.isMaster() && files.exists(slaveMarker(config));
        if (isPromoted) { // a slave gets messages before their topic
            createMissing(topics, LostTopics.of(store, topics));
            createMissing(topics, systemTopics.initial(live.autoCreateTopics()));
        }
        boolean mayBeShort =
                leadership.isElected()
                        ? !leadership.isClean()
                        : isPromoted || store.mayHaveLostMessages();
        mayBeShort |= files.exists(MemberStore.incompleteMarker(config.configDir()));
        LogTruncation truncation =
                LogTruncation.open(
                        files,
                        config.configDir(),
                        store,
                        offsets,
                        consumers,
                        config.isMaster() && mayBeShort,
                        clock);
        noteRole(config, files);
        // An elected master shows consumers only what its in-sync replicas have.
        boolean showsUnflushed =
                config.isMaster() && !leadership.isElected() && !config.store().flush().isSync();
        return showsUnflushed && store.hadCrashed() ? truncation.afterCrash(store) : truncation;
    }

    /**
     * Exists while the broker is a slave. A master that finds it was promoted: the old master may have
     * had messages, and shown them to consumers, that never got here.
     */
    private static Path slaveMarker(BrokerConfig config) {
        return config.configDir().resolve("isSlave");
    }

    private static void noteRole(BrokerConfig config, DurableFiles files) {
        Path marker = slaveMarker(config);
        try {
            if (config.isMaster()) {
                files.delete(marker);
            } else if (!files.exists(marker)) {
                files.createMarker(marker);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("'" + marker + "' can't be written, check the disk", e);
        }
    }

    /** Serves these tables, and the progress of deliveries, to the other brokers of the group. */
    MasterTables forReplicas(
            MessageStore store,
            Supplier<DelayOffsetTable> delayOffsets,
            Supplier<ReplicaTables.Timers> timers) {
        return new MasterTables(store, topics, groups, offsets, offsetFile, delayOffsets, timers);
    }

    /** Groups with settings or a retry topic. */
    private static Set<String> knownGroups(GroupConfigs groups, TopicConfigs topics) {
        Set<String> known = new HashSet<>(groups.table().groups().keySet());
        for (String topic : topics.table().topics().keySet()) {
            GroupName.ofRetryOrDeadLetterTopic(topic).ifPresent(known::add);
        }
        return known;
    }

    /** Creates missing system topics; existing ones keep their settings. */
    private static void createMissing(TopicConfigs topics, List<TopicConfig> wanted) {
        List<TopicConfig> missing = new ArrayList<>();
        for (TopicConfig topic : wanted) {
            if (topics.find(topic.topicName()).isEmpty()) {
                missing.add(topic);
            }
        }
        topics.createOrUpdateAll(missing);
    }

    /** Removes everything about a deleted topic. */
    private final class ForgetDeleted implements TopicChangeListener {
        @Override
        public void onChanged(List<TopicConfig> changed) {}

        @Override
        public void onDeleted(String topic) {
            offsets.removeTopic(topic);
            offsetFile.writeIfChanged();
            stats.removeTopic(topic);
        }
    }

    /** Removes the clients of a closed connection. */
    void connectionClosed(Connection connection) {
        consumers.connectionClosed(connection);
        producers.connectionClosed(connection);
    }

    /** Writes changed offsets, and the groups that got their first offset. */
    void write() {
        offsetFile.writeIfChanged();
        groups.saveUsed(offsets::hasGroup);
    }

    /** Removes expired clients and locks. */
    void expire() {
        consumers.expire();
        producers.expire();
        locks.expire();
    }
}
