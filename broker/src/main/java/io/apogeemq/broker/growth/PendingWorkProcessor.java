package io.apogeemq.broker.growth;

import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.stats.BrokerStats;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.PendingWork;
import io.apogeemq.remoting.protocol.growth.PendingWorkRequestHeader;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Handles GET_PENDING_WORK (30072): what a broker holds that somebody has yet to read.
 *
 * <p>Threads: admin.
 */
final class PendingWorkProcessor implements RequestProcessor {
    private static final int TOPICS_PER_ANSWER = 500;
    private static final int OFFSETS_PER_ANSWER = 100_000;

    private final MessageReads store;
    private final TopicFeature topics;
    private final GroupFeature groups;
    private final ConsumerOffsets offsets;
    private final BrokerStats stats;
    private final DelayedCount delayed;

    PendingWorkProcessor(
            MessageReads store,
            TopicFeature topics,
            GroupFeature groups,
            ConsumerOffsets offsets,
            BrokerStats stats,
            DelayedCount delayed) {
        this.store = store;
        this.topics = topics;
        this.groups = groups;
        this.offsets = offsets;
        this.stats = stats;
        this.delayed = delayed;
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        var asked = PendingWorkRequestHeader.read(request.fields());
        // Before the ends of the queues, so that a message that is delivered meanwhile counts
        // there.
        long waiting =
                asked.timersFrom() < 0 ? 0 : delayed.count(asked.topic(), asked.timersFrom());
        List<TopicWork> found = new ArrayList<>();
        String continueAfter = "";
        long size = 0;
        for (TopicConfig topic : wanted(asked)) {
            if (found.size() == TOPICS_PER_ANSWER || size > OFFSETS_PER_ANSWER) {
                continueAfter = found.get(found.size() - 1).topic();
                break;
            }
            TopicWork work = describe(topic);
            found.add(work);
            size += work.ends().size() * (2L + work.groups().size());
        }
        var answer =
                new PendingWork(
                        stats.sentTotal(), waiting, delayed.timersFrom(), found, continueAfter);
        reply.succeedWith(answer);
    }

    private List<TopicConfig> wanted(PendingWorkRequestHeader asked) {
        return (asked.topic().isEmpty()
                        ? topics.configs().table().topics().values().stream()
                        : topics.configs().find(asked.topic()).stream())
                .filter(it -> it.topicName().compareTo(asked.after()) > 0)
                .filter(it -> !topics.system().contains(it.topicName()))
                .sorted(Comparator.comparing(TopicConfig::topicName))
                .toList();
    }

    private TopicWork describe(TopicConfig config) {
        String topic = config.topicName();
        SortedSet<String> names = offsets.groupsOf(topic);
        names.addAll(groups.consumers().groupsSubscribedTo(topic));
        List<GroupOffsets> sharing = new ArrayList<>();
        List<String> broadcasting = new ArrayList<>();
        for (String group : names) {
            if (groups.consumers().find(group).isBroadcasting()) {
                broadcasting.add(group);
            } else {
                sharing.add(
                        new GroupOffsets(
                                group, byQueue(config, id -> offsets.committed(group, topic, id))));
            }
        }
        return new TopicWork(
                config,
                byQueue(config, id -> store.minOffset(topic, id)),
                byQueue(config, id -> store.nextOffset(topic, id)),
                sharing,
                broadcasting,
                names.stream().filter(group -> groups.locks().isLocked(group, topic)).toList(),
                names.stream()
                        .filter(group -> groups.configs().isReadForbidden(group, topic))
                        .toList());
    }

    private static List<Long> byQueue(TopicConfig topic, IntToLongFunction offset) {
        return IntStream.range(0, Math.max(topic.readQueueNums(), topic.writeQueueNums()))
                .mapToLong(offset)
                .boxed()
                .toList();
    }
}
