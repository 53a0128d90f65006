package io.apogeemq.broker.send;

import io.apogeemq.broker.counters.MessageType;
import io.apogeemq.broker.redelivery.PropertyRoom;
import io.apogeemq.broker.send.PropertyNames.Treatment;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.Priority;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.UniqueKeys;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds the stored properties from those of the producer in one pass: removes broker-only entries,
 * and adds region, trace switch, cluster and a missing unique key.
 *
 * <p>Malformed entries (no name, no value) are removed, as in RocketMQ. Source: broker spec,
 * "Sending" section 3; wire spec, "Message properties text".
 *
 * <p>Threads: confined to one thread; the result is valid until the next call.
 *
 * <p>Hot path: allocates only the string of the unique key.
 */
final class PropertyRewrite {
    private static final byte NAME_END = (byte) MessageProperties.NAME_END;
    private static final byte VALUE_END = (byte) MessageProperties.VALUE_END;
    private static final int MIN_ENTRY_BYTES = 3;
    private static final int USUAL_BYTES = 512;
    private static final int DELIVERY_BYTES = 64; // three names and two numbers

    private static final byte[] UNIQUE_KEY_NAME = ascii(PropertyKeys.UNIQUE_KEY);
    private static final byte[] DELAY = ascii(PropertyKeys.DELAY);
    private static final byte[] DELAY_SECONDS = ascii(PropertyKeys.TIMER_DELAY_SEC);
    private static final byte[] DELAY_MILLIS = ascii(PropertyKeys.TIMER_DELAY_MS);
    private static final byte[] DLQ_ORIGIN = ascii(PropertyKeys.DLQ_ORIGIN_TOPIC);
    private static final byte[] TIMER_OUT = ascii(PropertyKeys.TIMER_OUT_MS);
    private static final byte[] RECALLED = ascii(PropertyKeys.TIMER_DELETE_UNIQUE_KEY);
    private static final byte[] KEYS = ascii(PropertyKeys.KEYS);
    private static final byte[] REAL_TOPIC = ascii(PropertyKeys.REAL_TOPIC);
    private static final byte[] REAL_QUEUE_ID = ascii(PropertyKeys.REAL_QUEUE_ID);
    private static final byte[] RETRY_TOPIC = ascii(PropertyKeys.RETRY_TOPIC);
    private static final byte[] PRIORITY = ascii(PropertyKeys.PRIORITY);
    private static final byte[] REQUESTER = ascii(PropertyKeys.REPLY_TO_CLIENT);
    private static final byte[] CORRELATION_ID = ascii(PropertyKeys.CORRELATION_ID);
    private static final byte[] PRODUCER_GROUP = ascii(PropertyKeys.PRODUCER_GROUP);
    private static final byte[] TRANSACTION_ID = ascii(PropertyKeys.TRANSACTION_ID);

    private final PropertyNames names;
    private final UniqueKeys uniqueKeys;
    private final DeliveryTime deliveryTime;
    private final byte[] suffix; // added to every message

    private byte[] out = new byte[USUAL_BYTES];
    private int length;
    private int uniqueKeyOffset; // in out
    private int uniqueKeyLength; // 0: none so far
    private boolean isKeySent; // whether the producer sent the unique key
    private boolean waits;
    private long delayLevel;
    private Treatment timer; // KEEP: the message has no delivery time
    private long deliverAt; // 0: none
    private long timerValue;
    private long startTime; // 0: none

    private String recalled = ""; // as the producer names it
    private boolean isTransactional;
    private boolean hasShardingKey;
    private int priority;
    private boolean namesRequester;
    private boolean hasAddress;

    /**
     * @param suffix encoded properties added to every message
     */
    PropertyRewrite(
            PropertyNames names, UniqueKeys uniqueKeys, DeliveryTime deliveryTime, byte[] suffix) {
        this.names = names;
        this.uniqueKeys = uniqueKeys;
        this.deliveryTime = deliveryTime;
        this.suffix = suffix;
    }

    /** Encodes the properties that this broker adds to every message. */
    static byte[] suffix(String regionId, boolean traceOn, String cluster) {
        return MessageProperties.builder()
                .put(PropertyKeys.REGION, regionId)
                .put(PropertyKeys.TRACE_ON, Boolean.toString(traceOn))
                .put(PropertyKeys.CLUSTER, cluster)
                .build()
                .encodeToBytes();
    }

