package io.apogeemq.broker.delay;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.timer.ListTimersRequestHeader;
import io.apogeemq.remoting.protocol.timer.WaitingTimer;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.timer.TimerConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new master goes on with the timers that RocketMQ's master may not have delivered. */
@Live
class TimerProgressTest {
    @TempDir Path directory;

    @Test
    void keepsTimersThatWereNotTakenInOrJustRolled() throws IOException {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            broker.createTopic("Orders", 1, 6);
            send(broker, "delivered", Duration.ofHours(1));
            send(broker, "rolled", Duration.ofHours(70));
            send(broker, "notTakenIn", Duration.ofHours(1));
        }
        try (MessageStore store =
                MessageStore.open(
                        BrokerFixture.config(directory).store(),
                        (topic, queueId, offset, tags, time) -> {},
                        Clock.SYSTEM,
                        StoreFiles.onDisk(),
                        Loops.threads())) {
            store.start();
            long rolled =
                    store.storeTimestamp(TopicName.TIMER_WHEEL, 0, 1) + Timers.ROLL_WINDOW_MILLIS;
            byte[] progress =
                    ByteBuffer.allocate(56).putLong(0, rolled + 2_000).putLong(24, 2).array();
            new TimerProgress(store, TimerConfig.DEFAULT).copy(progress, store.offsets().max());
        }

        try (BrokerFixture broker = new BrokerFixture(directory)) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(
                            () -> assertEquals(List.of("notTakenIn", "rolled"), waiting(broker)));
        }
    }

    private static void send(BrokerFixture broker, String key, Duration delay) {
        broker.send(
                "Orders", 0, "TIMER_DELAY_SEC\1" + delay.toSeconds() + "\2UNIQ_KEY\1" + key + "\2");
    }

    private static List<String> waiting(BrokerFixture broker) {
        byte[] body =
                broker.call(RequestCode.LIST_TIMERS, new ListTimersRequestHeader("", 0, 10)).body();
        return WireJson.read(body, WaitingTimerList.class).timers().stream()
                .map(WaitingTimer::msgId)
                .toList();
    }
}
