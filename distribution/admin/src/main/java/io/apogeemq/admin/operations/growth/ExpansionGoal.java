package io.apogeemq.admin.operations.growth;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.growth.QueueChange.Queues;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The queues that a topic is to have. Works out the plan of an {@link Expansion}, or refuses it.
 *
 * @param named the brokers that change; empty: those that have the topic
 * @param queues on each of them; empty: as many as now
 */
public record ExpansionGoal(
        String topic, SortedSet<String> named, OptionalInt queues, boolean keepsOrder) {
    public static final String COMMAND = "topicExpand";

    /**
     * Changes nothing.
     *
     * @param model the broker whose settings of the topic new brokers take; empty: one that is written to
     */
    public GrowthPlan plan(Brokers brokers, Optional<String> model) {
        SortedMap<String, TopicWork> placement = brokers.placement(topic);
        String first = model.orElseGet(() -> firstWritable(placement));
        Set<String> taking = new LinkedHashSet<>(List.of(first));
        taking.addAll(placement.keySet());
        taking.addAll(named);
        brokers.requireAbleToRecord(taking);

        SortedMap<String, Queues> present = new TreeMap<>();
        for (String broker : taking) {
            if (brokers.plan(broker, topic).isPresent()) {
                throw refused("broker '" + broker + "' has another plan for it");
            }
            brokers.findTopic(broker, topic)
                    .ifPresent(work -> present.put(broker, Queues.of(work.config())));
        }
        Queues usual = Queues.of(brokers.topic(first, topic).config());
        SortedMap<String, QueueChange> changes = changes(brokers, present, usual);
        if (keepsOrder) {
            requireOrderKept(brokers, present, changes);
        }

        GrowthPlan plan =
                GrowthPlan.of(
                        COMMAND,
                        topic,
                        brokers.admin().connections().clock().millis(),
                        List.copyOf(taking));
        for (Map.Entry<String, QueueChange> change : changes.entrySet()) {
            plan =
                    plan.withNote(
                            Expansion.CHANGE + change.getKey(),
                            RecordedPlan.note(change.getValue().numbers()));
        }
        return plan.withNote(Expansion.KEEPS_ORDER, Boolean.toString(keepsOrder));
    }

    private static String firstWritable(SortedMap<String, TopicWork> placement) {
        return placement.keySet().stream()
                .filter(broker -> placement.get(broker).config().isWritable())
                .findFirst()
                .orElse(placement.firstKey());
    }

    private SortedMap<String, QueueChange> changes(
            Brokers brokers, SortedMap<String, Queues> present, Queues usual) {
        SortedSet<String> changing = new TreeSet<>(named);
        if (named.isEmpty()) {
            present.keySet().stream()
                    .filter(broker -> brokers.unfitness(broker).isEmpty())
                    .forEach(changing::add);
        }
        SortedMap<String, QueueChange> changes = new TreeMap<>();
        for (String broker : changing) {
            int count = queues.orElse(present.getOrDefault(broker, usual).write());
            Queues before = present.getOrDefault(broker, new Queues(count, count, 0));
            if (count < before.write()) {
                throw refused(
                        "it has %d queues on broker '%s', more than %d"
                                .formatted(before.write(), broker, count));
            }
            int perm = named.isEmpty() ? before.perm() : before.perm() | usual.perm();
            var after = new Queues(Math.max(count, before.read()), count, perm);
            if (!after.equals(before)) {
                brokers.requireFit(broker);
                changes.put(broker, new QueueChange(before, after));
            }
        }
        return changes;
    }

    /** A key goes to queue {@code hash % size} of the writable queues, sorted by broker name and id. */
    private void requireOrderKept(
            Brokers brokers,
            SortedMap<String, Queues> present,
            SortedMap<String, QueueChange> changes) {
        if (changes.isEmpty()) {
            return;
        }
        for (Map.Entry<String, Queues> placed : present.entrySet()) {
            Queues now = placed.getValue();
            if (now.read() != now.write()
                    || (now.perm() & QueuePermission.READ_WRITE) != QueuePermission.READ_WRITE
                    || brokers.unfitness(placed.getKey()).isPresent()) {
                throw refused(
                        "--keepOrder needs all of its queues readable and writable, which those on broker '%s' are not"
                                .formatted(placed.getKey()));
            }
        }
        String last = present.lastKey();
        if (changes.size() > 1 || changes.firstKey().compareTo(last) < 0) {
            throw refused(
                    "with --keepOrder only one broker may get queues: '%s', or a new one whose name sorts after it; name it with -b"
                            .formatted(last));
        }
        Optional<String> obstacle =
                brokers.topic(last, topic).config().type().whyOrderEndsAtBroker();
        if (obstacle.isPresent() && !present.keySet().equals(changes.keySet())) {
            throw refused("--keepOrder works only within one broker, since " + obstacle.get());
        }
        int old = present.values().stream().mapToInt(Queues::write).sum();
        QueueChange change = changes.get(changes.firstKey());
        int kept = change.before().writable();
        if ((change.after().write() - kept) % old != 0) {
            throw refused(
                    "with --keepOrder its new number of queues must be a multiple of its %d: use -q %d, -q %d and so on"
                            .formatted(old, kept + old, kept + 2 * old));
        }
    }

    private CommandFailed refused(String why) {
        return new CommandFailed("topic '" + topic + "' can't be expanded: " + why);
    }
}
