package io.apogeemq.broker.lookup;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.delay.DelayFeature;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.group.RetryRules;
import io.apogeemq.broker.history.DeliveryNotes;
import io.apogeemq.broker.history.Gap;
import io.apogeemq.broker.history.Note;
import io.apogeemq.broker.offset.OpenMessages;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.pop.LeaseState;
import io.apogeemq.broker.pop.PopFeature;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.group.ClientGroup;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.TagHash;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.Rights;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.query.MessageEvent;
import io.apogeemq.remoting.protocol.query.MessageEvent.Kind;
import io.apogeemq.remoting.protocol.query.MessageState;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.commitlog.LightQueues;
import io.apogeemq.store.read.EntryFilter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * GET_MESSAGE_HISTORY (30142): all that has happened to a message on this broker. Its copies tell the delays, retries
 * and dead letters, and the notes tell the deliveries. All records of a message have the same history.
 *
 * <pre>
 * a group without a note of a fetch
 *   a note may be missing       unknown
 *   it has passed the message   left behind
 *   else                        not fetched
 * </pre>
 */
final class MessageHistories {

    private static final int MAX_GROUPS = 1000;
    private static final int MAX_EVENTS = 4000;

    /** These states have no record that would tell when they began. */
    private static final Set<Kind> STATES = EnumSet.range(Kind.UNKNOWN, Kind.DEAD_LETTER_MOVED);

    /** One of the queues that lead to a record. */
    private record Place(String topic, int queueId, long offset) {}

    /** Where a group stands with a record. */
    private record Standing(String group, Stored record, boolean hasPassed, long ahead) {}

    private final Core core;
    private final MessageStore store;
    private final Progress progress;
    private final Copies copies;
    private final MessageStates states;
    private final DelayFeature delays;
    private final PopFeature pops;

    MessageHistories(
            Core core, Copies copies, MessageStates states, DelayFeature delays, PopFeature pops) {
        this.core = core;
        this.store = core.host().store();
        this.progress = core.progress();
        this.copies = copies;
        this.states = states;
        this.delays = delays;
        this.pops = pops;
    }

    void tell(RemotingCommand request, Reply reply) {
        Stored message = states.named(request, reply.rights());
        List<MessageEvent> events =
                message.isRecall() ? List.of() : new Lookup(message, reply.rights()).run();
        String broker = core.host().identity().brokerName();
        reply.succeedWith(
                MessageEvent.listToJson(
                        events.stream().map(it -> it.with("broker", broker)).toList()));
    }

    private static String ownerOf(Stored record) {
        return GroupFailures.ownerOf(record).orElse("");
    }

    /** Its own queue, and then its light queues. */
    private static List<Place> placesOf(Stored record) {
        List<Place> places = new ArrayList<>();
        places.add(new Place(record.topic(), record.queueId(), record.queueOffset()));
        String[] names = record.property(PropertyKeys.INNER_MULTI_DISPATCH).split(",", -1);
        String[] offsets = record.property(PropertyKeys.INNER_MULTI_QUEUE_OFFSET).split(",", -1);
        for (int i = 0; i < Math.min(names.length, offsets.length); i++) {
            if (LightQueues.mayHaveThem(record.topic()) && offsets[i].matches("\\d{1,18}")) {
                places.add(new Place(names[i], 0, Long.parseLong(offsets[i])));
            }
        }
        return places;
    }

    /** A drop has only the hash of its client, whom the other notes name. */
    private static Note.Client clientOf(Note note, List<Note> all) {
        Note.Client own = note.client();
        if (note.kind() != Note.Kind.DROPPED_FOR_CLIENT) {
            return own;
        }
        return all.stream()
                .map(Note::client)
                .filter(it -> it.group().equals(own.group()))
                .filter(it -> ClientGroup.name(it.group(), it.user(), it.id()).endsWith(own.id()))
                .findFirst()
                .orElse(new Note.Client(own.group(), "", "", "", "", ""));
    }

    /** A light queue that was deleted begins at 0 again. */
    private boolean isReused(Place place, Stored record) {
        return LightQueueName.isLight(place.topic())
                && !place.topic().equals(record.topic())
                && place.offset() >= store.minOffset(place.topic(), 0)
                && place.offset() < store.maxOffset(place.topic(), 0)
                && store.physicalOffset(place.topic(), 0, place.offset())
                        != record.physicalOffset();
    }

    private final class Lookup {

        private final Stored message;
        private final Rights rights;
        private final String origin;
        private final SortedSet<Stored> records = new TreeSet<>(Copies.LOG_ORDER);
        private final List<MessageEvent> events = new ArrayList<>();
        private final Map<Standing, Set<Kind>> noted = new LinkedHashMap<>();
        private boolean isCut;

