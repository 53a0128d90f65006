package io.apogeemq.broker.broadcast;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.common.access.Action.SUB;
import static io.apogeemq.remoting.code.RequestCode.JOIN_BROADCAST;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.history.Note;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.FirstOffsets;
import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.BroadcastStarts;
import io.apogeemq.remoting.server.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a {@link ClientGroup} for each gRPC client of a broadcasting group. Requests name the parent, so its rights and
 * settings count. The group begins at the time of the client's start, however late this master hears of the client.
 *
 * <p>Threads: safe for any thread.
 */
public final class BroadcastFeature {
    /** In place of a time. */
    public static final long NO_START = Long.MIN_VALUE;

    private static final Logger log = LoggerFactory.getLogger(BroadcastFeature.class);
    private static final Lasting<StartTable> STARTS = new Lasting<>();
    private static final String GROUP = "consumerGroup";

    /** Of one group. An application that keeps crashing leaves one at each start. */
    private static final int MAX_CLIENTS = 4096;

    private static final long MAX_SILENT_NANOS = Duration.ofMinutes(10).toNanos();
    private static final Duration CLEANING_INTERVAL = Duration.ofSeconds(10);

    /** A request that seems to have travelled longer comes from a wrong clock. */
    private static final long MAX_TRAVEL_MILLIS = 30_000;

    private final Core core;
    private final FeatureHost host;
    private final GroupConfigs groups;
    private final ConsumerOffsets offsets;
    private final StateJournal journal;
    private final StartTable starts;
    private final Map<String, Long> seenNanos = new ConcurrentHashMap<>(); // anew in each term
    private final LongAdder dropped = new LongAdder();
    private final LogThrottle drops;

    public BroadcastFeature(Core core) {
        this.core = core;
        host = core.host();
        groups = core.groups().configs();
        offsets = core.offsets().committed();
        journal = core.state().journal();
        starts = STARTS.in(host, () -> journal.open(new StartTable(journal)));
        drops = new LogThrottle(Duration.ofMinutes(1), host.clock());
        core.holds(StartTable.NAME)
                .deletedWithGroup(
                        (group, withOffsets) ->
                                removals(it -> ClientGroup.parentOf(it).equals(group)));
        host.serve(JOIN_BROADCAST, this::join, Permission.group(GROUP, SUB), ADMIN, MASTER);
        if (host.isMaster()) {
            host.every(CLEANING_INTERVAL, "broadcast-clients", this::clean, host.admin());
        }
    }

    /** The group in which a request works: the one that it names, or that of its client. Hot. */
    public String groupOf(HeaderFields request, String field, Reply reply) {
        String named = request.requireString(field);
        if (ClientGroup.is(named)) {
            throw RequestRefused.invalid(GroupName.problem(named).orElseThrow());
        }
        if (!request.has(BroadcastStarts.CLIENT)
                || !ClientGroup.isWantedBy(groups.findOrNull(named))) {
            return named;
        }
        String clientId = request.requireString(BroadcastStarts.CLIENT);
        String own = ClientGroup.name(named, reply.rights().user(), clientId);
        seenNanos.replace(own, host.clock().nanoTime());
        return own;
    }

    /** The same for a pop or a notification, which may be the first that this master hears of its client. Hot. */
    public String readerOf(HeaderFields pop, Reply reply) {
        String group = groupOf(pop, GROUP, reply);
        if (ClientGroup.is(group)) {
            long age = pop.longOr(BroadcastStarts.AGE, 0);
            add(group, new HashMap<>(Map.of(pop.requireString("topic"), age)), pop, reply);
        }
        return group;
    }

    private void join(RemotingCommand request, Reply reply) {
        String group = groupOf(request.fields(), GROUP, reply);
        boolean isOn = ClientGroup.is(group);
        boolean isNew = false;
        if (isOn && request.fields().booleanOr(BroadcastStarts.LEAVES, false)) {
            journal.change(() -> removals(group::equals));
        } else if (isOn) {
            var ages =
                    new HashMap<>(
                            WireJson.read(request.bodyBytes(), BroadcastStarts.class).millis());
            ages.keySet().removeIf(it -> !reply.rights().mayUse(it, Rights.SUB) || !isPlain(it));
            isNew = add(group, ages, request.fields(), reply);
            starts.of(group).forEach((topic, since) -> begin(group, topic, since));
        }
        Map<String, Long> known = new HashMap<>(starts.of(group));
        long now = host.store().now();
        known.replaceAll((topic, since) -> now - since);
        byte[] body = new BroadcastStarts(known).toJson();
        Runnable answer = () -> reply.succeed(null, body);
        if (isNew) { // the gateway may fail together with this master, and then only a slave knows
            journal.tick();
            core.state().confirmations().confirm().whenComplete((done, failure) -> answer.run());
        } else {
            answer.run();
        }
    }

