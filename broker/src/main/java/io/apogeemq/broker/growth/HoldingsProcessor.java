package io.apogeemq.broker.growth;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.GroupFeature;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.topic.TopicFeature;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.remoting.protocol.growth.GroupOffsets;
import io.apogeemq.remoting.protocol.growth.PendingWork;
import io.apogeemq.remoting.protocol.growth.PendingWorkRequestHeader;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/**
 * Tells what this broker holds, and takes settings from another one: its queues (GET_PENDING_WORK, 30072),
 * and what its features have declared (GET_SETTINGS, PUT_SETTINGS and GET_UNFINISHED_WORK, 30073 to 30075).
 *
 * <p>Threads: admin.
 */
final class HoldingsProcessor {
    private static final int TOPICS_PER_ANSWER = 500;
    private static final int OFFSETS_PER_ANSWER = 100_000;
    private static final int FINISHED_RANGES_PER_ANSWER = 50_000; // 3 MB

    private final MessageReads store;
    private final TopicFeature topics;
    private final GroupFeature groups;
    private final Progress progress;
    private final Core core;
    private final GrowthPlans plans;

    HoldingsProcessor(Core core, GrowthPlans plans) {
        this.core = core;
        this.store = core.host().store();
        this.topics = core.topics();
        this.groups = core.groups();
        this.progress = core.progress();
        this.plans = plans;
    }

    void putSettings(RemotingCommand request, Reply reply) {
        List<Runnable> changes = new ArrayList<>();
        for (Setting setting : Setting.listOf(request.bodyBytes())) {
            var setter =
                    core.state()
                            .holdings()
                            .setter(setting.kind())
                            .orElseThrow(() -> unknown(setting));
            changes.add(() -> setter.accept(setting, reply));
        }
        core.state().confirmations().requireReplicas();
        changes.forEach(Runnable::run);
        core.state().confirmations().answer(reply);
    }

    private static RequestRefused unknown(Setting setting) {
        return RequestRefused.invalid(
                "this broker does not know the "
                        + setting.name()
                        + ": check the name, or upgrade it");
    }

    void unfinished(RemotingCommand request, Reply reply) {
        String topic = request.fields().stringOr("topic", "");
        boolean exists = topic.isEmpty() || topics.configs().find(topic).isPresent();
        List<Work> work =
                exists ? core.state().holdings().unfinished(plans.scope(topic)) : List.of();
        reply.succeedWith(out -> out.beginObject().objects("work", work).endObject());
    }

    void queues(RemotingCommand request, Reply reply) {
        var asked = request.fields().as(PendingWorkRequestHeader.class);
        List<TopicWork> found = new ArrayList<>();
        String continueAfter = "";
        long size = 0;
        for (TopicConfig topic : wanted(asked)) {
            if (found.size() == TOPICS_PER_ANSWER || size > OFFSETS_PER_ANSWER) {
                continueAfter = found.get(found.size() - 1).topic();
                break;
            }
            // A topic is closed while it moves, but its retries are not.
            boolean mayMove = !topic.isReadable() || TopicName.isRetry(topic.topicName());
            TopicWork work = describe(topic, mayMove && !asked.topic().isEmpty());
            found.add(work);
            size += work.ends().size() * (2L + work.groups().size());
        }
        long sends = core.stats().counters().sentTotal();
        reply.succeedWith(new PendingWork(sends, 0, 0, found, continueAfter));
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

    private TopicWork describe(TopicConfig config, boolean isMoving) {
        String topic = config.topicName();
        SortedSet<String> names = progress.readersOf(topic);
        List<GroupOffsets> sharing = new ArrayList<>();
        List<String> broadcasting = new ArrayList<>();
        int rangesLeft = isMoving ? FINISHED_RANGES_PER_ANSWER : 0;
        // Nothing waits for broadcasting clients, but their offsets move with a topic.
        List<String> ofClients = core.offsets().committed().clientGroupsOf(topic);
        ofClients.stream()
                .map(ClientGroup::parentOf)
                .distinct()
                .filter(it -> !names.contains(it))
                .forEach(broadcasting::add);
        if (isMoving) {
            names.addAll(ofClients);
        }
        for (String group : names) {
            if (groups.consumers().find(group).isBroadcasting()) {
                broadcasting.add(group);
            } else {
                List<Long> offsets = progress.firstOpen(group, config);
                List<CopyRange> finished =
                        IntStream.range(0, offsets.size())
                                .mapToObj(progress.of(group, topic)::finished)
                                .flatMap(List::stream)
                                .limit(rangesLeft)
                                .toList();
                rangesLeft -= finished.size();
                sharing.add(new GroupOffsets(group, offsets, finished));
            }
        }
        return new TopicWork(
                config,
                byQueue(config, id -> store.countFrom(topic, id)),
                byQueue(config, id -> store.nextOffset(topic, id)),
                sharing,
                broadcasting,
                names.stream()
                        .filter(group -> groups.configs().isReadForbidden(group, topic))
                        .toList(),
                core.state().holdings().owner(topic, names));
    }

    private static List<Long> byQueue(TopicConfig topic, IntToLongFunction offset) {
        return IntStream.range(0, topic.maxQueueNums()).mapToLong(offset).boxed().toList();
    }
}
