package io.apogeemq.broker.storage.unread;

import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.UPDATE;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.storage.unread.UnreadCensus.Holder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.inspect.FreeDiskOrder;
import io.apogeemq.remoting.protocol.inspect.FreeDiskPlan;
import io.apogeemq.remoting.protocol.inspect.LogHolder;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.retention.LogHolds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * FREE_DISK (30090) gives up the unread messages of some topics or groups, and has the files deleted that only they held.
 * PREVIEW_FREE_DISK (30091) gives the same answer, and changes nothing.
 *
 * <p>Threads: the admin executor; a change is answered when it is confirmed.
 */
final class FreeDiskProcessor {

    static final Permission TO_PREVIEW = Permission.cluster(GET);
    static final Permission TO_FREE = Permission.cluster(UPDATE);

    private static final Logger log = LoggerFactory.getLogger(FreeDiskProcessor.class);

    private final Core core;
    private final MessageStore store;
    private final Waiters waiters;
    private final UnreadCensus census;
    private final ReleaseTable releases;
    private final Runnable afterChange;

    FreeDiskProcessor(
            Core core,
            Waiters waiters,
            UnreadCensus census,
            ReleaseTable releases,
            Runnable afterChange) {
        this.core = core;
        this.store = core.host().store();
        this.waiters = waiters;
        this.census = census;
        this.releases = releases;
        this.afterChange = afterChange;
    }

    void preview(RemotingCommand request, Reply reply) throws IOException {
        FreeDiskOrder order = WireJson.read(request.bodyBytes(), FreeDiskOrder.class);
        reply.succeedWith(plan(order, placesOf(order)));
    }

    void free(RemotingCommand request, Reply reply) throws IOException {
        FreeDiskOrder order = WireJson.read(request.bodyBytes(), FreeDiskOrder.class);
        reply.rights().note("topics", String.join(",", order.topics()));
        reply.rights().note("groups", String.join(",", order.groups()));
        Confirmations confirmations = core.state().confirmations();
        confirmations.requireReplicas();
        List<Place> places = placesOf(order);
        FreeDiskPlan plan = plan(order, places);
        String set = core.host().identity().brokerName();
        Map<String, Map<MessageQueue, Long>> ends = new TreeMap<>(); // by group
        for (Place place : places) {
            ends.computeIfAbsent(place.group(), any -> new HashMap<>())
                    .put(new MessageQueue(place.topic(), set, place.queueId()), end(place));
        }
        Set<MessageQueue> unclaimed = ends.getOrDefault(Waiters.NOBODY, Map.of()).keySet();
        ends.remove(Waiters.NOBODY);
        ends.forEach((group, targets) -> core.offsets().resets().skipTo(group, targets, reply));
        List<StateEntry> entries =
                new ArrayList<>(waiters.releasing(unclaimed.stream().map(MessageQueue::topic)));
        if (plan.freedBytes() > 0) {
            entries.add(releases.freeing(plan.logStart() + plan.freedBytes()));
        }
        core.state().journal().change(() -> entries);
        log.warn(
                "an administrator gives up unread messages topics={} groups={} messages={} freedBytes={} peer={}",
                order.topics(),
                order.groups(),
                plan.messages(),
                plan.freedBytes(),
                reply.connection().remoteAddress());
        afterChange.run();
        Confirmations.answer(confirmations.confirm(), reply, plan.toJson());
    }

    private List<Place> placesOf(FreeDiskOrder order) {
        List<Place> named = new ArrayList<>();
        waiters.forEach(
                (topic, place) -> {
                    if (order.names(place.group(), topic.topicName())) {
                        named.add(place);
                    }
                });
        return named;
    }

    private long end(Place place) {
        return store.maxOffset(place.topic(), place.queueId());
    }

    /** The files go up to the last message that is given up, or as far as the disk needs, unless another holder comes first. */
    private FreeDiskPlan plan(FreeDiskOrder order, List<Place> places) throws IOException {
        long logStart = store.offsets().min();
        long newestFile = census.fileStart(store.offsets().max());
        long wanted = newestFile;
        if (!order.isEmpty()) {
            long last = logStart + store.retention().bytesOverLimit() - 1;
            for (Place place : places) {
                long newest = store.physicalOffset(place.topic(), place.queueId(), end(place) - 1);
                last = Math.max(last, Math.min(newest, newestFile));
            }
            wanted = last < logStart ? logStart : Math.min(newestFile, census.fileEnd(last));
        }
        List<Holder> named = new ArrayList<>();
        List<Holder> others = new ArrayList<>();
        for (Holder holder : census.count().holders()) {
            if (order.names(holder.group(), holder.topic())) {
                named.add(holder);
            } else if (holder.oldest() < wanted) {
                others.add(holder);
            }
        }
        long below = others.isEmpty() ? wanted : census.fileStart(others.get(0).oldest());
        LogHolds holds = store.retention().holds();
        Set<String> work = new TreeSet<>(holds.blockers());
        for (Map.Entry<String, Long> hold : holds.immovable().entrySet()) {
            if (hold.getValue() < wanted) {
                work.add(hold.getKey());
                below = Math.min(below, census.fileStart(hold.getValue()));
            }
        }
        return new FreeDiskPlan(
                order.topics().stream()
                        .filter(it -> core.topics().configs().find(it).isPresent())
                        .toList(),
                order.groups().stream().filter(this::exists).toList(),
                named.stream().mapToLong(Holder::messages).sum(),
                rows(named),
                named.size(),
                rows(others),
                others.size(),
                List.copyOf(work),
                logStart,
                order.isEmpty() ? 0 : Math.max(0, below - logStart));
    }

    private boolean exists(String group) {
        return core.groups().configs().findOrNull(group) != null
                || core.offsets().committed().hasGroup(group);
    }

    private List<LogHolder> rows(List<Holder> holders) {
        return holders.stream().limit(FreeDiskPlan.MAX_ROWS).map(census::describe).toList();
    }
}
