package io.apogeemq.broker.copyjob.redrive;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.REDRIVE_DEAD_LETTERS;

import io.apogeemq.broker.copier.CopyEngine;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.pop.TopicMark;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.stream.Stream;

/** Sends dead letters again. */
public final class RedriveFeature {
    /** @param engine of a master */
    public RedriveFeature(
            Core core, Optional<CopyEngine> engine, RedriveTargets targets, LetterTable letters) {
        FeatureHost host = core.host();
        core.holds(TopicName.DEAD_LETTER_PREFIX, TopicName.REDRIVE)
                .work(scope -> deadLetters(core, letters, scope));
        var processor = engine.map(it -> build(core, it, targets, letters));
        host.serve(
                REDRIVE_DEAD_LETTERS,
                processor.map(it -> it::redrive),
                RedriveProcessor.PERMISSION,
                ADMIN,
                MASTER);
    }

    /** Those of all topics of a group share a queue, so they can't go with one topic. */
    private static Stream<Work> deadLetters(Core core, LetterTable letters, Holdings.Scope scope) {
        TopicConfigs topics = core.topics().configs();
        List<Work> work = new ArrayList<>();
        long unmoved = 0;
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
                            core.progress().unread("", stored),
                            List.copyOf(needs));
            long own = all.count() - letters.of(group).count(LetterState.MOVED);
            unmoved += own;
            if (scope.isAll()) {
                work.add(all);
            } else if (needs.contains(scope.topic())) {
                String words =
                        "%d dead letters of group '%s', which dlqRedrive still reaches"
                                .formatted(own, group);
                work.add(Work.of(Work.Fate.LEFT, own, words));
            }
        }
        if (scope.isAll()) { // a target of an earlier release does not say what it has copied
            String words =
                    "the originals of %d dead letters: stop it before a dlqRedrive, which would send them twice";
            work.add(Work.of(Work.Fate.LEFT, unmoved, words.formatted(unmoved)));
        }
        return work.stream();
    }

    private static RedriveProcessor build(
            Core core, CopyEngine engine, RedriveTargets targets, LetterTable letters) {
        FeatureHost host = core.host();
        var redrives = new Redrives(engine, host.store(), targets, host.identity().storeHost());
        if (redrives.hasInherited()) {
            host.every(Duration.ofSeconds(1), "redrive", redrives::adoptInherited, host.admin());
        }
        var earlier = new EarlierRedrives(core, redrives.all().values(), letters);
        if (!earlier.areDone()) {
            host.every(Duration.ofSeconds(1), "redriven-letters", earlier::markOn, host.admin());
        }
        return new RedriveProcessor(
                redrives,
                host.store(),
                core.acks().withinClientPatience(),
                core.groups().configs());
    }
}