    /**
     * Rewrites {@code text[offset .. offset + textLength)}.
     *
     * @throws RequestRefused if the message must not be stored
     */
    void rewrite(byte[] text, int offset, int textLength) {
        collect(text, offset, textLength, MessageProperties.MAX_BYTES);
        if (timer != Treatment.KEEP && delayLevel == 0) {
            recalled = PropertyScanner.text(text, offset, textLength, RECALLED);
        }
        boolean hasDelay = timer == Treatment.DELAY_SECONDS || timer == Treatment.DELAY_MILLIS;
        if (hasDelay
                && PropertyScanner.find(text, offset, textLength, TIMER_OUT)
                        != PropertyScanner.NOT_FOUND) {
            // A received message is sent on. As in RocketMQ, it does not wait a second time.
            timer = Treatment.DELIVER_AT; // a new time counts
            timerValue = deliverAt;
            keep(without(DELAY_SECONDS, DELAY_MILLIS));
        }
        if (length > MessageProperties.MAX_BYTES) {
            throw IllegalMessage.propertiesTooLong(length);
        }
    }

    /**
     * As {@link #rewrite}, for a message that its consumer gives up. The client has added to
     * properties that may have been full, and a refusal would block the queue.
     */
    void rewriteDeadLetter(byte[] text, int offset, int textLength) {
        collect(text, offset, textLength, 2 * MessageProperties.MAX_BYTES);
        // The delay is that of a retry. RETRY_TOPIC alone names the origin, as only that is
        // checked.
        keep(PropertyRoom.trimmedFully(without(DELAY, DLQ_ORIGIN)));
    }

    private byte[] without(byte[]... unwanted) {
        byte[] kept = Arrays.copyOf(out, length);
        for (byte[] name : unwanted) {
            kept = PropertyScanner.without(kept, name);
        }
        return kept;
    }

    private void keep(byte[] kept) {
        length = kept.length;
        System.arraycopy(kept, 0, out, 0, length);
        uniqueKeyOffset =
                PropertyScanner.position(PropertyScanner.find(out, 0, length, UNIQUE_KEY_NAME));
    }

    private void collect(byte[] text, int offset, int textLength, int maxTextBytes) {
        length = 0;
        uniqueKeyLength = 0;
        waits = true;
        delayLevel = 0;
        isTransactional = false;
        hasShardingKey = false;
        priority = Priority.NONE;
        namesRequester = false;
        hasAddress = false;
        timer = Treatment.KEEP;
        deliverAt = 0;
        startTime = 0;
        recalled = "";
        if (textLength > maxTextBytes) {
            throw IllegalMessage.propertiesTooLong(textLength);
        }
        reserve(textLength + 1 + suffix.length);
        int end = offset + textLength;
        int start = offset;
        while (start < end) {
            int entryEnd = PropertyScanner.valueEnd(text, start, end);
            int nameEnd = PropertyScanner.nameEnd(text, start, entryEnd);
            boolean isReadable =
                    entryEnd - start >= MIN_ENTRY_BYTES
                            && nameEnd > start
                            && nameEnd < entryEnd - 1;
            if (isReadable) {
                take(text, start, nameEnd, entryEnd);
            }
            start = entryEnd + 1;
        }
        System.arraycopy(suffix, 0, out, length, suffix.length);
        length += suffix.length;
        isKeySent = uniqueKeyLength > 0;
        if (!isKeySent) {
            addUniqueKey();
        }
    }

