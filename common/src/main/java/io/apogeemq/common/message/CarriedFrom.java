package io.apogeemq.common.message;

import java.util.List;
import java.util.Optional;

/**
 * The mark of a dead letter or a given-up transaction that was copied to the end of its queue, so that its log file
 * can go. The value of {@link PropertyKeys#CARRIED_FROM} has these fields, separated by spaces.
 *
 * @param firstStoreMillis store time of the first original
 * @param physicalOffset of the record that the copy replaces
 * @param queueOffset of that record
 * @param consumedBy the groups that had consumed the message in this queue
 */
public record CarriedFrom(
        long firstStoreMillis, long physicalOffset, long queueOffset, List<String> consumedBy) {
    private static final int NUMBERS = 3;

    /** Empty if the text is no such mark. */
    public static Optional<CarriedFrom> parse(String value) {
        List<String> fields = List.of(value.split(" ", -1));
        try {
            return fields.size() < NUMBERS
                    ? Optional.empty()
                    : Optional.of(
                            new CarriedFrom(
                                    Long.parseLong(fields.get(0)),
                                    Long.parseLong(fields.get(1)),
                                    Long.parseLong(fields.get(2)),
                                    fields.subList(NUMBERS, fields.size())));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** When a message became a dead letter, given the store time of its present record. */
    public static long deadSince(MessageProperties properties, long storeMillis) {
        return properties
                .get(PropertyKeys.CARRIED_FROM)
                .flatMap(CarriedFrom::parse)
                .map(CarriedFrom::firstStoreMillis)
                .orElse(storeMillis);
    }

    public static long deadSince(MessageExt letter) {
        return deadSince(letter.properties(), letter.storeTimestamp());
    }

    /** The value of the property. */
    public String text() {
        String numbers = firstStoreMillis + " " + physicalOffset + " " + queueOffset;
        return consumedBy.isEmpty() ? numbers : numbers + " " + String.join(" ", consumedBy);
    }
}
