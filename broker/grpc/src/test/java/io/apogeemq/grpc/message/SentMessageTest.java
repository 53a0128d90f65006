package io.apogeemq.grpc.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.grpc.status.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class SentMessageTest {
    private static final int MAX_BODY_BYTES = 10;
    private static final Timestamp SOME_TIME = Times.timestamp(1_700_000_000_000L);

    static Stream<Arguments> wrongMessages() {
        Map<String, String> many =
                IntStream.range(0, 129).boxed().collect(Collectors.toMap(i -> "p" + i, i -> "v"));
        return Stream.of(
                arguments(Code.MESSAGE_BODY_EMPTY, valid().clearBody()),
                arguments(
                        Code.MESSAGE_BODY_TOO_LARGE,
                        valid().setBody(ByteString.copyFrom(new byte[MAX_BODY_BYTES + 1]))),
                arguments(Code.ILLEGAL_MESSAGE_ID, with(it -> it.setMessageId(""))),
                arguments(Code.ILLEGAL_MESSAGE_ID, with(it -> it.setMessageId("two words"))),
                arguments(Code.ILLEGAL_MESSAGE_TAG, with(it -> it.setTag("a|b"))),
                arguments(Code.ILLEGAL_MESSAGE_TAG, with(it -> it.setTag(" "))),
                arguments(Code.ILLEGAL_MESSAGE_KEY, with(it -> it.addKeys("a\nb"))),
                arguments(
                        Code.ILLEGAL_MESSAGE_GROUP, with(it -> it.setMessageGroup("组".repeat(22)))),
                arguments(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        valid().putUserProperties("REAL_TOPIC", "Other")),
                arguments(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        valid().putUserProperties("line", "a\nb")),
                arguments(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        with(it -> it.addKeys("a")).putUserProperties("KEYS", "b")),
                arguments(
                        Code.ILLEGAL_MESSAGE_PROPERTY_KEY,
                        valid().putUserProperties("TAGS", "paid")),
                arguments(Code.MESSAGE_PROPERTIES_TOO_LARGE, valid().putAllUserProperties(many)),
                arguments(
                        Code.MESSAGE_PROPERTIES_TOO_LARGE,
                        valid().putUserProperties("p", "x".repeat(16 * 1024))),
                arguments(
                        Code.MESSAGE_PROPERTIES_TOO_LARGE,
                        with(it -> it.setTraceContext("x".repeat(40_000)))),
                arguments(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        with(it -> it.setMessageType(MessageType.FIFO))),
                arguments(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        with(it -> it.setMessageType(MessageType.DELAY))),
                arguments(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        with(it -> it.setMessageGroup("g").setDeliveryTimestamp(SOME_TIME))),
                arguments(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        with(
                                it ->
                                        it.setMessageGroup("g")
                                                .setMessageType(MessageType.TRANSACTION))),
                arguments(
                        Code.BAD_REQUEST,
                        with(
                                it ->
                                        it.setMessageType(MessageType.TRANSACTION)
                                                .setOrphanedTransactionRecoveryDuration(
                                                        Times.duration(3_601_000)))),
                arguments(Code.BAD_REQUEST, with(it -> it.setPriority(-1))),
                arguments(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        with(it -> it.setPriority(1).setMessageGroup("g"))),
                arguments(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        with(it -> it.setMessageType(MessageType.PRIORITY))),
                arguments(Code.ILLEGAL_LITE_TOPIC, with(it -> it.setLiteTopic("li te"))),
                arguments(
                        Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                        with(it -> it.setLiteTopic("a").setMessageGroup("g"))));
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("wrongMessages")
    void eachMistakeHasItsCode(Code code, Message.Builder message) {
        Refusal refusal = assertThrows(Refusal.class, () -> properties(message));

        assertEquals(code, refusal.code(), refusal::getMessage);
    }

    @Test
    void aPropertyMayRepeatTheKeysOrTheTag() {
        Message.Builder message = with(it -> it.addKeys("a").addKeys("b").setTag("paid"));
        String stored = SentMessage.of(message.build(), "host", 100).properties();

        message.putUserProperties("KEYS", "a b").putUserProperties("TAGS", "paid");

        assertEquals(stored, SentMessage.of(message.build(), "host", 100).properties());
    }

    @Test
    void aTransactionBelongsToTheGroupThatIsNamedLikeItsTopic() {
        Message.Builder message =
                with(
                        it ->
                                it.setMessageType(MessageType.TRANSACTION)
                                        .setOrphanedTransactionRecoveryDuration(
                                                Times.duration(30_000)));

        assertEquals(
                Map.of(
                        "UNIQ_KEY",
                        "id",
                        "__BORNHOST",
                        "10.0.0.1",
                        "TRAN_MSG",
                        "true",
                        "PGROUP",
                        "Orders",
                        "CHECK_IMMUNITY_TIME_IN_SECONDS",
                        "30"),
                properties(message));
    }

    @Property(tries = 500, seed = "23")
    void noTextAddsOrHidesAProperty(
            @ForAll @IntRange(max = 7) int place,
            @ForAll @Chars({'a', 'ü', ' ', 1, 2}) @StringLength(min = 1, max = 6) String text) {
        List<String> texts =
                new ArrayList<>(
                        List.of("id", "tag", "key", "group", "host", "trace", "name", "value"));
        boolean countsAsUnset = text.isBlank() && (place == 4 || place == 5); // host and trace
        texts.set(place, countsAsUnset ? texts.get(place) : text);
        Message.Builder message =
                with(it ->
                                it.setMessageId(texts.get(0))
                                        .setTag(texts.get(1))
                                        .addKeys(texts.get(2))
                                        .setMessageGroup(texts.get(3))
                                        .setBornHost(texts.get(4))
                                        .setTraceContext(texts.get(5)))
                        .putUserProperties(texts.get(6), texts.get(7));

        try {
            assertEquals(
                    Map.of(
                            "UNIQ_KEY",
                            texts.get(0),
                            "TAGS",
                            texts.get(1),
                            "KEYS",
                            texts.get(2),
                            "__SHARDINGKEY",
                            texts.get(3),
                            "__BORNHOST",
                            texts.get(4),
                            "TRACE_CONTEXT",
                            texts.get(5),
                            texts.get(6),
                            texts.get(7)),
                    properties(message));
        } catch (Refusal e) {
            assertTrue(text.chars().anyMatch(c -> c <= ' '), e::getMessage);
        }
    }

    private static Map<String, String> properties(Message.Builder message) {
        return MessageProperties.parse(
                        SentMessage.of(message.build(), "10.0.0.1", MAX_BODY_BYTES).properties())
                .asMap();
    }

    private static Message.Builder valid() {
        return Message.newBuilder()
                .setTopic(Resource.newBuilder().setName("Orders"))
                .setBody(ByteString.copyFromUtf8("body"))
                .setSystemProperties(SystemProperties.newBuilder().setMessageId("id"));
    }

    private static Message.Builder with(Consumer<SystemProperties.Builder> change) {
        Message.Builder message = valid();
        change.accept(message.getSystemPropertiesBuilder());
        return message;
    }
}
