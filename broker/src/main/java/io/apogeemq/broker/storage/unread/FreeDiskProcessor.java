package io.apogeemq.broker.storage.unread;

import static io.apogeemq.common.access.Action.GET;
import static io.apogeemq.common.access.Action.UPDATE;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.broker.state.Confirmations;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.storage.unread.UnreadCensus.Holder;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.inspect.FreeDiskOrder;
import io.apogeemq.remoting.protocol.inspect.FreeDiskPlan;
import io.apogeemq.remoting.protocol.inspect.LogHolder;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

    /** The queues in which one order moves groups to the end, and the topics that it releases. */
    private final class Skips {
        final Map<String, Map<MessageQueue, Long>> targets = new TreeMap<>(); // by group
        final Map<String, TopicConfig> topics = new TreeMap<>();
        long last = MessageStore.NONE; // physical offset of the newest message that is given up

        Skips(FreeDiskOrder order) {
            waiters.forEach(
                    (topic, place) -> {
                        if (order.names(place.group(), topic.topicName())) {
                            add(topic, place);
                        }
                    });
        }

        private void add(TopicConfig topic, Place place) {
            long end = store.maxOffset(place.topic(), place.queueId());
            long newest = store.physicalOffset(place.topic(), place.queueId(), end - 1);
            last = Math.max(last, Math.min(newest, store.offsets().max()));
            if (place.group().equals(Waiters.NOBODY)) {
                topics.put(topic.topicName(), topic);
            } else {
                var queue =
                        new MessageQueue(
                                place.topic(),
                                core.host().identity().brokerName(),
                                place.queueId());
                targets.computeIfAbsent(place.group(), any -> new HashMap<>()).put(queue, end);
            }
        }
    }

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
        reply.succeedWith(plan(order, new Skips(order)));
    }

    void free(RemotingCommand request, Reply reply) throws IOException {
        FreeDiskOrder order = WireJson.read(request.bodyBytes(), FreeDiskOrder.class);
        reply.rights().note("topics", String.join(",", order.topics()));
        reply.rights().note("groups", String.join(",", order.groups()));
        Confirmations confirmations = core.state().confirmations();
        confirmations.requireReplicas();
        var skips = new Skips(order);
        FreeDiskPlan plan = plan(order, skips);
        skips.targets.forEach(
                (group, targets) -> core.offsets().resets().skipTo(group, targets, reply));
        List<StateEntry> entries = new ArrayList<>();
        skips.topics.forEach(
                (name, topic) -> entries.add(releases.releasing(name, waiters.ends(topic))));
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

    /** The files go up to the last message that is given up, or as far as the disk needs, unless another holder comes first. */
    private FreeDiskPlan plan(FreeDiskOrder order, Skips skips) throws IOException {
        long logStart = store.offsets().min();
        long newestFile = census.fileStart(store.offsets().max());
        long wanted = newestFile;
        if (!order.isEmpty()) {
            long last = Math.max(skips.last, logStart + store.retention().bytesOverLimit() - 1);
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
        List<String> work = new ArrayList<>();
        for (Map.Entry<String, Long> hold : store.retention().holds().immovable().entrySet()) {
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
                work,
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
