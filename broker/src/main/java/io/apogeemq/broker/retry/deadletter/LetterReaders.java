package io.apogeemq.broker.retry.deadletter;

import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.CarriedFrom;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.store.read.EntryFilter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The groups that consume a queue of letters. A group passes over the copy of a letter that it had consumed. It does so
 * only once, and not after a reset, so a group that goes back gets all letters.
 *
 * <p>Threads: safe for any thread.
 */
final class LetterReaders implements Progress.Keeper {
    private static final byte[] MARK =
            PropertyKeys.CARRIED_FROM.getBytes(StandardCharsets.US_ASCII);

    private record Key(LetterPlace place, String group) {}

    private final Progress progress;
    private final CarriedLetterTable table;
    private final Map<Key, Long> resets =
            new ConcurrentHashMap<>(); // of the groups that are passing

    LetterReaders(Progress progress, CarriedLetterTable table) {
        this.progress = progress;
        this.table = table;
    }

    /** By group, the offset of the first letter that it has not finished. */
    Map<String, Long> positions(LetterPlace place) {
        Map<String, Long> positions = new TreeMap<>();
        for (String group : progress.readersOf(place.topic())) {
            if (!GroupName.isSystem(group)) {
                positions.put(group, standing(place, group).firstOpen());
            }
        }
        return positions;
    }

    /** {@link CarriedLetterTable.Row#passing} without the groups that have passed all copies, or were reset. */
    Map<String, Long> stillPassing(LetterPlace place) {
        CarriedLetterTable.Row row = table.of(place);
        Map<String, Long> passing = new TreeMap<>(row.passing());
        passing.keySet()
                .removeIf(
                        group -> {
                            QueueStanding at = standing(place, group);
                            return !at.hasOffset()
                                    || at.within(at.firstOpen()) >= row.copiesEnd()
                                    || wasReset(place, group);
                        });
        return passing;
    }

    /** Call with each change of the row's groups. */
    void watch(LetterPlace place, Map<String, Long> passing) {
        resets.keySet()
                .removeIf(it -> it.place().equals(place) && !passing.containsKey(it.group()));
        passing.keySet().forEach(it -> resets.putIfAbsent(new Key(place, it), resetsOf(place, it)));
    }

    private boolean wasReset(LetterPlace place, String group) {
        Long before = resets.get(new Key(place, group));
        return before != null && before != resetsOf(place, group);
    }

    private long resetsOf(LetterPlace place, String group) {
        return progress.resets(group, place.topic(), place.queueId());
    }

    private QueueStanding standing(LetterPlace place, String group) {
        return progress.of(group, place.topic()).standing(place.queueId());
    }

    /** Whether a group passes over the copy with this mark. */
    static boolean passes(String group, Map<String, Long> passing, CarriedFrom mark) {
        return mark.physicalOffset() >= passing.getOrDefault(group, Long.MAX_VALUE)
                && mark.consumedBy().contains(group);
    }

    @Override
    public Optional<Reader> readerOf(String group, String topic) {
        return Optional.empty();
    }

    @Override
    public EntryFilter withoutRepeats(String group, String topic, int queueId, EntryFilter wanted) {
        if (!LetterPlace.isOfLetters(topic)) {
            return wanted;
        }
        var place = new LetterPlace(topic, queueId);
        Map<String, Long> passing = table.of(place).passing();
        if (!passing.containsKey(group) || wasReset(place, group)) {
            return wanted;
        }
        return wanted.and(
                (properties, length) ->
                        CarriedFrom.parse(PropertyScanner.text(properties, 0, length, MARK))
                                .filter(mark -> passes(group, passing, mark))
                                .isEmpty());
    }
}
