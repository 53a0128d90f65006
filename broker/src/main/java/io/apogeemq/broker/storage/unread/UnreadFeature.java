package io.apogeemq.broker.storage.unread;

import static io.apogeemq.broker.feature.Roles.MASTER;
import static io.apogeemq.broker.feature.RunsOn.ADMIN;
import static io.apogeemq.remoting.code.RequestCode.FREE_DISK;
import static io.apogeemq.remoting.code.RequestCode.PREVIEW_FREE_DISK;

import io.apogeemq.broker.archive.ArchiveFeature;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.flow.DiskRefusals;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.inspect.LogHolder;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.store.retention.UnreadHold;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets unread messages hold their log files, and refuses sends instead of deleting them. */
public final class UnreadFeature {

    private static final Logger log = LoggerFactory.getLogger(UnreadFeature.class);
    private static final Lasting<ReleaseTable> RELEASES = new Lasting<>();
    private static final Duration RECORD_INTERVAL = Duration.ofSeconds(1);

    private final Core core;
    private final ReleaseTable releases;
    private final Waiters waiters;
    private final UnreadCensus census;
    private final DiskRefusals refusals;

    public UnreadFeature(Core core, ArchiveFeature archive, DiskRefusals refusals) {
        FeatureHost host = core.host();
        this.core = core;
        this.refusals = refusals;
        releases = RELEASES.in(host, () -> core.state().journal().open(new ReleaseTable()));
        waiters = new Waiters(core, releases, archive::isArchived);

        census = new UnreadCensus(host.store(), waiters);
        core.holds(releases.name())
                .deletedWithTopic(releases::entriesForDeleted)
                .forgetsTopic(any -> host.store().retention().holds().endPause())
                .deletedWithGroup((group, withOffsets) -> releasesOf(group));
        host.onStart(() -> host.store().retention().unread().freeBelow(releases::freeBelow));
        Optional<FreeDiskProcessor> processor = host.onMaster(this::lead);
        Optional<RequestProcessor> free = processor.map(it -> it::free);
        Optional<RequestProcessor> preview = processor.map(it -> it::preview);
        host.serve(FREE_DISK, free, FreeDiskProcessor.TO_FREE, ADMIN, MASTER);
        host.serve(PREVIEW_FREE_DISK, preview, FreeDiskProcessor.TO_PREVIEW, ADMIN, MASTER);
    }

    private FreeDiskProcessor lead() {
        FeatureHost host = core.host();
        UnreadHold hold = host.store().retention().unread();
        var rule = new ShortageRule(core, waiters, census, refusals);
        host.onStart(() -> hold.ask(rule));
        host.onStart(rule::countAgain);
        host.onStop("unread messages", hold::askNobody);
        host.every(RECORD_INTERVAL, "broadcast-topics", this::recordBroadcasters, host.admin());
        return new FreeDiskProcessor(core, waiters, census, releases, rule::countAgain);
    }

    /** The oldest unread message, if its group is behind by a log file or more. May wait for the disk. */
    public Optional<LogHolder> oldestHolder() {
        long newestFile = census.fileStart(core.host().store().offsets().max());
        return !core.host().isMaster() || core.host().store().offsets().min() >= newestFile
                ? Optional.empty()
                : census.count().holders().stream()
                        .findFirst()
                        .filter(it -> it.oldest() < newestFile)
                        .map(census::describe);
    }

    /** The topics that take no messages because they add the most unread bytes. */
    public List<String> refusedTopics() {
        return refusals.topics().stream().sorted().toList();
    }

    /** A broadcasting group has no offsets here, so only this tells its topics from those that wait for a group. */
    private void recordBroadcasters() {
        Map<String, String> byTopic = new TreeMap<>();
        for (ConsumerGroup group : core.groups().consumers().all()) {
            if (group.isBroadcasting() && waiters.broadcasts(group.name())) {
                group.subscriptions().keySet().forEach(it -> byTopic.put(it, group.name()));
            }
        }
        byTopic.keySet().removeIf(it -> waiters.broadcasts(releases.of(it).broadcaster()));
        if (byTopic.isEmpty()) {
            return;
        }
        try {
            core.state().journal().change(() -> waiters.broadcasting(byTopic));
        } catch (RequestRefused e) {
            log.debug(
                    "the next run records the topics of broadcasting groups why={}",
                    e.getMessage());
        }
    }

    /** Without its offsets, the topics of a deleted group would look as if nobody had read them. */
    private List<StateEntry> releasesOf(String group) {
        LightTopics light = core.topics().light();
        Stream<String> read =
                waiters.waits(group) ? core.progress().topicsOf(group).stream() : Stream.empty();
        return waiters.releasing(
                Stream.concat(read, releases.topicsBroadcastTo(group))
                        .map(it -> light.isLight(it) ? light.parentOf(it) : it)
                        .filter(it -> !TopicName.isRetry(it)));
    }
}