        Lookup(Stored message, Rights rights) {
            this.message = message;
            this.rights = rights;
            this.origin = GroupFailures.originOf(message);
        }

        List<MessageEvent> run() {
            records.add(message);
            // Before the notes are read: a group that has moved on has its notes by then.
            for (String group : copies.isOrphan(message) ? List.<String>of() : collect()) {
                records.stream()
                        .filter(it -> !it.isParked() && !TopicName.isDeadLetter(it.topic()))
                        .filter(it -> ownerOf(it).isEmpty() || ownerOf(it).equals(group))
                        .forEach(
                                it -> noted.put(standingOf(group, it), EnumSet.noneOf(Kind.class)));
            }
            DeliveryNotes.Search search = core.notes().search();
            Map<String, Stored> last = new HashMap<>(); // by owner
            for (Stored record : records) {
                addRecord(record, Optional.ofNullable(last.put(ownerOf(record), record)));
                for (Place place : record.isParked() ? List.<Place>of() : placesOf(record)) {
                    if (!isReused(place, record)) {
                        addNotes(
                                record,
                                search.notesOf(
                                        place.topic(),
                                        place.queueId(),
                                        place.offset(),
                                        record.physicalOffset()));
                    }
                }
            }
            states.of(records.first(), rights).forEach(this::addState);
            noted.forEach((standing, kinds) -> conclude(standing, kinds, search));
            if (isCut) {
                events.add(
                        MessageEvent.of(Kind.UNKNOWN, 0, "")
                                .with("reason", Gap.TOO_MANY.wireName()));
            }
            return events;
        }

        private void add(MessageEvent event) {
            isCut |= events.size() == MAX_EVENTS;
            if (events.size() < MAX_EVENTS) {
                events.add(event);
            }
        }

        private boolean maySee(String group) {
            return rights.mayRead(GroupName.retryTopic(group));
        }

        /** Finds the other records that the user may see, and returns the groups. */
        private List<String> collect() {
            List<Stored> shared =
                    Stream.concat(TopicName.PARKING.stream(), Stream.of(origin))
                            .flatMap(topic -> copies.all(message, topic))
                            .filter(it -> !it.isRecall() && !copies.isOrphan(it))
                            .toList();
            shared.stream()
                    .filter(it -> it.addressedTopic().equals(origin) && it.isVisibleTo(rights))
                    .filter(it -> it.bornTimestamp() == message.bornTimestamp())
                    .forEach(records::add);
            SortedSet<String> all = new TreeSet<>();
            for (Stored record : records) {
                if (ownerOf(record).isEmpty() && !record.isParked()) {
                    placesOf(record).forEach(it -> all.addAll(progress.readersOf(it.topic())));
                }
            }
            Stream.concat(shared.stream(), Stream.of(message)).forEach(it -> all.add(ownerOf(it)));
            all.removeIf(it -> it.isEmpty() || GroupName.isSystem(it) || !maySee(it));
            isCut = all.size() > MAX_GROUPS;
            List<String> groups = all.stream().limit(MAX_GROUPS).toList();
            // From a record of a group, that group's earlier ones belong to the history too.
            long first = ownerOf(records.first()).isEmpty() ? records.first().physicalOffset() : 0;
            for (String group : groups) {
                GroupFailures.ofGroup(group, origin, shared, topic -> copies.all(message, topic))
                        .filter(
                                it ->
                                        it.physicalOffset() > first
                                                && ownerOf(it).equals(group)
                                                && !copies.isOrphan(it))
                        .forEach(records::add);
            }
            return groups;
        }

        private Standing standingOf(String group, Stored record) {
            List<Place> places = placesOf(record);
            Place place =
                    places.stream()
                            .skip(1)
                            .filter(
                                    it ->
                                            progress.of(group, record.topic()).isSummed()
                                                    ? !LightQueueName.channelIn(it.topic())
                                                            .isEmpty()
                                                    : progress.readersOf(it.topic())
                                                            .contains(group))
                            .findFirst()
                            .orElse(places.get(0));
            Reader reader = progress.of(group, place.topic());
            if (reader.isSummed()) { // it reads only channels, and the message is in none
                return new Standing(group, record, false, -1);
            }
            QueueStanding at = reader.standing(place.queueId());
            long next = at.open().map(OpenMessages::next).orElse(at.next());
            boolean hasPassed =
                    pops.lease(group, place.topic(), place.queueId(), place.offset())
                            .map(LeaseState::hasEnded)
                            .orElse(at.committed() > place.offset());
            return new Standing(
                    group, record, hasPassed, at.hasOffset() ? place.offset() - next : -1);
        }

