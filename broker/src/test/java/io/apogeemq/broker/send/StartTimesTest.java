package io.apogeemq.broker.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The delivery time of the clouds' clients. */
@Live
class StartTimesTest {
    private static final String NAME = "__STARTDELIVERTIME";
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 1, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private static String in(Duration time) {
        return NAME + "\1" + (System.currentTimeMillis() + time.toMillis()) + "\2";
    }

    /** Whether it is in its queue before the next message. */
    private boolean arrivesAtOnce(String properties) {
        Answer answer = broker.send("T", 0, properties);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        return broker.send("T", 0).number("queueOffset") == 1;
    }

    @Test
    void aMessageWaitsAndKeepsTheProperty() {
        String property = in(HOUR);
        assertFalse(arrivesAtOnce(property));

        broker.restartAfter(HOUR);

        String seen = broker.pullStored("T", 0, 1).messages().get(0).properties().getOr(NAME, "");
        assertEquals(property, NAME + "\1" + seen + "\2");
        assertNull(broker.status().get(StatusKeys.EARLY_TOPIC));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-5", "0", "1000"})
    void aTimeThatHasPassedChangesNothing(String value) {
        assertTrue(arrivesAtOnce(NAME + "\1" + value + "\2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tomorrow", "1e13", "99999999999999999999"})
    void aValueThatIsNoTimeIsRefusedUnlessTheBrokerIsLenient(String value) {
        Answer refused = broker.send("T", 0, NAME + "\1" + value + "\2");
        broker.set("startDeliverTime=LENIENT");

        assertEquals(ResponseCode.MESSAGE_ILLEGAL, refused.code());
        assertTrue(refused.remark().contains("startDeliverTime=LENIENT"), refused.remark());
        assertTrue(arrivesAtOnce(NAME + "\1" + value + "\2"));
    }

    @Test
    void aMessageMayWaitForFortyDays() {
        assertFalse(arrivesAtOnce(in(Duration.ofDays(40))));

        broker.restartAfter(Duration.ofDays(40));

        broker.awaitVisible("T", 0, 2);
    }

    @Test
    void apachesPropertiesWin() {
        assertTrue(arrivesAtOnce(in(HOUR) + "TIMER_DELIVER_MS\0011000\2"));
    }

    @Test
    void aSettingTurnsItOff() {
        broker.set("startDeliverTime=OFF");

        assertTrue(arrivesAtOnce(in(HOUR)));
        assertNull(broker.status().get(StatusKeys.EARLY_TOPIC));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "timerMaxDelaySec",
                "transaction",
                "lite topic",
                "no room",
                "batch",
                "packed batch"
            })
    void oneThatCannotWaitIsRefusedUnlessTheBrokerIsLenient(String obstacle) {
        broker.createTopic("P", 1, 6, "+queue.type=BatchCQ");
        broker.createTopic("L", 1, 6, "+message.type=LITE");
        String reason = obstacle.replace("packed ", "");

        Answer refused = sendWith(obstacle);
        broker.set("startDeliverTime=LENIENT");
        Answer taken = sendWith(obstacle);

        assertEquals(ResponseCode.SUCCESS, taken.code(), taken.remark());
        assertTrue(broker.status().get(StatusKeys.EARLY_REASON).contains(reason));
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, refused.code());
        assertTrue(refused.remark().contains(reason), refused.remark());
    }

    private Answer sendWith(String obstacle) {
        return switch (obstacle) {
            case "timerMaxDelaySec" -> broker.send("T", 0, in(Duration.ofDays(41)));
            case "transaction" -> broker.send("T", 0, in(HOUR) + "TRAN_MSG\1true\2PGROUP\1PG\2");
            case "lite topic" -> broker.send("L", 0, in(HOUR) + "__LITE_TOPIC\1chat\2");
            case "no room" ->
                    broker.send(
                            "T",
                            0,
                            in(HOUR)
                                    + "UNIQ_KEY\1a\2k\1"
                                    + "v".repeat(MessageProperties.MAX_BYTES - 150)
                                    + "\2");
            default -> sendBatch(obstacle.equals("batch") ? "T" : "P");
        };
    }

    private Answer sendBatch(String topic) {
        String time = Long.toString(System.currentTimeMillis() + HOUR.toMillis());
        byte[] batch =
                BatchEncoder.encode(
                        List.of(
                                Message.builder(topic).body("a").build(),
                                Message.builder(topic).body("b").property(NAME, time).build()));
        return broker.call(
                RemotingCommand.request(
                        RequestCode.SEND_BATCH_MESSAGE,
                        BrokerFixture.sendHeader(topic, 0).asV2(""),
                        batch));
    }
}
