package io.apogeemq.broker.storage.unread;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.counters.Inflow;
import io.apogeemq.broker.flow.DiskRefusals;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.storage.unread.UnreadCensus.Count;
import io.apogeemq.broker.storage.unread.UnreadCensus.Holder;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.LogHolders;
import io.apogeemq.store.retention.DiskUsage;
import io.apogeemq.store.retention.RetentionConfig;
import io.apogeemq.store.retention.UnreadHold;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the store of a master which files are unread, and the senders what the store's disk can't take.
 *
 * <p>Threads: confined to {@code retention}, but for {@link #countAgain}.
 */
final class ShortageRule implements UnreadHold.Readers {

    private static final Logger log = LoggerFactory.getLogger(ShortageRule.class);
    private static final String TASK = "unread-messages";
    private static final int NAMES_SHOWN = 3;
    private static final int MAX_CLIENTS = 1000;

    /** A count is used for so many times as long as it took, so that millions of light queues don't occupy a core. */
    private static final int REST_FACTOR = 10;

    private final Core core;
    private final MessageStore store;
    private final Clock clock;
    private final Waiters waiters;
    private final UnreadCensus census;
    private final DiskRefusals refusals;
    private final FloodWatch floods = new FloodWatch();
    private Count count = new Count(List.of(), 0);
    private Map<String, FloodWatch.Traffic> traffic = Map.of(); // of the same moment
    private long recountNanos;
    private volatile boolean isStale = true;

    ShortageRule(Core core, Waiters waiters, UnreadCensus census, DiskRefusals refusals) {
        this.core = core;
        this.store = core.host().store();
        this.clock = core.host().clock();
        this.waiters = waiters;
        this.census = census;
        this.refusals = refusals;
    }

    void countAgain() {
        isStale = true;
        store.retention().requestCheck();
    }

    @Override
    public UnreadHold.Unread look() {
        try {
            UnreadHold.Unread found = find();
            store.failingTasks().succeeded(TASK);
            return found;
        } catch (UncheckedIOException e) {
            // Expired files must still go, and a full disk must refuse.
            store.failingTasks().failed(TASK, e);
            return UnreadHold.Unread.UNKNOWN;
        }
    }

    private UnreadHold.Unread find() {
        long began = clock.nanoTime();
        if (isStale || began - recountNanos >= 0) {
            isStale = false;
            count = census.count();
            traffic = traffic();
            recountNanos = began + (clock.nanoTime() - began) * REST_FACTOR;
        }
        List<Holder> oldest = ofOldestFile();
        ConsumerGroups consumers = core.groups().consumers();
        Set<String> clientIds =
                oldest.stream()
                        .flatMap(it -> consumers.find(it.group()).clientIds().stream())
                        .limit(MAX_CLIENTS)
                        .collect(Collectors.toSet());
        return new UnreadHold.Unread(count.unreadFrom(), new LogHolders(names(oldest), clientIds));
    }

    /** The newest file stays anyway. */
    private List<Holder> ofOldestFile() {
        long below =
                Math.min(
                        census.fileEnd(count.unreadFrom()),
                        census.fileStart(store.offsets().max()));
        return count.holders().stream().takeWhile(it -> it.oldest() < below).toList();
    }

    private String names(List<Holder> holders) {
        if (holders.isEmpty()) {
            return "";
        }
        String shown =
                holders.stream()
                        .limit(NAMES_SHOWN)
                        .map(it -> census.describe(it).name())
                        .collect(Collectors.joining(" and "));
        String more =
                holders.size() > NAMES_SHOWN
                        ? " and " + (holders.size() - NAMES_SHOWN) + " more"
                        : "";
        return shown + more + " on " + core.host().identity().brokerName();
    }

    @Override
    public void onCheck(Optional<UnreadHold.Shortage> found) {
        Set<String> before = refusals.topics();
        if (found.isEmpty()) {
            floods.end();
            refusals.end();
        } else {
            refuse(found.get());
        }
        Set<String> now = refusals.topics();
        if (!before.containsAll(now)) {
            log.warn(
                    "the disk is short of space, so the topics that add the most unread bytes are refused topics={} heldBy={}",
                    new TreeSet<>(now),
                    found.orElseThrow().holders().names());
        } else if (!now.equals(before)) {
            log.info("refused topics are accepted again stillRefused={}", now.size());
        }
    }

    private void refuse(UnreadHold.Shortage shortage) {
        DiskUsage disk = shortage.disk();
        String why =
                "the disk of '%s' is %s full, above diskSpaceCleanForciblyRatio, and this topic adds the most unread bytes: "
                                .formatted(disk.path(), disk.percentText())
                        + RetentionConfig.REMEDY
                        + shortage.holders().cause();
        Set<String> held = ofOldestFile().stream().map(Holder::topic).collect(Collectors.toSet());
        refusals.begin(floods.judge(traffic, shortage), why, shortage.holders().clientIds(), held);
    }

    /** Without the topics to which consumers give messages back: refusing those would stop their groups. */
    private Map<String, FloodWatch.Traffic> traffic() {
        Map<String, Long> unread = new HashMap<>();
        count.holders().forEach(it -> unread.merge(it.topic(), it.messages(), Math::max));
        Map<String, FloodWatch.Traffic> all = new HashMap<>();
        for (Map.Entry<String, Inflow> each : core.stats().counters().inflows().entrySet()) {
            String name = each.getKey();
            TopicConfig topic = core.topics().configs().find(name).orElse(null);
            if (topic != null
                    && TopicName.isSendable(name)
                    && GroupName.ofRetryOrDeadLetterTopic(name).isEmpty()) {
                Inflow sent = each.getValue();
                long left = unread.getOrDefault(name, 0L);
                long passed = waiters.ends(topic).stream().mapToLong(it -> it).sum() - left;
                all.put(name, new FloodWatch.Traffic(sent.messages(), sent.bytes(), passed, left));
            }
        }
        return all;
    }
}
