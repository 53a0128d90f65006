package io.apogeemq.broker.pop;

import static io.apogeemq.broker.feature.Roles.ANY_ROLE;
import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.broker.feature.RunsOn.IO;
import static io.apogeemq.common.access.Action.UPDATE;
import static io.apogeemq.common.access.ResourceType.GROUP;
import static io.apogeemq.remoting.code.RequestCode.ACK_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.BATCH_ACK_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.CHANGE_MESSAGE_INVISIBLETIME;
import static io.apogeemq.remoting.code.RequestCode.GET_ALL_MESSAGE_REQUEST_MODE;
import static io.apogeemq.remoting.code.RequestCode.NOTIFICATION;
import static io.apogeemq.remoting.code.RequestCode.POLLING_INFO;
import static io.apogeemq.remoting.code.RequestCode.POP_MESSAGE;
import static io.apogeemq.remoting.code.RequestCode.SET_MESSAGE_REQUEST_MODE;

import io.apogeemq.broker.broadcast.BroadcastFeature;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.flow.FlowFeature;
import io.apogeemq.broker.group.ConsumeModes;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.lite.LiteFeature;
import io.apogeemq.broker.lite.LiteGroups;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.pull.PullFeature;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.pop.BatchAckBody;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.server.RequestProcessor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Leases messages to consumers that pop. A slave only keeps the table. */
public final class PopFeature {
    private static final Lasting<LeaseTable> LEASES = new Lasting<>();
    private static final Permission RECEIPT =
            Permission.using(
                    "Sub on the group, and Sub on the topic that was popped",
                    (request, rights) ->
                            requirePopping(
                                    rights,
                                    request.fields().stringOr("consumerGroup", ""),
                                    request.fields().stringOr("topic", "")));

    private static final Permission RECEIPTS =
            Permission.using(
                    "Sub on each group, and Sub on each topic",
                    (request, rights) ->
                            BatchAckBody.fromJson(request.bodyBytes())
                                    .acks()
                                    .forEach(
                                            it ->
                                                    requirePopping(
                                                            rights,
                                                            it.consumerGroup(),
                                                            it.topic())));

    private static final Permission SET_MODE =
            Permission.changing(
                    "Update on the group",
                    (request, rights) -> {
                        RequestMode mode = WireJson.read(request.bodyBytes(), RequestMode.class);
                        rights.note("topic", mode.topic());
                        rights.note("mode", mode.mode().name());
                        rights.requireGroup(mode.consumerGroup(), List.of(UPDATE));
                    });

    /** A group counts as popping for so long after its last pop. */
    private static final long ACTIVE_MILLIS = Duration.ofMinutes(2).toMillis();

    /**
     * Counts of this term.
     *
     * @param leases popped messages that are not acknowledged
     * @param expired leases that have ended without an acknowledgement
     * @param timesAtLimit how often a pop found that too many leases are open
     */
    public record Counts(long leases, long expired, long timesAtLimit) {}

    private record Serving(
            PopGate gate,
            Redelivery redelivery,
            PopProcessor pops,
            NotificationProcessor notifications,
            ChannelLeases channels,
            ReceiptAnswers answers) {}

    private final LeaseTable table;
    private final PopRetryTopics retries;
    private final PopTopics popped;
    private final Switchover switchover;
    private final ConsumeModes modes;
    private final ConsumerGroups consumers;
    private final TopicFeature topicFeature;
    private final Clock clock;
    private final BroadcastFeature broadcasts;
    private final Optional<Serving> serving;

