package io.apogeemq.common.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Tests of {@link Message} and {@link SysFlag}. */
class MessageTest {

    @Test
    void separatesReservedFromUserProperties() {
        Message message =
                Message.builder("T")
                        .body("hello")
                        .tags("A")
                        .keys("k1", "k2")
                        .delayLevel(3)
                        .waitStoreOk(false)
                        .property("color", "red")
                        .build();

        assertEquals(Optional.of("A"), message.tags());
        assertEquals(List.of("k1", "k2"), message.keys());
        assertEquals(3, message.delayLevel());
        assertFalse(message.isWaitStoreOk());
        assertEquals(Map.of("color", "red"), message.userProperties());
    }

    @Test
    void hasTheLastDelayThatWasSet() {
        Message.Builder builder = Message.builder("T");

        assertEquals(
                Map.of(PropertyKeys.TIMER_DELAY_MS, "2000"),
                builder.delayLevel(3)
                        .deliverAfter(Duration.ofSeconds(2))
                        .build()
                        .properties()
                        .asMap());
        assertEquals(
                Map.of(PropertyKeys.TIMER_DELIVER_MS, "5"),
                builder.deliverAt(Instant.ofEpochMilli(5)).build().properties().asMap());
        assertEquals(
                Map.of(PropertyKeys.DELAY, "4"),
                builder.delayLevel(4).build().properties().asMap());
    }

    @Test
    void saysWhenItIsSentOnToTheTopicThatItCameFrom() {
        MessageExt received = received("T", MessageProperties.builder());
        MessageExt dead =
                received("%DLQ%G", MessageProperties.builder().put(PropertyKeys.RETRY_TOPIC, "T"));

        for (MessageExt message : List.of(received, dead)) {
            assertEquals(
                    Optional.of("T"), message.toMessage("T").property(PropertyKeys.RETRY_TOPIC));
            assertEquals(
                    Optional.empty(), message.toMessage("U").property(PropertyKeys.RETRY_TOPIC));
        }
    }

    @Test
    void keepsItsPriorityWhenSentOnButItsChannelOnlyWithinItsTopic() {
        MessageExt lite =
                received("T", MessageProperties.builder().put(PropertyKeys.LITE_TOPIC, "c"));
        var urgent = MessageProperties.builder().put(PropertyKeys.PRIORITY, "3");

        assertEquals(Optional.empty(), lite.toMessage("U").liteTopic());
        assertEquals(Optional.of("c"), lite.toMessage("T").liteTopic());
        assertEquals(OptionalInt.of(3), received("T", urgent).toMessage("U").priority());
        MessageExt ordered = received("T", urgent.put(PropertyKeys.SHARDING_KEY, "k"));
        assertEquals(OptionalInt.empty(), ordered.toMessage("U").priority());
    }

    private static MessageExt received(String topic, MessageProperties.Builder with) {
        var host = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return new MessageExt(
                topic, 0, 0, 0, 0, 0, 0, host, 0, host, 0, 0, 0, new byte[1], with.build(), 0);
    }

    @Test
    void refusesReservedNames() {
        Message.Builder builder = Message.builder("T");

        assertThrows(
                IllegalArgumentException.class,
                () -> builder.property(PropertyKeys.UNIQUE_KEY, "x"));
        assertThrows(
                IllegalArgumentException.class,
                () -> builder.property(PropertyKeys.TRANSIENT_PREFIX + "x", "x"));
    }

    @Test
    void doesNotPrintItsBody() {
        assertFalse(Message.builder("T").body("secret").build().toString().contains("secret"));
    }

    @Test
    void compressionAndTransactionShareTheFlagWithoutTouchingEachOther() {
        int flag = SysFlag.withTransactionType(SysFlag.MULTI_TAGS, TransactionType.PREPARED);
        flag = SysFlag.withCompression(flag, CompressionType.ZSTD);
        flag = SysFlag.withCompression(flag, CompressionType.ZLIB);

        assertEquals(0x307, flag);
        assertEquals(TransactionType.PREPARED, SysFlag.transactionType(flag));
        assertEquals(CompressionType.ZLIB, SysFlag.compressionType(flag));
        assertEquals(0x6, SysFlag.withoutCompression(flag));
        assertTrue(SysFlag.isCompressed(flag));
    }

    @Test
    void anUnknownCompressionIsAnError() {
        assertEquals(CompressionType.ZLIB, SysFlag.compressionType(SysFlag.COMPRESSED));
        assertThrows(RecordFormatException.class, () -> SysFlag.compressionType(0x701));
    }

    @Test
    void everyTransactionTypeIsReadBack() {
        for (TransactionType type : TransactionType.values()) {
            assertEquals(type, SysFlag.transactionType(SysFlag.withTransactionType(-1, type)));
        }
    }
}
