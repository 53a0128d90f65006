package io.apogeemq.broker.lookup;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.pop.LeaseState;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.redelivery.Namespaces;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.retry.deadletter.LetterTable;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.protocol.query.MessageState.Kind;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The state of a message in each group in which it has failed. A group that pulls leaves a parked copy for each
 * retry. One that pops keeps a lease until the retry is due, and leaves a copy then.
 */
final class GroupFailures {
    private static final int MAX_GROUPS = 100;

    private final MessageStore store;
    private final Progress progress;
    private final RetryRules rules;
    private final Copies copies;
    private final DelayFeature delays;
    private final PopFeature pops;
    private final LetterTable letters;

    GroupFailures(
            Core core, Copies copies, DelayFeature delays, PopFeature pops, LetterTable letters) {
        this.store = core.host().store();
        this.progress = core.progress();
        this.rules = core.groups().retries();
        this.copies = copies;
        this.delays = delays;
        this.pops = pops;
        this.letters = letters;
    }

    /** By name, for the groups that the user may see. A retry or dead letter has only the state of its own group. */
    List<MessageState> of(Stored message, Rights rights) {
        Optional<String> owner = ownerOf(message);
        String origin = originOf(message);
        // These topics are shared by all groups, so they are searched once.
        List<Stored> shared =
                Stream.of(TopicName.SCHEDULE, TopicName.TIMER_WHEEL, origin)
                        .flatMap(topic -> copies.later(message, topic))
                        .toList();
        SortedSet<String> groups = new TreeSet<>();
        owner.ifPresentOrElse(
                groups::add,
                () -> {
                    groups.addAll(progress.readersOf(origin));
                    shared.forEach(it -> ownerOf(it).ifPresent(groups::add));
                });
        return groups.stream()
                .flatMap(group -> visibleState(group, message, origin, shared, rights).stream())
                .limit(MAX_GROUPS)
                .toList();
    }

    /** Whoever may read only the dead letters of a group learns nothing about its retries. */
    private Optional<MessageState> visibleState(
            String group, Stored message, String origin, List<Stored> shared, Rights rights) {
        if (rights.mayRead(GroupName.retryTopic(group))) {
            return stateOf(group, newest(group, message, origin, shared));
        }
        return TopicName.isDeadLetter(message.topic()) ? stateOf(group, message) : Optional.empty();
    }

    private Stored newest(String group, Stored message, String origin, List<Stored> shared) {
        return ofGroup(group, origin, shared, topic -> copies.later(message, topic))
                .filter(it -> !copies.isOrphan(it))
                .max(Copies.LOG_ORDER)
                .orElse(message);
    }

    /** The retries, dead letters and redriven copies of a group: among the shared records, and in its own topics. */
    static Stream<Stored> ofGroup(
            String group,
            String origin,
            List<Stored> shared,
            Function<String, Stream<Stored>> search) {
        String deadLetters = GroupName.deadLetterTopic(group);
        Stream<Stored> inOwnTopics =
                Stream.of(
                                GroupName.retryTopic(group),
                                GroupName.popRetryTopic(group, origin),
                                GroupName.popRetryTopicV2(group, origin),
                                deadLetters)
                        .flatMap(search);
        return Stream.concat(shared.stream(), inOwnTopics)
                .filter(it -> ownerOf(it).or(() -> redrivenFor(it)).equals(Optional.of(group)))
                .filter(it -> isFrom(origin, group, it));
    }

    /** A consumer that sends its retry itself names the topic without its namespace. */
    private static boolean isFrom(String origin, String group, Stored copy) {
        String named = copy.properties().getOr(PropertyKeys.RETRY_TOPIC, origin);
        return Namespaces.inThatOf(group, named).equals(Namespaces.inThatOf(group, origin));
    }

    /** The topic that the message was sent to. */
    static String originOf(Stored copy) {
        return ownerOf(copy).isEmpty()
                ? copy.addressedTopic()
                : copy.poppedTopic().orElse(copy.property(PropertyKeys.RETRY_TOPIC));
    }