    public PopFeature(
            Core core,
            DelayFeature delays,
            FlowFeature flow,
            PullFeature pulls,
            LiteFeature lite,
            BroadcastFeature broadcasts) {
        this.broadcasts = broadcasts;
        FeatureHost host = core.host();
        StateJournal journal = core.state().journal();
        TopicConfigs topics = core.topics().configs();
        ConsumerOffsets offsets = core.offsets().committed();
        table =
                LEASES.in(
                        host,
                        () ->
                                journal.open(
                                        new LeaseTable(
                                                journal, core.offsets().table(), host.store())));
        retries = new PopRetryTopics(topics, core.groups().configs(), offsets);

        modes = core.groups().modes();
        consumers = core.groups().consumers();
        topicFeature = core.topics();
        popped =
                new PopTopics(
                        offsets,
                        pulls.longPolls(),
                        retries,
                        new Shelver(journal, host.store(), host.clock()),
                        (group, topic) ->
                                modes.is(group, topic, RequestMode.Mode.PULL)
                                        && pullsRetries(group));
        switchover = new Switchover(core, popped, table);
        clock = host.clock();
        serving = host.onMaster(() -> lead(core, delays, flow, pulls, lite.groups().orElseThrow()));
        core.stats().addStatusRows(this::statusRows);
        core.progress()
                .add((group, topic) -> Optional.of(new LeaseReader(core, this, group, topic)));

        var receipts =
                new ReceiptProcessor(
                        core,
                        popped,
                        serving.map(Serving::channels).orElse(null),
                        serving.map(Serving::answers).orElse(null),
                        broadcasts);
        var setMode = new ModeProcessor(core, popped, table);
        // Leases end with their topic or group, and the committed offset stays behind them.
        core.holds(table.name(), modes.name())
                .settings(ModeProcessor.KIND, scope -> setMode.settings(), setMode::set)
                .work(scope -> retries.work(scope, core.progress()::unread))
                .companions(retries::deletedWith)
                .deletedWithTopic(modes::entriesForDeleted)
                .deletedWithGroup(this::entriesForDeletedGroup);
        Optional<NotificationProcessor> watching = serving.map(Serving::notifications);
        host.serve(POP_MESSAGE, serving.map(Serving::pops), Permission.consuming(), IO, MASTER);
        host.serve(
                RequestCode.POP_LITE_MESSAGE,
                serving.<RequestProcessor>map(
                        it ->
                                (request, reply) ->
                                        ChannelReader.pop(
                                                it.pops,
                                                lite.groups().orElseThrow(),
                                                request,
                                                reply)),
                Permission.consuming(),
                IO,
                MASTER);
        host.serve(ACK_MESSAGE, receipts::acknowledge, RECEIPT, IO, MASTER);
        host.serve(BATCH_ACK_MESSAGE, receipts::acknowledgeAll, RECEIPTS, IO, MASTER);
        host.serve(CHANGE_MESSAGE_INVISIBLETIME, receipts::change, RECEIPT, IO, MASTER);
        host.serve(
                NOTIFICATION,
                watching.<RequestProcessor>map(it -> it::notification),
                Permission.consuming(),
                IO,
                MASTER);
        host.serve(
                POLLING_INFO,
                watching.<RequestProcessor>map(it -> it::pollingInfo),
                Permission.consuming(),
                IO,
                MASTER);
        host.serve(SET_MESSAGE_REQUEST_MODE, setMode, SET_MODE, ADMIN, MASTER);
        host.serve(
                GET_ALL_MESSAGE_REQUEST_MODE,
                (request, reply) -> reply.succeed(CommandHeader.EMPTY, modes.all().toJson()),
                Permission.listing(GROUP).orServer(),
                ADMIN,
                ANY_ROLE);
    }

    private Serving lead(
            Core core, DelayFeature delays, FlowFeature flow, PullFeature pulls, LiteGroups lite) {
        FeatureHost host = core.host();
        LightTopics topics = core.topics().light();
        GroupConfigs groups = core.groups().configs();
        var redelivery = new Redelivery(core, delays.deliveries().copier(), popped, broadcasts);
        var channels = new ChannelLeases(lite, popped, host.store());
        var gate =
                new PopGate(host, pulls.checks(), core.groups(), flow.reads(), popped, broadcasts);
        var keeper =
                new LeaseKeeper(
                        host,
                        popped,
                        gate,
                        table,
                        channels,
                        redelivery,
                        switchover,
                        groups,
                        it ->
                                (groups.findOrNull(it.group()) != null
                                                || broadcasts.has(it.group()))
                                        && topics.find(it.topic()).isPresent());
        table.restoreInto(popped);
        if (host.live().values().bool(ReplicationKeys.ENABLE_CONTROLLER_MODE)) {
            popped.all()
                    .forEach(
                            topic ->
                                    topic.knownQueues()
                                            .forEach(
                                                    it ->
                                                            it.ledger()
                                                                    .allowForOtherClock(
                                                                            clock.millis())));
        }
        popped.all().forEach(it -> it.chargeRestored(host.machine().budget().own()));
        switchover.findWaitingRetries();
        core.offsets().clients().takeOverFrom(switchover::answers);
        host.onStart(() -> channels.restore(host.machine().budget().own()));
        host.onStart(keeper::start);
        core.state().journal().onResign(keeper::recordForSuccessor);
        host.onStop("memory of leases", () -> popped.all().forEach(PopTopic::stopCharging));
        host.onStop("leases", keeper);

        Function<String, Stream<Receipts>> receipts =
                group ->
                        Stream.concat(popped.queuesOf(group), channels.queuesOf(group))
                                .map(PopQueue::receipts);
        core.groups()
                .onConsumerLeft(
                        (group, holder) -> {
                            Poll.dismissAll(pulls.longPolls(), group, holder);
                            receipts.apply(group)
                                    .forEach(it -> it.giveBackHeld(holder, clock.millis()));
                            gate.left(group, holder);
                        });
        var parts = new Poll.Parts(host.store(), popped, gate, clock);
        var answers = new ReceiptAnswers(keeper, core.acks(), host.store());
        var pops = new PopProcessor(core, parts, keeper, answers, pulls.unordered());
        return new Serving(
                gate,
                redelivery,
                pops,
                new NotificationProcessor(parts, receipts),
                channels,
                answers);
    }

    /** Leases are found by these same two names, so a receipt reaches no others. */
    private static void requirePopping(Rights rights, String group, String namedTopic) {
        rights.requireConsuming(group, TopicMark.poppedTopic(group, namedTopic));
    }

