package io.apogeemq.store.commitlog;

import io.apogeemq.common.message.ByteSearch;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.append.BatchCheck;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Light queues that a record belongs to, besides its own queue.
 *
 * <pre>
 * INNER_MULTI_DISPATCH      names, joined by commas; those that begin with %LMQ% are light queues
 * INNER_MULTI_QUEUE_OFFSET  the record's offset in each, in the same order; empty for other names
 * </pre>
 *
 * Source: store spec, "ConsumeQueue", section 5. Invalid names and numbers are skipped one by one;
 * RocketMQ's dispatch gets stuck on such a record.
 *
 * <p>A record in {@link #DELETIONS} deletes the queues that it names.
 */
public final class LightQueues {

    /** Internal topic; ApogeeMQ only. */
    public static final String DELETIONS = TopicName.SYSTEM_PREFIX + "LIGHT_QUEUE_DELETIONS";

    static final int MAX_DIGITS = 15; // more than any queue reaches

    private static final byte[] QUEUES = ascii(PropertyKeys.INNER_MULTI_DISPATCH);
    private static final byte[] OFFSETS = ascii(PropertyKeys.INNER_MULTI_QUEUE_OFFSET);
    private static final byte[] CHANNEL = ascii(PropertyKeys.LITE_TOPIC);

    private LightQueues() {}

    /** Whether a topic is a light queue. */
    public static boolean isLight(String topic) {
        return LightQueueName.isLight(topic);
    }

    /** A message's offset in a light queue; the queue id is always 0. */
    public record Place(String queue, long queueOffset) {}

    /** False for the topics of copies, which keep the properties of their originals. */
    public static boolean mayHaveThem(String topic) {
        return TopicName.isSendable(topic)
                && !TopicName.isRetry(topic)
                && !TopicName.isDeadLetter(topic);
    }

    /** The topic that owns a light queue, if a message in some topic creates it. */
    public static String parentOf(String queue, String topic) {
        String named = LightQueueName.parentIn(queue);
        return named.isEmpty() ? topic : named;
    }

    /**
     * Whether encoded properties ask for light queues. Hot: both names have a 'P', which the usual
     * properties lack, so most take one quick pass.
     */
    public static boolean areNamedIn(ByteBuffer text, int at, int length) {
        return ByteSearch.first(text, at, at + length, (byte) 'P') < at + length
                && (PropertyScanner.find(text, at, length, QUEUES) != PropertyScanner.NOT_FOUND
                        || PropertyScanner.find(text, at, length, CHANNEL)
                                != PropertyScanner.NOT_FOUND);
    }

    /** The light queues of the record in the scanner. */
    public static List<Place> of(RecordScanner scanner) {
        String numbers = scanner.property(OFFSETS);
        if (numbers.isEmpty() || !scanner.isQueued() || !mayHaveThem(scanner.topic())) {
            return List.of();
        }
        String[] names = scanner.property(QUEUES).split(",", -1);
        String[] offsets = numbers.split(",", -1);
        List<Place> places = new ArrayList<>();
        for (int i = 0; i < Math.min(names.length, offsets.length); i++) {
            if (LightQueueName.problem(names[i]).isEmpty() && isNumber(offsets[i])) {
                places.add(new Place(names[i], Long.parseLong(offsets[i])));
            }
        }
        return places;
    }

    private static boolean isNumber(String text) {
        return !text.isEmpty()
                && text.length() <= MAX_DIGITS
                && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    /** The light queues that the record in the scanner deletes. */
    public static List<String> deletedBy(RecordScanner scanner) {
        return scanner.hasTopic(DELETIONS)
                ? List.of(scanner.property(QUEUES).split(",", -1))
                : List.of();
    }

    /** The valid names that a copy asks for. A channel becomes that of the copy's topic. */
    static List<String> wantedBy(AppendRequest copy) {
        Set<String> names = new LinkedHashSet<>();
        String channel = text(copy, CHANNEL);
        if (LightQueueName.channelProblem(channel).isEmpty()) {
            names.add(LightQueueName.ofChannel(copy.topic(), channel));
        }
        for (String name : text(copy, QUEUES).split(",", -1)) {
            channel = LightQueueName.channelIn(name);
            names.add(channel.isEmpty() ? name : LightQueueName.ofChannel(copy.topic(), channel));
        }
        return names.stream().filter(name -> LightQueueName.problem(name).isEmpty()).toList();
    }

    private static String text(AppendRequest message, byte[] name) {
        return PropertyScanner.text(
                message.properties(), message.propertiesOffset(), message.propertiesLength(), name);
    }

    /** The properties of a message without the two that place it, ready to be added to. */
    static byte[] otherProperties(AppendRequest message) {
        int from = message.propertiesOffset();
        byte[] all =
                Arrays.copyOfRange(message.properties(), from, from + message.propertiesLength());
        byte[] rest = PropertyScanner.without(PropertyScanner.without(all, QUEUES), OFFSETS);
        if (rest.length > 0 && rest[rest.length - 1] != MessageProperties.VALUE_END) {
            rest = Arrays.copyOf(rest, rest.length + 1);
            rest[rest.length - 1] = MessageProperties.VALUE_END;
        }
        return rest;
    }

    /** Encodes one property; nothing without values. */
    static byte[] property(String name, List<String> values) {
        return values.isEmpty()
                ? new byte[0]
                : (name
                                + MessageProperties.NAME_END
                                + String.join(",", values)
                                + MessageProperties.VALUE_END)
                        .getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Notices properties that name light queues, during a pass that is made anyway. Hot. */
    static final class Finder implements BatchCheck {
        boolean found;

        @Override
        public void message(int index, int bodyBytes) {
            // not called
        }

        @Override
        public boolean looksAt(byte first) {
            return first == 'I' || first == '_';
        }

        @Override
        public void property(byte[] text, int start, int end) {
            found |= isNamed(QUEUES, text, start, end) || isNamed(CHANNEL, text, start, end);
        }

        private static boolean isNamed(byte[] name, byte[] text, int start, int end) {
            int nameEnd = start + name.length;
            return nameEnd < end
                    && text[nameEnd] == MessageProperties.NAME_END
                    && Arrays.equals(text, start, nameEnd, name, 0, name.length);
        }
    }
}