    /** The group of a retry or a dead letter. */
    static Optional<String> ownerOf(Stored copy) {
        int suffix = copy.poppedTopic().map(it -> it.length() + 1).orElse(0);
        String topic = copy.addressedTopic();
        int plus = topic.indexOf('+');
        return GroupName.ofRetryOrDeadLetterTopic(
                topic.substring(0, plus < 0 ? topic.length() - suffix : plus));
    }

    static Optional<String> redrivenFor(Stored copy) {
        return GroupName.ofRetryOrDeadLetterTopic(copy.property(PropertyKeys.REDRIVEN_FROM));
    }

    /** Empty if the message has neither failed nor been set aside in the group. */
    private Optional<MessageState> stateOf(String group, Stored copy) {
        if (TopicName.isDeadLetter(copy.topic())) {
            return Optional.of(state(ofLetter(copy), group, copy));
        }
        if (copy.isParked() && copies.isDropped(copy)) {
            return Optional.of(state(Kind.DROPPED, group, copy));
        }
        if (copy.isParked()) {
            long due =
                    SourceRecord.read(store, copy.physicalOffset(), delays::dueMillis).orElse(0L);
            return Optional.of(
                    retry(group, copy, copy.reconsumeTimes(), due, rules.limitOf(group)));
        }
        if (progress.isAside(group, copy.topic(), copy.queueId(), copy.queueOffset())) {
            return Optional.of(state(Kind.SET_ASIDE, group, copy));
        }
        boolean isRedriven = redrivenFor(copy).equals(Optional.of(group));
        boolean isAgain = isRedriven || TopicName.isRetry(copy.topic());
        Optional<LeaseState> lease =
                pops.lease(group, copy.topic(), copy.queueId(), copy.queueOffset());
        Reader reader = progress.of(group, copy.topic());
        boolean isDone =
                lease.map(LeaseState::hasEnded)
                        .orElse(
                                !reader.isSummed()
                                        && reader.standing(copy.queueId()).committed()
                                                > copy.queueOffset());
        if (isDone) {
            return isAgain ? Optional.of(state(Kind.CONSUMED, group, copy)) : Optional.empty();
        }
        int failures = copy.reconsumeTimes() + lease.map(LeaseState::attempts).orElse(0);
        int ofBroker =
                Math.max(
                        rules.configuredLimitOf(group),
                        lease.map(LeaseState::minRetries).orElse(0));
        int limit =
                lease.isPresent() || copy.poppedTopic().isPresent()
                        ? rules.limitOfPopped(group, ofBroker)
                        : rules.limitOf(group);
        long putOffUntil = lease.map(LeaseState::putOffUntil).orElse(0L);
        if (putOffUntil > 0) {
            return Optional.of(
                    failures < ofBroker
                            ? retry(group, copy, failures + 1, putOffUntil, limit)
                            : new MessageState(
                                    Kind.OUT_OF_RETRIES,
                                    group,
                                    putOffUntil,
                                    0,
                                    ofBroker,
                                    copy.offsetId()));
        }
        if (isRedriven && failures == 0) {
            return Optional.of(state(Kind.REDRIVEN, group, copy));
        }
        return isAgain || failures > copy.reconsumeTimes()
                ? Optional.of(retry(group, copy, failures, 0, limit))
                : Optional.empty();
    }

    private Kind ofLetter(Stored letter) {
        if (letter.queueId() != 0) {
            return Kind.DEAD_LETTER; // only the first queue has states
        }
        return switch (letters.states(letter.topic()).at(letter.queueOffset())) {
            case OPEN -> Kind.DEAD_LETTER;
            case DISMISSED -> Kind.DEAD_LETTER_DISMISSED;
            case REDRIVEN -> Kind.DEAD_LETTER_REDRIVEN;
            case MOVED -> Kind.DEAD_LETTER_MOVED;
        };
    }

    /** A retry beyond the limit shows that its consumer has a higher one. */
    private static MessageState retry(String group, Stored copy, int number, long due, int limit) {
        return new MessageState(
                Kind.RETRY,
                group,
                due,
                Math.max(1, number),
                number <= limit ? limit : 0,
                copy.offsetId());
    }

    private static MessageState state(Kind kind, String group, Stored copy) {
        return new MessageState(kind, group, 0, 0, 0, copy.offsetId());
    }
}