        /** @param previous the record before it of the same group, or of none */
        private void addRecord(Stored record, Optional<Stored> previous) {
            String group = ownerOf(record);
            Optional<String> redrivenFor =
                    GroupFailures.redrivenFor(record).filter(any -> record.isCopiedByJob());
            if (redrivenFor.isPresent() && !TopicName.isDeadLetter(record.topic())) {
                add(placed(Kind.REDRIVEN, record, redrivenFor.filter(this::maySee).orElse("")));
            } else if (record.isCopiedByJob() || (previous.isEmpty() && isSalvaged(record))) {
                add(placed(Kind.COPIED, record, group));
            } else if (!group.isEmpty()) {
                addFailure(record, previous);
            } else if (previous.filter(Stored::isParked).isEmpty()) {
                addSend(record);
            } else if (!record.isParked()) {
                boolean wasHalf = previous.get().topic().equals(TopicName.TRANSACTION_HALF);
                add(placed(wasHalf ? Kind.TRANSACTION_COMMITTED : Kind.DUE, record, ""));
            }
        }

        private boolean isSalvaged(Stored record) {
            return ownerOf(record).isEmpty() && record.properties().has(PropertyKeys.SALVAGED_FROM);
        }

        private void addSend(Stored record) {
            // The gateway is the born host of an SDK's message.
            add(
                    placed(Kind.SENT, record, "")
                            .with(
                                    "address",
                                    record.properties()
                                            .getOr(PropertyKeys.BORN_HOST, record.bornAddress()))
                            .with("producerGroup", record.property(PropertyKeys.PRODUCER_GROUP)));
            if (record.topic().equals(TopicName.SCHEDULE)
                    || record.topic().equals(TopicName.TIMER_WHEEL)) {
                add(
                        MessageEvent.of(Kind.DELAYED, record.storeTimestamp(), "")
                                .with("dueMillis", dueMillis(record)));
            }
        }

        /** A copy that counts no attempt has only moved the retry, or has delivered it. */
        private void addFailure(Stored record, Optional<Stored> previous) {
            String group = ownerOf(record);
            int retry = record.reconsumeTimes();
            if (TopicName.isDeadLetter(record.topic())) {
                add(
                        MessageEvent.of(
                                Kind.DEAD_LETTER,
                                CarriedFrom.deadSince(record.properties(), record.storeTimestamp()),
                                group));
            } else if (retry > 0 && previous.filter(it -> it.reconsumeTimes() == retry).isEmpty()) {
                RetryRules rules = core.groups().retries();
                int limit =
                        record.poppedTopic().isPresent()
                                ? rules.limitOfPopped(group, rules.configuredLimitOf(group))
                                : rules.limitOf(group);
                add(
                        MessageEvent.of(
                                        record.isParked() ? Kind.FAILED : Kind.RETRIED,
                                        record.storeTimestamp(),
                                        group)
                                .with("retry", retry)
                                .with("maxRetries", retry <= limit ? limit : -1)
                                .with("dueMillis", record.isParked() ? dueMillis(record) : -1));
            }
        }

        private long dueMillis(Stored parked) {
            return SourceRecord.read(store, parked.physicalOffset(), delays::dueMillis).orElse(-1L);
        }

        private MessageEvent placed(Kind kind, Stored record, String group) {
            return MessageEvent.of(kind, record.storeTimestamp(), group)
                    .with("topic", record.addressedTopic())
                    .with("queueId", record.isParked() ? -1 : record.queueId())
                    .with("queueOffset", record.isParked() ? -1 : record.queueOffset())
                    .with("offsetMsgId", record.offsetId());
        }

        private void addNotes(Stored record, List<Note> notes) {
            Map<String, Set<Kind>> kinds = new HashMap<>();
            noted.forEach(
                    (standing, own) -> {
                        if (standing.record().physicalOffset() == record.physicalOffset()) {
                            kinds.put(standing.group(), own);
                        }
                    });
            Map<String, Long> fetchedAt = new HashMap<>();
            for (Note note : notes) {
                Note.Client client = clientOf(note, notes);
                String group = client.group();
                Kind kind = kindOf(note, record);
                long millis = Math.max(note.millis(), record.storeTimestamp());
                Set<Kind> earlier = kinds.computeIfAbsent(group, any -> EnumSet.noneOf(Kind.class));
                if (kind == Kind.FETCHED) {
                    fetchedAt.put(group, millis);
                }
                // A commit also passes what the group did not want, and what it has sent back.
                boolean saysNothing =
                        kind == Kind.COMMITTED
                                && (!fetchedAt.containsKey(group)
                                        || hasCopy(group, record, fetchedAt.get(group), millis));
                earlier.add(kind);
                if (maySee(group) && !saysNothing) {
                    add(
                            MessageEvent.of(kind, millis, group)
                                    .with("client", client.id())
                                    .with("address", client.address())
                                    .with("user", client.user())
                                    .with("filter", kind == Kind.PASSED_OVER ? client.filter() : "")
                                    .with(
                                            "dueMillis",
                                            note.dueMillis() > 0 ? note.dueMillis() : -1));
                }
            }
        }

