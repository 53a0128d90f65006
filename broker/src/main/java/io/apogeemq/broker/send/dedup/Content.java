package io.apogeemq.broker.send.dedup;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.append.AppendRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A message in a request or in the log, as far as it is compared with another.
 *
 * <p>Threads: confined to one; valid as long as the buffer of its body.
 */
final class Content {

    /** Tracing agents set these anew for each attempt: W3C, Zipkin, Jaeger, SkyWalking. */
    private static final List<String> TRACING_PREFIXES =
            List.of("traceparent", "tracestate", "x-b3-", "uber-trace-id", "sw8");

    private static final byte[] REAL_TOPIC =
            PropertyKeys.REAL_TOPIC.getBytes(StandardCharsets.US_ASCII);

    private final Kind kind;
    private final int flag;
    private final int compression;
    private final ByteBuffer body;
    private final byte[] properties;

    /** How a message is sent or stored. */
    enum Kind {
        AT_ONCE,
        /** Stored at once, without any delay that its properties name. */
        IN_BATCH,
        DELAYED,
        HALF;

        /** The kind of a single message that is stored in this topic. */
        static Kind of(String storedIn) {
            return switch (storedIn) {
                case TopicName.TRANSACTION_HALF -> HALF;
                case TopicName.SCHEDULE, TopicName.TIMER_WHEEL -> DELAYED;
                default -> AT_ONCE;
            };
        }
    }

    Content(Kind kind, int flag, int sysFlag, ByteBuffer body, byte[] properties) {
        this.kind = kind;
        this.flag = flag;
        this.compression = sysFlag & (SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK);
        this.body = body;
        this.properties = properties;
    }

    static Content of(AppendRequest message) {
        return new Content(
                Kind.of(message.topic()),
                message.flag(),
                message.sysFlag(),
                message.body(),
                Arrays.copyOf(message.properties(), message.propertiesLength()));
    }

    static Content of(SourceRecord record) {
        return new Content(
                Kind.of(record.topic()),
                record.flag(),
                record.sysFlag(),
                record.body(),
                record.encodedProperties());
    }

    boolean isHalf() {
        return kind == Kind.HALF;
    }

    /** Empty if it has none. */
    String uniqueKey() {
        return property(PropertyKeys.UNIQUE_KEY);
    }

    /** Whether a consumer of the topic sends it there again: it has failed there, or waited. */
    boolean returnsTo(String topic) {
        return property(PropertyKeys.RETRY_TOPIC).equals(topic) || waitedFor().equals(topic);
    }

    /** The real topic as the producer sent it. Of a message that is to wait, the last one is ours. */
    private String waitedFor() {
        int end = properties.length;
        if (kind == Kind.DELAYED || kind == Kind.HALF) {
            long ours = PropertyScanner.find(properties, 0, end, REAL_TOPIC);
            end = PropertyScanner.position(ours) - REAL_TOPIC.length - 1;
        }
        return PropertyScanner.text(properties, 0, end, REAL_TOPIC);
    }

    boolean hasKeys() {
        return property(PropertyKeys.KEYS).chars().anyMatch(c -> c != ' ');
    }

    /** Whether both have a property with the same bytes. */
    boolean hasSame(byte[] name, Content other) {
        byte[] mine = value(name);
        return mine.length > 0 && Arrays.equals(mine, other.value(name));
    }

    /** Whether the application has put the same into a later message. */
    boolean isSameAs(Content later) {
        boolean hasDelays = later.kind != Kind.IN_BATCH;
        return (hasDelays || kind != Kind.DELAYED)
                && flag == later.flag
                && compression == later.compression
                && body.equals(later.body)
                && chosenProperties(hasDelays).equals(later.chosenProperties(hasDelays));
    }

    private Map<String, String> chosenProperties(boolean withDelays) {
        Map<String, String> chosen = new HashMap<>();
        MessageProperties.parse(properties, 0, properties.length)
                .forEach(
                        (name, value) -> {
                            if (isChosen(name)
                                    && (withDelays || !PropertyKeys.Trait.WAITS.isOf(name))) {
                                chosen.put(name, value);
                            }
                        });
        return chosen;
    }

    private static boolean isChosen(String name) {

        String lowerCase = name.toLowerCase(Locale.ROOT);
        return PropertyKeys.Trait.DISTINCT.isOf(name)
                && TRACING_PREFIXES.stream().noneMatch(lowerCase::startsWith);
    }

    private String property(String name) {
        return new String(value(name.getBytes(StandardCharsets.US_ASCII)), StandardCharsets.UTF_8);
    }

    private byte[] value(byte[] name) {
        long found = PropertyScanner.find(properties, 0, properties.length, name);
        int from = found == PropertyScanner.NOT_FOUND ? 0 : PropertyScanner.position(found);
        int length = found == PropertyScanner.NOT_FOUND ? 0 : PropertyScanner.length(found);
        return Arrays.copyOfRange(properties, from, from + length);
    }
}