    private void take(byte[] text, int start, int nameEnd, int entryEnd) {
        int valueStart = nameEnd + 1;
        int valueLength = entryEnd - valueStart;
        Treatment treatment = names.of(text, start, nameEnd - start);
        switch (treatment) {
            case KEEP -> {}
            case DROP -> {
                return;
            }
            case UNIQUE_KEY -> {
                uniqueKeyOffset = length + valueStart - start;
                uniqueKeyLength = valueLength;
            }
            case START_TIME -> {
                var value = new String(text, valueStart, valueLength, StandardCharsets.US_ASCII);
                startTime = StartTimes.parse(value);
            }
            case SHARDING_KEY -> hasShardingKey = true;
            case PRIORITY ->
                    priority =
                            Priority.parse(
                                    new String(
                                            text,
                                            valueStart,
                                            valueLength,
                                            StandardCharsets.US_ASCII));
            case REQUESTER -> namesRequester = true;
            case ADDRESS -> hasAddress = true;
            case DROPPED_ADDRESS -> {
                hasAddress = true;
                return;
            }
            case WAIT -> waits = !isFalse(text, valueStart, valueLength);
            case DELAY_LEVEL ->
                    delayLevel = Math.max(0, DeliveryTime.number(text, start, nameEnd, entryEnd));
            case DELAY_SECONDS, DELAY_MILLIS, DELIVER_AT -> {
                long value = DeliveryTime.number(text, start, nameEnd, entryEnd);
                if (treatment == Treatment.DELIVER_AT) {
                    deliverAt = value;
                }
                if (timer == Treatment.KEEP || treatment.compareTo(timer) < 0) {
                    timer = treatment;
                    timerValue = value;
                }
            }
            case TRANSACTION ->
                    isTransactional = DeliveryTime.isTransactional(text, valueStart, entryEnd);
        }
        int entryLength = entryEnd - start;
        System.arraycopy(text, start, out, length, entryLength);
        length += entryLength;
        out[length++] = VALUE_END;
    }

    private void addUniqueKey() {
        byte[] key = ascii(uniqueKeys.next());
        uniqueKeyOffset = length + UNIQUE_KEY_NAME.length + 1;
        uniqueKeyLength = key.length;
        append(UNIQUE_KEY_NAME, key);
    }

    private void append(byte[] name, byte[] value) {
        reserve(name.length + value.length + 2);
        System.arraycopy(name, 0, out, length, name.length);
        length += name.length;
        out[length++] = NAME_END;
        System.arraycopy(value, 0, out, length, value.length);
        length += value.length;
        out[length++] = VALUE_END;
    }

    /** Whether the request names queues besides its own. */
    boolean hasAddress() {
        return hasAddress;
    }

    boolean namesRequester() {
        return namesRequester;
    }

    String requester() {
        return PropertyScanner.text(out, 0, length, REQUESTER);
    }

    String correlationId() {
        return PropertyScanner.text(out, 0, length, CORRELATION_ID);
    }

    /** Whether this is a timer that cancels another one of the same second. */
    boolean isRecall() {
        return !recalled.isEmpty();
    }