    private static boolean isPlain(String topic) {
        return TopicName.problem(topic).isEmpty()
                && !TopicName.isRetry(topic)
                && !LightQueueName.isLight(topic);
    }

    /** Returns whether a topic is new to the group. */
    private boolean add(String group, Map<String, Long> ages, HeaderFields request, Reply reply) {
        Set<String> known = starts.of(group).keySet();
        ages.keySet().removeIf(known::contains);
        if (ages.isEmpty()) {
            return false;
        }
        String parent = ClientGroup.parentOf(group);
        if (!ages.keySet().stream().allMatch(BroadcastFeature::isPlain)) {
            throw RequestRefused.invalid(
                    "group '"
                            + parent
                            + "' broadcasts, so it can't read this topic: use another group");
        }
        String prefix = ClientGroup.MARK + parent + ClientGroup.MARK;
        if (known.isEmpty()
                && starts.groups().stream().filter(it -> it.startsWith(prefix)).count()
                        >= MAX_CLIENTS) {
            throw RequestRefused.busy(
                    "group '%s' has had %d clients in the last ten minutes, which is the limit: stop those that keep restarting, or use more groups"
                            .formatted(parent, MAX_CLIENTS));
        }
        groups.charges().broadcasting(group, known.size() + ages.size(), reply);
        long now = host.clock().millis();
        long travel = now - request.longOr(BroadcastStarts.MEASURED, now);
        long measured = host.store().now() - Math.max(0, Math.min(travel, MAX_TRAVEL_MILLIS));
        ages.replaceAll((topic, age) -> measured - Math.max(0, Math.min(age, measured)));
        seenNanos.put(group, host.clock().nanoTime());
        starts.add(group, ages);
        return true;
    }

    /** Offsets outlast a move, and a master with another clock. The time does not. */
    private void begin(String group, String topic, long since) {
        int queues =
                core.topics()
                        .configs()
                        .find(topic)
                        .filter(TopicConfig::isReadable)
                        .map(TopicConfig::readQueueNums)
                        .orElse(0);
        for (int id = 0; id < queues; id++) {
            if (offsets.committed(group, topic, id) == ConsumerOffsets.NO_OFFSET) {
                offsets.commit(group, topic, id, FirstOffsets.at(host.store(), topic, id, since));
            }
        }
    }

    /** The store time from which a client's group reads a topic; {@link #NO_START} if it has ended. */
    public long startOf(String group, String topic) {
        boolean isOn = ClientGroup.isWantedBy(groups.findOrNull(ClientGroup.parentOf(group)));
        return isOn ? starts.of(group).getOrDefault(topic, NO_START) : NO_START;
    }

    /** Whether a client's group exists. */
    public boolean has(String group) {
        return starts.groups().contains(group);
    }

    /** Puts a drop into the history of its message. */
    public void noteDrop(String group, SourceRecord message) {
        String topic = message.topic();
        if (startOf(group, topic) == NO_START) {
            return; // the client has left, or does not read that topic
        }
        long offset = message.queueOffset();
        core.notes()
                .add(
                        Note.Kind.DROPPED_FOR_CLIENT,
                        group,
                        topic,
                        message.queueId(),
                        offset,
                        offset + 1);
    }

    /** A client has no dead letters, so it never gets this message again. */
    public void drop(String group, String topic, String messageId) {
        dropped.increment();
        long suppressed = drops.pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.warn(
                    "a client of a broadcasting group has failed on a message for the last time, and goes on without it: see its log group={} topic={} msgId={} suppressed={}",
                    ClientGroup.parentOf(group),
                    topic,
                    messageId,
                    suppressed);
        }
    }

    public int clients() {
        return starts.groups().size();
    }

    /** Messages that were dropped in this term. */
    public long dropped() {
        return dropped.sum();
    }

    private void clean() {
        long now = host.clock().nanoTime();
        Predicate<String> hasEnded =
                it ->
                        now - seenNanos.computeIfAbsent(it, any -> now) > MAX_SILENT_NANOS
                                || !ClientGroup.isWantedBy(
                                        groups.findOrNull(ClientGroup.parentOf(it)));
        try {
            journal.change(() -> removals(hasEnded));
        } catch (RequestRefused e) {
            log.debug("the next run removes the broadcasting clients why={}", e.getMessage());
        }
        seenNanos.keySet().removeIf(it -> !has(it) && !offsets.hasGroup(it));
    }

    /** Leases end within a second after that. A move can bring offsets of a client that has no row here. */
    private List<StateEntry> removals(Predicate<String> hasEnded) {
        Set<String> all = offsets.clientGroups();
        all.addAll(starts.groups());
        List<StateEntry> entries = new ArrayList<>();
        for (String group : all) {
            if (hasEnded.test(group)) {
                entries.add(StateEntry.removal(StartTable.NAME, group));
                entries.add(OffsetRow.removalOfGroup(group));
            }
        }
        return entries;
    }
}
