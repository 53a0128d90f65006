package io.apogeemq.broker.lite;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.light.LightQueueState;
import java.util.Comparator;
import java.util.List;

/**
 * Handles LIST_LITE_TOPICS (30150).
 *
 * <p>Threads: the admin executor.
 */
final class ChannelList implements RequestProcessor {
    private static final List<Action> TO_SEE = List.of(Action.SUB, Action.GET);

    static final Permission PERMISSION =
            Permission.using(
                    "Sub or Get on the topic, and on the group if one is named",
                    (request, rights) -> {
                        rights.requireTopic(request.fields().stringOr("topic", ""), TO_SEE);
                        String group = request.fields().stringOr("group", "");
                        if (!group.isEmpty()) {
                            rights.requireGroup(group, TO_SEE);
                        }
                    });

    private final LiteGroups groups;
    private final TopicConfigs topics;
    private final MessageStore store;

    ChannelList(Core core, LiteGroups groups) {
        this.groups = groups;
        this.topics = core.topics().configs();
        this.store = core.host().store();
    }

    @Override
    public void process(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(ListLiteTopicsHeader.class);
        if (asked.limit() < 1 || asked.limit() > ListLiteTopicsHeader.MAX_LIMIT) {
            throw RequestRefused.invalid(
                    "limit '"
                            + asked.limit()
                            + "' is not between 1 and "
                            + ListLiteTopicsHeader.MAX_LIMIT);
        }
        String topic = asked.topic();
        topics.require(topic, "topic[%s] not exist");
        List<LiteGroup> readers =
                groups.of(topic).stream()
                        .filter(
                                it ->
                                        asked.group().isEmpty()
                                                ? reply.rights().mayJoin(it.group())
                                                : it.group().equals(asked.group()))
                        .sorted(Comparator.comparing(LiteGroup::group))
                        .toList();
        List<LightQueueState> found =
                store.lightQueues()
                        .list(
                                LightQueueName.ofChannel(topic, asked.prefix()),
                                asked.after().isEmpty()
                                        ? ""
                                        : LightQueueName.ofChannel(topic, asked.after()),
                                asked.limit() + 1);
        reply.succeedWith(
                new LiteTopicPage(
                        store.lightQueues().count(topic),
                        found.stream()
                                .limit(asked.limit())
                                .map(it -> channel(it, readers))
                                .toList(),
                        found.size() <= asked.limit()));
    }

    private LiteTopicPage.Channel channel(LightQueueState queue, List<LiteGroup> readers) {
        String name = LightQueueName.channelIn(queue.name());
        long min = store.minOffset(queue.name(), 0);
        return new LiteTopicPage.Channel(
                name,
                min,
                queue.maxOffset(),
                queue.lastSendMillis(),
                readers.stream()
                        .flatMap(it -> it.readerOf(name, min, queue.maxOffset()).stream())
                        .toList());
    }
}
