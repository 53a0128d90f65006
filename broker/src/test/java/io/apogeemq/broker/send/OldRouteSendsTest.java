package io.apogeemq.broker.send;

import static io.apogeemq.remoting.code.ResponseCode.NO_PERMISSION;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.flow.FlowCalls;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthPlan.Intake;
import io.apogeemq.remoting.protocol.growth.GrowthStep;
import io.apogeemq.remoting.protocol.growth.TopicChange;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Producers go on with their old route after an operator has closed a broker, a topic or some queues. */
@Live
class OldRouteSendsTest {
    @TempDir Path directory;
    private BrokerFixture broker;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 4, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker", "topic", "queues"})
    void sendsAreStoredWhereConsumersRead(String closed) {
        close(closed);

        for (String properties : List.of("", "DELAY\00118\2", "TRAN_MSG\1true\2PGROUP\1PG\2")) {
            Answer sent = broker.send("T", 3, properties);
            assertEquals(SUCCESS, sent.code(), sent.remark());
        }

        assertEquals(
                1, broker.pullStored("T", closed.equals("queues") ? 1 : 3, 0).messages().size());
        assertEquals(ResponseCode.INVALID_PARAMETER, broker.send("T", 4).code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker", "topic", "queues"})
    void anOrderTopicRefusesAtOnce(String closed) {
        setOrdered(4, 6);

        switch (closed) {
            case "topic" -> setOrdered(4, 4);
            case "queues" -> setOrdered(2, 6);
            default -> close(closed);
        }

        assertNotEquals(SUCCESS, broker.send("T", 3).code());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "broker", "topic"})
    void theFencesOfPlansHoldAtOnce(String closed) {
        close(closed);
        GrowthPlan drain = plan("brokerDrain", GrowthPlan.WHOLE_BROKER).withIntake(Intake.CLOSED);
        GrowthPlan move = plan(GrowthPlan.MOVE, "T");

        record(new GrowthStep(drain, Optional.empty(), false));
        assertEquals(NO_PERMISSION, broker.send("T", 0).code());
        record(new GrowthStep(drain, Optional.empty(), true));

        record(
                new GrowthStep(
                        move, Optional.of(TopicChange.of(TopicConfig.of("T", 4, 4, 0))), false));
        assertEquals(NO_PERMISSION, broker.send("T", 0).code());
        record(new GrowthStep(move, Optional.empty(), true));
        assertEquals(NO_PERMISSION, broker.send("T", 0).code());
    }

    @Test
    void aClosedBrokerCreatesNoTopic() {
        close("broker");

        assertEquals(NO_PERMISSION, broker.send("New", 0).code());
    }

    @Test
    void aChangeThatAStartReplaysOpensNothing() throws IOException {
        broker.restart();
        Path table;
        try (Stream<Path> files = Files.walk(directory)) {
            table = files.filter(it -> it.endsWith("topics.json")).findAny().orElseThrow();
        }
        byte[] open = Files.readAllBytes(table);
        close("topic");
        broker.close();
        Files.write(table, open);

        broker = new BrokerFixture(directory);

        assertEquals(NO_PERMISSION, broker.send("T", 0).code());
    }

    private void close(String what) {
        switch (what) {
            case "broker" -> new FlowCalls(broker).set("brokerPermission=4");
            case "topic" -> assertEquals(SUCCESS, broker.createTopic("T", 4, 4).code());
            case "queues" -> assertEquals(SUCCESS, broker.createTopic("T", 2, 6).code());
            default -> {}
        }
    }

    private void setOrdered(int queues, int perm) {
        var header =
                new CreateTopicRequestHeader(
                        "T", "TBW102", queues, queues, perm, "SINGLE_TAG", 0, true, "", true);
        assertEquals(SUCCESS, broker.call(RequestCode.UPDATE_AND_CREATE_TOPIC, header).code());
    }

    private static GrowthPlan plan(String command, String topic) {
        return GrowthPlan.of(command, topic, 1, List.of("brk-a", "brk-b")).withStep(1);
    }

    private void record(GrowthStep step) {
        Answer answer =
                broker.call(
                        RemotingCommand.request(
                                RequestCode.RECORD_GROWTH_STEP,
                                CommandHeader.EMPTY,
                                step.toJson()));
        assertEquals(SUCCESS, answer.code(), answer.remark());
    }
}
