package io.apogeemq.broker.pop;

import static io.apogeemq.broker.pop.Popper.awaitThat;
import static io.apogeemq.broker.pop.Popper.bodies;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.store.RefusingFiles;
import io.apogeemq.store.StoreConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What leases leave in the store, and what a broker makes of that. */
@Live
class PopRestartTest {
    @TempDir Path directory;

    @Test
    void leasesLocksAndModesOutlastARestartAndNoFileIsNeededBefore() throws IOException {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            Popper group = Popper.of(broker, "Kept", 1);
            Popper orderly = new Popper(broker, "Orderly", "Kept");
            group.send(0, "open", "acked", "expires", "new");
            broker.restart();
            assertEquals(List.of(), popFiles());
            group.setMode("POP");
            List<PoppedMessage> popped = group.pop("maxMsgNums", 3);
            group.ackAll(List.of(popped.get(1)));
            orderly.pop("order", true, "maxMsgNums", 1, "attemptId", "a");

            broker.restart();

            assertEquals(2, popFiles().size());
            assertEquals(List.of(), orderly.pop("order", true));
            assertEquals(
                    List.of("open"),
                    bodies(orderly.pop("order", true, "maxMsgNums", 1, "attemptId", "a")));
            List<PoppedMessage> rest = group.pop();
            assertEquals(List.of("new"), bodies(rest));
            group.ackAll(List.of(popped.get(0), rest.get(0)));

            broker.restartAfter(Duration.ofHours(2));

            assertEquals(List.of("expires"), bodies(group.next()));
            assertTrue(
                    new String(
                                    group.admin(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE).body(),
                                    StandardCharsets.UTF_8)
                            .contains("POP"));
        }
    }

    @Test
    void aLostAnswerIsRepeatedInFullIfOnlyOneQueueNeedsTheDisk() {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            Popper group = Popper.of(broker, "Mixed", 2);
            group.send(0, "m");
            group.send(1, "m");
            assertEquals(2, group.pop("order", true, "attemptId", "a").size());

            for (int cached = 0; cached < 2; cached++) {
                broker.restart();
                Popper other = new Popper(broker, "Other" + cached, "Mixed");
                assertEquals(1, other.pop("queueId", cached).size());

                assertEquals("m:0 m:0", Popper.counted(group.pop("order", true, "attemptId", "a")));
            }
        }
    }

    /** As after the store was with a broker that knows no leases. */
    @ParameterizedTest
    @ValueSource(
            strings = {"", "{\"queues\":{\"Lost@LostGroup@0@0\":\"AgD/\",\"nonsense\":\"AA==\"}}"})
    void withoutReadableLeasesAllComesAgainFromTheFirstOpenMessage(String content)
            throws IOException {
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            Popper group = Popper.of(broker, "Lost", 1);
            group.send(0, "acked", "open", "acked too");
            List<PoppedMessage> popped = group.pop();
            group.ackAll(List.of(popped.get(0), popped.get(2)));
        }
        for (Path file : popFiles()) {
            Files.writeString(file, content);
        }
        try (BrokerFixture broker = new BrokerFixture(directory)) {
            List<String> again = bodies(new Popper(broker, "LostGroup", "Lost").pop());

            // Or they were found in the log.
            assertTrue(
                    again.equals(List.of("open", "acked too"))
                            || (content.isEmpty() && again.isEmpty()),
                    again::toString);
        }
    }

    @Test
    void oldMessagesArePoppedAndANewGroupMaySkipThem() {
        try (BrokerFixture broker =
                new BrokerFixture(
                        (StoreConfig it) -> it.toBuilder().hotBytes(1).build(), directory)) {
            Popper group = Popper.of(broker, "Old", 1);
            group.send(0, "a", "b", "c");

            List<PoppedMessage> popped = group.pop();
            group.giveBack(popped.get(0));

            assertEquals(List.of("a", "b", "c"), bodies(popped));
            assertEquals(List.of("a"), bodies(group.pop()));

            assertEquals(
                    List.of("c"), bodies(new Popper(broker, "FromLast", "Old").pop("initMode", 1)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 32})
    void newMessagesDoNotKeepBackOldOnesOfAnotherQueue(int messagesAPop) {
        try (BrokerFixture broker =
                new BrokerFixture(
                        (StoreConfig it) -> it.toBuilder().hotBytes(10_000).build(), directory)) {
            Popper group = Popper.of(broker, "Mixed", 2);
            group.send(0, "old");
            Popper.of(broker, "Busy", 1).send(0, "x".repeat(10_000));

            List<String> popped = new ArrayList<>();
            for (int turn = 0; turn < 2; turn++) {
                group.send(1, "new");
                popped.addAll(bodies(group.pop("maxMsgNums", messagesAPop)));
            }

            assertTrue(popped.contains("old"), popped::toString);
        }
    }

    @Test
    void onAFullDiskMessagesComeAgainFromWhereTheyAre() {
        RefusingFiles disk = new RefusingFiles();
        try (BrokerFixture broker = new BrokerFixture(disk, directory)) {
            Popper group = Popper.of(broker, "Full", 1);
            group.sendWith(0, "TAGS\1paid\2", "a");
            PoppedMessage first = group.pop().get(0);
            disk.fillDisk();
            try {
                for (int bytes : new int[] {400_000, 4000, 1}) {
                    awaitThat(
                            () ->
                                    IntStream.range(0, 100)
                                            .anyMatch(
                                                    i ->
                                                            broker.send(
                                                                                    "Full",
                                                                                    0,
                                                                                    "",
                                                                                    new byte[bytes])
                                                                            .code()
                                                                    != SUCCESS));
                }

                group.fail(first);

                awaitThat(
                        () ->
                                group.pop("exp", "paid").stream()
                                        .anyMatch(it -> it.message().reconsumeTimes() == 1));
                assertEquals(0, broker.maxOffset("%RETRY%FullGroup_Full", 0));
            } finally {
                disk.heal();
            }
        }
    }

    private List<Path> popFiles() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(
                            it ->
                                    it.endsWith("popLeases.json")
                                            || it.endsWith("messageRequestMode.json"))
                    .toList();
        }
    }
}
