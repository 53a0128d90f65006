package io.apogeemq.broker.subscription;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.redelivery.Orphans;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.subscription.AsideTable.Page;
import io.apogeemq.broker.subscription.Stretches.Stretch;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.inspect.SetAside;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.QueueRead;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what becomes of the messages that were set aside. A note ends behind its copy in the log, so a crash
 * can only repeat a message.
 *
 * <p>Threads: {@link #settle} on one at a time, which may wait for the disk; the rest on any.
 */
final class Settler {

    private static final int MESSAGES_PER_TURN = 20_000;

    /** Above this, the oldest pages of the group with the most become dead letters. */
    private static final int CROWDED_PAGES = AsideTable.MAX_PAGES * 3 / 4;

    /** Longer tags are left out of reports, which stay in memory. */
    private static final int MAX_TAG_CHARS = 128;

    private enum Outcome {
        ENDED,
        WANTED,
        UNWANTED,
        /** It can't be read or copied now. */
        STUCK
    }

    /** All that decides who takes a message. Owners and topics that were given up matter only for retries. */
    private record Audience(
            Set<Interest> readers,
            Set<Interest> interests,
            Set<Interest> owners,
            Set<String> givenUp) {}

    /** Nobody takes a message of the page. It stays, and is read again when its audience changes. */
    private record Unwanted(Page page, Audience audience, List<String> tags) {}

    private final Core core;
    private final MessageStore store;
    private final AsideTable table;
    private final Disputes disputes;
    private final AsideCopies copies;
    private final WaitTimes waitTimes;
    private final Map<AsideTable.Key, Unwanted> unwanted = new ConcurrentHashMap<>();
    private volatile boolean isRefused; // whether the log took nothing in the last turn
    private int resumeAt; // index of a page, so that each gets its turn

    Settler(
            Core core,
            AsideTable table,
            Disputes disputes,
            AsideCopies copies,
            WaitTimes waitTimes) {
        this.core = core;
        this.store = core.host().store();
        this.table = table;
        this.disputes = disputes;
        this.copies = copies;
        this.waitTimes = waitTimes;
    }

    boolean isUnwanted(Page page) {
        Unwanted known = unwanted.get(page.key());
        return known != null && known.page.equals(page);
    }

    /** What no member wants any more. Pulled retries still count as lag. */
    Stream<SetAside> unwanted() {
        return unwanted.values().stream()
                .filter(it -> !it.page.pile().isOfRetries())
                .map(
                        it ->
                                new SetAside(
                                        it.page.pile().group(),
                                        it.page.pile().topic(),
                                        it.page.count(),
                                        it.tags));
    }

    boolean isRefused() {
        return isRefused;
    }

    void settle() {
        unwanted.values()
                .removeIf(
                        it ->
                                !table.find(it.page.pile(), it.page.first())
                                        .equals(Optional.of(it.page)));
        List<Page> pages = List.copyOf(table.pages());
        String crowding = pages.size() > CROWDED_PAGES ? groupWithMost(pages) : "";
        Map<Pile, Visit> visits = new HashMap<>();
        int read = 0;
        int start = resumeAt < pages.size() ? resumeAt : 0;
        for (resumeAt = start; resumeAt < pages.size() && read < MESSAGES_PER_TURN; resumeAt++) {
            Page page = pages.get(resumeAt);
            boolean makesRoom =
                    page.pile().group().equals(crowding) && table.pages().size() > CROWDED_PAGES;
            read += visits.computeIfAbsent(page.pile(), Visit::new).settle(page, makesRoom);
        }
        isRefused = visits.values().stream().anyMatch(it -> it.wasRefused);
    }

    private static String groupWithMost(List<Page> pages) {
        Map<String, Long> counts =
                pages.stream()
                        .collect(
                                Collectors.groupingBy(
                                        it -> it.pile().group(), Collectors.counting()));
        return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    /** One pile in one turn. */
    private final class Visit {

        private final Pile pile;
        private final Dispute dispute; // null if there is none
        private final Set<Interest> readers;
        private final Set<Interest> interests; // also of readers that may be back at once
        private final long committed; // read before the stretches, which then tell of all below it
        private final List<Stretch> stretches;
        private final Audience audience;
        private final boolean isLeftToPops; // pulled retries, of a group that only pops now
        private final long now = core.host().clock().nanoTime();
        private final Set<String> tags = new HashSet<>(); // of the page that it reads
        private boolean mayBeDue = true; // until a message is too young
        private boolean wasRefused;

        Visit(Pile pile) {
            this.dispute = disputes.findOrNull(pile.group(), pile.storedTopic());
            this.pile = pile;
            this.readers = disputes.connected(pile.group(), pile.topic());
            this.interests = new HashSet<>(dispute == null ? Set.of() : dispute.interests());
            interests.addAll(readers);
            ConsumerGroup group = core.groups().consumers().find(pile.group());
            this.isLeftToPops =
                    pile.isOfRetries()
                            && readers.isEmpty()
                            && group.members().stream()
                                    .anyMatch(
                                            it ->
                                                    group.hasMember(
                                                            it.connection(),
                                                            ConsumeType.CONSUME_POP));
            this.committed =
                    core.offsets()
                            .committed()
                            .committed(pile.group(), pile.storedTopic(), pile.queueId());
            this.stretches = dispute == null ? List.of() : dispute.stretches.in(pile.queueId());
            this.audience =
                    pile.isOfRetries() && dispute != null
                            ? new Audience(
                                    readers,
                                    interests,
                                    stretches.stream()
                                            .map(Stretch::interest)
                                            .collect(Collectors.toSet()),
                                    dispute.givenUp(now, waitTimes.ofRetry()))
                            : new Audience(readers, interests, Set.of(), Set.of());
        }

        /** Returns how many messages it has read. */
        int settle(Page page, boolean makesRoom) {
            if (wasRefused || !core.state().journal().isFinal(page.recordedBelow())) {
                return 0;
            }
            Unwanted known =
                    unwanted.computeIfPresent(
                            page.key(),
                            (any, it) ->
                                    it.audience.equals(audience) || readers.isEmpty() ? it : null);
            boolean mayDeliver =
                    isLeftToPops
                            || (known == null
                                    && (readers.size() == 1
                                            || (pile.isOfRetries() && !readers.isEmpty())));
            if (!makesRoom && !mayDeliver && !isDue(page.first())) {
                return 0;
            }
            List<Long> ended = new ArrayList<>();
            int read = 0;
            int notWanted = 0;
            tags.clear();
            try {
                for (long offset : page.offsets()) {
                    boolean isLastChance = makesRoom || isDue(offset);
                    Outcome outcome =
                            isLastChance || mayDeliver
                                    ? settle(offset, isLastChance)
                                    : Outcome.STUCK;
                    if (outcome == Outcome.STUCK) {
                        break;
                    }
                    read++;
                    notWanted += outcome == Outcome.UNWANTED ? 1 : 0;
                    if (outcome == Outcome.ENDED) {
                        ended.add(offset);
                    }
                }
                core.state().journal().change(() -> table.marking(pile, ended, false));
            } catch (RequestRefused logTakesNothing) {
                wasRefused = true;
            }
            if (notWanted == page.count()) {
                unwanted.put(page.key(), new Unwanted(page, audience, List.copyOf(tags)));
            }
            return read;
        }

        /** Whether retention is about to take the message. */
        private boolean isDue(long offset) {
            if (!mayBeDue) {
                return false;
            }
            String topic = pile.storedTopic();
            mayBeDue =
                    offset < store.minOffset(topic, pile.queueId())
                            || waitTimes.isDue(
                                    topic,
                                    store.ageMillis(topic, pile.queueId(), offset),
                                    store.physicalOffset(topic, pile.queueId(), offset));
            return mayBeDue;
        }

        private Outcome settle(long offset, boolean isLastChance) {
            QueueRead read =
                    store.queues()
                            .read(
                                    ReadRequest.one(pile.storedTopic(), pile.queueId(), offset),
                                    true);
            if (!(read instanceof ReadResult.Found found)) {
                return read instanceof QueueRead.Later ? Outcome.STUCK : Outcome.ENDED;
            }
            try (found) {
                return settle(offset, SourceRecord.of(found.slices().get(0)), isLastChance);
            }
        }

        private Outcome settle(long offset, SourceRecord message, boolean isLastChance) {
            if (pile.isOfRetries()
                    && message.reconsumeTimes() > 0
                    && Orphans.contains(
                            store,
                            pile.storedTopic(),
                            message::property,
                            message.physicalOffset())) {
                return Outcome.ENDED;
            }
            if (isLeftToPops) {
                return stored(copies.retry(pile, message)); // pops take over what is unread there
            }
            String origin = pile.originOf(message);
            List<Interest> takers = takersOf(origin, message);
            if (Collections.disjoint(takers, readers)) {
                String tag = message.property(PropertyKeys.TAGS);
                if (!tag.isEmpty()
                        && tag.length() <= MAX_TAG_CHARS
                        && tags.size() < SetAside.MAX_TAGS) {
                    tags.add(tag);
                }
                return isLastChance ? end(offset, message, !takers.isEmpty()) : Outcome.UNWANTED;
            }
            Optional<Stretch> owner =
                    stretches.stream().filter(it -> takers.contains(it.interest())).findAny();
            if (owner.isPresent() && isGiven(owner.get(), offset, origin, message)) {
                if (offset < owner.get().done()) {
                    return Outcome.ENDED;
                } else if (!isLastChance) {
                    return Outcome.WANTED; // it reads the message where it is
                }
            }
            if (pile.kind() == Pile.Kind.OVERDUE) {
                // The next owner of the queue reads what is not committed.
                boolean isMissed = interests.size() == 1 && (committed < 0 || offset < committed);
                return isMissed || isLastChance
                        ? stored(copies.giveUp(pile, message))
                        : Outcome.WANTED;
            }
            if (takers.containsAll(readers) || (pile.isOfRetries() && owner.isPresent())) {
                return stored(copies.retry(pile, message));
            }
            // A copy would reach a member that sets it aside again.
            return isLastChance ? stored(copies.giveUp(pile, message)) : Outcome.UNWANTED;
        }

        private List<Interest> takersOf(String origin, SourceRecord message) {
            return pile.isOfRetries()
                    ? Interest.takersOfRetry(
                            interests,
                            origin,
                            message,
                            topic ->
                                    dispute != null
                                            && dispute.awaits(topic, now, waitTimes.ofRetry()))
                    : interests.stream().filter(it -> it.wants(origin, message)).toList();
        }

        /** Whether the reader of a stretch gets the message when it comes to it. */
        private boolean isGiven(Stretch stretch, long offset, String origin, SourceRecord message) {
            Interest reader = stretch.interest();
            return stretch.from() <= offset
                    && (reader.wants(origin, message)
                            || (reader.topics().contains(origin)
                                    && offset >= dispute.stretches.wholeFrom(pile.queueId())));
        }

        /** Of a message that no connected member takes. */
        private Outcome end(long offset, SourceRecord message, boolean isExpectedBack) {
            boolean isUnjudged =
                    readers.isEmpty() && !unwanted.containsKey(AsideTable.Key.of(pile, offset));
            if (isExpectedBack || isUnjudged || pile.isOfRetries()) {
                return stored(copies.giveUp(pile, message));
            }
            copies.skip(pile);
            return Outcome.ENDED;
        }

        private Outcome stored(boolean isStored) {
            wasRefused |= !isStored;
            return isStored ? Outcome.ENDED : Outcome.STUCK;
        }
    }
}
