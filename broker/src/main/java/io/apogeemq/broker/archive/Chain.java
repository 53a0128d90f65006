package io.apogeemq.broker.archive;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The objects of one incarnation of a topic. They are numbered, so this record gives all their names and
 * does not grow with them.
 *
 * @param retentionMillis the topic's attribute, or 0. It is kept here because a lost {@code topics.json} must delete no object
 * @param deletedMillis when the topic was deleted; 0 while it exists
 * @param forgotten missing objects that an operator has given up
 */
public record Chain(
        String topic,
        String folder,
        long retentionMillis,
        long deletedMillis,
        Objects objects,
        Offsets offsets,
        Deletions deletions,
        List<Range> forgotten)
        implements JsonBody {

    public Chain {

        deletions =
                deletions.within(
                        objects.deletedBelow, deletedMillis != 0 ? objects.end : objects.first);
        forgotten =
                forgotten.stream()
                        .filter(it -> it.end > objects.first && it.end <= objects.end)
                        .toList();
    }

    Chain(String topic, String folder, long retentionMillis, Objects objects, Offsets offsets) {
        this(topic, folder, retentionMillis, 0, objects, offsets, Deletions.NONE, List.of());
    }

    /** A master wrote the objects from this number on, up to those of the next term. */
    public record Term(long from, String id) implements BoundBody {}

    /** The numbers of adjacent objects. */
    @Wire.InOrder
    record Range(long from, long end) implements BoundBody {}

    /**
     * Which objects there are.
     *
     * @param deletedBelow those from here to {@code first} have expired, and wait for their deletion
     * @param ownLogFrom those below were adopted: their physical offsets are those of another log
     */
    public record Objects(
            long deletedBelow,
            long first,
            long end,
            long ownLogFrom,
            long bytes,
            List<Term> terms) {
        public Objects {
            terms = List.copyOf(terms);
        }
    }

    /** Which messages they hold, by queue id. */
    public record Offsets(List<Long> first, List<Long> next, long lastStoreTimestamp) {
        public Offsets {
            first = List.copyOf(first);
            next = List.copyOf(next);
        }
    }

    static Chain empty(String topic, String folder, long retentionMillis) {
        return new Chain(
                topic,
                folder,
                retentionMillis,
                new Objects(0, 0, 0, 0, 0, List.of()),
                new Offsets(List.of(), List.of(), 0));
    }

    /** Whose share of the readers' threads and cache it uses: that of its namespace, or else one of its own. */
    public String tenant() {
        int end = topic.indexOf('%');
        return end > 0 ? topic.substring(0, end + 1) : topic;
    }

    /** Number of the oldest object. */
    public long first() {
        return objects.first;
    }

    /** Number of the next object. */
    public long end() {
        return objects.end;
    }

    public boolean isEmpty() {
        return first() == end();
    }

    /** See {@link Objects}. */
    public long ownLogFrom() {
        return objects.ownLogFrom;
    }

    public String nameOf(long number) {
        return new ObjectName(folder, number, termOf(number).orElseThrow().id).text();
    }

    private Optional<Term> termOf(long number) {
        return objects.terms.stream().filter(it -> it.from <= number).reduce((a, later) -> later);
    }

    /** Whether an object is one of these, or has expired and waits for its deletion. */
    boolean has(ObjectName name) {
        return name.number() >= objects.deletedBelow
                && name.number() < end()
                && nameOf(name.number()).equals(name.text());
    }

    public int queues() {
        return offsets.next.size();
    }

    /** The same as {@link #nextOffset} if nothing of the queue is archived. */
    public long firstOffset(int queueId) {
        return queueId >= 0 && queueId < queues() ? offsets.first.get(queueId) : 0;
    }

    public long nextOffset(int queueId) {
        return queueId >= 0 && queueId < queues() ? offsets.next.get(queueId) : 0;
    }

    public long lastStoreTimestamp() {
        return offsets.lastStoreTimestamp;
    }

    boolean isDeleted() {
        return deletedMillis != 0;
    }

    /** The objects below this number have expired, or their topic is deleted. */
    long unwantedBelow() {
        return isDeleted() ? end() : first();
    }

    /** How many wait for their deletion. */
    long unwantedObjects() {
        return unwantedBelow() - objects.deletedBelow;
    }

    /** Whether more objects have expired at once than are left, as after a wrong retention or clock. */
    boolean hasMostlyExpired() {
        return !isDeleted()
                && deletions.largestStep(objects.deletedBelow, first()) > end() - first();
    }

    Chain withRetention(long millis) {
        return new Chain(
                topic, folder, millis, deletedMillis, objects, offsets, deletions, forgotten);
    }

    Chain deletedAt(long millis) {
        return new Chain(
                topic, folder, retentionMillis, millis, objects, offsets, deletions, forgotten);
    }

    /** With the next object. */
    Chain followedBy(ObjectIndex object, String term) {
        List<Term> terms = new ArrayList<>(objects.terms);
        if (terms.isEmpty() || !terms.get(terms.size() - 1).id.equals(term)) {
            terms.add(new Term(end(), term));
        }
        List<Long> first = keepingOwn(firstOffsetsIn(object));
        long bytes = objects.bytes + object.objectBytes();
        return with(
                new Objects(objects.deletedBelow, first(), end() + 1, ownLogFrom(), bytes, terms),
                new Offsets(first, object.nextOffsets(), object.lastStoreTimestamp()));
    }

    /** The first offsets of the queues that have messages here, and the given ones for the others. */
    private List<Long> keepingOwn(List<Long> others) {
        return IntStream.range(0, others.size())
                .mapToObj(id -> firstOffset(id) < nextOffset(id) ? firstOffset(id) : others.get(id))
                .toList();
    }

    /** Where each queue begins in an object, or else behind it. */
    static List<Long> firstOffsetsIn(ObjectIndex object) {
        List<Long> first = new ArrayList<>(object.nextOffsets());
        for (Block block : object.blocks()) {
            first.set(block.queueId(), Math.min(first.get(block.queueId()), block.firstOffset()));
        }
        return first;
    }

    /**
     * Without the objects below a number.
     *
     * @param ends by queue id, the offset behind them
     * @param bytes of all that go
     */
    Chain expiredBelow(long number, IntToLongFunction ends, long bytes, long newestStoreTimestamp) {
        List<Long> first = byQueue(id -> Math.max(firstOffset(id), ends.applyAsLong(id)));
        return beginningAt(number, number == end() ? 0 : Math.max(0, objects.bytes - bytes), first)
                .with(
                        deletions.withNewest(
                                Math.max(newestStoreTimestamp, deletions.newestStoreTimestamp())));
    }

    /**
     * With the expired objects from this one on.
     *
     * @param bytes of all that come back
     */
    Chain revivedFrom(long number, ObjectIndex object, long bytes) {
        return beginningAt(number, objects.bytes + bytes, beginningsOf(object));
    }

    /** As {@link #firstOffsetsIn}, with 0 for the queues that were added later. */
    List<Long> beginningsOf(ObjectIndex object) {
        List<Long> first = firstOffsetsIn(object);
        return byQueue(id -> id < first.size() ? first.get(id) : 0);
    }

    List<Long> byQueue(IntToLongFunction offset) {
        return IntStream.range(0, queues()).mapToLong(offset).boxed().toList();
    }

    /** With a gap before the next object. */
    Chain continuingAt(List<Long> next) {
        return with(objects, new Offsets(keepingOwn(next), next, lastStoreTimestamp()));
    }

    /**
     * Without the objects from a number on, which become foreign.
     *
     * @param next by queue id, where the next object begins
     */
    Chain setBackTo(long end, List<Long> next, long bytes) {
        List<Term> terms = objects.terms.stream().filter(it -> it.from < end).toList();
        List<Long> all = byQueue(id -> id < next.size() ? next.get(id) : firstOffset(id));
        return with(
                new Objects(
                        objects.deletedBelow,
                        first(),
                        end,
                        Math.min(end, ownLogFrom()),
                        bytes,
                        terms),
                new Offsets(offsets.first, all, lastStoreTimestamp()));
    }

    boolean hasForgotten(Range missing) {
        return forgotten.stream().anyMatch(it -> it.from <= missing.from && missing.end <= it.end);
    }

    Chain forgetting(Range missing) {
        List<Range> all = Stream.concat(forgotten.stream(), Stream.of(missing)).distinct().toList();
        return new Chain(
                topic, folder, retentionMillis, deletedMillis, objects, offsets, deletions, all);
    }

    Chain allExpired() {
        return beginningAt(end(), 0, offsets.next);
    }

    private Chain beginningAt(long first, long bytes, List<Long> firstOffsets) {
        return with(
                new Objects(objects.deletedBelow, first, end(), ownLogFrom(), bytes, objects.terms),
                new Offsets(firstOffsets, offsets.next, lastStoreTimestamp()));
    }

    /** The objects below a number are gone. */
    Chain deletedBelow(long number) {
        long oldest = termOf(number).map(Term::from).orElse(0L);
        List<Term> terms = objects.terms.stream().filter(it -> it.from >= oldest).toList();
        return with(
                new Objects(number, first(), end(), ownLogFrom(), objects.bytes, terms), offsets);
    }

    private Chain with(Objects newObjects, Offsets newOffsets) {
        return new Chain(
                topic,
                folder,
                retentionMillis,
                deletedMillis,
                newObjects,
                newOffsets,
                deletions,
                forgotten);
    }

    Chain with(Deletions changed) {
        return new Chain(
                topic,
                folder,
                retentionMillis,
                deletedMillis,
                objects,
                offsets,
                changed,
                forgotten);
    }

    static Chain read(JsonObject in) {
        return new Chain(
                in.requireString("topic"),
                in.requireString("folder"),
                in.requireLong("retentionMillis"),
                in.requireLong("deletedMillis"),
                new Objects(
                        in.requireLong("deletedBelow"),
                        in.requireLong("first"),
                        in.requireLong("end"),
                        in.requireLong("ownLogFrom"),
                        in.requireLong("bytes"),
                        in.arrayOrEmpty("terms").toObjects(Term.class)),
                new Offsets(
                        in.arrayOrEmpty("firstOffsets").toList(JsonValue::asLong),
                        in.arrayOrEmpty("nextOffsets").toList(JsonValue::asLong),
                        in.requireLong("lastStoreTimestamp")),
                Deletions.read(in.objectOrEmpty("deletions"), in.requireLong("lastStoreTimestamp")),
                in.arrayOrEmpty("forgotten").toObjects(Range.class));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("topic", topic)
                .member("folder", folder)
                .member("retentionMillis", retentionMillis)
                .member("deletedMillis", deletedMillis)
                .member("deletedBelow", objects.deletedBelow)
                .member("first", first())
                .member("end", end())
                .member("ownLogFrom", ownLogFrom())
                .member("bytes", objects.bytes)
                .objects("terms", objects.terms)
                .integers("firstOffsets", offsets.first)
                .integers("nextOffsets", offsets.next)
                .member("lastStoreTimestamp", lastStoreTimestamp())
                .member("deletions", deletions)
                .objects("forgotten", forgotten)
                .endObject();
    }
}
