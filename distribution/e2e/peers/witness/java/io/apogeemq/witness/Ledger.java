package io.apogeemq.witness;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * What clients were told about numbered messages, to be compared with what the brokers have in the
 * end. Guarded by itself.
 */
final class Ledger {
    record Place(MessageQueue queue, long offset) {}

    private record Receipt(int sender, int number, Place place) {}

    private final Map<Integer, Integer> attempts = new HashMap<>(); // by number
    private final List<Receipt> receipts = new ArrayList<>();
    private final Map<Place, Integer> concurrent = new HashMap<>();
    private final Map<Place, Integer> orderly = new LinkedHashMap<>(); // by first delivery
    private final List<Place> rewritten = new ArrayList<>();
    private final int[] receiptsBySender;
    private int consumed;
    private int repeated;

    Ledger(int senders) {
        receiptsBySender = new int[senders];
    }

    /** The client sends a message, or retries it. */
    synchronized void attempt(int number) {
        attempts.merge(number, 1, Integer::sum);
    }

    synchronized void acknowledge(int sender, int number, Place place) {
        receipts.add(new Receipt(sender, number, place));
        receiptsBySender[sender]++;
    }

    synchronized void deliver(boolean isOrderly, int number, Place place) {
        Integer before = (isOrderly ? orderly : concurrent).putIfAbsent(place, number);
        if (before != null) {
            repeated++;
            if (before != number) {
                rewritten.add(place);
            }
        }
    }

    synchronized int acknowledged() {
        return receipts.size();
    }

    synchronized int acknowledgedToEach() {
        return Arrays.stream(receiptsBySender).min().orElseThrow();
    }

    /** The number of acknowledged messages before the first one that a group has yet to get. */
    synchronized int consumed() {
        while (consumed < receipts.size() && isConsumed(receipts.get(consumed).place())) {
            consumed++;
        }
        return consumed;
    }

    private boolean isConsumed(Place place) {
        return concurrent.containsKey(place) && orderly.containsKey(place);
    }

    /** Checks everything against the stored messages, and returns a summary. */
    synchronized String audit(Map<Place, Integer> stored) {
        Map<List<Object>, Long> lastOfSender = new HashMap<>();
        for (Receipt receipt : receipts) {
            Place place = receipt.place();
            Expect.equal(receipt.number(), stored.get(place), "lost: " + receipt);
            Long last = lastOfSender.put(List.of(receipt.sender(), place.queue()), place.offset());
            Expect.isTrue(last == null || last < place.offset(), "reordered: " + receipt);
        }
        Map<Integer, Integer> copies = new HashMap<>();
        for (int number : stored.values()) {
            int found = copies.merge(number, 1, Integer::sum);
            Expect.isTrue(found <= attempts.get(number), "stored more often than sent: " + number);
        }
        stored.keySet().forEach(place -> Expect.isTrue(isConsumed(place), "skipped: " + place));
        Expect.equal(List.of(), rewritten, "places that had two messages");
        for (Map<Place, Integer> group : List.of(concurrent, orderly)) {
            group.forEach(
                    (place, number) -> Expect.equal(number, stored.get(place), "read at " + place));
        }
        Map<MessageQueue, Long> delivered = new HashMap<>();
        for (Place place : orderly.keySet()) {
            long next = delivered.merge(place.queue(), 1L, Long::sum) - 1;
            Expect.equal(next, place.offset(), "orderly delivery from " + place.queue());
        }
        return "sent=%d acknowledged=%d stored=%d stored-by-retries=%d delivered-again=%d"
                .formatted(
                        attempts.size(),
                        receipts.size(),
                        stored.size(),
                        stored.size() - copies.size(),
                        repeated);
    }
}
