package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.topic.Attribute;
import io.apogeemq.common.topic.Deduplication;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.common.topic.TopicPair;
import io.apogeemq.common.topic.TopicType;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides what one declared topic becomes on each replica set. What could lose messages or their order is left as it is, with a note.
 *
 * <p>Threads: confined to its creator.
 */
final class TopicPlan {
    private final Declarations.Entry<TopicConfig> entry;
    private final Optional<Integer> replicaSets;
    private final String name;
    private final List<ReplicaSet> sets;
    private final List<TopicConfig> existing;
    private final ImportPlan plan;
    private final Function<ReplicaSet, Duration> reservedTimes;

    /** @param reservedTimes the fileReservedTime of a set once it has the declared settings */
    TopicPlan(
            Declarations.Topic topic,
            List<ReplicaSet> sets,
            ImportPlan plan,
            Function<ReplicaSet, Duration> reservedTimes) {
        this.entry = topic.entry();
        this.replicaSets = topic.replicaSets();
        this.name = entry.name();
        this.sets = sets;
        this.existing = sets.stream().flatMap(it -> it.topic(name).stream()).toList();
        this.plan = plan;
        this.reservedTimes = reservedTimes;
    }

    /** @param isUnused whether a topic has never had a message */
    void decide(Predicate<String> isUnused) {
        for (ReplicaSet set : sets) {
            if (TopicName.isSystem(name) || set.reservedTopics().contains(name)) {
                entry.place()
                        .mistake(
                                "topic '" + name + "' belongs to the brokers; choose another name");
                return;
            }
            if (set.plans().containsKey(name)) {
                boolean asksForChange =
                        existing.stream().anyMatch(it -> !entry.over(it).equals(it));
                note(
                        asksForChange,
                        advice(
                                "is left out while it grows or moves",
                                set.plans().get(name),
                                "--status"));
                return;
            }
        }
        Optional<String> problem = Placement.problemOfSpread(existing, entry::over);
        if (problem.isPresent() && replicaSets.orElse(1) < existing.size()) {
            plan.decline(problem.get() + ", or write 'replicaSets: " + existing.size() + "'");
            return;
        }
        List<TopicConfig> updated = new ArrayList<>();
        for (ReplicaSet set : sets) {
            set.topic(name)
                    .map(old -> changed(set, old))
                    .ifPresent(
                            it -> {
                                put(set, it);
                                updated.add(it);
                            });
        }
        place(updated, isUnused);
    }

    private void place(List<TopicConfig> updated, Predicate<String> isUnused) {
        boolean needsOneSet = Placement.needsOneSet(existing.isEmpty() ? fresh(1) : updated.get(0));
        int wanted = replicaSets.orElse(needsOneSet ? 1 : sets.size());
        if (existing.size() > wanted) {
            note(
                    replicaSets.isPresent(),
                    "topic '%s' stays on %d replica sets, and order and de-duplication hold only within each; write 'replicaSets: %2$d', or use a new topic"
                            .formatted(name, existing.size()));
            return;
        }
        List<String> free =
                sets.stream()
                        .filter(it -> it.isOpen() && it.topic(name).isEmpty())
                        .map(ReplicaSet::name)
                        .toList();
        List<String> added = Placement.choose(name, free, wanted - existing.size());
        TopicConfig fresh = fresh(added.size());
        if (added.isEmpty()) {
            if (existing.isEmpty()) {
                entry.place()
                        .mistake(
                                "no replica set takes new topics: all are drained, or closed by brokerPermission");
            }
        } else if (existing.isEmpty()
                || (updated.stream().allMatch(fresh::equals) && isUnused.test(name))) {
            // The second case completes a run that was interrupted.
            sets.stream().filter(it -> added.contains(it.name())).forEach(it -> put(it, fresh));
        } else {
            note(
                    replicaSets.isPresent(),
                    advice(
                            "is not on " + added,
                            "topicExpand",
                            "-b " + String.join(",", added) + (needsOneSet ? " --keepOrder" : "")));
        }
    }

    /** As the file creates it. A topic that was begun for another number of sets keeps its queues. */
    private TopicConfig fresh(int addedSets) {
        int queues =
                IntStream.rangeClosed(1, sets.size())
                        .map(Placement::queuesOnEach)
                        .filter(
                                count ->
                                        existing.stream()
                                                .anyMatch(it -> it.writeQueueNums() == count))
                        .findFirst()
                        .orElse(Placement.queuesOnEach(addedSets));
        return entry.over(TopicConfig.named(name).withQueueNums(queues, queues));
    }