        private Kind kindOf(Note note, Stored record) {
            if (note.kind() != Note.Kind.SIFTED) {
                return Kind.valueOf(note.kind().name());
            }
            Note.Client client = note.client();
            if (!client.hasWholeFilter()) {
                return Kind.UNKNOWN;
            }
            EntryFilter filter =
                    core.groups().filters().filter(client.filterType(), client.filter());
            String tag = record.property(PropertyKeys.TAGS);
            byte[] properties = record.properties().encodeToBytes();
            return filter.accepts(tag.isEmpty() ? TagHash.NO_TAG : TagHash.of(tag))
                            && filter.propertyFilter().accepts(properties, properties.length)
                    ? Kind.FETCHED
                    : Kind.PASSED_OVER;
        }

        /** Whether a later record of the group was stored between two times. */
        private boolean hasCopy(String group, Stored record, long fromMillis, long toMillis) {
            return records.tailSet(record).stream()
                    .skip(1)
                    .anyMatch(
                            it ->
                                    it.storeTimestamp() >= fromMillis
                                            && it.storeTimestamp() <= toMillis
                                            && ownerOf(it).equals(group));
        }

        private void addState(MessageState state) {
            for (Kind kind : STATES) {
                if (kind.name().equals(state.kind().name())) {
                    add(
                            MessageEvent.of(kind, 0, state.group())
                                    .with(
                                            "dueMillis",
                                            state.dueMillis() > 0 ? state.dueMillis() : -1)
                                    .with(
                                            "reason",
                                            kind == Kind.UNKNOWN ? Gap.SLAVE.wireName() : ""));
                }
            }
        }

        /** Adds what follows from the absence of notes. */
        private void conclude(Standing standing, Set<Kind> kinds, DeliveryNotes.Search search) {
            String group = standing.group();
            Stored record = standing.record();
            boolean hasCopy = hasCopy(group, record, 0, Long.MAX_VALUE);
            boolean isFetched = kinds.contains(Kind.FETCHED);
            boolean hasEnd =
                    hasCopy
                            || !Collections.disjoint(
                                    kinds, Set.of(Kind.ACKNOWLEDGED, Kind.COMMITTED, Kind.SKIPPED));
            if (isFetched
                    ? hasEnd || !standing.hasPassed()
                    : kinds.contains(Kind.PASSED_OVER) || kinds.contains(Kind.UNKNOWN)) {
                return;
            }
            Optional<Gap> gap =
                    search.gapOf(
                                    group,
                                    record.topic(),
                                    record.physicalOffset(),
                                    record.storeTimestamp())
                            .or(
                                    () ->
                                            Optional.of(Gap.MOVED)
                                                    .filter(any -> !isFetched && hasTwin(record)))
                            .or(
                                    () ->
                                            Optional.of(Gap.EXPIRED)
                                                    .filter(
                                                            any ->
                                                                    placesOf(record).stream()
                                                                            .anyMatch(
                                                                                    it ->
                                                                                            isReused(
                                                                                                    it,
                                                                                                    record))));
            boolean isOpen = !standing.hasPassed() && !hasCopy;
            if (gap.isPresent()) {
                var unknown =
                        MessageEvent.of(Kind.UNKNOWN, 0, group)
                                .with("reason", gap.get().wireName());
                add(isOpen ? withBacklog(unknown, standing) : unknown.with("standing", "passed"));
            } else if (isOpen) {
                add(withBacklog(MessageEvent.of(Kind.NOT_FETCHED, 0, group), standing));
            } else if (!isFetched && !hasCopy && !kinds.contains(Kind.SKIPPED)) {
                add(MessageEvent.of(Kind.LEFT_BEHIND, 0, group));
            }
        }

        /** Whether another broker has the same message in the same topic, or has had it. */
        private boolean hasTwin(Stored record) {
            return (record.isCopiedByJob() && GroupFailures.redrivenFor(record).isEmpty())
                    || isSalvaged(record)
                    || core.topics().configs().isMirror(record.topic());
        }

        private MessageEvent withBacklog(MessageEvent event, Standing standing) {
            ConsumerGroups consumers = core.groups().consumers();
            boolean hasMembers = consumers.find(standing.group()).hasMembers();
            return event.with("ahead", standing.ahead())
                    .with("standing", hasMembers ? "online" : "offline")
                    .with(
                            "offlineSinceMillis",
                            hasMembers ? -1 : consumers.lastLeftMillis(standing.group()));
        }
    }
}
