package io.apogeemq.broker.lookup;

import io.apogeemq.broker.query.SearchGaps;
import io.apogeemq.broker.redelivery.Orphans;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.query.QueryResult;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Follows a message through the log. Each delivery, commit and retry appends a copy with the same unique key, so the
 * index finds them all, also those that RocketMQ has written. Without an index or a unique key it finds none.
 */
final class Copies {
    static final Comparator<Stored> LOG_ORDER = Comparator.comparingLong(Stored::physicalOffset);

    /** Far more than an answer has, because one message can have several records. */
    static final int MAX_RECORDS = 1000;

    static final int MAX_BYTES = 64 << 20;

    private final MessageStore store;

    Copies(MessageStore store) {
        this.store = store;
    }

    /** In log order. */
    List<Stored> find(KeyQuery query, SearchGaps gaps) {
        return find(query, any -> true, gaps::requireWhole);
    }

    /** The same for an internal topic. All users share it, so what others have there neither fills nor fails the search. */
    List<Stored> parkedFor(Predicate<String> isTarget, KeyQuery query, SearchGaps gaps) {
        return find(
                query,
                it -> isTarget.test(SourceRecord.of(it).addressedTopic()),
                found -> {
                    if (found.isCut()
                            || found.lacksRoom()
                            || found.records().size() >= query.mostMessages()) {
                        gaps.add("older messages that wait may be missing: name a shorter time");
                    }
                });
    }

    private List<Stored> find(
            KeyQuery query, Predicate<MappedSlice> isMeant, Consumer<QueryResult> check) {
        try (QueryResult found = store.query(query, isMeant).orElse(null)) {
            if (found == null) {
                return List.of();
            }
            check.accept(found);
            return found.records().stream().map(SourceRecord::of).map(Stored::of).toList();
        }
    }

    /** The records in a topic that have the unique key of a message and lie behind it, in log order. */
    Stream<Stored> later(Stored message, String topic) {
        return since(message, topic, message.storeTimestamp())
                .filter(it -> it.physicalOffset() > message.physicalOffset());
    }

    /** The same with those before it, and with the message itself. */
    Stream<Stored> all(Stored message, String topic) {
        return since(message, topic, 0);
    }

    private Stream<Stored> since(Stored message, String topic, long storeTimestamp) {
        String key = message.property(PropertyKeys.UNIQUE_KEY);
        if (key.isEmpty()) {
            return Stream.empty();
        }
        var query =
                new KeyQuery(
                        topic, key, true, MAX_RECORDS, MAX_BYTES, storeTimestamp, Long.MAX_VALUE);
        return find(query, new SearchGaps()).stream();
    }

    /**
     * Where a parked message is now: its delivered copy, or else its newest parked one. The time of birth tells
     * it from another send with the same unique key.
     */
    Stored current(Stored message) {
        return message.isParked() ? current(message, topic -> later(message, topic)) : message;
    }

    /**
     * Those parked records that have no later copy. A producer may send one message a thousand times, so they share their searches.
     *
     * @param parked all with one unique key
     */
    List<Stored> withoutCopy(List<Stored> parked) {
        Stored first = Collections.min(parked, LOG_ORDER);
        Map<String, List<Stored>> byTopic = new HashMap<>();
        Function<String, Stream<Stored>> search =
                topic -> byTopic.computeIfAbsent(topic, it -> later(first, it).toList()).stream();
        return parked.stream().filter(it -> current(it, search).equals(it)).toList();
    }

    private static Stored current(Stored message, Function<String, Stream<Stored>> search) {
        return copiesAmong(message, search.apply(message.addressedTopic()))
                .findFirst()
                .or(
                        () ->
                                copiesAmong(message, TopicName.PARKING.stream().flatMap(search))
                                        .max(LOG_ORDER))
                .orElse(message);
    }

    private static Stream<Stored> copiesAmong(Stored message, Stream<Stored> records) {
        return records.filter(it -> it.physicalOffset() > message.physicalOffset())
                .filter(it -> it.bornTimestamp() == message.bornTimestamp())
                .filter(it -> it.reconsumeTimes() == message.reconsumeTimes())
                .filter(it -> it.addressedTopic().equals(message.addressedTopic()));
    }

    /** Whether its topic was deleted after it was stored. A new topic of that name may be somebody else's. */
    boolean isOrphan(Stored message) {
        return store.wasDeletedAfter(message.addressedTopic(), message.physicalOffset());
    }

    boolean isDropped(Stored parked) {
        return Orphans.contains(
                store, parked.addressedTopic(), parked::property, parked.physicalOffset());
    }
}