    private TopicConfig changed(ReplicaSet set, TopicConfig old) {
        TopicConfig wanted = withQueues(set, old);
        Map<String, String> attributes = new HashMap<>(wanted.attributes());
        for (String key : shrinking(set, old, wanted)) {
            leave(
                    "keeps its "
                            + key
                            + ", because "
                            + attributes.get(key)
                            + " would drop what it holds",
                    "updateTopic",
                    "-b " + set.address() + " -a +" + key + "=" + attributes.get(key));
            attributes.compute(key, (same, value) -> old.attributes().get(key));
        }
        for (Attribute<?> attribute : TopicAttributes.SCHEMA.all()) {
            if (attribute.isFixed() && attribute.differs(old.attributes(), attributes)) {
                entry.placeOf(attribute.name())
                        .mistake(
                                attribute.name()
                                        + " was fixed when topic '"
                                        + name
                                        + "' was created; use a new topic");
            }
        }
        return wanted.withAttributes(attributes);
    }

    /** The file's settings, with more queues only where that is harmless. */
    private TopicConfig withQueues(ReplicaSet set, TopicConfig old) {
        TopicConfig declared = entry.over(old);
        int queues = declared.writeQueueNums();
        TopicConfig resized = declared.withQueueNums(Math.max(old.readQueueNums(), queues), queues);
        String keeps = "keeps its " + old.writeQueueNums() + " queues";
        if (queues < old.writeQueueNums()) {
            leave(
                    keeps + ", because fewer would hide messages",
                    "updateTopic",
                    "-b " + set.address() + " -w " + queues);
        } else if (queues > old.writeQueueNums()) {
            if (!Placement.needsOneSet(old)
                    && !Placement.needsOneSet(declared)
                    && !replicaSets.equals(Optional.of(1))) {
                return resized;
            }
            leave(
                    keeps + ", because more would send keys to other queues",
                    "topicExpand",
                    "-q " + queues + " --keepOrder");
        }
        return declared.withQueueNums(old.readQueueNums(), old.writeQueueNums());
    }

    /** The attributes whose new values would make the broker forget something. */
    private static List<String> shrinking(ReplicaSet set, TopicConfig old, TopicConfig wanted) {
        Map<String, Function<TopicConfig, Duration>> spans =
                Map.of(
                        Retention.ATTRIBUTE,
                        it -> Retention.of(it).orElse(set.fileReservedTime()),
                        Deduplication.WINDOW,
                        it ->
                                TopicAttributes.DEDUP_WINDOW
                                        .in(it.attributes())
                                        .orElse(Duration.ZERO),
                        TopicAttributes.CHANNEL_EXPIRATION.name(),
                        TopicPlan::channelLife);
        List<String> keys = new ArrayList<>();
        new TreeMap<>(spans)
                .forEach(
                        (key, span) -> {
                            if (span.apply(wanted).compareTo(span.apply(old)) < 0) {
                                keys.add(key);
                            }
                        });
        if (old.type() == TopicType.LITE && wanted.type() != TopicType.LITE) {
            keys.add(TopicAttributes.TYPE.name());
        }
        return keys;
    }

    private static Duration channelLife(TopicConfig topic) {
        return TopicAttributes.CHANNEL_EXPIRATION
                .in(topic.attributes())
                .filter(it -> it > 0)
                .map(Duration::ofMinutes)
                .orElse(ChronoUnit.FOREVER.getDuration());
    }

    private void put(ReplicaSet set, TopicConfig wanted) {
        Optional<TopicConfig> old = set.topic(name);
        Duration reserved = reservedTimes.apply(set);
        TopicPair.problem(old, wanted, reserved).ifPresent(entry.place()::mistake);
        if (Retention.isLongerThan(wanted, reserved)
                && !set.hasArchive()
                && !old.flatMap(Retention::of).equals(Retention.of(wanted))) {
            entry.placeOf(Retention.ATTRIBUTE)
                    .mistake(
                            "the retention is longer than the brokers' %d hours; set archiveLocation, or raise fileReservedTime"
                                    .formatted(reserved.toHours()));
        }
        plan.put(set.address(), wanted);
    }

    private void leave(String what, String command, String options) {
        plan.decline(advice(what, command, options));
    }

    /** @param isAskedFor false if the topic differs only from a default */
    private void note(boolean isAskedFor, String text) {
        if (isAskedFor) {
            plan.decline(text);
        } else {
            plan.note(text);
        }
    }

    private String advice(String what, String command, String options) {
        return "topic '%s' %s; use 'mqadmin %s -t %s %s'"
                .formatted(name, what, command, ShellQuoting.nested(name), options);
    }
}
