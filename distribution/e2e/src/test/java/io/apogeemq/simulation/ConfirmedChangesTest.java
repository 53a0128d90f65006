package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.store.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics, groups, offsets and decisions outlive their master. */
class ConfirmedChangesTest extends ScriptedSites {
    private static final Map<String, String> DELAYED = Map.of("DELAY", "1");

    private final TableCalls calls =
            new TableCalls((broker, request) -> east.call(broker, request));
    private String a;
    private String b;

    @Test
    void theNextMasterHasEveryAnsweredChange() {
        startElected();
        calls.setTopics(a, topic("Grown", 1, 6), topic("Closed", 1, 6), topic("Gone", 1, 6));
        calls.send(a, "Gone", 1);
        calls.commit(a, "Gone", 1);
        consumeTo(10, "Grown", 10);
        var disabled = SubscriptionGroupConfig.builder("Off").consumeEnable(false).build();

        calls.setTopics(a, topic("Grown", 4, 6), topic("Closed", 1, 4));
        calls.send(a, "Gone", DELAYED);
        calls.deleteTopic(a, "Gone");
        calls.resetToStart(a, "Grown");
        calls.setGroup(a, disabled);
        electTheSlave();

        assertEquals(Optional.of(topic("Grown", 4, 6)), calls.topic(b, "Grown"));
        assertEquals(Optional.of(topic("Closed", 1, 4)), calls.topic(b, "Closed"));
        calls.send(b, "Closed", 1); // of a producer with the old route
        assertEquals(Optional.of(disabled), calls.group(b, "Off"));
        calls.commit(b, "Grown", 10); // of a consumer that has not heard of the reset
        assertEquals(0, calls.committed(b, "Grown"));
        calls.send(b, "First", DELAYED); // is delivered behind the one for the deleted topic
        until(() -> east.messages(east.member("b"), "First") == 2);
        assertEquals(Optional.empty(), calls.topic(b, "Gone"));
        assertEquals(-1, calls.committed(b, "Gone"));
    }

    @Test
    void theNextMasterRefusesToCommitWhatWasRolledBack() {
        startElected();
        TableCalls.Half half = calls.sendHalf(a, "T", "ID1");

        assertEquals(
                ResponseCode.SUCCESS, calls.end(a, half, EndTransactionRequestHeader.ROLLBACK));
        electTheSlave();

        assertEquals(
                ResponseCode.ILLEGAL_OPERATION,
                calls.end(b, half, EndTransactionRequestHeader.COMMIT));
    }

