package io.apogeemq.broker.lookup;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Live
class FindProcessorTest {
    private static final Duration TOOLS_WAIT = Duration.ofSeconds(5);

    /** A producer that sends one message object in a loop keeps its unique key. */
    @Test
    void findsADelayedMessageThatWasSentAThousandTimes(@TempDir Path directory) {
        try (var broker = new BrokerFixture(directory)) {
            broker.createTopic("T", 1, 6);
            String properties =
                    "UNIQ_KEY\1same\2KEYS\1k\2DELAY\0011\2note\1" + "x".repeat(200) + "\2";
            for (int round = 0; round < 5; round++) {
                IntStream.range(0, 200)
                        .mapToObj(
                                i ->
                                        broker.sendAsync(
                                                BrokerFixture.sendHeader("T", 0),
                                                properties,
                                                new byte[1]))
                        .toList()
                        .forEach(BrokerFixture::get);
            }
            broker.awaitVisible("T", 0, 1000);
            var search = new QueryMessageRequestHeader("T", "k", 64, 0, Long.MAX_VALUE, false, "");

            long start = System.nanoTime();
            Answer answer = broker.call(RequestCode.FIND_MESSAGES, search);
            Duration took = Duration.ofNanos(System.nanoTime() - start);

            assertEquals(
                    Collections.nCopies(64, "T"),
                    answer.messages().stream().map(it -> it.topic()).toList());
            assertFasterThan(TOOLS_WAIT, took);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.FIND_MESSAGES, RequestCode.QUERY_MESSAGE})
    void findsAWaitingMessageBehindThousandsWithItsKeyInAnotherTopic(
            int code, @TempDir Path directory) {
        try (var broker = new BrokerFixture(directory)) {
            broker.createTopic("T", 1, 6);
            broker.createTopic("Busy", 1, 6);
            String waiting = "KEYS\1k\2DELAY\00118\2UNIQ_KEY\1";
            broker.send("T", 0, waiting + "ours\2");
            for (int round = 0; round < 10; round++) {
                String id = waiting + round + "-";
                IntStream.range(0, 200)
                        .mapToObj(
                                i ->
                                        broker.sendAsync(
                                                BrokerFixture.sendHeader("Busy", 0),
                                                id + i + "\2",
                                                new byte[1]))
                        .toList()
                        .forEach(BrokerFixture::get);
            }
            broker.awaitVisible(TopicName.SCHEDULE, 17, 2001);

            Answer answer =
                    broker.call(
                            code,
                            new QueryMessageRequestHeader(
                                    "T", "k", 64, 0, Long.MAX_VALUE, false, ""));

            assertEquals(
                    List.of("ours"), answer.messages().stream().map(it -> it.msgId()).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RequestCode.FIND_MESSAGES, RequestCode.QUERY_MESSAGE})
    void anAnswerWithoutRoomForAllSaysSo(int code, @TempDir Path directory) {
        try (var broker = new BrokerFixture(directory)) {
            broker.createTopic("T", 1, 6);
            for (int i = 0; i < 20; i++) {
                broker.send("T", 0, "KEYS\1k\2", new byte[500_000]);
            }
            broker.awaitVisible("T", 0, 20);

            Answer all =
                    broker.call(
                            code,
                            new QueryMessageRequestHeader(
                                    "T", "k", 64, 0, Long.MAX_VALUE, false, ""));
            Answer few =
                    broker.call(
                            code,
                            new QueryMessageRequestHeader(
                                    "T", "k", 3, 0, Long.MAX_VALUE, false, ""));

            assertEquals(16, all.messages().size());
            assertEquals(
                    "older messages did not fit into the answer: name an earlier time",
                    all.remark());
            assertEquals(3, few.messages().size());
            assertEquals("", Objects.toString(few.remark(), ""));
        }
    }
}