    /** Names the message to cancel together with this topic, so that no other topic is affected. */
    void addRecall(String topic) {
        String prefix = topic + '+';
        String key = recalled.startsWith(prefix) ? recalled.substring(prefix.length()) : recalled;
        keep(without(KEYS));
        append(
                KEYS,
                key.getBytes(StandardCharsets.UTF_8)); // a message's recall is found by this key
        append(RECALLED, (prefix + key).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Adds when and where the message is to be delivered.
     *
     * @throws RequestRefused if there is no room for that
     */
    void addDelivery(long dueMillis, String topic, int queueId) {
        append(TIMER_OUT, ascii(Long.toString(dueMillis)));
        addRealQueue(topic, queueId);
    }

    /**
     * Adds where the message is to be delivered later.
     *
     * @throws RequestRefused if there is no room for that
     */
    void addRealQueue(String topic, int queueId) {
        append(REAL_TOPIC, topic.getBytes(StandardCharsets.UTF_8));
        append(REAL_QUEUE_ID, ascii(Integer.toString(queueId)));
        if (length > MessageProperties.MAX_BYTES) {
            throw IllegalMessage.propertiesTooLong(length);
        }
    }

    /**
     * Adds what a half message needs: where to deliver it, and the id of its transaction.
     *
     * @throws RequestRefused if there is no room for that, or nobody could end the transaction
     */
    void addTransaction(String topic, int queueId) {
        if (!has(PRODUCER_GROUP)) {
            throw IllegalMessage.transactionWithoutGroup();
        }
        append(TRANSACTION_ID, uniqueKey().getBytes(StandardCharsets.UTF_8));
        addRealQueue(topic, queueId);
    }

    private void reserve(int more) {
        if (length + more > out.length) {
            out = Arrays.copyOf(out, Math.max(length + more, out.length * 2));
        }
    }

    /** The result: its first {@link #length} bytes are valid. */
    byte[] bytes() {
        return out;
    }

    int length() {
        return length;
    }

    /** The unique key: the producer's, or a generated one. */
    String uniqueKey() {
        return new String(out, uniqueKeyOffset, uniqueKeyLength, StandardCharsets.UTF_8);
    }

    /** The unique key sent by the producer, or an empty text. */
    String sentUniqueKey() {
        return isKeySent ? uniqueKey() : "";
    }

    /** False if the producer does not want to wait for the flush. */
    boolean waits() {
        return waits;
    }

    /** The delay level that the producer asks for; 0: none. */
    long delayLevel() {
        return delayLevel;
    }

    /** Lowers the delay level to the last one, since applications count upwards, and returns it. */
    int limitDelayLevel(int lastLevel) {
        if (delayLevel > lastLevel) {
            delayLevel = lastLevel;
            append(DELAY, ascii(Integer.toString(lastLevel))); // of equal names the last counts
        }
        return (int) delayLevel;
    }

    /**
     * Whether this is a half message. A committed one that is sent on is marked like one, but names the
     * group of its first producer, where a transactional producer puts its own.
     */
    boolean opensTransaction(String producerGroup) {
        if (!isTransactional) {
            return false;
        }
        boolean wasReceived = has(TRANSACTION_ID) || has(REAL_TOPIC);
        return !wasReceived || transactionGroup().equals(producerGroup);
    }

    /** The producer group that is asked about a half message. */
    String transactionGroup() {
        return PropertyScanner.text(out, 0, length, PRODUCER_GROUP);
    }

    private boolean has(byte[] name) {
        return PropertyScanner.find(out, 0, length, name) != PropertyScanner.NOT_FOUND;
    }

    /** What the message counts as, unless it waits. */
    MessageType type() {
        if (priority != Priority.NONE) {
            return MessageType.PRIORITY;
        }
        return hasShardingKey ? MessageType.FIFO : MessageType.NORMAL;
    }

    /**
     * The queue of its priority, or else the usual one. As in RocketMQ, order, a delay and a transaction
     * win, and remove the priority. A message that has failed keeps it for a redrive.
     */
    int queueIn(TopicConfig topic, int usual, String producerGroup) {
        String name = topic.topicName();
        if (priority == Priority.NONE || TopicName.isRetry(name) || TopicName.isDeadLetter(name)) {
            return usual;
        }
        if (hasShardingKey
                || delayLevel > 0
                || dueMillis() != 0
                || opensTransaction(producerGroup)) {
            priority = Priority.NONE;
            keep(without(PRIORITY));
            return usual;
        }
        return Priority.queue(priority, topic.writeQueueNums());
    }

    /** The topic in which a returned message has failed, or an empty text. */
    String originTopic() {
        return PropertyScanner.text(out, 0, length, RETRY_TOPIC);
    }

    /** Whether the message is marked as part of a transaction. */
    boolean isTransactional() {
        return isTransactional;
    }

    /** The delivery time of a cloud's client; 0 if it has none, or one of Apache's properties counts. */
    long startTime() {
        return timer == Treatment.KEEP && delayLevel == 0 ? startTime : 0;
    }

    /** Whether the message has any property that can hold it back. */
    boolean mayWait() {
        return delayLevel > 0 || timer != Treatment.KEEP || startTime > 0 || isTransactional;
    }

    /** Makes that the delivery time. */
    void waitForStartTime() {
        timer = Treatment.DELIVER_AT;
        timerValue = startTime;
    }

    /** Whether {@link #addDelivery} would succeed. */
    boolean hasRoomForDelivery(String topic) {
        return length + topic.length() + DELIVERY_BYTES <= MessageProperties.MAX_BYTES;
    }

    /** Delivery time in milliseconds that the producer asks for; 0: now. */
    long dueMillis() {
        return timer == Treatment.KEEP ? 0 : deliveryTime.dueMillis(timer, timerValue);
    }

    private static boolean isFalse(byte[] text, int offset, int valueLength) {
        return valueLength == 5
                && (text[offset] | 0x20) == 'f'
                && (text[offset + 1] | 0x20) == 'a'
                && (text[offset + 2] | 0x20) == 'l'
                && (text[offset + 3] | 0x20) == 's'
                && (text[offset + 4] | 0x20) == 'e';
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
