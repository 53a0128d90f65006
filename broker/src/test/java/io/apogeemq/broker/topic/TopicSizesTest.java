package io.apogeemq.broker.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.topic.TopicSummaries;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Live
class TopicSizesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 17, 39})
    void aRestartKeepsTheSizeWhereverTheLargeMessageLies(int large, @TempDir Path directory) {
        try (var broker = new BrokerFixture(directory)) {
            broker.createTopic("T", 2, 6);
            for (int i = 0; i < 40; i++) {
                broker.send("T", i % 2, "", new byte[i == large ? 200_000 : 100]);
            }
            broker.awaitVisible("T", 1, 20);
            long before = bytes(broker);

            broker.restart();
            assertEquals(before, bytes(broker), before / 100.0);

            broker.send("T", 0, "", new byte[200_000]);
            broker.awaitVisible("T", 0, 21);
            assertEquals(before + 200_000, bytes(broker), before / 100.0);
        }
    }

    private static long bytes(BrokerFixture broker) {
        byte[] body = broker.call(RequestCode.LIST_TOPIC_SUMMARIES, CommandHeader.EMPTY).body();
        return WireJson.read(body, TopicSummaries.class).topics().stream()
                .filter(it -> it.topic().equals("T"))
                .mapToLong(TopicSummary::bytes)
                .sum();
    }
}
