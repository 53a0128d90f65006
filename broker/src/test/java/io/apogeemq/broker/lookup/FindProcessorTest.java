package io.apogeemq.broker.lookup;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.query.QueryMessageRequestHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
