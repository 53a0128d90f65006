package io.apogeemq.broker.replication;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetTable;
import io.apogeemq.broker.offset.ReadersInStep;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.access.Sight;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.backup.BackupTables;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.replica.ReplicaTables;
import io.apogeemq.remoting.protocol.replica.TableVersions;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.LogOffsets;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.LogHolders;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Sends the tables of a master to its replicas: FETCH_STATE (30010), for those without the journal COPY_TABLES (30006), and for RocketMQ's slaves
 * GET_ALL_CONSUMER_OFFSET (43), GET_ALL_DELAY_OFFSET (45) and GET_TIMER_METRICS (61). A slave answers these, too, so that tools can compare the two.
 *
 * <p>Threads: the replication and admin executors.
 */
public final class MasterTables {

    private static final String HELD_BY = "logHeldBy";
    private static final String READERS = "logReaders";
    static final String IN_STEP = "readersInStep";
    private final MessageStore store;
    private final TopicConfigs topics;
    private final GroupConfigs groups;
    private final OffsetTable offsets;
    private final ConsumerOffsets committed;
    private final ReadersInStep inStep;
    private final StateJournal journal;
    private final Confirmations confirmations;
    private final StateTransfer transfer;
    private final Supplier<DelayOffsetTable> delayOffsets;
    private final Supplier<ReplicaTables.Timers> timers;

    /**
     * @param delayOffsets how far delayed messages are delivered
     */
    public MasterTables(
            Core core,
            Supplier<DelayOffsetTable> delayOffsets,
            Supplier<ReplicaTables.Timers> timers) {
        this.store = core.host().store();
        this.topics = core.topics().configs();
        this.groups = core.groups().configs();
        this.offsets = core.offsets().table();
        this.committed = core.offsets().committed();
        this.inStep = core.offsets().truncation().inStep();
        this.journal = core.state().journal();
        this.confirmations = core.state().confirmations();
        this.transfer = new StateTransfer(core.host().clock());
        this.delayOffsets = delayOffsets;
        this.timers = timers;
    }

    /** Handles FETCH_STATE. */
    public void state(RemotingCommand request, Reply reply) {
        if (request.fields().booleanOr(Seeding.FIELD, false)) {
            confirmations.requireReplicas(); // a master that was replaced may lack a revocation
            transfer.serve(request, reply, any -> Seeding.document(journal.forNewSet()));
        } else {
            transfer.serve(request, reply, this::document);
        }
    }

    /** Who holds the master's oldest file, by its {@link #document}. The disk of a slave may have other masters. */
    static LogHolders holdersIn(JsonObject document) {
        return document.has(HELD_BY)
                ? new LogHolders(
                        document.requireString(HELD_BY),
                        Set.copyOf(document.arrayOrEmpty(READERS).toStrings()))
                : LogHolders.NONE;
    }

    private JsonBody document(boolean withTables) {
        Optional<JsonBody> tables = withTables ? Optional.of(journal.snapshot()) : Optional.empty();
        DelayOffsetTable delays = delayOffsets.get();
        ReplicaTables.Timers delivered = timers.get();
        Map<String, Long> deleted = withTables ? store.deletedTopics() : Map.of();
        Map<String, SortedMap<Integer, Long>> next = withTables ? nextOffsets(false) : Map.of();
        LogOffsets log = store.offsets(); // last: whatever the rest counts lies below its end
        ReplicaTables progress =
                new ReplicaTables(
                        log.max(),
                        log.min(),
                        deleted,
                        next,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(delays),
                        delivered);
        OptionalLong cut = new RecentCut(store).find();
        LogHolders holders = store.retention().unread().holders();
        return out -> {
            out.beginObject().member("progress", progress);
            cut.ifPresent(it -> out.member(RecentCut.NAME, it).strings(IN_STEP, inStep.fields()));
            if (!holders.names().isEmpty()) {
                out.member(HELD_BY, holders.names())
                        .strings(READERS, List.copyOf(holders.clientIds()));
            }
            tables.ifPresent(all -> out.member("tables", all));
            out.endObject();
        };
    }

    /** Handles COPY_TABLES. */
    public void copy(RemotingCommand request, Reply reply) {
        TableVersions known = WireJson.read(request.bodyBytes(), TableVersions.class);
        answer(reply, changedSince(known, false));
    }

    /** All tables, with the next offset of every queue: for a backup. */
    public BackupTables all() {
        // Not NONE: a table that was never written has that version.
        DataVersion none = DataVersion.NONE.next(-1, -1);
        var nothing = new TableVersions(true, none, none, none, none);
        return journal.read(() -> new BackupTables(changedSince(nothing, true), otherFiles()));
    }