    public Counts counts() {
        return serving.map(
                        it ->
                                new Counts(
                                        popped.allLeases(),
                                        it.redelivery.expired(),
                                        it.gate.timesAtLimit()))
                .orElse(new Counts(0, 0, 0));
    }

    private Map<String, String> statusRows() {
        Counts now = counts();
        return Map.of(
                "apogee.popLeases", Long.toString(now.leases),
                "apogee.popLeasesExpired", Long.toString(now.expired),
                "apogee.popsAtLimit", Long.toString(now.timesAtLimit));
    }

    /** Whether the group is set to pop the topic, or has just done so. The topic may be one of its retry topics. */
    public boolean isPopping(String group, String storedTopic) {
        String topic = TopicMark.poppedTopic(group, storedTopic);
        PopTopic found = popped.findOrNull(group, topic);
        return modes.is(group, topic, RequestMode.Mode.POP)
                || (found != null
                        && !switchover.isPulled(found)
                        && (clock.millis() - found.lastPopMillis() < ACTIVE_MILLIS
                                || found.knownQueues().stream()
                                        .anyMatch(it -> it.ledger().standing().isPresent())));
    }

    /** Whether the group has just popped the topic, and last did so in no order. */
    public boolean popsUnordered(String group, String topic) {
        PopTopic found = popped.findOrNull(group, topic);
        return found != null
                && found.lastOrder() == Order.NONE
                && clock.millis() - found.lastPopMillis() < ACTIVE_MILLIS;
    }

    /** Whether the group's last pop of the topic kept an order. */
    public boolean popsInOrder(String group, String topic) {
        PopTopic found = popped.findOrNull(group, topic);
        return found != null && found.lastOrder() != Order.NONE;
    }

    /** See {@link Endings#finish}. */
    void finish(String group, String storedTopic, List<CopyRange> ranges) {
        Set<PopQueue> changed = new LinkedHashSet<>();
        for (CopyRange range : ranges) {
            int id = range.queueId();
            PopQueue queue =
                    queue(group, storedTopic, id)
                            .orElseGet(
                                    () ->
                                            popped.findOrAdd(group, storedTopic)
                                                    .queue(TopicMark.ORIGINAL, id));
            queue.endings().finish(range.fromOffset(), range.endOffset());
            changed.add(queue);
        }
        table.record(changed);
    }

    /** Empty unless the group has popped that message from this master. */
    public Optional<LeaseState> lease(String group, String storedTopic, int queueId, long offset) {
        return queue(group, storedTopic, queueId)
                .filter(it -> popped.shelver().fetch(it, offset, true))
                .flatMap(it -> it.ledger().lease(offset));
    }

    /** Of a group that is ordered by key: the popped messages of a queue that others have waited for longest. */
    public List<KeyHold> oldestKeyHolds(String group, String storedTopic, int queueId, int max) {
        return queue(group, storedTopic, queueId)
                .map(
                        it ->
                                it.byKey()
                                        .oldestHolds(
                                                max,
                                                serving.orElseThrow().gate.lookAhead(it.owner())))
                .orElse(List.of());
    }

    Optional<PopQueue> queue(String group, String storedTopic, int queueId) {
        PopTopic found = popped.findOrNull(group, TopicMark.poppedTopic(group, storedTopic));
        if (found == null) {
            return Optional.empty();
        }
        return Stream.of(TopicMark.values())
                .filter(mark -> found.storedTopic(mark).equals(storedTopic))
                .map(mark -> found.queueOrNull(mark, queueId))
                .filter(Objects::nonNull)
                .findFirst();
    }

    /**
     * The topic from which a group pops the retries of a topic, created if missing; empty if it pulls them.
     * If nobody can pop the topic here, that is the topic itself, which takes no message.
     *
     * @param wasPopped whether the group has popped the message, which tells while it is offline
     */
    public Optional<String> retryTopicForRedrive(String group, String topic, boolean wasPopped) {
        boolean pops =
                !topic.isEmpty()
                        && !modes.is(group, topic, RequestMode.Mode.PULL)
                        && (isPopping(group, topic) || (wasPopped && !pullsRetries(group)));
        if (pops
                && topicFeature
                        .configs()
                        .find(topic)
                        .filter(it -> it.isReadable() || it.isWritable())
                        .isEmpty()) {
            return pullsRetries(group) ? Optional.empty() : Optional.of(topic);
        }
        return serving.filter(it -> pops)
                .flatMap(it -> it.redelivery.retryTopic(popped.findOrAdd(group, topic)));
    }

    /** What goes with a deleted group: its modes, and with its offsets its retries. Its leases end within a second. */
    private List<StateEntry> entriesForDeletedGroup(String group, boolean withOffsets) {
        List<StateEntry> entries = new ArrayList<>(modes.entriesForDeletedGroup(group));
        if (withOffsets) {
            entries.addAll(topicFeature.entriesForDeleting(retries.of(group)));
        }
        return entries;
    }

    private boolean pullsRetries(String group) {
        ConsumerGroup members = consumers.find(group);
        return members.subscriptionOrNull(GroupName.retryTopic(group)) != null
                && members.consumeType() != ConsumeType.CONSUME_POP; // those pop whatever the mode
    }
}