    @Test
    @GateOnly
    void aSlaveGetsTablesThatAreLargerThanAFrame() throws IOException {
        List<TopicConfig> topics =
                IntStream.range(0, 45_000).mapToObj(i -> topic("T".repeat(120) + i, 1, 6)).toList();
        byte[] file = TopicConfigTable.of(DataVersion.NONE, topics).toJson();
        assertTrue(file.length > FrameDecoder.MAX_FRAME_BYTES);
        Path config = BrokerHost.STORE.resolve("config");
        east.disk("a").createDirectories(config);
        east.disk("a").writeForced(config.resolve("topics.json"), file);

        startConfigured();

        String last = topics.get(topics.size() - 1).topicName();
        until(() -> calls.topic(b, last).isPresent());
        assertTrue(network.takeLargestPiece() <= FrameDecoder.MAX_FRAME_BYTES);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReturningMasterLearnsWhatWasConsumedAtItsSlave(boolean slaveRestarts) {
        startConfigured();
        calls.send(a, "Reset", 5);
        consumeTo(10, "T", 50);
        east.stop("a");
        calls.commit(b, "T", 50);
        calls.commit(b, "Reset", 5);
        if (slaveRestarts) {
            east.stop("b");
            b = east.startSlave("b").address();
        }
        // The slave does not find this master, whose reset is later than the commit.
        a = east.start("a", "namesrvAddr=").address();
        calls.resetToStart(a, "Reset");
        calls.commit(a, "Reset", 0);
        east.stop("a");

        a = east.startMaster("a").address();

        awaitCommitted(a, "T", 50);
        awaitCommitted(b, "T", 50);
        assertEquals(0, calls.committed(a, "Reset"));
        assertEquals(0, calls.committed(b, "Reset"));
    }

    @ParameterizedTest
    @CsvSource({"SYNC_MASTER, true", "SYNC_MASTER, false", "ASYNC_MASTER, true"})
    void aRestoredMasterGetsNewerTablesWithTheLogOfItsSlave(String role, boolean hasStamps)
            throws IOException {
        startConfigured();
        calls.send(a, "Old", 1);
        east.stop("a");
        east.copy("a", "restored");
        if (!hasStamps) {
            removeStamps(east.disk("restored"));
        }
        a = east.startMaster("a").address();
        east.awaitMaster(east.member("a"), 1);
        consumeTo(1, "First", 1); // later commits reach the slave in the log, not in its snapshot
        calls.setTopics(a, topic("New", 3, 6));
        calls.deleteTopic(a, "Old");
        consumeTo(7, "New", 10);
        east.stop("a");

        a = east.start("restored", "brokerRole=" + role).address();
        assertEquals(Optional.of(topic("New", 3, 6)), calls.topic(a, "New"));
        east.awaitMaster(east.member("restored"), 1);
        consumeTo(1, "Later", 1);

        for (String member : List.of(a, b)) {
            assertEquals(Optional.of(topic("New", 3, 6)), calls.topic(member, "New"));
            assertEquals(7, calls.committed(member, "New"));
            assertEquals(Optional.empty(), calls.topic(member, "Old"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeletionThatNoSlaveGotIsUndoneWithItsMessages(boolean isCreatedAgain) {
        startConfigured();

        send(east, 10);
        calls.send(a, "Other", 1);
        east.stop("b");
        calls.deleteTopic(a, "Orders");
        if (isCreatedAgain) {
            calls.send(a, "Orders", Map.of("WAIT", "false"));
            calls.send(a, "Orders", Map.of("WAIT", "false"));
        }
        east.stop("a");

        BrokerHost promoted = east.startMaster("b");
        a = east.startSlave("a").address();
        east.awaitMaster(promoted, 1);
        calls.send(promoted.address(), "Later", 1);
        until(
                () ->
                        calls.topic(a, "Later").isPresent()
                                && calls.topic(a, "Orders").isPresent()
                                && east.member("a").server().registeredCount() == 1);
        east.stop("b");

        assertEquals(sent, east.consume(10));
    }

    @Test
    void anIdleMasterAppendsNothing() {
        startElected();
        calls.setGroup(a, SubscriptionGroupConfig.builder("G").retryMaxTimes(3).build());
        Supplier<String> notes = () -> east.rows(east.member("a")).get("apogee.historyBytes");
        until(() -> !notes.get().equals("0"));
        String noted = notes.get();
        consumeTo(2, "First", 1);
        until(() -> !notes.get().equals(noted));
        String end = east.rows(east.member("a")).get("commitLogMaxOffset");

        for (int second = 0; second < 10; second++) {
            calls.commit(a, "First", 2); // as idle consumers do
            pass(1);
            assertEquals(end, east.rows(east.member("a")).get("commitLogMaxOffset"));
        }
    }

    private void startConfigured() {
        a = east.startMaster("a").address();
        b = east.startSlave("b").address();
        east.awaitMaster(east.member("a"), 1);
        until(() -> east.member("b").server().registeredCount() == 1);
    }

    private void startElected() {
        a = east.startElected("a").address();
        east.awaitMaster(east.member("a"), 0);
        b = east.startElected("b").address();
        east.awaitMaster(east.member("a"), 1);
        consumeTo(1, "First", 1); // the slave has its tables
    }

    private void electTheSlave() {
        east.admin(east.election(2));
        east.awaitMaster(east.member("b"), 1);
    }

    private void consumeTo(long offset, String topic, int messages) {
        calls.send(a, topic, messages);
        calls.commit(a, topic, offset);
        awaitCommitted(b, topic, offset);
    }

    private void awaitCommitted(String member, String topic, long offset) {
        eventually(() -> assertEquals(offset, calls.committed(member, topic)));
    }

    private static TopicConfig topic(String name, int queues, int permission) {
        return TopicConfig.of(name, queues, queues, permission);
    }

    /** Makes the tables look like those of a release that did not note their place in the log. */
    private static void removeStamps(SimulatedDisk disk) throws IOException {
        for (Path file : disk.filesBelow(BrokerHost.STORE)) {
            if (file.toString().endsWith(".json")) {
                String text = new String(disk.bytesOf(file), StandardCharsets.UTF_8);
                disk.writeForced(
                        file, text.replace("replayFrom", "other").getBytes(StandardCharsets.UTF_8));
            }
        }
    }
}