    private Map<String, String> otherFiles() {
        Set<StateTable> core = Set.of(topics, groups, offsets);
        Map<String, String> texts = new HashMap<>();
        journal.files(table -> !core.contains(table))
                .forEach(
                        (name, file) ->
                                texts.put(name, new String(file.toJson(), StandardCharsets.UTF_8)));
        return texts;
    }

    private ReplicaTables changedSince(TableVersions known, boolean ofAllQueues) {
        // The log end is read last: whatever the tables count lies below it.
        var changedTopics = changed(topics.table(), t -> t.dataVersion(), known.topics());
        var changedGroups = changed(groups.table(), t -> t.dataVersion(), known.groups());
        Optional<ConsumerOffsetTable> changedOffsets =
                changed(offsets.current(), t -> t.dataVersion(), known.consumerOffsets());
        Optional<DelayOffsetTable> changedDelays =
                changed(delayOffsets.get(), t -> t.dataVersion(), known.delayOffsets());
        ReplicaTables.Timers delivered = timers.get();
        var deleted = store.deletedTopics();
        Map<String, SortedMap<Integer, Long>> next =
                known.isFirst() ? nextOffsets(ofAllQueues) : Map.of();
        return new ReplicaTables(
                store.offsets().max(),
                store.offsets().min(),
                deleted,
                next,
                changedTopics,
                changedGroups,
                changedOffsets,
                changedDelays,
                delivered);
    }

    /** A replica needs those of queues without messages: it can't learn them from the log. */
    private Map<String, SortedMap<Integer, Long>> nextOffsets(boolean ofAllQueues) {
        Map<String, SortedMap<Integer, Long>> byTopic = new HashMap<>();
        store.forEachNextOffset(
                (topic, queueId, next) -> {
                    // The next offset may count a record that is never written.
                    long end = store.maxOffset(topic, queueId);
                    long settled = end == 0 && store.wasDeletedAfter(topic, 0) ? next : end;
                    if (settled > 0 && (ofAllQueues || store.minOffset(topic, queueId) == end)) {
                        byTopic.computeIfAbsent(topic, name -> new TreeMap<>())
                                .put(queueId, settled);
                    }
                });
        // Light queues are many, and without a group's offset nothing depends on where they go on.
        for (String name : committed.topics().filter(LightQueueName::isLight).toList()) {
            long end = store.maxOffset(name, 0);
            if (end > 0 && (ofAllQueues || store.lightQueues().isExpired(name))) {
                byTopic.computeIfAbsent(name, any -> new TreeMap<>()).put(0, end);
            }
        }
        return byTopic;
    }

    private static <T> Optional<T> changed(
            T table, Function<T, DataVersion> version, DataVersion known) {
        return version.apply(table).equals(known) ? Optional.empty() : Optional.of(table);
    }

    /** Handles GET_ALL_CONSUMER_OFFSET. Our brokers may name the topics that they want in the body. */
    public void consumerOffsets(RemotingCommand request, Reply reply) {
        Sight sight = reply.rights().sightIn(request);
        if (!sight.isWhole()) {
            ConsumerOffsetTable whole = offsets.current();
            Predicate<String> isVisible =
                    key -> sight.hasGroup(key.substring(key.indexOf('@') + 1));
            answer(
                    reply,
                    new ConsumerOffsetTable(
                            whole.dataVersion(),
                            Sight.part(whole.offsetTable(), isVisible),
                            Set.of()));
        } else if (request.body().isReadable()) {
            answer(
                    reply,
                    committed.snapshotOf(
                            WireJson.read(request.bodyBytes(), TopicList.class).topicList()));
        } else {
            answer(reply, offsets.current());
        }
    }

    /** Handles GET_ALL_DELAY_OFFSET. */
    public void delayOffsets(RemotingCommand request, Reply reply) {
        answer(reply, delayOffsets.get());
    }

    /** Handles GET_TIMER_METRICS, which only fill RocketMQ's statistics: none. */
    public void timerMetrics(RemotingCommand request, Reply reply) {
        answer(
                reply,
                out ->
                        out.beginObject()
                                .member("dataVersion", DataVersion.NONE)
                                .name("timingCount")
                                .beginObject()
                                .endObject()
                                .endObject());
    }

    private static void answer(Reply reply, JsonBody body) {
        reply.succeed(CommandHeader.EMPTY, body.toJson());
    }
}
