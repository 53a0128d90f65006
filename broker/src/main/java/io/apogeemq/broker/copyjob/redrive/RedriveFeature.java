package io.apogeemq.broker.copyjob.redrive;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.REDRIVE_DEAD_LETTERS;

import io.apogeemq.broker.ack.AckPolicy;
import io.apogeemq.broker.copyjob.run.CopyEngine;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;

/** Sends dead letters again. */
public final class RedriveFeature {
    /** @param engine of a master */
    public RedriveFeature(Core core, Optional<CopyEngine> engine, RedriveTargets targets) {
        FeatureHost host = core.host();
        core.holds(TopicName.DEAD_LETTER_PREFIX, TopicName.REDRIVE)
                .work(scope -> deadLetters(core, scope));
        var processor = engine.map(it -> build(host, it, targets, core.acks()));
        host.serve(
                REDRIVE_DEAD_LETTERS,
                processor.map(it -> it::redrive),
                RedriveProcessor.PERMISSION,
                ADMIN,
                MASTER);
    }

    /** Those of all topics of a group share a queue, so they can't go with one topic. */
    private static Stream<Work> deadLetters(Core core, Holdings.Scope scope) {
        TopicConfigs topics = core.topics().configs();
        List<Work> work = new ArrayList<>();
        for (TopicConfig stored : topics.table().topics().values()) {
            if (!TopicName.isDeadLetter(stored.topicName())) {
                continue;
            }
            String group = GroupName.ofRetryOrDeadLetterTopic(stored.topicName()).orElseThrow();
            // A redrive writes to topics of its own broker.
            SortedSet<String> needs = core.offsets().committed().topicsOf(group);
            needs.add(GroupName.retryTopic(group));
            needs.removeIf(it -> topics.find(it).isEmpty() || TopicMark.isPopRetryTopic(group, it));
            needs.removeIf(core.topics().system()::contains); // it writes to none of these
            var all =
                    Work.carried(
                            stored.topicName(),
                            group,
                            core.offsets().unread("", stored, core.host().store()),
                            List.copyOf(needs));
            if (scope.isAll()) {
                work.add(all);
            } else if (needs.contains(scope.topic())) {
                String words =
                        "%d dead letters of group '%s', which dlqRedrive still reaches"
                                .formatted(all.count(), group);
                work.add(Work.of(Work.Fate.LEFT, all.count(), words));
            }
        }
        if (scope.isAll()) {
            long count = work.stream().mapToLong(Work::count).sum();
            String words =
                    "the originals of %d dead letters: stop it before a dlqRedrive, which would send them twice";
            work.add(Work.of(Work.Fate.LEFT, count, words.formatted(count)));
        }
        return work.stream();
    }

    private static RedriveProcessor build(
            FeatureHost host, CopyEngine engine, RedriveTargets targets, AckPolicy acks) {
        var redrives = new Redrives(engine, host.store(), targets, host.identity().storeHost());
        if (redrives.hasInherited()) {
            host.every(Duration.ofSeconds(1), "redrive", redrives::adoptInherited, host.admin());
        }
        return new RedriveProcessor(redrives, host.store(), acks.withinClientPatience());
    }
}
