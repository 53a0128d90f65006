package io.apogeemq.broker.storage;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_TOPIC_DELETION;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.topic.TopicCheck;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.access.Permission;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Guards the unconsumed messages of queues that are removed from a topic, or deleted with it.
 *
 * <p>Threads: admin.
 */
final class QueueRemovals implements TopicCheck {
    private final Core core;
    private final MessageStore store;

    QueueRemovals(Core core) {
        this.core = core;
        this.store = core.host().store();
        core.topics().check(this);
        core.holds().work(this::leftInRemovedQueues);
        core.host()
                .serve(
                        PREVIEW_TOPIC_DELETION,
                        this::previewDeletion,
                        Permission.topic(Action.DELETE).reading(),
                        ADMIN,
                        MASTER);
    }

    @Override
    public void requireHarmless(TopicConfig present, TopicConfig wanted) {
        String topic = present.topicName();
        int kept =
                wanted.readQueueNums() < present.readQueueNums()
                        ? wanted.readQueueNums()
                        : wanted.maxQueueNums();
        if (kept < present.maxQueueNums()) {
            new UnconsumedCount(core, present)
                    .requireNone(
                            "fewer queues of topic '%s' would hide",
                            it -> it.topic().equals(topic) && it.queueId() >= kept ? end(it) : 0);
        }
    }

    private void previewDeletion(RemotingCommand request, Reply reply) {
        String topic = request.fields().as(TopicHeader.class).topic();
        core.topics()
                .light()
                .find(topic)
                .or(() -> core.topics().configs().find(topic))
                .filter(it -> !core.topics().system().contains(topic))
                .ifPresent(this::requireFinished);
        reply.succeed();
    }

    /** What waits comes first, so that a message that is delivered meanwhile is counted in its queue. */
    private void requireFinished(TopicConfig config) {
        String topic = config.topicName();
        var scope = new Holdings.Scope(topic, Long.MAX_VALUE);
        List<Work> unfinished = core.state().holdings().unfinished(scope);
        new UnconsumedCount(core, config)
                .requireNone("the deletion of topic '%s' would drop", this::end);
        for (Work work : unfinished) {
            if (isLostByDeletion(work)) {
                String words =
                        work.words().isEmpty()
                                ? "%d messages wait in '%s'".formatted(work.count(), work.topic())
                                : work.words();
                throw UnconsumedCount.refusal(
                        "topic '%s' is not finished: %s".formatted(topic, words));
            }
        }
    }

    /** Dead letters stay. Locks, and the light queues that a move would lose, are no messages. */
    private static boolean isLostByDeletion(Work work) {
        return switch (work.fate()) {
            case AWAITED, CARRIED -> true;
            case LOST -> !work.topic().isEmpty();
            case IN_HAND, LEFT -> false;
        };
    }

    /** A move copies only the queues that a topic has, and no group would empty the others for a drain. */
    private Stream<Work> leftInRemovedQueues(Holdings.Scope scope) {
        var topics = core.topics().configs();
        Map<String, Integer> stored = store.queueCounts();
        return (scope.isAll() ? stored.keySet().stream().sorted() : Stream.of(scope.topic()))
                .filter(it -> !core.topics().system().contains(it))
                .flatMap(it -> topics.find(it).stream())
                .map(it -> left(it, stored, scope.isAll() ? Work.Fate.AWAITED : Work.Fate.LOST));
    }

    /** A group that began after the removal has no offset there, and is owed nothing. */
    private Work left(TopicConfig config, Map<String, Integer> stored, Work.Fate fate) {
        String topic = config.topicName();
        long count = 0;
        for (int id = config.maxQueueNums(); id < stored.getOrDefault(topic, 0); id++) {
            int queueId = id;
            long firstOpen =
                    core.progress().readersOf(topic).stream()
                            .map(group -> core.progress().of(group, topic))
                            .filter(reader -> !reader.isSummed())
                            .map(reader -> reader.standing(queueId))
                            .filter(QueueStanding::hasOffset)
                            .mapToLong(QueueStanding::firstOpen)
                            .min()
                            .orElse(0);
            count +=
                    Math.max(
                            0,
                            store.nextOffset(topic, id)
                                    - Math.max(firstOpen, store.minOffset(topic, id)));
        }
        String words =
                "%d unconsumed messages in removed queues of '%s' (updateTopic -r %d makes them readable%s)"
                        .formatted(
                                count,
                                topic,
                                stored.get(topic),
                                fate == Work.Fate.AWAITED
                                        ? ", and --ignoreTopic gives them up"
                                        : "");
        return new Work(fate, count, words, topic, "", List.of(), List.of());
    }

    private long end(Place place) {
        return store.nextOffset(place.topic(), place.queueId());
    }
}
