package io.apogeemq.broker.offset;

import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.EntryFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Who reads a topic, and how far. Whatever reports, deletes, moves or resets asks here, so it needs to know no way of
 * consuming.
 *
 * <p>Threads: features add their keepers as they are built; then any thread asks.
 */
public final class Progress {

    /** A feature that knows more of a group's progress than the offsets in a topic tell. */
    public interface Keeper {
        /** Empty if it keeps nothing for the group in that topic. */
        Optional<Reader> readerOf(String group, String topic);

        /** The groups that have progress here, and may have no offsets. */
        default Stream<String> groups() {
            return Stream.empty();
        }

        default Stream<String> topicsOf(String group) {
            return Stream.empty();
        }

        /** The groups that read a topic, or are set up to do so. */
        default Stream<String> readersOf(String topic) {
            return Stream.empty();
        }

        default Aside aside(String group, String topic, int queueId) {
            return Aside.NONE;
        }

        default boolean isAside(String group, String topic, int queueId, long offset) {
            return false;
        }

        /** A group's filter for a queue, without the copies of what the group has consumed there. Hot. */
        default EntryFilter withoutRepeats(
                String group, String topic, int queueId, EntryFilter wanted) {
            return wanted;
        }

        /** Where groups stand in other queues that lead to the messages of a topic. */
        default Stream<Place> placesIn(String topic) {
            return Stream.empty();
        }
    }

    /** The first message of a stored queue that a group has not finished. It may have expired. */
    public record Place(String group, String topic, int queueId, long offset) {}

    /** Messages of a queue that a group has passed and still has to get, and the offset of the first. */
    public record Aside(long messages, long first) {

        public static final Aside NONE = new Aside(0, Long.MAX_VALUE);

        public Aside plus(Aside other) {
            return other.equals(NONE)
                    ? this
                    : new Aside(messages + other.messages, Math.min(first, other.first));
        }
    }

    private final ConsumerOffsets offsets;
    private final ConsumerGroups consumers;
    private final MessageStore store;
    private final List<Keeper> keepers = new ArrayList<>();

    Progress(ConsumerOffsets offsets, ConsumerGroups consumers, MessageStore store) {
        this.offsets = offsets;
        this.consumers = consumers;
        this.store = store;
    }

    /** Earlier keepers are asked first. */
    public void add(Keeper keeper) {
        keepers.add(keeper);
    }

    /** Also for a group that has never read the topic. */
    public Reader of(String group, String topic) {
        for (Keeper keeper : keepers) {
            Optional<Reader> kept = keeper.readerOf(group, topic);
            if (kept.isPresent()) {
                return kept.get();
            }
        }
        return new OffsetReader(offsets, store, group, topic);
    }

    public Aside aside(String group, String topic, int queueId) {
        Aside sum = Aside.NONE;
        for (Keeper keeper : keepers) {
            sum = sum.plus(keeper.aside(group, topic, queueId));
        }
        return sum;
    }

    /** Whether a group has passed a message that is kept for one of its members. */
    public boolean isAside(String group, String topic, int queueId, long offset) {
        return keepers.stream().anyMatch(it -> it.isAside(group, topic, queueId, offset));
    }

    /** See {@link Keeper#withoutRepeats}. Hot. */
    public EntryFilter withoutRepeats(String group, String topic, int queueId, EntryFilter wanted) {
        EntryFilter filter = wanted;
        for (int i = 0; i < keepers.size(); i++) {
            filter = keepers.get(i).withoutRepeats(group, topic, queueId, filter);
        }
        return filter;
    }

    /** See {@link ConsumerOffsets#resets}. Any thread, also an io thread. */
    public long resets(String group, String topic, int queueId) {
        return offsets.resets(group, topic, queueId);
    }

    /** The groups that may have progress. */
    public SortedSet<String> groups() {
        return joined(offsets.groups(), Keeper::groups);
    }

    /** The topics in which a group has progress. */
    public SortedSet<String> topicsOf(String group) {
        return joined(offsets.topicsOf(group), it -> it.topicsOf(group));
    }

    /** The groups that have progress in a topic, subscribe to it, or are set up to read it. */
    public SortedSet<String> readersOf(String topic) {
        SortedSet<String> names = offsets.groupsOf(topic);
        names.addAll(consumers.groupsSubscribedTo(topic));
        return joined(names, it -> it.readersOf(topic));
    }

    /** Every group in every queue that leads to the messages of a topic. There may be millions. */
    public Stream<Place> placesIn(TopicConfig config) {
        String topic = config.topicName();
        List<Place> own = new ArrayList<>();
        for (String group : readersOf(topic)) {
            unread(group, config)
                    .forEach(it -> own.add(new Place(group, topic, it.queueId(), it.fromOffset())));
        }
        return Stream.concat(own.stream(), placesBeside(topic));
    }

    /** Those of {@link #placesIn} that no offset in the topic's own queues tells. */
    public Stream<Place> placesBeside(String topic) {
        return kept(it -> it.placesIn(topic));
    }

    /** The part of each of a topic's own queues that a group has yet to consume; all of a queue without an offset. */
    public List<CopyRange> unread(String group, TopicConfig config) {
        String topic = config.topicName();
        List<CopyRange> ranges = new ArrayList<>();
        for (long firstOpen : firstOpen(group, config)) {
            int id = ranges.size();
            long end = store.nextOffset(topic, id);
            long from = Math.max(store.countFrom(topic, id), firstOpen);
            ranges.add(new CopyRange(id, Math.min(from, end), end));
        }
        return ranges;
    }

    /** {@link QueueStanding#firstOpen} by queue id. A group that reads other queues leaves nothing in these. */
    public List<Long> firstOpen(String group, TopicConfig config) {
        String topic = config.topicName();
        Reader reader = of(group, topic);
        return IntStream.range(0, config.maxQueueNums())
                .mapToObj(
                        id ->
                                reader.isSummed()
                                        ? store.nextOffset(topic, id)
                                        : reader.standing(id).firstOpen())
                .toList();
    }

    private SortedSet<String> joined(
            SortedSet<String> names, Function<Keeper, Stream<String>> more) {
        kept(more).forEach(names::add);
        return names;
    }

    private <T> Stream<T> kept(Function<Keeper, Stream<T>> question) {
        return keepers.stream().flatMap(question);
    }
}
